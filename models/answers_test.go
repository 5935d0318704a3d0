package models_test

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"pinyon/engine/history"
	"pinyon/internal/testkit/effort"
	"pinyon/models"
)

// nativeScript reads a sequential history. Operations are separated by "; ", and each is "process f key input output"
// with values in JSON and - for none. An output of ? makes the operation pending. header has further header fields.
func nativeScript(t *testing.T, header, script string) *history.Raw {
	t.Helper()
	var text strings.Builder
	fmt.Fprintf(&text, `{"pinyon":"history","version":1%s}`+"\n", header)
	for i, op := range strings.Split(script, "; ") {
		words := strings.Fields(op)
		fmt.Fprintf(&text, `{"process":%q,"f":%q,"invoke":%d`, words[0], words[1], 10*i)
		if words[2] != "-" {
			fmt.Fprintf(&text, `,"key":%q`, words[2])
		}
		if words[3] != "-" {
			fmt.Fprintf(&text, `,"in":%s`, words[3])
		}
		if words[4] == "?" {
			text.WriteString(`,"outcome":"info"}` + "\n")
			continue
		}
		if words[4] != "-" {
			fmt.Fprintf(&text, `,"out":%s`, words[4])
		}
		fmt.Fprintf(&text, `,"return":%d,"outcome":"ok"}`+"\n", 10*i+5)
	}
	h, err := history.ParseNative(context.Background(), "h.jsonl", text.String())
	if err != nil {
		t.Fatal(err)
	}
	return h
}

// expectNative checks rows of model, script and a part of the outcome, with and without the fast paths.
func expectNative(t *testing.T, header string, rows [][3]string) {
	t.Helper()
	for _, row := range rows {
		for _, engine := range []string{"", "search"} {
			if got := outcome(row[0], nativeScript(t, header, row[1]), engine); !strings.Contains(got, row[2]) {
				t.Errorf("%s, engine %q: %s: got %s, want %s", row[0], engine, row[1], got, row[2])
			}
		}
	}
}

// refusable has, for each operation that can be refused, a history in which the first call (A) must succeed and the
// second (B) must be refused.
var refusable = [][2]string{
	{"mutex", "a acquire k - A; b acquire k - B"},
	{"mutex", "a try-acquire k - A; b try-acquire k - B"},
	{"owner-mutex", "a lock k - A; b lock k - B; a unlock k - -"},
	{"reentrant-mutex", "a acquire k - A; b acquire k - B"},
	{"rw-mutex", "a acquire-write k - A; b acquire-read k - B"},
	{"rw-mutex:ttl=5s", "a try-acquire-write k - A; b try-acquire-read k - B"},
	{"semaphore", "a acquire k - A; b acquire k - B"},
	{"semaphore", "a try-acquire k 1 A; b try-acquire k 1 B"},
	{"lease:ttl=5s", "a acquire k - A; b acquire k - B"},
	{"lease:ttl=5s", "a acquire k - true; a renew k - A; b renew k - B"},
	{"kv", "a cas k [null,5] A; b cas k [null,6] B; b get k - 5"},
	{"kv", "a put-if-absent k 5 A; b put-if-absent k 6 B"},
	{"kv", "a put k 5 -; a compare-and-delete k 5 A; b compare-and-delete k 5 B"},
	{"cas-register", "a cas k [null,5] A; b cas k [null,6] B"},
	{"queue:capacity=1", "a enqueue k 5 A; b enqueue k 6 B"},
	{"versioned-kv", "a put k [5,0] A; b put k [6,0] B"},
	{"versioned-kv:gaps", "a put k [5,0] A; b put k [6,0] B"},
}

func TestEveryOperationHasTheSameVocabulary(t *testing.T) {
	effort.Slow(t)
	for _, answers := range [][2]string{
		{"true", "false"}, {"1", "0"}, {"200", "412"}, {"201", "409"}, {`"STORED"`, `"NOT_STORED"`},
		{"true", "null"}, {`"OK"`, "null"},
	} {
		for _, row := range refusable {
			correct := strings.NewReplacer("A", answers[0], "B", answers[1]).Replace(row[1])
			twoSuccesses := strings.NewReplacer("A", answers[0], "B", answers[0]).Replace(row[1])
			expectNative(t, "", [][3]string{{row[0], correct, "consistent"}})
			if row[0] != "queue:capacity=1" || answers[0] != "1" { // there, 1 and 1 may be message ids
				expectNative(t, "", [][3]string{{row[0], twoSuccesses, "violation"}})
			}
		}
	}
}

