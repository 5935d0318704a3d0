package draft

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"pinyon"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/internal/testkit/effort"
	"pinyon/oracles"
)

// state is what a simulated store knows when an operation takes effect.
type state struct {
	write       bool
	at          int // the time
	revision    int // writes so far
	epoch, slot int // the same, counted anew after every 40
	version     int // writes of the key so far
	modified    int // the revision of the key's last write
	value       any
}

type hints = map[string]any

type line struct {
	Process int    `json:"process"`
	F       string `json:"f"`
	Key     string `json:"key"`
	In      any    `json:"in,omitempty"`
	Out     any    `json:"out"`
	Invoke  int    `json:"invoke"`
	Return  int    `json:"return"`
	Outcome string `json:"outcome"`
	Hints   hints  `json:"hints"`
	at      int
}

// load describes a run of a linearizable store on three keys.
type load struct {
	ops, clients, values int
	lag                  bool // a read comes from an older state, if its value is the same there
}

var usual = load{ops: 240, clients: 6, values: 3}

func (l load) run(seed uint64, hint func(state) hints) (lines []line) {
	rng, free := rand.New(rand.NewPCG(seed, 1)), make([]int, l.clients)
	for i := range l.ops {
		p := i % l.clients
		o := line{Process: p, F: []string{"put", "get"}[rng.IntN(2)], Key: fmt.Sprint("k", rng.IntN(3)), Invoke: free[p] + 1, Outcome: "ok"}
		o.Return = o.Invoke + 500 + rng.IntN(1000)
		o.at, free[p] = o.Invoke+rng.IntN(o.Return-o.Invoke), o.Return
		lines = append(lines, o)
	}
	slices.SortStableFunc(lines, func(a, b line) int { return cmp.Compare(a.at, b.at) })
	past, revision := map[string][]state{}, 0
	for i := range lines {
		o := &lines[i]
		if past[o.Key] == nil {
			past[o.Key] = []state{{}}
		}
		versions := past[o.Key]
		s := versions[len(versions)-1]
		if s.write, s.revision = o.F == "put", revision; s.write {
			revision++
			s.revision, s.modified, s.version, s.value = revision, revision, s.version+1, 1+rng.IntN(l.values)
			o.In, past[o.Key] = s.value, append(versions, s)
		} else if o.Out = s.value; l.lag && len(versions) > 2 && versions[len(versions)-3].value == s.value {
			s = versions[len(versions)-3]
			s.write = false
		}
		s.at, s.epoch, s.slot = o.at, s.revision/40, s.revision%40
		o.Hints = hint(s)
	}
	return lines
}

func options(lines []line) pinyon.Options {
	text := []byte(`{"pinyon":"history","version":1,"model":"kv"}` + "\n")
	for _, o := range lines {
		one, _ := json.Marshal(o)
		if o.F == "put" {
			one = []byte(strings.Replace(string(one), `"out":null,`, "", 1))
		}
		text = append(append(text, one...), '\n')
	}
	return pinyon.Options{Stdin: strings.NewReader(string(text))}
}

