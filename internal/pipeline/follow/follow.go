package follow

// This file is the entrance of the package. File opens the inputs, waits for their header lines, and hands over to a
// stream (stream.go) if old operations can be discarded, or else to a wholeFile (whole.go). Both embed a follower,
// which has the options and the notices that they share.

import (
	"cmp"
	"context"
	"encoding/json"
	"strings"
	"time"

	"pinyon/consistency/report"
	"pinyon/engine/spec"
	"pinyon/internal/pipeline"
	"pinyon/internal/pipeline/errs"
	"pinyon/internal/pipeline/follow/discard"
	"pinyon/internal/pipeline/internal/merge"
	"pinyon/internal/pipeline/read"
)

const (
	pollInterval = 50 * time.Millisecond  // the pause when the input has nothing new
	gracePeriod  = 500 * time.Millisecond // how long a violation waits for late lines that may explain it
)

// Options say how to follow a history. Most of them come from pinyon.Following.
type Options struct {
	// KeepGoing carries on after a violation. The result is then the first violation.
	KeepGoing bool
	// PendingExpires is the default of pipeline.Options.PendingExpires. It also assumes that no file is further behind
	// the others than this, or than a minute if that is longer. 0 assumes nothing.
	PendingExpires time.Duration
	// Violation is called for each violation that does not end the check: under KeepGoing, and, with certain false,
	// if later lines may still explain it. Like the next two functions, it may be nil.
	Violation func(r *pipeline.Result, certain bool)
	// Totals is called after each round. If it is set, the lags of reads are measured too.
	Totals func(*report.Stream)
	// Notice is called once for each distinct remark to the user.
	Notice func(string)
	// Punctual says that every call is in the input before it is made, so that a violation need not wait for late lines.
	Punctual bool
}

// limits bound what a stream holds. Tests lower them. discard.Limits choose how a key is cut: its possible states
// are enumerated only if it has more than EnumerateAbove old operations, a register is cut by a guess only if more
// than GuessAbove would otherwise stay, and a key continues from at most MaxStarts states.
type limits struct {
	discard.Limits
	shortHistory int // nothing is discarded until the window has had this many lines
	batchLines   int // how many new lines are checked together, if they come fast enough
	undoLines    int // about how many discarded lines the undo log keeps
}

var defaultLimits = limits{
	Limits:       discard.Limits{EnumerateAbove: 256, GuessAbove: 512, MaxStarts: 256},
	shortHistory: 1 << 15,
	batchLines:   18_000,
	undoLines:    1 << 15,
}

// follower holds the options and the notices of one call of File.
type follower struct {
	Options
	userOptions  pipeline.Options // what to check, as the caller gave it
	noticesGiven map[string]bool
	isComplete   bool  // the input has ended, and no line is missing
	truncation   error // says which input has ended inside a line, or is nil
}

// File checks the history at path as it grows, together with the files of o.Together. It returns at the first
// violation that later lines cannot undo, at the end of a pipe, or when ctx is done. It implements pinyon.Follow.
func File(ctx context.Context, path string, o pipeline.Options, how Options) (*pipeline.Result, error) {
	o.Following = false // package pipeline would refuse the options, as they are meant for this package
	f := &follower{Options: how, userOptions: o, noticesGiven: map[string]bool{}}
	title := o.Title(path)
	if how.PendingExpires < 0 {
		return pipeline.Failed(title, errs.Usagef("--pending-expires cannot be negative"))
	}
	if o.Durable {
		return pipeline.Failed(title, errs.Usagef("--durable needs the final reads, so check the finished history without --follow"))
	}
	tails, err := openTails(path, &o)
	for _, t := range tails {
		defer t.close()
	}
	headers := make([]string, len(tails))
	for i := 0; err == nil && i < len(tails); i++ {
		headers[i], err = tails[i].firstLine(ctx)
	}
	if err != nil {
		return pipeline.Failed(title, err)
	}
	settle := func(r *pipeline.Result, err error) (*pipeline.Result, error) {
		if err != nil {
			return r, err
		}
		if f.truncation != nil && r.Kind != spec.Violation { // the rest of the line may have been a violation
			return pipeline.Failed(title, f.truncation)
		}
		return r, pipeline.Settle(r, o.Policy())
	}
	// whyWhole says why nothing can be discarded. s is nil if the history cannot even be checked in windows.
	s, whyWhole := newStream(ctx, f, title, tails, headers)
	switch {
	case whyWhole == nil:
	case s == nil && len(tails) > 1:
		const format = "--follow takes several files only if they are in the native format and name a model: %w"
		return pipeline.Failed(title, errs.Usagef(format, whyWhole))
	// --metrics is the flag behind Totals.
	case how.KeepGoing || how.Totals != nil:
		const format = "--keep-going and --metrics need to discard old operations, but %w"
		return pipeline.Failed(title, errs.Usagef(format, whyWhole))
	case len(tails) == 1:
		whole := &wholeFile{follower: f, tail: tails[0], whyWhole: whyWhole.Error(), text: []byte(headers[0])}
		return settle(whole.run(ctx))
	}
	// Only a stream can merge several files, so it also takes those of which it can discard nothing.
	return settle(s.run(ctx))
}

// WhyWhole says why a history with this header line would have to be kept whole in memory. It returns nil if old
// operations could be discarded. The test harness asks this before it starts a run without an end.
func WhyWhole(ctx context.Context, path, header string, o pipeline.Options) error {
	_, why := newStream(ctx, &follower{userOptions: o}, path, []*tail{{path: path}}, []string{header})
	return why
}

// openTails opens path and the files of o.Together. The caller must close the tails, even after an error.
func openTails(path string, o *pipeline.Options) (tails []*tail, err error) {
	paths := []string{path}
	if len(o.Together) > 0 {
		if paths, err = merge.DistinctFiles(append(paths, o.Together...)); err != nil {
			return nil, err
		}
		if err := read.RefuseFailedRuns(o.Allow, paths...); err != nil {
			return nil, err
		}
	}
	for _, path := range paths {
		t, err := openTail(path, o.Parse.Stdin)
		if err != nil {
			return tails, errs.Unreadable(err)
		}
		tails = append(tails, t)
	}
	return tails, nil
}

// notify gives a notice to the user, unless it has been given before.
func (f *follower) notify(text string) {
	if f.Notice != nil && !f.noticesGiven[text] {
		f.noticesGiven[text] = true
		f.Notice(text)
	}
}

func (f *follower) notifyOfGrowth(why string) { f.notify("memory will grow with the history: " + why) }

func (f *follower) notifyOfPossibleViolation(why string) {
	f.notify("possible violation, but " + why + "; still following")
}

// lastLine returns the text after the last line feed of an input that has ended, or "" if that text is a truncated
// line. hasLines says that complete lines came before it. unfinished is why the history may lack lines (an interrupt,
// or the truncation), or nil.
func (f *follower) lastLine(ctx context.Context, t *tail, hasLines bool) (last string, unfinished error) {
	last = string(t.partial)
	unfinished = ctx.Err()
	// Without an interrupt, only the broken JSON of a file of JSON lines counts as truncated. Any other text may be
	// complete in its own format.
	looksTruncated := unfinished != nil || hasLines && strings.HasPrefix(last, `{"`)
	if last == "" || json.Valid(t.partial) || !looksTruncated {
		return last, unfinished
	}
	f.notify("ignored the incomplete last line")
	if unfinished == nil {
		const format = "%s: truncated last line: the input ended inside it; let the writer finish each line"
		f.truncation = errs.Malformedf(format, t.path)
	}
	return "", cmp.Or(unfinished, errs.ErrMalformed)
}
