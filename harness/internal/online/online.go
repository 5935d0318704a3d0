package online

import (
	"bytes"
	"context"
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
	"pinyon/internal/remark"
)

const (
	onlineEvery  = 250 * time.Millisecond // how often a history that cannot be forgotten is checked
	onlineBudget = 5 * time.Second        // of each check
)

// Stop names the return that made a history impossible.
type Stop struct {
	Op      int64  // the ID of the operation
	Where   string // its place in the history
	Verdict *spec.Verdict
	Process map[string]int // the processes of the nodes, once the harness has frozen them
}

// Watch checks the growing history in a file, and calls found at the first impossible return. header is that of the
// history, and say gets the notices for the user. The returned function ends the watch, and waits until found is done.
func Watch(
	ctx context.Context, path string, header *history.Header, say func(format string, args ...any), found func(*Stop),
) (end func()) {
	look := checkIncrementally
	if why := follow.WhyWhole(ctx, path, HeaderLine(header), pipeline.Options{}); why != nil {
		say("with --online, memory will grow with the history: %v", why)
		look = recheck
	}
	ctx, cancel := context.WithCancel(ctx)
	var wg sync.WaitGroup
	wg.Go(func() {
		if stop := look(ctx, path, say); stop != nil {
			found(stop)
		}
	})
	return func() {
		cancel()
		wg.Wait()
	}
}

// HeaderLine returns the first line of a history with this header.
func HeaderLine(h *history.Header) string {
	var line bytes.Buffer
	_, _ = history.NewRecorder(&line, h) // nothing fails in memory
	return line.String()
}

// NeedsFinalReads reports whether, without the final reads, what is late looks lost to a model.
func NeedsFinalReads(model string) bool {
	needs := workload.ModelEntry(model).Traits.Workload
	return needs.Remains || needs.Unique
}

// checkIncrementally checks the history incrementally, until a violation or until ctx ends. A violation
// that is only possible counts too, as it does for recheck: the last check has the last word.
func checkIncrementally(ctx context.Context, path string, say func(format string, args ...any)) (found *Stop) {
	following, cancel := context.WithCancel(ctx)
	defer cancel()
	note := func(r *pipeline.Result, _ bool) {
		if r.Kind == spec.Violation && following.Err() == nil {
			found = StopForViolation(r)
			cancel()
		}
	}
	o := pipeline.Options{Allow: remark.AllWarnings()} // only a violation counts
	o.Engine.Timeout, o.Engine.Workers = onlineBudget, 1
	r, err := follow.File(following, path, o, follow.Options{Punctual: true, Violation: note, Notice: func(text string) {
		if following.Err() == nil {
			say("online: %s", text)
		}
	}})
	if err != nil && following.Err() == nil {
		say("online: %v", err)
	}
	note(r, true)
	return found
}

// StopForViolation names the operation whose return completed the violation r.
func StopForViolation(r *pipeline.Result) *Stop {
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
func recheck(ctx context.Context, path string, say func(format string, args ...any)) *Stop {
	for rest := onlineEvery; async.Sleep(ctx, rest); {
		began := time.Now()
		h, i, v, err := shortest(ctx, path)
		if h != nil {
			return &Stop{Op: h.ID(i), Where: h.Where(i), Verdict: v}
		}
		if err != nil && ctx.Err() == nil {
			say("online: %v", err)
		}
		rest = max(onlineEvery, time.Since(began)) // leave the store some processor time
	}
	return nil
}

// FirstImpossible says how many operations had ended, and how many seconds had
// passed, when the first impossible return came.
func FirstImpossible(ctx context.Context, path string) (ops int64, seconds float64, err error) {
	h, i, _, err := shortest(ctx, path)
	if err != nil || h == nil {
		return 0, 0, err
	}
	end := h.Return(i)
	if h.Outcome(i) == history.Info { // under a limit, a timeout can complete a violation, and its time is not kept
		end = h.Invoke(h.Len() - 1)
	}
	ended := algo.Count(h.Origins, func(o history.Origin) bool { return o.DoneLine > 0 })
	return int64(ended), time.Duration(end).Seconds(), nil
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
		o := pipeline.Options{Unfinished: true, IsPart: true}
		o.Engine.Timeout = onlineBudget
		o.Engine.Workers = 1
		r, err := pipeline.Raw(ctx, h, o)
		return r.Report.Verdict, h, err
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
