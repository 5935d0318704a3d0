package proofs

// This file explains violations of the level eventual: which replica holds which value, and since when. Package
// converge finds the facts, and also a core, so none of the searches of the other patterns is needed.

import (
	"cmp"
	"fmt"
	"slices"

	"pinyon/consistency"
	"pinyon/consistency/anomaly/internal/cores"
	"pinyon/consistency/anomaly/internal/opset"
	"pinyon/consistency/anomaly/internal/origins"
	"pinyon/consistency/anomaly/internal/story"
	"pinyon/consistency/anomaly/internal/wording"
	"pinyon/engine/history"
	"pinyon/engine/solver/converge"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
	"pinyon/internal/taxonomy"
)

// Convergence returns the story of a violation of the level eventual, or nil at any other level.
func Convergence(e *cores.Explorer) *story.Story {
	settling := consistency.SettlingOf(e.Case.Level)
	if settling == nil || e.Proof.Finding == nil {
		return nil
	}
	// The check is repeated on the original subject, since that of the scope may number its operations differently.
	whole := e.Case.Subject
	ops := algo.Map(e.Pool, func(x int32) int32 { return opset.IndexOf(whole.View.Ops, e.View.Ops[x]) })
	var result converge.Result
	if !e.IsUnexamined {
		// An error would have ended the check. It leaves no violation here, as does a budget that runs out.
		e.Case.Budget.Run(func() { result, _ = converge.Check(e.Case.Budget, whole, ops, *settling) })
	}
	v := result.Violation
	if v == nil {
		return story.TellWords(e, e.Proof.Finding.Name, e.Shown(e.Core.Seeds), wording.Sentence(e.Proof.Finding.Text))
	}
	inScope := func(x int32) int32 { return e.Pool[x] }
	culprit := inScope(v.Culprit)
	e.Core = cores.Core{Ops: algo.Map(v.Needs, inScope), Seeds: []int32{culprit}, IsTrimmed: true}
	if v.Flaw == converge.Unwritten {
		return unexplainedResult(e, culprit, v)
	}
	shown := algo.Map(v.Writes, inScope)
	for _, h := range v.Holders {
		shown = append(shown, inScope(h.Read))
	}
	s := story.New(e, taxonomy.Divergence, culprit, algo.SortedFunc(shown, e.ByCall)...)
	for _, h := range v.Holders {
		s.Context = append(s.Context, sayHolder(s, v, h))
		if h.Source >= 0 {
			s.Links = append(s.Links, story.ValueLink(inScope(h.Source), inScope(h.Read)))
		}
	}
	for _, w := range algo.Filter(s.Ops, func(x int32) bool { return !e.Completed(x) }) {
		s.Context = append(s.Context, s.Ref(w)+" is pending, but a result had shown it before these reads began.")
	}
	concludeConvergence(s, v)
	return s
}

// unexplainedResult tells of the result x, which has no source.
func unexplainedResult(e *cores.Explorer, x int32, v *converge.Violation) *story.Story {
	if v.Unfounded {
		w := e.Pool[v.Writes[0]]
		s := story.New(e, taxonomy.NeverWritten, x, algo.SortedFunc([]int32{w, x}, e.ByCall)...)
		s.Conclusion = fmt.Sprintf("Nothing explains %s. It could come from %s, but that depends on a value which "+
			"nobody can have written by then.", s.Ref(x), s.Ref(w))
		return s
	}
	// The usual pattern also recognizes a read of a failed write, and one from the future. It is for values that a
	// single write supplies.
	if !v.OfCounter {
		if s := origins.Unwritten(e); s != nil && s.Culprit == x {
			e.Core.Ops = opset.Union(e.Core.Ops, s.Ops)
			return s
		}
	}
	s := story.New(e, taxonomy.NeverWritten, x, x)
	s.Conclusion = fmt.Sprintf("No updates that were called before %s returned can give that result.", s.Ref(x))
	return s
}

