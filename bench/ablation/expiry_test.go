package main

import (
	"testing"

	"pinyon/bench/gen"
	"pinyon/consistency"
	"pinyon/engine"
	"pinyon/engine/history"
	"pinyon/engine/plan"
	"pinyon/engine/spec"
)

// attemptCounts is a plan.Ablation that disables nothing, and counts the attempts of each strategy.
type attemptCounts map[string]int

func (attemptCounts) Listed(_, _ string) {}

func (a attemptCounts) Enabled(_, strategy string) bool {
	a[strategy]++
	return true
}

// The limit 0 leads to the check for late writes, 1000 is too short for some writes, and 8000 is long enough.
func TestLimitKeepsTheFastPaths(t *testing.T) {
	defer func() { plan.ActiveAblation = nil }()
	level, _ := consistency.LookupLevel("linearizable")
	for path, shape := range map[string]gen.Shape{
		"counter": {Model: "counter", Values: 1}, "members": {Model: "set", Values: 5}, "log": {Model: "log"},
		"queue": {Model: "queue"}, "stack": {Model: "stack"}, "register": {Model: "register"},
	} {
		shape.Clients = 16
		shape.Ops = 3000
		shape.Reads = 0.3
		shape.Crash = 0.03
		for _, limit := range []int64{0, 1000, 8000} {
			setLimit := func(h *history.Raw) { h.Header.PendingExpires = limit }
			s, err := benchCase{history: generated(shape, setLimit)}.subject()
			if err != nil {
				t.Fatal(err)
			}
			attempts := attemptCounts{}
			plan.ActiveAblation = attempts
			v, err := consistency.CheckSubject(t.Context(), s, level, consistency.Options{Workers: 1, Mute: limit > 0})
			if err != nil {
				t.Fatal(err)
			}
			isEasy := v.Kind == spec.Consistent && v.LateWrite == nil && attempts[path] <= 2
			searches := attempts["search"] + attempts[engine.JITEngine]
			if searches > 0 || v.Kind == spec.Unknown || limit != 1000 && !isEasy {
				t.Errorf("%s, limit %d: %v after %v", shape.Model, limit, v.Kind, attempts)
			}
		}
	}
}
