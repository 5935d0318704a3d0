package follow

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"pinyon/consistency/report"
	"pinyon/engine/spec"
	"pinyon/internal/pipeline"
	"pinyon/internal/testkit/effort"
)

// retriedPuts returns the files of a store whose clients retry puts of any age. A faulty store applies some again.
func retriedPuts(random *rand.Rand, files int, isFaulty bool) (texts []string) {
	var logs []*eventLog
	for range files {
		logs = append(logs, newEventLog("kv"))
	}
	isApplied := map[int]bool{}
	value := "null"
	for i := range 75 {
		l := logs[random.IntN(files)]
		l.ops = 2 * i
		request := random.IntN(i + 1)
		outcome := []string{"ok", "ok", "ok", "info", "fail"}[random.IntN(5)]
		arrives := outcome == "ok" || outcome == "info" && random.IntN(2) == 0
		if arrives && (!isApplied[request] || isFaulty && random.IntN(8) == 0) {
			isApplied[request] = true
			value = fmt.Sprint(request)
		}
		l.add(`"process":%d,"f":"put","key":"k","in":%d,"request":%d`, `"outcome":%q`, i+1, request, request, outcome)
		l.add(`"f":"get","key":"k"`, `"out":%s`, value)
	}
	for _, l := range logs {
		texts = append(texts, l.String())
	}
	return texts
}

func TestRequestsAgreeWithTheFinishedHistory(t *testing.T) {
	effort.Slow(t)
	random := rand.New(rand.NewPCG(1, 2))
	verdicts := map[spec.Kind]int{}
	for n := range effort.Cases(24, 400) {
		texts := retriedPuts(random, 1+random.IntN(2), n%2 == 0)
		o := pipeline.Options{PendingExpires: time.Duration(random.IntN(2)) * time.Millisecond}
		how := Options{Punctual: true, KeepGoing: n%3 == 0, Totals: func(*report.Stream) {}}
		whole := checkFinished(t, o, texts...)
		want := whole.Kind
		r := followPipes(t, tinyWindows, o, how, texts...)
		if r.Kind != want || want == spec.Consistent && !slices.Equal(retryCodes(r.Result), retryCodes(whole)) {
			t.Fatalf("history %d is %v %v, but got %s", n, want, retryCodes(whole), pipeline.Explain(&r.Report))
		}
		verdicts[want]++
	}
	if verdicts[spec.Consistent] < 5 || verdicts[spec.Violation] < 5 {
		t.Errorf("one verdict is too rare: %v", verdicts)
	}
}

// overlappingAttempts returns the history of a counter whose additions are each retried while the first attempt is in
// flight. Only the first attempt, which is answered last, can explain the read before the retry.
func overlappingAttempts(requests int) string {
	l := newEventLog("counter")
	const events = `{"event":"invoke","id":#0,"process":0,"f":"add","in":1,"request":#,"time":#00000000}
{"event":"invoke","id":#1,"process":2,"f":"read","time":#10000000}
{"event":"complete","id":#1,"outcome":"ok","out":#,"time":#11000000}
{"event":"invoke","id":#2,"process":1,"f":"add","in":1,"request":#,"time":#20000000}
{"event":"complete","id":#2,"outcome":"ok","time":#21000000}
{"event":"invoke","id":#3,"process":2,"f":"read","time":#30000000}
{"event":"complete","id":#3,"outcome":"ok","out":#,"time":#31000000}
{"event":"complete","id":#0,"outcome":"ok","time":#90000000}
`
	l.repeat(requests, func(i int) { l.WriteString(strings.ReplaceAll(events, "#", fmt.Sprint(i))) })
	return l.String()
}

func TestRequestKeepsAnAttemptWhoseResultIsHidden(t *testing.T) {
	o := pipeline.Options{ClockError: new(time.Millisecond)}
	sizes := tinyWindows
	sizes.piece = 50 // less than a line, so that a window ends at each one
	if r := followPipes(t, sizes, o, Options{Punctual: true}, overlappingAttempts(20)); r.Kind != spec.Consistent {
		t.Error(pipeline.Explain(&r.Report))
	}
}

// concurrentAttempts returns the history of a counter at which four clients read, or send one of the latest requests.
// Each call takes effect at once, and is answered at a random time. A faulty counter applies some requests again.
func concurrentAttempts(random *rand.Rand, isFaulty bool) string {
	l := newEventLog("counter")
	isApplied := map[int]bool{}
	sum := 0
	var completions [4]string // by client, the fields that will complete its call
	for i := range 80 {
		client := random.IntN(len(completions))
		at := time.Duration(i) * time.Millisecond
		if completions[client] != "" {
			fmt.Fprintf(l, `{"event":"complete",%s,"outcome":"ok","time":%d}`+"\n", completions[client], at)
			completions[client] = ""
			continue
		}
		call := `"f":"read"`
		completions[client] = fmt.Sprintf(`"id":%d,"out":%d`, i, sum)
		if request := i/10 + random.IntN(2); random.IntN(2) == 0 {
			call = fmt.Sprintf(`"f":"add","in":1,"request":%d`, request)
			completions[client] = fmt.Sprintf(`"id":%d`, i)
			if !isApplied[request] || isFaulty && random.IntN(4) == 0 {
				sum++
			}
			isApplied[request] = true
		}
		fmt.Fprintf(l, `{"event":"invoke","id":%d,"process":%d,%s,"time":%d}`+"\n", i, client, call, at)
	}
	return l.String()
}

