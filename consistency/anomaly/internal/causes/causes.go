package causes

// This file words the hypotheses that fit, and names the anomaly after the one that leads.

import (
	"fmt"
	"slices"
	"strings"

	"pinyon/consistency/anomaly/internal/opset"
	"pinyon/consistency/anomaly/internal/origins"
	"pinyon/consistency/anomaly/internal/repair"
	"pinyon/consistency/anomaly/internal/scope"
	"pinyon/consistency/anomaly/internal/story"
	"pinyon/consistency/anomaly/internal/wording"
	"pinyon/engine/history"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
	"pinyon/internal/taxonomy"
)

// How many causes are listed, and how many further cases of each.
const (
	maxCauses     = 4
	maxOtherCases = 4
)

// causeKinds has, for each kind of fault, its Cause.Kind, what a sentence calls it, the anomaly that it amounts to, and
// what several calls with that fault did.
var causeKinds = [...]struct {
	word, noun string
	name       string
	did        string
}{
	repair.Race: {"same-state", "races", taxonomy.Race,
		"were not atomic: each decided on one state, and wrote to a later one"},
	repair.Lost:     {"lost", "lost writes", taxonomy.LostWrite, "were acknowledged but never applied"},
	repair.Twice:    {"twice", "repeated writes", taxonomy.AppliedTwice, "were applied twice"},
	repair.Failed:   {"failed", "failed writes that took effect", taxonomy.FailedWrite, "took effect, although they failed"},
	repair.Late:     {"late", "late writes", taxonomy.Impossible, "took effect after their time limit"},
	repair.Stale:    {"stale", "stale results", taxonomy.StaleRead, "were stale, and answered from an earlier state"},
	repair.Torn:     {"torn", "results that show a write half done", taxonomy.Race, "saw a write half done"},
	repair.Rollback: {"rollback", "rollbacks", taxonomy.Rollback, ""},
	repair.Partly:   {"partly", "partial writes", taxonomy.AppliedInPart, "were applied only in part"},
	repair.WrongResult: {"wrong-result", "wrong results", taxonomy.Impossible,
		"returned wrong results, and nothing else went wrong"},
}

// explainsState reports whether f says how the state went wrong, or shows that it did not.
func explainsState(f repair.Fit) bool {
	return !f.MayBeChance && !isUnconfirmed(f)
}

// isUnconfirmed reports whether f blames results, although no other result shows that the state was intact.
func isUnconfirmed(f repair.Fit) bool { return f.Kind == repair.WrongResult && f.ConfirmedBy < 0 }

// leader returns the cause that clearly leads, or nil.
func leader(causes repair.Causes) *repair.Fit {
	if len(causes.Fits) != 1 || !causes.IsSettled || !explainsState(causes.Fits[0]) {
		return nil
	}
	return &causes.Fits[0]
}

// OpsOf returns the operations of the pool that one case of f names, the faulty call first.
func OpsOf(f repair.Fit, c repair.Case) []int32 {
	switch f.Kind {
	case repair.Failed:
		return nil
	case repair.Rollback:
		return c.Ignored
	}
	return append([]int32{c.Op}, c.Ignored[:min(len(c.Ignored), 1)]...)
}

// blamedBy returns the operations of the pool that the examples of the listed causes name.
func (d *diagnosis) blamedBy(fits []repair.Fit) (ops []int32) {
	for _, f := range fits[:min(len(fits), maxCauses)] {
		named := OpsOf(f, f.Cases[f.Example])
		if partner := d.Partner(f); len(named) == 1 && partner >= 0 {
			named = append(named, partner)
		}
		ops = append(ops, named[:min(len(named), 2)]...)
	}
	return ops
}

