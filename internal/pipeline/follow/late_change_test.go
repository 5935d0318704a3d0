package follow

// Histories in which something happens for the first time long after the first windows were discarded.

import (
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"pinyon/engine/spec"
	"pinyon/internal/pipeline"
	"pinyon/internal/testkit/effort"
)

// smallWindows make a history of 2,000 operations span about twenty windows.
var smallWindows = windowSizes{limits: small, piece: 16 << 10}

const manyOps = 2400

// eventLog writes operations that follow each other, one in each millisecond.
type eventLog struct {
	strings.Builder
	ops int
}

func newEventLog(model string) *eventLog {
	l := &eventLog{}
	fmt.Fprintf(l, `{"pinyon":"history","version":1,"model":%q}`+"\n", model)
	return l
}

// add takes the fields of an invoke line, and any more of its complete line.
func (l *eventLog) add(call, result string, args ...any) {
	call, result, _ = strings.Cut(fmt.Sprintf(call+"\n"+result, args...), "\n")
	if !strings.Contains(call, `"process"`) {
		call += `,"process":0`
	}
	if !strings.Contains(result, `"outcome"`) {
		result = strings.TrimSuffix(`"outcome":"ok",`+result, ",")
	}
	at := time.Duration(l.ops) * time.Millisecond
	fmt.Fprintf(l, `{"event":"invoke","id":%d,%s,"time":%d}`+"\n", l.ops, call, at)
	fmt.Fprintf(l, `{"event":"complete","id":%d,%s,"time":%d}`+"\n", l.ops, result, at+time.Millisecond/2)
	l.ops++
}

func (l *eventLog) put(key string, value, index int) {
	l.add(`"f":"put","key":%q,"in":%d`, `"hints":{"index":%d}`, key, value, index)
}

func (l *eventLog) get(key string, value, applied int) {
	l.add(`"f":"get","key":%q`, `"out":%d,"hints":{"applied":%d}`, key, value, applied)
}

// repeat calls step with the numbers from 1 to n.
func (l *eventLog) repeat(n int, step func(i int)) {
	for i := 1; i <= n; i++ {
		step(i)
	}
}

// load writes 1 and 0 in turn, so that only hints can show how stale a read is.
func (l *eventLog) load() { l.repeat(manyOps, func(i int) { l.put("k", i%2, i) }) }

// fill leaves the key a at manyOps and the key b one below, and the key cold at 300 by additions alone.
func (l *eventLog) fill() {
	l.repeat(300, func(i int) { l.add(`"f":"add","key":"cold","in":1`, `"out":%d`, i) })
	l.repeat(manyOps, func(i int) { l.add(`"f":"put","key":"%c","in":%d`, "", "ab"[i%2], i) })
}

// pass sends elements through a queue, which holds the last five at the end.
func (l *eventLog) pass(element string) {
	l.repeat(manyOps, func(i int) {
		if l.add(`"f":"enqueue","in":`+element, "", i); i > 5 {
			l.add(`"f":"dequeue"`, `"out":`+element, i-5)
		}
	})
}

// lateChange is a history with its verdict when it is finished, and as a stream.
type lateChange struct {
	name, model      string
	options          pipeline.Options
	write            func(l *eventLog)
	finished, stream spec.Kind
	says             string // the stream's explanation
}

var (
	bounded = pipeline.Options{MaxStaleness: "20ms"}
	named   = pipeline.Options{MaxStaleness: "20ms", Oracles: []string{"applied-index"}}
)

