package laws

// This file tests the causes whose cases have something in common, and counts their controls anew.

import (
	"encoding/json"
	"fmt"
	"io"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"pinyon"
	"pinyon/consistency/anomaly"
	"pinyon/internal/testkit/effort"
)

// scriptedTank records calls that follow each other, unless a test stretches one.
type scriptedTank struct {
	ops    []tankOp
	level  int
	node   string
	random *rand.Rand
}

func newScriptedTank(seed uint64) *scriptedTank {
	return &scriptedTank{random: rand.New(rand.NewPCG(seed, 5))}
}

// perform returns the index of the call.
func (s *scriptedTank) perform(op string) int {
	amount := map[string]int{"fill": 500 + s.random.IntN(1000), "drain": 1 + s.random.IntN(400)}[op]
	at := len(s.ops)
	call := tankOp{tankCall: tankCall{op, amount}, call: 10 * at, ret: 10*at + 5, outcome: "ok", node: s.node}
	s.level, call.result = applyToTank(s.level, call.tankCall)
	s.ops = append(s.ops, call)
	return at
}

// returnNow makes a call overlap all those since.
func (s *scriptedTank) returnNow(at int) { s.ops[at].ret = 10*len(s.ops) - 3 }

func (s *scriptedTank) loseFill() {
	before := s.level
	s.perform("fill")
	s.level = before
}

// writeBack lets a read stall during some fills, and then store what it has read.
func (s *scriptedTank) writeBack(fills int) {
	read := s.perform("level")
	for range fills {
		s.perform("fill")
	}
	s.returnNow(read)
	s.level = s.ops[read].result
}

// conditionalBugs has, for each bug, what it adds to a round, and what the explanation must say.
var conditionalBugs = []struct {
	title, control string
	play           func(s *scriptedTank, round int)
}{
	{"race, level undoes writes that it overlaps", `all 9 calls of "fill" that overlap a call of "level", and none`,
		func(s *scriptedTank, round int) {
			if round%5 == 2 {
				s.writeBack(1 + round%2)
			}
		}},
	{"race, level goes wrong when it overlaps drain", `all 6 calls of "level" that overlap a call of "drain", and none`,
		func(s *scriptedTank, round int) {
			if drain := s.perform("drain"); round%5 == 2 {
				read := s.perform("level")
				s.ops[read].result = -1
				s.returnNow(drain)
			}
		}},
	{"lost write, in fill at b", `6 of the 8 calls of "fill" at b, and none`,
		func(s *scriptedTank, round int) {
			s.node = "b"
			if round%5 == 2 {
				s.loseFill()
			} else if round%15 == 0 {
				s.perform("fill")
			}
		}},
	{"lost write, in fill", `calls of "fill" in the time from line`,
		func(s *scriptedTank, round int) {
			for i := 0; round == 10 && i < 9; i++ {
				s.loseFill()
				s.perform("level")
			}
		}},
	{"lost write, in fill at b", `all 9 calls of "fill" at b in the time from line`,
		func(s *scriptedTank, round int) {
			s.node = "b"
			if 10 <= round && round < 19 {
				s.loseFill()
			} else {
				s.perform("fill")
			}
		}},
}

func TestCausesStateTheirConditionWithAControl(t *testing.T) {
	effort.Slow(t)
	eachTank(t, func(t *testing.T, o pinyon.Options) {
		for _, bug := range conditionalBugs {
			s := newScriptedTank(*firstSeed)
			for round := range 30 {
				s.node = "a"
				s.perform("fill")
				bug.play(s, round)
				s.node = "a"
				s.perform("level")
			}
			a, r := explainTank(t, s.ops, o)
			confirmCauses(t, s.ops, a, r, isYAML(o))
			drawsOverlap := a.Overlap != nil
			if a.Title != bug.title || !strings.Contains(r.String(), bug.control) || drawsOverlap != (a.Name == anomaly.Race) {
				t.Errorf("want %q with %q, got:\n%v", bug.title, bug.control, r)
			}
		}
	})
}

func TestCallMayStallAcrossManyWrites(t *testing.T) {
	effort.Slow(t)
	for _, fills := range []int{7, 70, 300} {
		s := newScriptedTank(1)
		for range 3 {
			s.perform("fill")
			s.writeBack(fills)
			s.perform("level")
		}
		a, r := explainTank(t, s.ops, pinyon.Options{Definitions: pinyon.Definitions{Model: tankInGo()}})
		isRace := func(c anomaly.Cause) bool { return c.Kind == "same-state" && c.F == "level" && len(c.Cases) == 3 }
		if !slices.ContainsFunc(a.Causes, isRace) {
			t.Errorf("a stall across %d writes is not found:\n%v", fills, r)
		}
	}
}

