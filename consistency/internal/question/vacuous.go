package question

// This file turns a pass that tested nothing into the verdict "vacuous". For example, a history in which every
// read timed out is linearizable whatever the store did, and calling that a pass would hide a broken test.

import (
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/remark"
)

// markVacuous is the one place that decides that a pass tested nothing. That is so if an oracle found no hints to
// work with, if no result could have been wrong, or if the level needs real time and the history has no times. It
// runs after the check, so a violation stays a violation, and a vacuous part keeps its witness. It also adds the
// notices about the use of hints. keys has the operations of each part.
func (g *gate) markVacuous(v *spec.Verdict, keys []Key) {
	unusedOracle := "" // the notice about the first oracle that found no hints
	for _, u := range g.oracleUses {
		// An oracle that was used may have a notice too, if the names of some hints look misspelled.
		notice, unused := u.describeUnused(g.Whole)
		isFirstUnused := unused && unusedOracle == ""
		if isFirstUnused {
			unusedOracle = notice
		}
		switch {
		case !unused:
			remark.HintMisspelled.Note(v, notice)
		case isFirstUnused && len(v.Parts) == 1 && v.Parts[0].Kind == spec.Consistent:
			// The notice becomes the reason of the only part, which is printed anyway.
		default:
			remark.NoUsableHints.Note(v, notice)
		}
	}
	// Hints can show that a read lagged further than its value alone does. So at this level, the user is always
	// told whether hints were used.
	if g.Level.IsMaxStaleness {
		g.noteUseOfHints(v)
	}
	noTimes := g.lacksRealTime()
	for i := range v.Parts {
		p := &v.Parts[i]
		if p.Kind != spec.Consistent {
			continue
		}
		if keep := keys[i].Ops; unusedOracle != "" {
			p.Kind = spec.Vacuous
			p.Reason = unusedOracle
		} else if !g.tested(keep) {
			p.Kind = spec.Vacuous
			p.Reason = g.whyUntested(keep)
		} else if noTimes {
			p.Kind = spec.Vacuous
			p.Reason = g.whyNoRealTime()
			p.Partly = true // the rest of the level was tested
		}
	}
}

// tested reports whether the model or an oracle could have rejected any of the operations in keep, which are
// positions in the view.
func (g *gate) tested(keep []int32) bool {
	isTested := func(x int32) bool {
		_, unchecked := slices.BinarySearch(g.unchecked, x)
		return !unchecked && g.Subject.Tests(g.Whole[x])
	}
	couldContradict := func(u oracleUse) bool { return u.couldContradict(g.Whole, keep) }
	return slices.ContainsFunc(keep, isTested) || slices.ContainsFunc(g.oracleUses, couldContradict)
}

// whyUntested tells the user why none of the operations in keep could have been rejected.
func (g *gate) whyUntested(keep []int32) string {
	v := g.View
	readsNil := func(x int32) bool { return v.Read[x] && v.Out.At(int(x)) == history.Null }
	switch {
	case len(g.unchecked) > 0:
		return "no read returned a value, and this level cannot check a refusal or a test for a key"
	case v.Read == nil:
		return "the model accepts every completed operation in any state"
	case !slices.ContainsFunc(keep, func(x int32) bool { return v.Read[x] }):
		return "only writes completed, and no read checked them"
	// No read here could have been rejected, so one nil is taken as a sign that results were not recorded.
	case v.Out != nil && slices.ContainsFunc(keep, readsNil):
		return "every read returned nil, which counts as not recorded; if nil means absent, use --nil-read absent"
	}
	return "no read returned a result that could have been wrong"
}
