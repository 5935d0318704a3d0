package recorder

// This file has the life cycle of a recording. start begins one, and registers a cleanup with the Go test. When
// the test ends, finish turns the log into a history and checks it, and report passes or fails the test.

import (
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"pinyon/consistency/report"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/govalue"
	"pinyon/internal/lazyregexp"
	"pinyon/internal/pipeline"
	"pinyon/internal/pipeline/errs"
	"pinyon/internal/pipeline/settings"
	"pinyon/internal/remark"
)

// TB is the part of testing.TB that this package needs. Package pinyon has the same interface.
type TB interface {
	Cleanup(func())
	Errorf(format string, args ...any)
	Failed() bool
	Helper()
	Logf(format string, args ...any)
	Name() string
}

// recordedModel is what a recorder checks against: a custom model or a built-in one.
type recordedModel[In, Out any] interface {
	// text writes an input for a message.
	text(In) string
	// encode converts a history to the form that is saved to a file.
	encode(*history.Of[In, Out]) (*history.Raw, error)
	check(*history.Of[In, Out], pipeline.Options) (*pipeline.Result, error)
	// recheck checks what encode returned in an earlier run.
	recheck(*history.Raw, pipeline.Options) (*pipeline.Result, error)
}

// Test is the part of a recorder that does not depend on its model.
type Test struct {
	t     TB
	id    recorderID
	clock eventClock
	// policy says which warnings the check allows.
	policy remark.Policy
	// result ends the recording and checks it. It does so only once, and then returns the same result.
	result func() *pipeline.Result
	// tested counts the calls of the checked history, their errors and their overlaps. It is empty if a saved
	// history was checked instead.
	tested tally
	// encoded returns the history to save. The function is nil if there is nothing to save.
	encoded func() (*history.Raw, error)

	// closed says that no more operations may be recorded.
	closed atomic.Bool
	// expectsViolation says that the test has called ExpectViolation.
	expectsViolation atomic.Bool

	mu sync.Mutex
	// notes are the faults that the test has announced; see Fault.
	notes []history.Note
	// misuse is the first misuse of the recorder, or nil. That is a mistake of the test, such as two goroutines that
	// share a client. It replaces the verdict by an error.
	misuse error
	// reported says that report has run, so it is too late to fail the test in the usual way.
	reported bool
}

// start begins a recording, which is checked against m when the test ends.
func start[In, Out any](t TB, m recordedModel[In, Out], options []pipeline.Options) *opLog[In, Out] {
	t.Helper()
	r := &Test{t: t, id: newRecorderID(t), clock: eventClock{start: time.Now()}}
	l := &opLog[In, Out]{
		Test:  r,
		model: m,
		// Values with slices or maps are copied when they are logged, since the test may change them later.
		cloneIn:  govalue.PartsOf[In]()&govalue.Collections != 0,
		cloneOut: govalue.PartsOf[Out]()&govalue.Collections != 0,
	}
	o, err := recorderOptions(options)
	r.misuse = err
	if r.id.fuzzed() {
		o.Allow = slices.Concat(o.Allow, codesOfShortHistories())
	}
	r.policy = o.Policy()
	r.result = sync.OnceValue(func() *pipeline.Result { return l.finish(o) })
	warnBeforeTimeout(t, l.unfinished)
	t.Cleanup(r.report)
	return l
}

// Result ends the recording and checks it.
func (r *Test) Result() *pipeline.Result { return r.result() }

// ExpectViolation makes a violation the only verdict with which the test passes.
func (r *Test) ExpectViolation() { r.expectsViolation.Store(true) }

// recorderOptions validates the optional argument of a recorder, and rejects the options that only make sense for
// history files. It loads any YAML files that the options name at once, since the test may change directory.
func recorderOptions(options []pipeline.Options) (o pipeline.Options, err error) {
	if len(options) > 1 {
		return o, errs.Usagef("a recorder takes one Options, not %d", len(options))
	}
	if len(options) == 1 {
		o = options[0]
	}
	if o.Definitions, err = o.Resolve(nil); err != nil {
		return o, err
	}
	return o, settings.FromRecorder.Refuse(&o, nil)
}

// misused records a misuse of the recorder, which replaces the verdict by an error. If the test is already over,
// it panics, as t.Error does.
func (r *Test) misused(format string, args ...any) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.misuse != nil {
		return
	}
	r.misuse = errs.Malformedf(format, args...)
	if r.reported {
		panic(fmt.Sprintf("pinyon: %s: %v", r.id.test, r.misuse))
	}
}

// firstMisuse returns the first misuse, or nil. final says that nobody will ask again, so a later misuse must
// panic.
func (r *Test) firstMisuse(final bool) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.reported = r.reported || final
	return r.misuse
}

// Fault notes a fault that lasts from now until end is called.
func (r *Test) Fault(name string) (end func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	i := len(r.notes)
	r.notes = append(r.notes, history.Note{Name: name, From: r.clock.now(), To: history.Never}.WithoutSecrets())
	return func() {
		r.mu.Lock()
		defer r.mu.Unlock()
		r.notes[i].To = min(r.notes[i].To, r.clock.now())
	}
}

// about returns the header and the faults for the history.
func (r *Test) about() history.About {
	r.mu.Lock()
	defer r.mu.Unlock()
	notes := slices.Clone(r.notes)
	// A fault that has not ended lasts until now. It must last at least a nanosecond, since a note without a
	// duration is not a fault.
	for i, n := range notes {
		notes[i].To = max(n.From+1, min(n.To, r.clock.now()))
	}
	return history.About{Path: r.id.test, Header: history.Header{Source: r.id.String()}, Notes: notes}
}

