package online

import (
	"os"
	"path/filepath"
	"testing"
)

// A write is seen long after the limit. That is a violation only once the write has timed out.
func TestOnlyTimeoutsExpire(t *testing.T) {
	const inFlight = `{"pinyon":"history","version":1,"model":"register","pending_expires":5}
{"event":"invoke","id":0,"process":0,"f":"write","in":1,"time":0}
{"event":"invoke","id":1,"process":1,"f":"write","in":2,"time":10}
{"event":"complete","id":1,"outcome":"ok","time":20}
{"event":"invoke","id":2,"process":1,"f":"read","time":30}
{"event":"complete","id":2,"outcome":"ok","out":1,"time":40}
`
	const timeout = `{"event":"complete","id":0,"outcome":"info","time":50}` + "\n"
	for text, want := range map[string]int64{inFlight: 0, inFlight + timeout: 3} {
		path := filepath.Join(t.TempDir(), "history.jsonl")
		if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
		if ops, seconds, err := FirstImpossible(t.Context(), path); ops != want || seconds > 1 || err != nil {
			t.Errorf("got a violation after %d operations and %v s (%v), want %d", ops, seconds, err, want)
		}
	}
}
