package table

// This file applies the parts of a mapping that work with any format.

import (
	"fmt"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/history/importers/internal/ingest"
	"pinyon/internal/algo"
)

// Prepare hands op.NAME to the reader of src, unless the mapping has columns: the reader of tables then applies it.
func (m *Mapping) Prepare(src *ingest.Source) {
	if !m.HasColumns() {
		src.Ops = m.ops
	}
}

// HasLiteralKeys reports whether the mapping has keys=literal.
func (m *Mapping) HasLiteralKeys() bool { return m.choices["keys"] == "literal" }

// NeedsTable reports whether the mapping has words, units or autocommit=, which only the reader of tables applies.
func (m *Mapping) NeedsTable() bool {
	return len(m.words)+len(m.units) > 0 || m.choices["autocommit"] != ""
}

// Apply applies field.NAME and request= to the history h of src, and reports what matched nothing.
func (m *Mapping) Apply(src *ingest.Source, h *history.Raw, r *ingest.Report) error {
	if !m.HasColumns() && m.request != nil && !takeRequestsFromFields(h, m.request) && h.HasRequests() {
		r.WarnUnmatched("no operation has the fields that request= names in the mapping, so the file's own request ids " +
			"were used; to make the client a part of those, write request=client+request")
	}
	reportUnmatched(src, h, m, r)
	return renameFields(h, m)
}

// reportUnmatched reports op.NAME and request= of m, if h has no use for them. They may be misspelled, but are no
// error, since a short log need not have every operation.
func reportUnmatched(s *ingest.Source, h *history.Raw, m *Mapping, r *ingest.Report) {
	if h.Len() == 0 {
		return
	}
	for _, name := range algo.SortedKeys(m.ops) {
		if !s.MatchedOps[name] {
			r.Add(ingest.UnmatchedHarmless, "no operation is named %q, so op.%[1]s= in the mapping had no effect", name)
		}
	}
	if m.request != nil && !h.HasRequests() {
		r.WarnUnmatched("no operation has the id that request= names in the mapping, so no retries were joined")
	}
}

// fieldRenamer applies the assignments field.NAME=OTHER to one history. They rename or drop a field of the objects in
// inputs and outputs, and are the user's answer when a model does not know a field.
type fieldRenamer struct {
	to   map[string]string // the new name of each field; "" drops it
	used map[string]bool
	// ignoresCase says that the names in to and used are in lower case, and match a field in any case.
	ignoresCase bool
}

// renameFields applies the assignments of the mapping m, if it has any. It fails if one names a field that no
// operation has, since that is most likely a slip. Models ignore the case of a field's name, so an assignment does too
// if no field has exactly its name.
func renameFields(h *history.Raw, m *Mapping) error {
	if len(m.fields) == 0 {
		return nil
	}
	exact := fieldRenamer{to: m.fields, used: map[string]bool{}}
	if err := exact.renameAll(h); err != nil {
		return err
	}
	for _, name := range algo.SortedKeys(m.fields) {
		if exact.used[name] || h.Len() == 0 {
			continue
		}
		anyCase := fieldRenamer{
			to: map[string]string{strings.ToLower(name): m.fields[name]}, used: map[string]bool{}, ignoresCase: true,
		}
		if err := anyCase.renameAll(h); err != nil {
			return err
		}
		if len(anyCase.used) == 0 {
			return &history.Error{Path: h.Path, Msg: fmt.Sprintf(
				"the mapping has field.%s, but no input or output has a field of that name", name)}
		}
	}
	return nil
}

// renameAll renames the fields of all inputs and outputs of h.
func (r fieldRenamer) renameAll(h *history.Raw) error {
	for i := range h.Len() {
		op := h.Op(i)
		var err error
		if op.In, err = r.rename(op.In); err == nil {
			op.Out, err = r.rename(op.Out)
		}
		if err != nil {
			return h.Errorf(i, "after the mapping has renamed its fields, a value has a %v", err)
		}
		h.Set(i, &op)
	}
	return nil
}

// rename returns v with its fields renamed, at any depth.
func (r fieldRenamer) rename(v history.Value) (history.Value, error) {
	if v.Kind() == history.KindArray {
		elements, _ := v.Elems()
		for i := range elements {
			var err error
			if elements[i], err = r.rename(elements[i]); err != nil {
				return v, err
			}
		}
		return history.Array(elements...), nil
	}
	members, isObject := v.Members()
	if !isObject {
		return v, nil
	}
	var kept []history.Member
	for _, member := range members {
		name, _ := member.Key.Str()
		if r.ignoresCase {
			name = strings.ToLower(name)
		}
		if to, isMapped := r.to[name]; isMapped {
			r.used[name] = true
			if to == "" {
				continue
			}
			member.Key = history.String(to)
		}
		var err error
		if member.Value, err = r.rename(member.Value); err != nil {
			return v, err
		}
		kept = append(kept, member)
	}
	return history.Object(kept...)
}