func TestNullDependsOnTheOtherAnswers(t *testing.T) {
	expectNative(t, "", [][3]string{
		{"mutex", "a acquire k - null; b acquire k - null", "violation"},
		{"mutex", "a acquire k - null; a release k - true; b acquire k - null", "consistent"},
		{"mutex", "b acquire k - null; a acquire k - true", "violation"},
		{"mutex", "a acquire k - true; b acquire k - null", "null is read as a refused acquire"},
		{"mutex", `a acquire k - "token-17"; b acquire k - null`, "consistent"},
		{"mutex", "a acquire k - true; b acquire k - false; c acquire k - null", "returned null, but other calls"},
		{"fenced-mutex", "a acquire k - 412; b acquire k - null; c acquire k - false", "consistent"},
		{"versioned-kv", "a put k [5,0] 1; b put k [6,0] null", "consistent"},
		{"mutex", "a acquire k - null; a release k - -; b try-acquire k - true; c acquire k - null", "violation"},
		{"queue:capacity=2", "a enqueue k 5 null; a offer k 6 true; a offer k 7 false; a poll k - 5", "consistent"},
		{"cache", "a put k 5 true; a put k 6 null; a get k - 5", "consistent"},
		// Java's putIfAbsent returns null for success, and otherwise the old value.
		{"kv", "a put-if-absent k 1 null; b put-if-absent k 2 1", "got null"},
	})
	expect(t, [][3]string{
		{"mutex", "0 acquire nil > true; 1 acquire nil", "consistent"},
		{"mutex", "0 acquire nil; 1 acquire nil", "violation"},
		{"cas-register", "0 write 1; 0 cas [1 2] > 200; 0 cas [1 3] > 412; 0 read nil > 2", "consistent"},
	})
}

func TestNumbersThatAreNotAnswers(t *testing.T) {
	expectNative(t, "", [][3]string{
		{"mutex", "a acquire k - 17; b acquire k - 412", "violation"},
		{"mutex", "a acquire k - 0; a release k - -", "may mean that it did not succeed"},
		{"mutex", `a acquire k - "OK"; b acquire k - "(nil)"`, "add nil=(nil) to the mapping"},
		{"mutex", "a acquire k - 200; b acquire k - 503", "may mean that it did not succeed"},
		{"mutex", "a acquire k - 200; b release k - 409", "may mean that it did not succeed"},
		{"queue:capacity=2", "a enqueue k 5 0; a enqueue k 6 1; a dequeue k - 5", "consistent"},
		{"versioned-kv:gaps", "a put k [5,0] 412; a get k - [5,412]", "consistent []"},
		{"versioned-kv", "a put k [5,0] 1; a put k [6,1] 1", "violation"},
		{"kv", "a cas k [5,6] 404; a get k - null", "consistent"},
		{"kv", "a put k 5 -; a cas k [5,6] 404", "violation"},
		{"kv", "a put k 5 412", "got 412"},
	})
}

func TestAnEmptyCellIsNoSuccessBesideOthers(t *testing.T) {
	h := nativeScript(t, "", `a acquire k - "OK"; b acquire k - -`)
	h.Format = "table"
	if got := outcome("mutex", h, ""); !strings.Contains(got, "add nil= to the mapping") {
		t.Errorf("got %s", got)
	}
}

func TestAPartIsReadLikeTheWhole(t *testing.T) {
	mutex, _ := models.Lookup("mutex")
	part := nativeScript(t, "", "b acquire k - null")
	alone, err := mutex.Bind(part, models.Options{})
	if err != nil || alone.Text(0) != "acquire" || alone.Provisional == "" {
		t.Fatalf("alone, null is a provisional grant; got %+v, %v", alone, err)
	}
	whole := nativeScript(t, "", "a acquire other - true; b acquire k - null")
	among, err := mutex.Bind(part, models.Options{Recording: whole})
	if err != nil || among.Text(0) != "try-acquire = false" || !among.Separable {
		t.Fatalf("beside true, null is a refusal; got %+v, %v", among, err)
	}
}

