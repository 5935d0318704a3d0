package pipeline_test

// These tests compare what the reports say of the pending writes with what a simulated store did.

import (
	"bytes"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"

	"pinyon"
	"pinyon/consistency/report"
	"pinyon/internal/testkit/effort"
)

// pendingWrites is the field pending_writes of the JSON report.
type pendingWrites struct {
	Placed  []placedWrite
	LeftOut int `json:"left_out"`
}

type placedWrite struct {
	Operation     struct{ ID int }
	After, Before *int
	First         *int `json:"first_position"`
	Last          *int `json:"last_position"`
}

func (p *pendingWrites) String() string {
	text, _ := json.Marshal(p) // numbers always encode
	return string(text)
}

func pendingWritesOf(t *testing.T, result *pinyon.Result) *pendingWrites {
	t.Helper()
	var text bytes.Buffer
	var document struct {
		Files []struct {
			Pending *pendingWrites `json:"pending_writes"`
		}
	}
	if err := report.JSON(&text, []report.Input{result.Report}); err != nil {
		t.Fatal(err)
	}
	if err := json.Unmarshal(text.Bytes(), &document); err != nil {
		t.Fatal(err)
	}
	return document.Files[0].Pending
}

// checksumStore keeps a running checksum for each key. Its inputs are from a wide range, and its completed calls do not
// overlap. So the results leave only one order for each key, which is the true one.
type checksumStore struct {
	keys       int
	appends    bool // it is a kv, whose "checksum" is all inputs in a row
	logForEach bool // each key has a log of its own
	hasNoOps   bool // the log also has entries that belong to no client
}

func (s checksumStore) options(oracle string) pinyon.Options {
	o := withOracle(oracle)
	o.Model = "../../kvstores/hashiraft/checksum-model.yaml"
	if s.appends {
		o.Model = "kv"
	}
	return o
}

// update returns the fields that record an update with the input.
func (s checksumStore) update(input int) string {
	if s.appends {
		return fmt.Sprintf(`"f":"append","in":"<%d>"`, input)
	}
	return fmt.Sprintf(`"f":"add","in":%d`, input)
}

// result returns the field that records what a call returns after the inputs.
func (s checksumStore) result(inputs []int, read bool) string {
	checksum := 0
	text := ""
	for _, input := range inputs {
		checksum = (3*checksum + input) % 1_000_003
		text += fmt.Sprintf("<%d>", input)
	}
	switch {
	case !s.appends:
		return fmt.Sprintf(`"out":%d`, checksum)
	case !read || text == "":
		return `"out":null`
	}
	return fmt.Sprintf(`"out":%q`, text)
}

// logEntry is a call that took effect, or with the id -1 an entry of no client.
type logEntry struct {
	id, key, position int
	pending, read     bool
}

// run returns a history of so many calls and a last read of each key, what took effect, and how many calls never did.
func (s checksumStore) run(random *rand.Rand, calls int) (text string, entries []logEntry, lost int) {
	text = `{"pinyon":"history","version":1}` + "\n"
	inputs := make([][]int, s.keys)
	lengths := make([]int, s.keys)
	perform := func(e logEntry, input int) (position int) {
		log := 0
		if s.logForEach {
			log = e.key
		}
		if !e.read {
			lengths[log]++
		}
		if !e.read && e.id >= 0 {
			inputs[e.key] = append(inputs[e.key], input)
		}
		e.position = lengths[log]
		entries = append(entries, e)
		return e.position
	}
	var delayed []func()
	process := 0
	for id := range calls + s.keys {
		for len(delayed) > 0 && (id == calls || random.IntN(2) == 0) {
			i := random.IntN(len(delayed))
			delayed[i]()
			delayed = slices.Delete(delayed, i, i+1)
		}
		e := logEntry{id: id, key: id - calls, read: true}
		if id < calls {
			e = logEntry{id: id, key: random.IntN(s.keys), read: random.IntN(3) == 0}
		}
		if s.hasNoOps && random.IntN(3) == 0 {
			perform(logEntry{id: -1, key: e.key}, 0)
		}
		input := random.IntN(1_000_000)
		call := fmt.Sprintf(`"process":%d,"key":"k%d","invoke":%d`, process, e.key, 10*id)
		answer := fmt.Sprintf(`"outcome":"ok","return":%d,%s`, 10*id+5, s.result(inputs[e.key], e.read))
		switch {
		case e.read:
			text += fmt.Sprintf(`{%s,"f":"get",%s,"hints":{"applied":%d,"version":%[3]d}}`, call, answer, perform(e, 0))
		case random.IntN(calls) >= 6:
			text += fmt.Sprintf(`{%s,%s,%s,"hints":{"index":%d,"version":%[4]d}}`,
				call, s.update(input), answer, perform(e, input))
		default:
			text += fmt.Sprintf(`{%s,%s,"outcome":"info"}`, call, s.update(input))
			process++
			e.pending = true
			if random.IntN(3) == 0 {
				lost++
			} else {
				delayed = append(delayed, func() { perform(e, input) })
			}
		}
		text += "\n"
	}
	return text, entries, lost
}

