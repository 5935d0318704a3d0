package question

// This file has the clause for analyses. An analysis runs when its model is bound to the history, so its answers are
// already in the Subject.

import (
	"slices"

	"pinyon/engine/budget"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/remark"
)

// OfAnalysis returns the verdict on s, all of whose operations one analysis has judged. No level applies to them.
func OfAnalysis(s *spec.Subject) *spec.Verdict {
	a := s.Analyses[0]
	q := &Question{Terms: Terms{Subject: s}, View: s.View, Whole: s.View.Positions(), Rules: order.NewRules(s.View)}
	g := &gate{Question: q.withClauses(), answer: &Answer{}}
	v := q.newVerdict()
	v.Level = a.Name + " analysis"
	v.Parts = slices.Clone(a.Parts)
	v.Split = len(v.Parts) > 1
	// An analysis has its own names for the keys, so its pass goes through the gate as a whole.
	if WorstVerdict(v.Parts) == spec.Consistent {
		whole := spec.Part{Kind: spec.Consistent, Ops: s.View.N}
		g.admit(budget.Budget{}, &whole, q.All())
		if whole.Kind != spec.Consistent {
			v.Parts = []spec.Part{whole}
			v.Split = false
		}
	}
	g.conclude(v)
	return v
}

func (q *Question) isLoneAnalysis() bool { return q.Level.Name == "" }

func analysisNames(q *Question) (names []string) {
	for _, a := range q.Subject.Analyses {
		names = algo.AppendNew(names, a.Name)
	}
	if names == nil { // a user's own Subject may have only the function Doubt
		return nameIf(q.Subject.Doubt != nil, q.Subject.Model)
	}
	return names
}

// analysisOf returns the name and the answer of the analysis that judges op. The answer is nil if there is none.
func (q *Question) analysisOf(op int32) (name string, answer *spec.Part) {
	for i := range q.Subject.Analyses {
		a := &q.Subject.Analyses[i]
		if answer := a.PartOf(q.Whole[op]); answer != nil {
			return a.Name, answer
		}
	}
	return "", nil
}

// askAnalyses returns the verdict of ops if an analysis does not let them pass, and otherwise nil.
func (q *Question) askAnalyses(ops []int32) (verdict *spec.Part) {
	if q.isLoneAnalysis() { // its answers are the parts of the verdict
		return nil
	}
	for _, op := range ops {
		name, answer := q.analysisOf(op)
		isUndecided := verdict != nil && verdict.Kind == spec.Unknown // a later key may still have a violation
		switch {
		case answer == nil:
			if doubt := q.Subject.Doubt; !isUndecided && doubt != nil && doubt(q.Whole[op]) != "" {
				verdict = &spec.Part{Kind: spec.Unknown, Reason: doubt(q.Whole[op])}
			}
		case answer.Kind == spec.Violation:
			proof := &spec.Proof{Kind: spec.ProofPattern, Words: answer.Proof.Words}
			return &spec.Part{Kind: spec.Violation, Analysis: name, Proof: proof}
		case answer.Kind == spec.Unknown && !isUndecided:
			verdict = &spec.Part{Kind: spec.Unknown, Analysis: name, Reason: name + ": " + answer.Reason}
		case answer.Partly && verdict == nil:
			verdict = &spec.Part{Kind: spec.Vacuous, Analysis: name, Reason: answer.Reason, Partly: true}
		}
	}
	return verdict
}

// untestedByAnalyses returns a reservation for each analysis that could apply only some of its tests. Its keys are
// vacuous, but the other keys may still make a pass.
func (q *Question) untestedByAnalyses() (list []Reservation) {
	for _, a := range q.Subject.Analyses {
		if at := slices.IndexFunc(a.Parts, func(p spec.Part) bool { return p.Partly }); at >= 0 && q.OnlyKey == nil {
			what := "the " + a.Name + " analysis was not applied in full"
			list = append(list, Reservation{
				Warning: remark.AnalysisIncomplete.About(a.Name),
				Kind:    spec.ClauseAnalysis, Name: a.Name, What: what, Why: a.Parts[at].Reason,
			})
		}
	}
	return list
}

// soleAnalysis returns the name of the analysis that judges all of ops, or "".
func (q *Question) soleAnalysis(ops []int32) (sole string) {
	for _, op := range ops {
		name, _ := q.analysisOf(op)
		if name == "" || sole != "" && name != sole {
			return ""
		}
		sole = name
	}
	return sole
}

// countKeysByAnalysis counts the keys that pass in v, by the name of their analysis, or under "" if they have none. It
// returns nil unless the question has both a level and analyses.
func (q *Question) countKeysByAnalysis(v *spec.Verdict) map[string]int {
	if len(q.Subject.Analyses) == 0 || q.isLoneAnalysis() {
		return nil
	}
	counts := map[string]int{}
	for i, key := range q.Keys() {
		if len(key.Ops) == 0 || v.Split && v.Parts[i].Kind != spec.Consistent {
			continue
		}
		if name, answer := q.analysisOf(key.Ops[0]); answer == nil || answer.Kind == spec.Consistent {
			counts[name]++
		}
	}
	return counts
}
