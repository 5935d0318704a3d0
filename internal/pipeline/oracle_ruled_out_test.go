package pipeline_test

// These tests are about the evidence for and against a design of stores. A check may rule a design out only by what no
// such store could show, and may let it excuse only what such a store could do.

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"pinyon"
	"pinyon/internal/algo"
	"pinyon/internal/testkit/effort"
)

// scenario builds calls that take effect one after the other.
type scenario struct {
	calls []storeCall
	// entriesBefore has, by the time of a call, how many entries another application writes to the log just before it.
	entriesBefore map[int]int
}

func (s *scenario) add(f, key string, value int) *storeCall {
	now := 100 * (len(s.calls) + 1)
	s.calls = append(s.calls, storeCall{f: f, key: key, to: value, process: now, call: now, point: now + 1, ret: now + 2})
	return &s.calls[len(s.calls)-1]
}

func (s *scenario) timeOut(f, key string, value int) { s.add(f, key, value).ret = 0 }

// run returns the calls with the results and hints of the store.
func (s *scenario) run(store hintedStore) []storeCall {
	ownHints := store.hints
	store.hints = func(n *counters, c *storeCall) hints {
		n.log += s.entriesBefore[c.call]
		return ownHints(n, c)
	}
	return store.run(s.calls)
}

// keepsEveryIdleNumber returns the hints of a store that logs only the writes that change something.
func keepsEveryIdleNumber(write, read string) func(*counters, *storeCall) hints {
	return func(n *counters, c *storeCall) hints {
		if c.leaves != c.found {
			n.next(c.key)
		}
		return hints{map[bool]string{true: read, false: write}[c.f == "get"]: n.log}
	}
}

// Each idle write of these histories reports the number of an entry that the history does not show, so no number is
// seen twice. Only the last read needs the design: it saw a timed-out put whose number an idle write has.
func TestNoDesignIsRuledOutByWhatItsStoresShow(t *testing.T) {
	effort.Slow(t)
	stores := append(hintedStores(), hintedStore{
		name: "changes", oracle: "applied-index", settings: "idle-writes=same", hints: keepsEveryIdleNumber("index", "applied"),
	})
	for _, store := range stores {
		if !strings.Contains(store.settings, "idle-writes=same") {
			continue
		}
		t.Run(store.String(), func(t *testing.T) {
			excused := 0
			const withFewGaps = 296 // by chance, most idle writes of this seed follow just one hidden entry
			for _, seed := range append(algo.Identity(effort.Cases(60, 1000)), withFewGaps) {
				text := withHiddenEntries(rand.New(rand.NewPCG(uint64(seed), 68)), store)
				result := checkText(t, withOracle(store.oracle), text)
				if result.Kind != pinyon.Consistent {
					t.Fatalf("seed %d:\n%s%s", seed, text, result)
				}
				if needsAnotherDesign(result) {
					excused++
				}
			}
			// The oracle commit-order gives no write a position of its own, so nothing needs an excuse.
			if excused == 0 && store.oracle != "commit-order" {
				t.Error("no history needed the design")
			}
		})
	}
}

// withHiddenEntries returns a history for TestNoDesignIsRuledOutByWhatItsStoresShow.
func withHiddenEntries(random *rand.Rand, store hintedStore) string {
	s := &scenario{entriesBefore: map[int]int{}}
	sharesLog := random.IntN(2) == 0
	hasOneLog := store.oracle != "key-version"
	idleWrite := []string{"put", "delete"}[random.IntN(2)]
	unique := 100
	fresh := func() int {
		unique++
		return unique
	}
	if idleWrite == "put" {
		s.add("put", "a", 1)
	}
	unrecorded := len(s.calls) * random.IntN(2) // the recording may begin after that put
	s.add("put", "b", fresh())
	for range random.IntN(2) * random.IntN(40) {
		switch {
		case sharesLog && hasOneLog:
			s.entriesBefore[s.add("put", "b", fresh()).call] = random.IntN(3)
			s.entriesBefore[s.add(idleWrite, "a", 1).call] = 1 + random.IntN(3)
		case hasOneLog: // the timed-out put changes the key, so the first write after the idle one is not idle
			s.add("put", "c", 1)
			s.timeOut("put", "c", fresh())
			s.add(idleWrite, "a", 1)
			s.add("put", "c", 1)
			s.add("put", "c", fresh())
		default:
			value := fresh()
			s.timeOut("put", "b", value)
			s.add("put", "b", value)
		}
	}
	if hasOneLog {
		s.timeOut("put", "b", fresh())
		s.add(idleWrite, "a", 1)
		s.add("get", "b", 0)
	} else {
		value := fresh()
		s.timeOut("put", "b", value)
		s.add("get", "b", 0)
		s.add("put", "b", value)
	}
	text := recorded(s.run(store)[unrecorded:], asItIs)
	if unrecorded > 0 {
		text = strings.Replace(text, `"kv"`, `"kv","initial_unknown":true`, 1)
	}
	return text
}

