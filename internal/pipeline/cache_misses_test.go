package pipeline_test

import (
	"bytes"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"pinyon"
	"pinyon/consistency"
	"pinyon/engine/verify"
	"pinyon/internal/testkit/effort"
)

var cacheHistories = flag.Int("cache.n", effort.Cases(12, 300), "the number of random histories of a cache")

// cacheFile writes a history in which each step, such as "0 put x 1" or "1 get x null", follows the one before.
// It leaves out the steps of the process "evictor", unless withEvictor is set.
func cacheFile(t *testing.T, steps []string, withEvictor bool) string {
	text := `{"pinyon":"history","version":1}` + "\n"
	for i, step := range steps {
		words := strings.Fields(step)
		if strings.HasPrefix(words[0], "evictor") && !withEvictor {
			continue
		}
		value := ""
		if field := map[string]string{"put": "in", "cas": "in", "get": "out"}[words[1]]; field != "" {
			value = fmt.Sprintf("%q:%s,", field, words[3])
		}
		const line = `{"process":%q,"f":%q,"key":%q,%s"invoke":%d,"return":%d,"outcome":"ok"}` + "\n"
		text += fmt.Sprintf(line, words[0], words[1], words[2], value, 10*i, 10*i+5)
	}
	path := filepath.Join(t.TempDir(), "history.jsonl")
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	return path
}

// laggingCache returns the steps of a cache whose gets may be behind. Each eviction is a cas of x by a new process.
func laggingCache(r *rand.Rand) (steps []string) {
	versions := map[string][]string{"x": {"null"}, "y": {"null"}}
	evicts := r.IntN(2) == 0
	values := []int{2, 100}[r.IntN(2)]
	for i := range 6 + r.IntN(8) {
		process := fmt.Sprint(r.IntN(3))
		key := []string{"x", "x", "y"}[r.IntN(3)]
		past := versions[key]
		switch choice := r.IntN(10); {
		case choice < 3:
			versions[key] = append(past, fmt.Sprint(1+i%values))
			steps = append(steps, fmt.Sprint(process, " put ", key, " ", 1+i%values))
		case choice == 3:
			versions[key] = append(past, "null")
			if evicts && key == "x" {
				steps = append(steps, fmt.Sprintf("evictor%d cas %s [%s,null]", i, key, past[len(past)-1]))
			} else {
				steps = append(steps, process+" delete "+key)
			}
		default:
			steps = append(steps, process+" get "+key+" "+past[max(0, len(past)-1-r.IntN(3))])
		}
	}
	return steps
}

// optionsAt returns the options for a level, which may also be "max-staleness BOUND".
func optionsAt(model, level string) pinyon.Options {
	if bound, isBound := strings.CutPrefix(level, "max-staleness "); isBound {
		return pinyon.Options{Model: model, MaxStaleness: bound}
	}
	return pinyon.Options{Model: model, Level: level}
}

// checkAndVerify checks a file, and requires that the proof of its verdict is not refused.
func checkAndVerify(t *testing.T, path string, o pinyon.Options) (*pinyon.Result, error) {
	t.Helper()
	result, err := checkFileAllowing(t.Context(), path, o)
	if err != nil || result.Kind != pinyon.Consistent && result.Kind != pinyon.Violation {
		return result, err
	}
	var text bytes.Buffer
	proof, err := result.Proof()
	if err == nil {
		err = errors.Join(verify.WriteFile(&text, proof), os.WriteFile(path+".proof", text.Bytes(), 0o644))
	}
	if err != nil {
		t.Fatal(err)
	}
	answer, _, err := pinyon.VerifyFile(t.Context(), path, path+".proof", pinyon.Options{Model: o.Model})
	if err != nil || answer.Answer == verify.Refused {
		t.Errorf("%s, %s: the proof gets %+v, %v\n%v", o.Model, o.Level, answer, err, result)
	}
	return result, nil
}

