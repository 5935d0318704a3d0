package positions

// This file tests two oracles with exact positions, whose hints are missing independently.

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"pinyon/engine/spec"
	"pinyon/engine/verify"
	"pinyon/internal/testkit/effort"
)

// These bits say which oracles get the position of an operation.
const (
	inSeq = 1 << iota
	inAlt
	inBoth = inSeq | inAlt
)

// twoOracles writes the oracles for the hints seq and alt, and returns them in the form of a request.
func twoOracles(t *testing.T) string { return twoOraclesStating(t, "idle_writes: new\n") }

// twoOraclesStating is twoOracles with the given lines about the store's design.
func twoOraclesStating(t *testing.T, design string) string {
	const format = "oracle: %s\nversion: 1\nfields: {%[1]s: int}\norder_by: %[1]s\nscope: all\n" +
		"ties: write_before_read\nreads: exact\n%s"
	var paths []string
	for _, name := range []string{"seq", "alt"} {
		path := filepath.Join(t.TempDir(), name+".yaml")
		if err := os.WriteFile(path, fmt.Appendf(nil, format, name, design), 0o600); err != nil {
			t.Fatal(err)
		}
		paths = append(paths, path)
	}
	return strings.Join(paths, "\n")
}

// A mixedHistory has operations, and for each the oracles that get its position.
type mixedHistory struct {
	ops  []operation
	logs []int
}

// mix gives each position to one of the choices of oracles.
func mix(r *rand.Rand, ops []operation, choices ...int) mixedHistory {
	h := mixedHistory{ops, make([]int, len(ops))}
	for i, o := range ops {
		if o.position != noHint {
			h.logs[i] = pick(r, choices...)
		}
	}
	return h
}

var timestampHint = regexp.MustCompile(`"commit_ts":(\d+)`)

func (h mixedHistory) text(model string) string {
	hints := map[int]string{inSeq: `"seq":$1`, inAlt: `"alt":$1`, inBoth: `"seq":$1,"alt":$1`}
	lines := strings.Split(timestamps.text(h.ops, model), "\n")
	for i, logs := range h.logs {
		lines[i+1] = timestampHint.ReplaceAllString(lines[i+1], hints[logs])
	}
	return strings.Join(lines, "\n")
}

// allowsMonotonicReads is the reference for wanderingHistory. It tries every way to complete an order. versions has, for
// each placed operation, the last write of its key up to it.
func (h mixedHistory) allowsMonotonicReads(placed []int, versions map[int]int) bool {
	isComplete := true
	for next, o := range h.ops {
		if slices.Contains(placed, next) {
			continue
		}
		isComplete = isComplete && o.isPending
		versions[next] = initial
		value := 0
		for _, earlier := range placed {
			if write := h.ops[earlier]; !write.isRead && write.key == o.key {
				versions[next] = earlier
				value = write.value
			}
		}
		forbids := func(earlier int) bool {
			e := h.ops[earlier]
			isComparable := h.logs[earlier]&h.logs[next] != 0
			isTie := isComparable && e.position == o.position
			mustAgree := e.isRead && o.isRead && e.key == o.key && (isTie || e.process == o.process && next < earlier)
			return isComparable && o.position < e.position || isTie && e.isRead && !o.isRead ||
				mustAgree && versions[earlier] != versions[next]
		}
		fits := (!o.isRead || o.value == value) && !slices.ContainsFunc(placed, forbids)
		if fits && h.allowsMonotonicReads(append(placed, next), versions) {
			return true
		}
	}
	return isComplete
}

// allowsEachKey reports whether the reference passes every key by itself.
func (h mixedHistory) allowsEachKey() bool {
	byKey := map[int]mixedHistory{}
	for i, o := range h.ops {
		part := byKey[o.key]
		byKey[o.key] = mixedHistory{append(part.ops, o), append(part.logs, h.logs[i])}
	}
	for _, part := range byKey {
		if !part.allowsMonotonicReads(nil, map[int]int{}) {
			return false
		}
	}
	return true
}

// wanderingHistory returns a few writes, each by a client of its own, and reads at random positions.
func wanderingHistory(r *rand.Rand) mixedHistory {
	const readers = 3
	keys := 1 + r.IntN(2)
	ops := []operation{put(readers, x, 1, 1), get(readers+1, x, 1, 1)}
	for i := range r.IntN(3) {
		ops = append(ops, put(readers+2+i, r.IntN(keys), 2-i, 3+2*i))
	}
	for range 4 + r.IntN(3) {
		read := get(r.IntN(readers), r.IntN(keys), 0, 1+r.IntN(7))
		for _, o := range ops {
			if !o.isRead && o.key == read.key && o.position <= read.position {
				read.value = o.value
			}
		}
		ops = append(ops, read)
	}
	for i := 2; i < len(ops); i++ {
		if o := &ops[i]; r.IntN(10) == 0 || !o.isRead && r.IntN(2) == 0 {
			o.position = noHint
			o.isPending = !o.isRead
		}
	}
	h := mix(r, ops, inSeq, inAlt, inBoth)
	copy(h.logs, []int{inBoth, inBoth}) // so that each oracle has a write and a read
	return h
}

