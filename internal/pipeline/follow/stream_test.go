package follow

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"pinyon/consistency/report"
	"pinyon/consistency/report/page"
	"pinyon/engine/spec"
	"pinyon/internal/pipeline"
	"pinyon/internal/pipeline/errs"
	"pinyon/internal/pipeline/follow/discard"
	"pinyon/internal/remark"
	"pinyon/internal/testkit/effort"
	"pinyon/internal/testkit/soak"
)

// small are limits that a few thousand operations exceed many times.
var small = limits{discard.Limits{EnumerateAbove: 16, GuessAbove: 64, MaxStarts: 256}, 400, 200, 2000}

// run is what following some files came to.
type run struct {
	*pipeline.Result
	text       string // its explanation
	held       int    // the most operations in one check
	said       []string
	violations []*pipeline.Result // the certain ones that did not end it
}

// follow follows files that are complete, as if it were interrupted at their end.
func follow(t *testing.T, o pipeline.Options, how Options, texts ...string) *run {
	t.Helper()
	defer func(old limits) { defaultLimits = old }(defaultLimits)
	defaultLimits = small
	var paths []string
	for i, text := range texts {
		paths = append(paths, filepath.Join(t.TempDir(), fmt.Sprintf("n%d.jsonl", i+1)))
		os.WriteFile(paths[i], []byte(text), 0o644)
	}
	r, f := &run{}, &follower{userOptions: o, noticesGiven: map[string]bool{}}
	how.Punctual, how.Notice = true, func(text string) { r.said = append(r.said, text) }
	how.Violation = func(v *pipeline.Result, certain bool) {
		if certain {
			r.violations = append(r.violations, v)
		}
	}
	f.Options, f.userOptions.Together = how, paths[1:]
	tails, _ := openTails(paths[0], &f.userOptions)
	var headers []string
	for _, tail := range tails {
		defer tail.close()
		header, _ := tail.firstLine(t.Context())
		headers = append(headers, header)
	}
	s, why := newStream(t.Context(), f, "h", tails, headers)
	if why != nil {
		t.Fatal(why)
	}
	r.Result = feed(t.Context(), s, texts, &r.held)
	r.text = pipeline.Explain(&r.Report)
	return r
}

// feed gives s a batch of each text in turn.
func feed(ctx context.Context, s *stream, texts []string, held *int) *pipeline.Result {
	var rest [][]string
	for _, text := range texts {
		rest = append(rest, strings.SplitAfter(text, "\n")[1:])
	}
	for more := true; more; {
		more = false
		for i, lines := range rest {
			n := min(len(lines), s.batchLines/len(rest)+7*i)
			s.addLines(i, strings.Join(lines[:n], ""))
			rest[i], more = lines[n:], more || n < len(lines)
			s.files[i].ended, s.files[i].idle = n == 0, n == 0
		}
		if r := s.round(ctx); r != nil {
			return r
		}
		*held = max(*held, s.totals.Held)
	}
	r, _ := s.finalVerdict(ctx, nil)
	return r
}

func soaked(s soak.Stream) string {
	var b bytes.Buffer
	s.Ops, s.Clients = 6000, 6
	s.Write(&b)
	return b.String()
}

// script writes operations that follow each other, such as "write 1" and "read = 1", ten
// nanoseconds apart. "?" ends a pending one.
func script(header string, n int, step func(i int) string) string {
	text := []byte(`{"pinyon":"history","version":1,` + header + "}\n")
	for i := range n {
		call, out, _ := strings.Cut(step(i), " = ")
		call, pending := strings.CutSuffix(call, "?")
		f, in, _ := strings.Cut(call, " ")
		if in != "" {
			in = `,"in":` + in
		}
		result := `"ok"`
		if out != "" {
			result += `,"out":` + out
		} else if pending {
			result = `"info"`
		}
		text = fmt.Appendf(text, `{"event":"invoke","id":%d,"process":%[1]d,"f":%q%s,"time":%d}`+"\n", i, f, in, 10*i)
		text = fmt.Appendf(text, `{"event":"complete","id":%d,"outcome":%s,"time":%d}`+"\n", i, result, 10*i+5)
	}
	return string(text)
}

func inTurn(formats ...string) func(int) string {
	return func(i int) string {
		return strings.NewReplacer("N", fmt.Sprint(i/len(formats)+1), "M", fmt.Sprint(i/len(formats))).Replace(formats[i%len(formats)])
	}
}

// except replaces some steps.
func except(steps map[int]string, others func(int) string) func(int) string {
	return func(i int) string {
		if step, ok := steps[i]; ok {
			return step
		}
		return others(i)
	}
}

