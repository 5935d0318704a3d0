package positions

// This file tests that a key cannot change, and change back, between two reads that must see one state.

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"pinyon"
	"pinyon/consistency"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/engine/verify"
	"pinyon/internal/pipeline"
	"pinyon/internal/testkit/effort"
)

// flickeringHistory returns some writes that timed out, and then reads of which many lack a position.
func flickeringHistory(r *rand.Rand) []operation {
	const readers = 2
	ops := []operation{put(readers, x, 1, 1), get(0, x, 1, 3)}
	for i := range 2 + r.IntN(2) {
		ops = append(ops, put(readers+1+i, x, 2-i%2, noHint))
	}
	for range 2 + r.IntN(4) {
		read := get(r.IntN(readers), x, pick(r, 1, 1, 1, 1, 2), pick(r, 2, 3, 3, 4))
		if r.IntN(3) == 0 {
			read = get(read.process, x, pick(r, 1, 2, 2), noHint)
		}
		ops = append(ops, read)
	}
	return ops
}

// compareWithReference returns an error unless the check agrees with the reference, and its proof is accepted.
func (q request) compareWithReference(t *testing.T, isAllowed bool) error {
	want := spec.Violation
	if isAllowed {
		want = spec.Consistent
	}
	result := q.check(t, 0)
	answer := q.verify(t, result, unchanged).Answer
	if got := result.Report.Verdict.Kind; got != want || answer != verify.Accepted {
		return fmt.Errorf("got %v, want %v; the proof is %v", got, want, answer)
	}
	return nil
}

func TestReadsWithoutPositionsAgainstReference(t *testing.T) {
	effort.Slow(t)
	dir := t.TempDir()
	cases := max(*caseCount, effort.Cases(300, 6000))
	passes := 0
	for seed := range cases {
		r := rand.New(rand.NewPCG(uint64(seed), 5))
		model := pick(r, "kv", customModel)
		level := pick(r, "session", "monotonic-reads", "read-your-writes")
		ops := flickeringHistory(r)
		text := timestamps.text(ops, model)
		q := newRequest(t, dir, text, model, level, timestamps.oracle)
		isAllowed := allows(timestamps, level, ops)
		if isAllowed {
			passes++
		}
		if err := q.compareWithReference(t, isAllowed); err != nil {
			t.Errorf("seed %d, %v: %v\n%s", seed, q, err, text)
		}
	}
	if min(passes, cases-passes) < cases/5 {
		t.Errorf("%d of %d histories pass", passes, cases)
	}
}

// Hard order lets the read of 2 come first. But it needs a write that was called after the first read of 1.
func TestNoChangeWithinOnePosition(t *testing.T) {
	for lastPosition, want := range map[int]spec.Kind{6: spec.Violation, 8: spec.Consistent} {
		ops := []operation{
			put(0, x, 1, 1), put(1, x, 1, noHint),
			get(2, x, 1, 6), put(2, x, 2, noHint),
			get(3, x, 2, noHint), get(3, x, 1, lastPosition),
		}
		q := newRequest(t, t.TempDir(), timestamps.text(ops, "kv"), "kv", "linearizable", timestamps.oracle)
		result := q.check(t, 0)
		text := pipeline.Explain(&result.Report)
		if result.Report.Verdict.Kind != want || want == spec.Violation && !strings.Contains(text, "get = 2") {
			t.Errorf("position %d: want %v, got\n%s", lastPosition, want, text)
		}
	}
}

// Long histories reach the strategies that follow the hints. Each must pass, and fail once a flicker is planted in it.
func TestFlickerInLongHistory(t *testing.T) {
	effort.Slow(t)
	dir := t.TempDir()
	for seed := range max(*caseCount/20, effort.Cases(20, 300)) {
		r := rand.New(rand.NewPCG(uint64(seed), 6))
		w := workload{store: timestamps, ops: 200, clients: 5, keys: 1, values: 2, timeouts: 0.15, lostHints: 0.1}
		model := pick(r, "kv", customModel)
		level := pick(r, "linearizable", "max-staleness:1s+monotonic-reads", "session")
		correct := w.run(r)
		at := 100 + slices.IndexFunc(correct[100:], func(o operation) bool { return o.isRead && o.position != noHint })
		other := get(correct[at].process, x, 1+correct[at].value%w.values, noHint)
		faulty := slices.Insert(slices.Clone(correct), at+1, other, correct[at])
		for want, ops := range map[spec.Kind][]operation{spec.Consistent: correct, spec.Violation: faulty} {
			q := newRequest(t, dir, w.text(ops, model), model, level, w.oracle)
			if v := q.check(t, 1_000_000).Report.Verdict; v.Kind != want || v.LeavesUnchecked(spec.ClausePositions) {
				t.Errorf("seed %d, %s at %s: got %v, want %v; %v", seed, model, level, v.Kind, want, v.Warnings())
			}
		}
	}
}

