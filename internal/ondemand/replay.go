package ondemand

// This file replays an order of operations, without numbering the states on its way.
//
// If a step has several outcomes, the keys that they change are in doubt until later results settle them. A set of
// whole states would grow with the product of all such doubts. So each doubt is kept by itself, and two are joined only
// when one step touches both.

import (
	"cmp"
	"encoding/binary"
	"slices"

	"pinyon/internal/algo"
)

// doubt lists the combinations of values that some keys may have.
type doubt struct {
	keys []int32
	rows []row
}

// row is one of those combinations.
type row struct {
	values  []int32   // one for each key of the doubt
	choices *decision // that have led to it
}

// decision says which outcome a step has had. It is a node of a tree with the earlier choices, or only joins two trees.
type decision struct {
	at, outcome    int // an index into the order, and one into Step.Next
	earlier, other *decision
}

// replayer holds the possible values of all keys.
type replayer struct {
	*Service
	values  []int32 // by key, unless it is in doubt; the later keys have their initial values
	doubtOf map[int32]*doubt
	// outcomes has the choices that are settled, as Outcomes returns them.
	outcomes map[int]int
}

// Replay takes the steps of ops from the initial state, and returns how many of them are legal.
func (s *Service) Replay(ops []int32) int {
	_, legal := s.replay(ops)
	return legal
}

// Outcomes returns an outcome for each step of ops, with which all of them are legal if any are. It maps an index into
// ops to one into Step.Next, and leaves out those that are 0.
func (s *Service) Outcomes(ops []int32) map[int]int {
	r, _ := s.replay(ops)
	isAdopted := map[*doubt]bool{}
	for _, d := range r.doubtOf { // doubts share no choices, so their order does not matter
		if !isAdopted[d] {
			isAdopted[d] = true
			r.adopt(d.rows[0].choices)
		}
	}
	return r.outcomes
}

func (s *Service) replay(ops []int32) (r *replayer, legal int) {
	r = &replayer{Service: s, doubtOf: map[int32]*doubt{}, outcomes: map[int]int{}}
	for i, op := range ops {
		if s.Prefetch != nil && i%prefetchedSteps == 0 {
			r.prefetch(ops[i:min(len(ops), i+prefetchedSteps)])
		}
		if !r.advance(i, op) {
			return r, i
		}
	}
	return r, len(ops)
}

// prefetchedSteps is how many steps of a replay are announced together.
const prefetchedSteps = 64

// prefetch announces the steps of ops, as if each came next. That is a guess, but a step stays the same unless one of
// the others changes a key that it reads.
func (r *replayer) prefetch(ops []int32) {
	values := r.possibleValue
	r.Prefetch(algo.Map(ops, func(op int32) Request { return Request{Values: values, Op: op} }))
}

// possibleValue returns the value of a key in one of the possible states.
func (r *replayer) possibleValue(key int32) int32 {
	if d := r.doubtOf[key]; d != nil {
		return d.rows[0].values[slices.Index(d.keys, key)]
	}
	return r.certainValue(key)
}

// adopt notes that a tree of choices is settled.
func (r *replayer) adopt(c *decision) {
	for ; c != nil; c = c.earlier {
		if c.outcome > 0 {
			r.outcomes[c.at] = c.outcome
		}
		r.adopt(c.other)
	}
}

func (r *replayer) set(key, value int32) {
	for int(key) >= len(r.values) {
		r.values = append(r.values, r.Initial(int32(len(r.values))))
	}
	r.values[key] = value
}

// advance takes the step of op, which has the index at in the order. It reports whether the step is legal with some of
// the possible values.
func (r *replayer) advance(at int, op int32) bool {
	joined := &doubt{rows: []row{{}}}
	for {
		rows, lacking := r.stepInEachRow(joined, at, op)
		if lacking == nil {
			joined.rows = rows
			r.settle(joined)
			return len(rows) > 0
		}
		joined.multiply(lacking)
		for _, key := range lacking.keys {
			delete(r.doubtOf, key)
		}
	}
}

