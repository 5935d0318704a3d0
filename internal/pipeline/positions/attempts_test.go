package positions

// This file tests a store in which a pending write may take effect without a new position. Besides plain reads, attempts
// show that: calls that tried to write and changed nothing, such as a refused compare-and-set.

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"pinyon"
	"pinyon/engine/spec"
	"pinyon/engine/verify"
	"pinyon/internal/testkit/effort"
)

// A request to an object whose state is a small number: the value of a register, or a bit for each element of a set.
type objectRequest struct {
	isRead bool
	// apply returns the next state, and the call with its result as fields of JSON.
	apply func(state int) (next int, call, result string)
}

func registerRequest(r *rand.Rand) objectRequest {
	from := 1 + r.IntN(2)
	to := 1 + r.IntN(2)
	return pick(r,
		objectRequest{isRead: true, apply: func(state int) (int, string, string) {
			return state, `"f":"get"`, fmt.Sprintf(`,"out":%d`, state)
		}},
		objectRequest{apply: func(int) (int, string, string) { return to, fmt.Sprintf(`"f":"put","in":%d`, to), "" }},
		objectRequest{apply: func(state int) (int, string, string) {
			call := fmt.Sprintf(`"f":"cas","in":[%d,%d]`, from, to)
			if state != from {
				return state, call, `,"out":false`
			}
			return to, call, `,"out":true`
		}})
}

func setRequest(r *rand.Rand) objectRequest {
	element := 1 + r.IntN(2)
	bit := 1 << (element - 1)
	call := func(name string) string { return fmt.Sprintf(`"f":%q,"in":%d`, name, element) }
	result := func(isTrue bool) string { return fmt.Sprintf(`,"out":%t`, isTrue) }
	return pick(r,
		objectRequest{isRead: true, apply: func(state int) (int, string, string) {
			return state, call("contains"), result(state&bit != 0)
		}},
		objectRequest{apply: func(state int) (int, string, string) {
			return state | bit, call("add"), result(state&bit == 0)
		}},
		objectRequest{apply: func(state int) (int, string, string) {
			return state &^ bit, call("remove"), result(state&bit != 0)
		}})
}

// An event is a request with its outcome. Each is called after the last has returned.
type event struct {
	objectRequest
	process, key int
	call, result string
	isPending    bool
	// position is what the store reports, and index is the true number of changes so far.
	position, index int
}

// An attemptStore keeps the position when a write changes nothing.
type attemptStore struct {
	store
	model string
	keys  int
	// addsIndex gives each operation its true index too, for the oracle applied-index.
	addsIndex bool
}

func drawAttemptStore(r *rand.Rand) attemptStore {
	s := attemptStore{model: pick(r, "kv", "set"), keys: 1 + r.IntN(2), addsIndex: r.IntN(4) == 0}
	s.store = pick(r,
		store{oracle: "commit-order:idle-writes=same", writeHint: "commit_ts", readHint: "commit_ts", hasOneLog: true},
		store{oracle: "postgres:idle-writes=same,deletes=continue", writeHint: "lsn", readHint: "lsn"},
		store{oracle: "key-version:idle-writes=same,deletes=continue", writeHint: "version", readHint: "version"})
	if s.addsIndex {
		s.oracle += "\napplied-index:idle-writes=same"
	}
	return s
}

// run returns a history that begins with a write and a read of each key, which leave it in the state 1.
// timeouts is the probability that a write is pending, and stuck that such a write gets no new position.
func (s attemptStore) run(r *rand.Rand, ops int, timeouts, stuck float64) (events []event) {
	const clients = 3
	draw := map[string]func(*rand.Rand) objectRequest{"kv": registerRequest, "set": setRequest}[s.model]
	states := make([]int, s.keys)
	ends := make([]int, s.keys) // by log
	process := r.Perm(clients)
	index := 0
	for len(events) < 2*s.keys+ops {
		client := r.IntN(clients)
		e := event{objectRequest: draw(r), process: process[client], key: r.IntN(s.keys)}
		isOpening := len(events) < 2*s.keys
		if isOpening {
			e.key = len(events) / 2
		}
		var next int
		next, e.call, e.result = e.apply(states[e.key])
		if isOpening && (next != 1 || e.isRead != (len(events)%2 == 1) || !e.isRead && states[e.key] == 1) {
			continue
		}
		e.isPending = !isOpening && !e.isRead && r.Float64() < timeouts
		isLost := e.isPending && r.IntN(4) == 0
		if next != states[e.key] && !isLost {
			states[e.key] = next
			index++
			if !e.isPending || r.Float64() >= stuck {
				ends[s.logOf(e.key)]++
			}
		}
		e.position = ends[s.logOf(e.key)]
		e.index = index
		if e.isPending {
			process[client] += clients
		}
		events = append(events, e)
	}
	return events
}

