package follow

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/pipeline"
	"pinyon/internal/pipeline/errs"
	"pinyon/internal/pipeline/follow/discard"
	"pinyon/internal/pipeline/internal/merge"
	"pinyon/internal/testkit/effort"
)

var changingHistories = flag.Int("follow.changing", effort.Cases(120, 2000),
	"histories of many windows that change character midway")

// windowSizes are all that decides how much of its input a stream sees at once.
type windowSizes struct {
	limits
	piece int // bytes that are read from a file at once
}

// tinyWindows make a history of 200 operations span about fifteen windows.
var tinyWindows = windowSizes{
	limits: limits{Limits: discard.Limits{EnumerateAbove: 6, GuessAbove: 16, MaxStarts: 256}, shortHistory: 48, batchLines: 24, undoLines: 100},
	piece:  2000,
}

// closedPipe returns the tail of a pipe whose writer has written a text and closed it.
func closedPipe(path, text string, piece int) *tail {
	p := &pipe{err: io.EOF}
	p.hasRoom = sync.NewCond(p)
	p.buffer.WriteString(text)
	t := newTail(path)
	t.pipe = p
	t.pieceSize = piece
	return t
}

// followed is the result of a stream, with what the stream did on the way.
type followed struct {
	*pipeline.Result
	notices   []string
	discarded bool // some lines were gone for good
}

// followPipes follows one pipe for each text. The clock stands still unless the stream sleeps, so it
// checks after every piece, and the same input always gives the same windows.
func followPipes(t *testing.T, sizes windowSizes, o pipeline.Options, how Options, texts ...string) (f followed) {
	synctest.Test(t, func(t *testing.T) {
		var tails []*tail
		var headers []string
		for i, text := range texts {
			path := fmt.Sprintf("n%d", i+1)
			if len(texts) == 1 {
				path = "-"
			}
			tails = append(tails, closedPipe(path, text, sizes.piece))
			header, _ := tails[i].firstLine(t.Context())
			headers = append(headers, header)
		}
		how.Notice = func(text string) { f.notices = append(f.notices, text) }
		s, err := newStream(t.Context(), &follower{Options: how, userOptions: o, noticesGiven: map[string]bool{}}, "h", tails, headers)
		if err != nil {
			t.Fatal(err)
		}
		s.limits = sizes.limits
		f.Result, _ = s.run(t.Context()) // the error is in the report
		f.discarded = s.lostLines
	})
	return f
}

// checkFinished checks the same texts as a finished history.
func checkFinished(t *testing.T, o pipeline.Options, texts ...string) *pipeline.Result {
	var files []*history.Raw
	for i, text := range texts {
		h, err := history.ParseNative(t.Context(), fmt.Sprintf("n%d", i+1), text)
		if err != nil {
			t.Fatal(err)
		}
		files = append(files, h)
	}
	h := files[0]
	if len(files) > 1 {
		var err error
		if h, err = merge.Pieces(files, o.OverriddenFields(), false); err != nil {
			t.Fatal(err)
		}
	}
	o.IsPart = true                         // as for a stream, which File settles only at its end
	r, _ := pipeline.Raw(t.Context(), h, o) // the error is in the report
	return r
}

func dropsOracle(r *pipeline.Result) bool {
	return slices.ContainsFunc(r.Report.Verdict.Warnings(), func(w spec.Remark) bool {
		return strings.Contains(w.Brief, "the inferred oracle")
	})
}

// asksForReading reports whether err says that the verdict depends on what some results mean. A well-formed history
// can get that error, and its stream must then have no verdict either.
func asksForReading(err error) bool {
	return strings.Contains(err.Error(), "Say which reading is right")
}

