package race

import (
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"pinyon/consistency/report"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/dbproxy"
	"pinyon/internal/testkit/effort"
)

// An instruction is one statement of a generated program. Each table has one number.
type instruction struct {
	verb  string // SELECT adds the table to the call's sum, UPDATE stores that sum plus one, and LOCK and COMMIT bracket a lock
	table string
}

func (in instruction) statement() dbproxy.Statement {
	s := dbproxy.Statement{Text: strings.TrimSpace(in.verb + " " + in.table), IsCommit: in.verb == "COMMIT"}
	s.Shape = s.Text
	if in.verb == "SELECT" || in.verb == "UPDATE" {
		s.Names = []string{in.table}
	}
	if in.verb == "UPDATE" {
		s.Changes = s.Names
	}
	return s
}

// A running call is a program with how far it has come.
type running struct {
	program []instruction
	next    int
	sum     int
}

// database is the data of one round.
type database struct {
	tables map[string]int
	holder *running // of the one lock
}

// run executes a call until it is about to make the statement with the index end, or must wait for the lock.
func (d *database) run(c *running, end int) (isBlocked bool) {
	for ; c.next < min(end, len(c.program)); c.next++ {
		switch in := c.program[c.next]; in.verb {
		case "SELECT":
			c.sum = 3*c.sum + d.tables[in.table]
		case "UPDATE":
			d.tables[in.table] = c.sum + 1
		case "LOCK":
			if d.holder != nil {
				return true
			}
			d.holder = c
		case "COMMIT":
			d.holder = nil
		}
	}
	return false
}

// interleave pauses the first program before the statement with the index at, and runs the second meanwhile.
func interleave(first, second []instruction, at int) (tables map[string]int, hasWaited bool) {
	d := &database{tables: map[string]int{}}
	a, b := &running{program: first}, &running{program: second}
	d.run(a, at)
	hasWaited = d.run(b, len(second))
	d.run(a, len(first))
	d.run(b, len(second))
	delete(d.tables, "logins")
	return d.tables, hasWaited
}

// programmed is a Service whose writes are programs. Timing never makes two of them overlap in the database.
type programmed struct {
	random   *rand.Rand
	programs map[string][]instruction
	api      API
	data     map[int]map[string]int
	// processes, if not 0, is the number of processes. Each has a mutex, which a call holds from start to end.
	processes int
	// changeTrace, if set, may change what the proxy reports of a call.
	changeTrace func([]dbproxy.Statement) []dbproxy.Statement
	isNeverHeld bool
	pauses      int
}

var login = []instruction{{"UPDATE", "logins"}}

func newProgrammed(seed uint64, programs map[string][]instruction) *programmed {
	s := &programmed{random: rand.New(rand.NewPCG(seed, 1)), programs: programs, data: map[int]map[string]int{}}
	for _, name := range algo.SortedKeys(programs) {
		s.api.Writes = append(s.api.Writes, Write{Name: name})
		programs[name] = slices.Concat(login, programs[name])
	}
	s.api.Reads = []string{"all"}
	programs["all"] = login
	return s
}

func generatePrograms(seed uint64, isCorrect bool) *programmed {
	r := rand.New(rand.NewPCG(seed, 2))
	programs := map[string][]instruction{}
	for i := range 2 + r.IntN(2) {
		var program []instruction
		for range 1 + r.IntN(5) {
			program = append(program, instruction{[]string{"SELECT", "SELECT", "UPDATE"}[r.IntN(3)], fmt.Sprint("t", r.IntN(4))})
		}
		program = append(program, instruction{"UPDATE", fmt.Sprint("t", r.IntN(4))})
		if isCorrect || r.IntN(3) == 0 {
			// A lock that begins too late protects only a part.
			start := 0
			if !isCorrect {
				start = r.IntN(len(program))
			}
			program = append(slices.Insert(program, start, instruction{verb: "LOCK"}), instruction{verb: "COMMIT"})
		}
		programs[fmt.Sprint("w", i)] = program
	}
	return newProgrammed(seed, programs)
}

func (s *programmed) Describe(context.Context, Settings) (API, error) { return s.api, nil }

