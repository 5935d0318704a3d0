package follow

import (
	"errors"
	"fmt"
	"math/rand/v2"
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
	random := rand.New(rand.NewPCG(1, 2))
	verdicts := map[spec.Kind]int{}
	for n := range effort.Cases(24, 400) {
		texts := retriedPuts(random, 1+random.IntN(2), n%2 == 0)
		o := pipeline.Options{PendingExpires: time.Duration(random.IntN(2)) * time.Millisecond}
		how := Options{Punctual: true, KeepGoing: n%3 == 0, Totals: func(*report.Stream) {}}
		want := checkFinished(t, o, texts...).Kind
		if r := followPipes(t, tinyWindows, o, how, texts...); r.Kind != want {
			t.Fatalf("history %d is %v, but got %s", n, want, pipeline.Explain(&r.Report))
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

func TestRequestAfterDiscarding(t *testing.T) {
	for earlier, want := range map[int]error{40: nil, 400: errReadingChanged} {
		l := newEventLog("kv")
		l.repeat(earlier, func(i int) { l.add(`"f":"put","key":"k","in":%d`, "", i) })
		l.repeat(2, func(int) { l.add(`"f":"put","key":"k","in":0,"request":"r"`, "") })
		if r := followPipes(t, tinyWindows, pipeline.Options{}, Options{}, l.String()); !errors.Is(r.Report.Err, want) {
			t.Errorf("after %d operations: %s", earlier, pipeline.Explain(&r.Report))
		}
	}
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