// truePlacements returns what a report must say of the entries, key by key. With positions, the entries of each key
// must be a log of their own.
func truePlacements(entries []logEntry, keys int, withPositions bool) []placedWrite {
	placed := []placedWrite{}
	for key := range keys {
		log := slices.DeleteFunc(slices.Clone(entries), func(e logEntry) bool { return e.key != key })
		for i, e := range log {
			if !e.pending {
				continue
			}
			var p placedWrite
			p.Operation.ID = e.id
			earlier := slices.Clone(log[:i])
			slices.Reverse(earlier)
			var noOpsBefore, noOpsAfter int
			p.After, noOpsBefore = nextCompleted(earlier)
			p.Before, noOpsAfter = nextCompleted(log[i+1:])
			if withPositions && p.After != nil {
				p.First = new(e.position - noOpsBefore)
			}
			if withPositions {
				p.Last = new(e.position + noOpsAfter)
			}
			placed = append(placed, p)
		}
	}
	return placed
}

// nextCompleted returns the id of the first completed call, and how many entries of no client come before it.
func nextCompleted(entries []logEntry) (id *int, noOps int) {
	for _, e := range entries {
		if e.id < 0 {
			noOps++
		} else if !e.pending {
			return &e.id, noOps
		}
	}
	return nil, noOps
}

func byID(a, b placedWrite) int { return a.Operation.ID - b.Operation.ID }

func TestPendingWritesArePlacedWhereTheStorePutThem(t *testing.T) {
	effort.Slow(t)
	const ownVersions = "key-version:idle-writes=new,deletes=continue,positions=own"
	for _, c := range []struct {
		name          string
		store         checksumStore
		oracle        string
		withPositions bool
	}{
		{"dense log", checksumStore{keys: 1}, "applied-index", true},
		{"entries of no client", checksumStore{keys: 1, hasNoOps: true}, "applied-index", true},
		{"a log for each key", checksumStore{keys: 3, logForEach: true, hasNoOps: true}, ownVersions, true},
		{"the same, built-in model", checksumStore{keys: 3, appends: true, logForEach: true}, ownVersions, true},
		{"shared positions", checksumStore{keys: 1}, "applied-index:positions=shared", false},
		{"no oracle", checksumStore{keys: 3}, "none", false},
		{"no oracle, built-in model", checksumStore{keys: 3, appends: true}, "none", false},
	} {
		t.Run(c.name, func(t *testing.T) {
			compared := 0
			for seed := range uint64(effort.Cases(24, 400)) {
				text, entries, lost := c.store.run(rand.New(rand.NewPCG(seed, 70)), []int{12, 120}[seed%2])
				want := &pendingWrites{Placed: truePlacements(entries, c.store.keys, c.withPositions), LeftOut: lost}
				slices.SortFunc(want.Placed, byID)
				if len(want.Placed)+lost == 0 {
					continue
				}
				o := c.store.options(c.oracle)
				o.Engine = []string{"auto", "search", "wing-gong"}[seed%3]
				got := pendingWritesOf(t, checkText(t, o, text))
				if got != nil {
					slices.SortFunc(got.Placed, byID)
				}
				if !reflect.DeepEqual(got, want) {
					t.Fatalf("engine %s:\n got %v\nwant %v\n%s", o.Engine, got, want, text)
				}
				compared += len(want.Placed)
			}
			if compared == 0 {
				t.Error("no pending write took effect")
			}
		})
	}
}

// The results do not say how the writes of different keys interleave. But whichever order is reported must give the
// writes the positions that they had in some order, since the log has no other entries.
func TestPendingWritesOfSeveralKeysShareTheFreePositions(t *testing.T) {
	for seed := range uint64(effort.Cases(24, 400)) {
		store := checksumStore{keys: 3, appends: seed%2 == 0}
		text, entries, _ := store.run(rand.New(rand.NewPCG(seed, 70)), 120)
		o := store.options("applied-index")
		o.Level = []string{"linearizable", "sequential", "bounded-staleness:k=2"}[seed%3]
		pending := pendingWritesOf(t, checkText(t, o, text))
		var got, want []int
		for _, e := range entries {
			if e.pending {
				want = append(want, e.position)
			}
		}
		if len(want) == 0 {
			continue
		}
		for _, p := range pending.Placed {
			got = append(got, *p.Last)
		}
		// Nothing says where the log starts, so an order may put writes before the first reported position.
		if len(got) != len(want) || pending.Placed[0].First != nil && !slices.Equal(got, want) {
			t.Fatalf("at level %s: got the positions %v, want %v\n%s", o.Level, got, want, text)
		}
	}
}

