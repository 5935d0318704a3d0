package statetext

import (
	"fmt"
	"strings"
	"testing"
)

func TestSummary(t *testing.T) {
	for _, c := range [][3]string{
		{`3`, `4`, `3 -> 4`},
		{`{"a":{"x":1,"y":2},"b":0}`, `{"a":{"x":1,"y":3},"b":0}`, `a.y: 2 -> 3`},
		{`{"held":{}}`, `{"held":{"a,}":3}}`, `held: added "a,}":3`},
		{`{free: 1, ready: [1 2 2]}`, `{free: 1, ready: [2]}`, `ready: removed 1, 2`},
		{`map[a:1 b:2]`, `map[b:2]`, `removed a:1`},
		{`[1,2]`, `[2,1]`, `[1,2] -> [2,1]`},
		{`[[1000,1000,1000,1000,1000],0]`, `[[1000,900,1000,1000,1000],1]`, `[0][1]: 1000 -> 900; [1]: 0 -> 1`},
		{`[10000,20000,30000,40000]`, `[20000,30000,40000,10000]`, `reordered`},
		{`[a] or [b]`, `[a] or [c]`, `[a] or [b] -> [a] or [c]`},
		{`{"`, `[`, `{" -> [`},
		{`{a: 1, b: 2}`, `{b: 2, a: 1}`, `reordered`},
		{`[a:1 a:2]`, `[a:1 a:2 a:3]`, `added a:3`},
	} {
		if got := Summary(c[0], c[1]); got != c[2] {
			t.Errorf("from %s to %s: got %q, want %q", c[0], c[1], got, c[2])
		}
	}
}

func TestShortenKeepsWhatTheOperationNames(t *testing.T) {
	var accounts []string
	for i := range 100 {
		accounts = append(accounts, fmt.Sprintf(`"a%d":%d`, i, 1000+i))
	}
	words := Words{}
	words.Add(`{"a7":"a57"}`)
	got := Shorten(`{"balances":{`+strings.Join(accounts, ",")+`},"open":true}`, words, 90)
	if want := `{"balances":{"a0":1000,"a1":1001,(55 more),"a57":1057,(41 more),"a99":1099},"open":true}`; got != want {
		t.Errorf("got %s", got)
	}
}
