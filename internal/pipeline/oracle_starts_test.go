package pipeline_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"pinyon"
	"pinyon/engine/spec"
	"pinyon/engine/verify"
	"pinyon/internal/algo"
	"pinyon/internal/testkit/effort"
)

// stampedStep is a read ("r"), a write ("w"), an append, or a scan of all keys. value is what it stores, and found what
// it returns, as JSON.
type stampedStep struct {
	verb, key string
	value     int
	found     string
}

// stampedTxn is a transaction with its timestamps. Only a completed one that writes has a commit.
type stampedTxn struct {
	steps         []stampedStep
	start, commit int
	isPending     bool
}

func (s stampedStep) writes() bool { return s.verb == "w" || s.verb == "append" }
func (x stampedTxn) writes() bool  { return slices.ContainsFunc(x.steps, stampedStep.writes) }

// readsOwnAppendToOldList reports whether x appended to a list and then read it, although the list grew between its
// snapshot and its commit. No level allows that, since the read shows which version the append extended.
func (x stampedTxn) readsOwnAppendToOldList(snapshot, beforeCommit stampedState) bool {
	hasAppended := map[string]bool{}
	for _, s := range x.steps {
		if s.verb == "r" && !x.isPending && hasAppended[s.key] && len(snapshot[s.key]) != len(beforeCommit[s.key]) {
			return true
		}
		hasAppended[s.key] = hasAppended[s.key] || s.verb == "append"
	}
	return false
}

// stampedState has the elements of each list, or the one value of each register.
type stampedState map[string][]int

// run performs the steps on a copy of s, and returns that copy with the result of each step.
func (s stampedState) run(steps []stampedStep, hasLists bool) (after stampedState, found []string) {
	after = stampedState{}
	maps.Copy(after, s)
	for _, step := range steps {
		var result any
		switch held := after[step.key]; {
		case step.verb == "w":
			after[step.key] = []int{step.value}
		case step.verb == "append":
			after[step.key] = slices.Concat(held, []int{step.value})
		case step.verb == "scan":
			rows := [][]any{}
			for _, key := range slices.Sorted(maps.Keys(after)) {
				rows = append(rows, []any{key, after[key][0]})
			}
			result = rows
		case hasLists:
			result = append([]int{}, held...)
		case held != nil:
			result = held[0]
		}
		text, _ := json.Marshal(result)
		found = append(found, string(text))
	}
	return after, found
}

// stampedHistory is a few transactions, which all overlap in real time.
type stampedHistory struct {
	txns     []stampedTxn
	hasLists bool
}

// randomStampedHistory runs a store with snapshots, and then may falsify one start timestamp.
func randomStampedHistory(rng *rand.Rand) (h stampedHistory) {
	h.hasLists = rng.IntN(3) == 0
	verbs := [][]string{{"r", "r", "w"}, {"r", "w", "w", "scan"}}[rng.IntN(2)]
	values := []int{3, 1000}[rng.IntN(2)]
	if h.hasLists {
		verbs = []string{"r", "append"}
	}
	states := []stampedState{{}} // after each timestamp
	for i := range 3 + rng.IntN(4) {
		now := len(states)
		x := stampedTxn{start: max(0, now-1-rng.IntN(3)/2), commit: now}
		for k := range 1 + rng.IntN(3) {
			step := stampedStep{verb: verbs[rng.IntN(len(verbs))], key: string(rune('a' + rng.IntN(3)))}
			step.value = 1 + (10*i+k)%values
			if h.hasLists {
				step.value = 1 + 10*i + k
			}
			x.steps = append(x.steps, step)
		}
		_, found := states[x.start].run(x.steps, h.hasLists)
		for k := range x.steps {
			x.steps[k].found = found[k]
		}
		x.isPending = x.writes() && rng.IntN(5) == 0
		after, _ := states[now-1].run(x.steps, h.hasLists)
		if x.isPending && rng.IntN(3) == 0 {
			after = states[now-1]
		}
		states = append(states, after)
		h.txns = append(h.txns, x)
	}
	if x := &h.txns[rng.IntN(len(h.txns))]; rng.IntN(4) > 0 {
		x.start = rng.IntN(x.commit + 1)
	}
	return h
}

