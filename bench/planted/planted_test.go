package planted

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"regexp"
	"runtime"
	"slices"
	"strconv"
	"testing"
	"time"

	"pinyon"
	"pinyon/internal/testkit/effort"
)

var (
	bugRuns  = flag.Int("planted.bugs", 0, "measure this many runs of each bug, without yields")
	twinRuns = flag.Int("planted.twins", 0, "make this many runs of each correct twin, without yields")
	duration = flag.Duration("planted.duration", 0, "of a run of a twin; default: the driver's")
	show     = flag.Bool("planted.show", false, "print each failure")
)

func measuring() bool { return *bugRuns+*twinRuns > 0 }

// gap marks where a bug needs another goroutine to come between.
func gap() {
	for !measuring() && rand.IntN(3) > 0 {
		runtime.Gosched()
	}
}

type stress func(t pinyon.TB, buggy bool, o pinyon.StressOptions)

var planted = []struct {
	name string
	run  stress
}{
	{"counter", racyCounter}, {"load-or-store", checkThenAct}, {"swap", twoStepSwap}, {"aba", abaStack}, {"ring", overwritingRing},
	{"stale-fill", staleFill}, {"expiry", outlivedEntry}, {"torn-batch", tornBatch}, {"lost-update", lostUpdate}, {"phantom", phantom},
}

// run is a test whose failure is only noted.
type run struct {
	*testing.T
	failure  string
	cleanups []func()
}

func (r *run) Errorf(format string, args ...any) { r.failure += fmt.Sprintf(format, args...) }
func (r *run) Logf(string, ...any)               {}
func (r *run) Cleanup(f func())                  { r.cleanups = append(r.cleanups, f) }

func failureOf(t *testing.T, s stress, buggy bool, o pinyon.StressOptions) string {
	r := &run{T: t}
	s(r, buggy, o)
	for _, f := range r.cleanups {
		f()
	}
	if *show && r.failure != "" {
		t.Log(r.failure)
	}
	return r.failure
}

var violation = regexp.MustCompile(`(?m)^This is a violation.* in a scenario of (\d+) calls?:`)

func TestBugsAreCaught(t *testing.T) {
	effort.Slow(t)
	t.Setenv("TMPDIR", t.TempDir())
	for _, p := range planted {
		t.Run(p.name, func(t *testing.T) {
			if *bugRuns > 0 {
				measure(t, p.run)
			} else if !measuring() {
				defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1)) // a yield then always lets another goroutine in
				if text := failureOf(t, p.run, true, pinyon.StressOptions{Duration: 20 * time.Second, Timeout: time.Minute}); !violation.MatchString(text) {
					t.Errorf("no violation: %s", text)
				}
			}
		})
	}
}

// measure requires that 95 % of the runs catch the bug and shrink it to 6 calls, within 2 s.
func measure(t *testing.T, s stress) {
	var sizes []int
	var times []time.Duration
	good := 0
	for range *bugRuns {
		start := time.Now()
		text := failureOf(t, s, true, pinyon.StressOptions{})
		took := time.Since(start)
		if m := violation.FindStringSubmatch(text); m != nil {
			size, _ := strconv.Atoi(m[1])
			if sizes, times = append(sizes, size), append(times, took.Round(time.Millisecond)); size <= 6 && took <= 2*time.Second {
				good++
			}
		} else if text != "" {
			t.Error(text)
		}
	}
	slices.Sort(sizes)
	slices.Sort(times)
	if n := len(sizes); n > 0 {
		t.Logf("caught in %d of %d runs, %d of them in 2 s and 6 calls; calls: median %d, most %d; time: median %v, most %v",
			n, *bugRuns, good, sizes[n/2], sizes[n-1], times[n/2], times[n-1])
	}
	if 100*good < 95**bugRuns {
		t.Errorf("only %d of %d runs were good enough", good, *bugRuns)
	}
}

func TestTwinsPass(t *testing.T) {
	runs, o := *twinRuns, pinyon.StressOptions{Duration: *duration}
	if !measuring() {
		runs, o = 1, pinyon.StressOptions{Duration: 30 * time.Millisecond, Timeout: time.Minute}
	}
	o.AllowUnchecked = "races-untested" // the question is only whether a correct object is blamed
	for _, p := range planted {
		t.Run(p.name, func(t *testing.T) {
			for range runs {
				if text := failureOf(t, p.run, false, o); text != "" {
					t.Fatal(text)
				}
			}
		})
	}
}
