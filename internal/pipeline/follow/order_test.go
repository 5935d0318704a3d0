package follow

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"

	"pinyon/engine/spec"
	"pinyon/internal/pipeline"
	"pinyon/internal/remark"
)

// timeline is a history of a key-value store, whose lines are written in the order of their times.
type timeline struct {
	lines []timedLine
	ops   int
}

type timedLine struct {
	at   int
	text string
}

// add adds an operation with a process of its own, such as `put a 1` or `get a 1`. It is pending if it has no hints.
func (h *timeline) add(call, end int, op, hints string) {
	var f, key, value string
	fmt.Sscan(op, &f, &key, &value)
	in, ending := `,"in":`+value, `"outcome":"ok","hints":{`+hints+"}"
	if f == "get" {
		in = ""
		ending += `,"out":` + value
	}
	if hints == "" {
		ending = `"outcome":"info"`
	}
	const invoke = `{"event":"invoke","id":%d,"process":%[1]d,"f":%q,"key":%q%s,"time":%d}`
	h.lines = append(h.lines,
		timedLine{call, fmt.Sprintf(invoke, h.ops, f, key, in, call)},
		timedLine{end, fmt.Sprintf(`{"event":"complete","id":%d,%s,"time":%d}`, h.ops, ending, end)})
	h.ops++
}

// keepBusy adds farApart writes of the key busy. The first is called at the given time, and has the given index.
func (h *timeline) keepBusy(from, firstIndex int) {
	for i := range farApart {
		h.add(from+10*i, from+10*i+5, fmt.Sprint("put busy ", from+i), index(firstIndex+i))
	}
}

func (h *timeline) String() string {
	slices.SortStableFunc(h.lines, func(a, b timedLine) int { return cmp.Compare(a.at, b.at) })
	text := `{"pinyon":"history","version":1,"model":"kv"}` + "\n"
	for _, l := range h.lines {
		text += l.text + "\n"
	}
	return text
}

func index(n int) string   { return fmt.Sprintf(`"index":%d`, n) }
func applied(n int) string { return fmt.Sprintf(`"applied":%d`, n) }

const oneOrder = "fields: {index: int, applied: int}\nscope: all\norder_by: {write: index, read: applied}\n" +
	"ties: write_before_read"

// requirePass requires that a history passes with nothing assumed, although operations were discarded.
func requirePass(t *testing.T, o pipeline.Options, text string) {
	t.Helper()
	r := followPipes(t, tinyWindows, o, Options{}, text)
	if r.Kind != spec.Consistent || !r.discarded || remark.NeedsDiscarded.In(r.Report.Verdict.Remarks) ||
		remark.FollowAssumption.In(r.Report.Remarks) {
		t.Errorf("the correct history: %s", pipeline.Explain(&r.Report))
	}
}

// requireNoPass requires that a finished history has a violation, and that following it gives this warning. If warning
// is "", following it must find the violation.
func requireNoPass(t *testing.T, o pipeline.Options, text, warning string) {
	t.Helper()
	if whole := checkText(t, o, text); whole.Kind != spec.Violation {
		t.Fatalf("the finished history: %s", pipeline.Explain(&whole.Report))
	}
	r := followPipes(t, tinyWindows, o, Options{}, text)
	warns := slices.ContainsFunc(r.Report.Verdict.Remarks, func(w spec.Remark) bool {
		return remark.NeedsDiscarded.Is(w) && strings.Contains(w.Text, warning)
	})
	if warning == "" && r.Kind != spec.Violation || warning != "" && !warns {
		t.Errorf("want %q, got %s", cmp.Or(warning, "a violation"), pipeline.Explain(&r.Report))
	}
}

// A slow read has a lower hint than a write of another key, which had returned before the read was called.
func slowRead(hint int) *timeline {
	h := &timeline{}
	h.add(0, 5, "put a 1", index(1))
	h.add(10, 15, "put busy 0", index(2))
	h.add(20, 9000, "get a 1", applied(hint))
	h.keepBusy(100, 3)
	return h
}

func TestCallInFlightHoldsBackTheCutsOfAllKeys(t *testing.T) {
	o := withOracle(t, oneOrder)
	requireNoPass(t, o, slowRead(1).String(), "")
	h := slowRead(2)
	h.keepBusy(10_000, 1000)
	requirePass(t, o, h.String())
}

func TestLateLineThatContradictsAnotherKeyIsNoPass(t *testing.T) {
	h := slowRead(1)
	h.lines[4].at = 8999 // the call of the read
	requireNoPass(t, withOracle(t, oneOrder), h.String(), "after operations of other keys from its time")
}

