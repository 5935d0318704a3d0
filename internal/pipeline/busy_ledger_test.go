package pipeline_test

// These tests check a ledger in which every posting also touches one system account, so that all of its calls that
// overlap depend on each other.

import (
	"cmp"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"pinyon"
	"pinyon/consistency/report"
	"pinyon/engine/history"
	"pinyon/engine/plan"
	"pinyon/internal/remark"
	"pinyon/internal/testkit/effort"
)

// ledgerCall adds Amount to an account and takes it from the system account. Without an amount, it reads the account.
type ledgerCall struct {
	Account string
	Amount  int
}

func applyToLedger(balances map[string]int, c ledgerCall) int {
	if c.Amount == 0 {
		return balances[c.Account]
	}
	balances["system"] -= c.Amount
	balances[c.Account] += c.Amount
	return 0
}

func ledgerModel() pinyon.Model[map[string]int, ledgerCall, int] {
	m := pinyon.ApplyOnDemand(func(keys pinyon.Keys[int], c ledgerCall) int {
		if c.Amount == 0 {
			return keys.Get(c.Account)
		}
		keys.Set("system", keys.Get("system")-c.Amount)
		keys.Set(c.Account, keys.Get(c.Account)+c.Amount)
		return 0
	})
	m.ReadOnly = func(c ledgerCall, _ *int) bool { return c.Amount == 0 }
	return m
}

// ledgerLoad describes a simulated load test.
type ledgerLoad struct {
	calls, clients, accounts int
	errors, appliedErrors    float64 // the share of the postings that end in an error, and of those that take effect
	hints                    float64 // the share of the calls that have their position in the log
	lost                     int     // if positive, the first posting from this call on has no effect
}

func (l ledgerLoad) history() *history.Of[ledgerCall, int] {
	random := rand.New(rand.NewPCG(1, 2))
	h := &history.Of[ledgerCall, int]{}
	free := make([]int64, l.clients)
	var effectAt []int64
	for i := range l.calls {
		client := slices.Index(free, slices.Min(free))
		op := history.Op[ledgerCall, int]{Process: i, F: "balance", Invoke: free[client] + 1}
		op.In.Account = fmt.Sprint("a", random.IntN(l.accounts))
		length := 1000 + random.Int64N(1000)
		if random.IntN(2) == 0 {
			op.F = "post"
			op.In.Amount = 1 + random.IntN(1_000_000)
			if random.Float64() < l.errors {
				op.Outcome = history.Info
			}
		}
		op.Return = op.Invoke + length
		effectAt = append(effectAt, op.Invoke+1+random.Int64N(length-1))
		free[client] = op.Return
		h.Ops = append(h.Ops, op)
	}
	byEffect := make([]int, l.calls)
	for i := range byEffect {
		byEffect[i] = i
	}
	slices.SortStableFunc(byEffect, func(a, b int) int { return cmp.Compare(effectAt[a], effectAt[b]) })
	balances := map[string]int{}
	position := int64(0)
	for _, i := range byEffect {
		op := &h.Ops[i]
		if op.Outcome == history.Info && random.Float64() >= l.appliedErrors {
			continue
		}
		if op.F == "post" && l.lost > 0 && i >= l.lost {
			l.lost = 0
			continue
		}
		op.Out = applyToLedger(balances, op.In)
		hint := "applied"
		if op.F == "post" {
			hint = "index"
			position++
		}
		if random.Float64() < l.hints {
			op.Hints = []history.Hint{{Name: hint, Value: history.Int(position)}}
		}
	}
	return h
}

func (l ledgerLoad) check(t *testing.T, o pinyon.Options) *pinyon.Result {
	t.Helper()
	o.Budget = -1
	result, err := pinyon.Check(t.Context(), l.history(), ledgerModel(), o)
	if err != nil {
		t.Fatal(err)
	}
	return result
}

func TestErrorsLeaveABusyLedgerDecided(t *testing.T) {
	effort.Slow(t)
	result := ledgerLoad{calls: 400, clients: 20, accounts: 100, errors: 0.2}.check(t, pinyon.Options{MaxStates: 10_000})
	if result.Kind != pinyon.Consistent {
		t.Error(result)
	}
}

// onlyProductUnderLimits is an ablation that leaves a service to the JIT searches under assumed limits.
type onlyProductUnderLimits struct{}

func (onlyProductUnderLimits) Listed(_, _ string) {}
func (onlyProductUnderLimits) Enabled(_, strategy string) bool {
	return strategy == "keys" || strategy == "late-reads"
}