func suggest(t *testing.T, lines []line) Suggestion {
	t.Helper()
	s, err := Suggest(context.Background(), "-", options(lines))
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func check(t *testing.T, lines []line, with ...order.Oracle) *pinyon.Result {
	t.Helper()
	o := options(lines)
	o.Definitions.Oracles = with
	r, err := pinyon.CheckFile(context.Background(), "-", o)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// Suggest has no --allow, and needs only to know that the history is no violation.
func TestAQuestionAboutTheHistoryLeavesTheSuggestion(t *testing.T) {
	var rows strings.Builder
	rows.WriteString(`{"pinyon":"history","version":1,"model":"kv"}` + "\n")
	for i, key := range []string{`"key":"x",`, `"key":"x",`, ``} {
		fmt.Fprintf(&rows, `{"process":0,"f":"put",%s"in":1,"invoke":%d,"return":%d,"outcome":"ok"}`+"\n", key, 4*i, 4*i+1)
		fmt.Fprintf(&rows, `{"process":0,"f":"get",%s"out":1,"invoke":%d,"return":%d,"outcome":"ok"}`+"\n", key, 4*i+2, 4*i+3)
	}
	if _, err := pinyon.CheckFile(t.Context(), "-", pinyon.Options{Stdin: strings.NewReader(rows.String())}); err == nil {
		t.Fatal("the check asks no question")
	}
	s, err := Suggest(t.Context(), "-", pinyon.Options{Stdin: strings.NewReader(rows.String())})
	if err != nil || !strings.Contains(s.Why, "few or no operations have a hint") {
		t.Errorf("got %+v, %v", s, err)
	}
}

func byKind(s state, write, read hints) hints {
	return map[bool]hints{true: write, false: read}[s.write]
}

// byEpoch is a vector clock that gains an entry in each epoch.
func byEpoch(s state) hints {
	clock := hints{fmt.Sprint("e", s.epoch): s.slot + 1}
	for epoch := range s.epoch {
		clock[fmt.Sprint("e", epoch)] = 40
	}
	return hints{"vc": clock}
}

const vectorRules = `scope: all; hard:;   - a.vc < b.vc;   - a.kind == "write" && b.kind == "read" && a.vc == b.vc`

// uncertain is a clock that is off by up to err, which is below limit.
func uncertain(limit int) func(state) hints {
	return func(s state) hints {
		rng := rand.New(rand.NewPCG(uint64(s.at), 4))
		err := rng.IntN(limit)
		return hints{"ts": 100*s.at - err + rng.IntN(2*err+1), "err": err}
	}
}

var stores = []struct {
	hint func(state) hints
	want string
}{
	{func(s state) hints {
		return byKind(s, hints{"revision": s.revision, "term": s.epoch, "cluster": 5}, hints{"revision": s.revision, "term": s.epoch, "modified": s.modified})
	}, "scope: all; order_by: revision; ties: write_before_read; reads: exact; unique: revision; reads_from: {read: modified, write: revision}"},
	{func(s state) hints {
		return byKind(s, hints{"epoch": s.epoch, "slot": s.slot}, hints{"epoch": s.epoch, "applied": s.slot})
	}, "scope: all; order_by: {write: [epoch, slot], read: [epoch, applied]}; ties: write_before_read; reads: exact; unique: [epoch, slot]"},
	{func(s state) hints { return hints{"tag": []int{s.version / 8, s.version % 8}, "noise": s.at % 7} },
		"scope: key; order_by: tag; ties: write_before_read; reads: exact; unique: tag"},
	{func(s state) hints {
		return byKind(s, hints{"true": s.revision}, hints{"next: #\n\"é\u2028": s.revision + 1})
	},
		`scope: all; order_by: {write: "true", read: "next: #\n\"é\u2028"}; ties: read_before_write; unique: "true"`},
	{func(s state) hints { return hints{"header": hints{"index": fmt.Sprint(s.revision), "leader": "n1"}} },
		"scope: all; order_by: header_index; ties: write_before_read; reads: exact; unique: header_index"},
	{func(s state) hints { return hints{"header": hints{"index": s.revision, "term": s.epoch}} },
		"scope: all; order_by: header_index; ties: write_before_read; reads: exact; unique: header_index"},
	{byEpoch, vectorRules},
	{func(s state) hints {
		return hints{"vc": hints{"n1": (s.revision + 2) / 3, "n2": (s.revision + 1) / 3, "n3": s.revision / 3}}
	}, vectorRules},
}

// rulesOf is an oracle from its scope on, without comments, on one line.
func rulesOf(yaml string) string {
	_, rules, _ := strings.Cut(yaml, "\nscope")
	rules = regexp.MustCompile(`(?m)(^| {2,})# .*\n|\n`).ReplaceAllString("scope"+rules, "; ")
	return strings.TrimRight(rules, "; ")
}

// The suggestion from one healthy run loads as it is and accepts ten others. It convicts a
// store whose reads lag where values do not show it.
func TestSuggestions(t *testing.T) {
	effort.Slow(t)
	for _, store := range stores {
		s := suggest(t, usual.run(0, store.hint))
		if got := rulesOf(s.YAML); got != store.want {
			t.Fatalf("got  %s\nwant %s\n%s", got, store.want, s.Why)
		}
		o, err := oracles.Load("o.yaml", []byte(s.YAML))
		if err != nil {
			t.Fatal(err)
		}
		short := load{ops: 100, clients: 6, values: 3}
		for seed := range uint64(10) {
			if r := check(t, short.run(1+seed, store.hint), o); r.Kind != pinyon.Consistent {
				t.Errorf("%s%s", s.YAML, r)
			}
		}
		short.lag = true
		if lagging := short.run(1, store.hint); check(t, lagging).Kind != pinyon.Consistent || check(t, lagging, o).Kind != pinyon.Violation {
			t.Errorf("%sshould convict a lagging store that passes without it", s.YAML)
		}
	}
}

// Claims that the history cannot support are left out.
func TestModestSuggestions(t *testing.T) {
	effort.Slow(t)
	for want, hint := range map[string]func(state) hints{
		"scope: all; order_by: time": func(s state) hints {
			return hints{"time": 1000*s.at + 2*s.revision + len(byKind(s, nil, hints{"": 0}))}
		},
		"scope: all; order_by: {write: index}; unique: index": func(s state) hints { return hints{"index": byKind(s, hints{"": s.revision}, hints{"": s.at % 97})[""]} },
		"scope: key; reads_from: {read: from, write: id}": func(s state) hints {
			return byKind(s, hints{"id": s.modified * 7919 % 1009}, hints{"from": s.modified * 7919 % 1009})
		},
	} {
		if s := suggest(t, usual.run(0, hint)); rulesOf(s.YAML) != want {
			t.Errorf("got  %s\nwant %s\n%s", rulesOf(s.YAML), want, s.Why)
		}
	}
}

// An uncertain clock is drafted with its error, whether the bare time holds for all
// operations, for writes only, or not at all.
func TestWindowSuggestions(t *testing.T) {
	effort.Slow(t)
	for _, limit := range []int{500, 5000, 20_000} {
		s := suggest(t, usual.run(0, uncertain(limit)))
		if want := "scope: all; hard:;   - a.ts + a.err < b.ts - b.err"; rulesOf(s.YAML) != want {
			t.Fatalf("limit %d: got  %s\nwant %s\n%s", limit, rulesOf(s.YAML), want, s.Why)
		}
		o, err := oracles.Load("o.yaml", []byte(s.YAML))
		if err != nil {
			t.Fatal(err)
		}
		for seed := range uint64(5) {
			if r := check(t, usual.run(1+seed, uncertain(limit)), o); r.Kind != pinyon.Consistent {
				t.Errorf("%s%s", s.YAML, r)
			}
		}
	}
}

// The history obeys each of these in part, which is no reason to draft that part.
func TestWeakEvidence(t *testing.T) {
	for name, hint := range map[string]func(state) hints{
		"a time that is wrong for reads": func(s state) hints { return byKind(s, hints{"ts": 100 * s.at}, hints{"ts": 100*s.at - 70_001}) },
		"a hint that most operations lack": func(s state) hints {
			return map[bool]hints{true: {"index": s.revision}, false: {}}[s.revision < 150]
		},
	} {
		if s := suggest(t, load{ops: 720, clients: 6, values: 3}.run(0, hint)); s.Kind != pinyon.Vacuous {
			t.Errorf("%s: %v\n%s", name, s.Kind, s.YAML)
		}
	}
}

// A draft names the hints that it leaves out. None of these is an error bound or a vector clock.
func TestUnusedHints(t *testing.T) {
	effort.Slow(t)
	s := suggest(t, usual.run(0, func(s state) hints {
		return hints{"header": hints{"index": s.revision, "term": s.epoch}, "load": hints{"cpu": s.at % 5}, "huge": 1<<63 - 1, "shard": s.at % 3, "via\n": "n1"}
	}))
	if want := "\n" + `# Not used: header_term, huge, load, shard, "via\n". `; !strings.Contains(s.YAML, want) {
		t.Errorf("want%s\ngot\n%s%s", want, s.YAML, s.Why)
	}
	if s := suggest(t, usual.run(0, byEpoch)); s.YAML == "" || strings.Contains(s.YAML, "Not used") {
		t.Errorf("a vector clock uses its entries:\n%s%s", s.YAML, s.Why)
	}
}

func TestNothingToSuggest(t *testing.T) {
	effort.Slow(t)
	for k, hint := range []func(state) hints{stores[0].hint, stores[1].hint, stores[2].hint, byEpoch, uncertain(5000)} {
		rng := rand.New(rand.NewPCG(uint64(k), 2))
		shuffled := func(window int) []line {
			lines := usual.run(0, hint)
			for part := range slices.Chunk(lines, window) {
				rng.Shuffle(len(part), func(i, j int) { part[i].Hints, part[j].Hints = part[j].Hints, part[i].Hints })
			}
			return lines
		}
		for name, lines := range map[string][]line{
			"shuffled": shuffled(usual.ops), "shuffled among neighbors": shuffled(12),
			"small":      load{ops: 16, clients: 6, values: 3}.run(0, hint),
			"sequential": load{ops: 240, clients: 1, values: 3}.run(0, hint),
		} {
			if s := suggest(t, lines); s.Kind != pinyon.Vacuous || s.YAML != "" {
				t.Errorf("store %d, %s: %v\n%s", k, name, s.Kind, s.YAML)
			}
		}
	}
}

// A hint that only follows time is obeyed as long as no result depends on the order.
func TestObeyedByChance(t *testing.T) {
	lines := load{ops: 240, clients: 6, values: 1}.run(0, func(state) hints { return nil })
	for i := range lines {
		o := &lines[i]
		if o.Hints = (hints{"time": (o.Invoke + o.Return) / 2}); o.Invoke < 10_000 {
			o.F, o.In, o.Out = "put", 1, nil
		}
	}
	if s := suggest(t, lines); s.Kind != pinyon.Vacuous || !strings.Contains(s.Why, "obeys order_by: time, but that may be chance") {
		t.Errorf("%v: %s%s", s.Kind, s.Why, s.YAML)
	}
}

// The clocks from which decoys are made order what the drafted rules do, also where vectors are concurrent.
func TestVectorClocks(t *testing.T) {
	lines := load{ops: 60, clients: 6, values: 3}.run(0, func(s state) hints {
		return hints{"vc": hints{"n1": s.at % 3, fmt.Sprint("n", 2+s.at%2): s.at%5 - 1}}
	})
	r := check(t, lines).Report
	s := newSuggester(r.Subject, r.CheckedLevel, nil)
	for ties := range oracles.Ties(3) {
		c := &candidate{sortKey: &sortKey{write: s.hints, read: s.hints}, allKeys: true, ties: ties}
		_, hard := s.compile(c)
		by := intersect(s.clocks(c, hard))
		for k := range int32(s.view.N * s.view.N) {
			if a, b := k/int32(s.view.N), k%int32(s.view.N); by.Precedes(a, b) != precedes(hard, a, b) {
				t.Fatalf("the clocks and the rules differ on %d and %d:\n%s", a, b, c.yaml())
			}
		}
	}
}

// The count of concurrent pairs is that of looking at every pair, and a sample is fair.
func TestConcurrentPairs(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 3))
	for round := range 40 {
		h := &history.Of[int, int]{}
		h.Header.Ties = history.Ties(round % 2)
		for i := range 120 {
			at := int64(1 + rng.IntN(12))
			h.Ops = append(h.Ops, history.Op[int, int]{Process: i, Key: fmt.Sprint(i % 2), Invoke: at, Return: at + int64(rng.IntN(4)),
				Outcome: []history.Outcome{history.OK, history.Info}[rng.IntN(8)/7]})
		}
		v, allKeys := history.NewView(h), round%4 < 2
		time, want := realTime(v), 0
		overlap := func(a, b int32) bool {
			return a != b && !v.Info[a] && !v.Info[b] && (allKeys || v.Key[a] == v.Key[b]) && !time.Precedes(a, b) && !time.Precedes(b, a)
		}
		for k := range int32(v.N * v.N) {
			if a, b := k/int32(v.N), k%int32(v.N); a < b && overlap(a, b) {
				want++
			}
		}
		all, some := findConcurrentPairs(v, allKeys, maxPairs), findConcurrentPairs(v, allKeys, 200)
		if all.total != int64(want) || all.sampled() || slices.ContainsFunc(all.pairs, func(p pair) bool { return !overlap(p.a, p.b) }) {
			t.Fatalf("got %d pairs, %d of them listed; want %d", all.total, len(all.pairs), want)
		}
		early := []order.Source{{Relation: &order.Pair{Before: func(a, _ int32) bool { return a < 40 }}}}
		exact, estimate := 100*all.countOrdered(early)/want, 100*some.countOrdered(early)/len(some.pairs)
		if some.total != all.total || !some.sampled() || len(some.pairs) > 240 || max(exact-estimate, estimate-exact) > 12 {
			t.Fatalf("a sample of %d pairs estimates %d%% for %d%%", len(some.pairs), estimate, exact)
		}
	}
}

