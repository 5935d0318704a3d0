package govalue

import (
	"io"
	"testing"
	"time"
)

func TestLabelsLeaveOutFieldsThatSayNothing(t *testing.T) {
	type request struct {
		op, from, to string
		amount       int
		tags         []string
		limit        *int
	}
	type reply struct {
		balance int
		isDone  bool
		err     error
	}
	type seat struct{ row int }
	var l Labeler
	for i := range minCallsToOmitZeros {
		l.Add("", &request{op: "balance", from: "ann"}, &reply{balance: i})
		l.Add("", &request{op: "move", from: "ann", to: "bob", amount: i}, &reply{isDone: i > 0})
		l.Add("", &request{op: "ping"}, &reply{})
	}
	l.Add("", &request{op: "set"}, &reply{})
	for _, c := range []struct {
		name    string
		in, out any
		want    string
	}{
		{"", &request{op: "balance", from: "ann"}, &reply{}, "balance{from:ann} = {balance:0}"},
		{"", &request{op: "balance", from: "ann"}, nil, "balance{from:ann}"},
		{"", &request{op: "move", to: "bob"}, &reply{}, "move{to:bob amount:0} = {isDone:false}"},
		{"", &request{op: "ping"}, &reply{}, "ping = {}"},
		{"", &request{op: "ping", amount: 2, limit: new(0)}, &reply{err: io.EOF}, "ping{amount:2 limit:0} = {err:EOF}"},
		{"", &request{op: "set", tags: []string{}}, &reply{}, "set{amount:0} = {balance:0 isDone:false}"},
		{"", &request{op: "ping"}, new(0), "ping = 0"},
		{"", &request{op: "ping"}, new(""), `ping = ""`},
		{"", &request{op: "ping"}, &struct{}{}, "ping"},
		{"book", &seat{}, new(false), "book{row:0} = false"},
		{"book", new(any(&seat{3})), new(any(seat{})), "seat{row:3} = seat{row:0}"},
		{"add", new(3), nil, ""},
		{"wait", &time.Time{}, nil, ""},
		{"", new(any), nil, ""},
	} {
		if got := l.Label(c.name, c.in, c.out); got != c.want {
			t.Errorf("got %s, want %s", got, c.want)
		}
	}
}