// sayCauses gives s its causes and its conclusion.
func (d *diagnosis) sayCauses(s *story.Story, causes repair.Causes) {
	fits := causes.Fits
	s.Causes = algo.Map(fits[:min(len(fits), maxCauses)], d.cause)
	s.Tried = d.sayTried(causes.Tried)
	refusal := d.cite(opset.IndexOf(d.e.Pool, s.Culprit)) + " cannot come next."
	switch {
	case len(fits) == 0:
		s.Conclusion = refusal + " No simple cause was found: there may be several bugs, or a call may do something " +
			"else than it does in the model."
		if d.Stopped() { // the advice says so
			s.Conclusion = refusal
		}
	case len(fits) == 1 && causes.IsSettled:
		s.Conclusion = s.Causes[0].Text
	case len(fits) == 1:
		s.Conclusion = refusal + " This cause would explain that, but others were not ruled out."
	case len(fits) <= maxCauses:
		s.Conclusion = fmt.Sprintf("%s Any one of %d causes would explain that about equally well.", refusal, len(fits))
	default:
		s.Conclusion = fmt.Sprintf("%s Any one of %d causes would explain that, such as these.", refusal, len(fits))
	}
	s.NextTest = howToTellApart(fits)
}

// howToTellApart says what to change in a test that leaves the cause open. It has no text for any other test.
func howToTellApart(fits []repair.Fit) taxonomy.Advice {
	const moreReads = "read the state more often, and in full."
	advice := taxonomy.Advice{Kind: taxonomy.TryMoreReads}
	races := algo.Count(fits, repair.Fit.IsTiedToOverlaps)
	switch {
	case races > 0 && races < len(fits):
		advice.Kind = taxonomy.TrySingleClient
		advice.Text = "To tell the causes apart, run the test with a single client, which rules out a race, or " +
			moreReads
	case len(fits) > 1:
		advice.Text = "To tell the causes apart, run the test for longer, or " + moreReads
	case len(fits) == 1 && fits[0].MayBeChance:
		advice.Text = "A single write that went wrong could also have led to that state. To find out, " + moreReads
	case len(fits) == 1 && isUnconfirmed(fits[0]):
		advice.Text = "No later result confirms that, so a write may instead have done something else than it does in " +
			"the model. To find out, " + moreReads
	}
	return advice
}

// haveOneName reports whether the causes agree on the kind of anomaly, and all others are ruled out.
func haveOneName(causes repair.Causes) bool {
	fits := causes.Fits
	agrees := func(f repair.Fit) bool { return anomalyOf(f) == anomalyOf(fits[0]) && explainsState(f) }
	return len(fits) > 0 && causes.IsSettled && algo.All(fits, agrees)
}

// nameAfter names s after the causes, if they have one name.
func (d *diagnosis) nameAfter(s *story.Story, causes repair.Causes) {
	fits := causes.Fits
	if !haveOneName(causes) {
		return
	}
	s.Name = anomalyOf(fits[0])
	if s.Name != taxonomy.Impossible {
		s.Detail = sharedTitle(fits)
	}
	if f := fits[0]; f.Kind == repair.Failed {
		origins.ShowFailed(s, d.failed[f.Cases[f.Example].Op])
	}
}

