package etcdapi_test

import (
	"strings"
	"testing"

	"pinyon"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/models"
)

// twoKeys leaves the store at revision 3, with the keys a and b. b has a lease.
const twoKeys = `put {"key":"a","value":"1"} {"revision":"2"}; lease-grant {} {"ID":"7","revision":"2"}; ` +
	`put {"key":"b","value":"2","lease":"7"} {"revision":"3"}; `

// These answers are wrong if they are etcd's JSON, and right if the client has recorded only some fields.
func TestOmittedFieldsThatDecideTheVerdict(t *testing.T) {
	const fullRange = `range {"key":"a"} {"kvs":[{"key":"a","value":"1","version":"1"}],"count":"1"}; `
	const ifA = `txn {"compare":[{"key":"a","version":1}],"then":[{"op":"range","key":"a"}]} `
	for _, c := range []struct{ requests, lacks string }{
		{`range {"key":"a"} {"revision":"3"}`, "count"},
		{`range {"key":"a"} {}`, "count"},
		{`range {"key":"a"} null`, "count"},
		{`range {"key":"a","count_only":true} {"revision":"3"}`, "count"},
		{`range {"key":"a","revision":2} {"revision":"3"}`, "count"},
		{`range {"key":"a","end":"z","min_mod_revision":3} {"count":"2"}`, "kvs"},
		{`range {"key":"a","end":"z","limit":1} {"kvs":[{"key":"a","value":"1"}],"count":"2"}`, "more"},
		{`range {"key":"a"} {"kvs":[{"key":"a","lease":0}]}`, "value"},
		{`range {"key":"b"} {"kvs":[{"key":"b","value":"2"}]}`, "lease"},
		{`put {"key":"a","value":"3","prev_kv":true} {"revision":"4"}`, "prev_kv"},
		{`put {"key":"a","value":"3","prev_kv":true} {"prev_kv":{"key":"a","lease":0}}`, "value"},
		{`delete {"key":"a"} {"revision":"4"}`, "deleted"},
		{`delete {"key":"a","prev_kv":true} {"deleted":"1","prev_kvs":[{"key":"a","lease":0}]}`, "value"},
		{ifA + `{"revision":"3"}`, "succeeded"},
		{ifA + `{"succeeded":true,"responses":[{"response_range":{}}]}`, "count"},
		// These fields cannot be empty, but the client records them in another answer.
		{fullRange + `range {"key":"a"} {"kvs":[{"key":"a","value":"1","version":"1"}]}`, ""},
		{fullRange + `range {"key":"a"} {"count":"1"}`, ""},
		{fullRange + `range {"key":"a"} {"kvs":[{"key":"a","value":"1"}],"count":"1"}`, ""},
		{ifA + `{"succeeded":true,"results":[{"count":1}]}; ` + ifA + `{"succeeded":true}`, "results"},
		{`delete {"key":"b","prev_kv":true} {"deleted":1,"prev_kvs":[{"value":"2","lease":7}]}; ` +
			`delete {"key":"a","prev_kv":true} {"deleted":1}`, "prev_kvs"},
	} {
		text := historyOf(strings.Split(twoKeys+c.requests, "; "))
		for model, want := range map[string]string{
			"etcd": "lacks " + c.lacks, "etcd:json": "violation", "etcd:partial": "consistent",
		} {
			if verdict, report := check(t, text, pinyon.Options{Model: model}); !isExpected(verdict, want) {
				t.Errorf("%s, model %s: got %s, want %s\n%s", c.requests, model, verdict, want, report)
			}
		}
	}
}

func TestOmittedFieldsThatDoNotMatter(t *testing.T) {
	for _, requests := range []string{
		// These fields are indeed empty.
		`range {"key":"c"} {"revision":"3"}; delete {"key":"c","prev_kv":true} {"revision":"3"}`,
		`put {"key":"c","value":"","prev_kv":true} {"revision":"4"}; range {"key":"c","limit":1} {"kvs":[{"key":"c"}]}`,
		`txn {"compare":[{"key":"a","version":5}],"else":[{"op":"range","key":"c"}]} {"responses":[{}]}`,
		`range {"key":"b","keys_only":true} {"kvs":[{"key":"b"}],"count":"1"}`,
		// These cannot be, and no answer has them.
		`range {"key":"a"} {"kvs":[{"value":"1"}]}`,
		`range {"key":"a"} {"count":"1"}`,
		`txn {"then":[{"op":"put","key":"c","value":"3"}]} {"revision":"4"}`,
	} {
		text := historyOf(strings.Split(twoKeys+requests, "; "))
		for _, model := range []string{"etcd", "etcd:json"} {
			o := pinyon.Options{Model: model, Require: []string{"complete"}}
			if verdict, report := check(t, text, o); verdict != "consistent" {
				t.Errorf("%s, model %s: got %s\n%s", requests, model, verdict, report)
			}
		}
	}
}

// Neither a mix of models nor a history whose beginning was discarded can be checked again with etcd:json.
func TestOmittedFieldsWithoutASecondCheck(t *testing.T) {
	h := load(t, historyOf(strings.Split(twoKeys+`range {"key":"a"} {"revision":"3"}`, "; ")))
	for name, isOpen := range map[string]bool{"etcd": true, "etcd:json": false, "etcd:partial": false} {
		model, _ := models.Lookup(name)
		alone, err := model.Bind(h, models.Options{})
		if err != nil || alone.Separable == isOpen {
			t.Errorf("%s: error %v, or --follow is wrong about whether it may discard operations", name, err)
		}
		mixed, err := models.Mixed(models.Rule{Pattern: "*", Model: model}).Bind(h, models.Options{})
		if err != nil {
			t.Fatal(err)
		}
		warnings := strings.Join(spec.Remarks(mixed.Warnings).Texts(), "\n")
		if strings.Contains(warnings, "use the model etcd:json") != isOpen {
			t.Errorf("%s among several models has the warnings %q", name, warnings)
		}
	}
}

func TestRangesBeforeTheStart(t *testing.T) {
	const put = `put {"key":"a","value":"1"} {"revision":11}; `
	for request, want := range map[string]string{
		`range {"key":"a","revision":5} {"kvs":[{"value":"1","mod_revision":11}]}`:   "violation",
		`range {"key":"a","revision":5} {"kvs":[{"value":"1","create_revision":6}]}`: "violation",
		`range {"key":"a","revision":5} {"kvs":[{"value":"0","mod_revision":5}]}`:    "vacuous",
		`range {"key":"a","revision":9} {"count":0}`:                                 "vacuous",
		`txn {"then":[{"op":"range","key":"a","revision":5}]} {"results":[{}]}`:      "vacuous",
		`range {"key":"a","revision":10} {"count":0}`:                                "consistent",
	} {
		text := historyOf(strings.Split(put+request, "; "))
		for _, model := range []string{"etcd", "etcd:json"} {
			verdict, report := check(t, text, pinyon.Options{Model: model, Init: history.Int(10)})
			if verdict != want || strings.Contains(report, "before the initial one, 10") != (want == "vacuous") {
				t.Errorf("%s, model %s: got %s, want %s\n%s", request, model, verdict, want, report)
			}
		}
	}
}
