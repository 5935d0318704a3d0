package importers

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"pinyon/engine/history"
	"pinyon/internal/testkit/compare"
)

const (
	stepError  = 50
	stepRows   = "process=p,f=f,in=v,invoke=a,return=b"
	stepEvents = "process=p,f=f,in=v,type=a,time=b"
)

// stepped reads a table under a clock error, as a check does.
func stepped(rows, mapping string) (*history.Raw, error) {
	h, _, err := load("p,f,v,a,b\n"+rows, Options{Map: mapping, ClockError: stepError})
	if err != nil {
		return nil, err
	}
	h.Header.ClockError.All = stepError
	history.AbsorbClockSteps(h)
	return h, history.Validate(h)
}

// Whatever the clocks do within their error, the history is accepted, and every
// session or real-time edge that remains holds in true time.
func TestClockStepsInventNoOrder(t *testing.T) {
	for seed := range uint64(400) {
		r := rand.New(rand.NewPCG(seed, 1))
		var truth [][2]int64
		var rows, events string
		for p := range 2 {
			for now, k := int64(0), 0; k < 6; k++ {
				call := now + 1 + r.Int64N(30)
				now = call + 1 + r.Int64N(60)
				a, b := call+r.Int64N(stepError+1), now+r.Int64N(stepError+1)
				ret, outcome, end := fmt.Sprint(b), "ok", now
				if r.IntN(6) == 0 {
					ret, outcome, end = "", "info", history.Never
				}
				rows += fmt.Sprintf("%d,write,1,%d,%s\n", p, a, ret)
				events += fmt.Sprintf("%d,write,1,call,%d\n%[1]d,write,,%[3]s,%d\n", p, a, outcome, b)
				truth = append(truth, [2]int64{call, end})
			}
		}
		for mapping, text := range map[string]string{stepRows: rows, stepEvents: events} {
			h, err := stepped(text, mapping)
			if err != nil {
				t.Fatalf("%v\n%s", err, text)
			}
			for a := range h.Len() {
				if h.ClientOf(h.Process(a)) != history.Int(int64(a/6)) {
					t.Fatalf("op %d lost its client\n%s", a, text)
				}
				for b := range h.Len() {
					session := h.Process(a) == h.Process(b) && h.Return(a) <= h.Invoke(b) && (a < b || h.Invoke(a) < h.Return(b))
					if (session || h.Return(a) < h.Invoke(b)-stepError) && truth[a][1] > truth[b][0] {
						t.Fatalf("op %d does not precede op %d\n%s%s", a, b, text, compare.Show(h))
					}
				}
			}
		}
	}
}

func TestClockStepsKeepSessions(t *testing.T) {
	for _, c := range []struct{ rows, want string }{
		{"0,w,,1000,2000\n0,w,,1950,3000", "0 w() ok @1000..2000\n0 w() ok @2000..3000"},
		{"0,w,,1950,3000\n0,w,,1000,2000", "0 w() ok @2000..3000\n0 w() ok @1000..2000"},
		{"0,w,,1000,1010\n0,w,,990,3000", "0 w() ok @1000..1010\n0 w() ok @1010..3000"},
		{"0,w,,1000,1010\n0,w,,1005,1015", "0 w() ok @1000..1010\n0 w() ok @1010..1015"},
		{"0,w,,1000,1010\n0,w,,965,975", "0 w() ok @1000..1010\n\"0~1\" w() ok @965..975"},
		{"0,w,,1000,950", "0 w() ok @1000..1000"},
		{"0,w,,1000,949", "returns at 949"},
		{"0,w,,1000,2000\n0,w,,1949,3000", "use --async; if the clock stepped back, set --clock-error to at least 51ns"},
	} {
		h, err := stepped(c.rows, stepRows)
		got := fmt.Sprint(err)
		if err == nil {
			got = compare.Show(h)
		}
		if !strings.Contains(got, c.want) {
			t.Errorf("%s\ngot  %s\nwant %s", c.rows, got, c.want)
		}
	}
}
