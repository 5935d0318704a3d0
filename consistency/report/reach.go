package report

// This file says which events the runs of a sweep reached. A pass says little about code that never ran, such as the
// installation of a snapshot.

import (
	"fmt"
	"slices"

	"pinyon/internal/algo"
	"pinyon/internal/phrase"
)

// The kinds of event that runs count.
const (
	EventLeaderChange = "leader-change" // another node became the leader
	EventLeaderReturn = "leader-return" // that node had led before
	EventAction       = "action"        // one of the store's actions had an effect
	EventMoment       = "moment"        // a line of a log matched one of the store's moments
)

// EventCount says how often an event happened. An event that was watched for in vain has the count 0.
type EventCount struct {
	Kind  string `json:"kind"`
	Name  string `json:"name,omitempty"` // the name of an action, or the pattern of a moment
	Count int    `json:"count"`
}

// Event words the event, as in "action compact".
func (e EventCount) Event() string {
	switch e.Kind {
	case EventLeaderChange:
		return "change of leader"
	case EventLeaderReturn:
		return "return of a former leader"
	case EventMoment:
		return "moment '" + phrase.Printable(e.Name) + "'"
	}
	return phrase.Printable(e.Kind + " " + e.Name)
}

// Reach sums up one event over the runs of one store.
type Reach struct {
	Store string `json:"store"`
	EventCount
	Runs    int `json:"runs"`    // in how many runs it happened
	Watched int `json:"watched"` // how many runs watched for it
}

// Heading returns "reached" or "never".
func (r Reach) Heading() string {
	if r.Runs == 0 {
		return "never"
	}
	return "reached"
}

// String returns a text such as "action compact on etcd: 31 times, in 4 of 10 runs".
func (r Reach) String() string {
	event := r.Event() + " on " + phrase.Printable(r.Store)
	watched := phrase.Count(r.Watched, "run")
	if r.Runs == 0 {
		return fmt.Sprintf("%s: not seen in %s", event, watched)
	}
	return fmt.Sprintf("%s: %s, in %s of %s", event, phrase.Count(r.Count, "time"), phrase.Number(r.Runs), watched)
}

// ReachOf sums up the events of runs. The events that never happened come last.
func ReachOf(runs []SweepRun) (list []Reach) {
	indexOf := map[[3]string]int32{}
	for _, run := range runs {
		for _, event := range run.Events {
			index, isNew := algo.Number(indexOf, [3]string{run.Store, event.Kind, event.Name})
			if isNew {
				list = append(list, Reach{Store: run.Store, EventCount: EventCount{Kind: event.Kind, Name: event.Name}})
			}
			total := &list[index]
			total.Count += event.Count
			total.Runs += min(event.Count, 1)
			total.Watched++
		}
	}
	slices.SortStableFunc(list, func(a, b Reach) int { return min(b.Runs, 1) - min(a.Runs, 1) })
	return list
}