func TestDeleteAnswers(t *testing.T) {
	expectNative(t, "", [][3]string{
		{"kv", "a put k 5 -; a del k - 1; b del k - 0; b get k - null", "consistent"},
		{"kv", "a put k 5 -; a del k - 1; b del k - 1", "violation"},
		{"kv", "a put k 5 -; a del k - 0", "violation"},
		{"kv", "a put k 5 -; a del k - 1; b get k - 5", "violation"},
		{"kv", "p put k 5 ?; a del k - 1; a del k - 0", "consistent"},
		{"kv", "a put k 5 -; a del k - true; b del k - true; b get k - null", "consistent []"},
		{"kv", "a put k 5 -; a del k - true; b del k - false", "consistent"},
		{"kv", "a put k 5 -; a del k - true; b del k - true; b del other - false", "violation"},
		{"kv", "a put k 5 -; a del k - 204; b del k - 404", "consistent"},
		{"kv", "a put k 5 -; a del k - 204; b del k - 204; b del k - 404", "violation"},
		{"kv", `a put k 5 -; a del k - "NOT_FOUND"`, "violation"},
		{"kv", "a put k 5 -; a del k - 412", "got 412"},
		{"kv", "a put k 5 -; a del k - 2", "got 2"},
		{"kv", "a put k 0 -; a remove k - 0; a remove k - null", "get-and-delete"},
		{"kv", "a put k 5 -; a del k - 1; a del k - 1; a scan - - []", "violation"},
		{"set", "a sadd k 5 1; a sadd k 5 0; a sismember k 5 1; a srem k 5 1; a srem k 5 0", "consistent"},
		{"set", "a sadd k 5 1; a srem k 5 1; a srem k 5 1", "violation"},
		{"set", "a sadd k 5 1; a sadd k 1 1; a sadd k 1 1", "violation"},
		{"set", "a add k 1 1; a add k 1 1; a add k 0 0; a contains k 0 true", "consistent"},
		{"etcd", `a put - {"key":"k","value":"v"} -; a delete - {"key":"k"} 1; a delete - {"key":"k"} 0`, "consistent"},
		{"etcd", `a put - {"key":"k","value":"v"} -; a delete - {"key":"k"} false`, "violation"},
		{"namespace", `a create d "f" -; a unlink d "f" true; a unlink d "f" false`, "consistent"},
		{"namespace", `a create d "f" -; a unlink d "f" false`, "violation"},
		{"watch", `a put k 5 2; a delete j - false; w watch - 2 [[{"key":"k","revision":2,"value":5}]]`, "consistent"},
	})
	expectNative(t, `,"initial_unknown":true`, [][3]string{
		{"kv", "a del k - 1; a get k - null; a del k - 0", "consistent"},
		{"kv", "a del k - 0; a get k - 5", "violation"},
		{"kv", "a get k - null; a del k - 1", "violation"},
		{"kv", "a del k - 1; a del k - 1", "violation"},
	})
	expectNative(t, `,"initial":""`, [][3]string{
		{"kv", `a put k "" -; a del k - 1; a del k - 0`, "consistent"},
		{"kv", `a put k "v" -; a del k - 0`, "violation"},
	})
}

func TestListingsOfNames(t *testing.T) {
	const two = "a put d/a 1 -; a put d/b 2 -; "
	for _, f := range []string{"list", "scan"} {
		expectNative(t, "", [][3]string{
			{"kv", two + "a " + f + ` - - ["d/a","d/b"]`, "consistent"},
			{"kv", two + "a " + f + ` - {"limit":1} ["d/a"]`, "consistent"},
			{"kv", two + "a " + f + ` - - ["d/b"]`, "violation"},
			{"kv", two + "a " + f + ` - - ["d/a","d/b","d/c"]`, "violation"},
			{"kv", two + "a " + f + ` - - ["d/a","d/a","d/b"]`, "violation"},
			{"kv", two + "a delete d/a - -; a " + f + ` - {"prefix":"d/"} ["d/a","d/b"]`, "violation"},
			{"kv", two + "a " + f + ` - {"prefix":"d/"} ["a","b"]`, "without its prefix"},
			{"kv", two + "a " + f + ` - - ["d/"]`, "stands for several keys"},
			{"kv", two + "a " + f + ` - - ["d/a",["d/b",2]]`, "or a list of keys"},
			{"kv", two + "a " + f + ` - {"where":"value==1"} ["d/a"]`, "has a where"},
		})
	}
	expectNative(t, `,"initial_unknown":true`, [][3]string{
		{"kv", `a list - - ["old"]; a get old - 5`, "consistent"},
		{"kv", `a list - - ["old"]; a get old - null`, "violation"},
	})
}

