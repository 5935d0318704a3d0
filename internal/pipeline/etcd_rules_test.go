package pipeline_test

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"pinyon"
)

// etcdHistory writes requests that ran one after the other. Each is "F INPUT OUTPUT", with info or fail as the output
// of one that did not succeed.
func etcdHistory(header string, requests ...string) string {
	text := `{"pinyon":"history","version":1,"model":"etcd"` + header + "}\n"
	for i, request := range requests {
		parts := strings.Fields(request)
		end := fmt.Sprintf(`"out":%s,"return":%d,"outcome":"ok"`, parts[2], 10*i+5)
		if parts[2] == "info" || parts[2] == "fail" {
			end = fmt.Sprintf(`"outcome":%q`, parts[2])
		}
		if parts[2] == "fail" {
			end += fmt.Sprintf(`,"return":%d`, 10*i+5)
		}
		text += fmt.Sprintf(`{"process":%d,"f":%q,"in":%s,"invoke":%d,%s}`+"\n", i, parts[0], parts[1], 10*i, end)
	}
	return text
}

// checkEtcd checks an etcdHistory. The result is the verdict, with "+warning" if it has one, or else the error.
func checkEtcd(t *testing.T, header string, requests ...string) string {
	text := etcdHistory(header, requests...)
	r, err := checkFileAllowing(t.Context(), "-", pinyon.Options{Stdin: strings.NewReader(text)})
	switch {
	case err != nil:
		return err.Error()
	case strings.Contains(r.String(), "were not checked"):
		return r.Kind.String() + "+warning"
	}
	return r.Kind.String()
}

func TestEtcdCompactionsOnlyAdvance(t *testing.T) {
	const puts = `put {"key":"k","value":"1"} {"revision":2}; put {"key":"k","value":"2"} {"revision":3}; `
	for requests, want := range map[string]string{
		`compact 2 {"revision":3}; compact 3 {"revision":3}`: "consistent",
		`compact 3 {"revision":3}; compact 2 {"revision":3}`: "violation",
		`compact 3 {}; compact 3 {}`:                         "violation",
		`compact 4 {}`:                                       "violation",
		`compact 3 {}; compact {} {}`:                        "consistent",
		`compact 3 info; compact 3 {}`:                       "consistent",
		`compact 3 info; compact 3 fail; compact 2 {}`:       "consistent",
		`compact 3 {}; range {"key":"k","revision":2} {}`:    "violation",
		`compact 2 {}; range {"key":"k","revision":2} {}`:    "consistent",
		`compact 3 info; range {"key":"k","revision":2} {}`:  "consistent",
		`compact 3 {}; range {"key":"k","revision":0} {}`:    "consistent",
	} {
		if got := checkEtcd(t, "", strings.Split(puts+requests, "; ")...); got != want {
			t.Errorf("%s: got %s, want %s", requests, got, want)
		}
	}
}

func TestEtcdCompactionsThatOverlap(t *testing.T) {
	for _, c := range []struct{ second, says string }{
		{second: "2", says: "consistent"},
		{second: "3", says: "compacted revision used"},
	} {
		text := etcdHistory("", `put {"key":"k","value":"1"} {}`, `put {"key":"k","value":"2"} {}`,
			`compact 3 {}`, `compact `+c.second+` {}`)
		text = strings.Replace(text, `"invoke":30`, `"invoke":22`, 1)
		r, err := checkFileAllowing(t.Context(), "-", pinyon.Options{Stdin: strings.NewReader(text)})
		if err != nil || !strings.Contains(r.String(), c.says) || strings.Contains(r.String(), "lost update") {
			t.Errorf("compactions at 3 and %s: got %v, error %v; want %s", c.second, r, err, c.says)
		}
	}
}

func TestEtcdCompactionsOfSeparateStores(t *testing.T) {
	text := etcdHistory("", `compact 1 {"revision":1}`, `compact 1 {"revision":1}`)
	text = strings.Replace(text, `"process":0`, `"key":"a","process":0`, 1)
	text = strings.Replace(text, `"process":1`, `"key":"b","process":1`, 1)
	r, err := checkFileAllowing(t.Context(), "-", pinyon.Options{Stdin: strings.NewReader(text)})
	if err != nil || r.Kind == pinyon.Violation {
		t.Errorf("got %v, error %v", r, err)
	}
}