// A history that passes as kv is no violation as a cache, even if its evictions are hidden.
func TestCacheAllowsAllThatKVDoes(t *testing.T) {
	effort.Slow(t)
	t.Parallel()
	levels := []string{
		"bounded-staleness:k=2", "bounded-staleness:k=3", "bounded-staleness:t=25ns", "bounded-staleness:k=2,t=25ns",
		"max-staleness 1", "max-staleness 25ns", "k-linearizability:k=2", "prefix-staleness:k=2",
		"cosmos-tla2022:k=2", "cosmos-tla2018:k=2", "cosmos-docs:k=2,t=25ns",
	}
	for _, name := range consistency.Names() {
		if _, err := consistency.LookupLevel(name); err == nil {
			levels = append(levels, name)
		}
	}
	compared := map[string]bool{} // the levels at which a cache got a verdict
	for seed := range uint64(*cacheHistories) {
		steps := laggingCache(rand.New(rand.NewPCG(seed, 1)))
		store := cacheFile(t, steps, true)
		cache := cacheFile(t, steps, false)
		model := []string{"cache", "cache", "x=cache, *=kv"}[seed%3]
		var passed []string
		for _, level := range levels {
			asKV, err := checkFileAllowing(t.Context(), store, optionsAt("kv", level))
			if err != nil || asKV.Kind != pinyon.Consistent {
				continue
			}
			passed = append(passed, level)
			result, err := checkAndVerify(t, cache, optionsAt(model, level))
			compared[level] = compared[level] || err == nil
			if err == nil && result.Kind == pinyon.Violation {
				t.Errorf("seed %d, %s at %s: %q\n%v", seed, model, level, steps, result)
			}
		}
		all, err := checkFileAllowing(t.Context(), cache, pinyon.Options{Model: model, Level: "all"})
		if err != nil {
			t.Fatal(err)
		}
		for _, rung := range all.Report.Ladder.Rungs {
			if rung.Kind == pinyon.Violation && slices.Contains(passed, rung.Level) {
				t.Errorf("seed %d, %s at %s among all levels: %q", seed, model, rung.Level, steps)
			}
		}
	}
	for _, level := range []string{"sequential", "session", "bounded-staleness:k=3", "max-staleness 25ns"} {
		if !compared[level] {
			t.Errorf("no history was compared at %s", level)
		}
	}
}

func TestStaleMissesHideNoViolation(t *testing.T) {
	const violation, warned, complete = "violation", "pass with a warning", "pass"
	for _, test := range []struct{ level, steps, want string }{
		{"session", "0 put x 1; 0 get x null; 1 get x 1", complete},
		{"session", "0 put x 1; 1 get x null; 1 get x 1", complete},
		{"session", "0 put x 1; 0 put y 5; 1 get y 5; 1 get x null; 1 get x 1", warned},
		{"session", "0 put x 1; 0 get x null; 0 get x 1", violation},
		{"session", "0 put x 1; 1 get x 1; 1 get x null; 1 get x 1", violation},
		{"session", "0 put x 1; 0 get y null; 0 put x 2; 0 get x 1", violation},
		{"session", "0 put x 1; 0 put y 5; 1 get y 5; 1 get x null; 1 get x 1; 0 put y 6; 0 get y 5", violation},
		{"causal", "0 put x 1; 0 put y 5; 1 get y 5; 1 get x null; 1 get x 1", violation},
		{"cosmos-docs:k=2,t=25ns", "0 put x 1; 1 get x null; 1 get x 1", warned},
		{"pram", "0 put x 1; 0 get x null; 0 get x 1", violation},
		{"bounded-staleness:k=2", "0 put x 1; 1 get x null; 1 get x null; 1 get x 1", warned},
		{"bounded-staleness:k=2", "0 put x 1; 0 put x 2; 0 put x 3; 1 get x null; 1 get x 1", violation},
	} {
		path := cacheFile(t, strings.Split(test.steps, ";"), false)
		result, err := checkAndVerify(t, path, pinyon.Options{Model: "cache", Level: test.level})
		if err != nil {
			t.Fatal(err)
		}
		got := result.Kind.String()
		if result.Kind == pinyon.Consistent {
			got = complete
			if strings.Contains(fmt.Sprint(result.Report.WarningLines()), "misses were not checked") {
				got = warned
			}
		}
		if got != test.want {
			t.Errorf("%+v: got %s\n%v", test, got, result)
		}
	}
}
