package anomaly

// This file explains violations of the level eventual: which replica holds which value, and since when. Package
// converge finds the facts, and also a core, so none of the searches of the other patterns is needed.

import (
	"cmp"
	"fmt"
	"slices"

	"pinyon/consistency"
	"pinyon/engine/history"
	"pinyon/engine/solver/converge"
	"pinyon/internal/algo"
)

// convergence returns the story of a violation of the level eventual, or nil at any other level.
func (e *explainer) convergence() *story {
	settling := consistency.SettlingOf(e.c.Level)
	if settling == nil || e.proof.Finding == nil {
		return nil
	}
	// The check is repeated on the original subject, since that of the scope may number its operations differently.
	whole := e.c.Subject
	ops := algo.Map(e.pool, func(x int32) int32 { return position(whole.View.Ops, e.v.Ops[x]) })
	var result converge.Result
	if !e.bare {
		// An error would have ended the check. It leaves no violation here, as does a budget that runs out.
		e.c.budget.Run(func() { result, _ = converge.Check(e.c.budget, whole, ops, *settling) })
	}
	v := result.Violation
	if v == nil {
		return e.tellWords(Name(e.proof.Finding.Name), e.shown(e.core.seeds), sentence(e.proof.Finding.Text))
	}
	inScope := func(x int32) int32 { return e.pool[x] }
	culprit := inScope(v.Culprit)
	e.core = core{ops: algo.Map(v.Needs, inScope), seeds: []int32{culprit}, fixed: true}
	if v.Flaw == converge.Unwritten {
		return e.unexplainedResult(culprit, v)
	}
	shown := algo.Map(v.Writes, inScope)
	for _, h := range v.Holders {
		shown = append(shown, inScope(h.Read))
	}
	s := e.newStory(Divergence, culprit, algo.SortedFunc(shown, e.byCall)...)
	for _, h := range v.Holders {
		s.context = append(s.context, s.sayHolder(v, h))
		if h.Source >= 0 {
			s.links = append(s.links, valueLink(inScope(h.Source), inScope(h.Read)))
		}
	}
	for _, w := range filter(s.ops, func(x int32) bool { return !e.completed(x) }) {
		s.context = append(s.context, s.ref(w)+" is pending, but a result had shown it before these reads began.")
	}
	s.concludeConvergence(v)
	return s
}

// unexplainedResult tells of the result x, which has no source.
func (e *explainer) unexplainedResult(x int32, v *converge.Violation) *story {
	if v.Unfounded {
		w := e.pool[v.Writes[0]]
		s := e.newStory(NeverWritten, x, algo.SortedFunc([]int32{w, x}, e.byCall)...)
		s.conclusion = fmt.Sprintf("Nothing explains %s. It could come from %s, but that depends on a value which "+
			"nobody can have written by then.", s.ref(x), s.ref(w))
		return s
	}
	// The usual pattern also recognizes a read of a failed write, and one from the future. It is for values that a
	// single write supplies.
	if !v.OfCounter {
		if s := e.unwritten(); s != nil && s.culprit == x {
			e.core.ops = union(e.core.ops, s.ops)
			return s
		}
	}
	s := e.newStory(NeverWritten, x, x)
	s.conclusion = fmt.Sprintf("No updates that were called before %s returned can give that result.", s.ref(x))
	return s
}

// sayHolder returns a sentence such as: Node n1 returns "get = 2", and has done so for 58 s (since line 7).
func (s *story) sayHolder(v *converge.Violation, h converge.Holder) string {
	e := s.e
	read := e.pool[h.Read]
	since := e.pool[h.Since]
	who := "Client " + e.client(read)
	verbs := [2]string{"misses", "sees"}
	if node := e.v.NodeName[e.v.Node[read]]; node != "" {
		who = "Node " + Clip(node, quoted)
		verbs = [2]string{"lacks", "has"}
	}
	holds := "returns " + quote(s.excerpt(e.textOf(read)).shortenTo(quoted*3/2))
	if v.OfElement && len(v.Writes) > 0 {
		verb := verbs[0]
		if h.Present {
			verb = verbs[1]
		}
		holds = verb + " " + s.elementOf(e.pool[v.Writes[0]])
	}
	if since == read {
		return fmt.Sprintf("%s %s.", who, holds)
	}
	place := Places([]Op{describe(e.s, since, false), describe(e.s, read, false)})[0]
	if span := e.v.Return[read] - e.v.Return[since]; !e.v.Untimed && span > 0 {
		return fmt.Sprintf("%s %s, unchanged for %s (since %s).", who, holds, Duration(span), place)
	}
	return fmt.Sprintf("%s %s, unchanged since %s.", who, holds, place)
}

// elementOf names the element that the write w adds to a set or removes from it.
func (s *story) elementOf(w int32) string {
	if s.e.hasValues() && s.e.input(w) != history.Absent {
		return "the element " + valueText(s.e.input(w))
	}
	return "the element of " + s.ref(w)
}

// concludeConvergence names the story of settled reads that disagree or lack a write, and adds its conclusion.
func (s *story) concludeConvergence(v *converge.Violation) {
	e := s.e
	switch {
	case v.OfCounter:
		if v.Flaw == converge.Lost {
			s.name = LostWrite
			s.title = "wrong final count"
		}
		closed := fmt.Sprintf("The adds that were acknowledged before the first settled read bring the count to %d", v.Expected)
		s.conclusion = fmt.Sprintf("%s, so %s is wrong.", closed, s.ref(s.culprit))
		if v.OpenAdds > 0 {
			s.conclusion = fmt.Sprintf("%s, and %s cannot explain %s.",
				closed, count(v.OpenAdds, "other add"), s.ref(s.culprit))
		}
	case v.Missed >= 0:
		missed := e.pool[v.Missed]
		s.name = LostWrite
		s.links = append(s.links, e.hardLink(missed, s.culprit))
		s.conclusion = fmt.Sprintf("%s was acknowledged %sbefore %s was called, and no update can have undone it.",
			s.ref(missed), e.gap(missed, s.culprit), s.ref(s.culprit))
	default:
		s.conclusion = "The replicas have not converged, and no pending write explains the difference."
		if quiet := e.quietBefore(v); quiet != "" {
			s.conclusion = fmt.Sprintf("The replicas still disagree %safter the last acknowledged write, "+
				"and no pending write explains the difference.", quiet)
		}
	}
}

// quietBefore returns the time from the last acknowledged write to the first read of the holders, as gap does.
func (e *explainer) quietBefore(v *converge.Violation) string {
	writes := filter(e.pool, func(x int32) bool { return e.completed(x) && !e.v.Read[x] })
	if len(writes) == 0 {
		return ""
	}
	lastWrite := slices.MaxFunc(writes, func(a, b int32) int { return cmp.Compare(e.v.Ret[a], e.v.Ret[b]) })
	return e.gap(lastWrite, e.pool[v.Holders[0].Read])
}
