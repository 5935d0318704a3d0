package anomaly

// This file words the repairs that fit, and names the anomaly after them.

import (
	"fmt"
	"slices"
	"strings"

	"pinyon/consistency/anomaly/internal/repair"
	"pinyon/engine/history"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
)

// Cause is a fault of the store that would explain a violation. It was tested: a legal order exists if it happened.
type Cause struct {
	// Kind is "lost", "twice", "partly", "rollback", "failed", "late", "same-state" or "wrong-result".
	Kind string `json:"kind"`
	// Ops has the ids of the operations at fault. Those of a rollback are the writes that it undid.
	Ops []int64 `json:"operations"`
	// Explained counts the results of that order, as Facts.Explained does.
	Explained int    `json:"explained"`
	Text      string `json:"text"`

	_ struct{}
}

// maxCauses is how many are listed.
const maxCauses = 5

// causeKinds has, for each kind of repair, its Cause.Kind, what a sentence calls it, and the anomaly that it amounts to.
var causeKinds = [...]struct {
	word, noun string
	name       Name
}{
	repair.SameState:   {"same-state", "race", LostUpdate},
	repair.Lost:        {"lost", "lost write", LostWrite},
	repair.Twice:       {"twice", "repeated write", AppliedTwice},
	repair.Retried:     {"twice", "retried write", AppliedTwice},
	repair.Failed:      {"failed", "failed write", FailedWrite},
	repair.Late:        {"late", "late write", Impossible},
	repair.Rollback:    {"rollback", "rollback", Rollback},
	repair.WrongResult: {"wrong-result", "wrong result", Impossible},
	repair.Partly:      {"partly", "partial write", AppliedInPart},
}

// explainsState reports whether f says how the state went wrong, or shows that it did not.
func explainsState(f repair.Fit) bool {
	return !f.MayBeChance && !isSeenOnce(f)
}

// isSeenOnce reports whether f blames one result, although no other result shows that the state was intact.
func isSeenOnce(f repair.Fit) bool { return f.Kind == repair.WrongResult && f.ConfirmedBy < 0 }

// blamedBy returns the operations of the pool that the listed causes name.
func blamedBy(fits []repair.Fit) (ops []int32) {
	for _, f := range fits[:min(len(fits), maxCauses)] {
		if f.Kind != repair.Failed {
			ops = append(ops, f.Op)
		}
		if f.Kind == repair.SameState {
			ops = append(ops, f.Other)
		}
	}
	return ops
}

// sayCauses gives s its causes and its conclusion.
func (d *diagnosis) sayCauses(s *story, fits []repair.Fit) {
	s.causes = algo.Map(fits[:min(len(fits), maxCauses)], d.cause)
	refusal := d.cite(d.Refused[0]) + " cannot come next."
	switch {
	case len(fits) == 0:
		s.conclusion = refusal
	case len(fits) == 1:
		s.conclusion = s.causes[0].Text
	case len(fits) <= maxCauses:
		s.conclusion = fmt.Sprintf("%s Any one of %d causes would explain that equally well.", refusal, len(fits))
	default:
		s.conclusion = fmt.Sprintf("%s Any one of %d causes would explain that, such as these.", refusal, len(fits))
	}
}

