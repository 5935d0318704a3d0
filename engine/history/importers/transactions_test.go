package importers

import (
	"regexp"
	"strings"
	"testing"

	"pinyon/engine/history"
	"pinyon/internal/testkit/compare"
)

const (
	statementMap  = "process=p,txn=t,f=f,key=k,in=v,out=v,outcome=s"
	statementHead = "p,t,f,k,v,s"
)

func TestTransactionsInEveryFormat(t *testing.T) {
	want := lines(`1 [["w",1,5],["r",2,null]] ok`, `2 [["w",2,6]] fail`, `1 [["r",1,5]] ok`)
	keyword := regexp.MustCompile(`\{"\$kw":("\w")\}`)
	for _, c := range []struct {
		name, mapping, text string
		clock               bool
	}{
		{"plume", "", lines("w(1,5,1,8)", "w(2,6,2,-1)", "r(2,0,1,8)", "r(1,5,1,3)"), false},
		{"completions", "", lines("{:process 1 :type :ok :value [[:w 1 5] [:r 2 nil]]}", "{:process :nemesis :type :info :f :cut :value [[:a :b]]}",
			"{:process 2 :type :fail :value [[:w 2 6]]}", "{:process 1 :type :ok :value [[:r 1 5]]}"), false},
		{"JSON completions", "", lines(`{"process":1,"type":"ok","value":[["w", 1, 5], ["r", 2, null]]}`, `{"process":2,"type":"fail","value":[["w",2,6]]}`,
			`{"process":1,"type":"ok","value":[["r",1,5]]}`), false},
		{"JSON rows", "process=p,in=v,out=v,outcome=s", lines(`{"p":1,"v":[["w",1,5],["r",2,null]]}`, `{"p":2,"s":"fail","v":[["w",2,6]]}`, `{"p":1,"v":[["r",1,5]]}`), false},
		{"CSV rows", "process=p,f=f,in=v,out=v,outcome=s,invoke=a,return=b", lines("p,f,v,s,a,b", "1,txn,[[:w 1 5] [:r 2 nil]],ok,1,2", `2,txn,"[[""w"",2,6]]",fail,3,4`, "1,read,[[:r 1 5]],ok,5,6"), true},
		{"CSV events", "process=p,type=s,in=v,out=v", lines("p,s,v", "1,invoke,[[:w 1 5] [:r 2 nil]]", "2,invoke,[[:w 2 6]]", "2,fail,", "1,ok,[[:w 1 5] [:r 2 nil]]", "1,invoke,[[:r 1 nil]]", "1,ok,[[:r 1 5]]"), true},
		{"statements", statementMap, lines(statementHead, "1,1,w,1,5,ok", "2,1,w,2,6,fail", "1,1,r,2,,ok", "1,2,r,1,5,ok"), false},
		{"SQL", statementMap, lines(statementHead, "1,a,BEGIN,,,", "1,a,UPDATE,1,5,", "2,b,UPDATE,2,6,", "1,a,SELECT,2,,", "1,a,COMMIT,,,", "2,b,ROLLBACK,,,", "1,c,SELECT,1,5,", "1,c,COMMIT,,,"), false},
	} {
		t.Run(c.name, func(t *testing.T) {
			h, _, err := load(c.text, Options{Map: c.mapping})
			if err != nil {
				t.Fatal(err)
			}
			got := ""
			for i := range h.Len() {
				steps := h.OutLiteral(i)
				if h.Outcome(i) != history.OK {
					steps = h.InLiteral(i)
				}
				got += h.ProcessName(i) + " " + keyword.ReplaceAllString(string(steps), "$1") + " " + h.Outcome(i).String() + "\n"
			}
			want := want
			if c.name == "SQL" { // an update is a step of its own, since it does not create a row
				want = strings.ReplaceAll(want, `"w"`, `"update"`)
			}
			if v, err := history.ValidView(h); err != nil || got != want || v.NoRealTime() == c.clock {
				t.Errorf("%v\n%s", err, compare.Show(h))
			}
			detour(t, c.text, Options{Map: c.mapping})
		})
	}
}

func TestCompletionsShowNoRealTime(t *testing.T) {
	text := lines("{:process 1 :type :ok :time 5 :value [[:w 1 5]]}", "{:process 2 :type :info :time 7 :value [[:w 1 6]]}", "{:process 2 :type :ok :time 9 :value [[:r 1 nil]]}")
	for order, none := range map[string]bool{"": true, "time": true, "file": false} {
		h, rep, err := load(text, Options{Order: order})
		if err != nil {
			t.Fatal(err)
		}
		if v, err := history.ValidView(h); err != nil || v.NoRealTime() != none || rep.Timed == none {
			t.Errorf("order %q: %v\n%s", order, err, compare.Show(h))
		}
	}
}

func TestOneMissingInvocationIsAnError(t *testing.T) {
	if _, _, err := load(lines("{:process 1 :type :ok :value [[:w 1 5]]}", "{:process 2 :type :invoke :f :final}"), Options{}); err == nil {
		t.Error("no error")
	}
}