// sayHolder returns a sentence such as: Node n1 returns "get = 2", and has done so for 58 s (since line 7).
func sayHolder(s *story.Story, v *converge.Violation, h converge.Holder) string {
	e := s.Explorer
	read := e.Pool[h.Read]
	since := e.Pool[h.Since]
	who := "Client " + e.Client(read)
	verbs := [2]string{"misses", "sees"}
	if node := e.View.NodeName[e.View.Node[read]]; node != "" {
		who = "Node " + wording.Clip(node, wording.MaxQuoted)
		verbs = [2]string{"lacks", "has"}
	}
	holds := "returns " + wording.Quote(s.Excerpt(story.FullText(e, read)).ShortenTo(wording.MaxQuoted*3/2))
	if v.OfElement && len(v.Writes) > 0 {
		verb := verbs[0]
		if h.Present {
			verb = verbs[1]
		}
		holds = verb + " " + elementOf(s, e.Pool[v.Writes[0]])
	}
	if since == read {
		return fmt.Sprintf("%s %s.", who, holds)
	}
	place := story.PlaceAmong(e.Subject, since, read)
	if span := e.View.Return[read] - e.View.Return[since]; !e.View.Untimed && span > 0 {
		return fmt.Sprintf("%s %s, unchanged for %s (since %s).", who, holds, phrase.Duration(span), place)
	}
	return fmt.Sprintf("%s %s, unchanged since %s.", who, holds, place)
}

// elementOf names the element that the write w adds to a set or removes from it.
func elementOf(s *story.Story, w int32) string {
	if s.Explorer.HasValues() && s.Explorer.Input(w) != history.Absent {
		return "the element " + wording.ValueText(s.Explorer.Input(w))
	}
	return "the element of " + s.Ref(w)
}

// concludeConvergence names the story of settled reads that disagree or lack a write, and adds its conclusion.
func concludeConvergence(s *story.Story, v *converge.Violation) {
	e := s.Explorer
	switch {
	case v.OfCounter:
		if v.Flaw == converge.Lost {
			s.Name = taxonomy.LostWrite
			s.Title = "wrong final count"
		}
		closed := fmt.Sprintf("The adds that were acknowledged before the first settled read bring the count to %d", v.Expected)
		s.Conclusion = fmt.Sprintf("%s, so %s is wrong.", closed, s.Ref(s.Culprit))
		if v.OpenAdds > 0 {
			s.Conclusion = fmt.Sprintf("%s, and %s cannot explain %s.",
				closed, phrase.Count(v.OpenAdds, "other add"), s.Ref(s.Culprit))
		}
	case v.Missed >= 0:
		missed := e.Pool[v.Missed]
		s.Name = taxonomy.LostWrite
		s.Links = append(s.Links, story.HardLink(e.Scope, missed, s.Culprit))
		s.Conclusion = fmt.Sprintf("%s was acknowledged %sbefore %s was called, and no update can have undone it.",
			s.Ref(missed), e.Gap(missed, s.Culprit), s.Ref(s.Culprit))
	default:
		s.Conclusion = "The replicas have not converged, and no pending write explains the difference."
		if quiet := quietBefore(e, v); quiet != "" {
			s.Conclusion = fmt.Sprintf("The replicas still disagree %safter the last acknowledged write, "+
				"and no pending write explains the difference.", quiet)
		}
	}
}

// quietBefore returns the time from the last acknowledged write to the first read of the holders, as Scope.Gap does.
func quietBefore(e *cores.Explorer, v *converge.Violation) string {
	writes := algo.Filter(e.Pool, func(x int32) bool { return e.Completed(x) && !e.View.Read[x] })
	if len(writes) == 0 {
		return ""
	}
	lastWrite := slices.MaxFunc(writes, func(a, b int32) int { return cmp.Compare(e.View.Ret[a], e.View.Ret[b]) })
	return e.Gap(lastWrite, e.Pool[v.Holders[0].Read])
}
