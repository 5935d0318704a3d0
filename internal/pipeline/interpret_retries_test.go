package pipeline_test

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"pinyon/engine/history"
	"pinyon/engine/history/importers"
	"pinyon/engine/spec"
	"pinyon/internal/pipeline"
	"pinyon/internal/remark"
	"pinyon/internal/testkit/effort"
)

// attemptsFile returns a table of rows, which are separated by spaces, and the options for reading it.
func attemptsFile(t *testing.T, rows string, o pipeline.Options) (string, pipeline.Options) {
	o.Model = cmp.Or(o.Model, "kv")
	o.Parse.Map = "process=p,request=id,f=op,in=in,out=out,invoke=s,return=e,outcome=status,hint.version=version,unit=ms"
	text := "p,id,op,in,out,s,e,status,version\n"
	for row := range strings.FieldsSeq(rows) {
		text += row + strings.Repeat(",", 8-strings.Count(row, ",")) + "\n"
	}
	return tableFile(t, text), o
}

// twoResults must be in an error. A violation has it in a notice.
const twoResults = "may have applied it twice"

// Each history must get the same answer as a table, and after it is converted to either format.
func TestRetries(t *testing.T) {
	const overwritten = "a,r,put,1,,1,,info b,,get,,1,2,3,ok b,,put,2,,4,5,ok a,r,put,1,,8,9,ok "
	sequential := pipeline.Options{Level: "sequential"}
	limited := pipeline.Options{PendingExpires: 5 * time.Millisecond}
	duplicates := pipeline.Options{Answers: "*:exists=duplicate,dup=duplicate,busy=fail"}
	versions := pipeline.Options{Oracles: []string{"key-version"}}
	for _, c := range []struct {
		name, rows string
		options    pipeline.Options
		want       string
	}{
		{name: "applied once", rows: overwritten + "b,,get,,2,10,11,ok", want: ": consistent"},
		{name: "applied twice", rows: overwritten + "b,,get,,1,10,11,ok", want: "not linearizable"},
		{name: "a failed attempt is not applied", want: "not linearizable",
			rows: "a,r,put,1,,1,2,fail b,,get,,1,3,4,ok a,r,put,1,,8,9,ok"},
		{name: "a failed retry settles nothing", want: ": consistent",
			rows: "a,r,put,1,,1,,info a,r,put,1,,2,3,fail b,,get,,1,4,5,ok"},
		{name: "two results and two effects", want: "not linearizable",
			rows: "a,r,incr,1,1,1,2,ok a,r,incr,1,2,3,4,ok a,,get,,2,5,6,ok"},
		{name: "a retry is told the current state", options: limited, want: twoResults,
			rows: "a,r,incr,1,1,1,2,ok b,,incr,1,2,3,4,ok a,r,incr,1,2,5,6,ok a,,get,,2,7,8,ok"},
		{name: "two results for two clients", want: "request=client+request", rows: "a,1,incr,1,1,1,2,ok b,1,incr,1,2,3,4,ok"},
		{name: "two effects for two clients", want: "not linearizable",
			rows: "a,1,incr,1,1,1,2,ok b,1,incr,1,2,3,4,ok a,,get,,2,5,6,ok"},
		{name: "ids that are equal as numbers", want: ": consistent",
			rows: "a,3.1,incr,1,1,1,2,ok a,3.10,incr,1,2,3,4,ok a,,get,,2,5,6,ok"},
		{name: "a counter that was retried", want: "was applied twice, and returned the second result",
			rows: "a,,incr,81,81,1,2,ok a,r,incr,9,,3,,info b,,incr,6,96,4,5,ok a,r,incr,9,105,6,7,ok " +
				"b,,incr,1,106,8,9,ok"},
		{name: "a duplicate's own result", want: "not linearizable", options: pipeline.Options{Answers: "incr:dup=ignored"},
			rows: "a,r,incr,1,7,1,9,ok b,r,incr,1,dup,3,4,ok"},
		{name: "a duplicate after a timeout", options: duplicates, want: ": consistent",
			rows: "a,r,put-if-absent,1,,1,,info a,r,put-if-absent,1,exists,3,4,ok b,,get,,1,5,6,ok"},
		{name: "a duplicate that is answered first", options: duplicates, want: ": consistent",
			rows: "a,r,incr,1,exists,1,4,ok b,r,incr,1,1,2,5,ok b,,get,,1,6,7,ok"},
		{name: "a duplicate of a lost request", options: duplicates, want: "not linearizable",
			rows: "a,r,put-if-absent,1,,1,,info a,r,put-if-absent,1,exists,3,4,ok b,,get,,null,5,6,ok"},
		{name: "a duplicate that is applied", options: duplicates, want: "not linearizable",
			rows: "a,r,incr,1,1,1,2,ok a,r,incr,1,exists,3,4,ok b,,get,,2,6,7,ok"},
		{name: "no duplicate of a later call", options: duplicates, want: "not linearizable",
			rows: "a,r,put-if-absent,1,exists,1,2,ok a,r,put-if-absent,1,,3,,info b,,get,,1,5,6,ok"},
		{name: "no duplicate of a failed call", options: duplicates, want: "not linearizable",
			rows: "a,r,put-if-absent,1,busy,1,2,ok a,r,put-if-absent,1,exists,3,4,ok b,,get,,1,5,6,ok"},
		{name: "no duplicates of each other", options: duplicates, want: "not linearizable",
			rows: "a,r,put-if-absent,1,exists,1,4,ok b,r,put-if-absent,1,exists,2,3,ok b,,get,,1,5,6,ok"},
		{name: "a stated timeout keeps its id", options: pipeline.Options{Answers: "incr:timeout=info"},
			rows: "a,r,incr,1,timeout,1,2,ok a,r,incr,1,2,3,4,ok b,,get,,2,5,6,ok", want: "not linearizable"},
		{name: "no duplicates of each other in two spellings", options: duplicates, want: twoResults,
			rows: "a,r,put-if-absent,1,exists,1,4,ok b,r,put-if-absent,1,dup,2,3,ok b,,get,,1,5,6,ok"},
		{name: "a later attempt excuses neither spelling", options: duplicates, want: twoResults,
			rows: "a,r,put-if-absent,1,exists,1,4,ok b,r,put-if-absent,1,dup,2,3,ok b,r,put-if-absent,1,,5,,info"},
		{name: "a duplicate of a refusal", options: duplicates, want: ": consistent",
			rows: "a,,put,2,,1,2,ok a,r,put-if-absent,1,exists,3,4,ok a,r,put-if-absent,1,dup,5,6,ok b,,get,,2,7,8,ok"},
		{name: "a read that ran again", want: "not linearizable",
			rows: "a,,put,1,,1,2,ok a,r,get,,1,3,4,ok a,r,get,,2,5,6,ok"},
		{name: "one id for two calls", rows: "a,1,put,1,,1,2,ok b,1,put,2,,3,4,ok", want: "request=client+request"},
		{name: "a session goes on", options: sequential, want: "not sequential",
			rows: "a,,put,1,,1,2,ok a,r,put,2,,3,,info a,r,put,2,,4,,info a,r,put,2,,5,6,ok " +
				"a,s,get,,,7,,info a,s,get,,2,8,9,ok a,,get,,1,10,11,ok"},
		{name: "a session sees its retried write", options: sequential, want: "not sequential",
			rows: "a,,put,1,,1,2,ok a,r,put,2,,3,,info a,r,put,2,,5,6,ok a,,get,,1,7,8,ok"},
		{name: "a call between the attempts", options: sequential, want: ": consistent",
			rows: "a,,put,1,,1,2,ok a,r,put,2,,3,,info a,,get,,1,4,5,ok a,r,put,2,,6,7,ok"},
		{name: "two clients keep their sessions", options: sequential, want: ": consistent",
			rows: "a,,put,1,,1,2,ok a,r,get,,,3,,info b,r,get,,null,4,5,ok b,,get,,null,6,7,ok"},
		{name: "a late retry without an answer", options: limited, want: "retried requests do not expire",
			rows: "a,r,put,1,,1,,info b,,put,2,,20,21,ok a,r,put,1,,30,,info b,,get,,1,32,33,ok"},
		{name: "a single pending attempt expires", options: limited, want: "not linearizable",
			rows: "a,r,put,1,,1,,info b,,put,2,,20,21,ok a,r,put,1,,30,31,fail b,,get,,1,32,33,ok"},
		{name: "the answer's hint counts", options: versions, want: "not linearizable",
			rows: "a,r,put,1,,1,,info,3 b,,put,2,,2,3,ok,2 a,r,put,1,,4,5,ok,1 b,,get,,1,6,7,ok,3"},
		{name: "pending attempts with two hints", options: versions, want: ": consistent",
			rows: "a,r,put,1,,1,,info,1 b,,put,2,,2,3,ok,2 a,r,put,1,,4,,info,3 b,,get,,1,6,7,ok,3"},
	} {
		t.Run(c.name, func(t *testing.T) {
			wantAnswerInEachFormat(t, c.rows, c.options, c.want)
		})
	}
}

