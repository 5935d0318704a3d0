package pipeline_test

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"pinyon"
	"pinyon/engine/spec"
	"pinyon/engine/verify"
	"pinyon/internal/testkit/effort"
)

// The calls in this file are written "NAME INPUT RESULT EXTRA", and separated by semicolons. A dash is null, and the
// result ? is a timeout. EXTRA is the JSON value of the field x, and any further word is that of y.
const (
	twoTenants = `write 4 - "oak"; write 9 - "elm"; read - 4 "oak"; read - 9 "elm"`
	fieldsMap  = "process=client,f=op,in=in,out=out,invoke=start,return=end,unit=ms"
)

// eachCall formats the calls of a script, which follow each other without overlap.
func eachCall(script string, format func(n int, f, in, out string, extra []string) string) string {
	var text strings.Builder
	for n, call := range strings.Split(script, "; ") {
		words := strings.Fields(call)
		text.WriteString(format(n, words[0], words[1], words[2], words[3:]))
	}
	return text.String()
}

func jepsenWithFields(script string) string {
	return eachCall(script, func(n int, f, in, out string, extra []string) string {
		more := ""
		for i, value := range extra {
			more += fmt.Sprintf(`,"%c":%s`, 'x'+i, value)
		}
		called := strings.Replace(in, "-", "null", 1)
		outcome, returned := "ok", out
		if out == "?" {
			outcome = "info"
		}
		if out == "-" || out == "?" {
			returned = called
		}
		const line = `{"process":%d,"type":%q,"f":%q,"value":%s,"time":%d%s}` + "\n"
		return fmt.Sprintf(line+line, n, "invoke", f, called, 10*n, more, n, outcome, f, returned, 10*n+5, more)
	})
}

// tableWithFields has the fields as columns. All its rows have the same key, which a mapping may use.
func tableWithFields(script string) string {
	return "client;op;key;in;out;start;end;x;y\n" + eachCall(script, func(n int, f, in, out string, extra []string) string {
		end := fmt.Sprint(10*n + 5)
		if out == "?" {
			out, end = "", ""
		}
		if out == "-" && f == "read" {
			out = "null"
		}
		cells := append([]string{fmt.Sprint(n), f, "k", in, out, fmt.Sprint(10 * n), end}, append(extra, "")[:2]...)
		return strings.NewReplacer(";-", ";", `"`, "").Replace(strings.Join(cells, ";")) + "\n"
	})
}

var offeredFlag = regexp.MustCompile(`there is (no|a) violation: (?:--keyed (\S+) ?)?(?:--map '?([^'\n]+))?`)

// offers checks a log, and returns the text of the answer. If that is a question about fields, it also tests that each
// flag in it gives the verdict that it promises.
func offers(t *testing.T, log string, o pinyon.Options) string {
	t.Helper()
	path := savedAs(t, "log", log)
	r, err := checkFileAllowing(t.Context(), path, o)
	if err == nil {
		return r.String()
	}
	if !errors.Is(err, pinyon.ErrMalformed) {
		t.Errorf("the error is no question: %v", err)
	}
	for _, offer := range offeredFlag.FindAllStringSubmatch(err.Error(), -1) {
		answered := o
		answered.Keyed = cmp.Or(offer[2], o.Keyed)
		answered.Map = cmp.Or(offer[3], o.Map)
		next, err := checkFileAllowing(t.Context(), path, answered)
		if err != nil || (next.Kind == spec.Violation) != (offer[1] == "a") {
			t.Errorf("%s: got %s", offer[0], next)
		}
	}
	return err.Error()
}

