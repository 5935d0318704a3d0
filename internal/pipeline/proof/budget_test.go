package proof_test

// This file tests that a verification keeps its budget, and ends on an interrupt.

import (
	"context"
	"fmt"
	"runtime"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"pinyon"
	"pinyon/engine/history"
	"pinyon/engine/verify"
)

// onStep, if it is set, runs in each step of the model watchedRegister.
var onStep atomic.Pointer[func(ctx context.Context)]

const watchedRegister = "watched-register"

type registerCall struct {
	Op  string
	Arg history.Value
}

func init() {
	err := pinyon.RegisterModel(pinyon.Model[string, registerCall, history.Value]{
		Name: watchedRegister,
		Init: func() string { return "0" },
		StepContext: func(ctx context.Context, state string, in registerCall, out *history.Value) (string, bool) {
			if watch := onStep.Load(); watch != nil {
				(*watch)(ctx)
			}
			if in.Op == "put" {
				return in.Arg.Text(), true
			}
			return state, out == nil || out.Text() == state
		},
		ReadOnly: func(in registerCall, _ *history.Value) bool { return in.Op == "get" },
	})
	if err != nil {
		panic(err)
	}
}

// proveReads writes a history of a put of 1, ten reads of 1 at its position, and a read of last. It returns the paths
// of that history and of its proof. The level puts the reads in no order.
func proveReads(t *testing.T, last int) (path, proofPath string) {
	const line = `{"process":%d,"f":%q,%q:%d,"invoke":%[1]d0,"return":%[1]d5,"outcome":"ok","hints":{%[5]q:1}}` + "\n"
	text := `{"pinyon":"history","version":1,"oracle":"applied-index","level":"max-staleness:1s"}` + "\n"
	text += fmt.Sprintf(line, 1, "put", "in", 1, "index")
	for i := range 10 {
		text += fmt.Sprintf(line, 2+i, "get", "out", 1, "applied")
	}
	text += fmt.Sprintf(line, 12, "get", "out", last, "applied")
	dir := t.TempDir()
	path = writeFile(t, dir, "history.jsonl", text)
	result, err := pinyon.CheckFile(t.Context(), path, pinyon.Options{Model: watchedRegister})
	if err != nil {
		t.Fatal(err)
	}
	var proof strings.Builder
	if err := verify.WriteFile(&proof, proofOf(t, result)); err != nil {
		t.Fatal(err)
	}
	return path, writeFile(t, dir, "proof.json", proof.String())
}

func watchSteps(t *testing.T, watch func(ctx context.Context)) {
	onStep.Store(&watch)
	t.Cleanup(func() { onStep.Store(nil) })
}

func TestVerificationEndsWithItsBudget(t *testing.T) {
	for verdict, last := range map[string]int{"pass": 1, "violation": 0} {
		for _, c := range []struct {
			reason  string
			options pinyon.Options
		}{
			{"the time budget ran out", pinyon.Options{Budget: 20 * time.Millisecond}},
			{"the memory budget ran out", pinyon.Options{Budget: -1, MaxMemory: 1 << 20}},
			{"cancelled", pinyon.Options{Budget: -1}},
		} {
			t.Run(verdict+", "+c.reason, func(t *testing.T) {
				path, proofPath := proveReads(t, last)
				ctx, interrupt := context.WithCancel(t.Context())
				defer interrupt()
				// The step does not return before the test has ended, so the caller cannot have waited for it.
				watchSteps(t, func(stepCtx context.Context) {
					if c.reason == "cancelled" {
						interrupt()
					}
					var ballast [][]byte
					for c.options.MaxMemory > 0 && stepCtx.Err() == nil && len(ballast) < 1024 {
						ballast = append(ballast, make([]byte, 1<<20))
						time.Sleep(time.Millisecond)
					}
					<-t.Context().Done()
				})
				r, proof, err := pinyon.VerifyFile(ctx, path, proofPath, c.options)
				if err != nil || proof == nil || r.Answer != verify.NotCheckable || r.Reason != c.reason {
					t.Errorf("got %v, error %v", r, err)
				}
			})
		}
	}
}

func TestAModelThatEndsItsGoroutineProvesNothing(t *testing.T) {
	path, proofPath := proveReads(t, 1)
	watchSteps(t, func(context.Context) { runtime.Goexit() })
	if r, _, err := pinyon.VerifyFile(t.Context(), path, proofPath, pinyon.Options{}); err == nil || r.Answer == verify.Accepted {
		t.Errorf("got %v, error %v", r, err)
	}
}

func TestInterruptReachesTheModel(t *testing.T) {
	path, proofPath := proveReads(t, 1)
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	errOfStep := make(chan error, 100)
	watchSteps(t, func(stepCtx context.Context) {
		interrupt()
		errOfStep <- stepCtx.Err()
	})
	if r, _, err := pinyon.VerifyFile(ctx, path, proofPath, pinyon.Options{}); r.Answer != verify.NotCheckable {
		t.Fatalf("got %v, error %v", r, err)
	}
	if <-errOfStep == nil {
		t.Error("the context of the step has not ended")
	}
}

func TestConcurrentReadsAreNotTriedInEveryOrder(t *testing.T) {
	path, proofPath := proveReads(t, 0)
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	var steps atomic.Int64
	watchSteps(t, func(context.Context) {
		if steps.Add(1) > 100_000 {
			interrupt()
		}
	})
	if r, _, err := pinyon.VerifyFile(ctx, path, proofPath, pinyon.Options{}); err != nil || r.Answer != verify.Accepted {
		t.Errorf("got %v after %d steps, error %v", r, steps.Load(), err)
	}
}

// A model's failure says nothing about the order in which it happened, at an isolation level as at any other.
func TestAModelThatFailsIsNoRefusal(t *testing.T) {
	const text = `{"process":1,"f":"put","key":"r","in":1,"invoke":10,"return":15,"outcome":"ok"}
{"process":2,"f":"get","key":"r","out":1,"invoke":20,"return":25,"outcome":"ok"}
`
	const transactions = `{"process":3,"f":"txn","in":[["w","x",1]],"out":[["w","x",1]],"invoke":30,"return":35,"outcome":"ok"}
{"process":4,"f":"txn","in":[["r","x",null]],"out":[["r","x",1]],"invoke":40,"return":45,"outcome":"ok"}
`
	for model, text := range map[string]string{
		`"watched-register"`:                              text,
		`{"op:txn":"rw-register","r":"watched-register"}`: text + transactions,
	} {
		t.Run(model, func(t *testing.T) {
			dir := t.TempDir()
			path := writeFile(t, dir, "history.jsonl", `{"pinyon":"history","version":1,"model":`+model+"}\n"+text)
			result, err := pinyon.CheckFile(t.Context(), path, pinyon.Options{Level: "snapshot-isolation"})
			if err != nil {
				t.Fatal(err)
			}
			var proof strings.Builder
			if err := verify.WriteFile(&proof, proofOf(t, result)); err != nil {
				t.Fatal(err)
			}
			watchSteps(t, func(context.Context) { panic("out of order") })
			r, _, err := pinyon.VerifyFile(t.Context(), path, writeFile(t, dir, "proof.json", proof.String()), pinyon.Options{})
			if err == nil || !strings.Contains(err.Error(), "out of order") {
				t.Errorf("got %v, error %v", r, err)
			}
		})
	}
}
