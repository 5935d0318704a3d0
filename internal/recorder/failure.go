package recorder

// This file describes a failed round of the stress tester, and writes the message of the failed test. The message
// has the result of the experiment, the explanation or the stack traces, a listing of the calls by goroutine, and the
// command that runs the script again.

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"pinyon/engine/history"
	"pinyon/internal/phrase"
	"pinyon/internal/pipeline"
	"pinyon/internal/taxonomy"
)

// failureKind says how a round went wrong.
type failureKind int

const (
	inconsistent failureKind = iota // the history is a violation
	panicked                        // a call panicked, or ended its goroutine
	hung                            // a call did not return in time
	wrongError                      // a call returned an error, and the sequential implementation none
	wrongLen                        // Len returned a wrong length
	unusable                        // an error prevents a verdict
	interrupted                     // something else ended the test
)

// A failure is a round that went wrong.
type failure struct {
	kind   failureKind
	script script
	calls  round
	round  int // the number of rounds that it took to find the failure

	// The comments say which kinds of failure have each of the following fields.
	history *history.Of[*Op, result] // inconsistent
	result  *pipeline.Result         // inconsistent
	// value is the argument of panic, or nil for runtime.Goexit. For wrongError it is the text of the call, and
	// for wrongLen the message.
	value      any
	stacks     string        // panicked, hung
	waited     time.Duration // hung
	atDeadline bool          // hung: the test's deadline ended the wait
	hang       *failure      // inconsistent: the hang that ended the round, if any
	err        error         // unusable
}

// report returns the message for a failure, after shrinking it if shrink is set. For a violation, it also saves
// the history and the HTML report. It returns an error if the model is not fit to judge the round.
func (st *stressTester) report(f *failure, shrink bool) (string, error) {
	facts := fmt.Sprintf("\nfound   in round %s, with seed %d", phrase.Number(f.round), st.options.Seed)
	e := &experiment{failure: f}
	// If a call of the round never returned, the script is not run again.
	if !f.leftHanging() {
		s := st.newShrinker(f)
		if shrink {
			s.shrink()
		}
		e = s.experiment()
		if len(e.failure.calls) < len(f.calls) {
			facts += fmt.Sprintf(", and shrunk from %d calls", len(f.calls))
		}
		f = e.failure
	}
	if err := st.checkRepeatable(e); err != nil {
		return "", err
	}
	facts = noticeLines(st.notices) + facts
	tested := st.headline(e) + "\n" + e.evidence()
	var text string
	switch f.kind {
	case inconsistent:
		return st.reportViolation(e, facts), nil
	case wrongError:
		text = fmt.Sprintf("%q returned an error, "+
			"though it ran alone and the sequential implementation succeeds there%s\n%s",
			f.value, tested, st.listing(f))
	case wrongLen:
		text = fmt.Sprintf("%s%s\n\n%s", f.value, tested, st.scenarioText(f))
	case hung:
		text = fmt.Sprintf("%s\n%s\n%s\n", st.crashText(f), st.listing(f), f.stacks)
	default:
		text = fmt.Sprintf("%s%s\n%s\n%s\n", st.crashText(f), tested, st.listing(f), f.stacks)
	}
	return text + facts + "\nrerun   " + st.repeatCommand(f), nil
}

// explainViolation returns the explanation of the violation of e, which leads with the result of e. It edits the
// anomaly that the check has kept, so that the HTML report says the same.
func (st *stressTester) explainViolation(e *experiment) string {
	checked := &e.failure.result.Report
	a := checked.Anomaly(checked.FirstViolation())
	if a == nil {
		return pipeline.Explain(checked) + "\n" + e.evidence()
	}
	dropRefuted(a, e.finding())
	replaceAdvice(a, taxonomy.MissingWrite, e.failure.unwrittenValueAdvice())
	if st.objectSpec.reference != nil {
		dropCallCounts(a.Facts)
		if e.finding() == unproven {
			a.Advice = append(a.Advice, "If a result depends on time, as with an expiry, a slow round can fail without a bug.")
		}
	}
	a.Title += st.headline(e)
	lines := strings.Split(pipeline.Explain(checked), "\n")
	leadWith(a, e.evidence())
	title := len(checked.WarningLines())
	return strings.Join(slices.Insert(lines, title+1, "  "+e.evidence()), "\n")
}

