package laws

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"

	"pinyon"
	"pinyon/internal/testkit/effort"
	"pinyon/internal/testkit/simulated"
)

// kvProgram is the model kv as a program. Its state maps each key to its value, so it serves for both kinds of keys.
func kvProgram(t *testing.T, keys string, requests io.Reader, replies io.Writer) {
	asked := map[string]bool{}
	for lines := bufio.NewScanner(requests); lines.Scan(); {
		var q struct {
			Call, F string
			State   map[string]any
			Key, In any
			Out     json.RawMessage
		}
		if err := json.Unmarshal(lines.Bytes(), &q); err != nil {
			t.Error(err)
		}
		if q.Call == "describe" {
			fmt.Fprintf(replies, `{"name":"kv","initial":{},"keys":%q,"reads":["get",{"f":"cas","out":false}]}`+"\n", keys)
			continue
		}
		if asked[lines.Text()] {
			t.Errorf("asked twice: %s", lines.Text())
		}
		asked[lines.Text()] = true
		key := fmt.Sprint(q.Key)
		after := maps.Clone(q.State)
		var result any
		switch q.F {
		case "get":
			result = after[key]
		case "put":
			after[key] = q.In
		case "delete":
			delete(after, key)
		case "cas":
			pair := q.In.([]any)
			result = after[key] == pair[0]
			if result == true {
				after[key] = pair[1]
			}
		}
		next := []any{}
		if want, _ := json.Marshal(result); q.Out == nil || string(q.Out) == string(want) {
			next = append(next, after)
		}
		json.NewEncoder(replies).Encode(map[string]any{"next": next})
	}
}

// startKV runs kvProgram until the test ends.
func startKV(t *testing.T, keys string) pinyon.Definitions {
	return startProgram(t, func(requests io.Reader, replies io.Writer) { kvProgram(t, keys, requests, replies) })
}

// swapsAValueForItself reports whether a history has a compare-and-set whose two values are equal.
func swapsAValueForItself(history string) bool {
	pairs := regexp.MustCompile(`"in":\[(\w+),(\w+)\]`).FindAllStringSubmatch(history, -1)
	return slices.ContainsFunc(pairs, func(pair []string) bool { return pair[1] == pair[2] })
}

// A program gets the verdicts of the built-in model that it imitates, also while the history grows. With shared keys
// that holds at the levels which mean the same for one object as for several.
func TestProgramAgreesWithBuiltInModel(t *testing.T) {
	effort.Slow(t)
	var store *simulated.Store
	for _, s := range simulated.All() {
		if s.Name() == "kv" {
			store = s
		}
	}
	for keys, levels := range map[string][]string{"separate": levels, "shared": {"linearizable", "sequential"}} {
		program := startKV(t, keys)
		x := &trial{T: t, store: store, count: map[string]int{}}
		for i := range uint64(*histories) {
			x.seed = *firstSeed + i
			h := x.mixed()
			if h.UnknownStart {
				continue
			}
			for _, level := range levels {
				want := x.check(h, level)
				got, err := checkText(h.String(), pinyon.Options{Level: level, Definitions: program})
				switch {
				case want == nil || errors.Is(err, pinyon.ErrOptions) && level != "linearizable":
					x.count["refused at "+level]++
				case err != nil:
					x.fail(h, "%s keys, level %s: %v", keys, level, err)
				case want.Kind == pinyon.Unknown || got.Kind == pinyon.Unknown && level != "linearizable":
					x.count["unknown at "+level]++
				// Only the built-in model knows that such a pending operation cannot write, and so frees no read.
				case level == "safe" && passes(got) && swapsAValueForItself(h.String()):
					x.count["more lenient at "+level]++
				case passes(got) != passes(want):
					x.fail(h, "%s keys, level %s: got %v, want %v", keys, level, got, want)
				default:
					x.count[got.Kind.String()]++
				}
			}
			o := pinyon.Options{Definitions: program, Stdin: strings.NewReader(h.String())}
			followed, err := pinyon.Follow(context.Background(), "-", o, func(string) {})
			if err != nil || passes(followed) != passes(x.check(h, "")) {
				x.fail(h, "%s keys, following: got %v, %v", keys, followed, err)
			}
		}
		t.Log(keys, x.count)
		if x.count["consistent"] == 0 || x.count["violation"] == 0 {
			t.Errorf("%s keys: the histories do not have both verdicts: %v", keys, x.count)
		}
	}
}
