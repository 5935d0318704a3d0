package laws

// This file tests that a bug which strikes again and again is named, together with its operation.

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"math/rand/v2"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"pinyon"
	"pinyon/internal/testkit/effort"
)

// runBuggyTank returns a history in which one round in each period has the bug, and the number of those rounds. Only
// the two calls of a race overlap.
func runBuggyTank(seed uint64, bug string, period int) (ops []tankOp, faults int) {
	r := rand.New(rand.NewPCG(seed, 2))
	level := 0
	perform := func(op string, amount int) {
		call := tankOp{tankCall: tankCall{op, amount}, call: 10 * len(ops), ret: 10*len(ops) + 5, outcome: "ok"}
		level, call.result = applyToTank(level, call.tankCall)
		ops = append(ops, call)
	}
	for round := range 30 {
		perform("drain", 1+r.IntN(500))
		before := level
		perform("fill", 1+r.IntN(1000))
		if round%period == 2 {
			faults++
			switch bug {
			case "lost":
				level = before
			case "twice":
				level += level - before
			case "race":
				level = before
				perform("fill", 1+r.IntN(1000))
				ops[len(ops)-1].call -= 8
			case "stale":
				perform("level", 0)
				ops[len(ops)-1].result = before
			}
		}
		perform("level", 0)
	}
	return ops, faults
}

func TestRecurringBugsAreNamed(t *testing.T) {
	effort.Slow(t)
	eachTank(t, func(t *testing.T, o pinyon.Options) {
		for bug, title := range map[string]string{
			"race":  "race, fill is not atomic",
			"lost":  "lost write, in fill",
			"twice": "update applied twice, in fill",
			"stale": "stale read, in level",
		} {
			ops, faults := runBuggyTank(1, bug, 5)
			a, r := explainTank(t, ops, o)
			if a.Title != title || len(a.Causes[0].Cases) != faults || (a.Overlap != nil) != (bug == "race") {
				t.Errorf("want %q with %d cases, got:\n%v", title, faults, r)
			}
		}
	})
}

// A cause that cannot explain a second, unrelated failure says how far it gets.
func TestCausesThatEndEarlyAreTrue(t *testing.T) {
	effort.Slow(t)
	eachTank(t, func(t *testing.T, o pinyon.Options) {
		told := ""
		for i := range max(8, *histories/5) {
			ops, _ := runBuggyTank(*firstSeed+uint64(i), []string{"lost", "twice", "race", "stale"}[i%4], []int{30, 8}[i/4%2])
			ops[len(ops)-1].result += 30_000 // more than all fills together
			a, r := explainTank(t, ops, o)
			told += confirmCauses(t, ops, a, r, isYAML(o))
		}
		requireSentences(t, told, `, are explained if "fill`, ", are explained if 4 calls")
	})
}

// Two drains pass the check together, and overdraw the tank. No step of the model leads to a negative level.
func TestOnlyAProgramThatAsksGetsEditedStates(t *testing.T) {
	ops := []tankOp{
		{tankCall{"fill", 70}, 0, 0, 5, "ok", 0, ""},
		{tankCall{"drain", 50}, 50, 10, 20, "ok", 0, ""},
		{tankCall{"drain", 40}, 40, 12, 22, "ok", 0, ""},
		{tankCall{"level", 0}, -20, 30, 35, "ok", 0, ""},
		{tankCall{"fill", 100}, 0, 40, 45, "ok", 0, ""},
		{tankCall{"level", 0}, 80, 50, 55, "ok", 0, ""},
	}
	for _, accepts := range []bool{false, true} {
		var gotEditedState atomic.Bool
		program := func(requests io.Reader, replies io.Writer) {
			own := []int{0}
			for lines := bufio.NewScanner(requests); lines.Scan(); {
				var request struct{ State int }
				_ = json.Unmarshal(lines.Bytes(), &request)
				if !slices.Contains(own, request.State) {
					gotEditedState.Store(true)
				}
				var text strings.Builder
				tankProgram(strings.NewReader(lines.Text()), &text)
				var reply struct{ Next []int }
				_ = json.Unmarshal([]byte(text.String()), &reply)
				own = append(own, reply.Next...)
				withChoice := fmt.Sprintf(`"accepts_edited_states":%t,"name"`, accepts)
				fmt.Fprint(replies, strings.Replace(text.String(), `"name"`, withChoice, 1))
			}
		}
		a, r := explainTank(t, ops, pinyon.Options{Definitions: startProgram(t, program)})
		isNamed := a.Title == "race, drain is not atomic"
		isAdvised := strings.Contains(r.String(), "accepts_edited_states")
		if gotEditedState.Load() != accepts || isNamed != accepts || isAdvised == accepts || a.Facts.Race == "" {
			t.Errorf("accepts edited states: %t, and got one: %t\n%v", accepts, gotEditedState.Load(), r)
		}
	}
}