func TestTwoOraclesAgainstReference(t *testing.T) {
	effort.Slow(t)
	dir := t.TempDir()
	oracles := twoOracles(t)
	cases := max(*caseCount, effort.Cases(600, 6000))
	passes := 0
	for seed := range cases {
		r := rand.New(rand.NewPCG(uint64(seed), 9))
		model := pick(r, "kv", customModel)
		level := pick(r, "session", "monotonic-reads", "max-staleness:1s+monotonic-reads")
		h := wanderingHistory(r)
		q := newRequest(t, dir, h.text(model), model, level, oracles)
		result := q.check(t, 0)
		want := spec.Violation
		hasOneOrder := h.allowsMonotonicReads(nil, map[int]int{})
		// A bound on staleness asks only for an order of each key.
		if hasOneOrder || strings.HasPrefix(level, "max-staleness") && h.allowsEachKey() {
			want = spec.Consistent
			passes++
		}
		answer := q.verify(t, result, unchanged)
		if got := result.Report.Verdict.Kind; got != want || answer.Answer != verify.Accepted {
			t.Errorf("seed %d at %s: got %v, want %v; the proof is %v\n%s", seed, level, got, want, answer, h.text(model))
		}
		// The forged proof is about all keys together, so it is false only if they have one order.
		if hasOneOrder && q.verify(t, result, claimsViolation(true)).Answer == verify.Accepted {
			t.Errorf("seed %d at %s: a forged proof is accepted\n%s", seed, level, h.text(model))
		}
	}
	if min(passes, cases-passes) < cases/10 {
		t.Errorf("%d of %d histories pass", passes, cases)
	}
}

func TestCorrectStoresPassWithTwoOracles(t *testing.T) {
	effort.Slow(t)
	dir := t.TempDir()
	oracles := twoOracles(t)
	for seed := range max(*caseCount/10, effort.Cases(40, 400)) {
		r := rand.New(rand.NewPCG(uint64(seed), 10))
		w := workload{store: timestamps, ops: pick(r, 40, 400), clients: 3, keys: pick(r, 1, 4), values: 5, lag: 6,
			timeouts: pick(r, 0, 0.06), lostHints: pick(r, 0, 0.1), waitsForKey: true}
		model := pick(r, "kv", customModel)
		level := pick(r, "session", "monotonic-reads", "read-your-writes", "max-staleness:30",
			"max-staleness:1s+monotonic-reads", "max-staleness:30+monotonic-reads+read-your-writes")
		h := mix(r, w.run(r), inSeq, inAlt, inBoth, inBoth, inBoth)
		q := newRequest(t, dir, h.text(model), model, level, oracles)
		result := q.check(t, 100_000)
		if v := result.Report.Verdict; v.Kind != spec.Consistent {
			t.Errorf("seed %d, %s at %s, %+v: got %v", seed, model, level, w, v.Kind)
		} else if answer := q.verify(t, result, unchanged); answer.Answer != verify.Accepted {
			t.Errorf("seed %d, %s at %s, %+v: the proof is %v: %s", seed, model, level, w, answer.Answer, answer.Reason)
		}
	}
}

// A client reads the same value at seq 9 and then at alt 7. Only an operation at 8 in both logs shows that it went back.
func TestProofsOfGoingBackAcrossOracles(t *testing.T) {
	oracles := twoOracles(t)
	across := func(between operation, level string) request {
		ops := []operation{put(0, x, 1, 1), get(1, x, 1, 9), get(1, x, 1, 7), between}
		h := mixedHistory{ops, []int{inBoth, inSeq, inAlt, inBoth}}
		return newRequest(t, t.TempDir(), h.text("kv"), "kv", level, oracles)
	}
	const bound = "max-staleness:1s"
	const level = bound + "+monotonic-reads"
	changed := across(put(2, x, 1, 8), level)
	var violation verify.File
	answer := changed.verify(t, changed.check(t, 0), func(f *verify.File) { violation = *f })
	if answer.Answer != verify.Accepted || len(violation.Parts[0].Cycle) == 0 {
		t.Fatalf("across a write, want an accepted cycle, got %v for %v", answer, violation.Parts)
	}

	same := across(get(2, x, 1, 8), level)
	answer = same.verify(t, same.check(t, 0), func(f *verify.File) {
		f.Verdict = violation.Verdict
		f.Split = violation.Split
		f.Parts = violation.Parts
	})
	if answer.Answer != verify.Refused || !strings.Contains(answer.Reason, "the level allows it") {
		t.Errorf("across a read, that cycle is %v", answer)
	}

	changed.level = bound
	for _, disclaimed := range []string{"nothing", "gaps", "conditions"} {
		answer = changed.verify(t, changed.check(t, 0), func(f *verify.File) {
			f.Level = level
			f.IgnoresGaps = disclaimed == "gaps"
			f.ExactHints = disclaimed != "conditions"
		})
		if answer.Answer != verify.Refused {
			t.Errorf("a forged pass that disclaims %s is %v", disclaimed, answer)
		}
	}
}