// Two writes of a overlap, and only a late read tells which came first. The one without a hint was called after a write
// of another key had returned. So it follows that write, and with it the write of a that has a lower hint.
func TestChainThroughADiscardedOperationIsNoPass(t *testing.T) {
	history := func(callWithoutHint int, isLast bool) string {
		h := &timeline{}
		h.add(0, 60, "put a 1", index(1))
		h.add(20, 25, "put busy 0", index(2))
		h.add(callWithoutHint, 50, "put a 2", `"other":0`)
		h.keepBusy(100, 3)
		h.add(5000, 5005, "get a 1", applied(1000))
		if !isLast {
			h.keepBusy(6000, 1001)
		}
		return h.String()
	}
	o := withOracle(t, oneOrder)
	for _, isLast := range []bool{false, true} {
		requirePass(t, o, history(10, isLast))
		requireNoPass(t, o, history(30, isLast), "may contradict that of discarded operations of other keys")
	}
}

// A pending write is first seen long after its time, by when the writes around it have been discarded.
func TestPendingWriteNeedsAGapAmongDiscardedWrites(t *testing.T) {
	history := func(gaps, pendingWrites int) string {
		h := &timeline{}
		for i := range pendingWrites {
			h.add(i, 10+i, fmt.Sprintf("put k%d 0", i), index(1+i))
			h.add(200, 210, fmt.Sprintf("put k%d 1", i), "")
		}
		h.add(100, 105, "put busy 0", index(50)) // this gap is too early
		h.keepBusy(300, 51)
		h.keepBusy(5000, 51+farApart+gaps)
		next := 51 + 2*farApart + gaps
		for i := range pendingWrites { // each is seen, and then discarded, in a window of its own
			at := 10_000 * (i + 1)
			h.add(at, at+5, fmt.Sprintf("get k%d 1", i), applied(next-1))
			h.add(at+10, at+15, fmt.Sprintf("put k%d 2", i), index(next))
			h.keepBusy(at+20, next+1)
			next += 1 + farApart
		}
		return h.String()
	}
	o := pipeline.Options{}
	o.Oracles = []string{"applied-index"}
	for writes := 1; writes <= 2; writes++ {
		requirePass(t, o, history(writes, writes))
		requireNoPass(t, o, history(writes-1, writes), "no room in the log for this pending write")
	}
}

// The order of the elements shows, much later, that a pending enqueue came before writes that have been discarded.
func TestQueueContinuesOnlyFromStatesThatTheLogAllows(t *testing.T) {
	const enqueues = 100
	history := func(gap int) string {
		steps := []string{"enqueue 0", "enqueue -1?"}
		for _, format := range []string{"enqueue %d", "dequeue = %d"} {
			for i := range enqueues {
				steps = append(steps, fmt.Sprintf(format, i+1))
			}
		}
		steps = slices.Insert(steps, 2+enqueues, "dequeue = 0", "dequeue = -1")
		text := script(`"model":"queue"`, len(steps), func(i int) string { return steps[i] })
		for i := range steps {
			position := i
			if i > 1 {
				position += gap - 1
			}
			completion := fmt.Sprintf(`"id":%d,"outcome":"ok",`, i)
			text = strings.Replace(text, completion, completion+`"hints":{`+index(position)+"},", 1)
		}
		return text
	}
	o := pipeline.Options{}
	o.Oracles = []string{"applied-index"}
	if whole := checkText(t, o, history(1)); whole.Kind != spec.Consistent {
		t.Fatalf("with a gap: %s", pipeline.Explain(&whole.Report))
	}
	if whole := checkText(t, o, history(0)); whole.Kind != spec.Violation {
		t.Fatalf("without a gap: %s", pipeline.Explain(&whole.Report))
	}
	r := followPipes(t, tinyWindows, o, Options{}, history(0))
	if r.Kind == spec.Consistent && !remark.NeedsDiscarded.In(r.Report.Verdict.Remarks) {
		t.Error(pipeline.Explain(&r.Report))
	}
}

func TestRedisPassesAfterAFailover(t *testing.T) {
	h := &timeline{}
	for i := range farApart {
		hints := fmt.Sprintf(`"replid":"r%d","offset":%d`, i/100, i%100)
		h.add(20*i, 20*i+5, fmt.Sprintf("put k%d %d", i%3, i), hints)
		h.add(20*i+10, 20*i+15, fmt.Sprintf("get k%d %d", i%3, i), hints)
	}
	o := pipeline.Options{}
	o.Oracles = []string{"redis"}
	requirePass(t, o, h.String())
	h.add(9000, 9005, "put k0 -1", `"replid":"r0","offset":1`)
	requireNoPass(t, o, h.String(), "cannot be compared with some that were discarded")
}

func TestSeveralOrdersAcrossKeysKeepStaleReadsWhole(t *testing.T) {
	o := withOracle(t, oneOrder)
	o.Oracles = append(o.Oracles, "applied-index")
	o.MaxStaleness = "1"
	r := followPipes(t, tinyWindows, o, Options{}, slowRead(2).String())
	if r.discarded || !slices.Contains(r.notices, "memory will grow with the history: several rules order different keys") {
		t.Errorf("said %q: %s", r.notices, pipeline.Explain(&r.Report))
	}
}
