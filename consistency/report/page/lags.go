package page

// This file makes the section "How stale the reads were", for a check with --staleness or with a bound on
// staleness. The section has the tables and sentences of the text report, and two kinds of plot for the nodes
// that lagged most: the greatest lag over the time of the run, and the chance that a read is fresh.

import (
	"cmp"
	"context"
	"math"
	"slices"

	"pinyon/consistency"
	"pinyon/consistency/anomaly"
	"pinyon/consistency/report"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/internal/algo"
)

// The resolution of the plots, which bounds their size.
const (
	maxLagColumns = 240 // a plot of lags divides the run into at most so many equal periods,
	minLagColumns = 60  // and at least so many
	maxLagNodes   = 6   // the nodes that are plotted

	// These are for the plot of freshness; see run.freshness.
	maxSampledReads  = 20_000 // about so many reads are looked at
	freshnessBins    = 13     // the intervals of its time axis
	binsPerDecade    = 4      // so many of them span a factor of ten
	minPairsPerPoint = 20     // the least number of pairs of a read and a write from which a chance is computed
)

// A plot of a handful of points says less than the table does, so it is left out.
const (
	minPlottedReads = 20 // for any plot
	minCurvePoints  = 3  // for the plot of freshness, in at least one curve
)

// lagPlots are the data from which the script draws the plots.
type lagPlots struct {
	Nodes []string  `json:"nodes"` // the names of the plotted nodes
	Plots []lagPlot `json:"plots"` // one in time, one in versions, or both
	// Fresh has a curve for each node. A point {t, chance} says how likely a read that is called t ns after
	// a write of its key returned is to see that write and all that returned before it.
	Fresh [][][2]float64 `json:"fresh,omitempty"`
}

// A lagPlot shows lag over the time of the run, which is divided into columns. Key and Replica have the
// greatest lag by node and by column, or -1 where no measured read was called.
type lagPlot struct {
	InTime        bool      `json:"inTime"` // the lags are in ns; otherwise in versions
	Key           [][]int64 `json:"key"`
	Replica       [][]int64 `json:"replica,omitempty"`
	Bound         *int64    `json:"bound,omitempty"`     // drawn as a line; nil: none
	Label         string    `json:"label,omitempty"`     // of the bound
	BoundsReplica bool      `json:"ofReplica,omitempty"` // the bound applies to Replica, and not to Key
}

// lagSection is what the template lags.html prints.
type lagSection struct {
	Tables    []lagTable
	Sentences []string
	Plotted   bool   // there are enough reads for plots
	Replicas  bool   // the lags of replicas are plotted
	Fresh     bool   // the chance of a fresh read is plotted
	Bound     string // in words; "" if none is drawn
	MoreNodes int    // the nodes that are not plotted
}

type lagTable struct {
	Title string
	Rows  [][]string
}

// Label names a column in full. On a narrow screen, each cell shows its label instead of the table's heading.
func (lagTable) Label(column int) string {
	return [...]string{
		"node", "reads", "stale",
		"median time", "p99 time", "max time",
		"median versions", "p99 versions", "max versions",
	}[column]
}

// staleness is the measured lags of a history, with the bound that it was checked against.
type staleness struct {
	report.Staleness
	bound         *history.Lag // nil if there is none to draw
	boundsReplica bool         // the bound is an oracle's, on how far a replica may lag; otherwise it is the level's
}

// measureLags returns the lags for the page. It measures them if the check had a bound on staleness but
// did not measure them itself. It returns nil if the check was not about staleness, or no read was measured.
func measureLags(in *report.Input) *staleness {
	s := &staleness{Staleness: in.Staleness}
	// The bound is the level's, or else that of the first oracle that limits how far a replica may lag.
	s.bound, _ = in.CheckedLevel.StalenessBound()
	for _, oracle := range in.CheckedOracles {
		if s.bound == nil && oracle.Bound != nil {
			s.bound = oracle.Bound
			s.boundsReplica = true
		}
	}
	notTried := s.Lags == nil && s.Why == "" // Why says why a measurement failed
	if notTried && s.bound != nil && !in.Subject.View.NoRealTime() {
		// StalenessOracles are those that the user named, or else a guess from the names of the hints.
		options := consistency.LagOptions{Options: consistency.Options{Oracles: in.StalenessOracles()}}
		s.Lags, _ = consistency.MeasureLags(cmp.Or(in.Context, context.Background()), in.Subject, options)
	}
	if s.Lags == nil || s.Key.Total.Reads == 0 {
		return nil
	}
	// An oracle with both parts allows a read to miss so many writes among those older than the time. A read
	// may then exceed either part alone, so neither can be drawn as a line that reads must stay below.
	if s.boundsReplica && s.bound.Time >= 0 && s.bound.Versions >= 0 {
		s.bound = nil
	}
	return s
}

