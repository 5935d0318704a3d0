package follow

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"pinyon/engine/spec"
	"pinyon/internal/pipeline"
	"pinyon/internal/remark"
	"pinyon/internal/testkit/effort"
)

// retryCodes returns the codes of the warnings about retries.
func retryCodes(r *pipeline.Result) (codes []string) {
	for _, w := range r.Report.Verdict.Warnings() {
		if strings.HasPrefix(w.Code, "retry-") || remark.SharedRequestID.Is(w) {
			codes = append(codes, w.Code)
		}
	}
	slices.Sort(codes)
	return codes
}

// lateRetries returns a history in which two puts and a get are retried, soon or after a long time. A retry may have
// another client, other hints or another result. isHard says that the verdict may need discarded operations.
func lateRetries(random *rand.Rand) (text string, isHard bool) {
	l := newEventLog("kv")
	id := []string{`%d`, `"n1-%d"`, `"n1-%02d"`}[random.IntN(3)]
	attempt := `"process":%d,"client":%d,"key":"k","request":` + id
	index := 0 // each put writes its own index
	put := func(int) {
		index++
		l.put("k", index, index)
		l.get("k", index, index)
	}
	put(0)
	indexes := map[int]int{} // by request
	var results []int
	for process := 1; process <= 7; process++ {
		client := random.IntN(4) / 3
		switch kind := random.IntN(8); {
		case kind < 4:
			request := 9 + kind%2
			hint := indexes[request]
			if hint == 0 || random.IntN(4) == 0 {
				index++
				hint = index
			}
			if indexes[request] == 0 {
				indexes[request] = index
			}
			l.add(attempt+`,"f":"put","in":%d`, `"hints":{"index":%d}`, process, client, request, indexes[request], hint)
		case kind == 4:
			l.add(attempt+`,"f":"get"`, `"outcome":"info"`, process, client, 11)
			isHard = isHard || results == nil
		default:
			result := index
			if kind == 5 {
				result = append(slices.Clone(results), 1)[random.IntN(len(results)+1)]
				isHard = true
			}
			results = append(results, result)
			l.add(attempt+`,"f":"get"`, `"out":%d`, process, client, 11, result)
		}
		put(0)
		if random.IntN(2) == 0 {
			l.ops += 1_000_000 // this moves the clock on
			l.repeat(20, put)
		}
	}
	return l.String(), isHard
}

func TestLateRetriesAgreeWithTheFinishedHistory(t *testing.T) {
	effort.Slow(t)
	random := rand.New(rand.NewPCG(1, 2))
	count := map[string]int{}
	for n := range effort.Cases(150, 1500) {
		text, isHard := lateRetries(random)
		sizes := tinyWindows
		sizes.undoLines = n % 3 * 40
		var o pipeline.Options
		if n%4 > 0 {
			o.Oracles = []string{"applied-index"}
		}
		want := checkFinished(t, o, text)
		got := followPipes(t, sizes, o, Options{Punctual: true}, text)
		count[fmt.Sprint(got.Kind, retryCodes(got.Result))]++
		if isHard && got.Kind == spec.Unknown && got.Report.Err == nil {
			continue
		}
		// A violation ends the check, before the lines that may cause further warnings.
		warnsAlike := got.Kind == spec.Violation || slices.Equal(retryCodes(got.Result), retryCodes(want))
		if got.Kind != want.Kind || !warnsAlike {
			t.Fatalf("got %s\nwant %s\n%s", pipeline.Explain(&got.Report), pipeline.Explain(&want.Report), text)
		}
	}
	t.Log(count)
	if count["consistent []"] == 0 || count["consistent [retry-hints-differ shared-request-id]"] == 0 {
		t.Error("too few kinds of results")
	}
}

func TestLateRetryOfARead(t *testing.T) {
	const timeout = `"outcome":"info"`
	for name, c := range map[string]struct {
		attempts []string // the value is 200 at the first, 400 at the second, and so on
		want     spec.Kind
	}{
		"fresh after a timeout":        {[]string{timeout, `"out":400`}, spec.Consistent},
		"old after timeouts":           {[]string{timeout, timeout, `"out":200`}, spec.Unknown},
		"run again":                    {[]string{timeout, `"out":400`, `"out":600`}, spec.Consistent},
		"repeated, then run again":     {[]string{`"out":200`, `"out":200`, `"out":600`}, spec.Unknown},
		"run again, and then repeated": {[]string{`"out":200`, `"out":400`, `"out":400`}, spec.Violation},
	} {
		l := newEventLog("kv")
		for n, completion := range c.attempts {
			l.ops += 1_000_000
			l.repeat(200, func(i int) { l.add(`"f":"put","key":"k","in":%d`, "", 200*n+i) })
			l.add(`"process":%d,"f":"get","key":"k","request":"r"`, completion, n+1)
		}
		if r := followPipes(t, tinyWindows, pipeline.Options{}, Options{Punctual: true}, l.String()); r.Kind != c.want {
			t.Errorf("%s: want %v, got %s", name, c.want, pipeline.Explain(&r.Report))
		}
	}
}

func TestViolationMentionsALateRetry(t *testing.T) {
	const put = `"process":%d,"f":"put","key":"k","in":777,"request":1`
	for key, wantNotice := range map[string]bool{"k": true, "other": false} {
		l := newEventLog("kv")
		l.add(put, "", 1)
		l.repeat(200, func(i int) { l.add(`"f":"put","key":"k","in":%d`, "", i) })
		l.add(put, "", 2)
		l.add(`"f":"get","key":%q`, `"out":777`, key)
		r := followPipes(t, tinyWindows, pipeline.Options{}, Options{Punctual: true}, l.String())
		hasNotice := slices.ContainsFunc(r.Report.Notices(), remark.RetriesExplain.Is)
		hasWarning := slices.ContainsFunc(r.Report.Verdict.Warnings(), remark.SharedRequestID.Is)
		if r.Kind != spec.Violation || hasNotice != wantNotice || !hasWarning {
			t.Errorf("key %s: %s", key, pipeline.Explain(&r.Report))
		}
	}
}

func TestLateRetryComparesHintsAsTheFinishedHistoryDoes(t *testing.T) {
	for numeric, want := range map[string][]string{"equal": nil, "exact": {"retry-hints-differ"}} {
		l := newEventLog("kv")
		for process, lease := range []string{"7", "7.0"} {
			l.ops += 1_000_000
			l.add(`"process":%d,"client":1,"f":"put","key":"r","in":1,"request":"r"`,
				`"hints":{"index":1,"lease":%s}`, process+1, lease)
			l.ops += 1_000_000
			l.repeat(200, func(i int) {
				index := 1 + 200*process + i
				l.put("r", index, index)
				l.get("r", index, index)
			})
		}
		var o pipeline.Options
		o.Numeric = numeric
		o.Oracles = []string{"applied-index"}
		finished := retryCodes(checkFinished(t, o, l.String()))
		followed := retryCodes(followPipes(t, tinyWindows, o, Options{Punctual: true}, l.String()).Result)
		if !slices.Equal(finished, want) || !slices.Equal(followed, want) {
			t.Errorf("--numeric %s: want %v, got %v when finished and %v when followed", numeric, want, finished, followed)
		}
	}
}