// finish closes the log and checks it. If PINYON_REPLAY names a history that this recorder saved, it checks that
// history instead.
func (l *opLog[In, Out]) finish(o pipeline.Options) (result *pipeline.Result) {
	l.closed.Store(true)
	if calls := l.unfinished(); calls != nil {
		l.misused("%s; wait for it before the test ends, or make it time out and return the error", calls[0])
	}
	if err := l.firstMisuse(false); err != nil {
		return noVerdict(err)
	}
	ops := l.byCall()
	for _, op := range ops {
		if l.watchesPointers && op.currentFingerprint() != op.fingerprint {
			return noVerdict(errs.Malformedf("the input or result of %v was modified through a pointer after the call "+
				"had returned; record a copy or an ID in its place", op))
		}
	}
	h := l.history(ops)
	o.SettleTimeouts(&h.Header) // so that a saved history has these settings
	saved, err := l.id.historyToReplay(l.t)
	outsideBubble(func() {
		switch {
		case err != nil:
		case saved != nil:
			// Encoding this run teaches the codec the concrete types behind interfaces, which it needs to decode
			// the saved history.
			_, _ = l.model.encode(h)
			result, err = l.model.recheck(saved, o)
		default:
			l.encoded = func() (*history.Raw, error) { return l.model.encode(h) }
			result, err = l.model.check(h, o)
			addToTally(&l.tested, ops)
			err = withOpDescription(err, len(ops),
				func(i int) string { return fmt.Sprintf("%v, by %v", ops[i], ops[i].client) })
		}
	})
	if err != nil {
		return noVerdict(err)
	}
	result.Report.Rules.Order = "" // the report would say that the order comes from a file, but there is none
	return result
}

// noVerdict returns the result of a recording that could not be checked.
func noVerdict(err error) *pipeline.Result {
	return &pipeline.Result{Kind: spec.Unknown, Report: report.Input{Err: err}}
}

var opInError = lazyregexp.New(`\bop (\d+)`)

// withOpDescription adds a line to an error that mentions "op N", with the description of operation N. ops is the
// number of operations. Any other error, or nil, is returned as it is.
func withOpDescription(err error, ops int, describe func(i int) string) error {
	if m := opInError().FindStringSubmatch(fmt.Sprint(err)); m != nil {
		if i, _ := strconv.Atoi(m[1]); i < ops {
			return fmt.Errorf("%w\nop %d is %s", err, i, describe(i))
		}
	}
	return err
}

// report runs when the test ends, and passes or fails it.
func (r *Test) report() {
	r.t.Helper()
	result := r.result()
	if err := r.firstMisuse(true); err != nil {
		// withGoOptions replaces the command's flags in a message by the options of the Go API.
		r.t.Errorf("no verdict: %s", withGoOptions(err.Error(), recorderOptionNames))
		return
	}
	wanted, lead := spec.Consistent, ""
	if r.expectsViolation.Load() {
		wanted, lead = spec.Violation, "the test expects a violation, but none was found\n"
	}
	switch {
	case result.Kind == wanted && wanted == spec.Consistent && r.tested.calls > 0:
		r.t.Logf("%s\n%v%s", explain(result), r.tested, noticeLines(r.tested.notices(result.Report.Verdict.Remarks)))
	case result.Kind == wanted, result.Kind == spec.Vacuous && r.mayBeVacuous(result.Report.Verdict.Warnings()):
		r.t.Logf("%s", explain(result))
	default:
		var text string
		// save writes the history and the HTML report under dir, and returns lines with their paths and with the
		// command that checks the history again.
		dir := artifactDir(r.t)
		command := func(path string) string { return r.id.command(replayVariable, path) }
		outsideBubble(func() { text = explain(result) + r.save(dir, result, "recheck", command) })
		r.t.Errorf("%s%s", lead, text)
	}
}

// explain explains a recorder's result, and names Go options where the command would name flags.
func explain(result *pipeline.Result) string {
	return withGoOptions(pipeline.Explain(&result.Report), recorderOptionNames)
}

// mayBeVacuous reports whether a vacuous verdict with these warnings is acceptable: the test was skipped or has already
// failed, or a fuzzer chose too few operations.
func (r *Test) mayBeVacuous(warnings spec.Remarks) bool {
	t, ok := r.t.(interface{ Skipped() bool })
	withWarnings, _ := r.policy.Settle(spec.Consistent, &warnings)
	return ok && t.Skipped() || r.t.Failed() || r.id.fuzzed() && withWarnings == spec.Consistent
}

// warnBeforeTimeout prints the calls that a test is stuck in, just before go test kills it. That must go to
// standard error, because no cleanup runs then, and the test's own log is lost. unfinished describes the running
// calls.
func warnBeforeTimeout(t TB, unfinished func() []string) {
	deadline, ok := deadlineOf(t)
	if !ok {
		return
	}
	left := time.Until(deadline)
	timer := time.AfterFunc(left-min(left/2, time.Second), func() {
		if calls := unfinished(); calls != nil {
			fmt.Fprintf(os.Stderr, "pinyon: %s is about to time out:\n\t%s\n", t.Name(), strings.Join(calls, "\n\t"))
		}
	})
	t.Cleanup(func() { timer.Stop() })
}

// deadlineOf returns when go test will kill the test. ok is false if there is no deadline, or in a bubble, where
// Deadline must not be called.
func deadlineOf(t TB) (deadline time.Time, ok bool) {
	if timed, can := t.(interface{ Deadline() (time.Time, bool) }); can && !inBubble() {
		return timed.Deadline()
	}
	return deadline, false
}
