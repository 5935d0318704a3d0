package laws

// This file compares the models of caches with a reference that tries every choice.

import (
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"pinyon"
	"pinyon/engine/history"
	"pinyon/internal/testkit/effort"
)

var cacheHistories = flag.Int("cache.n", 400, "random histories of caches")

// plainCache is one thing that a cache of one key may be: its entry, and the puts that
// are on their way. A value is the step of its put; 0 is none.
type plainCache struct {
	held    int
	waiting uint // a bit for each value
	doomed  uint // the values that a delete has followed
}

// drift returns all that the caches can become by themselves.
func drift(from []plainCache) []plainCache {
	for i := 0; i < len(from); i++ {
		c := from[i]
		next := []plainCache{{0, c.waiting, c.doomed}}
		for v := range 16 {
			if c.waiting>>v&1 == 1 {
				next = append(next, plainCache{v, c.waiting &^ (1 << v), c.doomed})
			}
		}
		for _, n := range next {
			if !slices.Contains(from, n) {
				from = append(from, n)
			}
		}
	}
	return from
}

// after returns what c may be after the operation f at a step; got is the result of a get.
func (c plainCache) after(model, f string, step, got int) []plainCache {
	switch late := strings.Contains(model, "late"); {
	case f == "get" && (c.held != got || got != 0 && strings.Contains(model, "ttl") && step-got > 3):
		return nil
	case f == "put" && late:
		c.waiting |= 1 << step
	case f == "put" && strings.Contains(model, "dropped"):
		return []plainCache{c, {held: step}}
	case f == "put":
		c.held = step
	case f == "delete":
		c.held, c.doomed = 0, c.waiting
	case f == "wait" && c.doomed>>c.held&1 == 1:
		return []plainCache{{}}
	case f == "wait":
		return []plainCache{{held: c.held}}
	}
	return []plainCache{c}
}

func checkNative(t *testing.T, text, model string) *pinyon.Result {
	t.Helper()
	r, err := pinyon.CheckFile(context.Background(), "-", pinyon.Options{Stdin: strings.NewReader(text), Format: "native", Model: model})
	if err != nil {
		t.Fatalf("%v\n%s", err, text)
	}
	return r
}

// sequential writes operations of one client, 10 ms apart, from rows of f, key, input and output.
func sequential(rows ...[4]any) string {
	text := `{"pinyon":"history","version":1}` + "\n"
	for i, r := range rows {
		text += fmt.Sprintf(`{"process":0,"invoke":%d,"return":%d,"outcome":"ok","f":%q`, (i+1)*10e6, (i+1)*10e6+1, r[0])
		for k, name := range []string{"key", "in", "out"} {
			if r[k+1] != nil {
				text += fmt.Sprintf(",%q:%v", name, r[k+1])
			}
		}
		text += "}\n"
	}
	return text
}

// The model delays every choice until a result needs it. The reference makes them all.
func TestCacheAgreesWithEveryChoice(t *testing.T) {
	effort.Slow(t)
	names, violations := []string{"cache", "cache:dropped", "cache:late", "cache:ttl=35ms", "cache:ttl=35ms:late"}, 0
	for seed := range *cacheHistories {
		r, model := rand.New(rand.NewPCG(uint64(seed), 3)), names[seed%len(names)]
		possible, values := []plainCache{{}}, []int{0}
		var rows [][4]any
		for step := 1; step <= 12 && len(possible) > 0; step++ {
			f, got := []string{"get", "get", "get", "put", "put", "delete", "wait"}[r.IntN(7)], values[max(0, len(values)-1-r.IntN(4))]
			if possible = drift(possible); r.IntN(2) == 0 {
				got = possible[r.IntN(len(possible))].held
			}
			row := [4]any{f, 1}
			switch f {
			case "get":
				row[3] = map[bool]history.Value{true: history.Null, false: history.Int(int64(got))}[got == 0].Text()
			case "put":
				row[2], values = step, append(values, step)
			case "wait":
				row[1] = nil
			}
			var next []plainCache
			for _, c := range possible {
				next = append(next, c.after(model, f, step, got)...)
			}
			possible, rows = next, append(rows, row)
		}
		got := checkNative(t, sequential(rows...), model)
		if got.Kind == pinyon.Unknown || got.Kind == pinyon.Violation != (len(possible) == 0) {
			t.Fatalf("seed %d: %s can be in %d states, but %v\n%s", seed, model, len(possible), got, sequential(rows...))
		}
		if got.Kind == pinyon.Violation {
			violations++
		}
	}
	if n := *cacheHistories; violations < n/5 || violations > n*4/5 {
		t.Errorf("%d of %d histories are violations", violations, n)
	}
}

func TestVariantsAreNamedInFull(t *testing.T) {
	for name, want := range map[string]string{
		"cache:slow": "expected cache or cache:dropped or cache:late or cache:ttl=5s or cache:hits or " +
			"cache:stale",
		"cache:late:dropped": "expected cache:late or cache:late:ttl=5s or cache:late:hits or cache:late:stale",
		"cache:ttl=5":        "expected a positive value, as in cache:ttl=5s",
		"queue:capacity=0":   "expected a positive value, as in queue:capacity=8",
		"kv:ttl=5s":          "expected kv",
	} {
		if _, err := (pinyon.Options{Model: name}).Resolve(nil); err == nil || !strings.HasSuffix(err.Error(), want) {
			t.Errorf("%s: %v", name, err)
		}
	}
}