// lagSection returns the text of the section and the data of its plots. Either is nil if the page lacks it.
func (b builder) lagSection() (*lagSection, *lagPlots) {
	s := b.lags
	if s == nil {
		return nil, nil
	}
	section := &lagSection{Sentences: b.limits.Sentences(b.in.LagSentences(s.Staleness)...), Replicas: s.Replica != nil}
	addTable := func(title string, table *consistency.LagTable) {
		section.Tables = append(section.Tables, lagTable{Title: title, Rows: report.LagRows(s.Lags, table)})
	}
	addTable(s.Title(), &s.Key)
	if section.Replicas {
		addTable("Replica lag across all keys (from hints)", s.Replica)
	}
	section.Plotted = s.Key.Total.Reads >= minPlottedReads
	if !section.Plotted {
		return section, nil
	}

	nodes := b.choosePlottedNodes(s)
	name := func(code int32) string { return cmp.Or(b.limits.Short(b.v.NodeName[code]), "(no node)") }
	plots := &lagPlots{Nodes: algo.Map(nodes.codes, name)}
	section.MoreNodes = nodes.omitted

	// Plot each measure that the bound has. Without a bound, plot time if the history has times.
	bound := *cmp.Or(s.bound, &history.Lag{Time: -1, Versions: -1})
	timed := s.NoTimes == "" // NoTimes says why lags are known only in versions
	if timed && (bound.Time >= 0 || bound.Versions < 0) {
		plots.Plots = append(plots.Plots, b.lagPlot(s, nodes, history.Lag{Time: bound.Time, Versions: -1}, true))
	}
	if !timed || bound.Versions >= 0 {
		plots.Plots = append(plots.Plots, b.lagPlot(s, nodes, history.Lag{Time: -1, Versions: bound.Versions}, false))
	}
	if s.bound != nil {
		section.Bound = anomaly.BoundText(bound)
	}
	if timed && s.Key.Total.Time.Max > 0 {
		curves := b.freshness(s, nodes)
		section.Fresh = slices.ContainsFunc(curves, func(c [][2]float64) bool { return len(c) >= minCurvePoints })
		if section.Fresh {
			plots.Fresh = curves
		}
	}
	return section, plots
}

// plottedNodes are the nodes that the plots show.
type plottedNodes struct {
	codes       []int32 // sorted by the nodes' names
	indexByCode []int32 // the inverse of codes; -1 for a node that is not plotted
	omitted     int     // how many other nodes have measured reads
}

// choosePlottedNodes chooses the nodes whose reads lagged most, in versions.
func (r *run) choosePlottedNodes(s *staleness) (nodes plottedNodes) {
	greatestLag := slices.Repeat([]int32{-1}, len(r.v.NodeName)) // by code; -1 until the node has a measured read
	for op, lag := range s.Key.Reads {
		if lag.Sight != consistency.Measured {
			continue
		}
		code := r.v.Node[op]
		if greatestLag[code] < 0 {
			nodes.codes = append(nodes.codes, code)
		}
		greatestLag[code] = max(greatestLag[code], lag.Versions)
	}
	algo.Sort32StableFunc(nodes.codes, func(a, b int32) int { return cmp.Compare(greatestLag[b], greatestLag[a]) })
	nodes.omitted = max(0, len(nodes.codes)-maxLagNodes)
	nodes.codes = head(nodes.codes, maxLagNodes)
	algo.Sort32Func(nodes.codes, func(a, b int32) int { return cmp.Compare(r.v.NodeName[a], r.v.NodeName[b]) })
	nodes.indexByCode = order.Places(nodes.codes, len(greatestLag))
	return nodes
}

// lagPlot returns the plot of the lags in time, or else in versions. The part of bound that is not plotted must be
// -1. Each read counts in the column, or period of the run, in which it was called.
func (r *run) lagPlot(s *staleness, nodes plottedNodes, bound history.Lag, inTime bool) lagPlot {
	readsPerNode := s.Key.Total.Reads / len(nodes.codes) // more columns than that would leave gaps
	columns := min(maxLagColumns, max(readsPerNode, minLagColumns))
	greatestLags := func(table *consistency.LagTable) (byNode [][]int64) {
		for range nodes.codes {
			byNode = append(byNode, slices.Repeat([]int64{-1}, columns))
		}
		for op, lag := range table.Reads {
			node := nodes.indexByCode[r.v.Node[op]]
			if node < 0 || lag.Sight != consistency.Measured {
				continue
			}
			greatest := &byNode[node][r.column(r.v.Invoke[op], columns)]
			if inTime {
				*greatest = max(*greatest, lag.Time)
			} else {
				*greatest = max(*greatest, int64(lag.Versions))
			}
		}
		return byNode
	}
	p := lagPlot{InTime: inTime, Key: greatestLags(&s.Key)}
	if s.Replica != nil {
		p.Replica = greatestLags(s.Replica)
		p.BoundsReplica = s.boundsReplica
	}
	if limit := max(int64(bound.Time), bound.Versions); limit >= 0 { // the other part is -1
		p.Bound = &limit
		p.Label = "bound " + anomaly.BoundText(bound)
	}
	return p
}