func TestAnUnusedFieldThatMayBeAKeyLeavesNoVerdict(t *testing.T) {
	const (
		passes    = "If x names the object, there is no violation"
		bothFail  = "which operations conflict depends on what the field x means"
		violation = "not linearizable"
	)
	for _, c := range []struct{ name, model, script, want string }{
		{"tenants", "register", twoTenants, passes},
		{"numbered tenants", "register", `write 4 - 1; write 9 - 2; read - 4 1; read - 9 2`, passes},
		{"an empty tenant", "register", `write 4 - "a"; read - 4 "a"; read - - "b"`, passes},
		{"a timeout", "register", `write 4 ? "a"; read - 4 "a"; write 9 - "b"; read - 4 "a"`, passes},
		{"queues", "queue", `enqueue 1 - "a"; enqueue 2 - "b"; dequeue - 2 "b"; dequeue - 1 "a"`, passes},
		{"locks", "mutex", `acquire - - "a"; acquire - - "b"; release - - "a"`, passes},
		{"a sum that was added elsewhere", "counter", `add 2 - "a"; add 5 - "b"; add 3 - "a"; read - 5 "a"`, passes},
		{"two candidates", "register", `write 4 - "a" 7; write 9 - "b" 8; read - 4 "a" 7`, "If y names the object"},
		{"a key and noise", "register", `write 4 - 1 "a"; write 9 - 1 "b"; read - 4 2 "a"`, "what the field y means"},
		{
			"two parts", "register",
			`write 1 - "a" "c"; write 2 - "a" "d"; write 3 - "b" "c"; read - 1 "a" "c"`,
			"If x and y together name the object, there is no violation",
		},
		{"both fail", "register", twoTenants + `; write 5 - "elm"; read - 9 "elm"`, bothFail},
		{
			"both fail, with repeated values", "register",
			`write 1 - "a"; write 1 - "b"; write 2 - "a"; read - 1 "b"; write 2 - "b"; write 1 - "a"; read - 2 "b"; read - 2 "a"`,
			bothFail,
		},

		{"a read of another zone's value", "register", `write 4 - "e"; write 9 - "e"; read - 9 "e"; read - 4 "w"`, violation},
		{
			"one crossing read among others", "register",
			`write 4 - "e"; read - 4 "e"; write 9 - "e"; read - 9 "e"; read - 4 "w"`, violation,
		},
		{"a constant", "register", `write 4 - "e"; write 9 - "e"; read - 4 "e"`, violation},
		{"ids", "register", `write 4 - 71; read - - 72`, violation},
		{"a method", "register", `write 4 - "PUT"; write 9 - "PUT"; read - - "GET"`, violation},
		{"a status", "register", `write 4 - 200; read - 4 200; read - - 404`, violation},
		{"the node of a counter", "counter", `add 1 - "a"; add 1 - "b"; read - 2 "a"; read - 7 "b"`, violation},
	} {
		t.Run(c.name, func(t *testing.T) {
			o := pinyon.Options{Model: c.model, NilRead: "absent", Format: "elle-json"}
			if got := offers(t, jepsenWithFields(c.script), o); !strings.Contains(got, c.want) {
				t.Errorf("events: want %q, got %s", c.want, got)
			}
			o.Format = ""
			for _, o.Map = range []string{fieldsMap, fieldsMap + ",unused=*"} {
				if got := offers(t, tableWithFields(c.script), o); !strings.Contains(got, c.want) {
					t.Errorf("--map %s: want %q, got %s", o.Map, c.want, got)
				}
			}
		})
	}
}

