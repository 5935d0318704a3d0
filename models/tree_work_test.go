package models_test

import (
	"fmt"
	"testing"

	"pinyon/engine/budget"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/models"
)

// workOfUpdate returns what a Meter charges for the state of an update, in a search over so many of them.
func workOfUpdate(t *testing.T, modelName, f string, updates int32) int64 {
	text := `{"pinyon":"history","version":1}` + "\n"
	for i := range updates {
		text += fmt.Sprintf(`{"process":%d,"f":%q,"in":%d,"invoke":0,"return":1,"outcome":"ok"}`+"\n", i, f, i+1)
	}
	h, err := history.ParseNative(t.Context(), "updates", text)
	if err != nil {
		t.Fatal(err)
	}
	model, _ := models.Lookup(modelName)
	s, err := model.Bind(h, models.Options{})
	if err != nil {
		t.Fatal(err)
	}
	meter := &budget.Meter{Limit: 1 << 40}
	b, end := budget.Start(budget.WithMeter(t.Context(), meter), 0, 0, 0)
	defer end()
	machine := spec.Interruptible(s.Machine(b.Context(), s.View, false))
	const orders = 6
	var steps int64 // each asks once whether it must stop, which counts one unit
	for first := range int32(orders) {
		if first == 2 && b.Work() > steps {
			t.Errorf("%s: two orders cost %d, but should be free", modelName, b.Work()-steps)
		}
		state := machine.Init(0)
		for op := first; op < updates; op++ {
			state, _ = machine.Step(state, op)
			steps++
		}
	}
	return (b.Work() - steps) / int64(orders*updates)
}

// Package spec finds the size of a Tree by reflection, which a change to the Tree or to package unique could defeat.
func TestMeterChargesForTheDepthOfATree(t *testing.T) {
	number := workOfUpdate(t, "counter", "add", 1000)
	list := workOfUpdate(t, "stack", "push", 1000)
	smallTree := workOfUpdate(t, "set", "add", 50)
	largeTree := workOfUpdate(t, "set", "add", 1000)
	if number != 0 || list <= number || smallTree <= list || largeTree <= smallTree {
		t.Errorf("a number costs %d, a list %d, a small tree %d and a large tree %d", number, list, smallTree, largeTree)
	}
}

// The replies of a model program are kept, so a search that repeats few steps must not lose its turns for them.
func TestMeterChargesACostlyStepOnlyOnce(t *testing.T) {
	text := `{"pinyon":"history","version":1}` + "\n" + `{"process":0,"f":"write","in":1,"invoke":0,"return":1,"outcome":"ok"}`
	h, err := history.ParseNative(t.Context(), "one write", text)
	if err != nil {
		t.Fatal(err)
	}
	model, _ := models.Lookup("register")
	s, err := model.Bind(h, models.Options{})
	if err != nil {
		t.Fatal(err)
	}
	const stepWork = 1000
	b, end := budget.Start(budget.WithMeter(t.Context(), &budget.Meter{Limit: 1 << 40, StepWork: stepWork}), 0, 0, 0)
	defer end()
	machine := spec.Interruptible(s.Machine(b.Context(), s.View, false))
	for range 50 {
		spec.Trying(machine).Try(machine.Init(0), 0)
	}
	if b.Work() < stepWork+50 || b.Work() > 2*stepWork {
		t.Errorf("50 equal steps cost %d", b.Work())
	}
}
