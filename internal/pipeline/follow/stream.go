package follow

// This file sets up a stream and runs its main loop. A stream follows one or more files in Pinyon's native format, and
// holds only the lines that can still matter. The loop reads new lines into the window, and starts a round (round.go)
// whenever enough lines or time have gone by, until a round gives a result or the input ends (finish.go).

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"pinyon/consistency"
	"pinyon/consistency/report"
	"pinyon/engine/history"
	"pinyon/engine/history/importers"
	"pinyon/engine/order"
	"pinyon/internal/algo"
	"pinyon/internal/pipeline"
	"pinyon/internal/pipeline/errs"
	"pinyon/internal/pipeline/follow/discard"
	"pinyon/internal/pipeline/settings"
	"pinyon/internal/reading"
	"pinyon/models"
)

// longAgo is earlier than any time.
const longAgo = -history.Never

// stream is the state of checking a growing history in bounded memory.
type stream struct {
	*follower
	// limits has the thresholds, such as batchLines: how many new lines are checked together if they come fast.
	limits
	title           string // names the history in messages
	files           []*inputFile
	windowOptions   pipeline.Options // for the check of a window; the model, level and oracles are resolved
	model           models.Entry     // the model itself; that of windowOptions binds through bindWithSamples
	level           discard.Level    // zero if the level or the model rules out discarding
	skew            int64            // the greatest difference between two clocks of the history
	expiry          time.Duration    // the limit on pending operations, from the options or the headers; 0: none
	unknownStart    bool             // the history starts in an unknown state
	firstTimeOrigin int64            // the Header.TimeOrigin of the first operations
	whyKeepAll      string           // why nothing can be discarded, or ""

	lines          []line // the window
	uncheckedLines int    // how many of them have not been in a check
	keys           map[string]*keyState
	undoLog        []undoEntry // the oldest first
	spareLines     []line      // the memory of the entry that left the undo log last, for a new entry; its length is 0
	parseBuffer    []byte      // the text that was parsed last: the header and the lines of one file
	isLong         bool        // the history has outgrown limits.shortHistory, so discarding has begun
	// totals counts over the whole history. Its field Partial says that some lines have left the window.
	totals          report.Stream
	firstViolation  *pipeline.Result
	recheckedOps    map[*keyState]int // how many operations this round has checked to explain a key's violations
	largestKey      *largeKey         // the key to give up if memory runs out in this round, or nil
	writesWereTried bool              // some window had writes of which none took effect
	writeTookEffect bool              // some window had a write that did
	inputEnded      bool              // no more lines will come
	// endedEarly says that the input was interrupted or truncated, while its latest results may rest on calls that
	// were not written yet.
	endedEarly bool

	// These decide how a window is interpreted; see reading.go, queue.go and spanning.go.
	samples     samples
	queue       queuedLists
	lostLines   bool // some lines are gone for good, and not just in the undo log
	spansKeys   bool // some operation spans several keys
	keysJoined  bool // the model has therefore made one object of all keys
	namesByFile bool // the name of every process includes that of its file

	// These serve to rule out other readings of the results; see other_readings.go.
	beginning       *history.Raw // the first operations; nil until discarding begins
	refutedReadings []string     // by their flags

	overdueCalls map[callID]line       // see overdue.go
	requests     knownRequests         // see requests.go
	pastHints    map[string]*numberSet // by statement of an oracle; see recurring.go

	// unanchored has the groups of operations, such as shards, whose greatest hint is gone; see recurring.go.
	unanchored numberSet

	// These join the windows into one linearization; see order.go and gaps.go.
	ordersAcrossKeys     bool      // the keys of some window could not be checked one by one
	lastRank             int64     // the greatest that has been given
	takenPositions       numberSet // in the store's log
	writesSharePositions bool      // so the gaps in the log prove nothing

	guess   guessState // about an oracle that nobody named; see guess.go
	remarks remarks    // the warnings and notices of earlier windows

	hurried      bool      // the stream is behind its input: a batch of lines filled up before its round was due
	nextRoundAt  time.Time // when the next round is due, if there are unchecked lines
	recheckAt    time.Time // when a round is due even without new lines; zero: never
	linesAtError int       // the size of the window when it first gave an error; 0 if it has none
}

// inputFile is one of the files that a stream follows.
type inputFile struct {
	*tail
	header        string // its first line, which is put in front of its lines in every window
	lineCount     int64  // how many lines it has had, the header included
	opCount       int64
	hasOneLineOps bool  // some operation came as one line, written when it ended
	latestCall    int64 // the greatest time of a call
	progress      int64 // all calls up to this time have been read, apart from lateness
	lateness      int64 // how far its calls have lately been out of order
	idle          bool  // it had no new lines at the last reading

	// These are about all its operations so far; see recurring.go.
	ids       numberSet
	processes pastProcesses

	lastHeard time.Time // when it last had new lines
	silent    bool      // it has been idle for so long that the other files no longer wait for it
}

var errNotNative = errors.New("only the native format can be checked line by line")