func TestRetriesWithTwoResults(t *testing.T) {
	const bothRan, bothMayHaveRun = ": update applied twice", "Either the request ran twice"
	counter := pipeline.Options{Model: "counter"}
	sequential := pipeline.Options{Level: "sequential"}
	duplicates := pipeline.Options{Answers: "*:dup=duplicate"}
	for _, c := range []struct {
		name, rows string
		options    pipeline.Options
		want       string
	}{
		{name: "two results", rows: "a,r,incr,1,1,1,2,ok a,r,incr,1,2,3,4,ok", want: bothRan},
		{name: "the second result shows only the first update", options: counter, want: bothMayHaveRun,
			rows: "a,r,get-and-add,1,0,1,2,ok a,r,get-and-add,1,1,3,4,ok"},
		{name: "a read shows the second update too", options: counter, want: bothRan,
			rows: "a,r,get-and-add,1,0,1,2,ok a,r,get-and-add,1,1,3,4,ok a,,get,,2,5,6,ok"},
		{name: "two results that differ in their sign", want: bothRan,
			rows: "a,,put,-3,,0,0,ok a,r,incr,2,-1,1,2,ok a,r,incr,2,1,3,4,ok"},
		{name: "two results at all levels", options: pipeline.Options{Level: "all"}, want: "two separate updates",
			rows: "a,r,incr,1,1,1,2,ok a,r,incr,1,2,3,4,ok"},
		{name: "two results with hints", options: pipeline.Options{Oracles: []string{"key-version"}}, want: bothRan,
			rows: "a,r,incr,1,1,1,2,ok,1 a,r,incr,1,2,3,4,ok,2"},
		{name: "two results at a weaker level", options: sequential, want: bothRan,
			rows: "a,r,incr,1,1,1,2,ok b,r,incr,1,2,1,4,ok"},
		{name: "two results among further attempts", options: duplicates, want: bothRan,
			rows: "a,r,incr,1,,1,,info a,r,incr,1,2,3,4,ok a,r,incr,1,3,5,6,ok a,r,incr,1,3,7,8,ok a,r,incr,1,dup,9,10,ok"},
		{name: "two results beside a correct retry", want: bothRan,
			rows: "a,s,incr,1,1,1,2,ok a,s,incr,1,1,3,4,ok a,r,incr,1,2,5,6,ok b,r,incr,1,3,7,8,ok"},
		{name: "a retry may be told of a timed-out update", want: bothMayHaveRun,
			rows: "a,r,incr,1,1,1,2,ok b,,incr,1,,3,,info a,r,incr,1,2,5,6,ok"},
		{name: "a retry may be told of a concurrent update", want: bothMayHaveRun,
			rows: "a,r,incr,1,1,1,2,ok b,,incr,1,,3,10,ok a,r,incr,1,2,5,6,ok"},
		{name: "a final read shows that it was not", want: bothRan,
			rows: "a,r,incr,1,1,1,2,ok b,,incr,1,,3,10,ok a,r,incr,1,2,5,6,ok a,,get,,3,11,12,ok"},
		{name: "only the later of two requests is certain", want: "have the request id s",
			rows: "a,r,incr,1,1,1,2,ok b,,incr,1,,3,6,ok a,r,incr,1,2,4,5,ok a,,put,10,,7,8,ok " +
				"a,s,incr,1,11,9,10,ok a,s,incr,1,12,11,12,ok a,,get,,12,13,14,ok"},
		{name: "timeouts that cannot explain the second result", want: bothRan,
			rows: "a,r,incr,1,1,1,2,ok b,r,incr,1,,3,,info c,,get,,,3,,info a,r,incr,1,2,5,6,ok d,,incr,1,,7,,info"},
		{name: "a number that may mean duplicate", rows: "a,r,incr,1,1,1,2,ok a,r,incr,1,-1,3,4,ok", want: twoResults},
		{name: "a refusal that may mean duplicate", want: twoResults,
			rows: "a,r,put-if-absent,1,true,1,2,ok a,r,put-if-absent,1,false,3,4,ok b,,get,,1,5,6,ok"},
		{name: "two spellings of success", want: twoResults,
			rows: "a,r,put,1,ok,1,2,ok b,,put,2,ok,3,4,ok b,,get,,2,5,6,ok a,r,put,1,done,7,8,ok"},
	} {
		t.Run(c.name, func(t *testing.T) {
			path, o := attemptsFile(t, c.rows, c.options)
			wantAnswer(t, path, o, c.want)
		})
	}
}

