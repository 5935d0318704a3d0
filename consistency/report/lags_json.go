package report

import (
	"pinyon/consistency"
	"pinyon/internal/algo"
)

// lagsReport is Staleness in JSON.
type lagsReport struct {
	NotMeasured string `json:"not_measured,omitempty"` // why not; all other fields are then absent
	*measuredLags
}

// measuredLags is consistency.Lags in JSON. The table Key is embedded.
type measuredLags struct {
	Hints    []string `json:"hints"`                   // the oracles whose hints were used
	Unhinted []string `json:"unhinted_keys,omitempty"` // keys whose hints were left out, since they fit no bound
	lagTableReport
	ByValues    lagRowReport    `json:"by_values"` // the total, had there been no hints
	Replica     *lagTableReport `json:"replica"`
	Ambiguous   int             `json:"ambiguous"`             // reads that may have seen any of several writes
	Unmeasured  int             `json:"unmeasured"`            // completed reads that are in no table
	Estimated   int             `json:"estimated,omitempty"`   // reads whose lags are no lower bounds
	Unconfirmed []string        `json:"unconfirmed,omitempty"` // nodes whose greatest lags are only estimates too
	// SmallestTime and SmallestVersion are the smallest values of --max-staleness at which the history passes, as
	// a time and as a number of versions. They are null if they were not looked for.
	SmallestTime    *smallestReport `json:"smallest_time_ns"`
	SmallestVersion *smallestReport `json:"smallest_versions"`
}

type lagTableReport struct {
	Total lagRowReport   `json:"total"`
	Nodes []lagRowReport `json:"nodes"`
}

type lagRowReport struct {
	Node     string                 `json:"node,omitempty"`
	Reads    int                    `json:"reads"`
	Stale    int                    `json:"stale"`
	Share    float64                `json:"share"`   // of stale reads, from 0 to 1
	Time     *consistency.Quantiles `json:"time_ns"` // null: not measured
	Versions consistency.Quantiles  `json:"versions"`
}

// smallestReport is consistency.Smallest in JSON.
type smallestReport struct {
	Bound   *int64 `json:"bound"`    // null: it is undecided, or there is none
	AtLeast int64  `json:"at_least"` // no smaller bound holds
	Holds   *int64 `json:"holds"`    // the smallest that was found to hold; null: none was found
	None    bool   `json:"none"`     // no bound holds
}

// lagsReportOf returns m for the JSON document, or nil if the user did not ask for it.
func lagsReportOf(m Staleness) *lagsReport {
	if !m.Asked {
		return nil
	}
	if m.Lags == nil {
		return &lagsReport{NotMeasured: m.Why}
	}
	r := &measuredLags{
		Hints:           orEmpty(m.Oracles),
		Unhinted:        m.Unhinted,
		lagTableReport:  lagTableReportOf(m, &m.Key),
		ByValues:        lagRowReportOf(m, m.ByValues),
		Ambiguous:       m.Ambiguous,
		Unmeasured:      m.Unmeasured,
		Estimated:       m.Estimated,
		Unconfirmed:     m.Unconfirmed,
		SmallestTime:    smallestReportOf(m.Time),
		SmallestVersion: smallestReportOf(m.Versions),
	}
	if m.Replica != nil {
		r.Replica = new(lagTableReportOf(m, m.Replica))
	}
	return &lagsReport{measuredLags: r}
}

func lagTableReportOf(m Staleness, t *consistency.LagTable) lagTableReport {
	nodes := algo.Map(t.Nodes, func(row consistency.LagRow) lagRowReport { return lagRowReportOf(m, row) })
	return lagTableReport{Total: lagRowReportOf(m, t.Total), Nodes: orEmpty(nodes)}
}

func lagRowReportOf(m Staleness, row consistency.LagRow) lagRowReport {
	share := float64(row.Stale) / float64(max(row.Reads, 1))
	r := lagRowReport{Node: row.Node, Reads: row.Reads, Stale: row.Stale, Share: share, Versions: row.Versions}
	if m.NoTimes == "" {
		r.Time = &row.Time
	}
	return r
}

func smallestReportOf(s *consistency.Smallest) *smallestReport {
	if s == nil {
		return nil
	}
	r := &smallestReport{AtLeast: s.AtLeast, None: s.None}
	// Holds is -1 if no bound was found to hold.
	if s.Holds >= 0 {
		r.Holds = &s.Holds
	}
	if s.Holds == s.AtLeast {
		r.Bound = r.Holds
	}
	return r
}
