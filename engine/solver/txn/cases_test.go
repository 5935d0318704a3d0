package txn_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"pinyon"
	"pinyon/engine/spec"
)

// edn writes calls that follow each other as Jepsen does. Each is "CALL > ANSWER" or
// "CALL > :info", and may start with the name of its operation.
func edn(calls string) (text string) {
	for i, call := range strings.Split(calls, "; ") {
		f, kind := ":txn", ":ok"
		if call[0] == ':' {
			f, call, _ = strings.Cut(call, " ")
		}
		in, out, answered := strings.Cut(call, " > ")
		if !answered {
			out = in
		} else if out[0] == ':' {
			kind, out = out, in
		}
		text += fmt.Sprintf("{:process %d :type :invoke :f %s :value %s}\n{:process %d :type %s :f %s :value %s}\n", i, f, in, i, kind, f, out)
	}
	return text
}

func TestCases(t *testing.T) {
	const (
		locks    = "op:txn=list-append,op:acquire|release=mutex"
		skew     = "[[:r :x []] [:append :y 1]]; [[:r :y []] [:append :x 1]]"
		circular = "[[:r :x [1]] [:append :y 1]]; [[:r :y [1]] [:append :x 1]]"
		twice    = "[[:append :z 1]]; [[:append :z 1]]; [[:r :z [1]]]; "
	)
	for _, c := range []struct{ name, model, level, calls, want string }{
		{"a write dropped", "rw-register", "", "[[:w 4 1] [:r 5 nil]] > [[:r 5 nil]]", `the answer lacks \[:w 4 1\]`},
		{"all writes dropped", "list-append", "", "[[:append 4 1]] > []", "the answer lacks"},
		{"one of two equal additions dropped", "txn-counter", "", "[[:add 4 1] [:add 4 1]] > [[:add 4 1]]", "the answer lacks"},
		{"a write altered", "txn-set", "", "[[:add 4 1]] > [[:add 4 2]]", "the answer lacks"},
		{"a write turned into a read", "long-fork", "", "[[:w 4 1]] > [[:r 4 1]]", "the answer lacks"},
		{"a write invented", "rw-register", "", "[[:r 4 nil]] > [[:r 4 nil] [:w 4 1]]", "only the writes of the call"},
		{"steps reordered", "rw-register", "", "[[:w 4 1] [:r 5 nil]] > [[:r 5 nil] [:w 4 1]]; [[:r 4 nil]] > [[:r 4 1]]", "^consistent"},
		{"a fork beside a key with two values", "long-fork", "", "[[:r 1 1] [:r 2 nil]]; [[:r 1 2] [:r 2 nil]]; [[:r 3 1] [:r 4 nil]]; [[:r 3 nil] [:r 4 1]]", "^violation"},
		{"a write cycle beside an aborted attempt", "list-append", "read-uncommitted",
			"[[:append :x 1]] > :fail; [[:append :x 1] [:append :y 1]]; [[:append :x 2] [:append :y 2]]; [[:r :x [2 1]] [:r :y [1 2]]]", `^violation.*\(G0\)`},
		{"a lock beside write skew", locks, "snapshot-isolation", skew + "; :acquire nil", "^consistent"},
		{"the same with sessions", locks, "transactional-causal", skew + "; :acquire nil", "^consistent"},
		{"a lock that is held twice is a lost update", locks, "read-committed", skew + "; :acquire nil; :acquire nil", "^consistent"},
		{"the same where updates are kept", locks, "consistent-view", skew + "; :acquire nil; :acquire nil", "^violation"},
		{"a cycle beside it", locks, "read-committed", circular + "; :acquire nil; :acquire nil", `^violation.*\(G1c\)`},
		{"a register beside it", "op:acquire=mutex,op:read|write=register", "snapshot-isolation", ":acquire nil; :acquire nil; :write 1; :read nil > 2", "^violation.*nobody wrote"},
		{"a cycle beside a repeated element", "list-append", "read-committed", twice + circular, `^violation.*\(G1c\)`},
		{"the same in sets", "txn-set", "read-committed", strings.ReplaceAll(twice+circular, "append", "add"), `^violation.*\(G1c\)`},
		{"a timeout that was retried", "list-append", "snapshot-isolation", "[[:append :z 1]] > :info; [[:append :z 1]]; [[:r :z [1]]]; " + skew, "^consistent"},
		{"a lost update beside a counter that shrinks", "txn-counter", "snapshot-isolation",
			"[[:add :z -1]]; [[:r :x 0] [:add :x 1]]; [[:r :x 0] [:add :x 1]]", "^violation.*lost update"},
		{"an aborted addition", "txn-counter", "read-committed", "[[:add :x 1]]; [[:add :x 5]] > :fail; [[:r :x 6]]", "^violation.*recorded as failed"},
		{"a dirty read beside a timeout", "txn-counter", "read-uncommitted", "[[:add :x 5]] > :fail; [[:r :x 5]]; [[:add :x 9]] > :info", "^consistent"},
		{"a dirty read of two additions", "txn-counter", "read-uncommitted", "[[:add :x 5]] > :fail; [[:add :x 1]] > :fail; [[:r :x 6]]", "^consistent"},
		{"a value that was written again later", "rw-register", "", "[[:r :x nil] [:w :x 1]]; [[:r :x nil] [:w :x 2]]; [[:w :x nil]]", `^violation.*stale read \(G-single-realtime\)`},
	} {
		o := pinyon.Options{Model: c.model, Level: c.level, Stdin: strings.NewReader(edn(c.calls))}
		o.Allow = []string{"nothing-changed", "sessions-untested"} // the cases are that short
		r, err := pinyon.CheckFile(t.Context(), "-", o)
		got := fmt.Sprint(err)
		if err == nil {
			got = fmt.Sprint(r.Kind, ": ", r)
		}
		if !regexp.MustCompile("(?s)" + c.want).MatchString(got) {
			t.Errorf("%s: got %s\nwant %s", c.name, got, c.want)
		}
	}
}

