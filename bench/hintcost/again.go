package main

// This file measures how long a user waits for the checks that follow the first verdict.

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"pinyon/bench/own"
	"pinyon/bench/usage"
	"pinyon/consistency"
	"pinyon/consistency/report"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/solver/views"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/pipeline"
	"pinyon/models"
)

// A history whose first verdict takes longer than maxVerdictTime is left out. maxWholeTime is then enough to show that
// the whole check is too slow.
const maxVerdictTime, maxWholeTime = time.Second, 8 * time.Second

// reportCostOfCheckingAgain measures each sample with each oracle, at each of a list of levels.
func reportCostOfCheckingAgain(all []sample, oracles []order.Oracle, levels string, verbose bool) error {
	var checks, violations, leftOut, faults int
	for _, s := range all {
		h, err := s.make()
		if err != nil {
			return err
		}
		subject, err := own.Bind(h)
		if err != nil {
			return err
		}
		executed := positions(h, subject.View)
		for _, oracle := range oracles {
			addHints(h, executed, oracle)
			for _, level := range levelNames(levels) {
				first, whole, err := measureWholeCheck(h, level, oracle)
				if err != nil {
					return fmt.Errorf("%s: %w", s.name, err)
				}
				if first.kind == spec.Unknown {
					leftOut++
					continue
				}
				checks++
				if first.kind == spec.Violation {
					violations++
				}
				isTooSlow := whole > 4*first.time+time.Second
				if isTooSlow {
					faults++
				}
				if isTooSlow || verbose {
					fmt.Printf("%s | %s | %s | %v after %v | whole check: %v\n", s.name, oracle.Name, level, first.kind, first.time, whole)
				}
			}
		}
	}
	fmt.Printf("%d checks with %d violations: %d are too slow; %d more had no quick verdict\n", checks, violations, faults, leftOut)
	if faults > 0 || checks == 0 {
		return fmt.Errorf("%d of %d checks fail", faults, checks)
	}
	return nil
}

// withStatedDesign returns the oracle with a setting for each assumption that a check could otherwise give up. Such a
// check can change the exit status, and so may use the whole budget.
func withStatedDesign(oracle order.Oracle) order.Oracle {
	mayBeAdopted := func(a order.Alternative) bool { return !a.OnlyIfStated }
	for _, assumption := range oracle.Assumptions {
		if slices.ContainsFunc(assumption.Alternatives, mayBeAdopted) {
			oracle, _ = oracle.WithSettings([]string{assumption.Setting}) // the oracle has named that setting itself
		}
	}
	return oracle
}

// levelNames splits a list of levels. "all" stands for those of the hierarchy.
func levelNames(list string) []string {
	if list != "all" {
		return strings.Split(list, ",")
	}
	names := map[string]bool{}
	for _, pair := range consistency.Implications() {
		names[pair[0]] = true
		names[pair[1]] = true
	}
	return algo.SortedKeys(names)
}

// measureWholeCheck returns the cost of decoding h and reaching the first verdict, and the time of the whole check. The
// verdict is also unknown if the level does not suit the model or the oracle.
func measureWholeCheck(h *history.Raw, levelName string, oracle order.Oracle) (first cost, whole time.Duration, err error) {
	ctx := context.Background()
	level, err := consistency.LookupLevel(levelName)
	if err != nil {
		return first, 0, err
	}
	start := usage.CPU()
	subject, err := own.Bind(h)
	if err != nil {
		return first, 0, err
	}
	oracles := []order.Oracle{oracle}
	v, err := consistency.CheckSubject(ctx, subject, level, consistency.Options{
		Oracles: oracles, Timeout: maxVerdictTime, Workers: 1, NoAdvice: true,
	})
	if err != nil || v.Kind == spec.Unknown || v.Elapsed >= maxVerdictTime {
		return cost{kind: spec.Unknown}, 0, nil
	}
	first = cost{kind: v.Kind, time: usage.CPU() - start}

	o := pipeline.Options{NoAdvice: true, Engine: consistency.Options{Timeout: maxWholeTime, Workers: 1}}
	o.IsPart = true // only the time matters, so a warning must not become an error
	o.Definitions.Level = level
	o.Definitions.Oracles = oracles
	if _, isCustom := own.Named[h.Header.Model]; isCustom {
		o.Definitions.Model = models.Entry{
			Name: h.Header.Model,
			Bind: func(h *history.Raw, _ models.Options) (*spec.Subject, error) { return own.Bind(h) },
		}
	}
	copied := h.Select(algo.Identity(h.Len())) // the check applies its options in place
	start = usage.CPU()
	result, err := pipeline.Raw(ctx, copied, o)
	if errors.Is(err, views.ErrModel) { // the hints failed the first check before the level could refuse the model
		return cost{kind: spec.Unknown}, 0, nil
	}
	report.Line(&result.Report, report.Options{}) // even the one line of --quiet names the anomaly
	return first, usage.CPU() - start, err
}
