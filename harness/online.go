package harness

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"sync"
	"time"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/harness/internal/async"
	"pinyon/harness/internal/workload"
	"pinyon/internal/algo"
	"pinyon/internal/pipeline"
	"pinyon/internal/pipeline/follow"
)

const (
	onlineEvery  = 250 * time.Millisecond // how often a history that cannot be forgotten is checked
	onlineBudget = 5 * time.Second        // of each check
)

// Stop says where a run with Online or Endless stopped.
type Stop struct {
	Op      int64          // the operation whose return made the history impossible
	Where   string         // its place in the history
	Process map[string]int // the frozen processes of the nodes
	Verdict *spec.Verdict
}

// errViolationFound ends the load.
var errViolationFound = errors.New("the online check found a violation")

// watch checks the growing history, and at the first impossible return stops the load
// with every node frozen. The returned function ends it. What is in flight counts as
// unanswered: a violation of a part is one of the whole.
func (c *Config) watch(ctx context.Context, path string, cl *deployment, stop context.CancelCauseFunc) (end func() *Stop) {
	model := cmp.Or(c.Model, c.Target.Claim().Model)
	if c.Online && needsFinalReads(model) {
		c.Say("--online is off: %s can be checked only after the final reads", model)
	}
	if !c.Online || needsFinalReads(model) {
		return func() *Stop { return nil }
	}
	look := c.follow
	if why := follow.WhyWhole(ctx, path, headerLine(c.header(cl.Topology, 0)), pipeline.Options{}); why != nil {
		c.Say("with --online, memory will grow with the history: %v", why)
		look = c.recheck
	}
	ctx, cancel := context.WithCancel(ctx)
	var wg sync.WaitGroup
	var found *Stop
	wg.Go(func() {
		if found = look(ctx, path); found != nil {
			c.freeze(cl, found)
			stop(errViolationFound)
		}
	})
	return func() *Stop {
		cancel()
		wg.Wait()
		return found
	}
}

// needsFinalReads reports whether, without the final reads, what is late looks lost to a model.
func needsFinalReads(model string) bool {
	needs := workload.ModelEntry(model).Traits.Workload
	return needs.Remains || needs.Unique
}

func (c *Config) freeze(cl *deployment, at *Stop) {
	at.Process = cl.MainPIDs()
	if err := cl.Freeze(); err != nil {
		c.Say("online: freezing: %v", err)
	}
}

// follow checks the history incrementally, until a violation or until ctx ends. A violation
// that is only possible counts too, as it does for recheck: the last check has the last word.
func (c *Config) follow(ctx context.Context, path string) (found *Stop) {
	following, cancel := context.WithCancel(ctx)
	defer cancel()
	note := func(r *pipeline.Result, _ bool) {
		if r.Kind == spec.Violation && following.Err() == nil {
			found = stopForViolation(r)
			cancel()
		}
	}
	var o pipeline.Options
	o.Engine.Timeout, o.Engine.Workers = onlineBudget, 1
	r, err := follow.File(following, path, o, follow.Options{Punctual: true, Violation: note, Notice: func(text string) {
		if following.Err() == nil {
			c.Say("online: %s", text)
		}
	}})
	if err != nil && following.Err() == nil {
		c.Say("online: %v", err)
	}
	note(r, true)
	return found
}

// stopForViolation names the operation whose return completed the violation r.
func stopForViolation(r *pipeline.Result) *Stop {
	h, a := r.Report.Raw, r.Report.Anomaly(r.Report.FirstViolation())
	last, end := h.Len()-1, int64(-history.Never)
	for _, i := range a.Needs {
		if h.Outcome(int(i)) != history.Info && !slices.Contains(a.InFlight, i) && h.Return(int(i)) > end {
			last, end = int(i), h.Return(int(i))
		}
	}
	return &Stop{Op: h.ID(last), Where: h.Where(last), Verdict: r.Report.Verdict}
}

// recheck checks the whole history every so often, until a violation or until ctx ends.
func (c *Config) recheck(ctx context.Context, path string) *Stop {
	for rest := onlineEvery; async.Sleep(ctx, rest); {
		began := time.Now()
		bad, err := c.impossible(ctx, path)
		if bad != nil {
			return bad
		}
		if err != nil && ctx.Err() == nil {
			c.Say("online: %v", err)
		}
		rest = max(onlineEvery, time.Since(began)) // leave the store some processor time
	}
	return nil
}

// impossible looks for the first return that no order explains.
func (c *Config) impossible(ctx context.Context, path string) (*Stop, error) {
	h, i, v, err := shortest(ctx, path)
	if err != nil || h == nil {
		return nil, err
	}
	return &Stop{Op: h.ID(i), Where: h.Where(i), Verdict: v}, nil
}

// firstImpossible says how many operations had ended, and how many seconds had
// passed, when the first impossible return came.
func firstImpossible(ctx context.Context, path string) (ops int64, seconds float64, err error) {
	h, i, _, err := shortest(ctx, path)
	if err != nil || h == nil {
		return 0, 0, err
	}
	return int64(algo.Count(h.Origins, func(o history.Origin) bool { return o.DoneLine > 0 })), time.Duration(h.Return(i)).Seconds(), nil
}

// shortest finds the shortest part of a recorded history that is a violation,
// and the operation that ends it; no history where the whole is none. What is
// in flight at the end of a part counts as unanswered there, so a violation of a
// part is one of everything that follows it, and the parts can be halved.
func shortest(ctx context.Context, path string) (h *history.Raw, op int, v *spec.Verdict, err error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, 0, nil, err
	}
	lines := bytes.SplitAfter(text, []byte("\n"))
	lines = lines[:len(lines)-1] // empty, or one that is being written
	check := func(n int) (*spec.Verdict, *history.Raw, error) {
		h, err := history.ReadNative(path, bytes.NewReader(bytes.Join(lines[:n], nil)))
		if err != nil {
			return nil, nil, err
		}
		v, _, err := Checker{Budget: onlineBudget, Workers: 1}.check(ctx, h)
		return v, h, err
	}
	lo, hi := 1, len(lines) // the first lo lines are possible, the first hi are not
	if v, h, err = check(hi); err != nil || v.Kind != spec.Violation {
		return nil, 0, nil, err
	}
	for hi-lo > 1 {
		mid := (lo + hi) / 2
		part, prefix, err := check(mid)
		if err != nil {
			return nil, 0, nil, err
		}
		if part.Kind == spec.Violation {
			hi, v, h = mid, part, prefix
		} else {
			lo = mid
		}
	}
	if i := slices.IndexFunc(h.Origins, func(o history.Origin) bool { return int(o.DoneLine) == hi }); i >= 0 {
		return h, i, v, nil
	}
	return nil, 0, nil, fmt.Errorf("%s: line %d causes a violation but completes no operation", path, hi)
}