func wantAnswerInEachFormat(t *testing.T, rows string, options pipeline.Options, want string) {
	path, o := attemptsFile(t, rows, options)
	wantAnswer(t, path, o, want)
	o.Allow = remark.AllWarnings()
	h, _, err := pipeline.ReadFile(t.Context(), path, o)
	if err != nil { // attempts that contradict each other cannot be converted
		return
	}
	for _, write := range []func(io.Writer, *history.Raw) error{history.WriteNative, importers.WriteEDN} {
		var text bytes.Buffer
		if err := write(&text, h); err != nil {
			t.Fatal(err)
		}
		wantAnswer(t, tableFile(t, text.String()), options, want)
	}
}

func TestRetriesKeepTheSessionOfAStatedTimeout(t *testing.T) {
	for want, rows := range map[string]string{
		"not sequential": "a,,put,1,,1,2,ok a,r,put,2,timeout,3,4,ok a,r,put,2,,5,6,ok a,,get,,1,7,8,ok",
		": consistent":   "a,,put,1,,1,2,ok a,r,put,2,timeout,3,4,ok a,,get,,1,5,6,ok a,r,put,2,,7,8,ok",
		"lack session":   "a,,put,1,,1,2,ok a,r,put,2,timeout,3,4,ok a,,get,,1,4,4,ok a,r,put,2,,4,4,ok",
	} {
		path, o := attemptsFile(t, rows, pipeline.Options{Level: "sequential", Answers: "put:timeout=info"})
		wantAnswer(t, path, o, want)
	}
}