var lateHints = []lateChange{
	{"a stale replica after a load phase", "kv", bounded, func(l *eventLog) {
		l.load()
		l.get("k", 0, manyOps-100)
	}, spec.Violation, spec.Violation, "stale read"},
	{"a read that misses one write and many rewrites", "kv", pipeline.Options{Level: "bounded-staleness:k=2"}, func(l *eventLog) {
		l.call("put", "k", "1", "")
		l.call("put", "k", "2", "")
		l.repeat(6, func(int) { l.call("cas", "k", "[2,2]", "true") })
		loadOtherKey(l)
		l.call("get", "k", "", "1")
	}, spec.Consistent, spec.Consistent, "holds"},
	{"a node that gave hints only long before", "kv", pipeline.Options{Oracles: []string{"applied-index"}}, func(l *eventLog) {
		l.add(`"f":"put","key":"k","in":-1,"node":"n2"`, `"hints":{"index":1}`)
		l.repeat(manyOps, func(i int) { l.put("k", i, i+1) })
		l.get("k", manyOps, manyOps+1)
		l.add(`"f":"get","key":"k","node":"n2"`, `"out":%d`, manyOps)
	}, spec.Consistent, spec.Consistent, "linearizable"},
	{"a fresh replica after a load phase", "kv", bounded, func(l *eventLog) {
		l.load()
		l.get("k", 0, manyOps-10)
	}, spec.Consistent, spec.Consistent, "using oracle applied-index"},
	{"a replica that is further behind than the window reaches", "kv", bounded, func(l *eventLog) {
		l.load()
		l.get("k", 0, 2)
	}, spec.Violation, spec.Unknown, "its hints point to writes that were discarded"},
	{"the same hint with a value that refutes it", "kv", bounded, func(l *eventLog) {
		l.load()
		l.get("k", 1, 2)
	}, spec.Consistent, spec.Unknown, "its hints point to writes that were discarded"},
	{"two reads of different discarded writes", "kv", bounded, func(l *eventLog) {
		l.load()
		l.get("k", 0, 2)
		l.get("k", 1, 3)
	}, spec.Violation, spec.Unknown, "its hints point to writes that were discarded"},
	{"a wrong read that fits the state at the start of the window", "kv", bounded, func(l *eventLog) {
		l.repeat(manyOps, func(i int) { l.put("k", i, i) })
		l.add(`"f":"delete","key":"k"`, `"hints":{"index":%d}`, manyOps+1)
		l.add(`"f":"get","key":"k"`, `"out":null,"hints":{"applied":2}`)
	}, spec.Consistent, spec.Unknown, "its hints point to writes that were discarded"},
	{"an index that starts again", "kv", bounded, func(l *eventLog) {
		l.repeat(manyOps, func(i int) {
			index := 1 + (i-1)%(manyOps-5)
			l.put("k", i, index)
			l.get("k", i, index)
		})
	}, spec.Consistent, spec.Consistent, "oracle applied-index fits the hint names, but line"},
	{"a stale read whose oracle is refuted much later", "kv", bounded, func(l *eventLog) {
		l.load()
		l.get("k", 0, manyOps-100)
		l.repeat(manyOps, func(i int) { l.put("k", i%2, manyOps+i) })
		l.put("k", 1, 1)
	}, spec.Consistent, spec.Consistent, "contradicts it"},
	{"a stale read, and a contradiction on another key", "kv", bounded, func(l *eventLog) {
		l.put("other", 1, 9)
		l.put("other", 2, 8)
		l.load()
		l.get("k", 0, manyOps-100)
	}, spec.Violation, spec.Violation, "not used on key other"},
	{"a contradiction in the discarded load phase", "kv", bounded, func(l *eventLog) {
		l.put("k", 1, 9)
		l.load()
		l.get("k", 0, manyOps-100)
	}, spec.Consistent, spec.Consistent, "contradicts it"},
	{"a stale read whose oracle two other keys contradict", "kv", bounded, func(l *eventLog) {
		l.load()
		l.get("k", 0, manyOps-100)
		l.repeat(4, func(i int) { l.put(fmt.Sprint("other", i%2), i, 10-i) })
	}, spec.Unknown, spec.Unknown, "contradicts it on 2 keys"},
	{"hints that start late", "kv", bounded, func(l *eventLog) {
		l.repeat(manyOps, func(i int) { l.add(`"f":"put","key":"k","in":%d`, "", i%2) })
		l.load()
		l.get("k", 0, manyOps-100)
	}, spec.Violation, spec.Violation, "stale read"},
	{"ambiguous reads before the hints start", "kv", bounded, func(l *eventLog) {
		l.repeat(manyOps/2, func(i int) {
			l.add(`"f":"put","key":"k","in":%d`, "", i%2)
			l.add(`"f":"get","key":"k"`, `"out":%d`, i%2)
		})
		l.repeat(manyOps, func(i int) { l.put("k", 10+i, i) })
	}, spec.Consistent, spec.Consistent, "may have missed stale reads"},
	{"ambiguous reads in a discarded window", "kv", bounded, func(l *eventLog) {
		l.repeat(10, func(i int) { l.put("k", i%2, i) })
		l.add(`"f":"get","key":"k"`, `"out":0`)
		l.repeat(manyOps, func(i int) { l.put("k", 10+i, 10+i) })
		l.get("k", 10+manyOps, 10+manyOps)
	}, spec.Consistent, spec.Consistent, "at least 1 read matches several writes"},
	{"hints that call for another oracle", "kv", bounded, func(l *eventLog) {
		l.repeat(manyOps, func(i int) { l.add(`"f":"put","key":"k","in":%d`, `"hints":{"term":1,"index":%d}`, i%2, i) })
		l.get("k", 0, manyOps)
	}, spec.Consistent, spec.Unknown, "the latest hints call for oracle applied-index"},
	{"a nested hint that the plain name replaces", "kv", named, func(l *eventLog) {
		l.repeat(manyOps, func(i int) { l.add(`"f":"put","key":"k","in":%d`, `"hints":{"log":{"index":%d}}`, i, i) })
		l.put("k", 0, 1)
		l.get("k", 0, 1)
	}, spec.Consistent, spec.Unknown, "which hints the oracle reads"},
}