func (s attemptStore) text(events []event) string {
	var b strings.Builder
	b.WriteString(`{"pinyon":"history","version":1}` + "\n")
	for i, e := range events {
		fmt.Fprintf(&b, `{"process":%d,"key":"k%d",%s,"invoke":%d`, e.process, e.key, e.call, 10*i)
		if e.isPending {
			b.WriteString(`,"outcome":"info"}` + "\n")
			continue
		}
		hint, indexHint := s.writeHint, "index"
		if e.isRead {
			hint, indexHint = s.readHint, "applied"
		}
		hints := fmt.Sprintf("%q:%d", hint, e.position)
		if s.addsIndex {
			hints += fmt.Sprintf(",%q:%d", indexHint, e.index)
		}
		fmt.Fprintf(&b, `%s,"return":%d,"outcome":"ok","hints":{%s}}`+"\n", e.result, 10*i+5, hints)
	}
	return b.String()
}

// A logEnd is how far an order has come in one log. isClosed says that a read has seen all writes of that position.
type logEnd struct {
	position int
	isClosed bool
}

// allows is the reference. It looks for a legal order in which the positions never fall, and a change that follows a
// read has a higher position than that read. precedes is the order of the level, on indexes into events.
func (s attemptStore) allows(events []event, precedes func(a, b int) bool) bool {
	var extend func(placed uint, states [2]int, ends [2]logEnd) bool
	extend = func(placed uint, states [2]int, ends [2]logEnd) bool {
		isComplete := true
		for next, e := range events {
			if placed>>next&1 != 0 {
				continue
			}
			isComplete = isComplete && e.isPending
			mustWait := false
			for other := range events {
				mustWait = mustWait || placed>>other&1 == 0 && !events[other].isPending && precedes(other, next)
			}
			state, _, result := e.apply(states[e.key])
			end := ends[s.logOf(e.key)]
			if end.isClosed && state != states[e.key] {
				end = logEnd{position: end.position + 1}
			}
			if mustWait || !e.isPending && (result != e.result || e.position < end.position) {
				continue
			}
			if !e.isPending {
				end = logEnd{position: e.position, isClosed: e.isRead || end.isClosed && e.position == end.position}
			}
			nextStates, nextEnds := states, ends
			nextStates[e.key] = state
			nextEnds[s.logOf(e.key)] = end
			if extend(placed|1<<next, nextStates, nextEnds) {
				return true
			}
		}
		return isComplete
	}
	return extend(0, [2]int{}, [2]logEnd{})
}

func isCompletePass(result *pinyon.Result) bool {
	v := result.Report.Verdict
	return v.Kind == spec.Consistent && !slices.ContainsFunc(v.Warnings(), func(w spec.Remark) bool { return w.Clause != "" })
}

func TestAWriteWithinOnePositionIsAViolation(t *testing.T) {
	effort.Slow(t)
	dir := t.TempDir()
	cases := max(*caseCount, effort.Cases(1500, 20_000))
	impossible, reserved, failures := 0, 0, 0
	for seed := 0; seed < cases && failures < 5; seed++ {
		r := rand.New(rand.NewPCG(uint64(seed), 16))
		s := drawAttemptStore(r)
		events := s.run(r, 3+r.IntN(3), 0.5, 0.8)
		level := pick(r, "linearizable", "sequential", "session", "monotonic-reads", "max-staleness:1s")
		precedes := func(a, b int) bool {
			return a < b && (level == "linearizable" || level == "sequential" && events[a].process == events[b].process)
		}
		q := newRequest(t, dir, s.text(events), s.model, level, s.oracle)
		result := q.check(t, 0)
		isViolation := result.Report.Verdict.Kind == spec.Violation
		if s.allows(events, precedes) {
			// The reference knows neither the other levels nor gaps, and lets an attempt precede the write of its position.
			isExact := (level == "linearizable" || level == "sequential") && !s.addsIndex && s.writeHint != "version"
			keepsTies := func(a, b int) bool {
				isTie := events[a].position == events[b].position && s.logOf(events[a].key) == s.logOf(events[b].key)
				return precedes(a, b) || a < b && isTie && !events[b].isPending
			}
			if isViolation && isExact && s.allows(events, keepsTies) {
				failures++
				t.Errorf("seed %d, %v: a possible history is blamed\n%s", seed, q, s.text(events))
			}
			continue
		}
		impossible++
		answer := q.verify(t, result, unchanged)
		if !isViolation {
			reserved++
		}
		if isCompletePass(result) || (answer.Answer == verify.Accepted) != isViolation {
			failures++
			t.Errorf("seed %d, %v: got %v with the warnings %v, and its proof is %v\n%s",
				seed, q, result.Kind, result.Report.Verdict.Warnings(), answer, s.text(events))
		}
	}
	t.Logf("of %d impossible histories, %d pass with a reservation", impossible, reserved)
	if impossible < cases/100 || reserved > impossible/50 {
		t.Error("too few violations were found")
	}
}