func TestRequestsWithConcurrentAttempts(t *testing.T) {
	effort.Slow(t)
	random := rand.New(rand.NewPCG(1, 2))
	sizes := tinyWindows
	sizes.piece = 100
	for n := range effort.Cases(40, 400) {
		text := concurrentAttempts(random, n%2 == 0)
		o := pipeline.Options{ClockError: new(time.Duration(n%3) * time.Millisecond)}
		want := checkFinished(t, o, text).Kind
		if r := followPipes(t, sizes, o, Options{Punctual: true}, text); r.Kind != want || want == spec.Unknown {
			t.Fatalf("history %d is %v, but got %s", n, want, pipeline.Explain(&r.Report))
		}
	}
}

func TestRequestOutlivesItsLimitIfItIsRetried(t *testing.T) {
	const put = `"process":%d,"f":"put","key":"k","in":-1,"request":"r"`
	l := newEventLog("kv")
	others := func(i int) { l.add(`"f":"put","key":"k","in":%d`, "", i) }
	l.add(put, `"outcome":"info"`, 1)
	l.repeat(50, others)
	l.add(`"f":"get","key":"k"`, `"out":-1`)
	l.repeat(200, others)
	o := pipeline.Options{PendingExpires: time.Millisecond}
	for _, want := range []spec.Kind{spec.Violation, spec.Consistent} {
		if r := followPipes(t, tinyWindows, o, Options{Punctual: true}, l.String()); r.Kind != want {
			t.Errorf("want %v, got %s", want, pipeline.Explain(&r.Report))
		}
		l.add(put, "", 2)
	}
}

func TestRetryOfADiscardedRequest(t *testing.T) {
	effort.Slow(t)
	const add = `"process":%d,"f":"add-and-get","in":%d,"request":"r"`
	for name, c := range map[string]struct {
		first, retry string // the fields that complete the two attempts
		amount, sum  int    // what the retry asks to add, and what the counter has in the end
		want         spec.Kind
		wantText     string
	}{
		"ignored":        {`"out":201`, `"out":201`, 1, 601, spec.Consistent, ""},
		"applied again":  {`"out":201`, `"out":201`, 1, 602, spec.Violation, ""},
		"pending":        {`"out":201`, `"outcome":"info"`, 1, 602, spec.Violation, ""},
		"another result": {`"out":201`, `"out":602`, 1, 602, spec.Unknown, "applied the request twice"},
		"another call":   {`"out":201`, `"out":201`, 2, 601, spec.Unknown, "another operation, key or input"},
		"first answer":   {`"outcome":"info"`, `"out":201`, 1, 601, spec.Consistent, ""},
		"wrong answer":   {`"outcome":"info"`, `"out":200`, 1, 601, spec.Violation, ""},
	} {
		l := newEventLog("counter")
		l.repeat(200, func(int) { l.add(`"f":"add","in":1`, "") })
		l.add(add, c.first, 1, 1)
		l.repeat(400, func(i int) { l.add(`"f":"add","in":1,"request":%d`, "", i) })
		l.add(add, c.retry, 2, c.amount)
		l.add(`"f":"read"`, `"out":%d`, c.sum)
		r := followPipes(t, tinyWindows, pipeline.Options{}, Options{Punctual: true}, l.String())
		if text := pipeline.Explain(&r.Report); r.Kind != c.want || !r.discarded || !strings.Contains(text, c.wantText) {
			t.Errorf("%s: want %v after discarding, got %s", name, c.want, text)
		}
	}
}

func TestUnansweredRequestIsAwaitedForAMinute(t *testing.T) {
	const add = `"process":%d,"f":"add","in":1,"request":"r"`
	l := newEventLog("counter")
	l.add(add, `"outcome":"info"`, 1)
	l.ops += 1_000_000 // this moves the clock on
	l.repeat(400, func(i int) { l.add(`"f":"add-and-get","in":1`, `"out":%d`, i) })
	for _, want := range []spec.Kind{spec.Consistent, spec.Unknown} {
		if r := followPipes(t, tinyWindows, pipeline.Options{}, Options{}, l.String()); r.Kind != want || !r.discarded {
			t.Errorf("want %v after discarding, got %s", want, pipeline.Explain(&r.Report))
		}
		l.add(add, "", 2)
	}
}

func TestRequestIDsCountTowardsTheMemoryLimit(t *testing.T) {
	l := newEventLog("counter")
	l.repeat(100, func(i int) { l.add(`"f":"add","in":1,"request":%d`, "", i) })
	header, body, _ := strings.Cut(l.String(), "\n")
	s := eager(t, header+"\n", Options{}, 0)
	s.windowOptions.Engine.MaxMemory = 10_000
	s.addLines(0, body)
	if r := s.round(t.Context()); r == nil || !errors.Is(r.Report.Err, context.Canceled) {
		t.Errorf("want an undecided end, got %v", r)
	}
}