func TestLittleIsHeld(t *testing.T) {
	effort.Slow(t)
	for name, text := range map[string]string{
		"timeouts":         soaked(soak.Stream{Keys: 5, Pending: 0.01}),
		"operation lines":  soaked(soak.Stream{Keys: 5, Pending: 0.01, Whole: true}),
		"repeated values":  soaked(soak.Stream{Keys: 1, Values: 3, Pending: 0.002}),
		"hints":            soaked(soak.Stream{Keys: 3, Values: 3, Pending: 0.002, Lag: time.Millisecond}),
		"never written":    script(`"model":"register"`, 4000, inTurn("read = null")),
		"written once":     script(`"model":"register","level":"max-staleness:2"`, 4000, except(map[int]string{0: "write 1"}, inTurn("read = 1"))),
		"only refusals":    script(`"model":"cas-register"`, 4000, except(map[int]string{0: "write 1"}, inTurn("cas [2,3] = false"))),
		"no blind writes":  script(`"model":"cas-register","initial":0`, 4000, inTurn("cas [M,N] = true")),
		"unknown start":    script(`"model":"register","initial_unknown":true`, 4000, inTurn("read = M", "write N")),
		"a counter":        script(`"model":"counter"`, 4000, except(map[int]string{1: "add 1?"}, inTurn("add 1", "read = N"))),
		"an unknown count": script(`"model":"counter","initial_unknown":true`, 4000, inTurn("add 1", "read = N")),
		"a queue":          script(`"model":"queue","initial":[0]`, 4000, inTurn("enqueue N", "dequeue = M")),
		"a lock":           script(`"model":"mutex"`, 4000, inTurn("acquire", "release")),
	} {
		r := follow(t, pipeline.Options{}, Options{}, text)
		counts := r.Report.Verdict.Counts
		if ops := counts.OK + counts.Info; r.Kind != spec.Consistent || r.held > 900 || ops != 4000 && ops != 6000 || r.said != nil {
			t.Errorf("%s: held %d, said %q: %s", name, r.held, r.said, r.text)
		}
	}
}

func TestLateViolationIsExplained(t *testing.T) {
	effort.Slow(t)
	for _, c := range []struct {
		name, text, want string
		standsAlone      bool
	}{
		{"stale", soaked(soak.Stream{Keys: 3, Pending: 0.01, Stale: 5000}), "is not linearizable: stale read", true},
		{"hints", soaked(soak.Stream{Keys: 3, Values: 3, Lag: time.Millisecond, Stale: 5000}), "the bound is 1 ms", true},
		{"lines", script(`"model":"register"`, 4000, except(map[int]string{3001: "read = 1499"}, inTurn("write N", "read = N"))), "line 6004", true},
		{"forgotten", script(`"model":"register"`, 4000, except(map[int]string{3001: "read = 1"}, inTurn("write N", "read = N"))), "long gone, or was never written", true},
		{"initial", script(`"model":"register"`, 4000, except(map[int]string{3001: "read = null"}, inTurn("write N", "read = N"))), "stale read", true},
		{"guessed", script(`"model":"cas-register"`, 4000, except(map[int]string{0: "write 1", 3001: "read = 2", 2990: "read = 1"}, inTurn("cas [2,3] = false"))), "read = 2", true},
		{"counter", script(`"model":"counter"`, 4000, except(map[int]string{3001: "read = 1500"}, inTurn("add 1", "read = N"))), "read = 1500", true},
		{"queue", script(`"model":"queue","initial":[0]`, 4000, except(map[int]string{3001: "dequeue = 1501"}, inTurn("enqueue N", "dequeue = M"))), "dequeue = 1501", false},
	} {
		r := follow(t, pipeline.Options{}, Options{}, c.text)
		if r.Kind != spec.Violation || !strings.Contains(r.text, c.want) || strings.Contains(r.text, "still holds") || !r.Report.Stream.Partial {
			t.Errorf("%s: %s", c.name, r.text)
			continue
		}
		t.Log(r.text)
		_, err := pipeline.WriteCounterexample(t.Context(), &r.Report, r.Definitions, filepath.Join(t.TempDir(), "c.jsonl"))
		if c.standsAlone && err != nil || !c.standsAlone && !errors.Is(err, pipeline.ErrForgotten) {
			t.Errorf("%s: %v", c.name, err)
		}
		var out bytes.Buffer
		if err := errors.Join(report.JSON(&out, []report.Input{r.Report}), report.JUnit(&out, []report.Input{r.Report}), page.Write(&out, &r.Report, page.Options{})); err != nil {
			t.Errorf("%s: %v", c.name, err)
		}
	}
}

