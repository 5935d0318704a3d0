package workload

// This file decides which workload a run uses. An adapter offers workloads in its claim. For a built-in one it need
// only give the name, and the table in builtin.go supplies the model, the operations and the defaults.

import (
	"cmp"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"pinyon/engine/history/suggest"
	"pinyon/harness/adapter"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
)

// ErrUnsupported means that a store does not offer the workload that was asked for.
var ErrUnsupported = errors.New("unsupported workload")

// Offers lists the workloads of a claim, the default first.
func Offers(a adapter.Claim) []string {
	return phrase.Each(offeredWorkloads(a), func(w adapter.Workload) string { return w.Name })
}

// offeredWorkloads returns the workloads that a claim offers, the default first. A claim that has a model of its own
// offers that as its default, under the name of the built-in workload for that model, or else of the model.
func offeredWorkloads(a adapter.Claim) []adapter.Workload {
	if a.Model == "" {
		return inheritingWorkloads(a)
	}
	name := cmp.Or(findWorkload(func(w builtinWorkload) bool { return w.Model == a.Model }).Name, a.Model)
	// The claim's oracles, keys and mix are about the operations of its own model, but its level is about the store.
	a.Workloads = slices.Clone(a.Workloads)
	for i, w := range a.Workloads {
		if w.Name != name && isBareName(w) && a.Level != "linearizable" && takesLevel(w) {
			a.Workloads[i].Level = a.Level
		}
	}
	// If the claim also lists a workload of that name, that entry moves to the front.
	if listed := a.Offered(name); listed != nil {
		first := *listed // DeleteFunc overwrites it
		if first.Model == "" || first.Model == a.Model {
			first = inherit(first, ownWorkload(a, name))
		}
		return append([]adapter.Workload{first},
			slices.DeleteFunc(a.Workloads, func(w adapter.Workload) bool { return w.Name == name })...)
	}
	return append([]adapter.Workload{ownWorkload(a, name)}, a.Workloads...)
}

// inheritingWorkloads returns the workloads of a claim that has no model of its own. The claim's fields then describe
// the first workload. Every other workload that is only a name takes those of the fields that can apply to it.
func inheritingWorkloads(a adapter.Claim) []adapter.Workload {
	offered := slices.Clone(a.Workloads)
	for i, w := range offered {
		if i == 0 {
			offered[i] = inherit(w, ownWorkload(a, w.Name))
			continue
		}
		if !isBareName(w) {
			continue
		}
		row := workloadNamed(w.Name)
		offered[i].Keys = a.Keys
		if takesLevel(w) {
			offered[i].Level = a.Level
			offered[i].Oracles = a.Oracles
		}
		if mix, err := ParseMix(a.Mix); err == nil && mix.CheckSupportedBy(Claim{Ops: row.Ops}) == nil {
			offered[i].Mix = a.Mix
		}
	}
	return offered
}

// isBareName reports whether an adapter's offer of a workload has nothing but the name.
func isBareName(w adapter.Workload) bool { return reflect.DeepEqual(w, adapter.Workload{Name: w.Name}) }

// takesLevel reports whether a built-in workload has a level and oracles. An analysis has its own rules instead.
func takesLevel(w adapter.Workload) bool {
	_, isAnalysis := ModelEntry(workloadNamed(w.Name).Model).Analysis()
	return !isAnalysis
}

// inherit returns w with each field that it leaves out taken from parent.
func inherit(w, parent adapter.Workload) adapter.Workload {
	fields := reflect.ValueOf(&w).Elem()
	for i := range fields.NumField() {
		if fields.Field(i).IsZero() {
			fields.Field(i).Set(reflect.ValueOf(parent).Field(i))
		}
	}
	return w
}

// ownWorkload returns the workload that the claim's own fields describe, under the given name.
func ownWorkload(a adapter.Claim, name string) adapter.Workload {
	return adapter.Workload{
		Name:      name,
		Model:     a.Model,
		Level:     a.Level,
		Oracles:   a.Oracles,
		Ops:       a.Ops,
		Read:      a.Read,
		Initial:   a.Initial,
		Keys:      a.Keys,
		Mix:       a.Mix,
		Generates: a.Generates,
	}
}

// Choose returns the workload with this name among those that a claim offers, with its defaults filled in.
// If name is "", it returns the claim's own workload as it is, without defaults, or else the first that the claim
// lists.
func Choose(a adapter.Claim, name string) (adapter.Workload, error) {
	offered := offeredWorkloads(a)
	if name == "" && (a.Model != "" || len(offered) == 0) {
		return ownWorkload(a, ""), nil
	}
	i := slices.IndexFunc(offered, func(w adapter.Workload) bool { return w.Name == name || name == "" })
	if i < 0 {
		hint := "it has " + cmp.Or(strings.Join(Offers(a), ", "), "none")
		// Suggest a similar name, unless the given one is a built-in workload and so no typing error.
		if near := suggest.Closest(name, Offers(a)); near != "" && workloadNamed(name).Name == "" {
			hint = "did you mean " + near + "?"
		}
		return adapter.Workload{}, fmt.Errorf("%w %q for %s; %s", ErrUnsupported, name, a.Name, hint)
	}
	return workloadNamed(offered[i].Name).fillDefaults(offered[i])
}

// fillDefaults returns an adapter's offer w of this workload, with whatever it leaves out filled in. It returns an
// error if the offer lacks something essential.
func (row builtinWorkload) fillDefaults(w adapter.Workload) (adapter.Workload, error) {
	if w.Ops == nil {
		w.Ops = row.Ops
	}
	if w.Initial == nil {
		w.Initial = row.Initial
	}
	supports := func(f string) bool { return slices.Contains(w.Ops, f) }
	w.Model = cmp.Or(w.Model, row.Model)
	w.Keys = cmp.Or(w.Keys, row.Keys)
	if w.Read == "" && supports(row.Read) {
		w.Read = row.Read
	}
	if mix, err := ParseMix(row.Mix); err == nil && w.Mix == "" {
		w.Mix = slices.DeleteFunc(mix, func(s Share) bool { return !supports(s.F) }).String()
	}
	switch {
	case w.Model == "" || len(w.Ops) == 0:
		return w, fmt.Errorf("claim: the workload %q needs model and ops, since it is not one of %s", w.Name,
			strings.Join(Names(), ", "))
	case !algo.All(row.needs, supports):
		return w, fmt.Errorf("claim: the workload %s needs the operations %s", w.Name, strings.Join(row.needs, ", "))
	}
	return w, nil
}
