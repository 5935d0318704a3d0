package follow

import (
	"fmt"
	"strings"
	"testing"

	"pinyon/engine/spec"
	"pinyon/internal/pipeline"
	"pinyon/internal/testkit/effort"
)

// The store answers false if a compare-and-set succeeds. Key b passes only under that reading. Key a passes under
// both, but has most of the results that suggest it.
func TestAmbiguityOutlastsOtherKeys(t *testing.T) {
	l := newEventLog("kv")
	put := func(i int) { l.add(`"f":"put","key":"a","in":%d`, "", i) }
	l.repeat(1000, put)
	l.add(`"f":"put","key":"b","in":1`, "")
	l.add(`"f":"cas","key":"b","in":[1,2]`, `"out":false`)
	l.repeat(4, func(i int) {
		put(i)
		l.add(`"f":"cas","key":"a","in":[%d,0]`, `"out":true`, i)
	})
	l.add(`"f":"get","key":"b"`, `"out":2`)
	l.repeat(600, put)
	o := quickly
	o.MaxStaleness = "2"

	const question = "the verdict depends on what the result false of cas means"
	if text := pipeline.Explain(&checkFinished(t, o, l.String()).Report); !strings.Contains(text, question) {
		t.Errorf("finished: %s", text)
	}
	stream := followPipes(t, smallWindows, o, Options{}, l.String())
	text := pipeline.Explain(&stream.Report)
	if stream.Kind != spec.Unknown || !strings.Contains(text, "operations, "+question) || strings.Contains(text, `\n`) {
		t.Errorf("stream: %s\n%q", text, stream.notices)
	}

	l.repeat(3000, put)
	o.Engine.MaxMemory = 4 << 20
	stream = followPipes(t, smallWindows, o, Options{}, l.String())
	text = pipeline.Explain(&stream.Report)
	if stream.Kind != spec.Unknown || !strings.Contains(text, "ran out, "+question) {
		t.Errorf("with little memory: %s\n%q", text, stream.notices)
	}
}

// call adds an operation to the log. Its input and its output are JSON, or "" if it has none.
func (l *eventLog) call(f, key, in, out string) {
	fields := fmt.Sprintf(`"f":%q,"key":%q`, f, key)
	if in != "" {
		fields += `,"in":` + in
	}
	if out != "" {
		out = `"out":` + out
	}
	l.add("%s", "%s", fields, out)
}

// loadOtherKey writes another key for so long that everything before it is discarded.
func loadOtherKey(l *eventLog) {
	l.repeat(manyOps, func(i int) { l.call("put", "load", fmt.Sprint(i), "") })
}

// swaps shows that the client answers 1 for a success and 0 for a refusal.
func swaps(l *eventLog) {
	l.call("put", "other", "5", "")
	l.call("cas", "other", "[5,6]", "1")
	l.call("cas", "other", "[7,8]", "0")
	l.call("put", "other", "9", "")
}

func swapOfEpoch(l *eventLog, answer string) {
	l.call("put", "epoch", "11", "")
	l.call("cas", "epoch", "[11,12]", answer)
	loadOtherKey(l)
}

func readEpoch(l *eventLog) { l.call("get", "epoch", "", "12") }

// Each of these histories has some early calls, then enough others for those to be discarded, and then a result that is
// impossible as Pinyon reads the early ones.
var discardedAnswers = []struct {
	name, model, level, answers string
	write                       func(l *eventLog)
	question                    string // the flag that both checks offer, or "" for a violation
}{
	{"an exit status", "kv", "max-staleness:20ms", "", func(l *eventLog) {
		swapOfEpoch(l, "0")
		readEpoch(l)
	}, "cas:0=ok"},
	{"an exit status of a delete", "kv", "bounded-staleness:t=20ms", "", func(l *eventLog) {
		l.call("put", "lease", `"ann"`, "")
		l.call("compare-and-delete", "lease", `"ann"`, "0")
		loadOtherKey(l)
		l.call("get", "lease", "", "null")
	}, "compare-and-delete:0=ok"},
	{"a bound in versions", "kv", "max-staleness:2", "", func(l *eventLog) {
		swapOfEpoch(l, "0")
		readEpoch(l)
	}, "cas:0=ok"},
	{"an answer that fits either way at linearizable", "kv", "", "", func(l *eventLog) {
		l.add(`"f":"put","key":"epoch","in":11,"process":1`, `"outcome":"info"`)
		l.call("cas", "epoch", "[11,12]", "0")
		loadOtherKey(l)
		readEpoch(l)
	}, "cas:0=ok"},
	{"a stated answer", "kv", "max-staleness:20ms", "cas:*=value", func(l *eventLog) {
		swapOfEpoch(l, "0")
		readEpoch(l)
	}, ""},
	{"an answer that leaves nothing to guess", "kv", "max-staleness:20ms", "", func(l *eventLog) {
		swapOfEpoch(l, `"conflict"`)
		readEpoch(l)
	}, ""},
	{"a doubtful answer on another key", "kv", "max-staleness:20ms", "", func(l *eventLog) {
		l.call("put", "idle", "1", "")
		swapOfEpoch(l, "0")
		l.call("get", "idle", "", "12")
	}, ""},
	{"the beginning settles the reading", "kv", "max-staleness:20ms", "", func(l *eventLog) {
		swaps(l)
		swapOfEpoch(l, "0")
		readEpoch(l)
	}, ""},
	{"another key in memory settles the reading", "kv", "max-staleness:20ms", "", func(l *eventLog) {
		swapOfEpoch(l, "0")
		swaps(l)
		l.repeat(300, func(i int) { l.call("put", "other", fmt.Sprint(100+i), "") })
		readEpoch(l)
	}, ""},
	{"a model without an unknown start", "versioned-kv", "", "", func(l *eventLog) {
		l.repeat(manyOps, func(i int) {
			l.call("put", "doc", fmt.Sprintf(`["v",%d]`, i-1), "true")
			l.call("put", "doc", `["v",0]`, "false")
		})
		l.call("get", "doc", "", `["v",7]`)
	}, ""},
}

// The stream must blame the store only if the finished history does, and should whenever it can tell.
func TestDiscardedAnswersMayBeMisread(t *testing.T) {
	effort.Slow(t)
	for _, c := range discardedAnswers {
		t.Run(c.name, func(t *testing.T) {
			l := newEventLog(c.model)
			c.write(l)
			o := pipeline.Options{Level: c.level, Answers: c.answers}
			finished := checkFinished(t, o, l.String())
			stream := followPipes(t, smallWindows, o, Options{Punctual: true}, l.String())
			finishedText := pipeline.Explain(&finished.Report)
			streamText := pipeline.Explain(&stream.Report)
			isRight := finished.Kind == spec.Violation && stream.Kind == spec.Violation
			if c.question != "" {
				isRight = finished.Report.Err != nil && strings.Contains(finishedText, c.question) &&
					stream.Kind == spec.Unknown && strings.Contains(streamText, c.question)
			}
			if !isRight || !stream.discarded {
				t.Errorf("finished: %s\nstream (discarded: %v): %s", finishedText, stream.discarded, streamText)
			}
		})
	}
}
