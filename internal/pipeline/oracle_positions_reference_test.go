package pipeline_test

// This file compares the test of positions across keys with a search through all orders.

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"pinyon"
	"pinyon/internal/testkit/effort"
)

// positionedCall is a get, or a pending put without a hint.
type positionedCall struct {
	process, key int
	isPut        bool
	value        int // 0 is null
	position     int // 0: no hint
}

// randomPositionedCalls returns a legal sequence of calls. Its positions never fall, but need not rise after a put.
func randomPositionedCalls(random *rand.Rand) (calls []positionedCall) {
	processes := []int{1, 2, 3}
	values := map[int]int{}
	position := 100
	for i := range 6 + random.IntN(3) {
		client := random.IntN(len(processes))
		call := positionedCall{process: processes[client], key: random.IntN(3), isPut: random.IntN(3) == 0}
		if call.isPut {
			values[call.key] = i + 1
			processes[client] += len(processes) // a process retires after a timeout
			position += 100 * (random.IntN(4) / 3)
		} else if random.IntN(3) > 0 {
			call.position = position
		}
		call.value = values[call.key]
		calls = append(calls, call)
	}
	return calls
}

func positionedRows(calls []positionedCall) string {
	rows := []string{`0 put first 1 - "commit_ts":1`, `0 get first - 1 "commit_ts":1`}
	for _, c := range calls {
		result, hint := "null", "-"
		if c.value > 0 {
			result = fmt.Sprint(c.value)
		}
		if c.position > 0 {
			hint = fmt.Sprintf(`"commit_ts":%d`, c.position)
		}
		if c.isPut {
			rows = append(rows, fmt.Sprintf("%d put k%d %d ? -", c.process, c.key, c.value))
		} else {
			rows = append(rows, fmt.Sprintf("%d get k%d - %s %s", c.process, c.key, result, hint))
		}
	}
	return strings.Join(rows, "; ")
}

// hasExactOrder reports whether the calls that are left have a sequentially consistent order in which positions do not
// fall, and no put stands between two gets at one position. least is the lowest position that a get may still have.
func hasExactOrder(left []positionedCall, values map[int]int, position, least int) bool {
	if !slices.ContainsFunc(left, func(c positionedCall) bool { return !c.isPut }) {
		return true
	}
	for i, c := range left {
		if slices.ContainsFunc(left[:i], func(earlier positionedCall) bool { return earlier.process == c.process }) {
			continue
		}
		rest := slices.Concat(left[:i], left[i+1:])
		fits := false
		switch {
		case c.isPut:
			after := maps.Clone(values)
			after[c.key] = c.value
			fits = hasExactOrder(rest, after, position, position+1)
		case values[c.key] != c.value:
		case c.position == 0:
			fits = hasExactOrder(rest, values, position, least)
		case c.position >= least:
			fits = hasExactOrder(rest, values, c.position, c.position)
		}
		if fits {
			return true
		}
	}
	return false
}

func TestPositionsAcrossKeysAgreeWithAllOrders(t *testing.T) {
	effort.Slow(t)
	o := modelAndOracle("kv", "commit-order")
	o.Level = "sequential"
	violations, complete := 0, 0
	for seed := range uint64(effort.Cases(600, 3000)) {
		calls := randomPositionedCalls(rand.New(rand.NewPCG(seed, 87)))
		rows := positionedRows(calls)
		result := checkText(t, o, callHistory(rows))
		isComplete := result.Kind == pinyon.Consistent && len(result.Report.WarningLines()) == 0
		if isPossible := hasExactOrder(calls, map[int]int{}, 0, 0); isPossible != isComplete ||
			isPossible == (result.Kind == pinyon.Violation) {
			t.Fatalf("seed %d: the history is possible: %v, but got %s\n%s", seed, isPossible, result, rows)
		}
		if isComplete {
			complete++
		} else {
			violations++
		}
	}
	if t.Logf("%d complete passes, and %d violations", complete, violations); complete < 100 || violations < 10 {
		t.Error("too few of one kind")
	}
}

// The order of the calls has the put of 6 between two reads at one position, but it can also come before them all.
var splitPositionCalls = []positionedCall{
	{process: 1, key: 2, position: 100},
	{process: 1, isPut: true, value: 3},
	{process: 4, value: 3},
	{process: 2, isPut: true, value: 6},
	{process: 3, value: 6, position: 100},
}

func TestAnotherOrderKeepsAPositionTogether(t *testing.T) {
	o := modelAndOracle("kv", "commit-order")
	o.Level = "sequential"
	result := checkText(t, o, callHistory(positionedRows(splitPositionCalls)))
	if result.Kind != pinyon.Consistent || len(result.Report.WarningLines()) > 0 {
		t.Errorf("want a complete pass, got %s", result)
	}
}

// In a long history, that other order is looked for only if its lack would make the check fail.
func TestPaddingKeepsAPassComplete(t *testing.T) {
	effort.Slow(t)
	rows := positionedRows(splitPositionCalls)
	for i := range 1100 {
		rows += fmt.Sprintf(`; 9 put padding %d - "commit_ts":%d`, 10+i, 200+i)
	}
	for allowed, wantsWarning := range map[string]bool{"": false, "gaps-unchecked": false, "positions-unchecked": true} {
		o := modelAndOracle("kv", "commit-order")
		o.Level = "sequential"
		o.Require = []string{"complete"}
		o.Allow = strings.Fields(allowed)
		result := checkText(t, o, callHistory(rows))
		if hasWarning := len(result.Report.WarningLines()) > 0; result.Kind != pinyon.Consistent || hasWarning != wantsWarning {
			t.Errorf("allowing %q: want a pass (with a warning: %v), got %s", allowed, wantsWarning, result)
		}
	}
}