// freshness returns lagPlots.Fresh: for each node, how the chance of a fresh read grows with the time since
// a write returned. This is the observed t-visibility of Bailis et al., "Probabilistically Bounded Staleness
// for Practical Partial Quorums", VLDB 2012.
//
// Every pair of a read and an earlier write of its key is one observation. Its distance is the time from the
// write's return to the read's call. The pair counts as missed if the read's lag is at least that distance,
// because the read then missed this write or an older one. For example, a read that lags by 5 ms makes a missed
// pair with a write that returned 3 ms before it, and a fresh pair with one that returned 8 ms before it.
//
// The pairs are counted in bins by distance. The bins grow geometrically, and the last ends a little beyond
// the greatest lag. Binary searches in the sorted returns of the writes count a read's pairs in each bin.
func (r *run) freshness(s *staleness, nodes plottedNodes) [][][2]float64 {
	v := r.v
	clock := v.Clock()
	writeReturns := make([][]int64, len(v.KeyName)) // by key: when its completed writes had certainly returned
	for op := range v.N {
		if !v.Read[op] && !v.Info[op] {
			_, latestReturn := clock.Interval(op)
			writeReturns[v.Key[op]] = append(writeReturns[v.Key[op]], latestReturn)
		}
	}
	for _, returns := range writeReturns {
		algo.Sort64(returns)
	}
	var edges [freshnessBins + 1]float64 // bin i has the distances from edges[i] up to, but without, edges[i+1]
	for i := range edges {
		edges[i] = float64(s.Key.Total.Time.Max+1) * math.Pow(10, float64(i+1-freshnessBins)/binsPerDecade)
	}

	pairs := make([][freshnessBins]int, len(nodes.codes))  // by node and bin
	missed := make([][freshnessBins]int, len(nodes.codes)) // likewise
	stride := 1 + s.Key.Total.Reads/maxSampledReads
	for op := 0; op < v.N; op += stride {
		lag := s.Key.Reads[op]
		node := nodes.indexByCode[v.Node[op]]
		if lag.Sight != consistency.Measured || node < 0 {
			continue
		}
		earliestCall, _ := clock.Interval(op)
		// writesBeyond counts the writes of the key that returned at least distance before the read's call.
		writesBeyond := func(distance int64) int {
			count, _ := slices.BinarySearch(writeReturns[v.Key[op]], earliestCall-distance+1)
			return count
		}
		for bin := range freshnessBins {
			from := int64(edges[bin])
			to := int64(edges[bin+1])
			pairs[node][bin] += writesBeyond(from) - writesBeyond(to)
			if lag.Versions > 0 && lag.Time >= from {
				missed[node][bin] += writesBeyond(from) - writesBeyond(min(to, lag.Time+1))
			}
		}
	}
	curves := make([][][2]float64, len(nodes.codes))
	for node := range curves {
		curves[node] = freshnessCurve(edges[:], pairs[node][:], missed[node][:])
	}
	return curves
}

// freshnessCurve turns the counts of one node into points {distance, chance}, one for each bin. A bin with
// too few pairs for a meaningful chance is merged into the next. The distance of a point is the geometric
// mean of its pairs' distances, with each pair taken to lie in the middle of its bin.
func freshnessCurve(edges []float64, pairs, missed []int) [][2]float64 {
	curve := [][2]float64{}
	// These are sums over the bins since the last point.
	var allPairs, missedPairs int
	var logDistances float64
	for bin := range pairs {
		allPairs += pairs[bin]
		missedPairs += missed[bin]
		logDistances += float64(pairs[bin]) * math.Log(edges[bin]*edges[bin+1]) / 2
		if allPairs >= minPairsPerPoint || allPairs > 0 && bin == len(pairs)-1 {
			distance := math.Ceil(math.Exp(logDistances / float64(allPairs)))
			// The chance is rounded down to three decimals, so that it is 1 only if no pair was missed.
			chance := float64((allPairs-missedPairs)*1000/allPairs) / 1000
			curve = append(curve, [2]float64{distance, chance})
			allPairs = 0
			missedPairs = 0
			logDistances = 0
		}
	}
	return curve
}
