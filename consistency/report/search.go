package report

import (
	"fmt"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
)

// prefixShown is how many operations at the end of a forced prefix are named.
const prefixShown = 4

// name says what a part is: its key, or the whole history.
func name(v *spec.Verdict, p *spec.Part) string {
	switch {
	case p.Key != "":
		return "key " + history.Readable(p.Key)
	case len(v.Parts) > 1:
		return "the operations without a key"
	}
	return "the history"
}

// sentence is the one line that says what is wrong with a part.
func (in *Input) sentence(p *spec.Part) string {
	switch e, cycle := p.Explain, p.Proof != nil && p.Proof.Kind == spec.ProofCycle; {
	case p.Proof != nil && p.Proof.Kind == spec.ProofHints, cycle && p.Proof.HintsOnly:
		return "its hints contradict each other"
	case cycle && p.Proof.HintEdge:
		return "the order in the store's hints contradicts what the clients saw"
	case cycle:
		return "the required order has a cycle"
	case p.Proof != nil && p.Proof.Words != "" && !retold(p):
		return phrase.FirstLine(p.Proof.Words)
	case e != nil && e.Op >= 0:
		return in.op(e.Op) + " cannot be placed"
	}
	return "no order of its operations is legal"
}

// searchView says how the engine found a violation; all: with every candidate
// that it refused.
func (in *Input) searchView(p *spec.Part, all bool) []string {
	withKey := !in.Verdict.Split
	switch {
	case p.Proof != nil && p.Proof.Kind == spec.ProofCycle:
		return in.explainCycle(p, withKey)
	case p.Proof != nil && (p.Proof.Kind == spec.ProofPattern || p.Proof.Words != "") && !retold(p):
		return in.explainPattern(p, withKey)
	case p.Explain != nil && p.Process != "":
		return append([]string{"process " + p.Process + " saw results that fit no order:"}, in.explainSearch(p, withKey, all)...)
	case p.Explain != nil:
		return in.explainSearch(p, withKey, all)
	}
	return []string{"every order was tried: none is legal"}
}

// retold reports whether a violation that a fast path found, and says little
// about, is explained as a search would explain it.
func retold(p *spec.Part) bool {
	return p.Proof.Kind == spec.ProofPattern && p.Proof.Name == "" && p.Explain != nil && p.Process == ""
}

// explainPattern names the operations of a pattern, what is wrong with them,
// and the steps that show it.
func (in *Input) explainPattern(p *spec.Part, withKey bool) (lines []string) {
	if p.Process != "" {
		lines = append(lines, "process "+p.Process+" saw results that fit no order:")
	}
	lines = append(lines, in.withHints(withKey, p.Proof.Ops...)...)
	lines = append(lines, strings.Split(p.Proof.Words, "\n")...)
	for _, s := range p.Proof.Steps {
		lines = append(lines, fmt.Sprintf("  %s before %s: %s", in.short(s.From, withKey), in.short(s.To, withKey), in.why(s)))
	}
	return lines
}

// why says why one operation comes before another.
func (in *Input) why(s spec.Step) string {
	switch s.Why {
	case spec.StepSession:
		return "both by process " + in.process(s.From)
	case spec.StepSaw:
		return fmt.Sprintf("%s saw it", in.op(s.To))
	case spec.StepConflict:
		if s.After >= 0 {
			return fmt.Sprintf("%s saw %s, after %s of its process had seen %s", in.op(s.Read), in.op(s.To), in.op(s.After), in.op(s.From))
		}
		return fmt.Sprintf("%s saw %s and must have seen %s", in.op(s.Read), in.op(s.To), in.op(s.From))
	case spec.StepFollows:
		if !in.Subject.Tests(s.Read) {
			return fmt.Sprintf("process %s must have seen it, or a later write, in %s and wrote later", in.process(s.To), in.op(s.Read))
		}
		return fmt.Sprintf("process %s saw it in %s and wrote later", in.process(s.To), in.op(s.Read))
	case spec.StepHint:
		return "by their hints"
	case spec.StepOverwrites:
		return fmt.Sprintf("it overwrites what %s saw", in.op(s.From))
	}
	return string(s.Why)
}

// explainCycle names the operations of the circle and then its edges.
func (in *Input) explainCycle(p *spec.Part, withKey bool) (lines []string) {
	for _, e := range p.Proof.Cycle {
		lines = append(lines, in.withHints(withKey, e.From)...)
	}
	lines = append(lines, "each must come before the next, and the last before the first:")
	lines = append(lines, phrase.Each(p.Proof.Cycle, in.edgeLine)...)
	return append(lines, in.sentence(p))
}

func (in *Input) edgeLine(e spec.Edge) string {
	return fmt.Sprintf("  %s before %s (%s: %s)", in.op(e.From), in.op(e.To), e.Source, e.Why)
}

// CoreOnly reports whether p.Explain orders only the few operations of the proof.
// Its states then lack what all other operations did.
func CoreOnly(p *spec.Part) bool {
	return p.Explain != nil && !p.Explain.AtReturn && p.Proof != nil && p.Proof.Kind == spec.ProofCore && len(p.Proof.Ops) < p.Ops &&
		!slices.ContainsFunc(p.Explain.Prefix, func(x int32) bool { return !slices.Contains(p.Proof.Ops, x) })
}