// behindReplicas returns a run whose reads are made, and answered, so much later that they overlap no write they saw.
func behindReplicas(hint func(state) hints) []line {
	const lag = 10_000
	lines := load{ops: 600, clients: 6, values: 3}.run(0, hint)
	for i := range lines {
		if read := &lines[i]; read.F == "get" {
			read.Process += 6
			read.Invoke += lag
			read.Return += lag
		}
	}
	return lines
}

func suggestWithBound(t *testing.T, lines []line) string {
	o := options(lines)
	o.MaxStaleness = "1s"
	s, err := Suggest(t.Context(), "-", o)
	if err != nil {
		t.Fatal(err)
	}
	return s.YAML + s.Why
}

func TestTiesBehindLaggingReplicas(t *testing.T) {
	for name, hint := range map[string]func(state) hints{
		"two hints": func(s state) hints { return byKind(s, hints{"index": s.revision}, hints{"applied": s.revision}) },
		"a pair":    func(s state) hints { return hints{"epoch": s.epoch, "slot": s.slot} },
		"by key":    func(s state) hints { return hints{"version": 7 * s.version} },
	} {
		draft := suggestWithBound(t, behindReplicas(hint))
		if !strings.Contains(draft, "\nties: write_before_read") || !strings.Contains(draft, "\nreads: exact") {
			t.Errorf("%s: the draft should have ties and exact reads:\n%s", name, draft)
		}
	}
}

