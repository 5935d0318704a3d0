package bench

// This file defines the columns of the hints suite: the ways in which each history is checked. It also has the
// two transformations that some of those variants need.

import (
	"errors"
	"slices"

	"pinyon/cmd/internal/hintbench"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/models"
)

// variant is one way to check a history.
type variant struct {
	hintbench.Column // the column's heading: a Checker, and a Variant such as "no hints"

	name   string   // the variant's name in hints.csv
	hinted bool     // the check uses the scenario's oracles
	job    benchJob // only Engine (the algorithm), NoSoft and Modified are set
}

// hintVariants returns the variants in the order of their columns. They are the baseline search and Pinyon's
// default algorithm, each without and with hints. The baseline is the search of Wing and Gong, which like that of
// the Pine paper knows nothing about the object. all adds the paper's other comparisons (figures 7 to 9), and
// Pinyon's general search without its fast paths, the algorithms for particular models.
func hintVariants(all bool) []variant {
	const wingGong = "wing-gong"
	list := []variant{
		{Column: hintbench.Baseline, name: "wing-gong, no hints", job: benchJob{Engine: wingGong}},
		{Column: hintbench.BaselineHints, name: "wing-gong, hints", hinted: true, job: benchJob{Engine: wingGong}},
	}
	if all {
		list = append(list, variant{
			Column: hintbench.BaselineHardHints,
			name:   "wing-gong, hints, no soft order",
			hinted: true,
			job:    benchJob{Engine: wingGong, NoSoft: true}, // see withoutSoft
		}, variant{
			Column: hintbench.BaselineAsTimes,
			name:   "wing-gong, times modified by hints",
			hinted: true,
			job:    benchJob{Engine: wingGong, Modified: true}, // see writeOrderIntoTimes
		}, variant{
			Column: hintbench.Search,
			name:   "search, no hints",
			job:    benchJob{Engine: "search"},
		}, variant{
			Column: hintbench.SearchHints,
			name:   "search, hints",
			hinted: true,
			job:    benchJob{Engine: "search"},
		})
	}
	return append(list,
		variant{Column: hintbench.Pinyon, name: "auto, no hints"},
		variant{Column: hintbench.PinyonHints, name: "auto, hints", hinted: true})
}

// softOracles are the built-in oracles that give a soft order.
var softOracles = []string{"epaxos-revisited", "erwin", "skyros"}

// caseFor returns the case that checks the scenario in this way. ok is false if the variant does not apply to
// the scenario.
func (v variant) caseFor(s *hintScenario) (c benchCase, ok bool) {
	c = benchCase{suite: HintsSuite, name: s.Name + ", " + v.name, job: s.job, files: s.files, clients: s.Clients}
	c.job.Engine = v.job.Engine
	c.job.NoSoft = v.job.NoSoft
	c.job.Modified = v.job.Modified
	if !v.hinted {
		c.job.Oracles = nil
	}
	if s.Series != "" {
		c.line = s.Series + ", " + v.name
	}
	hasSoftOrder := slices.ContainsFunc(s.job.Oracles, func(name string) bool {
		return slices.Contains(softOracles, name)
	})
	if v.job.NoSoft && !hasSoftOrder { // there is nothing to leave out
		return c, false
	}
	// writeOrderIntoTimes takes quadratic time, so it is used only on the recordings of example stores.
	return c, !v.job.Modified || s.load != nil
}

// withoutSoft returns a copy of the oracle that gives only its hard order. An oracle's function Order reads the
// hints of the operations in a View, and adds relations to the Hard and Soft lists of a Rules. Hints that
// contradict each other become its Findings.
func withoutSoft(o order.Oracle) order.Oracle {
	original := o.Order
	o.Order = func(v *history.View, r *order.Rules) error {
		err := original(v, r)
		r.Soft = nil
		return err
	}
	return o
}

// writeOrderIntoTimes changes the call and return times in h so that they express the hard order of the
// oracles. Testers do this when their checker knows only real time. An operation then returns no later than any
// operation that comes after it, and is called no earlier than any that comes before it.
//
// For example, if a runs from 0 to 10 and b from 2 to 6, and the oracle puts a before b, then a is changed to
// return at 6. The two still overlap, so their order is lost, but a now precedes everything that is called
// after 6. The method thus keeps only part of what the hints say.
func writeOrderIntoTimes(h *history.Raw, model models.Entry, oracles []order.Oracle) error {
	// Decode the history as the header says: with its initial value, and its rule for what a read of null means.
	subject, err := model.Bind(h, models.Options{Initial: h.Header.Initial, NilRead: h.Header.NilRead})
	if err != nil {
		return err
	}
	v := subject.View // the decoded operations in columns; v.Ops maps their indexes to those in h
	for _, o := range oracles {
		rules := order.NewRules(v)
		if err := o.Apply(rules); err != nil {
			return err
		}
		if len(rules.Findings) > 0 {
			return errors.New("the hints contradict each other, so they cannot be turned into times")
		}
		for _, relation := range rules.Hard {
			narrowTimes(v, relation)
		}
	}
	for i := range v.N {
		h.SetTimes(int(v.Ops[i]), v.Call[i], v.Ret[i])
	}
	return nil
}

// narrowTimes narrows the call and return times in v by every pair of operations that the relation r orders. It
// compares all pairs, and so takes quadratic time.
func narrowTimes(v *history.View, r order.Relation) {
	call := slices.Clone(v.Call)
	ret := slices.Clone(v.Ret)
	for a := range int32(v.N) {
		for b := range int32(v.N) {
			if a != b && r.Precedes(a, b) {
				ret[a] = min(ret[a], v.Ret[b])
				call[b] = max(call[b], v.Call[a])
			}
		}
	}
	for i := range call {
		// An empty interval means that the hints contradict real time. Such an operation keeps its times.
		if call[i] <= ret[i] {
			v.Call[i] = call[i]
			v.Ret[i] = ret[i]
		}
	}
}