var lateSpanningOperations = []lateChange{
	{"a listing", "kv", pipeline.Options{}, func(l *eventLog) {
		l.fill()
		l.add(`"f":"list","in":{}`, `"out":[["a",%d],["b",%d],["cold",300]]`, manyOps, manyOps-1)
	}, spec.Consistent, spec.Consistent, "3 keys"},
	{"a listing that lacks a key of long ago", "kv", pipeline.Options{}, func(l *eventLog) {
		l.fill()
		l.add(`"f":"list","in":{}`, `"out":[["a",%d],["b",%d]]`, manyOps, manyOps-1)
	}, spec.Violation, spec.Violation, "cold"},
	{"a clear", "kv", pipeline.Options{}, func(l *eventLog) {
		l.fill()
		l.add(`"f":"clear"`, "")
		l.fill()
	}, spec.Consistent, spec.Consistent, ""},
	{"a clear that leaves a key", "kv", pipeline.Options{}, func(l *eventLog) {
		l.fill()
		l.add(`"f":"clear"`, "")
		l.add(`"f":"get","key":"a"`, `"out":%d`, manyOps)
	}, spec.Violation, spec.Violation, "clear"},
	{"a scan", "kv", pipeline.Options{}, func(l *eventLog) {
		l.load()
		l.add(`"f":"scan","in":{}`, `"out":[["k",0]]`)
	}, spec.Consistent, spec.Consistent, ""},
	{"a stale scan", "kv", pipeline.Options{}, func(l *eventLog) {
		l.load()
		l.add(`"f":"scan","in":{}`, `"out":[["k",1]]`)
	}, spec.Violation, spec.Violation, "scan"},
	{"a scan of a key that only its state stands for", "kv", pipeline.Options{}, func(l *eventLog) {
		l.fill()
		l.add(`"f":"scan","in":{}`, `"out":[["a",%d],["b",%d],["cold",300]]`, manyOps, manyOps-1)
	}, spec.Consistent, spec.Unknown, "an operation that spans keys"},
}

var lateLists = []lateChange{
	{"elements that are lists", "queue", pipeline.Options{}, func(l *eventLog) {
		l.pass("[0,%d]")
	}, spec.Consistent, spec.Consistent, ""},
	{"a list that overtakes another", "queue", pipeline.Options{}, func(l *eventLog) {
		l.add(`"f":"enqueue","key":"cold","in":[1,1]`, "")
		l.add(`"f":"enqueue","key":"cold","in":[1,2]`, "")
		l.repeat(manyOps, func(int) { l.add(`"f":"peek","key":"cold"`, `"out":[1,1]`) })
		l.add(`"f":"dequeue","key":"cold"`, `"out":[1,2]`)
	}, spec.Violation, spec.Violation, "[1,2]"},
	{"a list that comes again, or is a batch", "queue", pipeline.Options{}, func(l *eventLog) {
		l.add(`"f":"enqueue","in":[0,0]`, "") // which is kept as a sample
		l.add(`"f":"dequeue"`, `"out":[0,0]`)
		l.add(`"f":"enqueue","in":[%d,%d]`, "", manyOps-4, manyOps-3)
		l.add(`"f":"dequeue"`, `"out":[%d,%d]`, manyOps-4, manyOps-3)
		l.pass("%d")
		l.add(`"f":"dequeue"`, `"out":[%d,%d]`, manyOps-4, manyOps-3)
	}, spec.Violation, spec.Unknown, "together with others that were discarded"},
	{"a batch", "unordered-queue", pipeline.Options{}, func(l *eventLog) {
		l.pass("%d")
		l.add(`"f":"dequeue"`, `"out":[%d,%d]`, manyOps-4, manyOps-3)
	}, spec.Consistent, spec.Consistent, ""},
	{"a batch out of order", "queue", pipeline.Options{}, func(l *eventLog) {
		l.pass("[0,%d]")
		l.add(`"f":"dequeue"`, `"out":[[0,%d],[0,%d]]`, manyOps-3, manyOps-4)
	}, spec.Violation, spec.Violation, "dequeue"},
	{"a batch that shows what an earlier timeout may have taken", "queue", pipeline.Options{}, func(l *eventLog) {
		l.pass("%d")
		l.add(`"f":"dequeue","process":1`, `"outcome":"info"`)
		l.repeat(manyOps/4, func(int) { l.add(`"f":"peek"`, `"out":%d`, manyOps-1) })
		l.add(`"f":"dequeue"`, `"out":[%d,%d]`, manyOps-1, manyOps)
	}, spec.Consistent, spec.Consistent, ""},
	{"a batch that a discarded timeout may have taken too", "queue", pipeline.Options{}, func(l *eventLog) {
		l.repeat(3, func(i int) { l.add(`"f":"enqueue","in":%d`, "", i) })
		l.add(`"f":"dequeue","process":1`, `"outcome":"info"`)
		l.add(`"f":"dequeue"`, `"out":2`)
		l.repeat(manyOps, func(int) { l.add(`"f":"peek"`, `"out":3`) })
		l.add(`"f":"dequeue"`, `"out":[4]`)
	}, spec.Violation, spec.Unknown, "only discarded operations could explain"},
}

