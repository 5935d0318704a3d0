package registers

// This file tells whether two reads of one client went backward or forward.
//
// Suppose that a client writes 2, reads 1, and then reads 2. If 1 is the newer value, its reads went backward. If 2 is,
// it missed its own write. Either way the level is violated, but the bugs differ. The order of the two writes decides,
// and real time is evidence for that order even where the level ignores it.

import (
	"fmt"
	"slices"

	"pinyon/consistency/anomaly/internal/cores"
	"pinyon/consistency/anomaly/internal/opset"
	"pinyon/consistency/anomaly/internal/scope"
	"pinyon/consistency/anomaly/internal/staleness"
	"pinyon/consistency/anomaly/internal/story"
	"pinyon/engine/order"
	"pinyon/internal/algo"
	"pinyon/internal/taxonomy"
)

// followsOwnRead reports whether the path is one link, from a read to a later operation of the same client.
func followsOwnRead(e *cores.Explorer, path []story.Link) bool {
	return len(path) == 1 && path[0].Source == scope.Session && !e.IsWrite(path[0].From)
}

// sawOlder reports whether every version that x can have seen is older than every one that y can have seen.
func (g *versions) sawOlder(e *cores.Explorer, x, y int32) bool {
	if len(g.from[y]) == 0 || e.AcceptsInitial(y) {
		return false
	}
	realTime := order.RealTime(e.View, order.Span{})[0]
	return algo.All(g.from[x], func(older int32) bool {
		return algo.All(g.from[y], func(newer int32) bool {
			return g.Path(older, newer) != nil || realTime.Precedes(older, newer) && g.Path(newer, older) == nil
		})
	})
}

// wentBackward reports whether the reads of a client, which ran first and then second, are known to have gone backward.
// If it had also read the value of second before first, they did so in either order of the writes.
func (g *versions) wentBackward(e *cores.Explorer, first, second int32) bool {
	v := e.View
	return g.sawOlder(e, second, first) || slices.ContainsFunc(g.ops, func(x int32) bool {
		return v.Process[x] == v.Process[first] && v.Key[x] == v.Key[first] && e.Precedes(x, first) &&
			e.Registers.Found[x] == e.Registers.Found[second]
	})
}

// tellCaughtUp tells of a client whose reads went forward: the first missed a write, and the second saw it. The path
// before leads from that write to the first read, and after from there to the second. It returns nil for other paths.
func tellCaughtUp(e *cores.Explorer, g *versions, before, after []story.Link) *story.Story {
	first := after[0].From
	second := after[0].To
	if !followsOwnRead(e, after) || len(g.from[second]) != 1 || !g.sawOlder(e, first, second) {
		return nil
	}
	write := g.from[second][0]
	ops := slices.Concat(opset.Last(g.from[first], 1), story.Ends(before), []int32{second})
	s := story.New(e, taxonomy.SessionBroken, first, ops...)
	s.Links = slices.Concat(before, after)
	s.Close(first, write, "did not see")
	if before[0].Source == scope.Value && len(before) > 1 { // an earlier read had seen the write
		staleness.NameOldRead(s, before[1:])
	} else {
		staleness.NameOldRead(s, before)
	}
	final := before[len(before)-1]
	s.SayHidden(before[:len(before)-1])
	s.Conclusion = fmt.Sprintf("%s, yet %s saw the older value. Later, %s saw %s, so that write had not been replaced.",
		s.Clause(final), s.RefAgain(first, final.From), s.Ref(second), s.Ref(write))
	return s
}
