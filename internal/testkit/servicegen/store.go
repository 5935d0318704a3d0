package servicegen

// This file runs the calls on a simulated store, which gives them their results and hints.

import (
	"cmp"
	"slices"

	"pinyon/engine/history"
)

// version is the state of the store after a write.
type version struct {
	state  State
	moment int64
	seqs   [2]int64 // the length of each log
}

// simulate lets each call take effect at its moment. In half the cases, one or two of them have a fault.
func (g *generator) simulate() {
	ops := g.History.Ops
	lag := g.rng.Int64N(2) * g.rng.Int64N(g.MaxLag+1)
	faults := g.rng.IntN(2) * g.within(Range{1, 2})
	if g.OnlyLags {
		lag = g.MaxLag
		faults = 0
	}
	oldestAllowed := map[int]int{} // by process: an index into versions
	hasLogPerNode := g.oneIn(3)
	var byMoment []int
	for i, moment := range g.moments {
		if moment != never {
			byMoment = append(byMoment, i)
		}
	}
	slices.SortStableFunc(byMoment, func(a, b int) int { return cmp.Compare(g.moments[a], g.moments[b]) })
	versions := []version{{state: g.Initial, moment: never}}
	for _, i := range byMoment {
		op := &ops[i]
		seen := len(versions) - 1
		if IsRead(op.In, nil) {
			servedAt := g.moments[i] - g.rng.Int64N(lag+1)
			for seen > oldestAllowed[op.Process] && versions[seen].moment > servedAt {
				seen--
			}
		}
		v := versions[seen]
		possible := outcomes(v.state, op.In, g.KeysInUse)
		if len(possible) == 0 {
			if op.Outcome == history.OK {
				op.Outcome = history.Fail
			}
			continue
		}
		o := possible[g.rng.IntN(len(possible))]
		if g.rng.IntN(len(ops)) < faults {
			o = g.spoiled(o, op.In, versions)
		}
		log := 0
		if hasLogPerNode {
			log = slices.Index(nodes, op.Node)
		}
		if !IsRead(op.In, &o.result) {
			v.state = o.next
			v.moment = g.moments[i]
			v.seqs[log]++
			versions = append(versions, v)
			seen = len(versions) - 1
		}
		if g.Sticky {
			oldestAllowed[op.Process] = seen
		}
		if op.Outcome == history.OK {
			op.Out = o.result
		}
		op.Hints = hints(int64(log), v.seqs[log])
	}
	g.spoilHints()
}

// spoiled returns what a faulty store does in place of the outcome o.
func (g *generator) spoiled(o outcome, call Call, versions []version) outcome {
	latest := versions[len(versions)-1].state
	var instead []outcome
	switch g.rng.IntN(5) {
	case 0: // a wrong result
		o.result += 2*g.rng.IntN(2) - 1
	case 1: // a lost write
		o.next = latest
	case 2: // a part of it is lost
		o.next[call.B] = latest[call.B]
	case 3: // it runs twice
		instead = outcomes(o.next, call, g.KeysInUse)
	case 4: // it runs in an old state, as in a race
		instead = outcomes(versions[max(0, len(versions)-2-g.rng.IntN(3))].state, call, g.KeysInUse)
	}
	if len(instead) > 0 {
		return instead[0]
	}
	return o
}

func hints(log, seq int64) []history.Hint {
	return []history.Hint{{Name: "log", Value: history.Int(log)}, {Name: "seq", Value: history.Int(seq)}}
}

// spoilHints removes all hints or some of them, and may falsify a few.
func (g *generator) spoilHints() {
	ops := g.History.Ops
	keepsHints := g.Hints && g.oneIn(2)
	percentMissing := []int{0, 0, 20, 70}[g.rng.IntN(4)]
	falseHints := g.rng.IntN(2) * g.rng.IntN(3)
	if g.OnlyLags {
		falseHints = 0
	}
	keepsThoseOfPending := g.oneIn(3)
	for i := range ops {
		op := &ops[i]
		switch {
		case op.Hints == nil:
		case !keepsHints, g.rng.IntN(100) < percentMissing, op.Outcome == history.Info && !keepsThoseOfPending:
			op.Hints = nil
		case g.rng.IntN(len(ops)) < falseHints:
			seq, _ := op.Hints[1].Value.Int64()
			op.Hints[1].Value = history.Int(max(0, seq+g.rng.Int64N(5)-2))
		}
		g.HasHints = g.HasHints || op.Hints != nil && op.Outcome == history.OK
	}
}
