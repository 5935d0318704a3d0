package observer

import (
	"strings"
	"testing"

	"pinyon/consistency/report"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/harness/internal/clients"
	"pinyon/harness/internal/runstats"
	"pinyon/harness/internal/workload"
)

// Each attempt is written as its name, its input and its result. The result is an output, fail or info. A fourth word
// marks an attempt that is no part of the load.
func TestWriteCaveat(t *testing.T) {
	const noReplacement = "no cas of the load (2 attempts) succeeded in replacing a value"
	for _, c := range [][3]string{
		{"kv", "put 1 null; cas [1,2] true; cas [1,3] false; get null fail", ""},
		{"kv", "cas [null,1] false; cas [1,2] true", ""},
		{"kv", "cas [null,1] true; cas [1,2] fail", noReplacement},
		{"kv", "put 1 null; cas [1,2] false; cas [1,3] info", noReplacement},
		{"kv", "put 1 fail; delete null info; put 2 null admin",
			"no delete of the load (1 attempt) succeeded, and no put of the load (1 attempt) succeeded"},
		{"queue", "enqueue 1 null; dequeue null null; dequeue null 1", ""},
		{"queue", "enqueue 1 null; dequeue null null",
			"no dequeue of the load (1 attempt) succeeded in getting an element"},
		{"stream", "send 1 0; poll 0 []; poll 0 [[0,1]]", ""},
		{"stream", "send 1 0; poll 0 []", "no poll of the load (1 attempt) succeeded in getting an element"},
		{"owner-mutex", "try-lock {} false", "no try-lock of the load (1 attempt) succeeded"},
		{"rw-register", `txn [["r","a",null],["w","a",1]] []; txn [["w","a",2],["delete","a"],["delete","b"]] fail`,
			"no txn of the load (1 attempt) succeeded in committing the step delete"},
	} {
		work := workload.New(workload.Claim{Model: c[0]}, workload.Settings{Keys: 1})
		o := &Observer{collector: runstats.New(runstats.Options{Nodes: []string{"n1"}}), work: work}
		for text := range strings.SplitSeq(c[1], "; ") {
			words := strings.Fields(text)
			a := clients.Attempt{Node: "n1", Sent: true, ByAdmin: len(words) > 3, Op: workload.Operation{F: words[0]}}
			a.Op.In, _ = history.ParseValue(words[1])
			switch words[2] {
			case "fail":
				a.Result.Outcome = history.Fail
			case "info":
				a.Result.Outcome = history.Info
			default:
				a.Result.Outcome = history.OK
				a.Result.Out, _ = history.ParseValue(words[2])
			}
			o.Add(a)
		}
		if got := (&report.Run{Remarks: o.WriteWarnings()}).Caveat(); got != c[2] {
			t.Errorf("%s:\ngot  %q\nwant %q", c[1], got, c[2])
		}
	}
}

func TestAWriteThatKeepsFailingIsNoPass(t *testing.T) {
	o := &Observer{}
	for chances := 1; chances <= enoughChances; chances++ {
		o.writes.add([]workload.WriteKind{{F: "put"}}, true)
		o.writes.add([]workload.WriteKind{{F: "cas"}}, false)
		o.writes.add([]workload.WriteKind{{F: "cas"}}, false) // the store may have been down
		warning := o.WriteWarnings()[0]
		if warning.Code != "write-untested" || (warning.Weight == spec.Unchecked) != (chances == enoughChances) {
			t.Errorf("after %d chances, the warning is %+v", chances, warning)
		}
	}
}
