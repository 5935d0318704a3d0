package workload

// This file serves a client that chooses its operations by name, as the HTTP client does in its trial.

import (
	"cmp"
	"slices"

	"pinyon/harness/adapter"
)

// Possible lists the operations that a workload can make. It returns nil if its model does not say which it has.
func Possible(w adapter.Workload) []string {
	row := workloadNamed(w.Name)
	if row.optional != nil {
		return slices.Concat(row.Ops, row.optional)
	}
	var names []string
	for name, op := range VocabularyOf(ModelEntry(cmp.Or(w.Model, row.Model))) {
		if row.Name == "" || name == op.F { // the script of a built-in workload uses no further aliases
			names = append(names, name)
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(append(names, row.Ops...))))
}

// Named is Make as the script does it, even if the adapter would make its own operation.
func (g *Generator) Named(f string) Operation { return g.script.nextOperation(f) }

// NameFor returns the name of the first built-in workload for a model, or else the model's own name. Without a model,
// it returns that of the default workload.
func NameFor(model string) string {
	row := findWorkload(func(w builtinWorkload) bool { return w.Model == model || model == "" })
	return cmp.Or(row.Name, ModelEntry(model).Name)
}