func TestWhereAnUnusedKeyMayBe(t *testing.T) {
	const (
		eventMap = "process=process,f=f,in=value,out=value,type=type,time=time"
		shelves  = `write {"shelf":"n","count":5} -; write {"shelf":"s","count":6} -; `
		stale    = "stale read"
	)
	named := jepsenWithFields(shelves + `read {"shelf":"n"} {"shelf":"n","count":5}`)
	repeated := jepsenWithFields(shelves + `read {"shelf":"n","count":5} {"shelf":"n","count":5}`)
	nested := jepsenWithFields(`write 4 - {"t":"a"}; write 9 - {"t":"b"}; read - 4 {"t":"a"}`)
	versions := `write 4 - 5; write 9 - 6; read - 4 5`
	inCompletions := regexp.MustCompile(`(invoke.*),"x":\d`).ReplaceAllString(jepsenWithFields(versions), "$1")
	renamed := func(script, name string) string {
		return strings.ReplaceAll(jepsenWithFields(script), `"x":`, `"`+name+`":`)
	}
	const statements = "txn,client,op,table,row,value,start,end\n" +
		"1,a,begin,,,,1,2\n1,a,write,users,7,4,3,4\n1,a,commit,,,,5,6\n" +
		"2,a,begin,,,,7,8\n2,a,write,orders,7,9,9,10\n2,a,commit,,,,11,12\n" +
		"3,a,begin,,,,13,14\n3,a,read,users,7,4,15,16\n3,a,commit,,,,17,18\n"
	for _, c := range []struct {
		name, log string
		options   pinyon.Options
		want      string
	}{
		{"inside the value", named, pinyon.Options{}, "no violation: --keyed field:value.shelf"},
		{"inside a cell", named, pinyon.Options{Map: eventMap}, ",key=value.shelf"},
		{"a call that repeats its result", repeated, pinyon.Options{}, stale},
		{"a cell that repeats the result", repeated, pinyon.Options{Map: eventMap}, stale},
		{"a nested field", nested, pinyon.Options{}, "no violation: --keyed field:x.t"},
		{
			"a list of names", jepsenWithFields(`write 4 - ["t","a"]; write 9 - ["t","b"]; read - 4 ["t","a"]`),
			pinyon.Options{}, "no violation: --keyed field:x",
		},
		{"a nested column", nested, pinyon.Options{Map: eventMap}, ",key=x.t"},
		{"inside an unused field", nested, pinyon.Options{Map: "unused=x"}, stale},
		{
			"rows on one line", "[" + strings.ReplaceAll(strings.TrimSpace(nested), "\n", ",") + "]",
			pinyon.Options{Map: eventMap}, ",key=x.t",
		},
		{
			"beside pairs", jepsenWithFields(`write [1,4] - "a"; write [1,9] - "b"; read [1,null] [1,4] "a"`),
			pinyon.Options{}, "no violation: --keyed yes+field:x",
		},
		{"beside a key", tableWithFields(twoTenants), pinyon.Options{Map: fieldsMap + ",key=key"}, "key=key,key=x"},
		{
			"beside the key of one operation", tableWithFields(twoTenants), pinyon.Options{Map: fieldsMap + ",key=key,key.read=key"},
			"no violation: --map " + fieldsMap + ",key=key,key.read=key+x,key=x",
		},
		{"a version beside a key", tableWithFields(versions), pinyon.Options{Map: fieldsMap + ",key=key"}, stale},
		{
			"rising numbers in calls beside a key", strings.ReplaceAll(jepsenWithFields(versions), `"x":`, `"k":"a","x":`),
			pinyon.Options{Map: eventMap + ",key=k"}, "key=k,key=x",
		},
		{"a field of completions", inCompletions, pinyon.Options{}, stale},
		{"a node", renamed(twoTenants, "node"), pinyon.Options{}, stale},
		{"an oracle's hint", renamed(versions, "revision"), pinyon.Options{Oracles: []string{"etcd"}}, "not linearizable"},
		{"the field key, once each", renamed(`write 4 - 1; read - - 2`, "key"), pinyon.Options{NilRead: "absent"}, "--keyed field"},
		{"the field key in a pass", renamed(`write 4 - 1; read - 4 2`, "key"), pinyon.Options{}, "a violation: --keyed field"},
		{
			"transactions", jepsenWithFields(`txn [["w",7,4]] - "a"; txn [["w",7,9]] - "b"; txn [["r",7,null]] [["r",7,4]] "a"`),
			pinyon.Options{Model: "rw-register"}, "no violation: --keyed field:x",
		},
		{
			"statements", statements,
			pinyon.Options{Model: "rw-register", Map: "txn=txn,process=client,f=op,key=row,in=value,out=value,invoke=start,return=end"},
			",key=table",
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			c.options.Model = cmp.Or(c.options.Model, "register")
			if got := offers(t, c.log, c.options); !strings.Contains(got, c.want) {
				t.Errorf("want %q, got %s", c.want, got)
			}
		})
	}
}

func TestAPipeGetsTheQuestionAboutAnUnusedColumn(t *testing.T) {
	o := pinyon.Options{Model: "register", Map: fieldsMap, Stdin: strings.NewReader(tableWithFields(twoTenants))}
	if r, _ := checkFileAllowing(t.Context(), "-", o); !strings.Contains(r.String(), "what the field x means") {
		t.Errorf("got %s", r)
	}
}

func TestAnUndecidedCheckOfAFieldLeavesTheVerdictUnknown(t *testing.T) {
	// As one object, the first three calls fail at once. Under x, the oak's many timeouts need a search.
	script := twoTenants + strings.Repeat(`; cas [4,1] ? "oak"; cas [1,2] ? "oak"; cas [2,4] ? "oak"`, 8) +
		strings.Repeat(`; read - 2 "oak"; read - 1 "oak"`, 6)
	o := pinyon.Options{Model: "cas-register", Format: "elle-json", MaxStates: 20, Engine: "wing-gong"}
	r, _ := checkFileAllowing(t.Context(), savedAs(t, "log", jepsenWithFields(script)), o)
	const want = "If x names the object, pass --keyed field:x. If not, pass --map unused=x"
	if got := strings.Join(strings.Fields(r.String()), " "); r.Kind != spec.Unknown || !strings.Contains(got, want) {
		t.Errorf("got %s", r)
	}
}

func TestProofsAndCounterexamplesKeepTheAnswerAboutAField(t *testing.T) {
	path := savedAs(t, "log", jepsenWithFields(twoTenants))
	r, err := pinyon.CheckFile(t.Context(), path, pinyon.Options{Model: "register", Keyed: "field:x"})
	if err != nil {
		t.Fatal(err)
	}
	proof, err := r.Proof()
	if err != nil {
		t.Fatal(err)
	}
	proofText, _ := json.Marshal(proof)
	proofPath := savedAs(t, "proof.json", string(proofText))
	if v, _, err := pinyon.VerifyFile(t.Context(), path, proofPath, pinyon.Options{}); err != nil || v.Answer != verify.Accepted {
		t.Errorf("the proof: got %v, %v", v, err)
	}

	if r, err = pinyon.CheckFile(t.Context(), path, pinyon.Options{Model: "register", Map: "unused=x"}); err != nil {
		t.Fatal(err)
	}
	small := filepath.Join(t.TempDir(), "small.jsonl")
	if _, err := r.WriteCounterexample(t.Context(), small); err != nil {
		t.Fatal(err)
	}
	if r, _ = pinyon.CheckFile(t.Context(), small, pinyon.Options{}); r.Kind != spec.Violation {
		text, _ := os.ReadFile(small)
		t.Errorf("the counterexample: got %s for\n%s", r, text)
	}
}

