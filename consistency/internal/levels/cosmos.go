package levels

import (
	"fmt"
	"time"

	"pinyon/engine/history"
	"pinyon/engine/order"
)

// The levels in which a read may miss so many writes, or so young ones. They
// place a read where it reads and count what it misses, unlike
// bounded-staleness:k, which places it in real time and lets it look back.

func buildKLinearizability(p params) (Level, error) {
	validity := staleBy{writes: p.k - 1}.validity("KRealTimeReads")
	return Level{Order: orderTimeline, Validity: validity, countsVersions: true}, p.only(true, false)
}

func buildPrefixStaleness(p params) (Level, error) {
	if p.words != "" {
		return Level{}, unknownParameter(p.words)
	}
	if p.k == 0 {
		return Level{Order: orderPrefixWithin(p.t), timed: true}, nil
	}
	validity := staleBy{writes: p.k - 1, aged: p.hasT, age: p.t}.validity("KRealTimeReads")
	return Level{Order: orderUpdates, timed: p.hasT, Validity: validity, countsVersions: true}, nil
}

// orderPrefixWithin is ordered-sequential with every write before the reads
// that were invoked more than t after it returned.
func orderPrefixWithin(t time.Duration) func(v *history.View, r *order.Rules) error {
	return func(v *history.View, r *order.Rules) error {
		return inSessionsAndTime(v, r, order.Span{To: writes(v)}, order.Span{From: v.MakesVersion, To: reads(v), Early: readsEarlier(v, t)})
	}
}

// buildCosmosDocs joins two levels: "whichever is reached first" forgives
// neither bound. A lag of k versions is a read that misses k writes.
func buildCosmosDocs(p params) (Level, error) {
	if err := p.only(true, true); err != nil {
		return Level{}, err
	}
	if p.k == maxK {
		return Level{}, fmt.Errorf("k=%d: must be an integer from 1 to %d", p.k, maxK-1)
	}
	l := Level{countsVersions: true}
	for _, bound := range []params{{k: p.k + 1}, {t: p.t, hasT: true}} {
		part, _ := buildPrefixStaleness(bound) // it fails only on words
		part.Name = "prefix-staleness" + bound.String()
		l.All = append(l.All, part)
	}
	return l, nil
}

func buildCosmos2018(p params) (Level, error) {
	return Level{Order: orderRegions, Validity: staleBy{writes: p.k, all: true}.validity("KRealTimeReads over all keys"), Spans: true}, p.only(true, false)
}

// orderRegions keeps real time towards writes, and between the reads of a
// region.
func orderRegions(v *history.View, r *order.Rules) error {
	for i, read := range v.Read {
		if read && v.NodeName[v.Node[i]] == "" {
			return &history.Error{Msg: "the level uses each read's node as its region, but some completed reads have no node"}
		}
	}
	return addRealTime(v, r, order.Span{To: writes(v)}, order.Span{From: reads(v), To: reads(v), Within: v.Node})
}

func buildCosmos2022(p params) (Level, error) {
	window := &VersionWindow{Versions: p.k, AllKeys: true}
	level := Level{Order: orderSessionAndRealTime, Validity: logWindow(p.k), Window: window, Spans: true}
	return level, p.only(true, false)
}
