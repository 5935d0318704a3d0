package etcdapi_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"pinyon"
)

// historyOf writes requests that were called one after the other. Each is "F INPUT OUTPUT", with info or fail as the
// output of one that did not succeed.
func historyOf(requests []string) string {
	var text strings.Builder
	text.WriteString(`{"pinyon":"history","version":1,"model":"etcd"}` + "\n")
	for i, request := range requests {
		parts := strings.Fields(request)
		end := fmt.Sprintf(`"out":%s,"return":%d,"outcome":"ok"`, parts[2], 10*i+5)
		switch parts[2] {
		case "info":
			end = `"outcome":"info"`
		case "fail":
			end = fmt.Sprintf(`"return":%d,"outcome":"fail"`, 10*i+5)
		}
		fmt.Fprintf(&text, `{"process":%d,"f":%q,"in":%s,"invoke":%d,%s}`+"\n", i, parts[0], parts[1], 10*i, end)
	}
	return text.String()
}

// check returns the verdict on a history, or else the error, and the report.
func check(t *testing.T, text string, o pinyon.Options) (verdict, report string) {
	o.Stdin = strings.NewReader(text)
	r, err := pinyon.CheckFile(t.Context(), "-", o)
	if err != nil {
		return "error: " + err.Error(), ""
	}
	return r.Kind.String(), r.String()
}

// isExpected compares the result of check with a verdict, or with a part of an error.
func isExpected(verdict, want string) bool {
	return verdict == want || strings.HasPrefix(verdict, "error: ") && strings.Contains(want, " ") &&
		strings.Contains(verdict, want)
}

func TestRequests(t *testing.T) {
	// After these, the store is at revision 4.
	const start = `put {"key":"/a","value":"1"} {"revision":2}; put {"key":"/b","value":"2"} {"revision":3}; ` +
		`put {"key":"c","value":"3"} {"revision":4}; `
	const all = `range {"key":"","from_key":true} `
	const thenPast = `txn {"then":[{"op":"put","key":"c","value":"4"},{"op":"range","key":"c","revision":`
	const ok, bad = "consistent", "violation"
	for _, c := range [][2]string{
		{`delete {"key":"/","end":"0"} {"deleted":2,"revision":5}; ` + all + `{"count":1}`, ok},
		{`delete {"key":"/","prefix":true} 2; ` + all + `{"kvs":[{"key":"c"}]}`, ok},
		{`delete {"start":"/b","range_end":"\u0000"} {"deleted":2}`, ok},
		{`delete {"key":"/a","start":"","end":"","range_end":null} 1`, ok},
		{`delete {"key":"/","prefix":true} 3`, bad},
		{`delete {"key":"/","prefix":true} {"revision":6}`, bad},
		{`delete {"key":"x","from_key":true} {"revision":5}`, bad},
		{`delete {"key":"/","prefix":true} info; ` + all + `{"count":1,"revision":5}`, ok},
		{`delete {"key":"/","prefix":true} info; ` + all + `{"count":2}`, bad},
		{`delete {"key":"/","prefix":true} 204`, "may not be the number of keys"},
		{`delete {"key":"x"} false; delete {"key":"/","prefix":true} true`, "may not be the number of keys"},
		{`delete {"key":"/","prefix":true,"end":"z"} 2`, "only one of end, prefix and from_key"},

		{`put {"key":"c","value":"4","prevKV":true} {"prev_kv":{"value":"3","mod_revision":4}}`, ok},
		{`put {"key":"c","value":"4","prev_kv":true} {"prev_kv":null}`, bad},
		{`put {"key":"c","value":"4"} {"prev_kv":null}`, ok},
		{`put {"key":"c","value":"4"} {"prev_kv":{"value":"2"}}`, bad},
		{`put {"key":"d","value":"4","prev_kv":true} {"prev_kv":{"key":"","value":""}}`, ok},
		{`delete {"key":"/","end":"0","prev_kv":true} {"prev_kvs":[{"value":"1"},{"value":"2"}]}`, ok},
		{`delete {"key":"/","end":"0","prev_kv":true} {"prev_kvs":[{"value":"1"}]}`, bad},
		{`put {"key":"c","ignore_value":true} {}; range {"key":"c"} {"kvs":[{"value":"3","version":2}]}`, ok},
		{`put {"key":"d","ignore_value":true} {"revision":5}`, bad},

		{thenPast + `4}]} {"results":[{},{"kvs":[{"value":"3"}]}]}`, ok},
		{thenPast + `4}]} {"results":[{},{"kvs":[{"value":"4"}]}]}`, bad},
		{thenPast + `3}]} {"results":[{},{"count":0}]}`, ok},
		{thenPast + `3}]} {"results":[{},{"count":1}]}`, bad},
		{thenPast + `5}]} {"revision":5}`, bad},
		{`compact 4 {}; ` + thenPast + `3}]} {"revision":5}`, bad},
		{`compact 4 {}; txn {"else":[{"op":"range","key":"c","revision":3}]} {"succeeded":true}`, ok},
		{`txn {"compare":[{"key":"/","prefix":true,"mod_revision":3,"op":"<"}]} {"succeeded":false}`, ok},
		{`txn {"compare":[{"key":"/","end":"0","mod_revision":4,"op":"<"}]} {"succeeded":false}`, bad},
		{`txn {"then":[{"op":"txn"}]} {}`, "no nested txn"},

		{`range {"key":"/","end":"z","limit":1,"sort_order":"DESCEND"} {"kvs":[{"key":"c"}],"more":true}`, ok},
		{`range {"key":"/","end":"z","limit":1} {"more":false}`, bad},
		{`range {"key":"/","end":"z","limit":1,"sort_order":1,"sort_target":"VERSION"} {"kvs":[{"key":"/b"}]}`, ok},
		{`range {"key":"/","end":"z","limit":1,"sort_order":1,"sort_target":"MOD"} {"kvs":[{"key":"/b"}]}`, bad},
		{`range {"key":"/","end":"z","min_mod_revision":4} {"kvs":[{"key":"c"}],"count":3}`, ok},
		{`range {"key":"/","end":"z","limit":1,"sort_target":"MOD"} {}`, "etcd sorts only some of the keys"},
		{`range {"key":"c","serializable":true} {}`, "does not support"},

		{`lease-grant {"ttl":5} info; lease-grant {"lease":0} fail; ` + all + `{"revision":4}`, ok},
		{`lease-grant {} info; put {"key":"c","value":"4","lease":7} {}`, bad},
		{`lease-grant {} {"revision":4}`, "want the ID of the lease"},
		{`lease-grant {"ttl":5} {"ID":"7"}; put {"key":"c","value":"4","lease":7} {}; ` +
			`range {"key":"c"} {"kvs":[{"lease":"7"}]}`, ok},
		{`lease-grant {"lease":7} {}; range {"key":"c"} {"kvs":[{"lease":7}]}`, bad},
		{`lease-grant {"lease":7,"ttl":5} {}; range {"key":"c"} {"count":0}`, bad},
		{`lease-grant {"lease":7,"ttl":5} {}; put {"key":"c","value":"4","lease":7} {}; range {"key":"c"} {"count":0}`,
			"this lease has a ttl"},
	} {
		text := historyOf(strings.Split(start+c[0], "; "))
		for _, engine := range []string{"", "search"} {
			o := pinyon.Options{Model: "etcd:partial", Engine: engine} // the answers have only the fields of interest
			if verdict, report := check(t, text, o); !isExpected(verdict, c[1]) {
				t.Errorf("%s, engine %q: got %s, want %s\n%s", c[0], engine, verdict, c[1], report)
			}
		}
	}
}