// The results of a long history are first sampled, which would miss the one read that shows that the field is no key.
func TestARareFlagDoesNotHideAViolationInALongHistory(t *testing.T) {
	effort.Slow(t)
	var calls []string
	for n := range 40_000 {
		calls = append(calls, fmt.Sprintf("write %d - 0; read - %[1]d 0", n))
	}
	calls = append(calls, "read - 39999 1; write 50000 - 1; write 50001 - 0; read - 7 0")
	got := offers(t, tableWithFields(strings.Join(calls, "; ")), pinyon.Options{Model: "register", Map: fieldsMap})
	if !strings.Contains(got, "stale read") {
		t.Errorf("got %s", got)
	}
}

// A store with one object, or with one for each tenant, gets few different values. Its log also has a random node.
func TestNoiseDoesNotHideAViolationAmongRepeatedValues(t *testing.T) {
	for seed := range uint64(10) {
		random := rand.New(rand.NewPCG(seed, 0))
		tenants := 1 + int(seed%2)*2
		values := make([]int, tenants)
		var calls []string
		for range 200 {
			tenant := random.IntN(tenants)
			extra := fmt.Sprintf(`"n%d" "t%d"`, random.IntN(3), tenant)
			if values[tenant] == 0 || random.IntN(2) == 0 {
				values[tenant] = 1 + random.IntN(4)
				calls = append(calls, fmt.Sprintf("write %d - %s", values[tenant], extra))
			} else {
				calls = append(calls, fmt.Sprintf("read - %d %s", values[tenant], extra))
			}
		}
		calls = append(calls, fmt.Sprintf(`read - %d "n0" "t0"`, 1+values[0]%4))
		want := map[int]string{1: "not linearizable", 3: "depends on what the field y means"}[tenants]
		got := offers(t, tableWithFields(strings.Join(calls, "; ")), pinyon.Options{Model: "register", Map: fieldsMap})
		if !strings.Contains(got, want) {
			t.Errorf("seed %d: want %q, got %s", seed, want, got)
		}
	}
}

func TestAProofIsVerifiedWhateverUnitTheNameOfAColumnSays(t *testing.T) {
	const mapping = "process=client,f=op,in=value,out=value,invoke=start,took=latency_ms"
	path := savedAs(t, "log", "client,op,value,start,latency_ms\na,write,1,0,1\nb,read,1,7,3\n")
	r, err := pinyon.CheckFile(t.Context(), path, pinyon.Options{Model: "register", Map: mapping + ",unit.took=ns"})
	if err != nil {
		t.Fatal(err)
	}
	proof, err := r.Proof()
	if err != nil {
		t.Fatal(err)
	}
	proofText, _ := json.Marshal(proof)
	proofPath := savedAs(t, "proof.json", string(proofText))
	if v, _, err := pinyon.VerifyFile(t.Context(), path, proofPath, pinyon.Options{Map: mapping}); err != nil || v.Answer != verify.Accepted {
		t.Errorf("got %v, %v", v, err)
	}
}

func TestRowsThatNameTheirOwnKeysGetNoFlagForAColumn(t *testing.T) {
	const sql = "client,sql,result,start,end,db\na,UPDATE t SET v = 1 WHERE id = 1,1,0,1,p\n" +
		"b,UPDATE t SET v = 2 WHERE id = 1,1,2,3,q\na,SELECT v FROM t WHERE id = 1,1,4,5,p\n"
	const transactions = `{"client":1,"ops":[["w",7,4]],"result":[["w",7,4]],"start":0,"end":1,"db":"p"}
{"client":2,"ops":[["w",7,9]],"result":[["w",7,9]],"start":2,"end":3,"db":"q"}
{"client":1,"ops":[["r",7,null]],"result":[["r",7,4]],"start":4,"end":5,"db":"p"}
`
	for log, input := range map[string]string{sql: "statement=sql,autocommit=on", transactions: "in=ops"} {
		got := offers(t, log, pinyon.Options{Model: "rw-register", Map: "process=client,out=result,invoke=start,return=end," + input})
		if !strings.Contains(got, "If objects differ in db, check the rows of each value separately") {
			t.Errorf("with %s, got %s", input, got)
		}
	}
}
