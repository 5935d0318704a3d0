package repair

// This file tests whether a write took effect only in part, as when a transfer debits one account and does not credit
// the other. No step of the model leads to such a state, so it takes an Editor to make one.
//
// Without an Editor, one such write can still be tested. The model then runs twice, with the write and without it, and
// each result must fit one of the two runs. Equal calls look at the same part of the object, and must all agree on
// which run that is.

import "slices"

// split is the pair of states, with what is known of the calls.
type split struct {
	with, without int32
	sides         *side
}

// side is an entry in a list of the calls whose result fitted only one of the runs.
type side struct {
	call    string
	seesIt  bool // the run is that with the write
	earlier *side
}

// splitStates numbers the splits. Their numbers are negative, unlike those of the model's states.
type splitStates struct {
	all     []split
	numbers map[split]int32
	sides   map[side]*side
}

func isSplit(state int32) bool { return state < 0 }

func (t *splitStates) at(state int32) split { return t.all[-state-1] }

func (t *splitStates) number(s split) int32 {
	if t.numbers[s] == 0 {
		t.all = append(t.all, s)
		t.numbers[s] = int32(-len(t.all))
	}
	return t.numbers[s]
}

// takeSide returns the list with one more call, or nil if the list has that call on the other side.
func (t *splitStates) takeSide(list *side, call string, seesIt bool) *side {
	for known := list; known != nil; known = known.earlier {
		if known.call == call && known.seesIt == seesIt {
			return list
		} else if known.call == call {
			return nil
		}
	}
	entry := side{call: call, seesIt: seesIt, earlier: list}
	if t.sides[entry] == nil {
		t.sides[entry] = &entry
	}
	return t.sides[entry]
}

// outcomesOfPartialWrite returns the states, or else the splits, after op has taken effect in part.
func (d *Diagnosis) outcomesOfPartialWrite(state, op int32) (list []outcome) {
	for _, whole := range d.Next(state, op) {
		mixes := d.mixes(state, whole)
		list = append(list, mixes...)
		// A model that asserts its invariants fails in such a state, which does not refute the hypothesis.
		if len(mixes) > 0 && d.Failure == nil {
			d.Next(mixes[0].state, op)
		}
		// With Keys a failure is common anyway, and a split would let the calls of a race pass for a partial write.
		mixesMayFail := d.Failure != nil && d.Keys == nil
		if (d.Editor == nil || mixesMayFail) && whole != state {
			list = append(list, outcome{state: d.splits.number(split{with: whole, without: state})})
		}
	}
	return list
}

// nextOf is Next for a state or a split.
func (d *Diagnosis) nextOf(state, op int32) (states []int32) {
	if !isSplit(state) {
		return d.Next(state, op)
	}
	from := d.splits.at(state)
	with := d.Next(from.with, op)
	without := d.Next(from.without, op)
	sides := from.sides
	if seesIt := len(with) > 0; seesIt != (len(without) > 0) {
		sides = d.splits.takeSide(sides, d.CallText(op), seesIt)
		switch {
		case sides == nil:
			return nil
		case seesIt:
			without = d.nextWithAnyResult(from.without, op)[:1]
		default:
			with = d.nextWithAnyResult(from.with, op)[:1]
		}
	}
	for _, a := range with {
		for _, b := range without {
			states = append(states, d.splits.number(split{with: a, without: b, sides: sides}))
		}
	}
	return states
}

// callsBySide returns the calls that have seen the write up to a split, and those that have missed it.
func (d *Diagnosis) callsBySide(state int32) (seeing, missing []string) {
	for entry := d.splits.at(state).sides; entry != nil; entry = entry.earlier {
		if entry.seesIt {
			seeing = append(seeing, entry.call)
		} else {
			missing = append(missing, entry.call)
		}
	}
	slices.Reverse(seeing)
	slices.Reverse(missing)
	return seeing, missing
}
