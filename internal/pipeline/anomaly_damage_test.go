package pipeline_test

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"pinyon"
	"pinyon/consistency/anomaly"
	"pinyon/engine/history"
)

// replicated simulates a leader and two followers with one log. The leader changes from n1 to n2 half way through.
// Writes time out in bursts, and about half of those take effect.
type replicated struct {
	model, bug string
	rand       *rand.Rand
	log        []replicatedWrite
	lines      []string
	damaged    []int64 // the ids of the lost writes, or of the wrong or late reads
}

// replicatedWrite has the state of both keys after a write.
type replicatedWrite struct {
	key    int
	end    int // when it was acknowledged, or 0
	states [2]int
}

const replicatedCalls, followerBound = 600, 100 // a call takes 1 ms

func simulateReplicas(model, bug string, seed uint64) *replicated {
	s := &replicated{model: model, bug: bug, rand: rand.New(rand.NewPCG(seed, 1)), log: []replicatedWrite{{}}}
	const takeover = replicatedCalls / 2
	kept := 0
	for now := range replicatedCalls {
		leader := "n1"
		if now >= takeover && bug != "restart" {
			leader = "n2"
		}
		isInTail := (bug == "rollback" || bug == "restart") && takeover-25 <= now && now < takeover
		if !isInTail && kept > 0 {
			s.log, kept = s.log[:kept], 0
		} else if isInTail && kept == 0 {
			kept = len(s.log)
		}
		switch key := s.rand.IntN(2); {
		case s.rand.IntN(5) < 2:
			if s.write(now, key, leader, now%100 >= 40 && now%100 < 48); isInTail {
				s.damaged = append(s.damaged, int64(now))
			}
		case isInTail || s.rand.IntN(2) == 0:
			s.read(now, key, leader, len(s.log)-1, s.log[len(s.log)-1].states[key])
		default:
			s.readAtFollower(now, key)
		}
	}
	return s
}

func (s *replicated) add(now, key int, node, rest string) {
	s.lines = append(s.lines, fmt.Sprintf(`{"id":%d,"process":%[1]d,"key":"k%d","node":%q,"invoke":%d,%s}`,
		now, key, node, now*1e6, rest))
}

func (s *replicated) write(now, key int, node string, timesOut bool) {
	entry := replicatedWrite{key: key, end: now, states: s.log[len(s.log)-1].states}
	name, in := "put", now+1
	if entry.states[key] = in; s.model == "counter" {
		name, in = "add", 1+s.rand.IntN(1000)
		entry.states[key] = s.log[len(s.log)-1].states[key] + in
	}
	call := fmt.Sprintf(`"f":%q,"in":%d,`, name, in)
	if timesOut {
		if entry.end = 0; s.rand.IntN(2) == 0 {
			s.log = append(s.log, entry)
		}
		s.add(now, key, node, call+`"outcome":"info"`)
		return
	}
	s.log = append(s.log, entry)
	s.add(now, key, node, call+fmt.Sprintf(`"return":%d,"outcome":"ok","hints":{"index":%d}`, now*1e6+9e5, len(s.log)-1))
}

func (s *replicated) read(now, key int, node string, index, value int) {
	name := map[string]string{"kv": "get", "counter": "read"}[s.model]
	s.add(now, key, node, fmt.Sprintf(`"f":%q,"out":%d,"return":%d,"outcome":"ok","hints":{"applied":%d,"mode":%q}`,
		name, value, now*1e6+9e5, index, node))
}

func (s *replicated) readAtFollower(now, key int) {
	isFaulty := now > replicatedCalls*2/3
	index := max(0, len(s.log)-1-s.rand.IntN(4))
	if s.bug == "late" && isFaulty && now%50 < 25 {
		index -= 60
	}
	value := s.log[index].states[key]
	right := value
	switch {
	case !isFaulty:
	case s.bug == "diverged":
		value += 1_000_000
	case s.bug == "low hint":
		index--
		right = s.log[index].states[key]
	case s.bug == "high hint" && index+1 < len(s.log):
		index++
		right = s.log[index].states[key]
	}
	isOverdue := func(e replicatedWrite) bool { return e.key == key && e.end > 0 && e.end+followerBound < now }
	if value != right || slices.ContainsFunc(s.log[index+1:], isOverdue) {
		s.damaged = append(s.damaged, int64(now))
	}
	s.read(now, key, "n3", index, value)
}

