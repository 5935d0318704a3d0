package models

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

func TestRangeSelectsRows(t *testing.T) {
	const store = `[[10,3],[2,4],[1.5,"x"],["a/2",-3],["a/10",6.0],["b",9],["B",7]]`
	for _, c := range []struct{ of, text, keys string }{
		{`{}`, "all keys", "1.5 2 10 B a/10 a/2 b"},
		{`{"from":2,"to":10,"limit":null}`, "keys from 2 below 10", "2"},
		{`{"prefix":"a/"}`, "a/", "a/10 a/2"},
		{`{"prefix":"a/","from":"a/2"}`, "a/ from a/2", "a/2"},
		{`{"to":"b","limit":2,"reverse":true}`, "keys below b (last 2)", "a/2 a/10"},
		{`{"where":"value % 3 == 0"}`, "all keys where value % 3 == 0", "10 a/2 b"},
		{`{"where":"!(value % 3 == 0)","limit":1}`, "all keys where !(value % 3 == 0) (first 1)", "2"},
		{`{"where":"value % 2 == -1 || key == \"B\""}`, `all keys where value % 2 == -1 || key == "B"`, "B a/2"},
	} {
		r, ok := decodeRange(value(t, c.of))
		rows, _ := appendRows(nil, &r, value(t, store).Literal())
		var keys []string
		for _, row := range selectRows(r, rows) {
			keys = append(keys, row.Key.Label())
		}
		if found := strings.Join(keys, " "); !ok || found != c.keys || r.String() != c.text {
			t.Errorf("%s is %q and finds %s (%v); want %q and %s", c.of, r.String(), found, ok, c.text, c.keys)
		}
	}
}

func TestDoubtfulRangesAreRefused(t *testing.T) {
	table, _ := Lookup("rw-register")
	for of, says := range map[string]string{
		`[1,2]`: "an object", `{"prefx":"a"}`: "field.prefx=prefix", `{"limit":0}`: "leave it out", `{"limit":"2"}`: "positive integer",
		`{"to":""}`: "no upper bound", `{"prefix":1}`: "a string", `{"reverse":2}`: "true or false", `{"where":true}`: "a string",
		`{"where":"state > 1"}`: "unknown name state", `{"where":"value % 0 == 1"}`: "other than 0", `{"where":"value + 1"}`: "true or false",
	} {
		for e, c := range map[*Entry]call{new(kvEntry()): {"scan", of, "[]"}, &table: {"txn", `[["scan",` + of + `,null]]`, ""}} {
			_, err := e.Bind(history.Pack(raw(t, []call{c}, sequential)), Options{})
			if err == nil || !strings.Contains(err.Error(), says) {
				t.Errorf("%s: %v does not say %q", of, err, says)
			}
		}
	}
	swapped := spec.Range{From: history.Int(9), To: history.Int(1), Reverse: true}
	for rows, says := range map[string]string{`[1]`: "[key, value]", `[[1]]`: "[key, value]", `[[1,2,3]]`: "[key, value]", `[[1,null]]`: "null", `[[5,1]]`: "lower bound"} {
		if _, want := appendRows(nil, &swapped, value(t, rows).Literal()); !strings.Contains(want, says) {
			t.Errorf("%s: %q does not say %q", rows, want, says)
		}
	}
}

func TestSpanIsWhatAScanLookedAt(t *testing.T) {
	keys, _ := value(t, `[-1,1,1.0,2,10,"","a","a/","a/1",{"$kw":"a/1"},"a/2","a0","b",[1],[1,"a"],true]`).Elems()
	slices.SortFunc(keys, spec.KeyOrder)
	random := rand.New(rand.NewPCG(1, 2))
	bound := func() history.Value { return append(make([]history.Value, 8), keys...)[random.IntN(8+len(keys))] }
	for range 5000 {
		r := spec.Range{From: bound(), To: bound(), Prefix: []string{"", "", "a", "a/"}[random.IntN(4)], Limit: random.IntN(4), Reverse: random.IntN(2) == 0}
		var rows []spec.Row
		for _, key := range keys {
			rows = append(rows, spec.Row{Key: key, Value: []history.Value{history.Null, history.True}[random.IntN(2)]})
		}
		rows = selectRows(r, rows)
		from, to := r.Span(keys, rows)
		want := slices.DeleteFunc(slices.Clone(keys), func(key history.Value) bool {
			return !r.Contains(key) || r.Limit > 0 && len(rows) == r.Limit && r.Order(key, rows[len(rows)-1].Key) > 0
		})
		if !slices.Equal(keys[from:to], want) {
			t.Fatalf("scan of %s found %v, and looked at %v; want %v", r.String(), rows, keys[from:to], want)
		}
	}
}

// selectRows returns the rows that the scan finds among all rows of a store, in its order. It overwrites the slice
// all.
func selectRows(r spec.Range, all []spec.Row) []spec.Row {
	rows := slices.DeleteFunc(all, func(row spec.Row) bool { return !r.Matches(row.Key, row.Value) })
	algo.SortFunc(rows, func(a, b spec.Row) int { return r.Order(a.Key, b.Key) })
	if r.Limit > 0 && len(rows) > r.Limit {
		return rows[:r.Limit]
	}
	return rows
}