// As in TestIdleWritesWithNewIndexesRuleOutThatDesign, the read needs an idle write to have repeated an index.
func TestOnlyWritesThatAreKnownToBeIdleRuleOutThatDesign(t *testing.T) {
	wallet := writeTemp(t, "wallet.yaml", `model: wallet
version: 1
initial: 0
operations:
  - {f: add, input: n, next: state + n}
  - {f: read, output: state}
`)
	for _, c := range []struct {
		model           string
		repeated, last  int // the inputs of twenty adds, and of the one after the timeout
		read, readValue string
		want            outcome
	}{
		{"set", 1, 1, "contains", `"in":5,"out":true`, blamed},
		{wallet, 1, 0, "read", `"out":5`, excused}, // the same call need not be an idle one
	} {
		var l loggedCalls
		l.write("add", 0, "in", 0)
		for range 20 {
			l.write("add", 1, "in", c.repeated)
		}
		l.timeOut("add", 0, 5)
		l.write("add", 1, "in", c.last)
		l.record(c.read, 0, c.readValue, "applied")
		result := l.check(t, c.model, 0)
		if got := (outcome{result.Kind, needsAnotherDesign(result)}); got != c.want {
			t.Errorf("%s: want %+v, got %s", c.model, c.want, result)
		}
	}
}

// The store logs only changes. Its last add is idle, and so reports the index of the add that timed out.
func TestRefillingAClearedSetRulesOutNoDesign(t *testing.T) {
	tags := writeTemp(t, "tags.yaml", `model: tags
version: 1
initial: []
operations:
  - {f: add, input: x, next: "insert(state, x)"}
  - {f: clear, next: []}
  - {f: contains, input: x, output: "has(state, x)"}
`)
	var rows strings.Builder
	for index := 1; index < 40; index += 2 {
		fmt.Fprintf(&rows, `0 clear - - - "index":%d; 0 add - 1 - "index":%d; `, index, index+1)
	}
	rows.WriteString(`1 add - 5 ? -; 0 add - 1 - "index":41; 0 contains - 5 true "applied":41`)
	wantVerdict(t, modelAndOracle(tags, "applied-index"), "consistent: idle-writes=same", rows.String())
}

// Some hints and results of these histories are wrong, and no key is deleted before the end.
func TestALaterDeleteExcusesNoViolation(t *testing.T) {
	effort.Slow(t)
	stores := hintedStores()
	store := stores[slices.IndexFunc(stores, func(s hintedStore) bool { return s.name == "etcd's version" })]
	violations := 0
	for seed := range uint64(effort.Cases(300, 5000)) {
		random := rand.New(rand.NewPCG(seed, 68))
		var s scenario
		for value := range 3 + random.IntN(6) {
			call := s.add([]string{"put", "put", "get"}[random.IntN(3)], "a", value+1)
			if call.f == "put" && random.IntN(3) == 0 {
				call.ret = 0
			}
		}
		s.add("delete", "a", 0)
		calls := s.run(store)
		before := calls[:len(calls)-1]
		// The store gives one number twice, and counts on from there.
		for _, c := range before[random.IntN(len(before)):] {
			c.hints["version"] = max(1, c.hints["version"].(int)-1)
		}
		o := withOracle([]string{store.oracle, store.statedOracle()}[random.IntN(2)])
		o.Level = []string{"linearizable", "sequential", "max-staleness:1", "session"}[random.IntN(4)]
		if checkText(t, o, recorded(before, asItIs)).Kind != pinyon.Violation {
			continue
		}
		violations++
		text := recorded(calls, asItIs)
		if result := checkText(t, o, text); result.Kind != pinyon.Violation {
			t.Fatalf("seed %d fails without the delete, but:\n%s%s", seed, text, result)
		}
	}
	if violations == 0 {
		t.Error("no history has a violation")
	}
}