func (h stampedHistory) String() string {
	model := map[bool]string{false: "rw-register", true: "list-append"}[h.hasLists]
	lines := []string{fmt.Sprintf(`{"pinyon":"history","version":1,"model":%q}`, model)}
	for i, x := range h.txns {
		var in, out []string
		for _, s := range x.steps {
			head := fmt.Sprintf(`[%q,%q,`, s.verb, s.key)
			if s.verb == "scan" {
				head = `["scan",{},`
			}
			if s.writes() {
				in = append(in, fmt.Sprint(head, s.value, "]"))
				out = append(out, in[len(in)-1])
			} else {
				in = append(in, head+"null]")
				out = append(out, head+s.found+"]")
			}
		}
		rest := fmt.Sprintf(`"out":[%s],"return":100,"outcome":"ok","hints":{"start_ts":%d`, strings.Join(out, ","), x.start)
		if x.isPending {
			rest = fmt.Sprintf(`"outcome":"info","hints":{"start_ts":%d`, x.start)
		} else if x.writes() {
			rest += fmt.Sprintf(`,"commit_ts":%d`, x.commit)
		}
		lines = append(lines, fmt.Sprintf(`{"process":%d,"f":"txn","in":[%s],"invoke":%[1]d,%[3]s}}`, i, strings.Join(in, ","), rest))
	}
	return strings.Join(lines, "\n") + "\n"
}

// isPossible is the reference. It tries every timestamp for each pending transaction, and every order of equal ones.
func (h stampedHistory) isPossible(level string, writers []stampedTxn, next int) bool {
	if next == len(h.txns) {
		return h.fits(level, writers)
	}
	x := h.txns[next]
	if (x.isPending || !x.writes()) && h.isPossible(level, writers, next+1) {
		return true
	}
	earliest, latest := x.commit, x.commit
	if x.isPending {
		earliest, latest = x.start, len(h.txns)+1
	}
	for x.commit = earliest; x.commit <= latest && x.writes(); x.commit++ {
		for at := range len(writers) + 1 {
			with := slices.Insert(slices.Clone(writers), at, x)
			isSorted := slices.IsSortedFunc(with, func(a, b stampedTxn) int { return a.commit - b.commit })
			if isSorted && h.isPossible(level, with, next+1) {
				return true
			}
		}
	}
	return false
}

// fits reports whether each transaction read the commits up to its start, and the level allows it that snapshot. At
// serializable, it must instead have read the state at its commit too.
func (h stampedHistory) fits(level string, writers []stampedTxn) bool {
	states := []stampedState{{}}
	for _, x := range writers {
		after, _ := states[len(states)-1].run(x.steps, h.hasLists)
		states = append(states, after)
	}
	readsFrom := func(x stampedTxn, snapshot int) bool {
		_, found := states[snapshot].run(x.steps, h.hasLists)
		return x.isPending || slices.EqualFunc(x.steps, found, func(s stampedStep, f string) bool { return s.found == f })
	}
	upTo := func(timestamp int) int {
		return len(slices.DeleteFunc(slices.Clone(writers), func(x stampedTxn) bool { return x.commit > timestamp }))
	}
	readsFromAny := func(x stampedTxn, oldest, newest int) bool {
		for snapshot := oldest; snapshot <= newest; snapshot++ {
			if readsFrom(x, snapshot) {
				return true
			}
		}
		return false
	}
	for place, x := range writers {
		oldest := place
		conflicts := func(s stampedStep) bool {
			return s.writes() && slices.ContainsFunc(x.steps, func(own stampedStep) bool { return own.writes() && own.key == s.key })
		}
		for level == "snapshot-isolation" && oldest > 0 && !slices.ContainsFunc(writers[oldest-1].steps, conflicts) {
			oldest--
		}
		if x.readsOwnAppendToOldList(states[min(upTo(x.start), place)], states[place]) {
			return false
		}
		first := upTo(x.start)
		if x.start == x.commit {
			first = upTo(x.start - 1)
		}
		if level == "snapshot-isolation" {
			first = max(first, oldest)
		}
		if level == "serializable" && !readsFrom(x, place) || !readsFromAny(x, first, min(upTo(x.start), place)) {
			return false
		}
	}
	return !slices.ContainsFunc(h.txns, func(x stampedTxn) bool { return !x.writes() && !readsFrom(x, upTo(x.start)) })
}

