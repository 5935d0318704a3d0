package httpadapter

import (
	"strings"
	"testing"

	"pinyon/harness/adapter"
	"pinyon/harness/internal/workload"
	"pinyon/kvstores/catalog"
)

func TestMistakesInTheFile(t *testing.T) {
	for _, c := range [][3]string{
		{"  cas:", "  cass:", `f.yaml:14:3: unknown key "cass" under http; did you mean cas?`},
		{"level:", "levle:", "f.yaml:2:1: a cluster file has no key levle"},
		{"json:", "jsno:", "f.yaml:11:5: put has no key jsno"},
		{"hints:", "hint:", "f.yaml:7:26: a response has no key hint"},
		{"  put:", "  delete:", "lacks the operation put"},
		{"level: linearizable", "workload: set", "the workload set has the operations"},
		{"level: linearizable", "workload: sets", "f.yaml:2:11: workload must be one of"},
		{"level: linearizable", "options: {a: b}", `no option "a"`},
		{"404:", "44:", "f.yaml:8:7: expected a status"},
		{"{out: null}", "absent", "f.yaml:8:12: expected one of the outcomes"},
		{"{out: null}", "[]", "empty list"},
		{"{out: null}", "redirect", "only a status from 300"},
		{"{out: null}", "[ok, fail]", "would never apply"},
		{"{out: null}", "{out: null, outcome: fail}", "has no out"},
		{"{out: null}", "{next: 1}", "this is the last request"},
		{"{out: null}", "{out: }", "out is empty"},
		{"'{value: $in}'", "{value: $in}", "f.yaml:11:11: the request's body must be a single value"},
		{"'{value: $in}'", "'{value: $inn}'", "not defined: $inn; here there are $key, $in"},
		{"'{value: $in}'", "$ENV.HOME", "cannot read the environment"},
		{"'{value: $in}'", "env.HOME", "cannot read the environment"},
		{"'{value: $in}'", `'import "a" as a; 1'`, "no valid jq"},
		{"'{value: $in}'", "input", "no valid jq"},
		{".value,", ".value |,", "f.yaml:7:18: out is no valid jq"},
		{"http:\n  get:\n    request: GET /kv/{key}\n    responses:\n      200: {out: .value",
			"http:\n  secrets: [A]\n  get:\n    request: GET /kv/{key}\n    responses:\n      200: {out: $A", "not defined: $A"},
		{"http:\n", "http:\n  secrets: [key]\n", "a variable $key already"},
		{"http:\n", "http:\n  trial: 5\n", "trial must be"},
		{"GET /kv/{key}", "GET http://a/{key}", "the host comes from the URL"},
		{"GET /kv/{key}", "GET /kv/$key", "would be sent as it is"},
		{"GET /kv/{key}", "GET /kv/${key}", "without a dollar sign"},
		{"GET /kv/{key}", "GET /kv/{key", "must begin a placeholder"},
		{"GET /kv/{key}", "GET /kv/{kye}", "not defined: $kye"},
		{"GET /kv/{key}", "GET /k v/{key}", "a URL cannot hold"},
		{"GET /kv/{key}", "GET /kv/key", "f.yaml:4:3: a request of get uses neither $key nor $prefix"},
	} {
		expect(t, Validate(adapter.File{Path: "f.yaml", Text: edited(t, c[0], c[1])}), c[2])
	}
	_, err := create(example+"  secrets: [PINYON_TEST_UNSET]", disposable)
	expect(t, err, "f.yaml:20:13: the environment variable PINYON_TEST_UNSET is not set")
}

func TestShippedFiles(t *testing.T) {
	for _, name := range []string{"etcd-http", "couchdb"} {
		text, _ := catalog.ClusterFile(name)
		if err := Validate(adapter.File{Path: name, Text: string(text)}); err != nil {
			t.Error(err)
		}
		if lines := strings.Count(string(text), "\n"); lines > 50 {
			t.Errorf("%s has %d lines", name, lines)
		}
	}
}

// The check for keys makes a sample of every operation, which no workload's script may refuse.
func TestEveryWorkloadCanBeDescribed(t *testing.T) {
	for _, name := range workload.Names() {
		text := "workload: " + name + "\nhttp:\n"
		for _, f := range workload.Possible(adapter.Workload{Name: name}) {
			text += "  " + f + ": {request: 'POST /{prefix}', responses: {200: ok}}\n"
		}
		if err := Validate(adapter.File{Path: name, Text: text}); err != nil {
			t.Error(err)
		}
	}
}