func TestTheDamageOfAReplicatedStoreIsNamedAndCounted(t *testing.T) {
	level := filepath.Join(t.TempDir(), "modes.yaml")
	err := os.WriteFile(level, fmt.Appendf(nil, "level: modes\nversion: 1\nfields: {mode: string}\noperations:\n"+
		"  - when: a.mode == \"n3\"\n    level: max-staleness:%dms\n", followerBound), 0o600)
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ bug, title string }{
		{"none", ""},
		{"rollback", "lost writes: n1 acknowledged %d that were gone when n2 took over"},
		{"restart", "lost writes: %d were acknowledged, but the log went back"},
		{"diverged", "diverged replica: n3, first at applied "},
		{"low hint", "value and hint disagree, since n3 returned values that are newer than their positions"},
		{"high hint", "value and hint disagree, since n3 returned values that are older than their positions"},
		{"late", "stale read: n3 was "},
	} {
		for _, model := range []string{"kv", "counter"} {
			t.Run(c.bug+"/"+model, func(t *testing.T) {
				t.Parallel()
				planted, found := 0, 0
				for seed := range uint64(5) {
					s := simulateReplicas(model, c.bug, seed)
					text := `{"pinyon":"history","version":1,"initial":0}` + "\n" + strings.Join(s.lines, "\n") + "\n"
					r, err := pinyon.CheckFile(t.Context(), "-", pinyon.Options{
						Stdin: strings.NewReader(text), Model: model, Level: level, Oracles: []string{"applied-index"},
					})
					if err != nil || (r.Kind == pinyon.Violation) != (s.damaged != nil) {
						t.Fatalf("seed %d: with %d damaged operations, got %v and the error %v", seed, len(s.damaged), r, err)
					}
					if s.damaged == nil {
						continue
					}
					a, extent := r.Report.Anomaly(r.Report.FirstViolation()), r.Report.Extent()
					if extent == nil || !strings.HasPrefix(a.Title, strings.Replace(c.title, "%d", fmt.Sprint(extent.Count), 1)) {
						t.Fatalf("seed %d: %v", seed, r)
					}
					checkCases(t, seed, extent, s.damaged)
					planted += len(s.damaged)
					found += extent.Count
				}
				// The first write of a tail may leave no trace, and a pending write may account for a wrong read.
				if t.Log(found, "of", planted); 10*found < 9*planted {
					t.Errorf("only %d of %d damaged operations were found", found, planted)
				}
			})
		}
	}
}

// checkCases fails if an extent blames an operation that is not damaged. The ids are also indexes into the history.
func checkCases(t *testing.T, seed uint64, extent *anomaly.Extent, damaged []int64) {
	t.Helper()
	for i, at := range extent.Cases {
		if !slices.Contains(damaged, int64(at)) || extent.Unit != "" && extent.IDs[i] != int64(at) {
			t.Errorf("seed %d: op %d is counted as %s, but the damage is %v", seed, at, extent.Name, damaged)
		}
	}
}

// sequentialCalls returns a history of calls of which only a read overlaps the next. Each is written as "NODE NAME VALUE POSITION", with a
// dash for no node, and perhaps with a key after those.
func sequentialCalls(calls string) string {
	text := `{"pinyon":"history","version":1,"initial":0}` + "\n"
	for i, call := range strings.Split(calls, "; ") {
		parts := append(strings.Fields(call), "k")
		value, position, end := "in", "index", i*1e7+1e6
		if parts[1] == "get" || parts[1] == "read" {
			value, position, end = "out", "applied", i*1e7+15e6
		}
		text += fmt.Sprintf(`{"process":%d,"node":%q,"f":%q,%q:%s,"key":%q,"invoke":%d,"return":%d,"outcome":"ok",`+
			`"hints":{%q:%[10]s,"version":%[10]s}}`+"\n",
			i, strings.Trim(parts[0], "-"), parts[1], value, parts[2], parts[4], i*1e7, end, position, parts[3])
	}
	return text
}