// Many postings get their errors at once, and a slow one takes effect just before its error. A single limit that is long
// enough for the slow posting would keep all the others open too.
func TestTheTimeOfAnErrorServesAsALimit(t *testing.T) {
	plan.ActiveAblation = onlyProductUnderLimits{}
	defer func() { plan.ActiveAblation = nil }()
	h := ledgerLoad{calls: 300, clients: 1, accounts: 1, errors: 0.5}.history()
	end := h.Ops[len(h.Ops)-1].Return
	posting := history.Op[ledgerCall, int]{Process: -1, In: ledgerCall{"b", 5}, Return: end + 30, Outcome: history.Info}
	h.Ops = append(h.Ops, posting,
		history.Op[ledgerCall, int]{Process: -2, In: ledgerCall{Account: "b"}, Invoke: end + 10, Return: end + 11},
		history.Op[ledgerCall, int]{Process: -2, In: ledgerCall{Account: "b"}, Invoke: end + 40, Return: end + 41, Out: 5},
	)
	for _, want := range []pinyon.Kind{pinyon.Consistent, pinyon.Unknown} {
		result, err := pinyon.Check(t.Context(), h, ledgerModel(), pinyon.Options{MaxStates: 100_000, Budget: -1})
		if err != nil || result.Kind != want {
			t.Errorf("want %v, got %v and the error %v", want, result, err)
		}
		for i := range h.Ops { // the second check does not know when the errors came
			if h.Ops[i].Outcome == history.Info {
				h.Ops[i].Return = history.Never
			}
		}
	}
}

func TestAnUnknownVerdictNamesTheBusyKey(t *testing.T) {
	namesSystemFirst := regexp.MustCompile(`depend on the keys? "system"`)
	for _, load := range []ledgerLoad{
		{calls: 300, clients: 48, accounts: 20, lost: 50},
		{calls: 400, clients: 2, accounts: 200, errors: 0.3, appliedErrors: 0.5}, // few calls overlap, but much is in doubt
	} {
		result := load.check(t, pinyon.Options{MaxStates: 1000})
		if advice := result.Report.Verdict.Parts[0].Advice; !namesSystemFirst.MatchString(advice) {
			t.Errorf("the advice is %q for %s", advice, result)
		}
	}
}

func TestAServiceWithoutDeclaredReadsGetsAllTheAdvice(t *testing.T) {
	model := ledgerModel()
	model.ReadOnly = nil
	h := ledgerLoad{calls: 400, clients: 2, accounts: 200, errors: 0.3, appliedErrors: 0.5}.history()
	result, err := pinyon.Check(t.Context(), h, model, pinyon.Options{MaxStates: 1000, Budget: -1})
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"ReadOnly", `"system"`, "--pending-expires"} {
		if advice := result.Report.Verdict.Parts[0].Advice; !strings.Contains(advice, want) {
			t.Errorf("the advice %q lacks %s", advice, want)
		}
	}
}

func TestAViolationOfAServiceSaysHowFarTheCheckCame(t *testing.T) {
	result := ledgerLoad{calls: 200, clients: 1, accounts: 2, lost: 50}.check(t, pinyon.Options{})
	h := ledgerLoad{calls: 200, clients: 1, accounts: 2, lost: 50}.history()
	balances := map[string]int{}
	firstWrong := slices.IndexFunc(h.Ops, func(op history.Op[ledgerCall, int]) bool {
		return applyToLedger(balances, op.In) != op.Out
	})
	text := strings.Join(strings.Fields(result.String()), " ")
	if want := fmt.Sprintf("The check stopped after %d of the 200 results", firstWrong); !strings.Contains(text, want) ||
		!strings.Contains(text, "pinyon race") {
		t.Errorf("want %q in %s", want, text)
	}
	var document strings.Builder
	var parsed struct {
		Files []struct{ Stopped report.Stop }
	}
	if err := report.JSON(&document, []report.Input{result.Report}); err != nil {
		t.Fatal(err)
	}
	if err := json.Unmarshal([]byte(document.String()), &parsed); err != nil {
		t.Fatal(err)
	}
	if stop := parsed.Files[0].Stopped; stop.Explained != firstWrong || stop.Time != h.Ops[firstWrong].Return {
		t.Errorf("got %+v, want a stop at call %d", stop, firstWrong)
	}

	// If the wrong result is the last, nothing is left unchecked.
	h.Ops = h.Ops[:firstWrong+1]
	last, err := pinyon.Check(t.Context(), h, ledgerModel(), pinyon.Options{})
	if err != nil || last.Kind != pinyon.Violation || last.Report.Stop() != nil {
		t.Error(last, err)
	}
}

func TestAGuessedOracleDoesNotCostTheVerdict(t *testing.T) {
	effort.Slow(t)
	for _, hints := range []float64{1, 0.5} {
		load := ledgerLoad{calls: 900, clients: 8, accounts: 100, hints: hints}
		result := load.check(t, pinyon.Options{MaxStaleness: "2us"})
		isUntested := slices.ContainsFunc(result.Report.Verdict.Warnings(), remark.InferredOracleUntested.Is)
		if result.Kind != pinyon.Consistent || isUntested != (hints < 1) || isUntested == (result.Report.Oracles != nil) {
			t.Errorf("with a share of %v of the hints: %s", hints, result)
		}
	}
}

func TestACompleteCheckKeepsItsGuessedOracle(t *testing.T) {
	effort.Slow(t)
	load := ledgerLoad{calls: 900, clients: 8, accounts: 100, hints: 0.5}
	// These states take more work than a guess may cost.
	result := load.check(t, pinyon.Options{MaxStaleness: "2us", Require: []string{"complete"}, MaxStates: 10_000})
	if result.Kind != pinyon.Unknown || result.Report.Oracles == nil {
		t.Error(result)
	}
}
