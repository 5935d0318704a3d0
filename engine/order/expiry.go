package order

// This file has the order that follows from a limit on how late a pending operation can take effect.

import (
	"fmt"
	"slices"
	"time"

	"pinyon/engine/history"
)

// ExpiryName is the name of the sources that Expiry returns.
const ExpiryName = "pending-expires"

// IsExpiry reports whether s comes from Expiry.
func IsExpiry(s Source) bool { return s.Name == ExpiryName && !s.Hint }

// Expiry returns the real-time order that a level would give the pending writes of v, if each had returned limit after
// its call. Like all hard order, it binds only the pending writes that take effect. levelOrder is the Order of the
// level, or nil. The result is empty if the level puts nothing after a write in real time.
func Expiry(v *history.View, limit time.Duration, levelOrder func(*history.View, *Rules) error) ([]Source, error) {
	return OwnExpiry(v, func(int32) int64 { return int64(limit) }, levelOrder)
}

// OwnExpiry is Expiry with a limit in nanoseconds for each operation.
func OwnExpiry(v *history.View, limitOf func(x int32) int64, levelOrder func(*history.View, *Rules) error) ([]Source, error) {
	if levelOrder == nil {
		return nil, nil
	}
	r := NewRules(v.WithOwnDeadlines(limitOf))
	if err := levelOrder(r.View, r); err != nil {
		return nil, err
	}
	reason := func(a, b int32) string {
		return fmt.Sprintf("assumed to take effect by %s, the other invoked at %s", At(r.View.Return[a]), At(v.Invoke[b]))
	}
	var sources []Source
	for _, s := range r.Hard {
		if s.onAllKeys != nil {
			s.Relation = s.onAllKeys
		}
		realTime, isClock := s.Relation.(*Clock)
		if !isClock || s.Name != RealTimeName {
			continue
		}
		clock := &Clock{Name: ExpiryName, In: realTime.In, Out: make([]int64, v.N), Within: realTime.Within, Reason: reason}
		for x := range int32(v.N) {
			clock.Out[x] = OutNever
			if v.Expires(x) {
				clock.Out[x] = realTime.Out[x]
			}
		}
		if slices.ContainsFunc(clock.Out, func(out int64) bool { return out != OutNever }) {
			s.Relation = clock
			s.Name = ExpiryName
			sources = append(sources, s)
			if s.span != nil {
				s.Relation = s.span.splitOffMovedCalls(r.View, clock)
				sources = append(sources, s)
			}
		}
	}
	return sources, nil
}

// splitOffMovedCalls removes from byLines the edges to the calls that s moves back, and returns them as a clock of
// times. Neither a deadline nor a moved call has a line of its own, so lines cannot tell which of the two is earlier.
// In v, the pending writes have returned at their deadlines.
func (s *Span) splitOffMovedCalls(v *history.View, byLines *Clock) *Clock {
	byTime := *byLines
	byTime.In = slices.Repeat([]int64{InNever}, v.N)
	byTime.Out = slices.Clone(byLines.Out)
	for x := range int32(v.N) {
		if byTime.Out[x] != OutNever {
			byTime.Out[x] = v.Return[x]
		}
		if early, isMoved := s.Early(x); isMoved && byLines.In[x] != InNever {
			byTime.In[x] = add(v.Invoke[x], -early)
			byLines.In[x] = InNever
		}
	}
	return &byTime
}