func TestCorrectStoresWithAttemptsSeldomGetAReservation(t *testing.T) {
	effort.Slow(t)
	dir := t.TempDir()
	cases := max(*caseCount/10, effort.Cases(150, 2000))
	reserved := 0
	for seed := range cases {
		r := rand.New(rand.NewPCG(uint64(seed), 17))
		s := drawAttemptStore(r)
		events := s.run(r, pick(r, 10, 100, 1200), pick(r, 0.02, 0.2), 0 /* stuck */)
		level := pick(r, "linearizable", "sequential", "session", "max-staleness:1s")
		q := newRequest(t, dir, s.text(events), s.model, level, s.oracle)
		v := q.check(t, 0).Report.Verdict
		if v.Kind != spec.Consistent {
			t.Errorf("seed %d, %v: got %v", seed, q, v.Kind)
		}
		if v.LeavesUnchecked(spec.ClausePositions) {
			reserved++

		}
	}
	if reserved > cases/50 {
		t.Errorf("%d of %d passes leave the positions unchecked", reserved, cases)
	}
}

// The last transaction changes nothing, and so may keep the timestamp 3. But it saw a write that the snapshot at 3 lacks.
func TestIdleTransactionThatSawAPendingWrite(t *testing.T) {
	const text = `{"pinyon":"history","version":1}
{"process":0,"f":"txn","in":[["w","k",1]],"invoke":0,"return":10,"outcome":"ok","hints":{"commit_ts":3}}
{"process":1,"f":"txn","in":[["r","k",null]],"out":[["r","k",1]],"invoke":20,"return":25,"outcome":"ok","hints":{"commit_ts":3}}
{"process":1,"f":"txn","in":[["w","k",2]],"invoke":30,"outcome":"info"}
{"process":2,"f":"txn","in":[["r","k",null],["w","k",2]],"out":[["r","k",2],["w","k",2]],"invoke":40,"return":50,"outcome":"ok","hints":{"commit_ts":%d}}
`
	for _, level := range isolationLevels {
		for lastPosition, isPossible := range map[int]bool{3: false, 4: true} {
			q := newRequest(t, t.TempDir(), fmt.Sprintf(text, lastPosition), transactions, level, "commit-order:idle-writes=same")
			result := q.check(t, 0)
			answer := q.verify(t, result, unchanged)
			isViolation := !isPossible && level == "serializable"
			if isCompletePass(result) != isPossible || (result.Kind == spec.Violation) != isViolation ||
				(answer.Answer == verify.Accepted) != (isPossible || isViolation) {
				t.Errorf("%s, last at %d: the warnings are %v, and the proof is %v",
					level, lastPosition, result.Report.Verdict.Warnings(), answer)
			}
			answer = q.verify(t, result, func(f *verify.File) {
				claimsPass([]int{0, 1, 2, 3})(f)
				f.IgnoresPositions = false
			})
			if (answer.Answer == verify.Accepted) != isPossible {
				t.Errorf("%s, last at %d: a pass that disclaims nothing is %v", level, lastPosition, answer)
			}
		}
	}
}

// A proof may lack the disclaimer, so the verifier must see the pending write by itself.
func TestNoProofHidesAPendingWriteBeforeAnAttempt(t *testing.T) {
	const text = `{"pinyon":"history","version":1}
{"process":0,"f":"put","key":"k","in":1,"invoke":0,"return":10,"outcome":"ok","hints":{"lsn":3}}
{"process":1,"f":"get","key":"k","out":1,"invoke":20,"return":25,"outcome":"ok","hints":{"lsn":3}}
{"process":1,"f":"put","key":"k","in":2,"invoke":30,"outcome":"info"}
{"process":2,"f":"cas","key":"k","in":[1,5],"out":false,"invoke":40,"return":50,"outcome":"ok","hints":{"lsn":3}}
`
	q := newRequest(t, t.TempDir(), text, "kv", "linearizable", "postgres")
	result := q.check(t, 0)
	if result.Kind != spec.Violation || !strings.Contains(result.String(), "although it reports lsn 3") {
		t.Errorf("got %v", result)
	}
	if answer := q.verify(t, result, unchanged); answer.Answer != verify.Accepted {
		t.Errorf("the proof is %v", answer)
	}
	if answer := q.verify(t, result, claimsPass([]int{0, 1, 2, 3})); answer.Answer != verify.Refused {
		t.Errorf("the forged pass is %v", answer)
	}
}

