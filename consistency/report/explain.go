package report

import (
	"cmp"
	"context"
	"math"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"pinyon/consistency"
	"pinyon/consistency/anomaly"
	"pinyon/engine/budget"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/remark"
	"pinyon/internal/traits"
)

// maxExplained is how many violations of a history JSON and JUnit explain.
const maxExplained = 100

// explanations are those of one Input. They are made when first asked for, since
// many callers want the verdict alone.
type explanations struct {
	sync.Mutex
	of      *anomaly.Case
	byPart  map[*spec.Part]*anomaly.Anomaly
	left    time.Duration // for all of them together
	memory  int64
	holds   holdsNote
	holding sync.Once

	lead atomic.Pointer[spec.Part] // see Input.leadingViolation

	extent        *anomaly.Extent // see Input.Extent
	extending     sync.Once
	extentIsByKey bool // it was made from one explanation for each key

	// The parts of the verdict on the same history without its oracles; see verdictWithoutHints.
	triedUnhinted bool
	unhintedParts []spec.Part
	needsHints    bool                     // the check without hints was refused
	hintRoles     map[*spec.Part]*hintRole // of the violations that Anomaly has returned, if oracles are in force

	unhinted *anomaly.Case // the same history without its oracles
	// replaced leads from an explanation without hints to the one with hints whose place it has taken.
	replaced map[*anomaly.Anomaly]*anomaly.Anomaly
}

// preparing guards Input.explained, so that an Input can be copied and shared.
var preparing sync.Mutex

func (in *Input) explanations() *explanations {
	preparing.Lock()
	defer preparing.Unlock()
	if in.explained == nil || in.explained.of.Subject != in.Subject {
		c := anomaly.Case{Subject: in.Subject, Level: in.CheckedLevel, Oracles: in.CheckedOracles, Recording: in.Recording}
		c.MaxWork = in.Budget.ExplanationWork
		if c.Level.Name == "" && len(in.Verdict.Oracles) == 0 {
			c.Level, _ = consistency.LookupLevel(in.Verdict.Level) // without a level, the engine's core is shown
		}
		if c.About == nil && in.Raw != nil {
			c.About = &in.Raw.About
		}
		unhinted := c
		unhinted.Subject = cmp.Or(in.UnhintedSubject, in.Subject)
		unhinted.Oracles = nil
		in.explained = &explanations{of: &c, byPart: map[*spec.Part]*anomaly.Anomaly{},
			hintRoles: map[*spec.Part]*hintRole{}, unhinted: &unhinted, replaced: map[*anomaly.Anomaly]*anomaly.Anomaly{},
			left: in.TimeToExplain(), memory: cmp.Or(in.Budget.Memory, budget.DefaultLimit)}
	}
	return in.explained
}

// TimeToExplain is what the check left of its time, and a little more, so that a late
// verdict is explained too. Among all levels, the explanations count as one more.
func (in *Input) TimeToExplain() time.Duration {
	whole := in.Budget.Time
	if whole <= 0 { // the limits on their work still end the explanations
		return math.MaxInt64 / 2
	}
	if in.Ladder != nil {
		return whole
	}
	return max(whole-max(in.Budget.Spent, in.Verdict.Elapsed), 0) + whole/20 + 200*time.Millisecond
}

// spend runs f alone, for at most the time that is left, and until ctx ends unless that is nil.
func (x *explanations) spend(ctx context.Context, f func(ctx context.Context)) {
	x.Lock()
	defer x.Unlock()
	ctx = traits.WithOptionalSteps(cmp.Or(ctx, context.Background()))
	b, end := budget.Start(ctx, max(x.left, time.Nanosecond), 0, x.memory)
	defer end()
	start := time.Now()
	f(b.Context())
	x.left -= time.Since(start)
}

// Anomaly explains a part of the verdict; it returns nil unless that is a
// violation. The first call for a part may take a second or two.
func (in *Input) Anomaly(p *spec.Part) *anomaly.Anomaly {
	a := in.anomalyWithoutHintRole(p)
	if a == nil {
		return nil
	}
	x := in.explanations()
	x.spend(in.Context, func(ctx context.Context) {
		if len(x.of.Oracles) > 0 && x.hintRoles[p] == nil {
			x.hintRoles[p] = x.hintRole(ctx, p, a, in.Stream.isPartial())
			a.Advice = append(a.Advice, in.reworded(in.hintSentences(x, x.hintRoles[p], a))...)
		}
	})
	return a
}

