package importers

// This file applies the assignments field.NAME=OTHER of a mapping, which rename or drop a field of the objects in inputs
// and outputs. They are the user's answer when a model does not know a field.

import (
	"fmt"
	"maps"
	"slices"

	"pinyon/engine/history"
)

// fieldRenamer applies the assignments to one history.
type fieldRenamer struct {
	to   map[string]string // the new name of each field; "" drops it
	used map[string]bool
}

// renameFields applies the assignments of the mapping m, if it has any. It fails if one names a field that no
// operation has, since that is most likely a slip.
func renameFields(h *history.Raw, m *Mapping) error {
	if len(m.fields) == 0 {
		return nil
	}
	r := fieldRenamer{to: m.fields, used: map[string]bool{}}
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
	for _, name := range slices.Sorted(maps.Keys(r.to)) {
		if !r.used[name] && h.Len() > 0 {
			return &history.Error{Path: h.Path, Msg: fmt.Sprintf(
				"the mapping has field.%s, but no input or output has a field of that name", name)}
		}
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