var lateResults = []lateChange{
	{"a dequeue that first answers -1", "queue", pipeline.Options{}, func(l *eventLog) {
		l.pass("%d")
		l.repeat(5, func(i int) { l.add(`"f":"dequeue"`, `"out":%d`, manyOps-5+i) })
		l.add(`"f":"dequeue"`, `"out":-1`)
	}, spec.Unknown, spec.Unknown, "--answer dequeue:-1=null"},
	{"a lock whose owners get names", "owner-mutex", pipeline.Options{}, func(l *eventLog) {
		l.repeat(manyOps, func(i int) { l.add(`"f":%q`, "", []string{"release", "acquire"}[i%2]) })
		l.add(`"f":"acquire","in":{"owner":"a"}`, "")
	}, spec.Consistent, spec.Unknown, "together with others that were discarded"},
	{"an acquire that is refused for the first time", "mutex", pipeline.Options{}, func(l *eventLog) {
		l.repeat(manyOps+1, func(i int) { l.add(`"f":%q`, `"out":true`, []string{"release", "acquire"}[i%2]) })
		l.add(`"f":"acquire","process":1`, `"out":null`)
	}, spec.Consistent, spec.Consistent, ""},
	{"a delete that first answers false", "kv", pipeline.Options{}, func(l *eventLog) {
		l.repeat(manyOps, func(int) { l.add(`"f":"delete","key":"k"`, `"out":true`) })
		l.add(`"f":"delete","key":"k"`, `"out":false`)
	}, spec.Violation, spec.Unknown, "change the meaning of earlier ones"},
	{"a null that is a refusal by results of long ago", "kv", pipeline.Options{}, func(l *eventLog) {
		l.add(`"f":"put-if-absent","key":"k","in":0`, `"out":true`)
		l.load()
		l.add(`"f":"put-if-absent","key":"k","in":7`, `"out":null`)
	}, spec.Consistent, spec.Consistent, ""},
	{"a version that skips one", "versioned-kv", pipeline.Options{}, func(l *eventLog) {
		l.repeat(manyOps, func(i int) { l.add(`"f":"put","key":"k","in":[7,%d]`, `"out":%d`, i-1, i) })
		l.add(`"f":"put","key":"k","in":[7,%d]`, `"out":%d`, manyOps, manyOps+2)
	}, spec.Violation, spec.Violation, ""},
	{"a log that loses an entry", "log", pipeline.Options{}, func(l *eventLog) {
		l.repeat(manyOps, func(i int) { l.add(`"f":"append","in":%d`, `"out":%d`, i, i-1) })
		l.add(`"f":"get","in":5`, `"out":null`)
	}, spec.Violation, spec.Violation, ""},
}

