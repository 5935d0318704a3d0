package ingest

// This file reads the workload monotonic of Jepsen's test of TiDB (tidb/monotonic.clj) as transactions of the model
// txn-counter. Each key is a row with a number. A missing row is read as -1, and its first increment makes it 0.
//
//	operation  call            :ok          steps
//	read       {0 nil, 1 nil}  {0 4, 1 -1}  [r 0 4] [r 1 -1]
//	inc        0               {0 5}        [r 0 4] [add 0 1]
//	inc        0               {}           [add 0 1]
//
// An increment returns the value that it wrote, which is one more than it read, or {} if it updated the row in place.
// The keys are counters and not registers because the latter kind of increment, like a pending one, does not say
// which value it wrote.

import (
	"math"

	"pinyon/engine/history"
	"pinyon/internal/algo"
)

// monotonicModel is the name of the model whose transactions the operations become.
const monotonicModel = "txn-counter"

// monotonicEvidence is what the events so far say about that workload.
type monotonicEvidence struct {
	recognized        bool  // some event has a value of a form that only this workload writes
	ruledOut          bool  // some operation is neither inc nor read
	inPlaceIncrements int   // the number of those that returned {}
	highestRead       int64 // of any key
}

// decideMonotonic decides whether the history is of that workload. The names inc and read do not tell, because plain
// counters have them too.
func (b *builder) decideMonotonic() {
	if b.src.Exact || b.keyed || b.keyField || b.opts.keepsIncAndRead() {
		b.monotonic = false
		return
	}
	seen := &b.monotonicEvidence
	for i := int32(0); i < b.events.N && !seen.ruledOut; i++ {
		switch ev := b.events.At(i); {
		case ev.Kind == EvInvoke && ev.F != "inc" && ev.F != "read":
			seen.ruledOut = true
		case !seen.recognized:
			seen.recognized = showsMonotonic(ev)
		}
	}
	b.monotonic = seen.recognized && !seen.ruledOut
	if b.monotonic {
		b.h.Header.Model = monotonicModel
		b.h.Header.Initial = history.Int(-1)
	}
}

// keepsIncAndRead reports whether the user chose another model, which must get the values as they were recorded.
func (o *Options) keepsIncAndRead() bool {
	if o.Model != "" {
		return o.Model != monotonicModel
	}
	if o.Vocabulary == nil {
		return false
	}
	// A model from a file has no name here, and shows only in its operations.
	_, hasInc := o.Vocabulary.Operation("inc")
	_, hasRead := o.Vocabulary.Operation("read")
	return hasInc || hasRead
}

// showsMonotonic reports whether ev is the call of a read with a value like {0 nil, 1 nil}, or the :ok of an
// increment with a value like {0 5}.
func showsMonotonic(ev *Event) bool {
	if !isMap(ev.Value) {
		return false
	}
	rows, ok := rowsByNumber(ev.Value)
	if !ok || len(rows) == 0 {
		return false
	}
	if ev.Kind == EvOK && ev.F == "inc" {
		return len(rows) == 1 && rows[0].Value.Kind() == history.KindInt
	}
	isAsked := func(row history.Member) bool { return row.Value == history.Null }
	return ev.Kind == EvInvoke && ev.F == "read" && algo.All(rows, isAsked)
}

// rowsByNumber returns the entries of a map whose keys are integers. In JSON, those are written as strings.
func rowsByNumber(v history.Literal) (rows []history.Member, ok bool) {
	members, ok := v.Value().Members()
	for _, member := range members {
		if member.Key.Kind() == history.KindString {
			text, _ := member.Key.Str()
			member.Key = history.ParseLabel(text)
		}
		if member.Key.Kind() != history.KindInt {
			return nil, false
		}
		rows = append(rows, member)
	}
	return rows, ok
}

// monotonicCall stores the steps of the operation at, as far as its call shows them. They remain its steps if it
// fails or stays pending.
func (b *builder) monotonicCall(at int, call *Event) error {
	rows, isMap := rowsByNumber(call.Value)
	var steps []RowStep
	switch {
	case call.F == "inc" && call.Value.Kind() == history.KindInt:
		steps = append(steps, incrementStep(call.Value.Value()))
	case call.F == "inc":
		return b.notMonotonic(call, "an integer, which is the key")
	case isMap || orNil(call.Value) == history.NullLiteral:
		for _, row := range rows {
			steps = append(steps, ReadStep(row.Key, history.Null))
		}
	default:
		return b.notMonotonic(call, "a map of integer keys, such as {0 nil, 1 nil}")
	}
	SetSteps(b.h, at, steps)
	b.h.SetOut(at, "") // there is no result yet
	return nil
}

// monotonicResult stores the steps of the operation at, which has completed with the :ok event done.
func (b *builder) monotonicResult(at int, call, done *Event) error {
	seen := &b.monotonicEvidence
	isIncrement := call.F == "inc"
	key := history.Absent
	want := "a map of integer keys to integers, such as {0 4, 1 -1}"
	if isIncrement {
		key = call.Value.Value()
		want = "{" + key.Label() + " N}, where N is the integer that it wrote, or {}"
	}
	rows, ok := rowsByNumber(done.Value)
	if !ok {
		return b.notMonotonic(done, want)
	}
	if isIncrement && len(rows) == 0 {
		seen.inPlaceIncrements++
		return nil
	}
	var steps []RowStep
	for _, row := range rows {
		count, isInt := row.Value.Int64()
		if !isInt || count == math.MinInt64 || isIncrement && row.Key != key {
			return b.notMonotonic(done, want)
		}
		if isIncrement {
			count-- // what it read
		}
		seen.highestRead = max(seen.highestRead, count)
		steps = append(steps, ReadStep(row.Key, history.Int(count)))
	}
	if isIncrement {
		steps = append(steps, incrementStep(key))
	}
	SetSteps(b.h, at, steps)
	return nil
}

func incrementStep(key history.Value) RowStep { return WriteStep("add", key, history.Int(1)) }

// notMonotonic returns the error for an event whose value the workload cannot have written.
func (b *builder) notMonotonic(ev *Event, want string) error {
	verb := "completes"
	if ev.Kind == EvInvoke {
		verb = "invokes"
	}
	return b.src.ErrorOn(ev.Line, "%s %s %s with %s; in Jepsen's workload monotonic, that value must be %s",
		ev.Who(), verb, orOp(ev.F), OrNone(b.src.Written(ev.Value)), want)
}

// reportMonotonic tells the user how the history was read.
func (b *builder) reportMonotonic() {
	b.rep.Warn("this is Jepsen's workload monotonic: inc and read were read as transactions of the model %s, "+
		"in which a missing row is -1", monotonicModel)
	// In PingCAP's fork of the test, the option single-stmt-write makes inc set an existing row to 1, whatever it
	// held. So a key goes from -1 to 0 to 1, and every increment after the second looks lost.
	if seen := b.monotonicEvidence; seen.inPlaceIncrements > 2 && seen.highestRead == 1 {
		b.rep.Warn("no read saw a value above 1. If the test ran with the option single-stmt-write, " +
			"its client sets a row to 1 instead of adding 1, and increments only seem to be lost")
	}
}