func TestSentencesAboutDamage(t *testing.T) {
	var long, reign1, reign2, reign3 []string
	for i := 1; i <= 23; i++ {
		long = append(long, fmt.Sprintf("a put %d %[1]d", i))
	}
	for i := 1; i <= 10; i++ {
		reign1 = append(reign1, fmt.Sprintf("a put %d %[1]d", i))
		reign2 = append(reign2, fmt.Sprintf("b put %d %d", 20+i, 8+i))
		reign3 = append(reign3, fmt.Sprintf("c put %d %d", 40+i, 17+i))
	}
	versions := filepath.Join(t.TempDir(), "versions.yaml")
	err := os.WriteFile(versions, []byte("level: versions\nversion: 1\nfields: {applied: int}\noperations:\n"+
		"  - when: a.applied >= 0\n    level: max-staleness:1\n"), 0o600)
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		name, model, oracle, level, calls string
		want                              []string // "!" means that the rest must not appear
	}{
		{"one position twice", "kv", "key-version", "", "a put 1 1; a put 2 2; b put 3 2", []string{
			"lost write: a acknowledged 1 that was gone when b took over",
			`"put 3" came after "put 2", but has the same position.`, "Acknowledged and then lost: line 3."}},
		{"a read at the new leader", "kv", "key-version", "", "a put 1 1; a put 2 2; a put 3 3; b put 9 1 other; b get 1 1", []string{
			"lost writes: a acknowledged 2 that were gone when b took over", `"get = 1" came after "put 2", but has a lower position.`}},
		{"only results show it", "counter", "", "", "a add 1 1; a add 2 2; a add 4 3; b add 8 4; b read 9 4; b read 9 4", []string{
			"lost writes: a acknowledged 2 that were gone when b took over", "fits only a log without the lost writes."}},
		{"no nodes", "counter", "", "", "- add 1 1; - add 2 2; - add 4 3; - add 8 2; - add 16 3; - read 25 3", []string{
			"lost writes: 2 were acknowledged, but the log went back", "at least 2 lost writes"}},
		{"a long tail", "kv", "", "", strings.Join(long, "; ") + "; b put 99 1", []string{"line 21 and 3 more, which --json lists."}},
		{"two failovers", "kv", "", "", strings.Join(slices.Concat(reign1, reign2, reign3), "; "), []string{
			"lost writes: 3 were acknowledged, but the log went back 2 times"}},
		{"a write that is still seen", "kv", "", "", "a put 1 1; a put 2 3; b put 3 2; b get 2 3", []string{"!lost"}},
		{"a clock that stepped back", "kv", "", "", "a put 1 10; a put 2 30; a put 3 40; a put 4 20", []string{"!lost"}},
		{"a clock that stepped back, and a later read", "kv", "", "", "a put 1 10; a put 2 30; a put 3 20; a get 3 40", []string{"!lost"}},
		{"leaders with skewed clocks", "kv", "", "", "a put 1 10; b put 2 30; c put 3 20; a get 3 40", []string{"!lost", "!took over"}},
		{"versions per key, taken for one log", "kv", "", "", "a put 1 1; a put 2 2; a put 3 3; a put 4 1 other; a put 5 2 other",
			[]string{"!lost"}},
		{"a stale read at the new leader", "kv", "", "", "a put 1 1; a put 2 2; b put 3 3 other; b get 1 1", []string{
			"stale read", "!lost"}},
		{"a read behind the new leader's version", "kv", "key-version", "", "a put 1 1; a put 2 2; b put 3 3; b get 1 1", []string{
			"stale read", "!lost"}},
		{"a batch", "counter", "", "", "a add 1 1; a add 2 1; a add 4 1; a read 7 1; a read 99 1", []string{"!lost"}},
		{"one state, two answers", "counter", "", "", "a add 1 1; a add 2 2; b read 50 2; a read 3 2; c read 60 2", []string{
			"diverged replicas: b and c, first at applied 2", `"read = 50" does not fit the log at its position: the count is 3.`,
			`"read = 50" at b differs from "read = 3" at a, although no write came between them.`,
			"Only results from b and c do not fit a replay of the log.", "The history has 2 wrong results: 1 at b and 1 at c."}},
		{"a later right answer", "counter", "", "", "a add 1 1; " + strings.Repeat("b read 50 1; ", 4) + "a add 2 2; a read 3 2",
			[]string{`is wrong, while the later "read = 3" at a still fits the log.`}},
		{"few wrong results, and no answer for the same state", "counter", "", "",
			"a add 1 1; b read 50 1; b read 50 1; a add 2 2; a read 3 2", []string{"!diverged", "2 wrong results"}},
		{"a lost write spoils all later results", "counter", "", "", "a add 1 1; a add 2 2; a add 4 3; b read 5 3; a read 5 3", []string{
			"lost write", "!diverged", "!wrong results"}},
		{"wrong results at every node", "kv", "", "", "a put 1 1; a get 7 1; b get 8 1; a put 2 2; a get 2 2; b get 2 2", []string{
			"The history has 2 wrong results: 1 at a and 1 at b.", "!diverged"}},
		{"a low hint", "counter", "", "", "- add 1 1; - read 3 1; - add 2 2", []string{
			"since the store returned values that are newer than their positions", `"read = 3" fits the state after "add 2".`,
			"The values fit if the positions that the store gave to reads are only lower bounds.",
			"Check that the client gets the hint and the value from the same state.", "!twice"}},
		{"mostly low hints", "counter", "", "", "a add 1 1; b read 2 1; a add 1 2; b read 3 2; a add 1 3; b read 4 3; a add 1 4; " +
			"b read 5 4; a add 1 5; b read 70 5", []string{"Most of the wrong values fit if", "at least 4 wrong results"}},
		{"a bound in versions", "counter", "", versions, "a add 1 1; a add 1 2; a add 1 3; b read 0 0; b read 1 1; b read 2 2", []string{
			"The history has 2 ", "all at b."}},
	} {
		t.Run(c.name, func(t *testing.T) {
			r, err := pinyon.CheckFile(t.Context(), "-", pinyon.Options{
				Stdin: strings.NewReader(sequentialCalls(c.calls)), Model: c.model, Level: c.level,
				Oracles: []string{cmp.Or(c.oracle, "applied-index")},
			})
			if err != nil || r.Kind != pinyon.Violation {
				t.Fatalf("got %v and the error %v", r, err)
			}
			for _, want := range c.want {
				if text, isUnwanted := strings.CutPrefix(want, "!"); strings.Contains(r.String(), text) == isUnwanted {
					t.Errorf("want %q, but got:\n%v", want, r)
				}
			}
		})
	}
}