// Two drains take the same water, three times. Soon after, the level jumps in a way that no cause explains.
func TestLaterFailureKeepsTheNameOfARace(t *testing.T) {
	eachTank(t, func(t *testing.T, o pinyon.Options) {
		s := newScriptedTank(1)
		for range 3 {
			s.perform("fill")
			s.perform("level")
			all := tankOp{tankCall: tankCall{"drain", s.level}, result: s.level, call: 10 * len(s.ops), outcome: "ok"}
			all.ret = all.call + 5
			s.ops = append(s.ops, all, all)
			s.level = 0
			for range 3 {
				s.perform("level")
			}
		}
		beginning := len(s.ops)
		s.level = 1_000_000
		for range 20 {
			s.perform("level")
			s.perform("fill")
		}
		for _, ops := range [][]tankOp{s.ops[:beginning], s.ops} {
			a, r := explainTank(t, ops, o)
			confirmCauses(t, ops, a, r, isYAML(o))
			if a.Title != "race, drain is not atomic" {
				t.Errorf("with %d calls, got:\n%v", len(ops), r)
			}
		}
	})
}

// documentProgram is the model of a document with an optimistic lock.
func documentProgram(requests io.Reader, replies io.Writer) {
	var q struct {
		Call, F        string
		State, In, Out struct{ Text, Version int }
	}
	const next = `{"next":[{"text":%d,"version":%d}]}` + "\n"
	for decoder := json.NewDecoder(requests); decoder.Decode(&q) == nil; {
		switch {
		case q.Call == "describe":
			fmt.Fprintln(replies, `{"name":"doc","initial":{"text":0,"version":1},"reads":["load"],"accepts_edited_states":true}`)
		case q.F == "save" && q.In.Version == q.State.Version:
			fmt.Fprintf(replies, next, q.In.Text, q.State.Version+1)
		case q.F == "load" && q.Out == q.State:
			fmt.Fprintf(replies, next, q.State.Text, q.State.Version)
		default:
			fmt.Fprintln(replies, `{"next":[]}`)
		}
	}
}

// The second of two saves of one version either raises the version once more, or sets it back to the one that it saw.
func TestRaceMayHaveTwoEffects(t *testing.T) {
	text := `{"pinyon":"history","version":1}` + "\n"
	version := 1
	record := func(f, field string, process, time int) {
		text += fmt.Sprintf(`{"process":%d,"f":%q,%q:{"text":%d,"version":%d},"invoke":%d,"return":%d,"outcome":"ok"}`+"\n",
			process, f, field, 2*(time/10)+process, version, time, time+2)
	}
	for round := 1; round <= 6; round++ {
		record("save", "in", 0, 10*round)
		record("save", "in", 1, 10*round+1)
		version += 2 * (round % 2)
		record("load", "out", 1, 10*round+5)
	}
	r, err := checkText(text, pinyon.Options{Definitions: startProgram(t, documentProgram)})
	if err != nil || !strings.Contains(r.String(), `All results are explained if 6 calls of "save" were not atomic`) {
		t.Errorf("got %v, %v", r, err)
	}
}

var controlSentence = regexp.MustCompile(`^This affects (.+?) calls? of (".+?")(?: at (\w+))?` +
	`(?: that overlap a call of (".+"))?( in the time from line \d+ to line \d+)?, and (.+) others?` +
	`(, as far as the results are explained)?\.$`)

// controlHolds reports whether the control of a cause, if it has one, has the counts of an order.
func controlHolds(ops []tankOp, c anomaly.Cause, order []tankStep) bool {
	told := controlSentence.FindStringSubmatch(c.Control)
	if told == nil {
		return c.Control == ""
	}
	names, node, partners, stretch := told[2], told[3], told[4], citedIn(told[5])
	isAffected := map[int]bool{}
	for _, ids := range c.Cases {
		if !strings.Contains(c.Text, "wrote back") {
			isAffected[int(ids[0])] = true
			continue
		}
		isAffected[int(ids[1])] = true
		write, read := indexIn(order, int(ids[1])), indexIn(order, int(ids[0]))
		for at := write; at >= 0 && at < read && order[read].after == order[write].before; at++ {
			isAffected[order[at].op] = isAffected[order[at].op] || order[at].before != order[at].after
		}
	}
	all, affected := map[bool]int{}, map[bool]int{}
	for _, step := range order {
		if step.op < 0 || ops[step.op].outcome != "ok" || !strings.Contains(names, ops[step.op].op) {
			continue
		}
		x := ops[step.op]
		meets := partners == ""
		for i, y := range ops {
			meets = meets || i != step.op && y.outcome == "ok" && strings.Contains(partners, y.op) && overlap(x, y)
		}
		meets = meets && (node == "" || node == x.node)
		meets = meets && (stretch == nil || ops[stretch[0]].call <= x.call && x.call <= ops[stretch[1]].call)
		all[meets]++
		if isAffected[step.op] {
			affected[meets]++
		}
	}
	counts := func(text string, meets bool) bool {
		text = strings.NewReplacer("not the only", "0 of the 1", "none", "0", "all", fmt.Sprint(all[meets], " of the")).Replace(text)
		return text == fmt.Sprintf("%d of the %d", affected[meets], all[meets])
	}
	return counts(told[1], true) && counts(told[6], false) && (told[7] != "") == (c.Explained < completedOf(ops))
}