func TestPendingWriteTakesEffectLate(t *testing.T) {
	text := script(`"model":"register"`, 4000, except(map[int]string{1: "write -1?", 3001: "read = -1"}, inTurn("write N", "read = N")))
	if r := follow(t, pipeline.Options{}, Options{}, text); r.Kind != spec.Consistent || r.Report.Notices().Texts() != nil {
		t.Error(r.text)
	}
	r := follow(t, pipeline.Options{}, Options{PendingExpires: 1000}, text)
	if r.Kind != spec.Violation || !strings.Contains(r.text, "assumes that a pending operation takes effect within 1µs") {
		t.Error(r.text)
	}
}

// A refusal shows that one of two pending writes took effect. Either may be seen later, but not both.
func TestGuessThatFailsIsUnknown(t *testing.T) {
	kinds := map[spec.Kind]int{}
	for _, late := range []string{"read = -1", "read = -2"} {
		steps := map[int]string{1: "write -1?", 3: "write -2?", 5: "cas [3,0] = false", 3001: late}
		kinds[follow(t, pipeline.Options{}, Options{}, script(`"model":"cas-register"`, 4000, except(steps, inTurn("write N", "read = N")))).Kind]++
	}
	if kinds[spec.Consistent] != 1 || kinds[spec.Unknown] != 1 {
		t.Error(kinds)
	}
}

func TestBudgetThatAlwaysRunsOut(t *testing.T) {
	var o pipeline.Options
	o.Engine.Timeout = time.Nanosecond
	if r := follow(t, o, Options{}, script(`"model":"counter"`, 2000, inTurn("add 1?", "add 1", "read = N"))); r.Kind != spec.Unknown || r.Report.Err != nil {
		t.Error(r.text)
	}
}

func TestKeepGoing(t *testing.T) {
	for _, level := range []string{"linearizable", "max-staleness:25ns", "max-staleness:1"} {
		steps := map[int]string{101: "read = 45", 2001: "read = 995", 3001: "read = 1495"}
		r := follow(t, pipeline.Options{Level: level}, Options{KeepGoing: true}, script(`"model":"register"`, 4000, except(steps, inTurn("write N", "read = N"))))
		if r.Kind != spec.Violation || len(r.violations) != 3 || !strings.Contains(r.text, "In 4,000 operations, at least 3 violations on 1 key: stale read (3).") || r.held > 300+small.undoLines/2 {
			t.Errorf("%s: %d violations, held %d, %q: %s", level, len(r.violations), r.held, r.said, r.text)
		}
	}
	r := follow(t, pipeline.Options{}, Options{KeepGoing: true}, script(`"model":"queue"`, 4000, except(map[int]string{1001: "dequeue = 7"}, inTurn("enqueue N", "dequeue = N"))))
	if r.Kind != spec.Violation || len(r.said) != 1 || !strings.Contains(r.said[0], "not checked any further") || r.held > 300+small.undoLines/2 {
		t.Errorf("%q: %s", r.said, r.text)
	}
}

// byNode deals the operations of a history to two files.
func byNode(text string) []string {
	lines := strings.SplitAfter(text, "\n")
	files := []string{lines[0], lines[0]}
	for i, l := range lines[1:] {
		files[i/2%2] += l
	}
	return files
}

func TestFilesTogether(t *testing.T) {
	effort.Slow(t)
	steps := inTurn("write N", "read = N") // all writes are in one file, and all reads in the other
	if r := follow(t, pipeline.Options{}, Options{}, byNode(script(`"model":"register"`, 3000, steps))...); r.Kind != spec.Consistent || r.held > 900 {
		t.Errorf("held %d: %s", r.held, r.text)
	}
	r := follow(t, pipeline.Options{}, Options{}, byNode(script(`"model":"register"`, 3000, except(map[int]string{2001: "read = 999"}, steps)))...)
	if r.Kind != spec.Violation || !strings.Contains(r.text, "stale read") || !strings.Contains(r.text, "n2.jsonl:2002") || r.Report.Stream.OK == 3000 {
		t.Error(r.text)
	}
}

func TestLineThatComesLate(t *testing.T) {
	lines := strings.SplitAfter(script(`"model":"register"`, 3000, inTurn("write N", "read = N")), "\n")
	moved := func(from, to int) string {
		return strings.Join(lines[:to], "") + strings.ReplaceAll(lines[from]+lines[from+1], fmt.Sprintf(`:%d,`, from/2), ":-1,") + strings.Join(lines[to:], "")
	}
	// A second read of what was current then: the recent lines can still judge it, but not the old.
	for to, want := range map[int]spec.Kind{2301: spec.Consistent, 5001: spec.Unknown} {
		if r := follow(t, pipeline.Options{}, Options{}, moved(2003, to)); r.Kind != want {
			t.Errorf("on line %d: %s", to, r.text)
		}
	}
}