// withRetries gives each operation of a simulated history a request id, and adds further attempts at random later
// times. If such an attempt is answered, it gets the original's answer, and the original may time out instead.
func withRetries(lines []string) []string {
	random := rand.New(rand.NewPCG(uint64(len(strings.Join(lines, ""))), 1))
	idField := regexp.MustCompile(`"id":\d+`)
	caller := regexp.MustCompile(`"process":\d+,"client":\d+`)
	after := make([][]string, len(lines)) // each line, followed by the new ones that have its time
	after[0] = lines[:1]
	calls := map[string]int{}
	for n := 1; n < len(lines); n++ {
		id := idField.FindString(lines[n])
		after[n] = slices.Insert(after[n], 0, strings.Replace(lines[n], `"f":`, fmt.Sprintf(`"request":%d,"f":`, n), 1))
		called, isCompletion := calls[id]
		calls[id] = n
		if !isCompletion || random.IntN(2) == 0 {
			continue
		}
		add := func(at int, text string) {
			text = idField.ReplaceAllString(text, fmt.Sprintf(`"id":%d`, 1000+n))
			after[at] = append(after[at], timeField.ReplaceAllString(text, timeField.FindString(lines[at])))
		}
		timeout := fmt.Sprintf(`{"event":"complete",%s,"outcome":"info",%s}`+"\n", id, timeField.FindString(lines[n]))
		start := called + random.IntN(len(lines)-called)
		end := min(max(start, n)+random.IntN(4), len(lines)-1)
		add(start, caller.ReplaceAllString(after[called][0], fmt.Sprintf(`"process":%d`, 1000+n)))
		add(end, []string{lines[n], lines[n], timeout}[random.IntN(3)])
		if random.IntN(4) == 0 {
			after[called][0] = caller.ReplaceAllString(after[called][0], fmt.Sprintf(`"process":%d`, 2000+n))
			after[n][0] = timeout
		}
	}
	return slices.Concat(after...)
}

func TestWindowEqualsWholeWithRetries(t *testing.T) {
	effort.Slow(t)
	eachShape(t, *histories/6, *length, func(t *testing.T, lines []string, count map[string]int) {
		lines = withRetries(lines)
		if compare(t, lines, count); t.Failed() {
			t.Logf("with retries:\n%s", strings.Join(lines, ""))
		}
	}, "consistent after forgetting")
}

func TestGuessesAreNeverWrongWithRetries(t *testing.T) {
	effort.Slow(t)
	eachShape(t, *histories/12, 2**length, func(t *testing.T, lines []string, count map[string]int) {
		lines = withRetries(lines)
		// The new timeouts can leave open what a result such as false means, and then there is no verdict to compare.
		if checkFinished(t, quickly, strings.Join(lines, "")).Report.Err == nil {
			compareWithGuesses(t, lines, count)
		}
	})
}

func TestRequestDelaysOnlyTheViolationsOfItsKey(t *testing.T) {
	const put = `"process":%d,"f":"put","key":"retried","in":1,"request":"r"`
	for _, limit := range []time.Duration{0, time.Millisecond} {
		for key, wantDelay := range map[string]bool{"retried": true, "other": false} {
			l := newEventLog("kv")
			if limit > 0 {
				l.add(put, `"outcome":"info"`, 1)
			} else {
				fmt.Fprintf(l, `{"event":"invoke","id":1000,"time":0,`+put+"}\n", 1)
				l.add(put, "", 2)
			}
			l.add(`"f":"put","key":%q,"in":2`, "", key)
			l.add(`"f":"get","key":%q`, `"out":3`, key)
			l.repeat(200, func(i int) { l.add(`"f":"put","key":"k","in":%d`, "", i) })
			o := pipeline.Options{PendingExpires: limit}
			r := followPipes(t, tinyWindows, o, Options{Punctual: true}, l.String())
			isDelay := func(notice string) bool { return strings.Contains(notice, "possible violation") }
			if r.Kind != spec.Violation || slices.ContainsFunc(r.notices, isDelay) != wantDelay {
				t.Errorf("key %s, limit %v: got %v after %q", key, limit, r.Kind, r.notices)
			}
		}
	}
}

// Only the two results show the fault, and they fit two updates only from the state that the last cut left.
func TestRequestRunsTwiceAfterACut(t *testing.T) {
	const add = `"f":"add-and-get","in":1,"request":%d`
	l := newEventLog("counter")
	l.repeat(400, func(i int) { l.add(add, `"out":%d`, i, i) })
	l.add(add, `"out":401`, 400)
	r := followPipes(t, tinyWindows, pipeline.Options{}, Options{}, l.String())
	if r.Kind != spec.Violation || !r.discarded {
		t.Error(pipeline.Explain(&r.Report))
	}
}
