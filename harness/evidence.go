package harness

// This file defines what a run reports and saves about each of its faults. Package nemesis gathers it.

import (
	"cmp"
	"encoding/json"
	"io"

	"pinyon/faultnet"
	"pinyon/harness/internal/nemesis"
	"pinyon/internal/algo"
	"pinyon/internal/output"
)

// Evidence is what is known of one fault.
type Evidence = nemesis.Evidence

// addInside adds to sum the operations that succeeded inside the faults. A nil sum stays nil if no fault was applied.
func addInside(sum *nemesis.Inside, list []Evidence) *nemesis.Inside {
	for _, e := range list {
		if e.Inside != nil {
			sum = cmp.Or(sum, &nemesis.Inside{})
			sum.OK += e.Inside.OK
			sum.Writes += e.Inside.Writes
		}
	}
	return sum
}

// faultCaveat returns a caveat for the verdict if no operation, or no write, succeeded inside any of the faults.
// Otherwise it returns "". sum is a result of addInside.
func faultCaveat(sum *nemesis.Inside) string {
	switch {
	case sum == nil || sum.Writes > 0:
		return ""
	case sum.OK == 0:
		return noOperationInFaults
	}
	return noWriteInFaults
}

// The caveats that faultCaveat returns.
const (
	noOperationInFaults = "no operation succeeded during any fault"
	noWriteInFaults     = "no write succeeded during any fault"
)

// leadersHit returns the leader of each fault that was aimed at the leader and applied.
func leadersHit(list []Evidence) (leaders []string) {
	for _, e := range list {
		if e.Applied && e.Leader != "" {
			leaders = append(leaders, e.Leader)
		}
	}
	return leaders
}

// FaultCount counts the faults of one kind. Each action counts as a kind of its own, under its name.
type FaultCount struct {
	Kind                       faultnet.Kind
	Planned, Applied, Verified int
}

// countFaults counts by kind, sorted by it, on top of earlier counts.
func countFaults(list []Evidence, earlier ...FaultCount) []FaultCount {
	at := map[faultnet.Kind]FaultCount{}
	for _, c := range earlier {
		at[c.Kind] = c
	}
	for _, e := range list {
		kind := faultnet.Kind(e.Label())
		c := at[kind]
		c.Kind, c.Planned = kind, c.Planned+1
		if e.Applied {
			c.Applied++
		}
		if e.Verified {
			c.Verified++
		}
		at[kind] = c
	}
	return algo.Map(algo.SortedKeys(at), func(k faultnet.Kind) FaultCount { return at[k] })
}

// writeFaults writes the evidence as JSON Lines. A trigger may quote a log, so the file is private.
func writeFaults(path string, list []Evidence) error {
	return output.Write(path, output.InRun.Private(), func(f io.Writer) (err error) {
		for _, e := range list {
			err = cmp.Or(err, json.NewEncoder(f).Encode(e))
		}
		return err
	})
}

// affectedPackets returns how many packets the run's faults of one kind affected.
func (s *Summary) affectedPackets(kind faultnet.Kind) int64 {
	var total int64
	for _, fault := range s.Evidence {
		if fault.Kind == kind {
			total += fault.Packets
		}
	}
	return total
}
