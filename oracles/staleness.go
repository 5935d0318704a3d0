package oracles

import (
	"fmt"
	"math"
	"slices"
	"sort"
	"strconv"
	"strings"
	"time"

	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/oracles/rule"
)

// staleness says how far a read may lag, in the store's own log: a write knows
// its entry, a read the last entry that its replica had applied. A read that
// misses more than entries of the entries acknowledged more than time before it
// was invoked is a finding. Nothing sees the future: what returned before a
// write was invoked comes before the write.
type staleness struct {
	write, read string
	entries     int64
	time        time.Duration
	// hasNoDistance says that the difference of two hints is no number of entries, as with ranks and times.
	hasNoDistance bool
}

// apply decides it in O(n log n).
func (s *staleness) apply(v *history.View, in scope, r *order.Rules) error {
	if v.Read == nil {
		return rule.ErrCannotTell
	}
	if v.Untimed && s.time > 0 {
		return &history.Error{Msg: "the oracle has a time bound, but some events have no timestamp"}
	}
	write := func(i int32) bool { return !v.Read[i] }
	read := func(i int32) bool { return v.Read[i] }
	into, seen := order.Span{To: write}, order.Span{From: v.MakesVersion, To: read}
	if s.time > 0 {
		seen.Early = func(i int32) (int64, bool) { return int64(s.time), v.Read[i] }
	}
	into.Within = in.within(v)
	seen.Within = into.Within
	for _, source := range order.RealTime(v, into) {
		r.AddHard(order.RealTimeName, source.Relation)
	}
	last := slices.Repeat([]int32{-1}, v.N) // the write of the greatest entry that a read must know, -1: none
	for _, source := range order.RealTime(v, seen) {
		s.latest(v, source.Relation.(*order.Clock), last)
	}
	seen.Early = nil
	for i, w := range last {
		s.judge(v, r, int32(i), w, &seen)
	}
	return nil
}

// latest raises the last write of each read by those that precede it on a clock.
func (s *staleness) latest(v *history.View, c *order.Clock, last []int32) {
	entry := func(i int32) int64 { n, _ := v.Hints[s.write].Int(i); return n }
	writesOf := map[int32][]int32{} // by group, sorted by Out
	for i := range int32(v.N) {
		if _, ok := v.Hints[s.write].Int(i); ok && v.MakesVersion(i) && !v.Info[i] && c.GroupOf(i) >= 0 {
			writesOf[c.GroupOf(i)] = append(writesOf[c.GroupOf(i)], i)
		}
	}
	best := make([]int32, v.N) // of the writes of a group up to this one, the one of the greatest entry
	for _, writes := range writesOf {
		order.SortBy(writes, c.Out)
		for k, w := range writes {
			best[w] = w
			if k > 0 && entry(best[writes[k-1]]) >= entry(w) {
				best[w] = best[writes[k-1]]
			}
		}
	}
	for i := range int32(v.N) {
		if !v.Read[i] || v.Info[i] {
			continue
		}
		writes := writesOf[c.GroupOf(i)]
		k := sort.Search(len(writes), func(k int) bool { return c.Out[writes[k]] >= c.In[i] })
		if k > 0 && (last[i] < 0 || entry(best[writes[k-1]]) > entry(last[i])) {
			last[i] = best[writes[k-1]]
		}
	}
}

// judge adds a finding where read i lags too far behind write w. acked says which writes
// were acknowledged before a read.
func (s *staleness) judge(v *history.View, r *order.Rules, i, w int32, acked *order.Span) {
	applied, ok := v.Hints[s.read].Int(i)
	if !ok || w < 0 {
		return
	}
	entry, _ := v.Hints[s.write].Int(w)
	if applied >= entry || uint64(entry)-uint64(applied) <= uint64(s.entries) {
		return
	}
	when := "before"
	if s.time > 0 {
		when = fmt.Sprintf("more than %v before", s.time)
	}
	appliedText, _ := v.Hints[s.read].Text(i)
	entryText, _ := v.Hints[s.write].Text(w)
	r.Findings = append(r.Findings, order.Finding{Ops: []int32{w, i},
		Words: fmt.Sprintf("the read saw the log up to %s %s, but %s %s was acknowledged %s it began",
			s.read, appliedText, s.write, entryText, when),
		Measure: func() (history.Lag, int32) { return s.measure(v, order.RealTime(v, *acked), i, w) }})
}

