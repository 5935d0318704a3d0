package measure

import (
	"cmp"
	"context"
	"errors"
	"math"
	"slices"

	"pinyon/consistency/internal/strategy"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// Staleness is how stale the reads of a history certainly were, read by read:
// counts of what ReadAges says of each.
type Staleness struct {
	// Timed: ages in time were measured; NoTimes says why not.
	Timed   bool
	NoTimes string
	Total   StaleCount

	// Reads that are in no other count: see Sight.
	Unwritten, Unsettled, Unnamed, Unanswered int

	Versions []StaleBucket // stale reads by age in versions: 1, 2, 3, 4 to 7, 8 to 15, ...
	Times    []StaleBucket // by age in ns: below 1000, then powers of ten; nil unless Timed

	// Keys and Nodes are the measured reads by key and by the node that was
	// asked, the most stale reads first. Operations without a node are left out.
	Keys, Nodes []StaleCount
	// Slices are the measured reads by when they were invoked: staleSlices equal
	// parts of the run. From and To are ns, or positions of events in the file
	// unless Timed.
	Slices []StaleSlice
}

// StaleCount counts measured reads.
type StaleCount struct {
	Name        string // of the key or node
	Reads       int    // measured
	Stale       int
	MaxVersions int   // the greatest age in versions
	MaxTime     int64 // the greatest age in ns
}

// StaleBucket counts the stale reads of ages From to To, To included.
type StaleBucket struct {
	From, To int64
	Count    int
}

// StaleSlice is a part of the run, To not included.
type StaleSlice struct {
	From, To int64
	StaleCount
}

// staleSlices is the number of parts into which a run is cut.
const staleSlices = 10

// MeasureStaleness implements consistency.MeasureStaleness.
func MeasureStaleness(ctx context.Context, s *spec.Subject, o strategy.Options) (m *Staleness, err error) {
	ages, err := ReadAges(ctx, s, o)
	if err != nil {
		return nil, err
	}
	v := s.View
	m = &Staleness{Timed: timed(v), NoTimes: noTimes(v)}
	first, last := firstAndLastTime(v, v.Call, v.Ret)
	width := (last-first)/staleSlices + 1 // so the parts reach beyond the last event
	for n := range int64(staleSlices) {
		m.Slices = append(m.Slices, StaleSlice{From: first + n*width, To: first + (n+1)*width})
	}
	keys, nodes := make([]StaleCount, len(v.KeyName)), make([]StaleCount, len(v.NodeName))
	m.Versions = versionBuckets(ages)
	m.Times = timeBuckets(m.Timed)
	for x, a := range ages {
		switch a.Sight {
		case Measured:
			m.Total.add(a)
			keys[v.Key[x]].add(a)
			nodes[v.Node[x]].add(a)
			m.Slices[(v.Call[x]-first)/width].add(a)
			fill(m.Versions, int64(a.Versions))
			if a.Versions > 0 {
				fill(m.Times, a.Time)
			}
		case Unwritten:
			m.Unwritten++
		case Unsettled:
			m.Unsettled++
		case Unnamed:
			m.Unnamed++
		case Unanswered:
			m.Unanswered++
		}
	}
	m.Keys, m.Nodes = worst(keys, v.KeyName, v.KeyOrder()), worst(nodes, v.NodeName, namedNodes(v))
	return m, nil
}

// timed reports whether the recorded times are what orders the events.
func timed(v *history.View) bool { return noTimes(v) == "" }

// noTimes says why they are not.
func noTimes(v *history.View) string {
	switch {
	case v.Untimed:
		return "some events have no time"
	case v.Order != history.ByTime:
		return "events are ordered by line, not by time"
	}
	return ""
}

func (c *StaleCount) add(a Age) {
	c.Reads++
	if a.Versions > 0 {
		c.Stale++
		c.MaxVersions, c.MaxTime = max(c.MaxVersions, int(a.Versions)), max(c.MaxTime, a.Time)
	}
}

// firstAndLastTime returns the first call and the last event of the run, on the clock of these
// columns.
func firstAndLastTime(v *history.View, call, ret []int64) (first, last int64) {
	if v.N == 0 {
		return 0, 0
	}
	first, last = slices.Min(call), slices.Max(call)
	for x, pending := range v.Info {
		if !pending {
			last = max(last, ret[x])
		}
	}
	return first, last
}

// versionBuckets are the ages 1, 2, 3 and then from each power of two to the
// next, as far as some age goes.
func versionBuckets(ages []Age) []StaleBucket {
	greatest := int64(0)
	for _, a := range ages {
		greatest = max(greatest, int64(a.Versions))
	}
	buckets := []StaleBucket{}
	for from := int64(1); from <= greatest; {
		to := from
		if from >= 4 {
			to = 2*from - 1
		}
		buckets = append(buckets, StaleBucket{From: from, To: to})
		from = to + 1
	}
	return buckets
}

// timeBuckets are the ages below a microsecond, and then one for each power of
// ten; the last, from a thousand seconds on, has no end.
func timeBuckets(timed bool) []StaleBucket {
	if !timed {
		return nil
	}
	buckets := []StaleBucket{{From: 0, To: 999}}
	for from := int64(1000); from < 1e12; from *= 10 {
		buckets = append(buckets, StaleBucket{From: from, To: 10*from - 1})
	}
	return append(buckets, StaleBucket{From: 1e12, To: math.MaxInt64})
}

// fill counts an age in its bucket, if there is one.
func fill(buckets []StaleBucket, age int64) {
	for i := range buckets {
		if buckets[i].From <= age && age <= buckets[i].To {
			buckets[i].Count++
		}
	}
}

// worst names the counts and sorts those that have reads: the most stale reads
// first, then the greatest ages, then in the given order.
func worst(counts []StaleCount, names []string, order []int32) []StaleCount {
	list := []StaleCount{}
	for _, code := range order {
		if c := counts[code]; c.Reads > 0 {
			c.Name = names[code]
			list = append(list, c)
		}
	}
	algo.SortStableFunc(list, func(a, b StaleCount) int {
		return cmp.Or(cmp.Compare(b.Stale, a.Stale), cmp.Compare(b.MaxVersions, a.MaxVersions), cmp.Compare(b.MaxTime, a.MaxTime))
	})
	return list
}

// namedNodes returns the codes of the nodes that have a name, by name.
func namedNodes(v *history.View) []int32 {
	order := algo.Filter(algo.Identity(len(v.NodeName)), func(node int32) bool { return v.NodeName[node] != "" })
	algo.Sort32Func(order, func(a, b int32) int { return cmp.Compare(v.NodeName[a], v.NodeName[b]) })
	return order
}

// ErrNoSight is returned where the model does not say which write a read saw.
var ErrNoSight = errors.New("with this model, a read does not identify the write that it saw")
