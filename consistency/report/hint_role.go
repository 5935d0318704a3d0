package report

// This file tells the author of an oracle what part the hints play in a violation. If the history passes without them,
// either the store has a bug that only hints reveal, or the oracle is wrong. Pinyon cannot know which, but it can say
// what the hints contradict, and that narrows down where to look.

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"pinyon/consistency/anomaly"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/phrase"
)

// hintRole is the part that hints play in a violation that was found with an oracle.
type hintRole struct {
	// WithoutHints is the verdict of a short check of the same key without any oracle: "consistent", "violation", or
	// "unknown" if that check could not tell.
	WithoutHints string `json:"without_hints"`
	// Contradict is what the hints contradict: "each other", "real time", "session order" or "the values". It is ""
	// if the violation is not known to involve them.
	Contradict string `json:"contradict,omitempty"`

	needsHints bool // a check without oracles would be refused
}

// What hints can contradict.
const (
	eachOther    = "each other"
	realTime     = "real time"
	sessionOrder = "session order"
	theValues    = "the values"
)

// hintRole returns the role of the hints in the violation p, which a explains. partial says that only the last part
// of the history is at hand.
func (x *explanations) hintRole(ctx context.Context, p *spec.Part, a *anomaly.Anomaly, partial bool) *hintRole {
	verdict := spec.Unknown
	// A stream discards operations by their hints, so the rest proves nothing without them.
	if !partial {
		verdict, _ = x.verdictWithoutHints(ctx, p)
	}
	role := &hintRole{WithoutHints: verdict.String(), needsHints: x.needsHints}
	citesHints := blamesHints(a) || hasLink(a, anomaly.Hinted)
	if verdict == spec.Consistent || verdict == spec.Unknown && citesHints {
		role.Contradict = contradictedByHints(p, a)
	}
	return role
}

// contradictedByHints returns what the hints contradict in a violation that needs them.
func contradictedByHints(p *spec.Part, a *anomaly.Anomaly) string {
	switch {
	case p.Proof != nil && p.Proof.AgainstValues, a.Name == anomaly.HintsAgainstValue:
		return theValues
	case a.Name == anomaly.HintsConflict:
		return eachOther
	case a.Name == anomaly.HintsAgainstTime:
		return realTime
	case a.Name == anomaly.HintsAgainstOwn,
		a.Name == anomaly.SessionBroken && p.Proof != nil && p.Proof.Kind == spec.ProofHints:
		return sessionOrder
	case a.Bound != nil: // the hints say which write the read saw, and the times that it was too old
		return realTime
	case p.Proof == nil || p.Proof.Kind != spec.ProofCycle:
		return theValues
	// The explanation retells a cycle as a stale read, but no value plays a part in the cycle itself.
	case p.Proof.HintsOnly:
		return eachOther
	case slices.ContainsFunc(p.Proof.Cycle, func(e spec.Edge) bool { return e.Source == order.RealTimeName }):
		return realTime
	}
	return sessionOrder
}

// hintSentences returns the advice about the role of the hints in the anomaly a. x must be locked.
func (in *Input) hintSentences(x *explanations, role *hintRole, a *anomaly.Anomaly) []string {
	if hinted := x.replaced[a]; hinted != nil {
		found := hinted.Title
		if len(hinted.Ops) > 0 {
			found += " (" + anomaly.Places([]anomaly.Op{hinted.Showing()})[0] + ")"
		}
		return []string{"This explanation does not rely on the hints. With them, Pinyon also finds: " + found + "."}
	}
	sentences := role.sentences(x.of.Oracles)
	if role.Contradict == realTime && in.mayHaveClockError() {
		sentences = append(sentences, clockErrorAdvice(a, in.Clock()))
	}
	return withoutEmpty(sentences)
}

// mayHaveClockError reports whether real-time order comes from recorded times that Pinyon has not measured itself.
func (in *Input) mayHaveClockError() bool {
	isOfGoTest := strings.HasPrefix(in.About().Header.Source, "recorder ")
	return in.Clock().Timed && in.Subject.View.Order != history.ByLine && !in.Rules.ClockResolution && !isOfGoTest
}

// usualClockError is how far the times in a log may be off without anyone noticing.
const usualClockError = 5 * time.Millisecond

// clockErrorAdvice returns a sentence if a small error in the recorded times would undo a real-time link of a, and
// otherwise "".
func clockErrorAdvice(a *anomaly.Anomaly, clock Clock) string {
	if a.Bound != nil { // the gap must exceed the bound, which is in the title
		return ""
	}
	gap := usualClockError
	for _, l := range a.Links {
		if earlier := a.Ops[l.From]; l.Source == anomaly.RealTime && earlier.Return != nil {
			gap = min(gap, time.Duration(a.Ops[l.To].Invoke-*earlier.Return))
		}
	}
	enough := gap.Truncate(time.Millisecond) + time.Millisecond
	// An error as long as the history would leave nothing of real time to check.
	if gap == usualClockError || gap <= 0 || int64(enough) >= clock.Last-clock.First {
		return ""
	}
	return fmt.Sprintf("The contradiction rests on a gap of only %s. If the recorded times may be off by that much, "+
		"say so, as with --clock-error %v.", anomaly.Duration(int64(gap)), enough)
}

// sentences puts the role into words.
func (role *hintRole) sentences(oracles []order.Oracle) []string {
	const howToFindOut = "to find out, use --oracle none."
	switch {
	case role.Contradict != "":
	case role.WithoutHints == spec.Violation.String():
		// That check may have failed at other operations than the ones that are shown.
		return []string{"The history also fails if you ignore the hints."}
	case role.needsHints:
		return nil
	default:
		return []string{"Pinyon could not quickly tell whether the history also fails without its hints; " + howToFindOut}
	}
	finding := "Only the hints reveal this violation: they contradict " + role.Contradict + "."
	if role.WithoutHints == spec.Unknown.String() {
		finding = "The hints contradict " + role.Contradict + "."
		if !role.needsHints {
			finding += " Pinyon could not quickly tell whether the history also fails without them; " + howToFindOut
		}
	}
	var commands []string
	for _, oracle := range oracles {
		isFromFile := oracle.Text != "" && oracle.Text != oracle.Name // the command would not know its name
		if len(oracle.Assumptions) > 0 && !isFromFile {
			commands = append(commands, "pinyon oracles "+phrase.ShellWord(oracle.Name))
		}
	}
	doubt := "Either the store has a bug, or its hints do not mean what the oracle assumes"
	if commands != nil {
		doubt += fmt.Sprintf(" (see %s)", phrase.And(commands))
	}
	return []string{finding, doubt + "."}
}

// hintRoleOf returns the role of the hints in the violation p, after a call of Anomaly for it. It is nil if no oracle
// was in force.
func hintRoleOf(in *Input, p *spec.Part) *hintRole {
	x := in.explanations()
	x.Lock()
	defer x.Unlock()
	return x.hintRoles[p]
}