// newStream returns a stream for some inputs and their first lines. The error says why nothing of the history can be
// discarded. The stream may be usable despite that error; it is nil if the history cannot even be checked in windows.
func newStream(ctx context.Context, f *follower, title string, tails []*tail, headers []string) (*stream, error) {
	f.userOptions.PendingExpires = cmp.Or(f.userOptions.PendingExpires, f.PendingExpires)
	s := &stream{follower: f, limits: defaultLimits, title: title, keys: map[string]*keyState{}}
	how := f.userOptions.Parse
	isNative := cmp.Or(how.Format, "native") == "native"
	// Neither can a stream apply the options that reinterpret a file: --map, --order file and --keyed.
	if !isNative || how.Map != "" || how.Order == "file" || cmp.Or(how.Keyed, "auto") != "auto" {
		return nil, errNotNative
	}
	for i, t := range tails {
		header := strings.TrimPrefix(headers[i], "\uFEFF") // a byte order mark
		// Completions is set in a file that was converted from Jepsen's format, whose results are interpreted together.
		// Under OrderAssumed, the whole history must also be checked in the order of its times.
		h, err := history.ParseNative(ctx, t.path, header)
		if err != nil || header == "" || h.Header.Completions != "" || h.Header.OrderAssumed {
			return nil, errNotNative
		}
		if reading.Rewrites(f.userOptions.Answers) || reading.Rewrites(h.Header.Answers) {
			return nil, errors.New("--answer needs the whole history")
		}
		s.files = append(s.files, &inputFile{
			tail: t, header: header, lineCount: 1, latestCall: longAgo, progress: longAgo, processes: newPastProcesses(),
		})
	}
	// A window is a history in memory, to which the options for reading files do not apply, except for Async,
	// which lets a process have several calls in flight.
	s.windowOptions = f.userOptions
	s.windowOptions.Parse = importers.Options{Async: how.Async}
	// Together lists further files to merge, which the stream reads itself.
	s.windowOptions.Together = nil
	s.windowOptions.IsPart = true           // later lines may remove a warning
	s.windowOptions.Engine.FailFast = false // every key needs its verdict
	s.windowOptions.Engine.MaxMemory = cmp.Or(f.userOptions.Engine.MaxMemory, consistency.DefaultMemory())

	// The check of an empty window resolves the model, the level and the oracles, from the options and the headers.
	empty, err := s.parse(nil)
	if err != nil {
		return nil, err
	}
	o := s.windowOptions
	o.Key = nil
	r, err := pipeline.Raw(context.WithoutCancel(ctx), empty.Raw, o)
	if err != nil {
		return nil, err
	}
	if !r.Definitions.HasModel() {
		return nil, errors.New("no model is named (try --model)")
	}
	s.windowOptions.Definitions = r.Definitions
	s.skew = empty.Clock().OutsideSkew()
	s.unknownStart = empty.Header.InitialUnknown
	s.model = r.Definitions.Model
	if s.model.Bind != nil { // an analysis, which judges a history by rules of its own, has none
		s.windowOptions.Definitions.Model.Bind = s.bindWithSamples
	}
	s.overdueCalls = map[callID]line{}
	s.pastHints = map[string]*numberSet{}
	s.recheckedOps = map[*keyState]int{}
	s.requests = knownRequests{all: map[digest]knownRequest{}, doubtful: map[digest]*doubtfulRequest{}}
	s.guess = newGuessState()
	s.queue = newQueuedLists()
	s.expiry = time.Duration(empty.Header.PendingExpires)
	if s.expiry > 0 {
		s.assume(fmt.Sprintf("a pending operation takes effect within %v of its call, or never", s.expiry))
	}
	s.whyKeepAll = s.setLevel(r)
	if s.whyKeepAll != "" {
		return s, errors.New(s.whyKeepAll)
	}
	return s, nil
}

// setLevel sets s.level from r, the check of an empty history. It returns why the model, the level or an option rules
// out discarding, or "".
func (s *stream) setLevel(r *pipeline.Result) (whyKeepAll string) {
	d := &r.Definitions
	subject := r.Report.Subject
	bound, _ := d.Level.StalenessBound()
	isFromFile := d.Level.Text() != "" // such a level may mean anything, whatever its name
	switch {
	// With keys on demand, a cut would have to list every combination of the values that are still open.
	case d.Model.Traits.NeedsWhole, !subject.Separable, subject.Transactional, subject.OnDemand:
		return "model " + d.Model.Name + " needs the whole history"
	case bound == nil && d.Level.Name != "linearizable" || isFromFile:
		return "level " + d.Level.Name + " needs the whole history"
	}
	// A bound on the lag of a replica goes by the greatest position of any write, which a cut may discard.
	if i := slices.IndexFunc(d.Oracles, func(o order.Oracle) bool { return o.Bound != nil }); i >= 0 {
		return "oracle " + d.Oracles[i].Name + " needs the whole history"
	}
	// Order is the level's function that orders operations. OldStates says that the level lets a stale read see an
	// earlier state, instead of moving the read back in time.
	s.level = discard.Level{Order: d.Level.Order, Bound: bound, OldStates: d.Level.Validity.OldStates}
	s.level.PromiseOf = d.Level.PromiseOf
	if flag := settings.FromWindows.RefusedFlag(&s.userOptions); flag != "" {
		return flag + " needs the whole history"
	}
	return ""
}