// stepInEachRow returns the rows that follow those of d, to which it adds the keys that op changes. If op touches a key
// of another doubt, it returns that doubt instead.
func (r *replayer) stepInEachRow(d *doubt, at int, op int32) (next []row, lacking *doubt) {
	type outcome struct {
		row     row // before the changes
		changes []Change
	}
	var outcomes []outcome
	for _, from := range d.rows {
		step := r.Step(func(key int32) int32 {
			if column := slices.Index(d.keys, key); column >= 0 {
				return from.values[column]
			}
			if other := r.doubtOf[key]; other != nil {
				lacking = other
			}
			return r.possibleValue(key)
		}, op)
		for i, changes := range step.Next {
			chosen := from
			if i > 0 {
				chosen.choices = &decision{at: at, outcome: i, earlier: from.choices}
			}
			outcomes = append(outcomes, outcome{row: chosen, changes: slices.Clone(changes)})
			for _, c := range changes {
				if other := r.doubtOf[c.Key]; other != nil {
					lacking = other
				}
			}
		}
		if lacking != nil {
			return nil, lacking
		}
	}
	if len(outcomes) == 1 { // nothing is left in doubt
		for column, key := range d.keys {
			r.set(key, outcomes[0].row.values[column])
		}
		for _, c := range outcomes[0].changes {
			r.set(c.Key, c.Value)
		}
		d.keys = nil
		return []row{{choices: outcomes[0].row.choices}}, nil
	}
	for _, o := range outcomes {
		for _, c := range o.changes {
			d.keys = algo.AppendNew(d.keys, c.Key)
		}
	}
	for _, o := range outcomes {
		values := slices.Clone(o.row.values)
		for _, added := range d.keys[len(values):] {
			values = append(values, r.certainValue(added))
		}
		for _, c := range o.changes {
			values[slices.Index(d.keys, c.Key)] = c.Value
		}
		next = append(next, row{values: values, choices: o.row.choices})
	}
	return withoutRepeats(next), nil
}

func (r *replayer) certainValue(key int32) int32 {
	if int(key) < len(r.values) {
		return r.values[key]
	}
	return r.Initial(key)
}

// multiply makes d the product of itself and other.
func (d *doubt) multiply(other *doubt) {
	var rows []row
	for _, mine := range d.rows {
		for _, theirs := range other.rows {
			choices := cmp.Or(mine.choices, theirs.choices)
			if mine.choices != nil && theirs.choices != nil {
				choices = &decision{earlier: mine.choices, other: theirs.choices}
			}
			rows = append(rows, row{values: slices.Concat(mine.values, theirs.values), choices: choices})
		}
	}
	d.keys = append(d.keys, other.keys...)
	d.rows = rows
}

// settle takes the keys that have one value in all rows out of d, and notes that the others are in doubt.
func (r *replayer) settle(d *doubt) {
	for column := len(d.keys) - 1; column >= 0 && len(d.rows) > 0; column-- {
		key := d.keys[column]
		value := d.rows[0].values[column]
		if slices.ContainsFunc(d.rows, func(other row) bool { return other.values[column] != value }) {
			r.doubtOf[key] = d
			continue
		}
		r.set(key, value)
		d.keys = slices.Delete(d.keys, column, column+1)
		for i, row := range d.rows {
			d.rows[i].values = slices.Delete(row.values, column, column+1)
		}
	}
	if len(d.keys) == 0 && len(d.rows) > 0 {
		r.adopt(d.rows[0].choices)
	}
}

func withoutRepeats(rows []row) []row {
	isListed := map[string]bool{}
	return slices.DeleteFunc(rows, func(one row) bool {
		var text []byte
		for _, value := range one.values {
			text = binary.LittleEndian.AppendUint32(text, uint32(value))
		}
		isRepeat := isListed[string(text)]
		isListed[string(text)] = true
		return isRepeat
	})
}