// reportViolation saves the violation of e, and returns its message. facts are the lines that follow the scenario.
func (st *stressTester) reportViolation(e *experiment, facts string) string {
	f := e.failure
	// The checker's text names flags of the command, which withGoOptions replaces by options of the test.
	explanation := withGoOptions(st.explainViolation(e), stressOptionNames)
	// save writes the files. It returns lines with their paths, and with the command to repeat unless saving
	// failed.
	test := &Test{id: st.id, encoded: func() (*history.Raw, error) { return st.model.encode(f.history) }}
	hasCommand := false
	files := test.save(artifactDir(st.t), f.result, "rerun", func(string) string {
		hasCommand = true
		return st.repeatCommand(f)
	})
	if !hasCommand {
		files += "\nrerun   " + st.repeatCommand(f)
	}
	scenario := st.scenarioText(f)
	if f.hang != nil {
		scenario += fmt.Sprintf("The round then hung for %v, perhaps only because of this violation.\n", f.hang.waited)
	}
	return fmt.Sprintf("%s\n\n%s%s%s", explanation, scenario, facts, files)
}

// scenarioText is the listing of a failure under a heading.
func (st *stressTester) scenarioText(f *failure) string {
	alone := ""
	if len(f.script.goroutines()) == 0 {
		alone = " without any concurrency"
	}
	return fmt.Sprintf("This is a violation%s, in a scenario of %s:\n%s",
		alone, counted(len(f.calls), "call"), st.listing(f))
}

// unwrittenValueAdvice returns the advice for a value that nobody wrote, or "". The checker asks whether a write is
// missing from the recording, which cannot be, since the stress tester made every call. The stress tester makes
// each value from one number, and records it as that number, or as a string if it comes back damaged (values.go).
// If no result is such a string, the object may be shared between rounds.
func (f *failure) unwrittenValueAdvice() string {
	isDamaged := func(op loggedOp[*Op, result]) bool { return op.out.value.Kind() == history.KindString }
	switch {
	case slices.ContainsFunc(f.calls, isDamaged):
		return "The stress tester puts the same number into every part of a value. Does the object keep them all?"
	case len(f.calls) <= shortScript: // a handful of calls
		return "Does the test's function return a new, empty object each time?"
	}
	return "" // a value from an earlier round would have shown in a short script
}

// repeatCommand returns the shell command that runs only the script of f: "go test" for this test (st.id), with
// the script's token in PINYON_SCENARIO.
func (st *stressTester) repeatCommand(f *failure) string {
	return st.id.command(scenarioVariable, st.token(f.script))
}

// crashText is the first line of the message for a panic or a hang.
func (st *stressTester) crashText(f *failure) string {
	what := "a call"
	if !slices.ContainsFunc(f.calls, func(op loggedOp[*Op, result]) bool { return op.retSeq == 0 }) {
		what = "creating or closing the object"
	}
	switch {
	case f.kind == hung && f.atDeadline:
		return fmt.Sprintf("%s had not returned after %v, when the test's deadline came:", what, f.waited)
	case f.kind == hung:
		return fmt.Sprintf("%s has not returned after %v (StressOptions.Timeout):", what, f.waited)
	case f.value == nil:
		return what + " ended its goroutine"
	}
	return fmt.Sprintf("%s panicked: %v", what, f.value)
}

// listing returns a line for each call of a failure, lane by lane. Callers are named p0, p1 and so on, as in the
// explanation.
func (st *stressTester) listing(f *failure) string {
	lanes := make([][]string, len(f.script.lanes))
	// raced is the last call of a concurrent lane. The calls of caller 0 after it belong to the last lane.
	raced := int32(-1)
	for _, op := range f.calls {
		if op.client.id > 0 {
			raced = op.callSeq
		}
	}
	for _, op := range f.calls {
		method := f.methodOf(op)
		text := st.model.describeCall(method, op.in)
		lane := op.client.id
		switch {
		case op.retSeq == 0:
			text += "   <- did not return"
		case errors.Is(op.err, errAborted): // a transaction that the test itself gave up
			text += ": " + errAborted.Error()
		case op.err != nil:
			text += fmt.Sprintf(": error: %v", op.err)
		default:
			text = cmp.Or(f.modelText(op), st.model.describeResult(method, op.in, op.out))
		}
		if lane == 0 && raced >= 0 && op.callSeq > raced {
			lane = len(lanes) - 1
		}
		lanes[lane] = append(lanes[lane], text)
	}
	var b strings.Builder
	for i, lane := range lanes {
		who := fmt.Sprintf("at once  p%d", i)
		if i == 0 {
			who = "first    p0"
		} else if i == len(lanes)-1 {
			who = "then     p0"
		}
		for _, text := range lane {
			fmt.Fprintf(&b, "  %-12s %s\n", who, text)
			who = ""
		}
	}
	return b.String()
}

// modelText returns the text of the transaction op as the explanation has it, so that the listing uses the same.
// It returns "" for other operations.
func (f *failure) modelText(op loggedOp[*Op, result]) string {
	if f.result == nil || f.result.Report.Subject == nil || !f.result.Report.Subject.Transactional {
		return ""
	}
	s := f.result.Report.Subject
	i := slices.Index(f.calls.modeled(), op)
	if x := slices.Index(s.View.Ops, int32(i)); x >= 0 && s.View.PartOf == nil {
		return s.Text(int32(x))
	}
	return ""
}
