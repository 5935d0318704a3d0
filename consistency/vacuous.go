package consistency

// This file turns a pass that tested nothing into the verdict "vacuous". For example, a history in which every
// read timed out is linearizable whatever the store did, and calling that a pass would hide a broken test.

import (
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/spec"
)

// markVacuous is the one place that decides that a pass tested nothing. That is so if an oracle found no hints to
// work with, if no result could have been wrong, or if the level needs real time and the history has no times. It
// runs after the check, so a violation stays a violation, and a vacuous part keeps its witness. It also adds the
// notices and warnings about the use of hints.
func (c *checker) markVacuous(v *spec.Verdict) {
	unusedOracle := "" // the notice about the first oracle that found no hints
	for _, u := range c.oracleUses {
		// An oracle that was used may have a notice too, if the names of some hints look misspelled.
		notice, unused := u.describeUnused(c.whole)
		if unused && unusedOracle == "" {
			unusedOracle = notice
		}
		if notice != "" {
			v.Notices = append(v.Notices, notice)
		}
		v.Warnings = append(v.Warnings, u.unusableHintWarnings(c.subject, c.whole)...)
	}
	// Hints can show that a read lagged further than its value alone does. So at this level, the user is always
	// told whether hints were used.
	if c.level.isMaxStaleness {
		v.Notices = append(v.Notices, c.hintsNotice())
	}
	tasks := []task{{keep: c.all()}}
	if v.Split {
		tasks = c.tasks()
	}
	noTimes := c.lacksRealTime()
	for i := range v.Parts {
		p := &v.Parts[i]
		if p.Kind != spec.Consistent {
			continue
		}
		if keep := tasks[i].keep; unusedOracle != "" {
			p.Kind = spec.Vacuous
			p.Reason = unusedOracle
		} else if !c.tested(keep) {
			p.Kind = spec.Vacuous
			p.Reason = c.whyUntested(keep)
		} else if noTimes {
			p.Kind = spec.Vacuous
			p.Reason = c.whyNoRealTime()
			p.Partly = true // the rest of the level was tested
		}
	}
	// The reason of the only part is printed anyway, so it is not repeated as a notice.
	if len(v.Parts) == 1 {
		v.Notices = slices.DeleteFunc(v.Notices, func(n string) bool { return n == v.Parts[0].Reason })
	}
}

// tested reports whether the model or an oracle could have rejected any of the operations in keep, which are
// positions in the view.
func (c *checker) tested(keep []int32) bool {
	isTested := func(x int32) bool {
		_, unchecked := slices.BinarySearch(c.unchecked, x)
		return !unchecked && c.subject.Tests(c.whole[x])
	}
	if slices.ContainsFunc(keep, isTested) {
		return true
	}
	return slices.ContainsFunc(c.oracleUses, func(u oracleUse) bool { return u.couldContradict(c.whole, keep) })
}

// whyUntested tells the user why none of the operations in keep could have been rejected.
func (c *checker) whyUntested(keep []int32) string {
	v := c.view
	readsNil := func(x int32) bool { return v.Read[x] && v.Out.At(int(x)) == history.Null }
	switch {
	case len(c.unchecked) > 0:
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