func withStartsAt(level string) pinyon.Options {
	return pinyon.Options{Level: level, Oracles: []string{"commit-order:idle-writes=new,reads=exact,serial-order=same"}}
}

// verifyChangedProof returns what pinyon verify says of the proof of r, after an optional change to it.
func verifyChangedProof(t *testing.T, path string, r *pinyon.Result, change func(*verify.File)) verify.Result {
	t.Helper()
	proof, err := r.Proof()
	if err != nil {
		t.Fatal(err)
	}
	if change != nil {
		change(proof)
	}
	saved, _ := json.Marshal(proof)
	verified, _, err := pinyon.VerifyFile(t.Context(), path, savedAs(t, "proof.json", string(saved)), pinyon.Options{})
	if err != nil {
		t.Fatal(err)
	}
	return verified
}

// isIndependent reports whether the verifier reached its answer without repeating the check.
func isIndependent(r verify.Result) bool {
	return !strings.Contains(r.Reason+strings.Join(r.Notes, " "), "with start timestamps")
}

func TestStartTimestampsAgreeWithAllOrders(t *testing.T) {
	seen := map[string]int{
		"so it must see exactly": 0, "so it did not commit before then": 0, "so one of them must see the other": 0,
	}
	forged := 0
	for seed := range uint64(effort.Cases(600, 20_000)) {
		h := randomStampedHistory(rand.New(rand.NewPCG(seed, 7)))
		level := []string{"snapshot-isolation", "serializable", "transactional-prefix"}[seed%3]
		path := savedAs(t, "h.jsonl", h.String())
		r, err := checkFileAllowing(t.Context(), path, withStartsAt(level))
		if err != nil {
			t.Fatal(err)
		}
		if isPossible := h.isPossible(level, nil, 0); r.Kind == spec.Unknown || isPossible == (r.Kind == spec.Violation) {
			t.Fatalf("seed %d, %s: the reference says %v, but\n%s\n%s", seed, level, isPossible, r, h)
		}
		for sentence := range seen {
			seen[sentence] += algo.OneIf(strings.Contains(strings.Join(strings.Fields(r.String()), " "), sentence))
		}
		if r.Kind == spec.Vacuous {
			continue
		}
		if v := verifyChangedProof(t, path, r, nil); v.Answer != verify.Accepted || !isIndependent(v) {
			t.Fatalf("seed %d, %s: the proof gets %+v\n%s\n%s", seed, level, v, r, h)
		}
		if r.Kind != spec.Consistent || h.isPossible("snapshot-isolation", nil, 0) {
			continue
		}
		forged++
		v := verifyChangedProof(t, path, r, func(proof *verify.File) { proof.Level = "snapshot-isolation" })
		if v.Answer != verify.Refused || !isIndependent(v) {
			t.Fatalf("seed %d: a pass at %s, as one at snapshot-isolation, gets %+v\n%s", seed, level, v, h)
		}
	}
	for sentence, count := range seen {
		if least := 1 + 4*algo.OneIf(strings.Contains(sentence, "must see")); count < least {
			t.Errorf("only %d explanations say %q", count, sentence)
		}
	}
	if forged < 5 {
		t.Errorf("only %d passes break snapshot isolation", forged)
	}
}

// stampedLine returns a completed transaction that runs from the time at for 10 ns. Its reads have their results.
func stampedLine(process, at int, steps, hints string) string {
	asked := regexp.MustCompile(`\["r",("?\w+"?),(?:\[[^\]]*\]|[^\]]*)\]`).ReplaceAllString(steps, `["r",$1,null]`)
	return fmt.Sprintf(`{"process":%d,"f":"txn","in":[%s],"out":[%s],"invoke":%d,"return":%d,"outcome":"ok","hints":{%s}}`+"\n",
		process, asked, steps, at, at+10, hints)
}

func headerOf(model string) string {
	return fmt.Sprintf(`{"pinyon":"history","version":1,"model":%q}`+"\n", model)
}

