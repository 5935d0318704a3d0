package pipeline_test

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"pinyon"
	"pinyon/internal/testkit/effort"
)

func savedAs(t *testing.T, name, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), name)
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	return path
}

// TestHintSpellings: the write of 5 committed later, but a read at the end returns 6.
func TestHintSpellings(t *testing.T) {
	effort.Slow(t)
	const (
		edn = `{:type :invoke :process 0 :f :write :value 5} {:type :invoke :process 1 :f :write :value 6}
			{:type :ok :process 0 :f :write :value 5 %s} {:type :ok :process 1 :f :write :value 6 %s}
			{:type :invoke :process 2 :f :read} {:type :ok :process 2 :f :read :value 6}`
		native = `{"pinyon":"history","version":1}
{"process":0,"f":"write","in":5,"invoke":1,"return":4,"outcome":"ok","hints":{%s}}
{"process":1,"f":"write","in":6,"invoke":2,"return":5,"outcome":"ok","hints":{%s}}
{"process":2,"f":"read","out":6,"invoke":6,"return":7,"outcome":"ok"}
`
		rows = `{"p":0,"f":"write","v":5,"a":1,"b":4,"m":%s}
{"p":1,"f":"write","v":6,"a":2,"b":5,"m":%s}
{"p":2,"f":"read","v":6,"a":6,"b":7}
`
		columns = "process=p,f=f,in=v,out=v,invoke=a,return=b,"
	)
	for _, c := range []struct {
		text, hint, mapping string
		read                bool
	}{
		{edn, ":commit-ts #", "", true}, {edn, ":commitTs #", "", true}, {edn, ":db/commit-ts #", "", true},
		{edn, ":meta {:commit-ts #}", "", true}, {edn, `:meta {:node "n1" :txn {:commit-ts #}}`, "", true}, {edn, ":commit {:ts #}", "", true},
		{edn, ":commit-ts # :meta {:commit-ts 1}", "", true}, {edn, ":commit_ts # :commit-ts 1", "", true},
		{edn, ":a {:commit-ts #} :b {:commit-ts 1}", "", false}, {edn, ":last-commit-ts #", "", false},
		{native, `"commit_ts":"#"`, "", true}, {native, `"COMMIT_TS":#`, "", true}, {native, `"CommitTS":#`, "", true}, {native, `"header":{"id":"a","commit_ts":#}`, "", true},
		{rows, "#", columns + "hint.commit-ts=m", true}, {rows, `{"id":"a","commitTs":#}`, columns + "hint.meta=m", true},
	} {
		for times, want := range map[[2]string]pinyon.Kind{{"22", "15"}: pinyon.Violation, {"15", "22"}: pinyon.Consistent} {
			path := savedAs(t, "h", fmt.Sprintf(c.text, strings.ReplaceAll(c.hint, "#", times[0]), strings.ReplaceAll(c.hint, "#", times[1])))
			o := pinyon.Options{Map: c.mapping, Oracles: []string{"commit-order"}}
			if !c.read {
				want = pinyon.Vacuous
			}
			if r, _ := checkFileAllowing(t.Context(), path, o); r.Kind != want {
				t.Errorf("%s: want %v, got\n%v", c.hint, want, r)
			} else if c.read {
				staysTheSame(t, r, path, allowing(o), allowing(pinyon.Options{Oracles: o.Oracles}))
			}
		}
	}
}

// A field may be declared by its exact path, which then wins over other spellings.
func TestHintByItsPath(t *testing.T) {
	oracle := savedAs(t, "o.yaml", "oracle: o\nversion: 1\nfields: {hlc.wall: int}\norder_by: hlc.wall\n")
	for times, want := range map[[2]int]pinyon.Kind{{22, 15}: pinyon.Violation, {15, 22}: pinyon.Consistent} {
		path := savedAs(t, "h", fmt.Sprintf(`{"pinyon":"history","version":1}
{"process":0,"f":"write","in":5,"invoke":1,"return":4,"outcome":"ok","hints":{"hlc_wall":%[2]d,"hlc":{"wall":%[1]d}}}
{"process":1,"f":"write","in":6,"invoke":2,"return":5,"outcome":"ok","hints":{"hlc_wall":%[1]d,"hlc":{"wall":%[2]d}}}
{"process":2,"f":"read","out":6,"invoke":6,"return":7,"outcome":"ok"}
`, times[0], times[1]))
		if r, err := checkFileAllowing(t.Context(), path, pinyon.Options{Oracles: []string{oracle}}); err != nil || r.Kind != want {
			t.Errorf("want %v, got %v\n%v", want, err, r)
		}
	}
}