func TestMemberThatLagsMayAnswerADefragment(t *testing.T) {
	for revision, want := range map[int]string{2: "consistent", 4: "violation"} {
		text := historyOf([]string{
			`put {"key":"a","value":"1"} {"revision":2}`, `put {"key":"a","value":"2"} {"revision":3}`,
			fmt.Sprintf(`defragment {} {"revision":%d}`, revision), `range {"key":"a"} {"count":1,"revision":3}`,
		})
		text = regexp.MustCompile(`"out":(\{"revision":\d\})`).ReplaceAllString(text, `$0,"hints":$1`)
		for _, oracle := range []string{"none", "etcd"} {
			if verdict, report := check(t, text, pinyon.Options{Oracles: []string{oracle}}); verdict != want {
				t.Errorf("revision %d, oracle %s: got %s, want %s\n%s", revision, oracle, verdict, want, report)
			}
		}
	}
}

func TestRequestsInAReport(t *testing.T) {
	operation := func(at int, step, result string) string {
		return fmt.Sprintf(`{"ClientId":1,"Input":{"Type":"txn","Txn":{"OperationsOnSuccess":[%s]}},"Call":%d,`+
			`"Output":{"Txn":{"Results":[%s]},"Revision":%d},"Return":%d}`+"\n", step, 10*at, result, at, 10*at+5)
	}
	const put = `{"Type":"put-operation","Put":{"Key":"b","Value":{"Value":"1"}}}`
	const rest = `{"Type":"delete-operation","Delete":{"Key":"a","End":"c"}},` +
		`{"Type":"range-operation","Range":{"Start":"b","Revision":2}}`
	const grant = `{"ClientId":2,"Input":{"Type":"leaseGrant","LeaseGrant":{"LeaseID":0}},"Call":1,` +
		`"Output":{"Error":"context deadline exceeded"},"Return":2}` + "\n"
	for results, want := range map[string]string{
		`{"Deleted":1},{"Count":1,"KVs":[{"Key":"b","Value":{"Value":"1"},"ModRevision":2}]}`: "consistent",
		`{"Deleted":1},{"Count":0}`: "violation",
	} {
		text := grant + operation(2, put, "{}") + operation(3, rest, results)
		if verdict, report := check(t, text, pinyon.Options{}); verdict != want {
			t.Errorf("%s: got %s, want %s\n%s", results, verdict, want, report)
		}
	}
}
