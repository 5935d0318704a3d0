package interpret

// This file applies --keyed field, which says that some extra fields of Jepsen's events name their object.

import (
	"fmt"
	"slices"

	"pinyon/engine/history"
	"pinyon/internal/pipeline/internal/fields"
)

// takeKeysFromFields makes the named fields the key of each operation, or further parts of the key that it has.
func takeKeysFromFields(h *history.Raw, names []string) error {
	isFound := map[string]bool{}
	for i := 0; len(names) > 0 && i < h.Len(); i++ {
		op := h.Op(i)
		var parts []history.Value
		if op.Key != "" {
			parts = append(parts, history.ParseLabel(op.Key))
		}
		hasField := false
		for _, name := range names {
			value := fields.InEvent(&op, name)
			if value == history.Absent { // it keeps its place, or the keys (a, nothing) and (nothing, a) would be one
				parts = append(parts, history.Null)
				continue
			}
			parts = append(parts, value)
			isFound[name] = true
			hasField = true
		}
		if !hasField {
			continue
		}
		op.Key = parts[0].Label()
		if len(parts) > 1 {
			op.Key = history.Array(parts...).Label()
		}
		isTaken := func(hint history.Hint) bool { return slices.Contains(names, hint.Name) }
		op.Hints = slices.DeleteFunc(slices.Clone(op.Hints), isTaken)
		h.Set(i, &op)
	}
	for _, name := range names {
		if !isFound[name] && h.Len() > 0 {
			return &history.Error{Path: h.Path, Msg: fmt.Sprintf(
				"--keyed field: no operation has a field %q that is not its key already; leave the flag out", name)}
		}
	}
	return nil
}