func TestEtcdCompactionsAreNoWrites(t *testing.T) {
	oracle := filepath.Join(t.TempDir(), "unique.yaml")
	const rules = "oracle: u\nversion: 1\nfields: {revision: int}\nscope: all\norder_by: revision\n" +
		"ties: write_before_read\nunique: revision\n"
	if err := os.WriteFile(oracle, []byte(rules), 0o644); err != nil {
		t.Fatal(err)
	}
	const compacted = `put {"key":"k","value":"1"} {"revision":2}; put {"key":"k","value":"2"} {"revision":3}; ` +
		`compact 2 {"revision":3}; compact 3 {"revision":3}; `
	const fresh = `range {"key":"k"} {"kvs":[{"value":"2"}],"revision":3}`
	const stale = `range {"key":"k"} {"kvs":[{"value":"1"}],"revision":2}`
	const staleAtRevision = `range {"key":"k","revision":2} {"kvs":[{"value":"1"}],"revision":2}`
	noOracle := []string{"none"}
	answeredRevision := regexp.MustCompile(`("revision":\d+\}),"return"`)
	for _, c := range []struct {
		last    string
		options pinyon.Options
	}{
		{fresh, pinyon.Options{Oracles: []string{oracle}}},
		{stale, pinyon.Options{MaxStaleness: "1", Oracles: []string{"etcd"}}},
		{stale, pinyon.Options{MaxStaleness: "1", Oracles: noOracle}},
		{stale, pinyon.Options{Level: "k-linearizability:k=2"}},
		{stale, pinyon.Options{Level: "prefix-staleness:k=2", Oracles: noOracle}},
		{stale, pinyon.Options{Level: "bounded-staleness:k=2", Oracles: noOracle}},
		{staleAtRevision, pinyon.Options{Level: "bounded-staleness:k=2", Oracles: noOracle}},
		{staleAtRevision, pinyon.Options{Level: "sequential"}},
	} {
		text := etcdHistory("", strings.Split(compacted+c.last, "; ")...)
		text = strings.Replace(text, `"process":1,`, `"process":0,`, 1) // sequential needs some session to test
		c.options.Stdin = strings.NewReader(answeredRevision.ReplaceAllString(text, `$1,"hints":{$1,"return"`))
		r, err := checkFileAllowing(t.Context(), "-", c.options)
		if err != nil || r.Kind != pinyon.Consistent || strings.Contains(r.String(), "warning") {
			t.Errorf("%s, level %q, oracles %v: got %v, error %v", c.last, c.options.Level, c.options.Oracles, r, err)
		}
	}
}

func TestEtcdFieldsAtTheirZeroValue(t *testing.T) {
	const put = `put {"key":"k","value":"1"} {"revision":2}; `
	for _, c := range []struct{ requests, want string }{
		{`put {"key":"k","value":"1","lease":0} {"revision":2}`, "consistent"},
		{`put {"key":"k","value":"1","lease":"0","prevKv":false,"ignore_lease":false} {"revision":2}`, "consistent"},
		{`txn {"then":[{"op":"put","key":"k","value":"1","lease":0}]} {"revision":2}`, "consistent"},
		{`put {"key":"k","value":"1","lease":7} {"revision":2}`, "violation"},
		{`put {"key":"k","value":"1","keys_only":true} {"revision":2}`, "does not support"},
		{`lease-grant {"lease":0} {"revision":1}`, "record the ID from its answer"},
		{`range {"key":"k","sort_order":"NONE","sort_target":0,"serializable":false} {"count":0}`, "consistent"},
		{`range {"key":"k","sort_target":"VALUE"} {"count":0}`, "does not support"},
		{put + `range {"key":"k"} {"count":0}`, "violation"},
		{put + `txn {"compare":[{"key":"k","op":"","mod_revision":2,"version":0}]} {"succeeded":true}`, "consistent"},
		{put + `txn {"compare":[{"key":"k","mod_revision":0,"version":0}]} {"succeeded":true}`, "violation"},
		{put + `txn {"compare":[{"key":"k","version":0,"value":""}]} {"succeeded":true}`, "compare[0] should be"},
		{put + `defragment {} {"revision":0}`, "consistent+warning"},
		{put + `range {"key":"k"} {"kvs":[{"value":"1","createRevision":"0"}]}`, "consistent+warning"},
		{put + `range {"key":"k"} {"kvs":[{"value":"2","version":0}]}`, "violation"},
		{`put {"key":"k","value":{"version":0}} {}; range {"key":"k"} {"kvs":[{"value":{"version":0}}]}`, "consistent"},
	} {
		got := checkEtcd(t, "", strings.Split(c.requests, "; ")...)
		if !strings.Contains(got, c.want) || c.want == "consistent" && got != c.want {
			t.Errorf("%s: got %s, want %s", c.requests, got, c.want)
		}
	}
	const atZero = `range {"key":"j"} {"revision":0}`
	if got := checkEtcd(t, `,"initial":0`, atZero, `put {"key":"k","value":"1"} {"revision":1}`); got != "consistent" {
		t.Errorf("a store that starts at revision 0: got %s", got)
	}
	if got := checkEtcd(t, `,"initial":0`, `put {"key":"k","value":"1"} {"revision":1}`, atZero); got != "violation" {
		t.Errorf("a store that goes back to revision 0: got %s", got)
	}
}