func TestAWriteOfNothingMayStandInsideABatch(t *testing.T) {
	const before = `0 add - 5 - "index":1,"term":1; `
	const entry = `"index":2,"term":1`
	counter := func(saw int) string {
		return before + fmt.Sprintf(`0 add-and-get - 0 %d %s; &1 add-and-get - 2 7 %[2]s`, saw, entry)
	}
	for _, oracle := range []string{"applied-index:positions=shared", "raft:positions=shared"} {
		o := modelAndOracle("counter", oracle)
		wantVerdict(t, o, "consistent", counter(5))
		wantVerdict(t, o, "consistent", counter(7))
		wantVerdict(t, o, "violation", counter(0))
	}
	// This model does not say that the call is a write, but its hint is that of an entry.
	peek := writeTemp(t, "peek.yaml", `model: peek
version: 1
initial: 0
operations:
  - {f: add, input: n, next: state + n}
  - {f: peek, output: state}
`)
	o := modelAndOracle(peek, "applied-index:positions=shared")
	const rows = `0 add - 5 - "index":1; 0 peek - - 5 "applied":1; 1 add - 2 - "index":2; &0 peek - - 5 "HINT":2`
	wantVerdict(t, o, "consistent", strings.Replace(rows, "HINT", "index", 1))
	if r := checkText(t, o, callHistory(strings.Replace(rows, "HINT", "applied", 1))); r.Kind != pinyon.Violation {
		t.Errorf("a read of the whole entry may lack a part of it: %s", r)
	}
	wantVerdict(t, modelAndOracle(peek, "applied-index"), "violation: positions=shared",
		strings.Replace(rows, "HINT", "index", 1))

	// The timed-out add ran between the two peeks, in the same batch.
	const around = `0 add - 5 - "index":1; 0 peek - - 5 "applied":1; 1 add - 2 ? -; 0 peek - - 5 "HINT":2; &2 peek - - 7 "HINT":2`
	for hint, want := range map[string]pinyon.Kind{"index": pinyon.Consistent, "applied": pinyon.Violation} {
		if r := checkText(t, o, callHistory(strings.ReplaceAll(around, "HINT", hint))); r.Kind != want {
			t.Errorf("with the hint %s: want %s, got %s", hint, want, r)
		}
	}
}

// The last read has the state of the first, but comes after the idle remove, and so misses only the add without an index.
func TestAReadMissesWritesAtItsOwnPlace(t *testing.T) {
	const start = `0 add - "ann" - "index":6; 0 remove - "ann" ? -; 1 contains - "bob" false "applied":7; ` +
		`1 remove - "bob" - "index":7; 2 add - "ann" - -; `
	const read = `3 read - - [] "applied":7`
	o := modelAndOracle("set", "applied-index:idle-writes=same")
	o.MaxStaleness = "1"
	for rows, want := range map[string]pinyon.Kind{
		start + read:                        pinyon.Consistent,
		start + `2 add - "cy" - -; ` + read: pinyon.Violation,
	} {
		if result := checkText(t, o, callHistory(rows)); result.Kind != want {
			t.Errorf("want %s, got %s", want, result)
		}
	}
}

// The second put reports the entry of another application, which the replica has not applied yet.
func TestALateReadMayLackOnlyTheEntryThatAnIdleWriteReports(t *testing.T) {
	const rows = `0 put a 1 - "index":1; 0 put a 1 - "index":2; 0 get a - 1 "applied":1`
	o := modelAndOracle("kv", "applied-index")
	o.Level = "read-your-writes"
	wantVerdict(t, o, "consistent: idle-writes=same", rows)

	// Here the read has that entry, but names the first put as its source.
	o = modelAndOracle("kv", oracleFile(t, "fields: {at: int, source: int}", "order_by: at", "ties: write_before_read",
		"reads_from: {read: source, write: at}"))
	wantVerdict(t, o, "consistent: idle_writes: same", `0 put a 1 - "at":1; 0 put a 1 - "at":2; 0 get a - 1 "at":2,"source":1`)
}
