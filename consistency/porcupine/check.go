package porcupine

import (
	"context"
	"errors"
	"fmt"
	"time"

	"pinyon/consistency"
	"pinyon/engine/spec"
)

var linearizable, _ = consistency.LookupLevel("linearizable")

// maxMemory is the memory budget; 0 is the engine's default. Tests lower it.
var maxMemory int64

// check decides all partitions at once, so that a hard one cannot hide an illegal
// one. Unless verbose, it returns as soon as the result is known.
func check(m Model, parts []partition, timeout time.Duration, verbose bool) CheckResult {
	if m.Init == nil || m.Step == nil && m.StepContext == nil {
		fail("the model needs Init, and Step or StepContext")
	}
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	if timeout > 0 {
		ctx, cancel = context.WithTimeout(ctx, timeout)
		defer cancel()
	}
	expired := ctx.Done()
	if verbose {
		expired = nil
	}
	done, errs := make(chan int, len(parts)), make([]error, len(parts))
	for i := range parts {
		errs[i] = errors.New("the model ended its goroutine")
		go func() {
			defer func() { done <- i }()
			errs[i] = parts[i].decide(ctx, m, verbose)
		}()
	}
	worst := spec.Consistent
	for left := len(parts); left > 0 && (verbose || worst != spec.Violation); left-- {
		select {
		case <-expired:
			return Unknown
		case i := <-done:
			if errs[i] != nil {
				fail("%s: %v", partitionName(i), errs[i])
			}
			worst = spec.Worse(worst, parts[i].verdict.Kind)
		}
	}
	switch {
	case worst == spec.Consistent:
		return Ok
	case worst == spec.Violation:
		return Illegal
	case timeout <= 0: // such a caller takes anything but Ok for Illegal, or the reverse
		fail("no verdict: the check ran out of memory; partition the history, or set a timeout to get Unknown")
	}
	return Unknown
}

func (p *partition) decide(ctx context.Context, m Model, verbose bool) error {
	h, _ := newHistory([]partition{*p})
	s, err := newSubject(m, h)
	if err != nil {
		return err
	}
	s.Where = func(i int32) string {
		return fmt.Sprintf("operation %d (client %d, %.200s)", i, p.ops[i].ClientId, plainText(p.ops[i].Input))
	}
	p.verdict, err = consistency.CheckSubject(ctx, s, linearizable, consistency.Options{Timeout: -1, MaxMemory: maxMemory, Mute: !verbose})
	return err
}

func checkVerbose(m Model, parts []partition, timeout time.Duration) (CheckResult, LinearizationInfo) {
	result := check(m, parts, timeout, true)
	return result, newInfo(m, parts, timeout)
}