func TestOmittedTiesAreMentioned(t *testing.T) {
	draft := suggestWithBound(t, behindReplicas(func(s state) hints {
		if s.write || s.revision < minEvidence {
			return hints{"position": 2 * s.revision}
		}
		return hints{"position": 2*s.revision + 1}
	}))
	if !strings.HasSuffix(draft, "\n# ties: write_before_read\n") {
		t.Errorf("the draft should mention ties:\n%s", draft)
	}
}

// Where the initial value is also written, reads_from cannot tell what a read of version 0 saw. A check would then be
// vacuous.
func TestASuggestionPassesItsOwnHistory(t *testing.T) {
	lines := usual.run(0, func(s state) hints { return hints{"index": s.revision, "version": s.version} })
	for i := range lines {
		if lines[i].F == "get" && lines[i].Out == nil {
			lines[i].Out = 1
		}
	}
	startingAtOne := func() pinyon.Options {
		o := options(lines)
		o.Init = history.Int(1)
		return o
	}
	s, err := Suggest(t.Context(), "-", startingAtOne())
	if err != nil {
		t.Fatal(err)
	}
	oracle, err := oracles.Load("o.yaml", []byte(s.YAML))
	if err != nil {
		t.Fatal(err)
	}
	o := startingAtOne()
	o.Definitions.Oracles = []order.Oracle{oracle}
	if r, err := pinyon.CheckFile(t.Context(), "-", o); err != nil || r.Kind != pinyon.Consistent {
		t.Errorf("%s%v, %v", s.YAML, r, err)
	}
}
