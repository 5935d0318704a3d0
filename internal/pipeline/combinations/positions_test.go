package combinations

// This file applies the law to rare histories in which a read shares its position.

import (
	"testing"
	"time"
)

func TestCausalWithIdleWrites(t *testing.T) {
	t.Chdir(t.TempDir())
	var d draw
	for dim := range dimensionCount {
		d = d.without(dim)
	}
	d[level] = "causal"
	d[oracle] = "applied-index"
	d[design] = "idle-writes=same"
	d[timeouts] = "with hints"
	d[keys] = "2"
	check := func(ops ...operation) {
		for i := range ops {
			ops[i].call = time.Duration(100+10*i) * ms
			ops[i].ret = ops[i].call + ms
		}
		if _, f := (trial{ops: ops, phrasings: []draw{d}}).run(t); f != nil {
			t.Errorf("%s\n%s", f.kind, f.details)
		}
	}
	refusal := []action{{f: "cas", key: 1, expected: 1, argument: 2}}

	// No order keeps the session, and the hints leave open whether the get saw the delete.
	check(
		operation{actions: []action{{f: "delete"}}, number: 5},
		operation{actions: []action{{f: "get"}}, number: 5},
		operation{actions: refusal, number: 4},
	)

	// The analysis needs a stronger level, whose order leaves the last put no position.
	d[analysis] = "monotonic-ids"
	check(
		operation{actions: []action{{f: "put", argument: 3}}, process: 1, number: 2, pending: true},
		operation{actions: refusal, number: 1},
		operation{actions: []action{{f: "generate", key: analyzedKey, result: 3}}, process: 2},
		operation{actions: []action{{f: "put", argument: 2}}, number: 1},
	)
}

func TestEveryEngineHoldsAPositionToOneState(t *testing.T) {
	t.Chdir(t.TempDir())
	var d draw
	for dim := range dimensionCount {
		d = d.without(dim)
	}
	d[object] = "scans"
	d[oracle] = "etcd"
	d[design] = "positions=shared"
	d[timeouts] = "some"
	d[keys] = "2"
	tr := trial{ops: []operation{
		{actions: []action{{f: "get", key: 1}}, call: 95 * ms, ret: 105 * ms, number: 2},
		{actions: []action{{f: "put", argument: 2}}, process: 2, call: 98 * ms, pending: true},
		{actions: []action{{f: "scan", rows: contents{2}}}, process: 1, call: 99 * ms, ret: 117 * ms, number: 2},
	}}
	for _, d[engine] = range dimensions[engine].values {
		tr.phrasings = append(tr.phrasings, d)
	}
	if _, f := tr.run(t); f != nil {
		t.Errorf("%s\n%s", f.kind, f.details)
	}
}

// The likeliest initial value has the reads see the pending put. With exact positions, the check may instead learn that
// the key began with that value, and the verifier must do the same.
func TestSessionsWithPositionsLearnTheInitialValue(t *testing.T) {
	t.Chdir(t.TempDir())
	var d draw
	for dim := range dimensionCount {
		d = d.without(dim)
	}
	d[level] = "session"
	d[oracle] = "etcd"
	d[timeouts] = "some"
	d[initial] = "unknown"
	d[thresholds] = "all low"
	get := []action{{f: "get", result: 3}}
	tr := trial{phrasings: []draw{d}, ops: []operation{
		{actions: []action{{f: "put", argument: 3}}, pending: true, call: 86 * ms},
		{actions: get, process: 2, number: 6, call: 101 * ms, ret: 107 * ms},
		{actions: get, process: 2, number: 6, call: 115 * ms, ret: 119 * ms},
	}}
	if _, f := tr.run(t); f != nil {
		t.Errorf("%s\n%s", f.kind, f.details)
	}
}