// excusingMachine accepts the reads of client 0 without asking the model.
type excusingMachine struct {
	spec.Machine
	view *history.View
}

func (m excusingMachine) Step(state, op int32) (int32, bool) {
	// A client with only one process goes by the name of that process.
	session := m.view.ProcessName[m.view.Process[op]]
	if m.view.Read[op] && (session == "0" || session == `"0.0"`) {
		return state, true
	}
	return m.Machine.Step(state, op)
}

// excusingLevel is linearizability with an excusingMachine.
const excusingLevel = "excusing"

func registerExcusingLevel() error {
	level, err := consistency.LookupLevel("linearizable")
	if err != nil {
		return err
	}
	level.Name = excusingLevel
	over := func(m spec.Machine, v *history.View) (spec.Machine, error) { return excusingMachine{m, v}, nil }
	level.Validity = spec.Validity{Name: excusingLevel, EagerReads: true, Over: over}
	watching := level
	watching.Name = watchingLevel
	watching.Validity.Over = func(m spec.Machine, v *history.View) (spec.Machine, error) {
		return watchingMachine{excusingMachine{m, v}}, nil
	}
	bounded, err := consistency.LookupLevel("max-staleness:1s")
	bounded.Name = excusingBound
	bounded.Validity = level.Validity
	return errors.Join(err, pinyon.RegisterLevel(level), pinyon.RegisterLevel(watching), pinyon.RegisterLevel(bounded))
}

// excusingBound is a copy of a bound on staleness with the validity of the excusingLevel.
const excusingBound = "excusing-bound"

func TestCopyOfABoundUsesItsOwnValidity(t *testing.T) {
	for reader, want := range map[int]spec.Kind{0: spec.Consistent, 3: spec.Violation} {
		ops := []operation{put(1, x, 1, 5), get(1, x, 1, 6), get(reader, x, 9, 7)}
		q := newRequest(t, t.TempDir(), timestamps.text(ops, "kv"), "kv", excusingBound, timestamps.oracle)
		result := q.check(t, 0)
		answer := q.verify(t, result, unchanged)
		if got := result.Report.Verdict.Kind; got != want || answer.Answer != verify.Accepted {
			t.Errorf("with a wrong read by client %d: got %v, want %v; the proof is %v", reader, got, want, answer)
		}
	}
}

func TestCopyOfABoundInfersAnOracle(t *testing.T) {
	ops := []operation{put(1, x, 1, 5), put(1, x, 2, 6), get(2, x, 1, 5), get(2, x, 2, 6)}
	// An oracle is inferred only from hints with the usual names. The first two hints are those of the writes.
	text := strings.Replace(timestamps.text(ops, "kv"), "commit_ts", "index", 2)
	text = strings.ReplaceAll(text, "commit_ts", "applied")
	q := newRequest(t, t.TempDir(), text, "kv", excusingBound, "")
	options := pinyon.Options{Model: q.model, Level: q.level, Allow: []string{"bound-too-long"}}
	result, err := pinyon.CheckFile(t.Context(), q.path, options)
	if err != nil {
		t.Fatal(err)
	}
	if report := &result.Report; report.Verdict.Kind != spec.Consistent || len(report.CheckedOracles) != 1 {
		t.Errorf("want a pass with one oracle, got\n%s", pipeline.Explain(report))
	}
}

// watchingLevel is the excusingLevel with a watchingMachine.
const watchingLevel = "watching"

// watchingMachine is an excusingMachine that is a spec.Watcher.
type watchingMachine struct{ excusingMachine }

func (watchingMachine) Restart()       {}
func (watchingMachine) Placed(int32)   {}
func (watchingMachine) Unplaced(int32) {}

func TestWatchingValidityGetsAReservation(t *testing.T) {
	ops := []operation{put(1, x, 1, 5), put(2, x, 2, noHint), get(1, x, 1, 6), get(0, x, 9, 6)}
	q := newRequest(t, t.TempDir(), timestamps.text(ops, "kv"), "kv", watchingLevel, timestamps.oracle)
	if v := q.check(t, 0).Report.Verdict; v.Kind != spec.Consistent || !v.LeavesUnchecked(spec.ClausePositions) {
		t.Errorf("got %v, %v", v.Kind, v.Warnings())
	}
}