func TestLateChanges(t *testing.T) {
	effort.Slow(t)
	for _, c := range slices.Concat(lateHints, lateSpanningOperations, lateLists, lateResults) {
		t.Run(c.name, func(t *testing.T) {
			l := newEventLog(c.model)
			c.write(l)
			if r := checkFinished(t, c.options, l.String()); r.Kind != c.finished {
				t.Errorf("finished: want %v, got %s", c.finished, pipeline.Explain(&r.Report))
			}
			r := followPipes(t, smallWindows, c.options, Options{Punctual: true}, l.String())
			if text := pipeline.Explain(&r.Report); r.Kind != c.stream || !strings.Contains(text, c.says) || !r.discarded {
				t.Errorf("stream: want %v with %q, got %s\ndiscarded: %v", c.stream, c.says, text, r.discarded)
			}
		})
	}
}

// What was discarded only lately can be read again in the new way.
func TestRecentLinesAreReadAnew(t *testing.T) {
	l := newEventLog("owner-mutex")
	l.repeat(600, func(i int) { l.add(`"f":%q`, "", []string{"release", "acquire"}[i%2]) })
	l.add(`"f":"acquire","in":{"owner":"a"}`, "")
	if r := followPipes(t, smallWindows, pipeline.Options{}, Options{}, l.String()); r.Kind != spec.Consistent {
		t.Error(pipeline.Explain(&r.Report))
	}
}

// A violation that shows without hints need not wait for the guess.
func TestOnlyViolationsThatNeedTheGuessWait(t *testing.T) {
	effort.Slow(t)
	for _, uniqueValues := range []bool{true, false} {
		l := newEventLog("kv")
		value := func(i int) int { return map[bool]int{true: i, false: i % 2}[uniqueValues] }
		l.repeat(manyOps, func(i int) { l.put("k", value(i), i) })
		l.get("k", value(manyOps-100), manyOps-100)
		l.repeat(manyOps, func(i int) { l.put("k", value(manyOps+i), manyOps+i) })
		r := followPipes(t, smallWindows, pipeline.Options{MaxStaleness: "20ms"}, Options{Punctual: true}, l.String())
		if stoppedEarly := r.Report.Stream.OK < int64(l.ops); r.Kind != spec.Violation || stoppedEarly != uniqueValues {
			t.Errorf("unique values %v, stopped early %v: %s", uniqueValues, stoppedEarly, pipeline.Explain(&r.Report))
		}
	}
}

// A violation that was reported is the result, whatever comes later.
func TestKeepGoingEndsInTheViolation(t *testing.T) {
	for _, model := range []string{"rw-mutex", "owner-mutex"} {
		for _, end := range []string{"", "junk\n", `{"event":"invoke","id":-1,"process":7,"f":"lock","in":{"owner":"a"},"time":9000000000}` + "\n"} {
			l := newEventLog(model)
			l.add(`"f":"lock"`, "")
			l.repeat(601, func(i int) { l.add(`"f":%q,"process":1`, "", []string{"unlock", "lock"}[i%2]) })
			reported := 0
			how := Options{KeepGoing: true, Punctual: true, Violation: func(_ *pipeline.Result, certain bool) {
				if certain {
					reported++
				}
			}}
			r := followPipes(t, smallWindows, pipeline.Options{}, how, l.String()+end)
			if r.Kind != spec.Violation || r.Report.Err != nil || reported != 1 {
				t.Errorf("%s, then %q: %d reported: %s", model, end, reported, pipeline.Explain(&r.Report))
			}
		}
	}
}

// busyAndQuiet returns the logs of two nodes. The quiet one reads, near the end, what the busy one has
// just written. With stale, it reads the value before.
func busyAndQuiet(stale bool) (busy, quiet string) {
	logs := [2]*eventLog{newEventLog("kv"), newEventLog("kv")}
	for i := range 2 * manyOps {
		l := logs[0]
		if i%100 == 99 {
			l = logs[1]
		}
		switch l.ops = i; {
		case i%100 < 99:
			l.add(`"f":"put","key":"k","in":%d`, "", i)
		case stale && i == 2*manyOps-101:
			l.add(`"f":"get","key":"k","process":1`, `"out":%d`, i-2)
		default:
			l.add(`"f":"get","key":"k","process":1`, `"out":%d`, i-1)
		}
	}
	return logs[0].String(), logs[1].String()
}

// stretched multiplies the times of a history by a power of ten, by appending zeros.
func stretched(text, zeros string) string {
	return regexp.MustCompile(`"time":[1-9]\d*`).ReplaceAllString(text, "${0}"+zeros)
}

