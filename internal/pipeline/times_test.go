package pipeline_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"pinyon"
	"pinyon/engine/history"
	"pinyon/models"
)

// A wall clock gives Unix times and may step back. The read overlaps its client's
// write by 40 ns, and must still see it.
func TestWallClockInGo(t *testing.T) {
	now := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC).UnixNano()
	for read := range int64(2) {
		h := &history.Of[models.RegisterIn, history.Value]{Ops: []history.Op[models.RegisterIn, history.Value]{
			{F: "write", In: models.Write(history.Int(1)), Invoke: now, Return: now + 1000},
			{F: "read", In: models.Read(), Out: history.Int(read), Invoke: now + 960, Return: now + 2000},
		}}
		r, err := checkAllowing(t.Context(), h, models.Register(history.Int(0)), pinyon.Options{ClockError: new(50 * time.Nanosecond)})
		if err != nil || (r.Kind == pinyon.Violation) != (read == 0) {
			t.Errorf("read of %d: %v, %v", read, r, err)
		}
	}
}

// The write committed before the read returned, so the rule orders nothing.
// Compared with a rebased time, it would put the read first.
func TestRulesSeeRecordedTimes(t *testing.T) {
	oracle := filepath.Join(t.TempDir(), "commit.yaml")
	if err := os.WriteFile(oracle, []byte("oracle: commit\nversion: 1\nfields: {ts: int}\nhard: ['a.f == \"read\" && a.return < b.ts']\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	const text = `{"pinyon":"history","version":1,"model":"register"}
{"process":0,"f":"write","in":1,"invoke":1770000000000000010,"return":1770000000000000050,"outcome":"ok","hints":{"ts":1770000000000000030}}
{"process":1,"f":"read","out":1,"invoke":1770000000000000020,"return":1770000000000000040,"outcome":"ok"}`
	r, err := checkFileAllowing(t.Context(), "-", pinyon.Options{Stdin: strings.NewReader(text), Oracles: []string{oracle}})
	if err != nil || r.Kind != pinyon.Consistent {
		t.Errorf("%v, %v", r, err)
	}
}
