package replayed

import (
	"fmt"
	"slices"

	"pinyon/consistency/anomaly/internal/story"
	"pinyon/consistency/anomaly/internal/wording"
	"pinyon/internal/algo"
	"pinyon/internal/taxonomy"
	"pinyon/internal/traits"
)

// Lock fits a lock that was granted while it was held, or released while it was not.
func (r *Replay) Lock() *story.Story {
	e, missed := r.Explorer, r.Since()
	acquires := func(y int32) bool { return e.IsUpdate(y) && e.Subject.Verb(y) != "release" }
	holders := algo.Filter(missed, acquires)
	switch {
	case e.IsUpdate(r.Culprit) && !acquires(r.Culprit):
		return r.Refused(taxonomy.NotHolder, missed...)
	case !acquires(r.Culprit) || 2*len(holders) <= len(algo.Filter(missed, e.IsUpdate)):
		return r.Refused(taxonomy.Impossible, missed...)
	}
	u := holders[0]
	s := r.NewStory(taxonomy.TwoHolders, missed, u)
	s.Links = append(s.Links,
		story.Closing(r.Culprit, u, "but "+wording.FromName+" got the lock that "+wording.ToName+" still held"))
	s.Conclusion = fmt.Sprintf("%s and %s both got the lock, and no release fits between them.", s.Ref(u), s.Ref(r.Culprit))
	switch {
	case !e.Completed(u):
		r.SayRefusal(s)
	case slices.ContainsFunc(e.Updates[e.View.Key[u]],
		func(y int32) bool { return !e.Precedes(y, u) && !e.Precedes(r.Culprit, y) && !acquires(y) }):
		s.Conclusion = fmt.Sprintf("%s and %s both got the lock, and there are too few releases to separate all the holders.",
			s.Ref(u), s.Ref(r.Culprit))
	}
	if e.Family == traits.Semaphore && len(algo.Filter(s.Ops, acquires)) > 2 {
		if s.Name = taxonomy.TooManyHolders; e.Completed(u) {
			r.SayRefusal(s)
		}
	}
	return s
}