func TestLevelAppliesToSnapshotAtStart(t *testing.T) {
	overlap := func(model, first, second string) string {
		return headerOf(model) + stampedLine(0, 0, first, `"start_ts":1,"commit_ts":3`) +
			stampedLine(1, 0, second, `"start_ts":2,"commit_ts":5`)
	}
	blind := overlap("rw-register", `["w","x",1]`, `["w","x",2]`)
	behindSession := headerOf("rw-register") + stampedLine(0, 0, `["w","x",1]`, `"start_ts":1,"commit_ts":3`) +
		stampedLine(0, 20, `["w","y",2]`, `"start_ts":2,"commit_ts":5`)
	// A client reads x, and then writes y. Meanwhile another client writes x, and commits at 9.
	afterRead := func(found string, startOfRead, startOfWrite int) string {
		return headerOf("rw-register") + strings.Replace(stampedLine(1, 0, `["w","x",1]`, `"start_ts":1,"commit_ts":9`),
			`"return":10`, `"return":90`, 1) +
			stampedLine(0, 0, `["r","x",`+found+`]`, fmt.Sprint(`"start_ts":`, startOfRead)) +
			stampedLine(0, 20, `["w","y",2]`, fmt.Sprint(`"commit_ts":12,"start_ts":`, startOfWrite))
	}
	for _, c := range []struct{ history, level, want string }{
		{afterRead("null", 3, 3), "strong-session-snapshot-isolation", "consistent: "},
		{afterRead("null", 3, 3), "strong-snapshot-isolation", "consistent: "},
		{afterRead("null", 4, 3), "strong-snapshot-isolation", "consistent: "},
		{afterRead("1", 9, 3), "strong-session-snapshot-isolation", "precedes T3 by session."},
		{blind, "snapshot-isolation", "T1 and T2 both wrote key x, so one of them must see the other."},
		{blind, "strong-snapshot-isolation", "both wrote key x"},
		{blind, "serializable", "consistent: "},
		{blind, "transactional-prefix", "consistent: "},
		{overlap("txn-counter", `["add","x",1]`, `["add","x",2]`), "snapshot-isolation", "both wrote key x"},
		{overlap("txn-set", `["add","x",1]`, `["add","x",2]`), "snapshot-isolation", "both wrote key x"},
		{overlap("rw-register", `["w","x",1]`, `["w","y",2]`), "snapshot-isolation", "consistent: "},
		{behindSession, "snapshot-isolation", "consistent: "},
		{behindSession, "strict-serializable", "consistent: "},
		{behindSession, "strong-session-snapshot-isolation", "T1 precedes T2 by session."},
		{behindSession, "strong-session-transactional-prefix", "T1 precedes T2 by session."},
	} {
		path := savedAs(t, "h.jsonl", c.history)
		r, err := checkFileAllowing(t.Context(), path, withStartsAt(c.level))
		if err != nil {
			t.Fatal(err)
		}
		if got := strings.Join(strings.Fields(r.String()), " "); !strings.Contains(got, c.want) {
			t.Errorf("%s: want %q, got %s\n%s", c.level, c.want, got, c.history)
		}
		if v := verifyChangedProof(t, path, r, nil); r.Kind != spec.Vacuous && (v.Answer != verify.Accepted || !isIndependent(v)) {
			t.Errorf("%s: the proof gets %+v\n%s", c.level, v, c.history)
		}
	}
}

// Pending appends lead to the search with twins, whose order must still give the last two reads one snapshot.
func TestReadsOfOneStartShareASnapshot(t *testing.T) {
	text := headerOf("list-append") + stampedLine(3, 3, `["append",5,1]`, `"start_ts":1000,"commit_ts":1001`) +
		`{"process":2,"f":"txn","in":[["r",2,null],["r",5,null],["append",1,3]],"invoke":55,"outcome":"info"}` + "\n" +
		`{"process":6,"f":"txn","in":[["append",1,6]],"invoke":88,"outcome":"info","hints":{"start_ts":1003}}` + "\n" +
		stampedLine(8, 109, `["append",3,9]`, `"start_ts":1003,"commit_ts":1006`) +
		stampedLine(1, 112, `["append",5,10],["r",3,[]]`, `"start_ts":1003,"commit_ts":1005`) +
		`{"process":3,"f":"txn","in":[["append",1,13],["append",0,14]],"invoke":156,"outcome":"info"}` + "\n" +
		stampedLine(1, 169, `["append",2,15],["append",4,16]`, `"start_ts":1006,"commit_ts":1007`) +
		stampedLine(1, 222, `["r",4,[16]],["r",5,[1,10]],["r",4,[16]]`, `"start_ts":1008`) +
		stampedLine(11, 269, `["r",1,[3,6,13]],["r",1,[3,6,13]],["r",3,[9]]`, `"start_ts":1008`)
	r, err := pinyon.CheckFile(t.Context(), savedAs(t, "h.jsonl", text), withStartsAt("snapshot-isolation"))
	if err != nil || r.Kind != spec.Consistent {
		t.Errorf("got %v, %v", r, err)
	}
}

