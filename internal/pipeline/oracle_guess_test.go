package pipeline_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"pinyon"
	"pinyon/internal/testkit/effort"
)

// historyWithCounters returns a linearizable history of a key-value store. Every operation carries
// its client's request counter under the given hint name, which an oracle takes for a position.
func historyWithCounters(random *rand.Rand, hint string, keys int) string {
	const clients, rounds, millisecond = 3, 40, 1_000_000
	var text strings.Builder
	text.WriteString(`{"pinyon":"history","version":1,"model":"kv"}` + "\n")
	values := map[int]string{}
	var counters [clients]int
	for round := range rounds {
		// The operations of a round overlap, and take effect in a random order.
		for _, client := range random.Perm(clients) {
			key := random.IntN(keys)
			counters[client] += 1 + random.IntN(2)
			operation := `"f":"get","out":null`
			if random.IntN(2) == 0 {
				values[key] = fmt.Sprint(random.IntN(2))
				operation = `"f":"put","in":` + values[key]
			} else if value, written := values[key]; written {
				operation = `"f":"get","out":` + value
			}
			start := round * 10 * millisecond
			fmt.Fprintf(&text, `{"process":%d,"key":%d,%s,"invoke":%d,"return":%d,"outcome":"ok","hints":{%q:%d}}`+"\n",
				client, key, operation, start, start+millisecond, hint, counters[client])
		}
	}
	return text.String()
}

// No read of a linearizable history is stale, so a hint that only has the name of a position must
// not make the history fail. Pinyon may ask what the hint means, but only now and then.
func TestRequestCountersFailNoLinearizableHistory(t *testing.T) {
	effort.Slow(t)
	random := rand.New(rand.NewPCG(1, 2))
	checks, asked, warned := 0, 0, 0
	for _, hint := range []string{"sequence", "version", "revision", "zxid", "lsn", "index"} {
		for _, keys := range []int{1, 2, 3, 5, 8, 20, 50} {
			for range 10 {
				text := historyWithCounters(random, hint, keys)
				result, err := checkFileAllowing(t.Context(), "-", pinyon.Options{Stdin: strings.NewReader(text), MaxStaleness: "1ms"})
				checks++
				switch {
				case errors.Is(err, pinyon.ErrOptions):
					asked++
				case err != nil || result.Kind != pinyon.Consistent:
					t.Fatalf("hint %s: %s\n%s", hint, result, text)
				case len(result.Report.Verdict.Warnings()) > 0:
					warned++
				}
			}
		}
	}
	if asked > checks/10 || warned < checks/2 {
		t.Errorf("of %d checks, %d asked what the hint means and %d warned; want a few, and most", checks, asked, warned)
	}
}

// The beginning of this history fits a key-value store too, but its last read returns a set.
func TestInferredModelAcceptsTheWholeHistory(t *testing.T) {
	for _, size := range []int{1999, 2000, 2500} {
		var text strings.Builder
		text.WriteString(`{"pinyon":"history","version":1}` + "\n")
		var elements []string
		for i := range size {
			fmt.Fprintf(&text, `{"process":0,"f":"put","in":%d,"invoke":%d,"return":%d,"outcome":"ok"}`+"\n", i, 2*i, 2*i+1)
			elements = append(elements, fmt.Sprint(i))
		}
		fmt.Fprintf(&text, `{"process":0,"f":"read","out":[%s],"invoke":%d,"return":%[2]d,"outcome":"ok"}`+"\n", strings.Join(elements, ","), 2*size)
		result, err := pinyon.CheckFile(t.Context(), "-", pinyon.Options{Stdin: strings.NewReader(text.String())})
		if err != nil || result.Kind != pinyon.Consistent || !strings.HasPrefix(result.Report.Verdict.Model, "set") {
			t.Errorf("%d elements: want a pass with a model of sets, got %s", size, result)
		}
	}
}