func TestVersionsWithGaps(t *testing.T) {
	const gaps = "versioned-kv:gaps"
	expectNative(t, "", [][3]string{
		{"versioned-kv", "a put k [5,0] 17; a put k [6,17] 30", "violation"},
		{gaps, "a put k [5,0] 17; a put k [6,17] 30; a get k - [6,30]", "consistent"},
		{gaps, "a put k [5,0] 17; a put k [6,17] 17", "violation"},
		{gaps, "a put k [5,0] 17; a put k [6,17] 30; a put k [7,17] 31", "violation"},
		{gaps, "a put k [5,0] 17; a put k [6,17] false", "violation"},
		{gaps, "a put k [5,0] true; a get k - [5,17]; a put k [6,17] true; a put k [7,30] true", "consistent"},
		{gaps, "a put k [5,0] true; a get k - [5,17]; a get k - [5,18]", "violation"},
		{gaps, "a put k [5,0] 17; a put k [6,17] true; a get k - [6,17]", "violation"},
		{gaps, "a put k [5,0] true; a put k [6,17] false; a get k - [5,17]", "violation"},
		{gaps, "a put k [5,0] true; a get k - null", "violation"},
		{gaps, "p put k [5,0] ?; a get k - [5,17]", "consistent"},
		{gaps, `a put k [5,0] "maybe"; a get k - null`, "violation"},
	})
}

func TestBookmarkBeforeTheStart(t *testing.T) {
	const put = "a put k 5 2; "
	const bookmark = `w events - - {"type":"BOOKMARK","object":{"metadata":{"resourceVersion":"%d"}}}`
	expectNative(t, "", [][3]string{
		{"watch", put + `w watch - {"revision":20} -; w events - - {"bookmark":18}`, "violation"},
		{"watch", put + `w watch - {"revision":20} -; w events - - {"bookmark":19}`, "vacuous"},
		{"watch", put + `w watch - - -; w events - - {"bookmark":2}`, "vacuous"},
		{"watch", put + `w watch - {"resourceVersion":"20"} -; ` + fmt.Sprintf(bookmark, 19), "violation"},
		{"watch", put + `w watch - {"resourceVersion":"20"} -; ` + fmt.Sprintf(bookmark, 20), "vacuous"},
		{"watch", put + `w watch - {"resourceVersion":"0"} -; ` + fmt.Sprintf(bookmark, 2), "vacuous"},
	})
}

func TestOneRecordPerPoll(t *testing.T) {
	const sent = `p send t "a" 0; p send t "b" 1; p send t "c" 2; `
	for _, form := range []string{
		`c poll t - [%d,%q]`,
		`c poll t - ["%d",%q]`,
		`c poll t - {"offset":%d,"value":%q}`,
		`c poll - - {"partition":"t","offset":%d,"value":%q}`,
		`c poll - - {"t":[%d,%q]}`,
	} {
		first, second, third := fmt.Sprintf(form, 0, "a"), fmt.Sprintf(form, 1, "b"), fmt.Sprintf(form, 2, "c")
		expectNative(t, "", [][3]string{
			{"stream", sent + first + "; " + second + "; " + third, "consistent"},
			{"stream", sent + first + "; " + third, "violation"},
			{"stream", sent + first + "; " + first, "violation"},
		})
	}
}

func TestTwoValuesAreNotARecord(t *testing.T) {
	expectNative(t, "", [][3]string{
		{"stream", "p send t 1 0; p send t 2 1; c poll t - [0,1]; c poll t - [1,2]", "consistent"},
		{"stream", "p send t 7 0; p send t 8 1; c poll t - [7,8]", "two values without offsets"},
	})
}

func TestAdviceForAnEmptyReadLeadsWithTheStrictReading(t *testing.T) {
	got := outcome("kv", nativeScript(t, "", "a put k 5 -; a get k - -"), "")
	strict, lenient := strings.Index(got, "record null"), strings.Index(got, "--nil-read unknown")
	if strict < 0 || lenient < strict || !strings.Contains(got, "cannot detect lost data") {
		t.Errorf("got %s", got)
	}
}