// Under a bound on staleness, each key has an order of its own, although the keys share the log.
func TestRangesOfASplitHistoryHaveTheTruePositions(t *testing.T) {
	for seed := range uint64(effort.Cases(24, 400)) {
		store := checksumStore{keys: 3, appends: seed%2 == 0, hasNoOps: true}
		text, entries, _ := store.run(rand.New(rand.NewPCG(seed, 70)), 120)
		o := store.options("applied-index")
		o.MaxStaleness = "2"
		pending := pendingWritesOf(t, checkText(t, o, text))
		for _, e := range entries {
			isTrue := func(p placedWrite) bool {
				return p.Operation.ID == e.id && (p.First == nil || *p.First <= e.position) && e.position <= *p.Last
			}
			if e.pending && !slices.ContainsFunc(pending.Placed, isTrue) {
				t.Fatalf("op %d had position %d, but got %v\n%s", e.id, e.position, pending, text)
			}
		}
	}
}

func TestPendingWritesInTheVerboseText(t *testing.T) {
	const history = `{"pinyon":"history","version":1,"model":"kv"}
{"process":0,"f":"put","key":"x","in":1,"invoke":0,"return":1,"outcome":"ok","hints":{"revision":10}}
{"process":1,"f":"put","key":"x","in":2,"invoke":2,"outcome":"info"}
{"process":2,"f":"get","key":"x","invoke":2,"outcome":"info"}
{"process":0,"f":"get","key":"x","out":2,"invoke":3,"return":4,"outcome":"ok"}
{"process":0,"f":"delete","key":"x","invoke":5,"return":6,"outcome":"ok","hints":{"revision":12}}
{"process":3,"f":"put","key":"x","in":3,"invoke":7,"outcome":"info"}
{"process":0,"f":"get","key":"x","out":3,"invoke":8,"return":9,"outcome":"ok","hints":{"revision":15}}
{"process":4,"f":"put","key":"y","in":4,"invoke":10,"outcome":"info"}
{"process":0,"f":"get","key":"y","out":4,"invoke":11,"return":12,"outcome":"ok"}
`
	for _, c := range []struct {
		options pinyon.Options
		want    []string
	}{
		// The delete changes the key, so it needs revision 12 for itself.
		{withOracle("etcd"), []string{
			"places 3 pending writes, and leaves out 0.", "line 3 [put 2 (pending) on x] at log position 11\n",
			"line 7 [put 3 (pending) on x] at log position 13 to 15\n",
			"line 9 [put 4 (pending) on y] at log position 16 or later\n",
		}},
		{withOracle("none"), []string{
			"line 3 [put 2 (pending) on x] between line 2 [put 1] and line 5 [get = 2]\n",
			"line 9 [put 4 (pending) on y] before line 10 [get = 4]\n",
		}},
		{pinyon.Options{Key: new("y")}, []string{"places 1 pending write, and leaves out 0."}},
	} {
		var text strings.Builder
		result := checkText(t, c.options, history)
		if err := report.Text(&text, &result.Report, report.Options{Verbose: true}); err != nil {
			t.Fatal(err)
		}
		for _, want := range c.want {
			if !strings.Contains(text.String(), want) {
				t.Errorf("%q is not in:\n%s", want, &text)
			}
		}
	}
	violation := strings.Replace(history, `"out":4`, `"out":5`, 1)
	if got := pendingWritesOf(t, checkText(t, withOracle("etcd"), violation)); got != nil {
		t.Errorf("a violation has the placements %v", got)
	}
	if got := pendingWritesOf(t, checkText(t, pinyon.Options{Level: "causal"}, history)); got != nil {
		t.Errorf("a level without a single order has the placements %v", got)
	}
}

// Whichever strategy decides a built-in model, a pass accounts for every pending write.
func TestEveryPassAccountsForItsPendingWrites(t *testing.T) {
	forEachStore(t, effort.Cases(10, 100), func(t *testing.T, store hintedStore, random *rand.Rand) {
		calls := store.run(faultTest(random))
		pending := 0
		for _, c := range calls {
			// A cas that would store the value which it expects is no write.
			if c.ret == 0 && c.f != "get" && (c.f != "cas" || c.from != c.to) {
				pending++
			}
		}
		text := recorded(calls, asItIs)
		result := checkText(t, withOracle(store.statedOracle()), text)
		got := pendingWritesOf(t, result)
		if result.Kind == pinyon.Consistent && pending > 0 && (got == nil || len(got.Placed)+got.LeftOut != pending) {
			t.Fatalf("of %d pending writes, got %v\n%s", pending, got, text)
		}
	})
}
