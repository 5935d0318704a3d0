package follow

import (
	"context"
	"flag"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strings"
	"testing"

	"pinyon/consistency"
	"pinyon/engine/history"
	"pinyon/engine/history/importers"
	"pinyon/engine/spec"
	"pinyon/internal/pipeline"
	"pinyon/internal/pipeline/follow/discard"
	"pinyon/internal/testkit/effort"
	"pinyon/internal/testkit/simulated"
)

var (
	histories = flag.Int("follow.n", effort.Cases(450, 6000), "random histories, of all shapes together")
	firstSeed = flag.Uint64("follow.seed", 0, "the seed of the first history of each shape")
	length    = flag.Int("follow.ops", 12, "operations in a random history")
)

var shapes = []shape{
	{"register", "linearizable", 0, false}, {"register", "linearizable", 2, false}, {"register", "linearizable", 2, true},
	{"cas-register", "linearizable", 0, false}, {"cas-register", "linearizable", 3, false}, {"cas-register", "linearizable", 0, true},
	{"kv", "linearizable", 0, false},
	{"register", "max-staleness:3ns", 0, false}, {"register", "max-staleness:3ns", 2, true}, {"cas-register", "max-staleness:2ns", 3, false},
	{"register", "max-staleness:9ns+monotonic-reads", 0, false}, {"register", "max-staleness:2+read-your-writes", 2, false},
	{"register", "max-staleness:1", 0, false}, {"register", "max-staleness:1", 2, true}, {"cas-register", "max-staleness:1,5ns", 0, true},
	{"cas-register", "bounded-staleness:k=2", 3, false}, {"register", "bounded-staleness:k=2", 0, false}, {"register", "bounded-staleness:t=3ns", 0, false},
	{"register", "bounded-staleness:k=2", 2, true}, {"cas-register", "bounded-staleness:k=3", 0, true},
	{"counter", "linearizable", 0, false}, {"counter", "linearizable", 0, true}, {"queue", "linearizable", 0, false}, {"queue", "linearizable", 2, false},
	{"mutex", "linearizable", 0, false}, {"owner-mutex", "linearizable", 0, false},
}

var quickly = pipeline.Options{Engine: consistency.Options{Workers: 1, Timeout: -1, MaxMemory: 4 << 30, Mute: true}}

// eager returns a stream that forgets at every line, and can take nothing back.
func eager(t *testing.T, header string, how Options, guess int) *stream {
	how.Punctual = true
	s, err := newStream(context.Background(), &follower{Options: how, userOptions: quickly, noticesGiven: map[string]bool{}}, "-", []*tail{{path: "-"}}, []string{header})
	if err != nil {
		t.Fatal(err)
	}
	s.limits = limits{Limits: discard.Limits{GuessAbove: guess, MaxStarts: math.MaxInt}}
	return s
}

// offline checks lines as a finished history.
func offline(t *testing.T, lines []string, o pipeline.Options) spec.Kind {
	h, err := history.ParseNative(context.Background(), "h", strings.Join(lines, ""))
	if err != nil {
		t.Fatal(err)
	}
	o.IsPart = true // as for a stream, which File settles only at its end
	r, err := pipeline.Raw(context.Background(), h, o)
	if err != nil {
		t.Fatalf("%v\n%s", err, strings.Join(lines, ""))
	}
	return r.Kind
}

// eachShape calls try for each history, and then requires that what it counted was common.
func eachShape(t *testing.T, n, ops int, try func(t *testing.T, lines []string, count map[string]int), common ...string) {
	for _, s := range shapes {
		t.Run(s.String(), func(t *testing.T) {
			t.Parallel()
			n, count := (n+len(shapes)-1)/len(shapes), map[string]int{}
			for seed := *firstSeed; seed < *firstSeed+uint64(n); seed++ {
				if lines := simulate(s, seed, ops); !t.Failed() {
					if try(t, lines, count); t.Failed() {
						t.Logf("seed %d:\n%s", seed, strings.Join(lines, ""))
					}
				}
			}
			t.Log(n, count)
			for _, what := range common {
				if n >= 200 && count[what]*100 < n {
					t.Errorf("only %d of %d: %s", count[what], n, what)
				}
			}
		})
	}
}

// Without a cap or expiry, the window has the verdict of the whole at every prefix. A call
// changes neither, so they are compared after each completion, once something is forgotten.
func TestWindowEqualsWhole(t *testing.T) {
	effort.Slow(t)
	eachShape(t, *histories, *length, compare, "consistent after forgetting", "violation after forgetting")
}

// A read that hints put before a forgotten operation misses the later writes without hints too.
func TestWritesWithoutHintsAnchorNothing(t *testing.T) {
	compare(t, simulate(shape{"cas-register", "max-staleness:1,5ns", 0, true}, 4698, 8), map[string]int{})
	compare(t, simulate(shape{"register", "max-staleness:1", 2, true}, 27101, 8), map[string]int{})
}

// A window may lack room in the log for a pending write, although the whole history passes.
func TestLackOfRoomInOneWindow(t *testing.T) {
	sharedIndex := simulate(shape{"register", "max-staleness:1", 2, true}, 40, 24)
	whole, start := writeWithoutIndex()
	for name, c := range map[string]struct {
		lines []string
		want  spec.Kind
	}{
		"a discarded write shares its index with another":        {sharedIndex, spec.Unknown},
		"the write is in flight, and completes without an index": {start, spec.Consistent},
		"a read shows that this write needed an index":           {whole, spec.Violation},
	} {
		lines, want := c.lines, c.want
		s := eager(t, lines[0], Options{}, math.MaxInt)
		if r := followAll(t, s, lines); r.Kind != want || r.Report.Err != nil {
			t.Errorf("%s: %s", name, pipeline.Explain(&r.Report))
		}
	}
}