func (d *diagnosis) cause(f repair.Fit) story.Cause {
	c := story.Cause{Kind: causeKinds[f.Kind].word, F: f.Name, Explained: f.Explained, ExplainsAll: f.Next < 0}
	isListed := map[int64]bool{}
	for _, one := range f.Cases {
		ids := algo.Map(OpsOf(f, one), func(x int32) int64 { return d.e.Subject.ID(d.e.Pool[x]) })
		if f.Kind == repair.Failed {
			ids = []int64{d.e.Case.Revived.ID(d.failed[one.Op])}
		}
		c.Cases = append(c.Cases, ids)
		if f.Kind == repair.Stale { // the write that was missed is not at fault
			ids = ids[:1]
		}
		for _, id := range ids {
			if !isListed[id] {
				c.Ops = append(c.Ops, id)
			}
			isListed[id] = true
		}
	}
	outcome := "All results are explained"
	if d.Keys != nil && f.Explained == 1 {
		outcome = "That result is explained"
	} else if d.Keys != nil {
		outcome = fmt.Sprintf("All %s on the keys involved are explained", phrase.Count(f.Explained, "nearby result"))
	} else if len(d.e.Pool) < d.e.Case.Subject.View.N {
		outcome = "All results of this key are explained"
	}
	if f.Next >= 0 {
		explained, _ := d.Explained()
		outcome = fmt.Sprintf("From the first failure on, %s results, until %s, are explained",
			phrase.Number(f.Explained-explained), d.place(f.Next))
	}
	example := d.condition(f, f.Cases[f.Example])
	c.Text = outcome + " if " + example + "."
	if len(f.Cases) > 1 {
		c.Text = outcome + " if " + conditionOfAll(f) + "."
		c.Example = history.Readable("For example, " + example + ".")
		c.Control = history.Readable(d.sayControl(f))
		c.Others = history.Readable(d.otherCases(f))
	}
	if f.ConfirmedBy >= 0 {
		c.Text += " Afterwards, " + d.cite(f.ConfirmedBy) + " agrees with the model."
	}
	c.Text = history.Readable(c.Text)
	return c
}

// callsOf returns "calls of", with the name of the operation at fault, or just "calls" if there are several.
func callsOf(f repair.Fit) string {
	if f.Name == repair.AnyName {
		return "calls"
	}
	return "calls of " + wording.Quote(f.Name)
}

// conditionOfAll states a fit with several cases as a clause.
func conditionOfAll(f repair.Fit) string {
	if f.Kind == repair.Rollback {
		return fmt.Sprintf("the store went back to an earlier state %s times", phrase.Number(len(f.Cases)))
	}
	did := causeKinds[f.Kind].did
	if f.WritesBack {
		did = "wrote back what they had read, and so undid other calls"
	}
	return fmt.Sprintf("%s %s %s", phrase.Number(len(f.Cases)), callsOf(f), did)
}

// otherCases returns a sentence that cites the first cases of f, apart from its example.
func (d *diagnosis) otherCases(f repair.Fit) string {
	others := slices.Delete(slices.Clone(f.Cases), f.Example, f.Example+1)
	places := algo.Map(others[:min(len(others), maxOtherCases)], func(c repair.Case) string {
		switch {
		case f.Kind == repair.Failed:
			return d.placeOf(story.Describe(d.e.Case.Revived, d.failed[c.Op]))
		case causeKinds[f.Kind].name == taxonomy.Race && d.Rules.View.Info[c.Op]: // its error may have come much earlier
			return d.place(c.Op) + " (pending, so it may have overlapped " + d.place(c.Ignored[0]) + ")"
		case causeKinds[f.Kind].name == taxonomy.Race:
			return d.place(c.Op) + " (overlapping " + d.place(c.Ignored[0]) + ")"
		}
		return d.place(c.Op)
	})
	if len(others) > len(places) {
		places = append(places, phrase.Number(len(others)-len(places))+" more")
	}
	if f.Kind == repair.Rollback {
		return "Other rollbacks went back to before " + phrase.And(places) + "."
	}
	return "Other such " + callsOf(f) + ": " + phrase.And(places) + "."
}