// measure returns the lag of read i, which missed write w, and the first write that it missed.
func (s *staleness) measure(v *history.View, acked []order.Source, i, w int32) (lag history.Lag, first int32) {
	applied, _ := v.Hints[s.read].Int(i)
	first = w
	for u := range int32(v.N) {
		entry, ok := v.Hints[s.write].Int(u)
		if !ok || entry <= applied || !slices.ContainsFunc(acked, func(c order.Source) bool { return c.Precedes(u, i) }) {
			continue
		}
		if s.hasNoDistance {
			lag.Versions++
		} else {
			lag.Versions = max(lag.Versions, int64(min(uint64(entry)-uint64(applied), math.MaxInt64)))
		}
		if v.Ret[u] < v.Ret[first] {
			first = u
		}
	}
	if !v.Untimed {
		lag.Time = time.Duration(max(0, v.Clock().Gap(int(first), int(i))))
	}
	return lag, first
}

// bound is order.Oracle.Bound; s may be nil.
func (s *staleness) bound() *history.Lag {
	switch {
	case s == nil:
		return nil
	case s.time == 0:
		return &history.Lag{Time: -1, Versions: s.entries}
	case s.entries == 0:
		return &history.Lag{Time: s.time, Versions: -1}
	}
	return &history.Lag{Time: s.time, Versions: s.entries}
}

// appliedName is what the names of the oracle begin with.
const appliedName = "applied-staleness"

// applied returns the oracle with the entries and the time of s, which name spells out.
func applied(name string, s staleness) builtin {
	const doc = `Limits how far a replica may lag behind the whole log.
It needs a bound, such as applied-staleness:t=100ms or applied-staleness:k=3. With t,
a read must not miss an entry that was acknowledged more than t before it began. With k,
it may miss at most k entries. With both, it may miss at most k entries older than t.
Operations are ordered as by applied-index, and a write also comes after whatever
returned before it was called. Two acknowledged writes with the same index are a
violation. Use with the level prefix-linearizable, which sets no bound of its own.`
	s.write, s.read = "index", "applied"
	return numberedBy(name, doc, []string{s.write, s.read}, document{
		allKeys:   true,
		orderBy:   numberLine(s.write, s.read),
		unique:    anyParts([]string{s.write}),
		staleness: &s,
		design:    design{}.withOwnPositions(),

		servesAnyLog: true,
	})
}

// CheckBounds rejects the name of a built-in oracle that needs a bound and has
// none. Use it on names that users supply: Lookup reads a missing bound as 0, as
// existing proof files require.
func CheckBounds(name string) error {
	if base, _ := splitSettings(name); strings.TrimSuffix(base, ":") == appliedName {
		return fmt.Errorf("%s needs a bound, e.g. %[1]s:t=100ms or %[1]s:k=3 (k=0 allows no lag)", appliedName)
	}
	return nil
}

// appliedStaleness is the oracle with its bounds: "applied-staleness", or with
// ":k=3", ":t=100ms" or ":k=3,t=100ms"; what is not named is 0.
func appliedStaleness(name string) (order.Oracle, error) {
	var s staleness
	_, text, _ := strings.Cut(name, ":")
	for _, p := range strings.Split(text, ",") {
		key, value, _ := strings.Cut(p, "=")
		var err error
		switch {
		case text == "":
		case key == "k":
			s.entries, err = strconv.ParseInt(value, 10, 64)
		case key == "t":
			s.time, err = time.ParseDuration(value)
		default:
			err = fmt.Errorf("unknown bound %q", key)
		}
		if err != nil || s.entries < 0 || s.time < 0 {
			return order.Oracle{}, fmt.Errorf("invalid oracle %q: bounds are k (log entries) and t (a duration), e.g. %s:k=3,t=100ms", name, appliedName)
		}
	}
	return applied(name, s).oracle, nil
}
