package ondemand

// This file replays an order of operations, without numbering the states on its way.
//
// If a step has several outcomes, the keys that they change are in doubt until later results settle them. A set of whole
// states would grow with the product of all such doubts. So each doubt is kept by itself, and two are joined only when
// one step touches both.

import (
	"encoding/binary"
	"slices"
)

// doubt lists the combinations of values that some keys may have.
type doubt struct {
	keys []int32
	rows [][]int32 // each has a value for each of keys
}

// replayer holds the possible values of all keys.
type replayer struct {
	*Service
	values  []int32 // by key, unless it is in doubt; the later keys have their initial values
	doubtOf map[int32]*doubt
}

// Replay takes the steps of ops from the initial state, and returns how many of them are legal.
func (s *Service) Replay(ops []int32) int {
	r := replayer{Service: s, doubtOf: map[int32]*doubt{}}
	for i, op := range ops {
		if !r.advance(op) {
			return i
		}
	}
	return len(ops)
}

func (r *replayer) set(key, value int32) {
	for int(key) >= len(r.values) {
		r.values = append(r.values, r.Initial(int32(len(r.values))))
	}
	r.values[key] = value
}

// advance takes the step of op, and reports whether it is legal with some of the possible values.
func (r *replayer) advance(op int32) bool {
	joined := &doubt{rows: [][]int32{nil}}
	for {
		rows, lacking := r.stepInEachRow(joined, op)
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
func (r *replayer) stepInEachRow(d *doubt, op int32) (next [][]int32, lacking *doubt) {
	type outcome struct {
		row     int
		changes []Change
	}
	var outcomes []outcome
	for i, row := range d.rows {
		step := r.Step(func(key int32) int32 {
			if column := slices.Index(d.keys, key); column >= 0 {
				return row[column]
			}
			if other := r.doubtOf[key]; other != nil {
				lacking = other
				return other.rows[0][slices.Index(other.keys, key)] // the model gets a state that is possible
			}
			return r.certainValue(key)
		}, op)
		for _, changes := range step.Next {
			outcomes = append(outcomes, outcome{row: i, changes: slices.Clone(changes)})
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
			r.set(key, d.rows[outcomes[0].row][column])
		}
		for _, c := range outcomes[0].changes {
			r.set(c.Key, c.Value)
		}
		d.keys = nil
		return [][]int32{nil}, nil
	}
	for _, o := range outcomes {
		for _, c := range o.changes {
			if !slices.Contains(d.keys, c.Key) {
				d.multiply(&doubt{keys: []int32{c.Key}, rows: [][]int32{{r.certainValue(c.Key)}}})
			}
		}
	}
	for _, o := range outcomes {
		row := slices.Clone(d.rows[o.row])
		for _, c := range o.changes {
			row[slices.Index(d.keys, c.Key)] = c.Value
		}
		next = append(next, row)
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
	var rows [][]int32
	for _, mine := range d.rows {
		for _, theirs := range other.rows {
			rows = append(rows, slices.Concat(mine, theirs))
		}
	}
	d.keys = append(d.keys, other.keys...)
	d.rows = rows
}

// settle takes the keys that have one value in all rows out of d, and notes that the others are in doubt.
func (r *replayer) settle(d *doubt) {
	for column := len(d.keys) - 1; column >= 0 && len(d.rows) > 0; column-- {
		key := d.keys[column]
		value := d.rows[0][column]
		if slices.ContainsFunc(d.rows, func(row []int32) bool { return row[column] != value }) {
			r.doubtOf[key] = d
			continue
		}
		r.set(key, value)
		d.keys = slices.Delete(d.keys, column, column+1)
		for i, row := range d.rows {
			d.rows[i] = slices.Delete(row, column, column+1)
		}
	}
}

func withoutRepeats(rows [][]int32) [][]int32 {
	isListed := map[string]bool{}
	return slices.DeleteFunc(rows, func(row []int32) bool {
		var text []byte
		for _, value := range row {
			text = binary.LittleEndian.AppendUint32(text, uint32(value))
		}
		isRepeat := isListed[string(text)]
		isListed[string(text)] = true
		return isRepeat
	})
}