// asyncCall is an operation on a register, by a client that does not wait for its answers.
type asyncCall struct {
	client, value, call, ret int
	f                        string
}

// asyncRun returns calls with distinct times. With lies, a read may return any value.
func asyncRun(random *rand.Rand, lies bool) (calls []asyncCall) {
	value := 0
	for i := range 7 {
		c := asyncCall{client: random.IntN(2), f: "read", call: 100*(10+2*i-random.IntN(4)) + i, ret: 100*(11+2*i+random.IntN(4)) + 10 + i}
		if i == 0 || random.IntN(2) == 0 {
			c.f, value = "write", i+1
		}
		if c.value = value; c.f == "read" && lies && random.IntN(2) == 0 {
			c.value = 1
		}
		calls = append(calls, c)
	}
	return calls
}

// asyncFile writes the calls: each by whole, or its two events by event, in the order of their times.
func asyncFile(head string, calls []asyncCall, whole func(id int, c asyncCall) string, event func(id int, c asyncCall, kind, value string, time int) string) string {
	type line struct {
		time int
		text string
	}
	var lines []line
	for id, c := range calls {
		if whole != nil {
			lines = append(lines, line{-id, whole(id, c)})
			continue
		}
		given := map[string]string{"write": fmt.Sprint(c.value)}[c.f]
		lines = append(lines, line{c.call, event(id, c, "invoke", given, c.call)}, line{c.ret, event(id, c, "ok", fmt.Sprint(c.value), c.ret)})
	}
	slices.SortFunc(lines, func(a, b line) int { return a.time - b.time })
	for _, l := range lines {
		head += l.text + "\n"
	}
	return head
}

// TestAsyncClients compares --async in each kind of format with a file in which every call
// has a process of its own. Events without ids may hide a violation, but never show a false one.
func TestAsyncClients(t *testing.T) {
	effort.Slow(t)
	const header = `{"pinyon":"history","version":1}` + "\n"
	native := func(process int, c asyncCall) string {
		side := map[string]string{"write": "in", "read": "out"}[c.f]
		return fmt.Sprintf(`{"process":%d,"f":%q,%q:%d,"invoke":%d,"return":%d,"outcome":"ok"}`, process, c.f, side, c.value, c.call, c.ret)
	}
	row := func(_ int, c asyncCall) string {
		return fmt.Sprintf("%d,%s,%d,%d,%d", c.client, c.f, c.value, c.call, c.ret)
	}
	eventRow := func(id int, c asyncCall, kind, value string, time int) string {
		return fmt.Sprintf("%d,%s,%s,%s,%d,%d", c.client, c.f, value, kind, time, id)
	}
	edn := func(field string) func(int, asyncCall, string, string, int) string {
		return func(id int, c asyncCall, kind, value string, _ int) string {
			return fmt.Sprintf("{:process %d :f :%s :value [:k %s] :type :%s %s %d}", c.client, c.f, cmp.Or(value, "nil"), kind, field, id)
		}
	}
	const events = "process=p,f=f,in=v,out=v,type=s,time=t"
	random, seen := rand.New(rand.NewPCG(1, 2)), map[pinyon.Kind]int{}
	for n := range 40 {
		calls := asyncRun(random, n%2 == 1)
		want, err := checkFileAllowing(t.Context(), "-", pinyon.Options{Model: "register", Stdin: strings.NewReader(asyncFile(header, calls, native, nil))})
		if seen[want.Kind]++; err != nil {
			t.Fatal(err)
		}
		for _, c := range []struct {
			text, mapping string
			exact         bool
		}{
			{asyncFile(header, calls, func(_ int, c asyncCall) string { return native(c.client, c) }, nil), "", true},
			{asyncFile("p,f,v,a,b\n", calls, row, nil), "process=p,f=f,in=v,out=v,invoke=a,return=b", true},
			{asyncFile("p,f,v,s,t,n\n", calls, nil, eventRow), events + ",hint.id=n", true},
			{asyncFile("p,f,v,s,t,n\n", calls, nil, eventRow), events, false},
			{asyncFile("", calls, nil, edn(":op-id")), "", true},
			{asyncFile("", calls, nil, edn(":unrelated")), "", false},
		} {
			o := pinyon.Options{Model: "register", Map: c.mapping, Stdin: strings.NewReader(c.text)}
			if strings.HasPrefix(c.text, "{:") {
				o.Keyed = "yes"
			}
			if _, err := checkFileAllowing(t.Context(), "-", o); err != nil && !strings.Contains(err.Error(), "--async") {
				t.Fatalf("the refusal does not name the flag: %v", err)
			}
			o.Async, o.Stdin = true, strings.NewReader(c.text)
			r, err := checkFileAllowing(t.Context(), "-", o)
			if err != nil || r.Kind != want.Kind && (c.exact || r.Kind == pinyon.Violation || !strings.Contains(r.String(), "may hide a violation")) {
				t.Fatalf("want %v, got\n%v\n%s", want.Kind, r, c.text)
			}
			if n < 6 {
				staysTheSame(t, r, savedAs(t, "h", c.text), o, pinyon.Options{})
			}
		}
	}
	if seen[pinyon.Consistent] < 5 || seen[pinyon.Violation] < 5 {
		t.Errorf("verdicts: %v", seen)
	}
}