// Only a condition refutes the last read. A search of all keys would first try every order of the other keys' writes.
func TestOneKeyRefutesAHistoryInOneOrder(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 11))
	w := workload{store: timestamps, ops: 400, clients: 3, keys: 8, values: 5, lag: 6, lostHints: 0.3,
		waitsForKey: true}
	const last = 10_000 // a position above all of the workload
	correct := mix(r, w.run(r), inSeq, inAlt, inBoth)
	for _, key := range []int{x, y} { // only one of them can be the first that is tried
		fault := []operation{put(3, key, 6, last), put(4, key, 7, noHint), get(3, key, 7, last+5), get(3, key, 6, last+3)}
		h := mixedHistory{slices.Concat(correct.ops, fault), slices.Concat(correct.logs, []int{inBoth, 0, inSeq, inAlt})}
		q := newRequest(t, t.TempDir(), h.text(customModel), customModel, "monotonic-reads", twoOracles(t))
		if v := q.check(t, 5000).Report.Verdict; v.Kind != spec.Violation {
			t.Errorf("key %d: got %v, want a violation", key, v.Kind)
		}
	}
}

// Only the hints of alt show that the read lacks the second put. The put is no change unless seq numbers idle writes.
func TestDesignsOfTwoOraclesAreTriedTogether(t *testing.T) {
	ops := []operation{put(0, x, 1, 1), put(1, x, 1, 3), get(1, x, 1, 2), get(2, x, 1, 3)}
	h := mixedHistory{ops, []int{inBoth, inBoth, inAlt, inBoth}}
	for statement, want := range map[string]spec.Kind{"": spec.Consistent, "idle_writes: new\n": spec.Violation} {
		q := newRequest(t, t.TempDir(), h.text("kv"), "kv", "read-your-writes", twoOraclesStating(t, statement))
		if got := q.check(t, 0).Report.Verdict.Kind; got != want {
			t.Errorf("with oracles that state %q: got %v, want %v", statement, got, want)
		}
	}
}

// No operation here is in both logs, and some are in neither, which is the hardest case. Unless the check first tries
// the order of the sessions, more of these histories exceed the limit on states.
func TestMostCorrectStoresNeedFewStatesWithTwoOracles(t *testing.T) {
	effort.Slow(t)
	dir := t.TempDir()
	oracles := twoOracles(t)
	undecided := 0
	for seed := range 30 {
		r := rand.New(rand.NewPCG(uint64(seed), 12))
		w := workload{store: timestamps, ops: 400, clients: 3, keys: 2, values: 5, lag: 6, timeouts: 0.06,
			lostHints: 0.1, waitsForKey: true}
		h := mix(r, w.run(r), inSeq, inAlt)
		q := newRequest(t, dir, h.text(customModel), customModel, "monotonic-reads", oracles)
		if v := q.check(t, 5000).Report.Verdict; v.Kind == spec.Unknown {
			undecided++
		} else if v.Kind != spec.Consistent {
			t.Errorf("seed %d: got %v", seed, v.Kind)
		}
	}
	if undecided > 9 {
		t.Errorf("%d of 30 histories are undecided, want at most 9", undecided)
	}
}

// Two oracles may order a key by way of another, so the keys are checked together.
func TestTwoOraclesJoinTheKeysOfABound(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 13))
	w := workload{store: timestamps, ops: 1500, clients: 5, keys: 20, values: 5, lag: 6, timeouts: 0.03, lostHints: 0.1}
	h := mix(r, w.run(r), inSeq, inAlt, inBoth)
	q := newRequest(t, t.TempDir(), h.text("kv"), "kv", "max-staleness:30", twoOracles(t))
	if v := q.check(t, 300_000).Report.Verdict; v.Kind != spec.Consistent || v.Split {
		t.Errorf("got %v, and split is %v; want one pass of all keys", v.Kind, v.Split)
	}
}

// Client 2 reads x at seq 6, and then at alt 3. Only the read of y, at 4 in both logs, shows that it went back.
func TestTwoOraclesOrderAKeyByWayOfAnother(t *testing.T) {
	const bound = "max-staleness:1s+monotonic-reads"
	ops := []operation{put(0, x, 1, 1), put(1, x, 2, noHint), get(2, x, 1, 6), get(2, x, 2, 3), get(3, y, 0, 4)}
	h := mixedHistory{ops, []int{inBoth, 0, inSeq, inAlt, inBoth}}
	dir := t.TempDir()
	levelFile := filepath.Join(dir, "one-order.yaml")
	text := "level: one-order\nversion: 1\noperations:\n  - when: a.kind == \"read\"\n    level: " + bound + "\n"
	if err := os.WriteFile(levelFile, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, level := range []string{bound, levelFile} {
		q := newRequest(t, dir, h.text("kv"), "kv", level, twoOracles(t))
		result := q.check(t, 0)
		answer := q.verify(t, result, unchanged)
		if got := result.Report.Verdict.Kind; got != spec.Violation || answer.Answer != verify.Accepted {
			t.Errorf("%s: got %v; the proof is %v", level, got, answer)
		}
	}
}