func TestRetriesWarnOfTheirDoubts(t *testing.T) {
	for want, rows := range map[string]string{
		"some retries lack session order":         "a,r,put,2,,3,,info a,,get,,null,4,5,ok a,r,put,2,,6,7,ok a,,get,,null,8,9,ok",
		"different clients share a request id":    "a,1,incr,1,,1,2,ok b,1,incr,1,,3,4,ok b,,get,,1,5,6,ok",
		"calls of different clients count as one": "a,1,incr,1,,1,2,ok b,1,incr,1,,3,4,ok b,,get,,2,5,6,ok",
	} {
		path, o := attemptsFile(t, rows, pipeline.Options{Level: "sequential", ExactAnswers: true})
		wantAnswer(t, path, o, want)
		o.Allow = nil
		if _, _, err := pipeline.ReadFile(t.Context(), path, o); err == nil || !strings.Contains(err.Error(), "add --allow") {
			t.Errorf("%s: converting gives %v", rows, err)
		}
	}
}

func TestRetriesWarnOfResultsThatAWildcardDiscards(t *testing.T) {
	for rows, isDiscarded := range map[string]bool{
		"a,r,incr,1,1,1,2,ok a,r,incr,1,2,3,4,ok": true,
		"a,r,incr,1,1,1,2,ok a,s,incr,1,2,3,4,ok": false,
	} {
		path, o := attemptsFile(t, rows, pipeline.Options{Answers: "incr:*=duplicate"})
		r, err := fileAllowing(t.Context(), path, o)
		if got := pipeline.Explain(&r.Report); err != nil || strings.Contains(got, "not fully checked") != isDiscarded {
			t.Errorf("%s: %s", rows, got)
		}
	}
}

// The retry had returned before the other put, so no second run can explain the stale read.
func TestRetriesAreNotBlamedForALaterStaleRead(t *testing.T) {
	path, o := attemptsFile(t, "a,r,put,1,,1,2,ok a,r,put,1,,3,4,ok a,,put,2,,5,6,ok b,,get,,1,9,10,ok", pipeline.Options{})
	r, err := fileAllowing(t.Context(), path, o)
	if got := strings.Join(r.Report.Notices().Texts(), "\n"); err != nil || r.Kind != spec.Violation || strings.Contains(got, "twice") {
		t.Errorf("%v\n%s", err, got)
	}
}

func TestRetriesAreAppliedTwiceOnlyIfOnceFails(t *testing.T) {
	for rows, isTwice := range map[string]bool{
		"a,r,put-if-absent,1,,1,,info a,r,put-if-absent,1,exists,3,4,ok b,,get,,1,5,6,ok": false,
		"a,r,incr,5,,1,,info a,r,incr,5,10,3,4,ok b,,get,,10,5,6,ok":                      true,
	} {
		path, o := attemptsFile(t, rows, pipeline.Options{})
		r, err := fileAllowing(t.Context(), path, o)
		notices := strings.Join(r.Report.Notices().Texts(), "\n")
		if err != nil || strings.Contains(notices, "twice") != isTwice ||
			strings.Contains(notices, "=duplicate") == isTwice {
			t.Errorf("%s: %v\n%s", rows, err, notices)
		}
	}
}