// anomalyWithoutHintRole is Anomaly for a caller that does not read the Advice. It usually saves a check without
// the hints.
func (in *Input) anomalyWithoutHintRole(p *spec.Part) (a *anomaly.Anomaly) {
	if p == nil || p.Kind != spec.Violation || in.foundByAnotherCheck(p) {
		return nil
	}
	x := in.explanations()
	x.spend(in.Context, func(ctx context.Context) {
		if a = x.byPart[p]; a == nil {
			a = x.of.Explain(ctx, p)
			if a.Name == anomaly.HintsConflict && p.Proof != nil && p.Proof.AgainstValues {
				a.Title = "hints contradict " + theValues
			}
			if len(x.of.Oracles) > 0 && !in.Stream.isPartial() {
				a = x.clearerWithoutHints(ctx, p, a)
			}
			a.Advice = in.reworded(a.Advice)
			x.byPart[p] = a
		}
	})
	return a
}

// DoubtModel adds a warning or a notice to a pass or an unknown that a mistake in a custom model would account for.
func (in *Input) DoubtModel() {
	if in.Subject != nil && in.Verdict != nil {
		c := anomaly.Case{Subject: in.Subject, Level: in.CheckedLevel, Recording: in.Recording}
		ctx, cancel := context.WithTimeout(cmp.Or(in.Context, context.Background()), in.TimeToExplain())
		defer cancel()
		c.DoubtModel(ctx, in.Verdict)
	}
}

// FirstViolation returns the part that reports lead with, or nil.
func (in *Input) FirstViolation() *spec.Part {
	if parts := in.violations(1); len(parts) > 0 {
		return parts[0]
	}
	return nil
}

// violations lists n parts that are violations: the one that reports lead with, then the first others.
func (in *Input) violations(n int) (parts []*spec.Part) {
	for i := 0; in.Verdict != nil && i < len(in.Verdict.Parts) && len(parts) < maxExplained; i++ {
		if p := &in.Verdict.Parts[i]; p.Kind == spec.Violation && !in.foundByAnotherCheck(p) {
			parts = append(parts, p)
		}
	}
	if len(parts) > 1 {
		lead := in.leadingViolation(parts)
		parts = slices.Concat(parts[lead:lead+1], parts[:lead], parts[lead+1:])
	}
	return parts[:min(n, len(parts))]
}

// anomalies explains the first maxExplained violations.
func (in *Input) anomalies() map[*spec.Part]*anomaly.Anomaly {
	all := map[*spec.Part]*anomaly.Anomaly{}
	for _, p := range in.violations(maxExplained) {
		all[p] = in.Anomaly(p)
	}
	return all
}

// Headline says what a violation breaks: "key k0 is not linearizable".
func (in *Input) Headline(p *spec.Part) string {
	c := claimOfPart(in.Verdict, p)
	c.synonym = in.levelSynonym()
	// Operations without a key need not be an object of their own: a listing spans the keys of the others.
	subject := "the history"
	if key := cmp.Or(p.Culprit, p.Key); key != "" {
		subject = "key " + history.Readable(key)
	}
	if in.Raw != nil && anomaly.HasBodies(&in.Raw.Header) && in.Anomaly(p) != nil && in.Anomaly(p).Title == anomaly.TornBody {
		return anomaly.Clip(subject, 84) + " returned data that nobody wrote" // whatever the level
	}
	return anomaly.Clip(subject, 84) + " " + c.violatedText()
}

// holdsNote is the sentence of StillHolds, with what a text needs to put it after one about the other keys.
type holdsNote struct {
	sentence string
	// ofWholeHistory is the same news, worded so that nobody takes it to be about one key. It is "" unless the news is
	// only that a weaker level holds.
	ofWholeHistory string
}

// strongestNote returns the note that the strongest levels that hold are these. count is their number.
func strongestNote(levels string, count int) holdsNote {
	rest := "strongest level that still holds is " + levels + "."
	if count > 1 {
		rest = "strongest levels that still hold are " + levels + "."
	}
	return holdsNote{sentence: "The " + rest, ofWholeHistory: "For the whole history, the " + rest}
}

