package workload

// This file finds a level or an oracle that a workload has inherited from its claim, but cannot be checked with.
// For example, monotonic-reads is defined for registers and not for queues. Only the checker knows such rules, so it is
// asked to check a history of a single read.

import (
	"bytes"
	"context"

	"pinyon"
	"pinyon/engine/history"
	"pinyon/harness/adapter"
	"pinyon/internal/remark"
)

// CannotInherit reports whether the checker would refuse the level, or the oracles, of the workload that was chosen
// from an adapter's claim. It never objects to what the adapter has said of this very workload, or of its default one.
func CannotInherit(sent adapter.Claim, c Claim, level string, oracles []string) (badLevel, badOracles bool) {
	listed := sent.Offered(c.Workload)
	inherits := listed != nil && isBareName(*listed) && c.Workload != Offers(sent)[0]
	if !inherits || level == "" && oracles == nil {
		return false, false
	}
	// A definition that cannot even be loaded is a mistake in the claim, which the run must report.
	if _, err := (pinyon.Options{Level: level, Oracles: oracles}).Resolve(nil); err != nil {
		return false, false
	}
	sample := c.sampleHistory()
	if sample == nil {
		return false, false
	}
	badLevel = level != "" && !canCheck(sample, level, nil)
	if badLevel {
		level = ""
	}
	return badLevel, oracles != nil && !canCheck(sample, level, oracles)
}

// sampleHistory returns a history of one final read that the model of c accepts, or nil if it finds none.
func (c *Claim) sampleHistory() []byte {
	if c.Read == "" {
		return nil
	}
	op := New(*c, Settings{Keys: 1, Nodes: 1, Seed: 1}).Generator(0, "admin").ScriptedRead(KeyName(0))
	// A transaction returns its steps, a lock whether it was taken, and anything else can be empty.
	for _, out := range []history.Value{history.Null, op.In, history.True} {
		var text bytes.Buffer
		recorder, _ := history.NewRecorder(&text, &history.Header{Model: c.Model, Initial: c.Initial}) // cannot fail
		recorder.Call(history.Called{F: op.F, Key: op.Key, In: op.In, Time: 1})
		recorder.End(history.Ended{Time: 2, Outcome: history.OK, Out: out})
		if canCheck(text.Bytes(), "", nil) {
			return text.Bytes()
		}
	}
	return nil
}

// canCheck reports whether a history gets a verdict, of whatever kind, with a level and oracles.
func canCheck(sample []byte, level string, oracles []string) bool {
	options := pinyon.Options{Level: level, Oracles: oracles, Stdin: bytes.NewReader(sample), NoAdvice: true, Workers: 1}
	options.Allow = remark.AllWarnings()
	result, err := pinyon.CheckFile(context.Background(), "-", options)
	if err == nil && !result.Definitions.Level.HasSingleOrder() {
		// The sample may have passed only because a stronger level holds, which the run's history need not do. This
		// engine tries no stronger level.
		options.Engine = "search"
		options.Stdin = bytes.NewReader(sample)
		_, err = pinyon.CheckFile(context.Background(), "-", options)
	}
	return err == nil
}