func TestMarkersAreNoTimestamps(t *testing.T) {
	// Between two writes, a transaction reads x, or reads it and writes the same value.
	history := func(steps, hints string) string {
		return headerOf("rw-register") + stampedLine(0, 0, `["w","x",1]`, `"start_ts":1001,"commit_ts":1002`) +
			stampedLine(1, 20, steps, hints) + stampedLine(0, 40, `["w","x",2]`, `"start_ts":1005,"commit_ts":1006`) +
			stampedLine(0, 60, `["r","x",2]`, `"start_ts":1007`)
	}
	check := func(text string) (spec.Kind, string) {
		r, err := pinyon.CheckFile(t.Context(), savedAs(t, "h.jsonl", text), withStartsAt("snapshot-isolation"))
		if err != nil {
			t.Fatal(err)
		}
		return r.Kind, strings.Join(r.Report.WarningLines(), " ")
	}
	const read, rewrite = `["r","x",1]`, `["r","x",1],["w","x",1]`
	for _, marker := range []string{
		`-1`, `"-1"`, `-7`, `0`, `"0"`, `9223372036854775807`, `18446744073709551615`, `"18446744073709551615"`,
		`18446744073709552000`, `"0xFFFFFFFFFFFFFFFF"`,
	} {
		for _, text := range []string{
			history(read, `"start_ts":`+marker),
			history(read, `"commit_ts":`+marker),
			history(rewrite, `"start_ts":1003,"commit_ts":`+marker),
			history(rewrite, `"commit_ts":1004,"start_ts":`+marker),
		} {
			if kind, warnings := check(text); kind != spec.Vacuous || !strings.Contains(warnings, "is a marker such as") {
				t.Errorf("got %v with the warnings %q for\n%s", kind, warnings, text)
			}
			// The other timestamps still count.
			if kind, _ := check(strings.Replace(text, `"start_ts":1007`, `"start_ts":1004`, 1)); kind != spec.Violation {
				t.Errorf("got %v with a last read at 1004 for\n%s", kind, text)
			}
		}
		if kind, warnings := check(history(read, `"start_ts":1003,"commit_ts":`+marker)); kind != spec.Consistent {
			t.Errorf("%s beside the start of a read: got %v, %s", marker, kind, warnings)
		}
	}
	// In a store that counts from 0, a snapshot at 0 is empty, but a transaction that starts later cannot commit there.
	fromZero := func(text string) string { return strings.ReplaceAll(text, `_ts":100`, `_ts":`) }
	if kind, _ := check(fromZero(history(read, `"start_ts":0`))); kind != spec.Violation {
		t.Errorf("a read of a later commit at 0: got %v", kind)
	}
	if kind, _ := check(fromZero(history(rewrite, `"start_ts":3,"commit_ts":0`))); kind != spec.Vacuous {
		t.Errorf("a commit at 0 after a start at 3: got %v", kind)
	}
	timedOut := `{"process":2,"f":"txn","in":[["w","x",3]],"invoke":80,"outcome":"info","hints":{"start_ts":0,"commit_ts":0}}` + "\n" +
		stampedLine(0, 100, `["r","x",3]`, `"start_ts":1009`)
	if kind, warnings := check(fromZero(history(read, `"start_ts":1003`) + timedOut)); kind == spec.Violation {
		t.Errorf("timestamps of 0 after a timeout: got %v, %s", kind, warnings)
	}
}