// writeWithoutIndex returns a history in which a write without an index is followed by a rewrite with a false one. In
// its start, no read relies on the first, so the store may not have numbered it.
func writeWithoutIndex() (whole, start []string) {
	whole = simulate(shape{"register", "max-staleness:1", 2, true}, 89, 24)
	return whole, whole[:39]
}

func compare(t *testing.T, lines []string, count map[string]int) {
	s, want := eager(t, lines[0], Options{}, math.MaxInt), spec.Consistent
	for n := 2; n <= len(lines) && want != spec.Violation; n++ {
		if s.addLines(0, lines[n-1]); strings.Contains(lines[n-1], `"invoke"`) {
			continue
		}
		forgot := s.totals.Partial
		_, troubles, err := s.checkAndPrune(t.Context(), s.skew > 0) // the last answers count too
		if err == nil && s.skew > 0 {
			_, _, err = s.checkAndPrune(t.Context(), false)
		}
		got := spec.Consistent
		for _, trouble := range troubles {
			got = spec.Worse(got, trouble.part.Kind)
		}
		if want = got; forgot {
			// A short prefix may leave open what a result such as false or 1 means, and then have no verdict.
			whole := pipeline.Options{Definitions: s.windowOptions.Definitions, Engine: quickly.Engine, ExactAnswers: true}
			want = spec.Worse(spec.Consistent, offline(t, lines[:n], whole))
			count["prefixes"]++
		}
		if err != nil || got != want {
			t.Errorf("after line %d: %v, %v; want %v. The window:\n%s", n, got, err, want, s.parseBuffer)
			return
		}
	}
	if s.totals.Partial {
		count[want.String()+" after forgetting"]++
	}
}

// followAll returns the result of a stream that is checked after every few lines.
func followAll(t *testing.T, s *stream, lines []string) *pipeline.Result {
	for n, l := range lines[1:] {
		if s.addLines(0, l); n%3 < 2 || n+2 < len(lines) && sameTime(l, lines[n+2]) {
			continue // a call at the same instant can undo a violation
		}
		if r := s.round(t.Context()); r != nil {
			return r
		}
	}
	r, _ := s.finalVerdict(t.Context(), nil)
	return r
}

var timeField = regexp.MustCompile(`"time":\d+`)

func sameTime(a, b string) bool { return timeField.FindString(a) == timeField.FindString(b) }

// With guesses, starting over and lines to take back, a verdict may be unknown, but not wrong.
func TestGuessesAreNeverWrong(t *testing.T) {
	effort.Slow(t)
	eachShape(t, *histories/6, 3**length, compareWithGuesses, "consistent", "violation")
}

func compareWithGuesses(t *testing.T, lines []string, count map[string]int) {
	s := eager(t, lines[0], Options{KeepGoing: len(strings.Join(lines, ""))%2 == 1}, 4)
	s.limits.undoLines = len(lines[len(lines)-1]) % 2 * 8
	got, want := followAll(t, s, lines), offline(t, lines, quickly)
	if got.Report.Err != nil || got.Kind != want && got.Kind != spec.Unknown {
		t.Errorf("%s\nwant %v", pipeline.Explain(&got.Report), want)
	}
	if count[got.Kind.String()]++; got.Kind == spec.Violation && pipeline.Explain(&got.Report) == "" {
		t.Error("no explanation")
	}
}

// Whichever model of the registry says that it can forget, can.
func TestEveryModelThatForgets(t *testing.T) {
	effort.Slow(t)
	for _, store := range simulated.All() {
		t.Run(store.Name(), func(t *testing.T) {
			t.Parallel()
			count := map[string]int{}
			for seed := range uint64(*histories / 150) {
				text := store.Run(simulated.Shape{Seed: *firstSeed + seed, Faulty: seed%2 > 0}).String()
				lines := slices.Collect(strings.Lines(text))
				if WhyWhole(t.Context(), "-", lines[0], quickly) != nil {
					return
				}
				s := eager(t, lines[0], Options{}, 8)
				got := followAll(t, s, lines)
				want, _ := pipeline.File(t.Context(), "-", pipeline.Options{IsPart: true, Parse: importers.Options{Stdin: strings.NewReader(text)}})
				if got.Kind != want.Kind && got.Kind != spec.Unknown && want.Report.Err == nil {
					t.Fatalf("seed %d: %s\nwant %v\n%s", seed, pipeline.Explain(&got.Report), want.Kind, text)
				}
				count[fmt.Sprint(got.Kind, " partial ", s.totals.Partial)]++
			}
			t.Log(count)
		})
	}
}

func TestLackOfRoomUnderAnotherDesign(t *testing.T) {
	_, lines := writeWithoutIndex()
	s := eager(t, lines[0], Options{}, math.MaxInt)
	s.limits = defaultLimits // nothing is discarded, so the other designs are still tried
	if r := followAll(t, s, lines); r.Kind != spec.Consistent || r.Report.Err != nil {
		t.Error(pipeline.Explain(&r.Report))
	}
}

// The last window also passes if false means success. Only discarded results rule that reading out.
func TestAmbiguityOfOneWindow(t *testing.T) {
	compareWithGuesses(t, simulate(shape{"mutex", "linearizable", 0, false}, 10, 36), map[string]int{})
}
