package ondemand

// This file adds a rule to a service: a read must follow the writes that a clock puts before it, but only those that
// change a key which it has read. Which keys those are depends on the order, so the rule cannot be hard order.
//
// The rule is kept in further keys, called marks. A read raises the mark of each key that it reads to its own time on
// the clock. A write is illegal if it changes a key whose mark is later than the write's own time. Since marks are
// ordinary keys, they are numbered and replayed like any other, also if the model has choices.

// Due is the time of an operation on one clock. A write precedes a read if both have the same Clock, and the write has
// the smaller Time.
type Due struct{ Clock, Time int32 }

// Conflicts is the order that binds only operations with a key in common.
type Conflicts struct {
	DueOf    func(op int32) []Due
	Sessions []SessionPlace // by operation; nil if no read is monotonic (setbacks.go)
}

// Marked is a service that obeys some Conflicts. Key k of the original service is its key 2k, and the odd keys are
// marks. Its Table has only the initial values.
type Marked struct {
	Service
	Conflicts
	original *Service
	isRead   []bool

	markOf map[markID]int32
	ranks  States
	step   Step
}

// markID names the mark of a key on a clock. A listing has read every key, and raises the mark of anyKey.
type markID struct{ clock, key int32 }

const anyKey = -1

// NewMarked makes s obey c. isRead is by operation.
func NewMarked(s *Service, isRead []bool, c Conflicts) *Marked {
	m := &Marked{original: s, isRead: isRead, Conflicts: c, markOf: map[markID]int32{}}
	m.Table = &Table{initial: make([]int32, 2*len(s.initial))}
	for key, value := range s.initial {
		m.initial[2*key] = value
	}
	m.Step = m.takeStep
	return m
}

// Bytes estimates the memory that m holds, apart from the original service.
func (m *Marked) Bytes() int64 { return m.Service.Bytes() + m.ranks.bytes() }

// Unmarked returns the values of the original keys.
func Unmarked(values Values) Values { return func(key int32) int32 { return values(2 * key) } }

// mark returns the key that holds a mark.
func (m *Marked) mark(clock, key int32) int32 {
	mark, isKnown := m.markOf[markID{clock, key}]
	if !isKnown {
		mark = 2*int32(len(m.markOf)) + 1
		m.markOf[markID{clock, key}] = mark
		m.Table.bytes += bytesPerKey
	}
	return mark
}

// takeStep is Service.Step. Its result does not list the keys that were read.
func (m *Marked) takeStep(values Values, op int32) *Step {
	step := m.original.Step(Unmarked(values), op)
	m.step.Next = m.step.Next[:0]
	if len(step.Next) > 0 && m.isRead[op] {
		if _, isSetback := m.Setback(values, op, step); !isSetback {
			m.step.Next = append(m.step.Next, m.raiseMarks(values, op, step))
		}
		return &m.step
	}
	for _, changes := range step.Next {
		if _, isLate := m.MissedKey(values, op, changes); isLate {
			continue
		}
		marked := make([]Change, 0, len(changes))
		for _, c := range changes {
			marked = append(marked, Change{Key: 2 * c.Key, Value: c.Value})
			marked = m.appendOutdatedReaders(marked, values, c.Key)
		}
		m.step.Next = append(m.step.Next, marked)
	}
	return &m.step
}

// raiseMarks returns the changes of the marks for a read, whose step in the original service is given.
func (m *Marked) raiseMarks(values Values, read int32, step *Step) (changes []Change) {
	keys := step.Read
	if step.ReadsAll {
		keys = []int32{anyKey}
	}
	for _, due := range m.DueOf(read) {
		for _, key := range keys {
			if mark := m.mark(due.Clock, key); values(mark) < due.Time {
				changes = append(changes, Change{Key: mark, Value: due.Time})
			}
		}
	}
	return m.appendCurrentReader(changes, values, read, keys)
}

// MissedKey looks for one of the changes of a write that an earlier read had to see, and returns its key. The changes
// and the result are in the numbers of the original service.
func (m *Marked) MissedKey(values Values, write int32, changes []Change) (key int32, isFound bool) {
	for _, due := range m.DueOf(write) {
		for _, c := range changes {
			if max(values(m.mark(due.Clock, c.Key)), values(m.mark(due.Clock, anyKey))) > due.Time {
				return c.Key, true
			}
		}
	}
	return 0, false
}
