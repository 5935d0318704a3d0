package laws

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"

	"pinyon"
	"pinyon/engine/history"
	"pinyon/internal/testkit/effort"
)

// lateReads is a history without concurrency. Two clients write 1, 2, 3 and so on, and read any value written so far.
type lateReads struct {
	text                         string
	wentBackward, missedOwnWrite bool
}

func newLateReads(rng *rand.Rand) lateReads {
	const line = `{"process":%d,"f":%q,%q:%d,"invoke":%[5]d0,"return":%[5]d5,"outcome":"ok"}` + "\n"
	h := lateReads{text: `{"pinyon":"history","version":1,"model":"register"}` + "\n"}
	var lastRead, lastWritten [2]int
	latest := 0
	for step := 1; step <= 7; step++ {
		client := rng.IntN(2)
		if latest < 2 || rng.IntN(5) == 0 {
			latest++
			lastWritten[client] = latest
			h.text += fmt.Sprintf(line, client, "write", "in", latest, step)
			continue
		}
		value := 1 + rng.IntN(latest)
		h.wentBackward = h.wentBackward || value < lastRead[client]
		h.missedOwnWrite = h.missedOwnWrite || value < lastWritten[client]
		lastRead[client] = value
		h.text += fmt.Sprintf(line, client, "read", "out", value, step)
	}
	return h
}

// A level may allow the writes in another order than real time. An explanation must still name what the store did.
func TestSentencesAboutSessionsAreTrue(t *testing.T) {
	effort.Slow(t)
	caughtUp := regexp.MustCompile(`"read = (\d)"[^"]*, yet .* older value. Later, "read = (\d)".* saw "write (\d)"`)
	levels := []string{"read-your-writes", "monotonic-reads", "session", "pram", "causal", "sequential"}
	rng := rand.New(rand.NewPCG(1, 1))
	tested := map[string]bool{}
	for i := range 600 {
		h := newLateReads(rng)
		raw, err := history.ReadNative("h.jsonl", strings.NewReader(h.text))
		if err != nil {
			t.Fatal(err)
		}
		r, err := pinyon.CheckRaw(t.Context(), raw, pinyon.Options{Level: levels[i%len(levels)]})
		if err != nil {
			t.Fatal(err)
		}
		told := r.String()
		values := caughtUp.FindStringSubmatch(told)
		for words, isTrue := range map[string]bool{
			"reads went backward":   h.wentBackward,
			"missed its own write":  h.missedOwnWrite,
			"had not been replaced": values != nil && values[1] < values[2] && values[2] == values[3],
		} {
			if !strings.Contains(told, words) {
				continue
			}
			tested[words] = true
			if !isTrue {
				t.Fatalf("untrue: %s\n%s\n%s", words, told, h.text)
			}
		}
	}
	if len(tested) < 3 {
		t.Errorf("only %v were said; has the wording changed?", tested)
	}
}
