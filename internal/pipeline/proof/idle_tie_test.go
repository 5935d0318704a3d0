package proof_test

import (
	"testing"

	"pinyon"
	"pinyon/engine/verify"
)

// A delete that needs no number lies between the two writes with index 2, so the second of them changes nothing.
func TestUnnumberedWriteBetweenWritesOfOneNumber(t *testing.T) {
	const oracle = "oracle: log\nversion: 1\nfields: {index: int}\norder_by: index\nties: write_before_read\n" +
		"deletes: continue\nidle_writes: same\npositions: own\n"
	const tie = `{"pinyon":"history","version":1}
{"process":0,"key":"k","f":"put","in":3,"invoke":1,"return":2,"outcome":"ok","hints":{"index":2}}
{"process":0,"key":"k","f":"delete","invoke":5,"return":6,"outcome":"ok","hints":{"index":2}}
{"process":0,"key":"k","f":"get","invoke":7,"return":8,"outcome":"ok","out":null,"hints":{"index":2}}
`
	for times, want := range map[string]pinyon.Kind{
		`"invoke":3,"outcome":"info"`:           pinyon.Consistent,
		`"invoke":3,"return":4,"outcome":"ok"`:  pinyon.Consistent,
		`"invoke":9,"outcome":"info"`:           pinyon.Violation,
		`"invoke":9,"return":10,"outcome":"ok"`: pinyon.Violation,
	} {
		f := &logFiles{dir: t.TempDir()}
		f.path = writeFile(t, f.dir, "history.jsonl", tie+`{"process":1,"key":"k","f":"delete",`+times+"}\n")
		f.options = pinyon.Options{Model: "kv", Oracles: []string{writeFile(t, f.dir, "log.yaml", oracle)}}
		result := f.check(t)
		isRefuted := f.verify(t, bareClaim(t, result)).Answer == verify.Accepted
		if result.Kind != want || isRefuted != (want == pinyon.Violation) {
			t.Errorf("%s: the verifier accepts a violation: %v\n%s", times, isRefuted, result)
		}
	}
}