// The memory that is allocated stands for the work, since it does not depend on the machine's load.
func TestALostTailOverManyKeysTakesLinearWork(t *testing.T) {
	allocated := func(lost int) uint64 {
		var calls []string
		for i := 1; i <= lost; i++ {
			calls = append(calls, fmt.Sprintf("a put 1 %d k%[1]d", i))
		}
		text := sequentialCalls(strings.Join(calls, "; ") + "; b put 1 1")
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		r, err := pinyon.CheckFile(t.Context(), "-", pinyon.Options{
			Stdin: strings.NewReader(text), Model: "kv", Oracles: []string{"applied-index"},
		})
		if err != nil || r.Kind != pinyon.Violation || r.Report.Extent().Count != lost {
			t.Fatalf("with %d lost writes, got %v and the error %v", lost, r, err)
		}
		runtime.ReadMemStats(&after)
		return after.TotalAlloc - before.TotalAlloc
	}
	if few, many := allocated(1000), allocated(4000); many > 6*few {
		t.Errorf("4 times as many lost writes take %d bytes instead of %d", many, few)
	}
}

func TestDurabilityIsNotShownByAModelWithoutReads(t *testing.T) {
	total := pinyon.Model[int, int, int]{Apply: func(sum, amount int) (int, int, bool) { return sum + amount, sum + amount, true }}
	h := &history.Of[int, int]{Ops: []history.Op[int, int]{
		{Process: 0, In: 1, Out: 1, Invoke: 0, Return: 2, Outcome: history.OK},
		{Process: 1, In: 2, Out: 3, Invoke: 1, Return: 3, Outcome: history.OK},
	}}
	r, err := pinyon.Check(t.Context(), h, total, pinyon.Options{Durable: true})
	if err != nil || r.Kind != pinyon.Vacuous || !strings.Contains(r.String(), "does not say which operations are reads") {
		t.Errorf("got %v and the error %v", r, err)
	}
}