// run follows the files until there is a verdict.
func (s *stream) run(ctx context.Context) (*pipeline.Result, error) {
	r, err := s.checkAsItGrows(ctx)
	if err == nil || !s.KeepGoing || s.firstViolation == nil {
		return r, err
	}
	// A violation that has been reported stands, whatever ends the check.
	s.notify("the check ended early: " + err.Error())
	// conclude returns that violation with the final totals, and needs no checks for it.
	return s.conclude(nil), nil
}

// pauseFactor is the pause after a round, as a multiple of the time that the round took.
const pauseFactor = 4

// checkAsItGrows is the main loop. Each round checks the whole window again, so rounds are spaced out to keep the
// total work linear: the next is due after a pause, or once the new lines fill a batch and outnumber the old ones.
func (s *stream) checkAsItGrows(ctx context.Context) (*pipeline.Result, error) {
	if s.whyKeepAll != "" {
		s.notifyOfGrowth(s.whyKeepAll)
	}
	// An interrupt asks for the verdict on what has been written so far, so it must not cancel the rounds.
	roundCtx := context.WithoutCancel(ctx)
	for {
		more, err := s.readFiles(ctx.Err() != nil)
		if err != nil {
			return pipeline.Failed(s.title, err)
		}
		now := time.Now()
		batchIsFull := s.batchIsFull()
		isDue := s.uncheckedLines > 0 && !now.Before(s.nextRoundAt) || !s.recheckAt.IsZero() && !now.Before(s.recheckAt)
		switch {
		case !more && !slices.ContainsFunc(s.files, func(f *inputFile) bool { return !f.ended }):
			return s.finish(ctx)
		case batchIsFull || isDue:
			s.hurried = batchIsFull
			if r := s.round(roundCtx); r != nil {
				return r, r.Report.Err
			}
			s.nextRoundAt = time.Now().Add(pauseFactor * time.Since(now))
		case !more:
			time.Sleep(pollInterval)
		}
	}
}

// batchIsFull reports whether so many new lines have come that a round should not wait until it is due.
func (s *stream) batchIsFull() bool {
	// A round discards nothing from a short history, so the next one would have to repeat all of its work.
	if !s.isLong && len(s.lines) < s.shortHistory {
		return false
	}
	return s.uncheckedLines >= max(s.batchLines, len(s.lines)-s.uncheckedLines)
}

// readFiles adds a piece of each file to the window, and reports whether more may be waiting. If stop is set, each
// file ends with what has been written so far.
func (s *stream) readFiles(stop bool) (more bool, err error) {
	leastProgress := int64(history.Never)
	for _, f := range s.files {
		if !f.idle {
			leastProgress = min(leastProgress, f.progress)
		}
	}
	for i, f := range s.files {
		if stop {
			f.stop()
		}
		// The lines of a file that is ahead of the others could not be discarded yet, and would only fill the window.
		if f.progress > leastProgress && !f.idle && len(s.lines) >= s.batchLines {
			more = true
			continue
		}
		text, err := f.next()
		if err != nil {
			return false, err
		}
		if len(f.partial) > history.MaxLine {
			return false, errs.Malformedf("%s: line %d is longer than %d bytes", f.path, f.lineCount+1, history.MaxLine)
		}
		if f.ended && !f.stopped() && json.Valid(f.partial) { // a last line without a line feed
			text += string(f.partial) + "\n"
			f.partial = nil
		}
		s.addLines(i, text)
		// Record whether the file had new lines, which decides whether it is idle or silent.
		s.noteSilence(f, text != "")
		more = more || f.hasMore()
	}
	return more, nil
}

// addLines appends complete lines of s.files[file] to the window.
func (s *stream) addLines(file int, text string) {
	f := s.files[file]
	for text := range strings.Lines(text) {
		f.lineCount++
		if history.IsBlankOrComment(text) { // it belongs to no operation, so it would never leave the window
			continue
		}
		s.lines = append(s.lines, line{text: text, linePos: linePos{file: int32(file), number: f.lineCount}})
		s.uncheckedLines++
	}
}

// hasOneLineOps reports whether some file writes operations only when they end, so that those in flight are missing.
func (s *stream) hasOneLineOps() bool {
	return slices.ContainsFunc(s.files, func(f *inputFile) bool { return f.hasOneLineOps })
}

// bytesPerLine is about how much memory a line of the window takes while it is checked.
const bytesPerLine = 1 << 10

func (s *stream) windowBytes() int64 { return int64(len(s.lines)) * bytesPerLine }

// outOfMemory reports whether the window and the request ids have reached the limit on memory.
func (s *stream) outOfMemory() bool {
	return s.windowBytes()+s.requests.bytes() > s.windowOptions.Engine.MaxMemory
}

// assume records something that the verdict rests on, beyond the history. The result shows it as a notice.
func (s *stream) assume(what string) {
	s.totals.Assumptions = algo.AppendNew(s.totals.Assumptions, what)
}