func TestNativeAnswerMayReorder(t *testing.T) {
	const text = `{"pinyon":"history","version":1,"model":"list-append"}
{"process":0,"f":"txn","in":[["append","x",1],["r","y",null]],"invoke":0,"return":1,"outcome":"ok","out":[["r","y",[]],["append","x",1]]}
{"process":0,"f":"txn","in":[["r","x",null]],"invoke":2,"return":3,"outcome":"ok","out":[["r","x",[1]]]}
`
	for _, engine := range []string{"auto", "search"} {
		if r := check(t, text, pinyon.Options{Engine: engine}); r.Kind != spec.Consistent {
			t.Errorf("%s: %v", engine, r)
		}
	}
}

// A pending write has the hint of a read that returned before its call, so the hint cannot be true. That is a
// violation only if a later read shows that the write took effect.
func TestPendingHintsBindOnlyIfRead(t *testing.T) {
	for _, c := range []struct{ model, oracle, hints, write, pending, read, before, after string }{
		{"list-append", "commit-order", `"commit_ts":5`, `"f":"txn","in":[["append","x",1]]`, `"f":"txn","in":[["append","x",2]]`,
			`"f":"txn","in":[["r","x",null]]`, `[["r","x",[1]]]`, `[["r","x",[1,2]]]`},
		{"kv", "etcd", `"revision":5`, `"f":"put","key":"x","in":1`, `"f":"put","key":"x","in":2`, `"f":"get","key":"x"`, `1`, `2`},
		{"kv", "zookeeper", `"zxid":5`, `"f":"put","key":"x","in":1`, `"f":"put","key":"x","in":2`, `"f":"get","key":"x"`, `1`, `2`},
	} {
		for last, want := range map[string]spec.Kind{c.before: spec.Consistent, c.after: spec.Violation} {
			text := fmt.Sprintf(`{"pinyon":"history","version":1}
{"process":0,%[2]s,"invoke":0,"return":1,"outcome":"ok","hints":{%[1]s}}
{"process":1,%[3]s,"invoke":2,"return":3,"outcome":"ok","out":%[4]s,"hints":{%[1]s}}
{"process":1,%[5]s,"invoke":4,"outcome":"info","hints":{%[1]s}}
{"process":0,%[3]s,"invoke":6,"return":7,"outcome":"ok","out":%[6]s}
`, c.hints, c.write, c.read, c.before, c.pending, last)
			if r := check(t, text, pinyon.Options{Model: c.model, Oracles: []string{c.oracle}}); r.Kind != want {
				t.Errorf("%s, last read %s: %v", c.oracle, last, r)
			}
		}
	}
}