func (s *programmed) Play(_ context.Context, p Plan) ([]Reply, error) {
	replies := slices.Repeat([]Reply{{Status: 200, End: 1}}, len(p.Calls))
	programs := make([][]instruction, 2)
	for i, call := range p.Calls {
		programs[i] = s.programs[call.Write]
		if !p.IsConcurrent {
			replies[i].Statements = algo.Map(programs[i], instruction.statement)
		}
		if s.changeTrace != nil {
			replies[i].Statements = s.changeTrace(replies[i].Statements)
		}
	}
	if p.Pause == nil {
		s.data[p.Round], _ = interleave(programs[0], programs[1], len(programs[0]))
		return replies, nil
	}
	s.pauses++
	paused, other := programs[p.Pause.Client], programs[1-p.Pause.Client]
	at := -1
	for range p.Pause.Point.Nth + 1 {
		at += 1 + slices.IndexFunc(paused[at+1:], func(in instruction) bool { return in.statement().Shape == p.Pause.Point.Shape })
	}
	if p.Pause.Point.HoldsReply {
		at++
	}
	pauseOutcome := Ended
	switch {
	case s.isNeverHeld:
		pauseOutcome, at = Missed, len(paused)
	case p.Pause.IsAlone:
		at = len(paused)
	case s.processes > 0 && s.random.IntN(s.processes) == 0:
		pauseOutcome, at = WaitedElsewhere, len(paused)
	}
	var hasWaited bool
	if s.data[p.Round], hasWaited = interleave(paused, other, at); hasWaited {
		pauseOutcome = WaitedInDatabase
	}
	replies[p.Pause.Client].PauseOutcome = pauseOutcome
	return replies, nil
}

func (s *programmed) Read(_ context.Context, round int) ([]Reply, error) {
	value := map[string]any{"id": s.random.Int()}
	for _, table := range []string{"t0", "t1", "t2", "t3"} {
		value[table] = s.data[round][table]
	}
	return []Reply{{Status: 200, Value: value}}, nil
}

func (s *programmed) Remove(context.Context, int) (Removal, error) { return Removal{}, nil }
func (s *programmed) Release(context.Context, int) error           { return nil }

// harmfulPauses is the reference. It pauses the first program before each statement, and returns where that leaves what
// neither order does.
func harmfulPauses(first, second []instruction) (harmful []int) {
	inOrder, _ := interleave(first, second, len(first))
	reversed, _ := interleave(first, second, 0)
	for at := range first {
		if tables, _ := interleave(first, second, at); !maps.Equal(tables, inOrder) && !maps.Equal(tables, reversed) {
			harmful = append(harmful, at)
		}
	}
	return harmful
}

func (s *programmed) find(t *testing.T, rounds int) *report.Races {
	t.Helper()
	result, err := Find(t.Context(), s, Options{Rounds: rounds, Proxy: 1})
	if err != nil {
		t.Fatal(err)
	}
	return result
}

func TestPausesFindEveryRaceThatOnePauseCanShow(t *testing.T) {
	var planted, correct, foundByDefault int
	for seed := range uint64(effort.Cases(60, 5000)) {
		isCorrect := seed%3 == 0
		s := generatePrograms(seed, isCorrect)
		usual := generatePrograms(seed, isCorrect).find(t, DefaultRounds)
		for i, p := range s.find(t, DefaultRounds+1).Pairs {
			programs := [2][]instruction{s.programs[p.Operations[0]], s.programs[p.Operations[1]]}
			harmful := [2][]int{harmfulPauses(programs[0], programs[1]), harmfulPauses(programs[1], programs[0])}
			races := harmful[0] != nil || harmful[1] != nil
			if races != (p.Verdict == spec.Violation) || races && isCorrect || p.Verdict == spec.Unknown ||
				!races && usual.Pairs[i].Verdict != p.Verdict {
				t.Errorf("seed %d: %s, but the pauses %v do harm in %v", seed, p.Headline(), harmful, programs)
				continue
			}
			if !races {
				correct++
				continue
			}
			planted++
			if usual.Pairs[i].Verdict == spec.Violation {
				foundByDefault++
			}
			// The window has a harmful pause at each of its ends, apart from the statements that do not conflict.
			w := p.Window
			isInWindow := func(at int) bool { return w.AfterIndex < at && at <= w.BeforeIndex }
			if !slices.ContainsFunc(harmful[w.Call], isInWindow) || w.HarmsAlone || w.Races != w.Rounds ||
				w.After != programs[w.Call][w.AfterIndex].statement().Text {
				t.Errorf("seed %d: the window is %+v, but the pauses %v do harm in %v", seed, w, harmful, programs)
			}
		}
	}
	t.Logf("%d planted races, %d of them found without pauses between reads, and %d correct pairs", planted, foundByDefault, correct)
	if planted < correct/5 || foundByDefault < planted*9/10 {
		t.Error("too few pairs race, or too few races are found by default")
	}
}