// explainSearch tells how far an order gets, and why no further.
func (in *Input) explainSearch(p *spec.Part, withKey, all bool) []string {
	e, state := p.Explain, "the state is then "
	var lines []string
	if CoreOnly(p) {
		lines = append(lines, "the following covers only the "+
			"minimal counterexample, "+counted(len(p.Proof.Ops), "operation", "operations")+" of "+number(p.Ops))
		state = "counting only those operations, the state is then "
	}
	shown := 2 // steps of forced order
	if all {
		shown = 3
	}
	if e.Op >= 0 {
		lines = append(lines, in.withHints(withKey, e.Op)...)
		lines = append(lines, "  "+in.op(e.Op)+" cannot be placed"+in.mainReason(e, withKey))
		for _, f := range e.Forced[:min(len(e.Forced), shown)] {
			lines = append(lines, fmt.Sprintf("  %s must follow %s (%s: %s)", in.op(f.To), in.placed(e, []int32{f.From}, withKey), f.Source, f.Why))
			below := p.Proof != nil && len(p.Proof.Hinted) > 0 // with the core
			if hints := in.hints(f.From); hints != "" && !below {
				lines = append(lines, "    hints of "+in.op(f.From)+": "+hints)
			}
		}
	}
	if e.Before >= 0 {
		text := "last return in the order found: "
		if e.AtReturn {
			text = "a legal order exists up to the return of "
		}
		lines = append(lines, text+in.full(e.Before, withKey))
	}
	if len(e.Prefix) > 0 {
		last := e.Prefix[max(0, len(e.Prefix)-prefixShown):]
		lines = append(lines, fmt.Sprintf("the longest order found places %s, ending with %s",
			counted(len(e.Prefix), "operation", "operations"), in.placed(e, last, withKey)))
	}
	if e.State != "" {
		lines = append(lines, state+Clipped(e.State))
	}
	lines = append(lines, in.refusals(e, withKey, all)...)
	switch {
	case p.Proof != nil && p.Proof.Kind == spec.ProofCore:
		lines = append(lines, "these operations alone have no legal order: "+phrase.Join(p.Proof.Ops, ", ", in.op)+
			" (found by the fast path "+p.Engine+")")
		return append(lines, in.rest(p, withKey)...)
	case p.Proof != nil && retold(p):
		return append(lines, "found by the fast path "+p.Engine+", without a search")
	}
	return append(lines, fmt.Sprintf("found by trying all orders (%s)", counted(p.States, "state", "states")))
}

// rest tells of a core what was not told yet: its operations, and where hints
// order them, what these say.
func (in *Input) rest(p *spec.Part, withKey bool) (lines []string) {
	if len(p.Proof.Hinted) > 0 {
		return in.hinted(p, withKey)
	}
	e := p.Explain
	told := append([]int32{e.Op, e.Before}, e.Prefix[max(0, len(e.Prefix)-prefixShown):]...)
	for _, f := range e.Forced {
		told = append(told, f.From, f.To)
	}
	for _, x := range p.Proof.Ops {
		if !slices.Contains(told, x) {
			lines = append(lines, "  "+in.full(x, withKey))
		}
	}
	return lines
}

// hinted tells what the hints say of a core.
func (in *Input) hinted(p *spec.Part, withKey bool) (lines []string) {
	lines = in.withHints(withKey, p.Proof.Ops...)
	lines = append(lines, phrase.Each(p.Proof.Hinted[:min(len(p.Proof.Hinted), hintedShown)], in.edgeLine)...)
	if more := len(p.Proof.Hinted) - hintedShown; more > 0 {
		lines = append(lines, fmt.Sprintf("  and %s by hints", counted(more, "more edge", "more edges")))
	}
	return lines
}

// hintedShown is how many edges between the operations of a core are named.
const hintedShown = 6

// mainReason is why the operation that stands out is refused.
func (in *Input) mainReason(e *spec.Explanation, withKey bool) string {
	for _, r := range e.Refused {
		if r.Op == e.Op {
			return ": " + in.whyNot(r, withKey)
		}
	}
	if e.AtReturn {
		return ": no order of the operations called before it returned gives its result"
	}
	return ""
}

// refusals says why each candidate cannot come next.
func (in *Input) refusals(e *spec.Explanation, withKey, all bool) []string {
	if !all {
		more := algo.Count(e.Refused, func(r spec.Refusal) bool { return r.Op != e.Op })
		if more == 0 {
			return nil
		}
		return []string{fmt.Sprintf("%s ruled out too (--explain says why)",
			counted(more, "other candidate is", "other candidates are"))}
	}
	lines := []string{"what could come next, and why it cannot:"}
	for _, r := range e.Refused {
		lines = append(lines, "  "+in.short(r.Op, withKey)+": "+in.whyNot(r, withKey))
	}
	return lines
}

// whyNot words a refusal, with the other operation that has a part in it.
func (in *Input) whyNot(r spec.Refusal, withKey bool) string {
	switch {
	case r.After >= 0:
		return fmt.Sprintf("must follow %s, which is not placed (%s)", in.short(r.After, withKey), r.Why)
	case r.Demander != nil:
		return fmt.Sprintf("%s, and %s still needs it", Clipped(r.Why), in.short(*r.Demander, withKey))
	}
	return Clipped(r.Why)
}