func TestNoProofBlamesAnExcusedRead(t *testing.T) {
	for reader, want := range map[int]verify.Answer{0: verify.Refused, 3: verify.Accepted} {
		ops := []operation{put(1, x, 1, 5), put(2, x, 2, noHint), get(1, x, 1, 6), get(reader, x, 2, 6)}
		q := newRequest(t, t.TempDir(), timestamps.text(ops, "kv"), "kv", "linearizable", timestamps.oracle)
		if got := q.verify(t, q.check(t, 0), func(f *verify.File) { f.Level = excusingLevel }); got.Answer != want {
			t.Errorf("with a last read by client %d: got %v, want %v", reader, got, want)
		}
	}
}

// lenders are the built-in levels whose validities registerBorrowingLevels gives to levels of a user.
var lenders = map[string]string{"borrows-safe": "safe", "borrows-bound": "max-staleness:3"}

func registerBorrowingLevels() (err error) {
	for name, lenderName := range lenders {
		lender, lookupErr := consistency.LookupLevel(lenderName)
		level := consistency.Level{Name: name, Order: lender.Order, Validity: lender.Validity, Local: true}
		err = errors.Join(err, lookupErr, pinyon.RegisterLevel(level))
	}
	return err
}

// Both reads overlap a write, so only the validity of safe excuses them.
func TestBorrowedValidityDecidesWhatIsExcused(t *testing.T) {
	ops := []operation{put(1, x, 1, 5), put(2, x, 2, noHint), get(1, x, 1, 6), get(1, x, 2, 6)}
	for level, want := range map[string]spec.Kind{"borrows-safe": spec.Consistent, "borrows-bound": spec.Violation} {
		q := newRequest(t, t.TempDir(), timestamps.text(ops, "kv"), "kv", level, timestamps.oracle)
		if got := q.check(t, 0).Report.Verdict.Kind; got != want {
			t.Errorf("%s: got %v, want %v", level, got, want)
		}
	}
}

// garbleExcusedReads gives each excused read a value that nobody wrote.
func garbleExcusedReads(ops []operation) {
	for i, o := range ops {
		if o.process == 0 && o.isRead {
			ops[i].value = 9
		}
	}
}

func TestSpansUnderValidityThatExcusesReads(t *testing.T) {
	effort.Slow(t)
	dir := t.TempDir()
	w := workload{
		store: timestamps, ops: 30, clients: 3, keys: 1, values: 2, timeouts: 0.3, lostHints: 0.3, keepsSessions: true,
	}
	for seed := range max(*caseCount, effort.Cases(200, 2000)) {
		correct := w.run(rand.New(rand.NewPCG(uint64(seed), 8)))
		if seed%2 == 1 {
			garbleExcusedReads(correct)
		}
		model := []string{"kv", customModel}[seed/2%2]
		const last = 100 // a position above all of the workload
		faulty := slices.Concat(correct, []operation{
			put(3, x, 3, last), put(4, x, 3, noHint), put(5, x, 4, noHint),
			get(3, x, 3, last+5), get(3, x, 4, noHint), get(3, x, 3, last+5),
		})
		for want, ops := range map[spec.Kind][]operation{spec.Consistent: correct, spec.Violation: faulty} {
			q := newRequest(t, dir, w.text(ops, model), model, excusingLevel, w.oracle)
			if v := q.check(t, 0).Report.Verdict; v.Kind != want {
				t.Errorf("seed %d: got %v, want %v; %v", seed, v.Kind, want, v.Warnings())
			}
		}
	}
}

func TestFollowersOfAnExcusedReadMustAgree(t *testing.T) {
	for last, want := range map[int]spec.Kind{1: spec.Consistent, 2: spec.Violation} {
		for _, excused := range []int{1, 2, 9} {
			ops := []operation{
				put(1, x, 1, 5), put(2, x, 2, noHint), get(0, x, excused, 6), get(1, x, 1, 6), get(1, x, last, 6),
			}
			for _, model := range []string{"kv", customModel} { // only the second has spans
				q := newRequest(t, t.TempDir(), timestamps.text(ops, model), model, excusingLevel, timestamps.oracle)
				if got := q.check(t, 0).Report.Verdict.Kind; got != want {
					t.Errorf("%s, with reads of %d, 1 and %d: got %v, want %v", model, excused, last, got, want)
				}
			}
		}
	}
}