// nameAfter names s after the repairs that fit, if they agree.
func (d *diagnosis) nameAfter(s *story, fits []repair.Fit) {
	var names []string
	for _, f := range fits {
		name := string(causeKinds[f.Kind].name)
		if f.MayBeChance {
			name = string(Impossible)
		}
		// If two writes saw the same state, it is as if either was lost or undone, or had a wrong result.
		isSameRace := fits[0].Kind == repair.SameState && names != nil && (f.Op == fits[0].Op || f.Op == fits[0].Other)
		if !isSameRace && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	switch {
	case len(names) == 1:
		s.name = Name(names[0])
	case len(names) == 2 && !slices.Contains(names, string(Impossible)):
		s.title = strings.Join(names, ", or ")
	}
	if s.name == FailedWrite && len(fits) == 1 {
		s.showFailed(d.failed[fits[0].Op])
	}
}

func (d *diagnosis) cause(f repair.Fit) Cause {
	explained, _ := d.Explained()
	c := Cause{Kind: causeKinds[f.Kind].word, Explained: explained + f.Gain}
	idOf := func(x int32) int64 { return d.e.s.ID(d.e.pool[x]) }
	switch f.Kind {
	case repair.Failed:
		c.Ops = []int64{d.e.c.revived.ID(d.failed[f.Op])}
	case repair.Rollback:
		c.Ops = algo.Map(f.Undone, idOf)
	default:
		c.Ops = algo.Map(blamedBy([]repair.Fit{f}), idOf)
	}
	outcome := "All results are explained"
	if len(d.e.pool) < d.e.c.Subject.View.N {
		outcome = "All results of this key are explained"
	}
	if f.Next >= 0 {
		outcome = fmt.Sprintf("The next %s results, until %s, are explained", phrase.Number(f.Gain), d.place(f.Next))
	}
	c.Text = history.Readable(outcome + " if " + d.condition(f) + ".")
	if f.MayBeChance {
		c.Text += " A single write that went wrong could also have led to that state."
	}
	if f.ConfirmedBy >= 0 {
		c.Text += " Afterwards, " + d.cite(f.ConfirmedBy) + " agrees with the model."
	}
	return c
}

// condition states a repair as a clause.
func (d *diagnosis) condition(f repair.Fit) string {
	switch f.Kind {
	case repair.SameState:
		return fmt.Sprintf("%s and %s, which overlap, both saw the same state, and only one had a lasting effect",
			d.cite(f.Other), d.cite(f.Op))
	case repair.Lost:
		return d.cite(f.Op) + " was acknowledged but never applied"
	case repair.Twice:
		return d.cite(f.Op) + " was applied twice"
	case repair.Retried:
		return d.cite(f.Op) + " was applied twice, and returned the second result"
	case repair.Failed:
		failed := d.failed[f.Op]
		return d.citeOp(describe(d.e.c.revived, failed, false)) + " took effect, although it " + d.e.c.sayFailure(failed)
	case repair.Late:
		return fmt.Sprintf("%s took effect more than %s after its call",
			d.cite(f.Op), Duration(d.e.v.PendingExpires))
	case repair.Rollback:
		return fmt.Sprintf("the store went back to the state from before %s by the time of %s, undoing %s (%s)",
			d.cite(f.Op), d.place(f.Before), count(len(f.Undone), "write"), phrase.Some(algo.Map(f.Undone, d.place)))
	case repair.Partly:
		return fmt.Sprintf("%s was applied only in part, so that %s shows its effect and %s does not",
			d.cite(f.Op), quote(f.Seeing[0]), quote(f.Missing[0]))
	}
	return d.wrongResult(f)
}

// wrongResult is the condition of a repair.WrongResult. No test can tell a stale result from a wrong one that happens
// to equal an earlier one.
func (d *diagnosis) wrongResult(f repair.Fit) string {
	text := d.cite(f.Op) + " alone returned a wrong result"
	changes := 0
	for _, step := range slices.Backward(d.Steps[max(0, len(d.Steps)-examinedSteps):]) {
		if !step.Changes() || !slices.Contains(d.Refused, f.Op) {
			continue
		}
		changes++
		if slices.Contains(d.Next(step.Before, f.Op), step.Before) {
			text = fmt.Sprintf("%s alone returned a stale or wrong result. That result would have been right %s earlier, "+
				"before %s", d.cite(f.Op), count(changes, "write"), d.place(step.Op))
			break
		}
	}
	return text
}

// sayTested says which repairs were tried.
func (d *diagnosis) sayTested(tried map[repair.Kind]int, fits []repair.Fit) string {
	var tested []string
	for kind, row := range causeKinds {
		if n := tried[repair.Kind(kind)]; n > 0 {
			tested = append(tested, count(n, row.noun))
		}
	}
	if tested == nil {
		return "No cause was tested."
	}
	text := "As causes, Pinyon tried " + phrase.And(tested) + "."
	if len(fits) == 0 {
		text += " None was found to fit. There may be several faults, or a write may have done something else than " +
			"it does in the model."
	} else if tried[repair.Lost] > 0 && slices.ContainsFunc(fits, isSeenOnce) {
		text += " The fault shows in only one result, so it is also possible that a write did something else than it " +
			"does in the model."
	}
	if d.Stopped() {
		text += " These tests ran out of time."
	}
	return text
}

// sayFailure returns a sentence if the model has failed on a call without a result, and otherwise "". That it fails in
// a state which only a repair leads to is not worth telling, since a model need not expect such states.
func (d *diagnosis) sayFailure() string {
	if d.NeedsResults == nil {
		return ""
	}
	return fmt.Sprintf("Some causes could not be tested, because the model failed on a call without a result, which is "+
		"also how it would get a timeout: %s. The verdict does not depend on that.",
		Clip(firstLine(fmt.Sprint(d.NeedsResults.Cause)), 3*quoted))
}
