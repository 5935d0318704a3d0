package report

// This file sums up the faults of a sweep's runs by kind. docs/guides/reading-a-run-report.md defines the measures.

import (
	"cmp"
	"slices"

	"pinyon/internal/algo"
)

// KindImpact sums up what the faults of one kind did to one store in a sweep.
type KindImpact struct {
	Store  string `json:"store"`  // with its variant
	Label  string `json:"label"`  // the kind of the faults, or the name of their action
	Faults int    `json:"faults"` // how many were measured
	// WorstFault describes the one that hurt most, as in "kill n1 and n2". It is "" if none did any harm.
	WorstFault string `json:"worst_fault,omitempty"`
	// Overlapped counts the faults that had another possible cause beside them. They are not measured, unless there
	// are no others; Mixed then says so.
	Overlapped int  `json:"overlapped,omitempty"`
	Mixed      bool `json:"mixed,omitempty"`

	WritesUnavailable Spread `json:"writes_unavailable"`
	ReadsUnavailable  Spread `json:"reads_unavailable"`
	Recovery          Spread `json:"recovery"`
}

// Spread has the median and the maximum of some lengths of time, in nanoseconds.
type Spread struct {
	Count    int    `json:"count"`
	Median   int64  `json:"median"` // of an even count, the greater of the two in the middle
	Worst    int64  `json:"worst"`
	WorstRun string `json:"worst_run,omitempty"` // the name of the run that had it; "" if Worst is 0
	// AtLeast says that some of the times are lower bounds, so that the true median and maximum may be greater.
	AtLeast bool `json:"at_least,omitempty"`
}

// Unavailable returns the longest time without writes or without reads.
func (k KindImpact) Unavailable() int64 {
	return max(k.WritesUnavailable.Worst, k.ReadsUnavailable.Worst)
}

// Harmful reports whether any of the faults caused an outage, or a wait for the recovery.
func (k KindImpact) Harmful() bool { return k.Unavailable() > 0 || k.Recovery.Worst > 0 }

// Harm says what the faults did, as in "no writes for up to 2.1 s (median 1.2 s)".
func (k KindImpact) Harm() string {
	describe := func(s Spread) string {
		return OutageText(s.Worst) + " (median " + OutageText(s.Median) + ")"
	}
	var text string
	switch {
	case k.Unavailable() == 0:
		text = "no outage"
	case k.WritesUnavailable.Worst == k.Unavailable():
		text = "no writes for up to " + describe(k.WritesUnavailable)
	default:
		text = "no reads for up to " + describe(k.ReadsUnavailable)
	}
	if k.Recovery.Worst > 0 {
		text += "; the slowest recovery took "
		if k.Recovery.AtLeast {
			text += "at least "
		}
		text += describe(k.Recovery)
	}
	if k.Mixed {
		text += "; other faults or earlier outages may have contributed"
	}
	return text
}

// RunsWithLogErrors returns the runs in which a node logged a panic, a fatal error or a failed assertion.
func (s *Sweep) RunsWithLogErrors() (runs []*SweepRun) {
	for i := range s.Runs {
		if r := &s.Runs[i]; r.Statistics != nil && len(r.Statistics.LogErrors) > 0 {
			runs = append(runs, r)
		}
	}
	return runs
}

// A faultOfRun is a fault with the store and the name of its run.
type faultOfRun struct {
	FaultImpact
	store, run string
}

// Impacts sums up the faults of all runs by store and kind. Those that hurt most come first: by their longest
// unavailability, and then by their longest recovery.
func (s *Sweep) Impacts() []KindImpact {
	var faults []faultOfRun
	for _, r := range s.Runs {
		if r.Statistics == nil {
			continue
		}
		for _, f := range r.Statistics.Faults {
			faults = append(faults, faultOfRun{FaultImpact: f, store: r.Subject(), run: r.Name})
		}
	}
	byKind := algo.GroupBy(faults, func(f faultOfRun) [2]string { return [2]string{f.store, f.Label} })
	impacts := algo.Map(byKind, kindImpact)
	algo.SortStableFunc(impacts, func(a, b KindImpact) int {
		return cmp.Or(cmp.Compare(b.Unavailable(), a.Unavailable()), cmp.Compare(b.Recovery.Worst, a.Recovery.Worst))
	})
	return impacts
}

// kindImpact sums up the faults of one store and kind.
func kindImpact(all []faultOfRun) KindImpact {
	measured := slices.DeleteFunc(slices.Clone(all), func(f faultOfRun) bool { return f.Overlapped })
	k := KindImpact{Store: all[0].store, Label: all[0].Label, Overlapped: len(all) - len(measured), Mixed: len(measured) == 0}
	if k.Mixed {
		measured = all
	}
	k.Faults = len(measured)
	worst := slices.MaxFunc(measured, func(a, b faultOfRun) int { return CompareHarm(a.FaultImpact, b.FaultImpact) })
	if CompareHarm(worst.FaultImpact, FaultImpact{}) > 0 {
		k.WorstFault = worst.Text
	}
	k.WritesUnavailable = spreadOf(measured, func(f faultOfRun) int64 { return f.WritesUnavailable })
	k.ReadsUnavailable = spreadOf(measured, func(f faultOfRun) int64 { return f.ReadsUnavailable })
	// A recovery of which nothing is known must not count as an instant one.
	measured = slices.DeleteFunc(measured, func(f faultOfRun) bool { return !f.Recovered && f.Recovery == 0 })
	k.Recovery = spreadOf(measured, func(f faultOfRun) int64 { return f.Recovery })
	k.Recovery.AtLeast = slices.ContainsFunc(measured, func(f faultOfRun) bool { return !f.Recovered })
	return k
}

// spreadOf returns the spread of one measure of some faults.
func spreadOf(faults []faultOfRun, measure func(faultOfRun) int64) Spread {
	s := Spread{Count: len(faults)}
	for _, f := range faults {
		if measure(f) > s.Worst {
			s.Worst = measure(f)
			s.WorstRun = f.run
		}
	}
	if len(faults) > 0 {
		s.Median = algo.Sorted(algo.Map(faults, measure))[len(faults)/2]
	}
	return s
}