func checkThenWrite() map[string][]instruction {
	return map[string][]instruction{"add": {{"SELECT", "t1"}, {"SELECT", "t0"}, {"SELECT", "t2"}, {"UPDATE", "t0"}, {"UPDATE", "t3"}}}
}

func TestAMutexOfOneProcessDoesNotHideARace(t *testing.T) {
	misses := 0
	runs := effort.Cases(100, 5000)
	for seed := range uint64(runs) {
		s := newProgrammed(seed, checkThenWrite())
		s.processes = 2
		if w := s.find(t, DefaultRounds).Pairs[0].Window; w == nil {
			misses++
		} else if w.After != "SELECT t0" || w.Before != "UPDATE t0" && w.Before != "UPDATE t3" {
			t.Errorf("seed %d: the window is %+v", seed, w)
		}
	}
	if misses > runs/100 {
		t.Errorf("%d of %d searches miss the race", misses, runs)
	}
}

func TestAPassSaysWhatWasForced(t *testing.T) {
	s := newProgrammed(1, checkThenWrite())
	s.processes = 1
	result := s.find(t, DefaultRounds)
	want := "2 pauses, at 0 of which the other call had to wait for a lock, and 2 at which it waited outside the databases"
	if result.Verdict() != spec.Consistent || !strings.Contains(result.Summary(), want) || s.pauses > mostIdleWaits {
		t.Errorf("after %d rounds with a pause: %s", s.pauses, result.Summary())
	}
	// The pauses have tested nothing, so the pair gets all its timed rounds.
	if result.Pairs[0].Rounds != s.pauses+2*DefaultRounds || len(result.Notices().Texts()) != 1 || result.Notices()[0].Code != "waits-outside" {
		t.Errorf("with a mutex: %+v", result)
	}
	locked := checkThenWrite()
	locked["add"] = slices.Concat([]instruction{{verb: "LOCK"}}, locked["add"], []instruction{{verb: "COMMIT"}})
	result = newProgrammed(1, locked).find(t, DefaultRounds)
	want = "(7 concurrent rounds; 3 pauses, at 3 of which the other call had to wait for a lock)"
	if result.Verdict() != spec.Consistent || !strings.Contains(result.Summary(), want) || result.Notices().Texts() != nil {
		t.Errorf("with a lock: %s", result.Summary())
	}
}

// Every pause stops the other call, as it does on a connection to Redis that all calls share.
func TestPausesInRedisThatTestNothingLeaveAllTimedRounds(t *testing.T) {
	s := newProgrammed(1, map[string][]instruction{"a": checkThenWrite()["add"], "b": checkThenWrite()["add"]})
	s.processes = 1
	s.changeTrace = func(trace []dbproxy.Statement) []dbproxy.Statement {
		for i := range trace {
			trace[i].IsRedis = true
		}
		return trace
	}
	rounds := 0
	for _, p := range s.find(t, DefaultRounds).Pairs {
		rounds += p.Rounds
	}
	if timed := rounds - s.pauses; s.pauses < mostIdleWaits || timed != 3*2*DefaultRounds {
		t.Errorf("%d rounds with a pause, and %d timed ones", s.pauses, timed)
	}
}

// Each operation loads and stores the session, which is all that the write changes.
func TestARaceInASessionHasAWindow(t *testing.T) {
	session := []instruction{{"SELECT", "t0"}, {"UPDATE", "t0"}}
	s := newProgrammed(1, map[string][]instruction{"add": session})
	s.programs["all"] = slices.Concat(login, session)
	result := s.find(t, DefaultRounds)
	for _, p := range result.Pairs {
		if p.Window == nil || p.Window.After != "SELECT t0" || p.Window.Before != "UPDATE t0" {
			t.Errorf("%s has the window %+v", p.Name(), p.Window)
		}
	}
	if len(result.Pairs) != 2 || result.Warnings() != nil {
		t.Errorf("got %s, with %v", result.Summary(), result.Warnings())
	}
}

func TestACheckThatAPollerMakesTooStillOpensAGap(t *testing.T) {
	s := newProgrammed(1, checkThenWrite())
	s.api.BackgroundShapes = []string{"SELECT t0"}
	if w := s.find(t, DefaultRounds).Pairs[0].Window; w == nil || w.After != "SELECT t0" {
		t.Errorf("the window is %+v", w)
	}
}