// weakerNote returns the note that the history passes at levels which may not be the strongest.
func weakerNote(levels string) holdsNote {
	sentence := "The history does pass at " + levels + "."
	return holdsNote{sentence: sentence, ofWholeHistory: sentence}
}

// StillHolds is a sentence about the strongest level that a history with a
// violation keeps, or "" if short checks find none.
func (in *Input) StillHolds() string { return in.stillHolds(true).sentence }

// stillHolds makes the note of StillHolds. Unless namesLevel is set, it saves the checks whose only news can be that a
// weaker level holds.
func (in *Input) stillHolds(namesLevel bool) holdsNote {
	first := in.FirstViolation()
	a := in.Anomaly(first)
	switch {
	case a == nil || in.Ladder != nil || in.Stream.isPartial():
		return holdsNote{}
	case a.Bound != nil && a.Bound.Whole && in.Staleness.Asked:
		return holdsNote{}
	case a.Bound != nil && a.Bound.Whole:
		return holdsNote{sentence: "To measure every read and find the smallest bound that holds, add --staleness."}
	}
	// Below serializable, the levels of single operations say little even about a bank.
	triesIsolation := in.transactional() ||
		consistency.IsIsolation(in.Level) && !consistency.Implies(in.Level, "serializable")
	if !namesLevel && !triesIsolation && len(in.Oracles) == 0 {
		return holdsNote{}
	}
	x := in.explanations()
	x.holding.Do(func() {
		// The checks are limited by states, so that the sentence does not depend on the speed of the machine.
		x.spend(in.Context, func(ctx context.Context) {
			if triesIsolation {
				x.holds = in.strongestIsolationNote(ctx)
				return
			}
			switch level, exact := x.of.Holds(ctx, a); {
			case level == "":
			case len(in.Oracles) > 0:
				x.holds.sentence = in.holdsWithoutHints(ctx, x, first, level)
			case exact && !x.of.HoldsAlone(ctx, level):
				x.holds = weakerNote("some weaker levels, such as " + glossed(level))
			case exact:
				x.holds = strongestNote(glossed(level), 1)
			default:
				x.holds = weakerNote("a weaker level: " + glossed(level))
			}
		})
	})
	reworded := func(text string) string { return strings.Join(in.reworded([]string{remark.Reword(text)}), "") }
	return holdsNote{sentence: reworded(x.holds.sentence), ofWholeHistory: reworded(x.holds.ofWholeHistory)}
}

// answer returns the sentences that stand before the drawing. Only an anomaly with facts has any. Its drawing does not
// show the contradiction at a glance, so the cause comes first.
func answer(a *anomaly.Anomaly) []string {
	if a.Facts == nil {
		return nil
	}
	causes := a.CauseSentences()
	if len(a.Causes) > 1 {
		causes = algo.Map(causes, func(sentence string) string { return "- " + sentence })
	}
	return withoutEmpty(slices.Concat([]string{a.Conclusion}, causes, []string{a.Facts.Race}))
}

// sentences returns those that follow the drawing, in reading order. The advice is last.
func sentences(a *anomaly.Anomaly) []string {
	if a.Facts != nil {
		return withoutEmpty(slices.Concat([]string{a.Facts.OtherStatesSentence()}, a.Context, a.Advice))
	}
	return withoutEmpty(slices.Concat([]string{a.Omitted}, a.Context, []string{a.Conclusion}, a.Advice))
}

func withoutEmpty(sentences []string) []string {
	return slices.DeleteFunc(sentences, func(s string) bool { return s == "" })
}

// explain is the explanation of a part in lines; a is nil beyond maxExplained.
func (in *Input) explain(p *spec.Part, a *anomaly.Anomaly) []string {
	if in.foundByAnotherCheck(p) {
		return []string{p.Reason}
	}
	if a == nil {
		return in.reworded(algo.Map(in.searchView(p, false), history.Readable))
	}
	return slices.Concat(answer(a), draw(a, defaultWidth, false), factLines(a, maxWidth), sentences(a))
}

// reason is what is wrong with a part, in a few words.
func (in *Input) reason(p *spec.Part, a *anomaly.Anomaly) string {
	if a == nil {
		return history.Readable(in.sentence(p))
	}
	return a.Title
}
