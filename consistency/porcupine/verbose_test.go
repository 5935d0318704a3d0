package porcupine

import (
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
)

// countedRegister returns a register that counts its steps. An int is a write, and "read" a read.
func countedRegister(steps *atomic.Int64) Model {
	return Model{
		Init: func() any { return 0 },
		Step: func(state, in, out any) (bool, any) {
			steps.Add(1)
			if in == "read" {
				return state == out, state
			}
			return true, in
		},
	}
}

// staleAfter has writes of 1 to n, each followed by a read. The last read misses the last write.
func staleAfter(n int) (ops []Operation) {
	for i := 1; i <= n; i++ {
		at := int64(10 * i)
		ops = append(ops,
			Operation{Input: i, Call: at, Return: at + 1},
			Operation{ClientId: 1, Input: "read", Output: min(i, n-1), Call: at + 2, Return: at + 3})
	}
	return ops
}

func pageOf(t *testing.T, m Model, info LinearizationInfo) string {
	t.Helper()
	var page strings.Builder
	if err := Visualize(m, info, &page); err != nil {
		t.Fatal(err)
	}
	return strings.NewReplacer("&#34;", `"`, "&gt;", ">").Replace(page.String())
}

// Only printing pays for a small counterexample of a long history. The page still names the two operations.
func TestViolationCostsFewSteps(t *testing.T) {
	var steps atomic.Int64
	m, ops := countedRegister(&steps), staleAfter(1000)
	got, info := CheckOperationsVerbose(m, ops, 0)
	if n := steps.Swap(0); got != Illegal || n > int64(len(ops)) {
		t.Errorf("%s after %d steps for %d operations", got, n, len(ops))
	}
	page := pageOf(t, m, info)
	if n := steps.Load(); n > 3*int64(len(ops)) {
		t.Errorf("the page took %d steps for %d operations", n, len(ops))
	}
	for _, want := range []string{`"read -> 999" (op 1999) cannot come next`, `if "1000 -> nil" (op 1998) was`} {
		if !strings.Contains(page, want) {
			t.Errorf("the page lacks %q", want)
		}
	}
	if text := info.String(); !strings.Contains(text, `the state of 1 write earlier, before "1000 -> nil" (op 1998)`) {
		t.Error(text)
	}
}

// The page names the write that a read missed, however long the history is.
func TestPageNamesTheMissedWrite(t *testing.T) {
	var steps atomic.Int64
	m := countedRegister(&steps)
	for _, n := range []int{2, 4, 8, 16, 32, 64, 128, 256} {
		_, info := CheckOperationsVerbose(m, staleAfter(n), 0)
		want := fmt.Sprintf(`if "%d -> nil" (op %d) was acknowledged but never applied`, n, 2*n-2)
		if !strings.Contains(pageOf(t, m, info), want) {
			t.Errorf("%d writes: the page does not blame the last", n)
		}
	}
}

// The search in call order never gets past 24 concurrent writes, so the engine must say where the violation is.
func TestViolationBeyondTheLongestOrder(t *testing.T) {
	defer func(old int64) { maxStepsForLongestOrder = old }(maxStepsForLongestOrder)
	maxStepsForLongestOrder = 1000
	var steps atomic.Int64
	var ops []Operation
	for i := 1; i <= 24; i++ {
		ops = append(ops, Operation{ClientId: i, Input: i, Call: int64(i), Return: 30})
	}
	ops = append(ops,
		Operation{Input: "read", Output: 1, Call: 31, Return: 32},
		Operation{Input: "read", Output: 99, Call: 33, Return: 34})
	got, info := CheckOperationsVerbose(countedRegister(&steps), ops, 0)
	if blamed := info.verdict.Parts[0].Explain.Op; got != Illegal || ops[blamed].Output != 99 {
		t.Errorf("%s, and operation %d is blamed in place of the read of 99", got, blamed)
	}
}

// Here the engine proves the violation in few states, but a check of any counterexample would take many.
func TestPageBeginsNoHopelessExplanation(t *testing.T) {
	const writes, overlapping = 500, 13
	ops := staleAfter(writes)[:2*writes-1]
	for i := 1; i <= overlapping; i++ {
		ops = append(ops, Operation{ClientId: i, Input: -i, Call: 10*writes + 10, Return: 10*writes + 20})
	}
	ops = append(ops, Operation{Input: "read", Output: writes, Call: 10*writes + 30, Return: 10*writes + 40})
	var steps atomic.Int64
	m := countedRegister(&steps)
	got, info := CheckOperationsVerbose(m, ops, 0)
	steps.Store(0)
	page := pageOf(t, m, info)
	if n := steps.Load(); got != Illegal || n > 3*int64(len(ops)) {
		t.Errorf("%s, and the page took %d steps for %d operations", got, n, len(ops))
	}
	if want := `"read -> 500" (op 1012) cannot come next`; !strings.Contains(page, want) {
		t.Errorf("the page lacks %q", want)
	}
}
