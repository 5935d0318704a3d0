package walk

// This file decides what the exact search tries first. Nothing here can change a verdict. A cost says how unlikely a
// choice is, roughly in bits.

import (
	"math/bits"
	"slices"

	"pinyon/engine/order"
	"pinyon/internal/algo"
)

const (
	// costWithoutRoom is added for a write that does not fit into the log, where the gaps are a mere guide.
	costWithoutRoom = 8
	// costOfRepeat is added for each earlier configuration that differs only in the pending writes that it used. A dead
	// end is seldom due to those.
	costOfRepeat = 8
	// costOfEmptyPosition is the cost of leaving a position of a dense log to an entry of no client. Such entries may
	// come in runs, so only the first maxEmptyPositions of a gap count.
	costOfEmptyPosition = 3
	maxEmptyPositions   = 4
	// costInSparseLog is added for each pending write if the gaps say little.
	costInSparseLog = 3
	// maxFreePerPending is the number of free positions for each pending write up to which a log counts as dense.
	maxFreePerPending = 4
)

// guide has the costs. The relaxed search has a nil guide, for which all costs are zero.
type guide struct {
	*mover
	isDense bool
	// readsHaveEntries says that the store seems to give each read a position of its own.
	readsHaveEntries bool
	// usualDelay is the usual number of stages from the call of a write to its place in the log.
	usualDelay int32
	// progress counts, for each stage, the stages up to it at which pending writes are released.
	progress []int32
	// firstCost has, for each stage reached, the cost of the first configuration to get there.
	firstCost []int32
}

func newGuide(m *mover) *guide {
	g := &guide{mover: m, progress: make([]int32, len(m.released)), firstCost: make([]int32, 0, len(m.released))}
	for stage := 1; stage < len(m.released); stage++ {
		g.progress[stage] = g.progress[stage-1] + int32(algo.OneIf(m.released[stage] > m.released[stage-1]))
	}
	if len(m.backbone) == 0 {
		g.usualDelay = 1
		return g
	}
	if m.log != nil {
		g.studyLog()
	}
	// By Little's law, a write is overtaken by about as many operations as are under way at once.
	v := m.view
	var busy float64
	for _, op := range m.backbone {
		busy += float64(v.Ret[op]) - float64(v.Call[op])
	}
	span := float64(v.Ret[m.backbone[len(m.backbone)-1]]) - float64(slices.Min(v.Call))
	g.usualDelay = 1 + int32(min(max(busy/max(span, 1), 0), float64(v.N)))
	return g
}

// studyLog sets readsHaveEntries and isDense.
func (g *guide) studyLog() {
	g.readsHaveEntries = true
	for i, op := range g.backbone[1:] {
		if g.log.Position[op] == g.log.Position[g.backbone[i]] {
			g.readsHaveEntries = false
		}
	}
	first := g.bounds.low[g.backbone[0]]
	free := g.bounds.low[g.backbone[len(g.backbone)-1]] - first - int64(algo.Count(g.backbone, g.seemsToOccupy))
	g.isDense = first != beforeLog && free <= maxFreePerPending*int64(len(g.pending))
}

// seemsToOccupy reports whether a completed operation probably occupies its position, although that counts as free.
func (g *guide) seemsToOccupy(op int32) bool {
	return g.log.Need(op) == order.NeedsOwnIfChanging || g.readsHaveEntries && isRead(g.view, op)
}

// likelyRoom returns how many positions before the target of c are probably free.
func (g *guide) likelyRoom(c *configuration) int64 {
	target := g.target(c)
	if target < 0 {
		return afterLog
	}
	return g.bounds.high[target] - c.cursor - int64(algo.OneIf(g.seemsToOccupy(target)))
}

// leastCost returns the least that a choice other than the target can cost.
func (g *guide) leastCost() int32 { return int32(algo.OneIf(g != nil)) }

// costOfTarget returns the cost of placing the target of c next, which leaves the free positions before it empty.
func (g *guide) costOfTarget(c *configuration) int32 {
	if g == nil || !g.isDense || c.stage == 0 {
		return 0
	}
	return costOfEmptyPosition * int32(min(max(g.likelyRoom(c), 0), maxEmptyPositions))
}

// costOfPending returns the cost of placing a pending write next. Most take effect soon after their call, or never.
func (g *guide) costOfPending(c *configuration, op int32) int32 {
	if g == nil {
		return 0
	}
	cost := 1 + 2*int32(bits.Len32(uint32((c.stage-g.release[op])/g.usualDelay)))
	if !g.isDense {
		cost += costInSparseLog
	}
	if g.needsPosition(op) && g.likelyRoom(c) <= 0 && !c.isOpen {
		cost += costWithoutRoom
	}
	return cost
}

// reach records that a configuration with this cost has got to a stage.
func (g *guide) reach(stage, cost int32) {
	for len(g.firstCost) <= int(stage) {
		g.firstCost = append(g.firstCost, cost)
	}
}

// priority returns the key of a choice in the queue, where the lowest comes first.
//
// The cost counts only as far as it exceeds that of the first order to reach the stage, or else a long order would lose
// against every short one. And each step back to earlier timeouts costs one bit, so that a dead end is blamed on a late
// choice before an early one.
func (g *guide) priority(stage, cost int32) int64 {
	return int64(cost-g.firstCost[stage]-g.progress[stage])<<32 - int64(stage)
}