// One piece of the quiet log reaches to the end of the run. The busy log is then unread, not late.
func TestUnreadLinesAreNotLate(t *testing.T) {
	for stale, want := range map[bool]spec.Kind{false: spec.Consistent, true: spec.Violation} {
		busy, quiet := busyAndQuiet(stale)
		busy, quiet = stretched(busy, "00"), stretched(quiet, "00") // far longer than a stream waits for a file
		how := Options{PendingExpires: 50 * time.Millisecond, Punctual: true}
		r := followPipes(t, smallWindows, pipeline.Options{}, how, busy, strings.TrimSuffix(quiet, "\n"))
		if r.Kind != want || !r.discarded {
			t.Errorf("stale %v: %s", stale, pipeline.Explain(&r.Report))
		}
	}
}

// The other files wait for a pipe that is empty, but only as long as a line may be late.
func TestSlowPipeIsNotLate(t *testing.T) {
	busy, quiet := busyAndQuiet(false)
	for _, c := range []struct {
		pause time.Duration
		zeros string // appended to each time, to stretch the history from seconds to minutes
		want  spec.Kind
	}{
		{time.Second / 4, "00", spec.Consistent},
		{time.Minute, "00", spec.Violation},
		{time.Minute, "", spec.Consistent}, // behind by more than the limit, but by less than a minute
	} {
		pause := c.pause
		lines := slices.Collect(strings.Lines(stretched(busy, c.zeros)))
		quiet := stretched(quiet, c.zeros)
		synctest.Test(t, func(t *testing.T) {
			reader, writer := io.Pipe()
			go func() {
				io.WriteString(writer, strings.Join(lines[:1001], ""))
				time.Sleep(pause)
				io.WriteString(writer, strings.Join(lines[1001:], ""))
				writer.Close()
			}()
			slow, err := openTail("-", reader)
			tails := []*tail{slow, closedPipe("quiet", quiet, defaultPieceSize)}
			first, err1 := tails[0].firstLine(t.Context())
			second, err2 := tails[1].firstLine(t.Context())
			f := &follower{Options: Options{PendingExpires: time.Second, Punctual: true}, noticesGiven: map[string]bool{}}
			s, err3 := newStream(t.Context(), f, "h", tails, []string{first, second})
			if err := errors.Join(err, err1, err2, err3); err != nil {
				t.Fatal(err)
			}
			r, _ := s.run(t.Context())
			text := pipeline.Explain(&r.Report)
			if r.Kind != c.want || strings.Contains(text, "1m0s behind the others") != (c.want == spec.Violation) {
				t.Errorf("%+v: %s", c, text)
			}
			time.Sleep(pause) // until the writer has ended
		})
	}
}

// A lock's argument that is the name of its client is ignored, also when the files are followed.
func TestClientsKeepTheirNamesAcrossFiles(t *testing.T) {
	logs := [2]*eventLog{newEventLog("owner-mutex"), newEventLog("owner-mutex")}
	for i := range 600 {
		l, client := logs[i/2%2], "ab"[i/2%2]
		l.ops = i
		l.add(`"f":%q,"process":"%c","in":"%[2]c"`, "", []string{"acquire", "release"}[i%2], client)
	}
	if r := followPipes(t, smallWindows, pipeline.Options{}, Options{}, logs[0].String(), logs[1].String()); r.Kind != spec.Consistent {
		t.Error(pipeline.Explain(&r.Report))
	}
}

// A faulty store may fail on every key before the guess is settled. The user gets one explanation
// meanwhile, or all of them with KeepGoing.
func TestOnePossibleViolationIsExplained(t *testing.T) {
	effort.Slow(t)
	keys := []string{"a", "b", "c", "d"}
	l := newEventLog("kv")
	write := func(i int) { l.put(keys[i%4], i/4%2, i) }
	l.repeat(manyOps, write)
	for i := manyOps - 103; i <= manyOps-100; i++ {
		l.get(keys[i%4], i/4%2, i) // stale, but only the hint shows it
	}
	l.repeat(manyOps, func(i int) { write(manyOps + i) })
	for keepGoing, want := range map[bool]int{false: 1, true: len(keys)} {
		possible := 0
		how := Options{Punctual: true, KeepGoing: keepGoing, Violation: func(_ *pipeline.Result, certain bool) {
			if !certain {
				possible++
			}
		}}
		r := followPipes(t, smallWindows, pipeline.Options{MaxStaleness: "20ms"}, how, l.String())
		if r.Kind != spec.Violation || possible != want {
			t.Errorf("keep going %v: %d possible violations, want %d: %s", keepGoing, possible, want, pipeline.Explain(&r.Report))
		}
	}
}
