package history

import (
	"cmp"
	"math"
	"slices"

	"pinyon/internal/algo"
)

// NativeTimes reports whether WriteNative writes the recorded times of h. It
// does not where the order of lines is the clock of h (ByLine) and the times
// put some return and some call the other way round: then it writes the
// positions of events as times, and keeps what was recorded as the hints
// invoke_time and return_time.
func NativeTimes(h *Raw) bool {
	if h.Order == ByTime {
		return true
	}
	if h.Origins == nil {
		return false
	}
	for i := range h.n {
		if beyond(h.invoke[i]) || h.outcome[i] != Info && (beyond(h.ret[i]) || h.ret[i] < h.invoke[i]) {
			return false
		}
	}
	lines, times := nativeClock{h, true}, nativeClock{h, false}
	return slices.Equal(lines.blocks(), times.blocks())
}

// RestoreTimes undoes what WriteNative does where NativeTimes is false. h must have been read from such a file. Its
// positions become the order of lines again, and its hints the times. The result has the line of each event whose time
// is before that of the event above it.
func RestoreTimes(h *Raw) (inversions []int32, err error) {
	timeAt := map[int64]int64{} // by position
	for i := range h.Len() {
		op := h.Op(i)
		restore := func(t *int64, name string) int32 {
			at := slices.IndexFunc(op.Hints, func(hint Hint) bool { return hint.Name == name })
			position, isTime := *t, false
			if at >= 0 {
				*t, isTime = op.Hints[at].Value.Int64()
				op.Hints = slices.Delete(slices.Clone(op.Hints), at, at+1)
			}
			if _, isTaken := timeAt[position]; !isTime || isTaken || position < 0 || position > math.MaxInt32 {
				err = cmp.Or(err, h.Errorf(i, `"order_assumed" in the header needs the positions and the hint %s that `+
					"pinyon convert wrote; if you have edited the file, remove that field", name))
			}
			timeAt[position] = *t
			return int32(position)
		}
		h.Origins[i].Seq = restore(&op.Invoke, "invoke_time")
		h.Origins[i].DoneSeq = -1
		if op.Outcome != Info {
			h.Origins[i].DoneSeq = restore(&op.Return, "return_time")
		}
		h.Set(i, &op)
	}
	latest := int64(0)
	for k, e := range (nativeClock{h, true}).events() {
		if k > 0 && timeAt[e.at] < latest {
			inversions = append(inversions, h.Origins[e.op].Line)
		}
		latest = timeAt[e.at]
	}
	timeOfNote := func(position int64) int64 {
		if t, isEvent := timeAt[position]; isEvent {
			return t
		}
		return latest // the note came after the last event
	}
	for i := range h.Notes {
		note := &h.Notes[i]
		note.From = timeOfNote(note.From)
		if note.To != Never {
			note.To = max(note.From, timeOfNote(note.To))
		}
	}
	h.Header.Untimed = false
	h.Header.OrderAssumed = false
	return inversions, err
}

func beyond(t int64) bool { return t > MaxTime || t < -MaxTime }

// nativeClock gives the times that are written: positions of events where
// lines is set, else what was recorded.
type nativeClock struct {
	h     *Raw
	lines bool
}

func (c nativeClock) invoke(i int32) int64 {
	if c.lines {
		return int64(c.h.Origins[i].Seq)
	}
	return c.h.invoke[i]
}

func (c nativeClock) done(i int32) int64 {
	if c.lines {
		return int64(c.h.Origins[i].DoneSeq)
	}
	return c.h.ret[i]
}

// event is the call or the return of an operation.
type event struct {
	op     int32
	isDone bool
	at     int64
}

func (c nativeClock) events() []event {
	es := make([]event, 0, 2*c.h.n)
	for i := range c.h.n {
		es = append(es, event{int32(i), false, c.invoke(int32(i))})
		if c.h.outcome[i] != Info {
			es = append(es, event{int32(i), true, c.done(int32(i))})
		}
	}
	algo.SortStableFunc(es, func(a, b event) int {
		// At one instant calls come before returns: the two overlap.
		return cmp.Or(cmp.Compare(a.at, b.at), algo.OneIf(a.isDone)-algo.OneIf(b.isDone))
	})
	return es
}

// blocks cuts the events into runs of calls and runs of returns, and gives the
// run of each event (2i and 2i+1 of operation i; -1: no return). One operation
// returned before another was called exactly when its return stands in an
// earlier run, so clocks with equal blocks order all pairs alike.
func (c nativeClock) blocks() []int32 {
	runs := slices.Repeat([]int32{-1}, 2*int(c.h.n))
	run, isDone := int32(0), false
	for _, e := range c.events() {
		if e.isDone != isDone {
			run, isDone = run+1, e.isDone
		}
		runs[2*int(e.op)+algo.OneIf(e.isDone)] = run
	}
	return runs
}

// withTimes returns the hints of operation i and the recorded times, unless
// the store itself returned hints of these names.
func (c nativeClock) withTimes(i int32) []Hint {
	hints := c.h.hints.list(int(i))
	add := func(name string, t int64) {
		if !slices.ContainsFunc(hints, func(h Hint) bool { return h.Name == name }) {
			hints = append(hints, Hint{name, Int(c.h.Header.TimeOrigin + t)})
		}
	}
	add("invoke_time", c.h.invoke[i])
	if c.h.outcome[i] != Info {
		add("return_time", c.h.ret[i])
	}
	return hints
}

// moved returns the notes by this clock. A time becomes the position of the
// first event that was recorded at or after it; as recorded times run
// backwards now and then, the greatest time so far stands for each event's.
func (c nativeClock) moved(notes []Note) []Note {
	notes = slices.Clone(notes)
	if !c.lines {
		return notes
	}
	es := c.events()
	recorded, end, latest := nativeClock{c.h, false}, int64(0), int64(math.MinInt64)
	so := make([]int64, len(es))
	for k, e := range es {
		t := recorded.invoke(e.op)
		if e.isDone {
			t = recorded.done(e.op)
		}
		latest = max(latest, t)
		so[k], end = latest, e.at+1
	}
	position := func(t int64) int64 {
		k, _ := slices.BinarySearch(so, t)
		if k == len(es) {
			return end
		}
		return es[k].at
	}
	for i := range notes {
		notes[i].From = position(notes[i].From)
		if notes[i].To != Never {
			notes[i].To = position(notes[i].To)
		}
	}
	return notes
}
