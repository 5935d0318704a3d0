package importers

import (
	"strings"
	"testing"

	"pinyon/engine/history/importers/internal/ingest"
	"pinyon/internal/testkit/compare"
)

// The wanted errors leave out the words of package jsontext, which may change.
func TestMalformedJSONIsLocated(t *testing.T) {
	const event = `{"type":"invoke","f":"read","process":0}`
	const advice = "; correct it here, or in the program that wrote it"
	for _, c := range []struct{ text, start, end string }{
		{event + "\n" + `{"a" 1}`, "-:2:6: malformed JSON: ", advice},
		{event + "\n" + `{"a":[1,NaN]}`, "-:2:9: malformed JSON: ", advice},
		{event + "\n" + `{"a":1` + "\n" + event, "-:3:1: malformed JSON: ", advice},
		{event + "\n" + `{"a":"x`, "-:2:1: unclosed object", "complete the object or remove it"},
		{event + "\n" + `{"a":1,"\u0061":2}`, `-:2:8: duplicate field "a"`, "remove or rename one of the two"},
		{event + "\n" + `{"a":{"b":1,"b":2}}`, `-:2:13: duplicate field "b"`, "remove or rename one of the two"},
		{event + "\n" + `{"a":{"$kw":1}}`, "-:2:7: ", `malformed special value "$kw"`},
		{event + "\n" + `{"value":[{"$kw":1}]}`, "-:2:12: ", `malformed special value "$kw"`},
		{event + ",\n" + event, "-:1:41: ", "expected a JSON object"},
		{"[" + event + ",\n 7]", "-:2:2: ", "expected a JSON object"},
		{"[" + event + "\n", "-:2:1: ", "expected ',' or ']' in the list of operations"},
		{"[" + event + "]\n" + event, "-:2:1: ", "unexpected text after the end of the history"},
		// A crash can leave zeros in a file. They are not its end.
		{strings.Repeat(" ", ingest.SniffedBytes) + event + "\n\x00" + event, "-:2:1: ", "expected a JSON object"},
	} {
		_, _, err := load(c.text, Options{Format: "elle-json"})
		if err == nil || !strings.HasPrefix(err.Error(), c.start) || !strings.HasSuffix(err.Error(), c.end) {
			t.Errorf("%q: got %v; want %s...%s", strings.TrimSpace(c.text), err, c.start, c.end)
		}
	}
}

// The decoder starts anew after each line of text, and must still count from the start of the file.
func TestJSONAfterALineOfText(t *testing.T) {
	const log = "started\n" + `{"\u006fp":"write","v":1,"s":2,"e":3}` + "\ntrue, so far\n"
	options := Options{Map: "f=op,in=v,out=v,invoke=s,return=e,skip="}
	if h, report, err := load(log, options); err != nil || !strings.Contains(compare.Show(h), "write(1) ok @2..3") || report.Skipped != 2 {
		t.Errorf("got %+v, %v; want one write and two skipped lines", report, err)
	}
	_, _, err := load(log+`{"v":1,"v":2}`, options)
	if want := `-:4:8: duplicate field "v"`; err == nil || !strings.HasPrefix(err.Error(), want) {
		t.Errorf("got %v; want %s", err, want)
	}
}