func TestRetriesAreNotBlamedForSessionOrder(t *testing.T) {
	const timedOut = "a,,put,1,,1,2,ok a,r,put,2,,3,,info "
	for _, rows := range []string{
		timedOut + "a,r,put,2,,4,5,ok a,,get,,1,6,7,ok",
		timedOut + "a,r,put,2,,4,5,ok b,,get,,2,6,7,ok b,,get,,1,8,9,ok",
		timedOut + "a,r,put,2,,4,,info b,,get,,2,6,7,ok b,,get,,1,8,9,ok",
	} {
		path, o := attemptsFile(t, rows, pipeline.Options{Level: "sequential"})
		r, err := fileAllowing(t.Context(), path, o)
		notices := strings.Join(r.Report.Notices().Texts(), "\n")
		if err != nil || r.Kind != spec.Violation || strings.Contains(notices, "twice") {
			t.Errorf("%s: %v, %v\n%s", rows, r.Kind, err, notices)
		}
	}
}

func wantAnswer(t *testing.T, path string, o pipeline.Options, want string) {
	t.Helper()
	r, err := fileAllowing(t.Context(), path, o)
	got := fmt.Sprint(err)
	if err == nil {
		got = pipeline.Explain(&r.Report)
	}
	if want == twoResults && err == nil || !strings.Contains(strings.Join(strings.Fields(got), " "), want) {
		t.Errorf("want %q in\n%s", want, got)
	}
}

// attempt is a call of a register in a random history. Request 0 stands for a read, and request n writes n.
type attempt struct {
	request, read, start, end int
	outcome                   history.Outcome
}

// storeCanExplain tries every way in which the attempts can arrive at a register that ignores the requests it has
// applied. applied has a bit for each of those.
func storeCanExplain(left []attempt, value, applied int) bool {
	if !slices.ContainsFunc(left, func(a attempt) bool { return a.outcome == history.OK }) {
		return true
	}
	for i, a := range left {
		mustWait := slices.ContainsFunc(left, func(b attempt) bool { return b.outcome == history.OK && b.end < a.start })
		if mustWait || a.outcome == history.Fail || a.request == 0 && a.read != value {
			continue
		}
		next := value
		if a.request > 0 && applied&(1<<a.request) == 0 {
			next = a.request
		}
		if storeCanExplain(slices.Delete(slices.Clone(left), i, i+1), next, applied|1<<a.request) {
			return true
		}
	}
	return false
}

func TestRetriesAgainstAStoreThatDeduplicates(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	verdicts := map[spec.Kind]int{}
	for range effort.Cases(500, 20_000) {
		var attempts []attempt
		text := `{"pinyon":"history","version":1,"model":"register","initial":0}` + "\n"
		for id := range 7 {
			a := attempt{request: random.IntN(3), read: random.IntN(3), start: random.IntN(20)}
			a.end = a.start + 1 + random.IntN(6)
			call := `"f":"read"`
			result := fmt.Sprintf(`,"out":%d`, a.read)
			if a.request > 0 {
				a.outcome = history.Outcome(random.IntN(3))
				call = fmt.Sprintf(`"f":"write","in":%d,"request":%[1]d`, a.request)
				result = ""
			}
			attempts = append(attempts, a)
			text += fmt.Sprintf(`{"event":"invoke","id":%d,"process":%[1]d,"time":%d,%s}`+"\n", id, a.start, call)
			text += fmt.Sprintf(`{"event":"complete","id":%d,"time":%d,"outcome":"%s"%s}`+"\n", id, a.end, a.outcome, result)
		}
		o := pipeline.Options{NoAdvice: true, ExactAnswers: true}
		o.Parse.Stdin = strings.NewReader(text)
		r, err := fileAllowing(t.Context(), "-", o)
		if err != nil || (r.Kind == spec.Violation) == storeCanExplain(attempts, 0, 0) {
			t.Fatalf("got %v, %v for\n%s", r.Kind, err, text)
		}
		verdicts[r.Kind]++
	}
	if verdicts[spec.Consistent] < 20 || verdicts[spec.Violation] < 20 {
		t.Errorf("one verdict is too rare: %v", verdicts)
	}
}
