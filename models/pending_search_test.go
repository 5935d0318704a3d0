package models_test

// This file tests that the general search, which tries only some of the pending operations, tries those that it needs.

import (
	"cmp"
	"testing"

	"pinyon/consistency"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/models"
)

func wantPassBySearch(t *testing.T, model, levelName string, h *history.Raw) {
	t.Helper()
	level, errLevel := consistency.LookupLevel(levelName)
	s, err := objectModel(model).Bind(h, models.Options{})
	if err = cmp.Or(err, errLevel); err != nil {
		t.Fatal(err)
	}
	v, err := consistency.CheckSubject(t.Context(), s, level, consistency.Options{Engine: "search", Mute: true})
	if err != nil || v.Kind != spec.Consistent {
		t.Errorf("got %+v and %v, want a pass", v, err)
	}
}

// The lookup needs only the name c, which the create does not touch.
func TestSearchFollowsAChainOfPendingOperations(t *testing.T) {
	wantPassBySearch(t, "namespace", "linearizable", objectHistory(`n1 lookup "a" =null; n1 lookup "b" =null; n1 lookup "c" =null;
		n1 create "a" info; n2 rename ["a","b"] info; n3 rename ["b","c"] info; n4 lookup "c" =7`))
}

// The first pending write follows the read in its session, so the read can only have seen the second.
func TestSearchLooksPastAPendingWriteThatMustWait(t *testing.T) {
	one, two := history.Int(1), history.Int(2)
	wantPassBySearch(t, "register", "sequential", history.Pack(&history.Records{Ops: []history.Op[history.Value, history.Value]{
		{Process: 0, F: "read", Out: one, Invoke: 1, Return: 2},
		{Process: 0, F: "write", In: one, Invoke: 3, Return: history.Never, Outcome: history.Info},
		{Process: 1, F: "write", In: two, Invoke: 4, Return: 5},
		{Process: 1, F: "write", In: one, Invoke: 6, Return: history.Never, Outcome: history.Info},
	}}))
}
