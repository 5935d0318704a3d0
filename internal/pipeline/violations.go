package pipeline

// This file is the stage that tries the other readings of a history. A recording leaves some things unsaid, such as
// whether a result of 0 is a refusal, or whether the store's versions start again after a delete. A check has to assume
// an answer. If the verdict may rest on an assumption that the user has not stated, the history is checked again under
// each other answer that real systems give. If that cannot be decided within the budget, the verdict stands, with a
// warning.
//
// Readings come from two sources:
//
//   - The designs of stores (oracle_designs.go) are tried after a violation, and the best one is adopted. If the
//     history passes under one, it passes, with a warning that says how to state either answer. If it fails under all,
//     the violation that is reported is one that no other answer explains.
//   - Guesses about the recording (readings_guesses.go) are never adopted. If one gives the opposite verdict, there is
//     no verdict if the guess was inferred from the data, and a warning if it is a documented default.

import (
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/spec"
)

// reading is another way to understand a history.
type reading struct {
	// check returns the verdict under this reading. It need not check the keys that passed under the first. The verdict
	// is nil if the history shows that the reading is wrong.
	check func() (*spec.Verdict, error)
	// adopt makes this the reading of the result.
	adopt func()
	// disagrees takes the place of adopt and excused in a reading that is never adopted. It is called if only one of
	// this reading and the first finds a violation. If it returns an error, there is no verdict.
	disagrees func(other *spec.Verdict) error
	// excused and undecided return the warning for keys that pass under this reading, or that it leaves undecided.
	// where says which keys these are, and where the first reading failed.
	excused, undecided func(where string) spec.Warning
}

// bestReading takes a verdict on s, and returns the verdict to report. It adopts the reading of that verdict, unless it
// is the first. readings must be sorted by how much they change, because the earliest of equally good ones is taken.
func bestReading(s *spec.Subject, first *spec.Verdict, readings []reading) (*spec.Verdict, error) {
	best := first
	var chosen, undecided *reading
	restsOnGaps := map[string]bool{} // by key: its violation under some reading may rest on the gaps in the log
	for i := range readings {
		other, err := readings[i].check()
		if err != nil {
			return nil, err
		}
		if other == nil {
			continue
		}
		for _, p := range violatedParts(other) {
			restsOnGaps[p.Key] = restsOnGaps[p.Key] || p.MayRestOnGaps
		}
		switch {
		case other.Kind == spec.Unknown:
			if undecided == nil {
				undecided = &readings[i]
			}
		case readings[i].disagrees != nil:
			if (other.Kind == spec.Violation) != (first.Kind == spec.Violation) {
				if err := readings[i].disagrees(other); err != nil {
					return nil, err
				}
			}
		case other.Kind != spec.Violation || explainsMore(s.View, other, best):
			best = other
			chosen = &readings[i]
		}
		if chosen != nil && best.Kind != spec.Violation {
			undecided = nil
			break
		}
	}
	// A violation stands only because every reading fails, so it rests on whatever their failures rest on.
	for i := range best.Parts {
		if p := &best.Parts[i]; p.Kind == spec.Violation && restsOnGaps[p.Key] {
			p.MayRestOnGaps = true
		}
	}
	if chosen != nil {
		chosen.adopt()
		if excused := excusedParts(first, best); len(excused) > 0 {
			best.Warnings = append(best.Warnings, chosen.excused(describeFailures(s, excused)))
		}
	}
	if undecided != nil {
		best.Warnings = append(best.Warnings, undecided.undecided(describeFailures(s, violatedParts(best))))
	}
	return best, nil
}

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
	last := ops[0]
	for _, op := range ops {
		if v.Call[op] > v.Call[last] {
			last = op
		}
	}
	return last
}

// describeFailures says where some violations are, as in " on key a (see op 3 (run.jsonl:5))". It may be "".
func describeFailures(s *spec.Subject, parts []*spec.Part) string {
	if len(parts) == 0 {
		return ""
	}
	keys := map[string]bool{}
	for _, part := range parts {
		keys[part.Key+part.Culprit] = true
	}
	where := onKeys(keys)
	if ops := suspects(parts[0]); len(ops) > 0 {
		where += ", at " + s.Where(lastToBeCalled(s.View, ops))
	}
	return where
}
