package report

// This file writes a ladder, the verdict of every level, for the JSON document.

import "pinyon/consistency"

// ladderReport is the ladder in JSON. SmallestK and SmallestT are the tightest bounds on staleness that the
// history meets: k in versions, and t in time. Staleness sums up the lags of the reads. Where one of these three
// is null, NoK, NoT or NoStaleness says why.
type ladderReport struct {
	Levels      []rungReport     `json:"levels"`
	Strongest   []string         `json:"strongest"`
	SmallestK   *int             `json:"smallest_k"` // null: none was found
	NoK         string           `json:"no_k,omitempty"`
	SmallestT   *int64           `json:"smallest_t"` // ns
	NoT         string           `json:"no_t,omitempty"`
	Staleness   *stalenessReport `json:"staleness"` // null: it was not measured
	NoStaleness string           `json:"no_staleness,omitempty"`
}

// rungReport is the verdict of one level. States counts the states that its search visited. FollowsFrom names
// another level whose verdict implies this one, so that no check was needed. Reason says why the verdict is
// unknown or vacuous.
type rungReport struct {
	Level       string   `json:"level"`
	Oracles     []string `json:"oracles"` // that it was checked with
	Verdict     string   `json:"verdict"`
	States      int64    `json:"states"`
	FollowsFrom string   `json:"follows_from,omitempty"`
	Reason      string   `json:"reason,omitempty"`
}

// ladderOf converts l, which may be nil. In l, a SmallestK of 0 and a negative SmallestT mean that none was found.
func ladderOf(l *consistency.Ladder) *ladderReport {
	if l == nil {
		return nil
	}
	r := &ladderReport{Strongest: orEmpty(l.Strongest), NoK: l.NoK, NoT: l.NoT, Staleness: stalenessOf(l.Staleness), NoStaleness: l.NoStaleness}
	for _, g := range l.Rungs {
		r.Levels = append(r.Levels, rungReport{g.Level, orEmpty(g.Oracles), g.Kind.String(), g.States, g.By, g.Reason})
	}
	if l.SmallestK > 0 {
		r.SmallestK = &l.SmallestK
	}
	if ns := l.SmallestT.Nanoseconds(); ns >= 0 {
		r.SmallestT = &ns
	}
	return r
}