// TestAsyncReadsOutOfOrder: the later read is answered first. Pairing in order would show a stale read.
func TestAsyncReadsOutOfOrder(t *testing.T) {
	const text = `[0 :invoke :write 1] [0 :ok :write 1] [7 :invoke :read nil] [0 :invoke :write 2] [0 :ok :write 2]
		[7 :invoke :read nil] [7 :ok :read 2] [7 :ok :read 1]`
	if r, _ := checkFileAllowing(t.Context(), "-", pinyon.Options{Async: true, Stdin: strings.NewReader(text)}); r.Kind != pinyon.Consistent {
		t.Error(r)
	}
}

func TestAsyncKeepsTheClient(t *testing.T) {
	const columns = "process=p,f=f,in=v,out=v,invoke=a,return=b"
	for _, c := range []struct {
		o    pinyon.Options
		text string
		says string
	}{
		{pinyon.Options{Map: columns, Level: "sequential"}, "p,f,v,a,b\n7,write,1,1,4\n7,write,2,2,5\n7,write,3,6,7\n7,write,4,8,9\n7,read,3,10,11\n", "is not sequential"},
		{pinyon.Options{Map: columns, Level: "sequential"}, "p,f,v,a,b\n7,write,1,1,4\n7,write,2,2,5\n7,read,1,6,7\n", "consistent"},
		{pinyon.Options{Map: columns, Model: "owner-mutex"}, "p,f,v,a,b\n7,acquire,,1,4\n7,release,,2,5\n8,acquire,,6,7\n", "consistent"},
		{pinyon.Options{Model: "owner-mutex"}, "[7 :invoke :acquire nil] [7 :invoke :release nil] [7 :ok :release nil] [7 :ok :acquire nil] [8 :invoke :acquire nil] [8 :ok :acquire nil]", "consistent"},
		{pinyon.Options{}, `{"pinyon":"history","version":1}
{"process":7,"f":"write","in":1,"invoke":1,"outcome":"info"}
{"process":7,"f":"write","in":2,"invoke":2,"return":3,"outcome":"ok"}
{"process":7,"f":"read","out":1,"invoke":4,"return":5,"outcome":"ok"}
`, "consistent"},
		{pinyon.Options{}, "[7 :invoke :write 1] [7 :invoke :write 2] [7 :fail :write 2] [7 :info :write 1] [7 :invoke :read nil] [7 :ok :read 2]", "is not linearizable"},
		{pinyon.Options{}, "[7 :invoke :write 1] [7 :invoke :write 2] [7 :info :write :timed-out]", "does not say which"},
		{pinyon.Options{Model: "counter"}, "[7 :invoke :add-and-get 1] [7 :invoke :add-and-get 3] [7 :ok :add-and-get 3] [7 :ok :add-and-get 4]", "does not say which"},
		{pinyon.Options{}, `{"event":{"Start":"CheckTail"},"client_id":1,"op_id":1}
{"event":{"Start":"CheckTail"},"client_id":1,"op_id":2}
{"event":{"Finish":{"CheckTailSuccess":{"tail":0}}},"client_id":1,"op_id":2}
{"event":{"Finish":{"CheckTailSuccess":{"tail":0}}},"client_id":1,"op_id":1}`, "consistent"},
	} {
		c.o.Async, c.o.Stdin = true, strings.NewReader(c.text)
		if r, _ := checkFileAllowing(t.Context(), "-", c.o); !strings.Contains(r.String(), c.says) {
			t.Errorf("%s\nwant %q, got\n%v", c.text, c.says, r)
		}
	}
}