func TestAProxyThatTestsNothingGivesAWarning(t *testing.T) {
	for _, c := range []struct {
		code, says string
		prepare    func(*programmed)
	}{
		{"proxy-unused", "add makes no statement through the proxy", func(s *programmed) {
			s.changeTrace = func([]dbproxy.Statement) []dbproxy.Statement { return nil }
		}},
		{"proxy-unused", "add makes no statement through the proxy", func(s *programmed) { // only a poller does
			s.api.BackgroundShapes = []string{"poll"}
			s.changeTrace = func([]dbproxy.Statement) []dbproxy.Statement {
				return []dbproxy.Statement{{Shape: "poll", Names: []string{"jobs"}, Changes: []string{"jobs"}}}
			}
		}},
		{"proxy-unused", "add changes nothing of its own through the proxy", func(s *programmed) {
			s.changeTrace = func(trace []dbproxy.Statement) []dbproxy.Statement { return trace[:min(len(trace), 2)] }
		}},
		{"pauses-missed", "add never came to its pauses", func(s *programmed) { s.isNeverHeld = true }},
	} {
		s := newProgrammed(1, checkThenWrite())
		c.prepare(s)
		result := s.find(t, DefaultRounds)
		if w := result.Warnings(); len(w) != 1 || w[0].Code != c.code || w[0].Brief != c.says || result.Verdict() != spec.Consistent {
			t.Errorf("want %q, got %v: %s", c.says, w, result.Summary())
		}
	}
}

// overtaken is a service in which a job spoils the data of any call that is paused.
type overtaken struct{ *programmed }

func (s overtaken) Play(ctx context.Context, p Plan) ([]Reply, error) {
	replies, err := s.programmed.Play(ctx, p)
	if p.Pause != nil {
		s.data[p.Round]["t2"] = 99
	}
	return replies, err
}

func TestAPauseThatHarmsWithoutTheOtherCallSaysSo(t *testing.T) {
	result, err := Find(t.Context(), overtaken{newProgrammed(1, checkThenWrite())}, Options{Rounds: DefaultRounds, Proxy: 1})
	if err != nil || !strings.Contains(strings.Join(result.Pairs[0].WindowLines(), "\n"), "even without B, as when a job") {
		t.Errorf("got %+v, %v", result, err)
	}
}

func TestOnlyAProxyPairsAReadWithAWrite(t *testing.T) {
	options := Options{Rounds: DefaultRounds, Only: []string{"all+add"}}
	if _, err := Find(t.Context(), newProgrammed(1, checkThenWrite()), options); !strings.Contains(fmt.Sprint(err), "all is a read") {
		t.Errorf("got %v", err)
	}
	// The read stores nothing, as after a fix, and the pair that was named must still pass.
	options.Proxy = 1
	result, err := Find(t.Context(), newProgrammed(1, checkThenWrite()), options)
	if err != nil || result.Pairs[0].Name() != "add+all" || result.Verdict() != spec.Consistent {
		t.Errorf("got %+v, %v", result, err)
	}
}

func TestOnlyChangesBeforeAllOthersAreRoutine(t *testing.T) {
	trace := func(program ...instruction) []statement {
		return algo.Map(program, func(in instruction) statement { return statement{Statement: in.statement()} })
	}
	touch, ofJob, save := instruction{"UPDATE", "tokens"}, instruction{"SELECT", "jobs"}, instruction{"UPDATE", "sessions"}
	traces := map[string][]statement{"write": trace(ofJob, touch, instruction{"UPDATE", "carts"}, save), "read": trace(touch, save)}
	markRoutine(traces)
	for name, list := range traces {
		for _, s := range list {
			if s.isRoutine != (s.Text == "UPDATE tokens") {
				t.Errorf("%s of %s is routine: %t", s.Text, name, s.isRoutine)
			}
		}
	}
}

func TestThePointOfAGapAvoidsRedis(t *testing.T) {
	kinds := map[rune]dbproxy.Statement{
		's': {}, 'u': {Changes: []string{"t"}}, 'g': {IsRedis: true}, 'd': {IsRedis: true, Changes: []string{"k"}},
	}
	// Each letter is a statement: select, update, or get or del of Redis. The gap reaches from the first to the last.
	for letters, want := range map[string]string{
		"su": "reply to s", "us": "s", "uu": "u again", "ud": "reply to u", "gsd": "s", "gd": "reply to g", "dd": "d again",
	} {
		var trace []statement
		for _, letter := range letters {
			s := kinds[letter]
			s.Shape = string(letter)
			trace = append(trace, statement{Statement: s})
		}
		point := pointOf(trace, gap{after: 0, before: len(trace) - 1})
		got := map[bool]string{true: "reply to "}[point.HoldsReply] + point.Shape + strings.Repeat(" again", point.Nth)
		if got != want {
			t.Errorf("%s: the pause holds %s, want %s", letters, got, want)
		}
	}
}
