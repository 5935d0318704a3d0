package pinyon

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"pinyon/engine/govalue"
	"pinyon/engine/history"
)

// recordedModel is what a recorder checks against: the user's model or a ready-made one.
type recordedModel[In, Out any] interface {
	text(In) string
	encode(*history.Of[In, Out]) (*history.Raw, error)
	check(*history.Of[In, Out], Options) (*Result, error)
	// recheck checks what encode returned in an earlier run.
	recheck(*history.Raw, Options) (*Result, error)
}

// recordedTest is the part of a recorder that does not depend on its model.
type recordedTest struct {
	t      TB
	id     recorderID
	clock  eventClock
	result func() *Result
	// encoded returns the history to save; nil if there is none.
	encoded func() (*history.Raw, error)

	closed  atomic.Bool // no more operations are recorded
	claimed atomic.Bool // the test judges the verdict itself

	mu       sync.Mutex
	notes    []history.Note
	misuse   error // the first
	reported bool  // it is too late to fail the test
}

func startRecorder[In, Out, C any](t TB, m recordedModel[In, Out], options []Options, wrap func(Client[In, Out]) C) *Recorder[C] {
	t.Helper()
	r := &recordedTest{t: t, id: newRecorderID(t), clock: eventClock{start: time.Now()}}
	l := &opLog[In, Out]{recordedTest: r, model: m,
		cloneIn: govalue.PartsOf[In]()&govalue.Collections != 0, cloneOut: govalue.PartsOf[Out]()&govalue.Collections != 0}
	o, err := recorderOptions(options)
	r.misuse = err
	r.result = sync.OnceValue(func() *Result { return l.finish(o) })
	warnBeforeTimeout(t, l.unfinished)
	t.Cleanup(r.report)
	return &Recorder[C]{r, func(created site) C { return wrap(Client[In, Out]{log: l.newClient(created)}) }}
}

// recorderOptions loads YAML files at once, as the test may change directory.
func recorderOptions(options []Options) (o Options, err error) {
	if len(options) > 1 {
		return o, usagef("a recorder takes one Options, not %d", len(options))
	}
	if len(options) == 1 {
		o = options[0]
	}
	if o.Definitions, err = o.Resolve(nil); err != nil {
		return o, err
	}
	own := []setting{{"Options.Ties", o.Ties != ""}, {"Options.ClockError", o.ClockError != nil}}
	return o, unsupported("a recorder", slices.Concat(own, o.parsing(), o.decoding(&history.Header{})))
}

// misused withdraws the verdict. Once the test is over it panics, as t.Error does.
func (r *recordedTest) misused(format string, args ...any) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.misuse != nil {
		return
	}
	if r.misuse = malformedf(format, args...); r.reported {
		panic(fmt.Sprintf("pinyon: %s: %v", r.id.test, r.misuse))
	}
}

func (r *recordedTest) firstMisuse(final bool) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.reported = r.reported || final
	return r.misuse
}

func (r *recordedTest) fault(name string) (end func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	i := len(r.notes)
	r.notes = append(r.notes, history.Note{Name: name, From: r.clock.now(), To: history.Never})
	return func() {
		r.mu.Lock()
		defer r.mu.Unlock()
		r.notes[i].To = min(r.notes[i].To, r.clock.now())
	}
}

func (r *recordedTest) about() history.About {
	r.mu.Lock()
	defer r.mu.Unlock()
	notes := slices.Clone(r.notes)
	for i, n := range notes { // it is a duration that makes a note a fault
		notes[i].To = max(n.From+1, min(n.To, r.clock.now()))
	}
	return history.About{Path: r.id.test, Header: history.Header{Source: r.id.String()}, Notes: notes}
}

// finish closes the log and checks it, or the saved history that replaces it.
func (l *opLog[In, Out]) finish(o Options) (result *Result) {
	l.closed.Store(true)
	if calls := l.unfinished(); calls != nil {
		l.misused("%s; wait for it before the test ends, or make it time out and return the error", calls[0])
	}
	if err := l.firstMisuse(false); err != nil {
		return noVerdict(err)
	}
	ops := l.byCall()
	h := l.history(ops)
	saved, err := l.id.replayed(l.t)
	outsideBubble(func() {
		switch {
		case err != nil:
		case saved != nil:
			_, _ = l.model.encode(h) // only to learn the types in interfaces
			result, err = l.model.recheck(saved, o)
		default:
			l.encoded = func() (*history.Raw, error) { return l.model.encode(h) }
			result, err = l.model.check(h, o)
			err = withCallSite(err, ops)
		}
	})
	if err != nil {
		return noVerdict(err)
	}
	if v := result.Report.Verdict; result.Kind == Consistent && v.NoWrites != "" {
		result.Kind, v.Kind, v.Unmet = Vacuous, Vacuous, []string{v.NoWrites}
	}
	result.Report.Rules.Order = "" // "file" would only confuse
	return result
}

func noVerdict(err error) *Result {
	r := &Result{Kind: Unknown}
	r.Report.Err = err
	return r
}

var opInError = regexp.MustCompile(`\bop (\d+)`)

// withCallSite adds the source of the operation that an error names by number.
func withCallSite[In, Out any](err error, ops []logged[In, Out]) error {
	if m := opInError.FindStringSubmatch(fmt.Sprint(err)); m != nil {
		if i, _ := strconv.Atoi(m[1]); i < len(ops) {
			return fmt.Errorf("%w\nop %d is %v, by %v", err, i, ops[i], ops[i].client)
		}
	}
	return err
}

// report runs when the test ends, and passes or fails it.
func (r *recordedTest) report() {
	r.t.Helper()
	result := r.result()
	if err := r.firstMisuse(true); err != nil {
		r.t.Errorf("%v", noVerdict(err))
		return
	}
	switch {
	case r.claimed.Load() && result.Report.Err == nil:
	case result.Kind == Consistent, result.Kind == Vacuous && r.mayBeVacuous():
		r.t.Logf("%v", result)
	default:
		var text string
		dir := artifactDir(r.t)
		outsideBubble(func() { text = result.String() + r.save(dir, result) })
		r.t.Errorf("%s", text)
	}
}

// mayBeVacuous reports whether the test stopped early, or a fuzzer chose its operations.
func (r *recordedTest) mayBeVacuous() bool {
	t, ok := r.t.(interface{ Skipped() bool })
	return ok && t.Skipped() || r.t.Failed() || r.id.fuzzed()
}

// warnBeforeTimeout names the calls that a test is stuck in just before go test
// kills it. No cleanup runs then, and the test's own log is lost.
func warnBeforeTimeout(t TB, unfinished func() []string) {
	timed, ok := t.(interface{ Deadline() (time.Time, bool) })
	if !ok || inBubble() {
		return
	}
	deadline, ok := timed.Deadline()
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
