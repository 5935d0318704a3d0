package follow

import (
	"strings"
	"testing"

	"pinyon/engine/spec"
	"pinyon/internal/pipeline"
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