// disagreement says how the result of a stream is wrong, or returns "". It may be unknown.
func disagreement(stream followed, finished *pipeline.Result) string {
	streamErr, finishedErr := stream.Report.Err, finished.Report.Err
	switch {
	case finishedErr != nil && !errors.Is(finishedErr, errs.ErrOptions) && !asksForReading(finishedErr):
		return "the simulation wrote a bad history"
	case streamErr != nil && finishedErr == nil && !errors.Is(streamErr, context.Canceled):
		return "only the stream has an error"
	case stream.Kind == spec.Unknown, finished.Kind == spec.Unknown && finishedErr == nil:
		return ""
	case stream.Kind != finished.Kind:
		return "the verdicts differ"
	case stream.Kind == spec.Consistent && dropsOracle(finished) && !dropsOracle(stream.Result):
		return "the stream does not warn of the oracle that was dropped"
	}
	return ""
}

// A stream has the verdict of the finished history, or now and then none, however that changes after
// the first windows.
func TestAgreesOnHistoriesThatChange(t *testing.T) {
	effort.Slow(t)
	const shards = 4
	var mutex sync.Mutex
	count := map[string]int{}
	t.Run("seeds", func(t *testing.T) {
		for shard := range uint64(shards) {
			t.Run(fmt.Sprint(shard), func(t *testing.T) {
				t.Parallel()
				for n, failures := shard, 0; n < uint64(*changingHistories) && failures < 3; n += shards {
					outcomes, ok := compareChanging(t, *firstSeed+n)
					if !ok {
						failures++
					}
					mutex.Lock()
					for _, outcome := range outcomes {
						count[outcome]++
					}
					mutex.Unlock()
				}
			})
		}
	})
	t.Log(count)
	if *changingHistories < 300 || t.Failed() {
		return
	}
	// These are shares of all histories, in percent. They show that the comparison is not empty.
	for outcome, least := range map[string]int{
		"discarded": 85, "consistent": 40, "violation": 15,
		"load phase": 15, "late hints": 10, "hints start again": 7, "quiet node": 20, "list": 5, "refusals": 5,
		"violation that needs the guess": 1, "pass with a dropped oracle": 3,
	} {
		if count[outcome]*100 < least**changingHistories {
			t.Errorf("%s: only %d of %d histories", outcome, count[outcome], *changingHistories)
		}
	}
	if count["unknown"]*100 > 5**changingHistories {
		t.Errorf("%d of %d histories are unknown only as a stream", count["unknown"], *changingHistories)
	}
}

// compareChanging checks one history both ways, and lists what is to be counted.
func compareChanging(t *testing.T, seed uint64) (outcomes []string, ok bool) {
	h := simulateChanging(seed)
	stream := followPipes(t, tinyWindows, h.options, h.follow, h.files...)
	finished := checkFinished(t, h.options, h.files...)
	if wrong := disagreement(stream, finished); wrong != "" {
		t.Errorf("%s (-follow.seed %d -follow.changing 1; %q, bound %q, %+v)\nstream: %s\n%q\nfinished: %s", wrong, seed,
			h.traits, h.options.MaxStaleness, h.follow,
			pipeline.Explain(&stream.Report), stream.notices, pipeline.Explain(&finished.Report))
		if *changingHistories == 1 {
			t.Log("\n" + strings.Join(h.files, ""))
		}
		return nil, false
	}
	switch {
	case finished.Kind == spec.Unknown:
		return []string{"no verdict on the finished history"}, true
	case stream.Kind == spec.Unknown:
		explanation := pipeline.Explain(&stream.Report)
		lastLine := explanation[strings.LastIndex(explanation, "\n")+1:]
		t.Logf("seed %d %q is %v, but: %s", seed, h.traits, finished.Kind, lastLine)
		if *changingHistories == 1 {
			t.Log(pipeline.Explain(&finished.Report))
		}
		return []string{"unknown"}, true
	case !stream.discarded:
		return nil, true
	}
	outcomes = append(h.traits, "discarded", stream.Kind.String())
	if stream.Kind == spec.Consistent && dropsOracle(finished) {
		outcomes = append(outcomes, "pass with a dropped oracle")
	}
	if stream.Kind == spec.Violation && strings.Contains(strings.Join(stream.notices, "\n"), guessMayBeRefuted) {
		outcomes = append(outcomes, "violation that needs the guess")
	}
	return outcomes, true
}