func TestStartTimestamps(t *testing.T) {
	history := func(model, found, hints string) string {
		return fmt.Sprintf(`{"pinyon":"history","version":1,"model":%q}
{"process":0,"f":"txn","in":[["w","a",1]],"out":[["w","a",1]],"invoke":0,"return":50,"hints":{"start_ts":100,"commit_ts":150}}
{"process":1,"f":"txn","in":[["r","a",null],["w","c",1]],"out":[["r","a",%s],["w","c",1]],"invoke":40,"return":90,"hints":{%s}}
{"process":1,"f":"txn","in":[["r","a",null]],"out":[["r","a",1]],"invoke":100,"return":110,"hints":{"start_ts":210,"commit_ts":0}}
`, model, found, hints)
	}
	const missed = `"start_ts":170,"commit_ts":200`
	for _, c := range []struct{ level, oracle, found, hints, want string }{
		{"snapshot-isolation", "", "null", `"start_ts":140,"commit_ts":200`, "consistent: snapshot-isolation"},
		{"snapshot-isolation", "", "null", missed, "up to then. It must see T1 (commit_ts 150), which wrote key a."},
		{"serializable", "", "1", `"start_ts":140,"commit_ts":200`, "It must not see T1 (commit_ts 150), which wrote key a."},
		{"serializable", "", "1", `"start_ts":200,"commit_ts":200`, "consistent: serializable"},
		{"serializable", "", "1", `"start_ts":201,"commit_ts":200`, "start_ts 201, which is after its own commit_ts 200"},
		{"serializable", "", "1", `"commit_ts":200`, "start_ts is missing from 1 of the transactions that write"},
		{"read-committed", "", "null", missed, "some transactions were not checked against their start timestamps"},
		{"snapshot-isolation", ":reads=at-most", "null", missed, "since with reads=at-most no timestamp describes"},
		{"serializable", ":serial-order=differs", "null", missed, "the timestamps are no serial order"},
		{"snapshot-isolation", ":reads=exact", "1", `"start_ts":[150,0],"commit_ts":200`, "it is not written like commit_ts"},
		{"snapshot-isolation", ":reads=exact", "1", `"start_ts":"0/16B3748","commit_ts":200`, "it is not written like commit_ts"},
	} {
		text := strings.ReplaceAll(history("rw-register", c.found, c.hints), `"hints"`, `"outcome":"ok","hints"`)
		path := savedAs(t, "h.jsonl", text)
		r, err := checkFileAllowing(t.Context(), path, pinyon.Options{Level: c.level, Oracles: []string{"commit-order" + c.oracle}})
		if err != nil {
			t.Fatal(err)
		}
		got := strings.Join(strings.Fields(r.String()+strings.Join(r.Report.WarningLines(), " ")), " ")
		if !strings.Contains(got, c.want) {
			t.Errorf("%s, %s: want %q, got %s", c.level, c.hints, c.want, got)
		}
		if c.oracle != "" && r.Kind == spec.Violation { // the commit_ts 0 of the last transaction must not count
			t.Errorf("%s, %s: %s", c.oracle, c.hints, got)
		}
		if len(r.Report.WarningLines()) > 0 && r.Kind != spec.Violation {
			continue
		}
		proof, err := r.Proof()
		if err != nil {
			t.Fatal(err)
		}
		saved, _ := json.Marshal(proof)
		verified, _, err := pinyon.VerifyFile(t.Context(), path, savedAs(t, "proof.json", string(saved)), pinyon.Options{})
		if err != nil || verified.Answer != verify.Accepted {
			t.Errorf("%s, %s: the proof gets %+v, %v", c.level, c.hints, verified, err)
		}
	}
}

func TestUnusedStartsOfWritersLeaveTheReadersOrdered(t *testing.T) {
	path := savedAs(t, "h.jsonl", `{"pinyon":"history","version":1,"model":"rw-register"}
{"process":0,"f":"txn","in":[["w","a",1]],"out":[["w","a",1]],"invoke":0,"return":50,"outcome":"ok","hints":{"start_ts":10,"commit_ts":100}}
{"process":1,"f":"txn","in":[["r","a",null]],"out":[["r","a",1]],"invoke":0,"return":60,"outcome":"ok","hints":{"commit_ts":50}}
`)
	options := pinyon.Options{Level: "snapshot-isolation", Oracles: []string{"commit-order:reads=at-most"}}
	if r, err := checkFileAllowing(t.Context(), path, options); err != nil || r.Kind != spec.Violation {
		t.Errorf("got %v, %v", r, err)
	}
}