// This store need not number a delete, so the refusal may have seen one at the position of the read.
func TestAnUnnumberedWriteMayComeBeforeAnAttempt(t *testing.T) {
	const text = `{"pinyon":"history","version":1}
{"process":0,"f":"put","key":"k","in":1,"invoke":0,"return":10,"outcome":"ok","hints":{"version":3}}
{"process":1,"f":"get","key":"k","out":1,"invoke":20,"return":25,"outcome":"ok","hints":{"version":3}}
{"process":1,"f":"delete","key":"k","invoke":30,"outcome":"info"}
{"process":2,"f":"cas","key":"k","in":[1,5],"out":false,"invoke":40,"return":50,"outcome":"ok","hints":{"version":3}}
`
	q := newRequest(t, t.TempDir(), text, "kv", "linearizable", "key-version:idle-writes=same,deletes=continue")
	q.wantVerdict(t, spec.Consistent)
}

// Whichever addition comes last, the set has the element that the first read's own client adds later.
func TestAnotherWriteDoesNotHideTheOwnFutureInASet(t *testing.T) {
	const text = `{"pinyon":"history","version":1}
{"process":0,"f":"remove","in":2,"invoke":0,"return":10,"outcome":"ok","hints":{"commit_ts":1}}
{"process":1,"f":"contains","in":1,"out":false,"invoke":20,"return":25,"outcome":"ok","hints":{"commit_ts":3}}
{"process":1,"f":"add","in":2,"invoke":30,"outcome":"info"}
{"process":2,"f":"add","in":5,"invoke":30,"outcome":"info"}
{"process":3,"f":"contains","in":2,"out":true,"invoke":60,"return":70,"outcome":"ok","hints":{"commit_ts":%d}}
`
	for lastPosition, isPossible := range map[int]bool{3: false, 4: true} {
		q := newRequest(t, t.TempDir(), fmt.Sprintf(text, lastPosition), "set", "monotonic-reads", timestamps.oracle)
		result := q.check(t, 0)
		warnings := fmt.Sprint(result.Report.Verdict.Warnings())
		if isCompletePass(result) != isPossible || strings.Contains(warnings, "a later write of its own process") == isPossible {
			t.Errorf("last read at %d: the warnings are %s", lastPosition, warnings)
		}
		answer := q.verify(t, result, func(f *verify.File) { f.IgnoresPositions = false })
		if (answer.Answer == verify.Accepted) != isPossible {
			t.Errorf("last read at %d: a pass that disclaims nothing is %v", lastPosition, answer)
		}
	}
}

// No transaction at the timestamp 3 uses the key of the pending one, so it does not matter where that stands among them.
func TestUnrelatedPendingTransactionGetsNoReservation(t *testing.T) {
	const text = `{"pinyon":"history","version":1}
{"process":0,"f":"txn","in":[["w","k",1]],"invoke":0,"return":10,"outcome":"ok","hints":{"commit_ts":3}}
{"process":1,"f":"txn","in":[["r","k",null]],"out":[["r","k",1]],"invoke":20,"return":25,"outcome":"ok","hints":{"commit_ts":3}}
{"process":1,"f":"txn","in":[["w","m",2]],"invoke":30,"outcome":"info"}
{"process":2,"f":"txn","in":[["w","k",1]],"invoke":40,"return":50,"outcome":"ok","hints":{"commit_ts":3}}
{"process":2,"f":"txn","in":[["r","m",null]],"out":[["r","m",2]],"invoke":60,"return":65,"outcome":"ok","hints":{"commit_ts":4}}
`
	for _, level := range append([]string{"linearizable"}, isolationLevels...) {
		q := newRequest(t, t.TempDir(), text, transactions, level, "commit-order:idle-writes=same")
		if result := q.check(t, 0); !isCompletePass(result) {
			t.Errorf("%s: the warnings are %v", level, result.Report.Verdict.Warnings())
		}
	}
}
