package models

// In a model whose operations name their object by a key, an operation without a key belongs to one more, nameless
// object. That is right for a history without keys. Beside operations with keys it is usually a mistake, such as a write
// of several keys at once, which would then be checked against nothing. This file refuses or reports that.

import (
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/remark"
	"pinyon/models/internal/decode"
	"pinyon/models/internal/yamlmodel"
)

// keylessByDesign are the operations that span keys. Most are replaced before a history is bound, but a listing whose
// rows no state can give stays.
var keylessByDesign = []string{"list", "scan", "clear"}

// checkKeyless looks at the operations without a key in h, a history that has been bound to the model as s. It returns
// an error if the value of one names a key of the history, and otherwise adds a warning to s.
func checkKeyless(h *history.Raw, s *spec.Subject, model string, ops []decode.Decoder) error {
	keys := s.View.KeyName
	if len(keys) < 2 || !slices.Contains(keys, "") {
		return nil
	}
	isKey := map[string]bool{}
	for _, key := range keys {
		isKey[decode.BareName(history.ParseLabel(key))] = key != ""
	}
	nameOf := (&decode.Binder{Ops: ops}).Canonical
	first := -1
	for i := range h.Len() {
		if h.Key(i) != "" || h.Outcome(i) == history.Fail || slices.Contains(keylessByDesign, nameOf(h.F(i))) {
			continue
		}
		if first < 0 {
			first = i
		}
		for _, name := range append(namesIn(h.In(i)), namesIn(h.Out(i))...) {
			if isKey[decode.BareName(name)] {
				return h.Errorf(i, "%s has no key, but its value names the key %s; model %s takes one key for each "+
					"operation. Record one operation for each key or, if they take effect together, a transaction of "+
					"the model rw-register", h.F(i), decode.Brief(name), model)
			}
		}
	}
	if first >= 0 {
		s.Warnings = append(s.Warnings, remark.KeylessOperations.Warning(
			"some operations have no key",
			decode.Where(h, first)+" has no key, although other operations do. Operations without a key were "+
				"checked as a separate object, so they affect no key. Record the key of each"))
	}
	return nil
}

// refuseKeyless returns an error if only some operations of v, the View of h, have a key. It is for a model from a
// file, whose author may expect an operation without a key to act on all keys. The key of an operation that neither
// uses nor changes the state does not matter.
func refuseKeyless(h *history.Raw, v *history.View, model *yamlmodel.File) error {
	if len(v.KeyName) < 2 || !slices.Contains(v.KeyName, "") {
		return nil
	}
	nameOf := (&decode.Binder{Ops: model.Ops}).Canonical
	keyless := -1
	someHaveKeys := false
	for x, i := range v.Ops {
		switch {
		case slices.Contains(model.Stateless, nameOf(h.F(int(i)))):
		case v.KeyName[v.Key[x]] != "":
			someHaveKeys = true
		case keyless < 0:
			keyless = int(i)
		}
	}
	if keyless < 0 || !someHaveKeys {
		return nil
	}
	return h.Errorf(keyless, "%s has no key, but other operations do, and model %s checks each key as a separate "+
		"object. Record its key, or leave it out with --ignore if it affects no key. If it acts on several keys, "+
		"write the model as a program (see docs/guides/writing-a-model-program.md)", h.F(keyless), model.Name)
}

// namesIn returns the parts of v that may be keys: the names of an object's fields, the strings in a list, and the
// first part of each pair in a list.
func namesIn(v history.Value) (names []history.Value) {
	members, _ := v.Members()
	names = algo.Map(members, func(m history.Member) history.Value { return m.Key })
	elems, _ := v.Elems()
	for _, elem := range elems {
		if elem.Kind() == history.KindArray {
			elem, _ = decode.Pair(elem)
		}
		if elem.Kind() == history.KindString {
			names = append(names, elem)
		}
	}
	return names
}
