package causes

// This file explains a violation that the walk along the log has found. The usual search for a small core suits it
// badly in two cases. If a timed-out write would explain everything but has no room in the log, the values alone show
// nothing wrong. And if each result depends on all earlier updates, leaving out reads only makes the timeouts hard to
// decide.

import (
	"fmt"

	"pinyon/consistency/anomaly/internal/cores"
	"pinyon/consistency/anomaly/internal/opset"
	"pinyon/consistency/anomaly/internal/story"
	"pinyon/consistency/anomaly/internal/wording"
	"pinyon/engine"
	"pinyon/internal/algo"
	"pinyon/internal/taxonomy"
)

// AlongLog returns the story of the violation, or nil if the usual patterns should tell it.
func AlongLog(e *cores.Explorer) *story.Story {
	p := e.Part
	if p.Engine != engine.WalkEngine || e.IsUnexamined {
		return nil
	}
	lacksRoom := e.Proof.Finding != nil
	if e.Stuck < 0 && e.Proof.Words != "" && e.ReliesOnHints {
		return withoutOrder(e)
	}
	if e.Stuck < 0 || !lacksRoom && !e.ReliesOnHints {
		return nil
	}
	if !lacksRoom || !SuitsPatterns(e) {
		if s := Diagnose(e); s != nil {
			if lacksRoom {
				s.Context = append(s.Context, wording.Sentence(e.Proof.Finding.Text))
			}
			return s
		}
	}
	named := opset.Union(e.Proof.Ops, []int32{e.Stuck})
	e.Core = cores.Core{Ops: e.View.Positions(), Seeds: named, IsWhole: true} // other keys occupy positions too
	if !e.ReliesOnHints {
		e.WidenUntilViolation(named)
	}
	s := endOfLongestOrder(e)
	if p.Explain.State != "" {
		s.Conclusion += fmt.Sprintf(" The state is then %s.", wording.Clip(p.Explain.State, wording.MaxQuoted))
	}
	if lacksRoom || e.Proof.Words != "" {
		s.Ops = algo.SortedFunc(opset.Union(s.Ops, named), e.ByCall)
		s.Links = nil
		s.LinkInOrder()
	}
	if lacksRoom {
		s.Conclusion += " " + wording.Sentence(e.Proof.Finding.Text)
	}
	// Another initial value would have spoiled the results of a long order.
	s.AnyStart = lacksRoom || len(p.Explain.Prefix) > cores.LargeCore
	return s
}

// withoutOrder returns the story of a violation to which the walk has found no legal order. The first operation of the
// proof has the impossible result.
func withoutOrder(e *cores.Explorer) *story.Story {
	culprit := e.Proof.Ops[0]
	e.Core = cores.Core{Ops: e.View.Positions(), Seeds: opset.Union(e.Proof.Ops), IsWhole: true}
	s := story.New(e, taxonomy.Impossible, culprit, algo.SortedFunc(opset.Union(e.Proof.Ops), e.ByCall)...)
	s.Conclusion = "No order explains " + s.Ref(culprit) + "."
	s.AnyStart = true
	return s
}

// AddRoomInLog says why no timed-out write explains the culprit of s, if the walk has put that into words.
func AddRoomInLog(s *story.Story) {
	e := s.Explorer
	if e.Part.Engine != engine.WalkEngine || e.Proof.Words == "" {
		return
	}
	if s.Culprit < 0 && s.Name == taxonomy.Impossible && e.Core.IsWhole { // no pattern has found anything
		*s = *withoutOrder(e)
	}
	if e.Proof.Ops[0] == s.Culprit {
		s.Conclusion += " " + wording.Sentence(e.Proof.Words)
	}
}