func TestErrorsNameTheLinesOfTheFile(t *testing.T) {
	text := script(`"model":"register"`, 3000, inTurn("write N", "read = N"))
	for bad, want := range map[string]string{
		`{"event":"complete","id":2999,"outcome":"ok","time":1}`:                 "n1.jsonl:6002:26: op 2999 completes twice, here and on line 6001; it was invoked on line 6000",
		`{"event":"invoke","id":3000,"process":0,"f":"frobnicate","time":30000}`: "n1.jsonl:6002: op 3000: model register has no operation",
	} {
		r := follow(t, pipeline.Options{}, Options{}, text+bad+"\n")
		if !errors.Is(r.Report.Err, errs.ErrMalformed) || !strings.Contains(r.text, want) {
			t.Error(r.text)
		}
	}
}

func TestNothingButFailedWritesIsNoted(t *testing.T) {
	r := follow(t, pipeline.Options{}, Options{}, script(`"model":"register"`, 1000, inTurn("write N?", "read = null")))
	if r.Kind != spec.Consistent || !remark.NoWrites.In(r.Report.Verdict.Remarks) {
		t.Error(r.text)
	}
	if r := follow(t, pipeline.Options{}, Options{}, script(`"model":"register"`, 2000, inTurn("write N"))); r.Kind != spec.Vacuous {
		t.Error(r.text)
	}
}

func TestOperationThatNeedsTheForgotten(t *testing.T) {
	text := script(`"model":"owner-mutex"`, 2000, except(map[int]string{1500: `acquire {"owner":"a"}`}, inTurn("acquire", "release")))
	text = regexp.MustCompile(`"process":\d+`).ReplaceAllString(text, `"process":0`)
	if r := follow(t, pipeline.Options{}, Options{}, text); r.Kind != spec.Unknown || !errors.Is(r.Report.Err, context.Canceled) {
		t.Error(r.text)
	}
}

func TestLagsAreCountedOnce(t *testing.T) {
	var last *report.Stream
	text := script(`"model":"register","level":"max-staleness:1s"`, 3000, inTurn("write N", "read = N", "read = M"))
	follow(t, pipeline.Options{}, Options{Totals: func(s *report.Stream) { last = s }}, strings.Replace(text, `"out":0`, `"out":null`, 1))
	if l := last.Lags[""]; l.Reads != 2000 || l.Stale != 1000 || l.Total != 1000*15 || last.OK != 3000 {
		t.Errorf("%+v", last)
	}
}

func TestBadLineHidesNoViolation(t *testing.T) {
	text := script(`"model":"register"`, 1030, except(map[int]string{1021: "read = 505"}, inTurn("write N", "read = N")))
	r := follow(t, pipeline.Options{}, Options{}, text+"junk\n")
	if !errors.Is(r.Report.Err, errs.ErrMalformed) || len(r.said) != 1 || !strings.Contains(r.said[0], "possible violation") {
		t.Errorf("%q: %s", r.said, r.text)
	}
}

// The report on one key must not pass the others.
func TestOtherKeysThatFail(t *testing.T) {
	lines := strings.SplitAfter(script(`"model":"kv"`, 3000, except(map[int]string{2998: "get = 745", 2999: "get = 745"}, inTurn("put N", "put N", "get = N", "get = N"))), "\n")
	for i := range 3000 {
		lines[1+2*i] = strings.Replace(lines[1+2*i], `"time"`, fmt.Sprintf(`"key":%d,"time"`, i%2), 1)
	}
	for _, keepGoing := range []bool{false, true} {
		r := follow(t, pipeline.Options{}, Options{KeepGoing: keepGoing}, strings.Join(lines, ""))
		parts, want := r.Report.Verdict.Parts, map[bool]spec.Kind{false: spec.Unknown, true: spec.Violation}[keepGoing]
		if len(parts) != 2 || parts[0].Kind != spec.Violation || parts[1].Kind != want {
			t.Errorf("%+v: %s", parts, r.text)
		}
		var out bytes.Buffer
		if err := errors.Join(report.JSON(&out, []report.Input{r.Report}), report.JUnit(&out, []report.Input{r.Report}),
			report.Text(&out, &r.Report, report.Options{Verbose: true}), page.Write(&out, &r.Report, page.Options{})); err != nil {
			t.Error(err)
		}
	}
}

// A replica that has stopped is ever further behind, not suddenly unexplained.
func TestKeepGoingKeepsTheWrites(t *testing.T) {
	steps := map[int]string{2001: "read = 995", 2011: "read = 995", 2101: "read = 995"}
	r := follow(t, pipeline.Options{}, Options{KeepGoing: true}, script(`"model":"register"`, 3000, except(steps, inTurn("write N", "read = N"))))
	if last := pipeline.Explain(&r.violations[len(r.violations)-1].Report); len(r.violations) != 3 || !strings.Contains(last, "stale read, 56 versions behind") {
		t.Errorf("%d violations: %s", len(r.violations), last)
	}
}