// condition states one case of f as a clause.
func (d *diagnosis) condition(f repair.Fit, c repair.Case) string {
	if f.Kind == repair.Failed {
		failed := d.failed[c.Op]
		return d.citeOp(story.Describe(d.e.Case.Revived, failed)) + " took effect, although it " +
			origins.SayFailure(d.e.Case, scope.HistoryIndex(failed))
	}
	call := d.cite(c.Op)
	switch f.Kind {
	case repair.Race:
		seen := "the state"
		if c.IsMixed {
			seen = "a part of the state"
		}
		effect := "but took effect after it"
		if c.WroteBack {
			effect = "and afterwards wrote back what it had read"
		} else if !c.Changes() {
			effect = "and the two had the effect of one"
		}
		return fmt.Sprintf("%s saw %s from before %s, which it overlaps, %s", call, seen, d.cite(c.Ignored[0]), effect)
	case repair.Lost:
		return call + " was acknowledged but never applied"
	case repair.Twice:
		if c.IsBeforeResult {
			return call + " was applied twice, and returned the second result"
		}
		return call + " was applied twice"
	case repair.Late:
		return fmt.Sprintf("%s took effect more than %s after its call", call, phrase.Duration(d.e.View.PendingExpires))
	case repair.Stale:
		if d.Keys != nil { // c.Depth counts only the writes that the part happens to have
			return fmt.Sprintf("%s was stale, and answered from the state before %s", call, d.cite(c.Ignored[0]))
		}
		return fmt.Sprintf("%s was stale, and answered from the state of %s earlier, before %s",
			call, phrase.Count(c.Depth, "write"), d.cite(c.Ignored[0]))
	case repair.Torn:
		return fmt.Sprintf("%s saw only a part of the effect of %s, which it overlaps, so that one of the two is not atomic",
			call, d.cite(c.Ignored[0]))
	case repair.Rollback:
		return fmt.Sprintf("the store went back to the state from before %s by the time of %s, undoing %s (%s)",
			call, d.place(c.Following), phrase.Count(len(c.Ignored), "write"), phrase.Some(algo.Map(c.Ignored, d.place)))
	case repair.Partly:
		if f.Seeing == nil {
			return fmt.Sprintf("%s was applied only in part (%s, and nothing else)",
				call, wording.Clip(d.change(c.Before, c.After), 2*wording.MaxQuoted))
		}
		return fmt.Sprintf("%s was applied only in part, so that %s shows its effect and %s does not",
			call, wording.Quote(f.Seeing[0]), wording.Quote(f.Missing[0]))
	}
	if len(f.Cases) == 1 {
		return call + " alone returned a wrong result"
	}
	return call + " returned a wrong result"
}

// sayTried says which hypotheses were tested.
func (d *diagnosis) sayTried(tried []repair.Hypothesis) string {
	if len(tried) == 0 {
		return ""
	}
	var kinds []string
	for kind, row := range causeKinds {
		ofKind := algo.Filter(tried, func(h repair.Hypothesis) bool { return h.Kind == repair.Kind(kind) })
		var names []string
		for _, h := range ofKind {
			if h.Name != repair.AnyName && !slices.Contains(names, h.Name) {
				names = append(names, wording.Clip(h.Name, wording.MaxQuoted))
			}
		}
		if names != nil {
			kinds = append(kinds, row.noun+" (in "+phrase.Some(names)+")")
		} else if ofKind != nil {
			kinds = append(kinds, row.noun)
		}
	}
	return "As causes, Pinyon tried " + phrase.And(kinds) + "."
}

// sayUntested returns a sentence if the model has kept some causes from being tested, and otherwise "". That it fails
// in a state which only a fault leads to is not worth telling, since a model need not expect such states.
func (d *diagnosis) sayUntested(causes repair.Causes) string {
	isCollection := strings.ContainsAny(d.Describe(d.State()), "[{")
	// The Editor of keys on demand exists in any case, but may only exchange the whole values of keys.
	canEditValues := d.Editor != nil && (d.Keys == nil || d.e.Subject.Traits.AcceptsEditedStates)
	switch {
	case d.NeedsResults != nil:
		return fmt.Sprintf("Some causes could not be tested, because the model failed on a call without a result, which is "+
			"also how it would get a timeout: %s. The verdict does not depend on that.",
			wording.Clip(phrase.FirstLine(fmt.Sprint(d.NeedsResults.Cause)), 3*wording.MaxQuoted))
	case causes.AreSingleChanges:
	case d.IsProgram && !canEditValues && leader(causes) == nil && (isCollection || d.refusalOverlaps() >= 0):
		return `To test races in which both calls take effect, add "accepts_edited_states": true to the program's description.`
	}
	return ""
}
