package reconsider

// This file compares the violations of two checks of one history, key by key.

import (
	"cmp"
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/pipeline/hints"
)

func violatedParts(v *spec.Verdict) (parts []*spec.Part) {
	for i := range v.Parts {
		if v.Parts[i].Kind == spec.Violation {
			parts = append(parts, &v.Parts[i])
		}
	}
	return parts
}

// excusedParts returns the violations of first that are passes in other.
func excusedParts(first, other *spec.Verdict) []*spec.Part {
	if other.Kind != spec.Violation {
		return violatedParts(first)
	}
	passes := map[string]bool{}
	for _, part := range other.Parts {
		passes[part.Key] = other.Split && (part.Kind == spec.Consistent || part.Kind == spec.Vacuous)
	}
	return slices.DeleteFunc(violatedParts(first), func(part *spec.Part) bool { return !passes[part.Key] })
}

// explainsMore reports whether the violation other is the better one to report. It must fail no key that best passes.
// And it must pass a key that fails in best, or get past the operations at which best fails, and only fail later.
func explainsMore(v *history.View, other, best *spec.Verdict) bool {
	if len(excusedParts(other, best)) > 0 {
		return false
	}
	if len(excusedParts(best, other)) > 0 {
		return true
	}
	firstOfBest, firstOfOther := violatedParts(best)[0], violatedParts(other)[0]
	if firstOfBest.Key != firstOfOther.Key {
		return false
	}
	earlier, later := suspects(firstOfBest), suspects(firstOfOther)
	if len(earlier) == 0 || len(later) == 0 {
		return false
	}
	lastOfEarlier, lastOfLater := lastToBeCalled(v, earlier), lastToBeCalled(v, later)
	return !slices.Contains(earlier, lastOfLater) && v.Call[lastOfLater] > v.Call[lastOfEarlier]
}

// mayRestOn reports whether some violation of the verdict may depend on one of the marked operations of v.
func mayRestOn(marked []bool, v *history.View, verdict *spec.Verdict) bool {
	isMarked := func(op int32) bool { return marked[op] }
	hasMarked := map[string]bool{} // by key
	for op, key := range v.Key {
		hasMarked[v.KeyName[key]] = hasMarked[v.KeyName[key]] || marked[op]
	}
	return slices.ContainsFunc(violatedParts(verdict), func(p *spec.Part) bool {
		// These kinds of proof name all that they need. A failed search names only where it ended.
		if p.Proof != nil && (p.Proof.Kind == spec.ProofCycle || p.Proof.Kind == spec.ProofHints) && !p.MayRestOnGaps {
			return slices.ContainsFunc(suspects(p), isMarked)
		}
		return !verdict.Split || hasMarked[p.Key]
	})
}

// suspects returns the operations that the evidence of a violation names.
func suspects(p *spec.Part) (ops []int32) {
	if p.Proof != nil {
		ops = slices.Clone(p.Proof.Ops)
		for _, edge := range p.Proof.Cycle {
			ops = append(ops, edge.From)
		}
	}
	if p.Explain != nil && p.Explain.Op >= 0 {
		ops = append(ops, p.Explain.Op)
	}
	return ops
}

func lastToBeCalled(v *history.View, ops []int32) int32 {
	return slices.MaxFunc(ops, func(a, b int32) int { return cmp.Compare(v.Call[a], v.Call[b]) })
}

// describeFailures says where one or more violations are, as in " on key a (see op 3 (run.jsonl:5))". It may be "".
func describeFailures(s *spec.Subject, parts []*spec.Part) string {
	keys := algo.SetOf(parts, func(part *spec.Part) string { return part.Key + part.Culprit })
	where := hints.OnKeys(keys)
	if ops := suspects(parts[0]); len(ops) > 0 {
		where += ", at " + s.Where(lastToBeCalled(s.View, ops))
	}
	return where
}
