package models

import (
	"strings"
	"testing"

	"pinyon/engine/history"
)

// Each history runs in sequence. It must be possible, impossible, or refused with a message that has the given words.
func TestEveryPartOfAValueIsAccountedFor(t *testing.T) {
	put := func(value string) call { return call{"put", `{"key":"a","value":` + value + `}`, ""} }
	for _, c := range []struct {
		name, model string
		calls       []call
		want        string
	}{
		{"a stored object is compared whole", "etcd",
			[]call{put(`{"x":1}`), put(`{"y":2}`), {"get", `{"key":"a"}`, `{"kvs":[{"value":{"x":1}}]}`}}, "impossible"},
		{"a wrapped result is checked", "etcd", []call{put("1"),
			{"txn", `{"then":[{"op":"range","key":"a"}]}`, `{"results":[{"response_range":{"kvs":[]}}]}`}}, "impossible"},
		{"null is an empty list", "etcd", []call{{"get", `{"key":"a"}`, `{"kvs":null}`}}, "possible"},
		{"null is no unchecked list", "etcd", []call{put("1"), {"get", `{"key":"a"}`, `{"kvs":null}`}}, "impossible"},
		{"a field in camel case", "etcd",
			[]call{put("1"), {"get", `{"key":"a"}`, `{"kvs":[{"modRevision":"9"}]}`}}, "impossible"},
		{"a misspelled field", "etcd",
			[]call{{"get", `{"key":"a"}`, `{"kvs":[{"valeu":1}]}`}}, `kvs[0] has the unknown field "valeu"`},
		{"a put of a range", "etcd", []call{{"put", `{"key":"a","value":1,"end":"z"}`, ""}}, "end should be empty"},
		{"an unset field", "etcd", []call{{"delete", `{"key":"a","end":""}`, ""}}, "possible"},
		{"a comparison outside a list", "etcd",
			[]call{{"txn", `{"compare":{"key":"a","version":0}}`, ""}}, "compare should be a list"},
		{"a trace id", "etcd", []call{{"put", `{"key":"a","value":1,"traceId":"7"}`, ""}}, "possible"},
		{"an error beside a complete record", "bank",
			[]call{{"transfer", `{"from":1,"to":2,"amount":1,"error":"lost"}`, ""}}, `unknown field "error"`},
		{"a swap as an object", "cas-register", []call{{"cas", `{"old":1,"new":2}`, "true"}}, "impossible"},
		{"yes is an answer", "set", []call{{"add", "5", `"yes"`}, {"add", "5", `"yes"`}}, "impossible"},
		{"OK only acknowledges", "set", []call{{"add", "5", `"OK"`}, {"add", "5", `"OK"`}}, "possible"},
		{"OK beside a refusal", "set",
			[]call{{"add", "5", `"OK"`}, {"add", "5", `"OK"`}, {"add", "5", `"exists"`}}, "impossible"},
		{"a status among versions", "versioned-kv",
			[]call{{"put", `["a",0]`, "1"}, {"put", `["b",0]`, "412"}, {"put", `["b",1]`, "2"}}, "possible"},
		{"a status that a put also names as a version", "versioned-kv",
			[]call{{"put", `["a",0]`, "200"}, {"put", `["b",200]`, "409"}, {"get", "", `["a",1]`}}, "possible"},
		{"a status or a version", "versioned-kv:gaps",
			[]call{{"put", `["a",0]`, "7"}, {"put", `["b",7]`, "412"}}, "new version or the status of a refusal"},
		{"a delete of an old version", "versioned-kv",
			[]call{{"put", `["a",0]`, "1"}, {"put", `["b",1]`, "2"}, {"delete", "1", "true"}}, "impossible"},
		{"a refused delete of the right version", "versioned-kv:gaps",
			[]call{{"put", `["a",0]`, "5"}, {"delete", "5", "false"}}, "impossible"},
		{"versions begin again", "versioned-kv",
			[]call{{"put", `["a",0]`, "1"}, {"delete", "1", "true"}, {"get", "", "null"}, {"put", `["b",0]`, "1"}}, "possible"},
	} {
		got := "impossible"
		s, err := lookup(t, c.model).Bind(history.Pack(raw(t, c.calls, sequential)), Options{})
		switch {
		case err != nil && strings.Contains(c.want, " ") && strings.Contains(err.Error(), c.want):
			continue
		case err != nil:
			got = err.Error()
		case possible(s):
			got = "possible"
		}
		if got != c.want {
			t.Errorf("%s: got %s, want %s", c.name, got, c.want)
		}
	}
}

func TestAnUnusedFieldEarnsANotice(t *testing.T) {
	h := raw(t, []call{{"put", `{"key":"a","value":1,"trace_id":"7"}`, ""}}, sequential)
	if notices := strings.Join(bindTo(t, "etcd", h, Options{}).Notices, "\n"); !strings.Contains(notices, "trace_id") {
		t.Errorf("the notices are %q", notices)
	}
}

func TestAWriteOfSeveralKeysIsRefused(t *testing.T) {
	h := raw(t, []call{{"put", `{"x":1,"y":1}`, ""}, {"get", "", "null"}}, sequential)
	h.Ops[1].Key = "x"
	if _, err := lookup(t, "kv").Bind(history.Pack(h), Options{}); err == nil || !strings.Contains(err.Error(), "has no key") {
		t.Errorf("got %v", err)
	}
}
