package importers_test

import (
	"slices"
	"strings"
	"testing"

	"pinyon/engine/history"
	"pinyon/engine/history/importers"
)

func TestEachFormatKeepsTheTimeOfAnError(t *testing.T) {
	for name, text := range map[string]string{
		"native": `{"pinyon":"history","version":1}
{"id":1,"event":"invoke","process":0,"f":"put","in":1,"time":10}
{"id":2,"event":"invoke","process":1,"f":"put","in":2,"time":20}
{"id":1,"event":"complete","outcome":"info","time":45}
`,
		"Jepsen": `{:process 0, :type :invoke, :f :write, :value 1, :time 10}
{:process 1, :type :invoke, :f :write, :value 2, :time 20}
{:process 0, :type :info, :f :write, :value 1, :time 45}
`,
		"table": "process,f,in,invoke,return,outcome\n0,put,1,10,45,info\n1,put,2,20,,info\n",
	} {
		o := importers.Options{Stdin: strings.NewReader(text)}
		if name == "table" {
			o.Map = "process=process,f=f,in=in,invoke=invoke,return=return,outcome=outcome"
		}
		h, _, err := importers.Load("-", o)
		if err != nil {
			t.Fatal(name, err)
		}
		whole := history.NewView(h)
		reversed := history.NewView(h.Select([]int32{1, 0}))
		got := []int64{whole.ErrorDelay(0), whole.ErrorDelay(1), reversed.ErrorDelay(1), whole.Slice([]int32{1}).ErrorDelay(0)}
		if !slices.Equal(got, []int64{35, 0, 35, 0}) || whole.Return[0] != history.Never {
			t.Errorf("%s: got the delays %v, and the return %d", name, got, whole.Return[0])
		}
	}
}
