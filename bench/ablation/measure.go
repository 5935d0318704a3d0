package main

// This file runs one case, with all strategies or with one of them disabled, and compares two such runs.

import (
	"cmp"
	"context"
	"fmt"
	"runtime"
	"time"

	"pinyon/bench/usage"
	"pinyon/consistency"
	"pinyon/engine/plan"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// tablePrefix maps the package that owns a table of strategies to the start of their names here. The
// prefix is needed because some names, such as "hints", occur in both tables.
var tablePrefix = map[string]string{"strategy": "history/", "engine": "subhistory/"}

// measurement is what one check of a case concluded, and what the check cost.
type measurement struct {
	verdict   spec.Kind
	states    int64         // visited by the strategies that decided, summed over the subhistories
	allocated int64         // bytes, including those that were freed again; it hardly varies between runs
	cpu       time.Duration // processor time; the only field that depends on the machine and its load
	listed    []string      // all strategies of the tables that were run
	attempted []string      // the strategies that applied to the case
}

// recorder is the plan.Ablation of one check: the hook that package plan tells of each strategy in a table
// (Listed), and asks before it runs one (Enabled). It disables one strategy, and notes the others in a
// measurement.
type recorder struct {
	disabled string // "" for none
	into     *measurement
}

// Listed implements plan.Ablation.
func (r recorder) Listed(table, strategy string) {
	r.into.listed = algo.AppendNew(r.into.listed, tablePrefix[table]+strategy)
}

// Enabled implements plan.Ablation.
func (r recorder) Enabled(table, strategy string) bool {
	name := tablePrefix[table] + strategy
	r.into.attempted = algo.AppendNew(r.into.attempted, name)
	return name != r.disabled
}

// measure checks the case without the strategy that is named by disabled, or with all strategies if that
// is "". A search that visits more than maxStates states leaves the case undecided.
func measure(c benchCase, disabled string, maxStates int64) (m measurement, err error) {
	subject, errSubject := c.subject()
	level, errLevel := consistency.LookupLevel(cmp.Or(c.level, "linearizable"))
	if err := cmp.Or(errSubject, errLevel); err != nil {
		return m, fmt.Errorf("%s: %w", c.name, err)
	}
	options := consistency.Options{
		// Engine is a value of the flag --engine, which selects a subset of the strategies; "" is the default.
		Engine:    c.engine,
		Oracles:   c.oracles,
		MaxStates: maxStates,
		Timeout:   -1,   // none, so that the verdict does not depend on the machine
		Workers:   1,    // the recorder is not safe for concurrent use
		Mute:      true, // explanations would run the strategies again
	}
	plan.ActiveAblation = recorder{disabled: disabled, into: &m}
	defer func() { plan.ActiveAblation = nil }()

	runtime.GC() // so that this check does not pay for the garbage of the previous one
	startBytes := allocatedBytes()
	startCPU := usage.CPU()
	verdict, err := consistency.CheckSubject(context.Background(), subject, level, options)
	m.cpu = usage.CPU() - startCPU
	m.allocated = allocatedBytes() - startBytes
	if err != nil {
		return m, fmt.Errorf("%s: %w", c.name, err)
	}
	m.verdict = verdict.Kind
	for _, part := range verdict.Parts {
		m.states += part.States
	}
	return m, nil
}

// allocatedBytes is the number of bytes that the process has allocated since it started.
func allocatedBytes() int64 {
	var stats runtime.MemStats
	runtime.ReadMemStats(&stats)
	return int64(stats.TotalAlloc)
}

// loss says what a case loses when a strategy is disabled.
type loss string

const (
	noLoss         loss = ""
	verdictChanges loss = "VERDICT CHANGES" // a bug: one of the two verdicts is wrong
	undecided      loss = "undecided"
	moreStates     loss = "more states"
	moreMemory     loss = "more memory"
	moreTime       loss = "more time"
)

// A cost counts as higher if it grows by a factor, and also by the margin of its kind. The margins
// keep very small costs, whose ratios mean little, out of the report.
const (
	factor       = 2 // for states and time
	bytesFactor  = 1.5
	statesMargin = 100
	bytesMargin  = 100_000
	timeMargin   = 5 * time.Millisecond
)

// compare returns the most serious loss of the run without a strategy against the run with all strategies.
func compare(with, without measurement) loss {
	switch {
	case without.verdict == spec.Unknown && with.verdict != spec.Unknown:
		return undecided
	case with.verdict == spec.Unknown:
		return noLoss
	case without.verdict != with.verdict:
		return verdictChanges
	case without.states > factor*with.states+statesMargin:
		return moreStates
	case float64(without.allocated) > bytesFactor*float64(with.allocated)+bytesMargin:
		return moreMemory
	case without.cpu > factor*with.cpu+timeMargin:
		return moreTime
	}
	return noLoss
}
