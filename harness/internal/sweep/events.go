package sweep

import (
	"slices"

	"pinyon/consistency/report"
	"pinyon/faultnet"
	"pinyon/harness/adapter"
	"pinyon/harness/internal/faultsupport"
	"pinyon/internal/algo"
)

// Activity is what a store offered to a run, and what happened in the run.
type Activity struct {
	Actions    []adapter.Action
	Verified   map[faultnet.Kind]int // for each planned kind of fault or name of an action, how many were verified
	Moments    map[string]int        // for each moment of the store, how many lines of the logs matched it
	Statistics *report.Statistics    // for the leaders; it may be nil
}

// Events counts the changes of leader, and each action and moment of the store. A run without faults sets out to reach
// none of them, so it returns nil for such a run.
func (a Activity) Events() (list []report.EventCount) {
	if len(a.Verified) == 0 {
		return nil
	}
	if a.Statistics != nil && a.Statistics.Leadership != nil {
		leadership := a.Statistics.Leadership
		list = append(list,
			report.EventCount{Kind: report.EventLeaderChange, Count: leadership.Changes},
			report.EventCount{Kind: report.EventLeaderReturn, Count: countReturns(leadership.Periods)})
	}
	for _, action := range a.Actions {
		label := faultnet.Kind(action.Name)
		if faultsupport.ChangesMembers(action.Name) {
			label = faultnet.Replace
		}
		list = append(list, report.EventCount{Kind: report.EventAction, Name: action.Name, Count: a.Verified[label]})
	}
	for _, moment := range algo.SortedKeys(a.Moments) {
		list = append(list, report.EventCount{Kind: report.EventMoment, Name: moment, Count: a.Moments[moment]})
	}
	return list
}

// countReturns counts how often a node led again, after only others had led in between.
func countReturns(periods []report.LeaderPeriod) (returns int) {
	hasLed := map[string]bool{}
	var lastLeaders []string
	for _, period := range periods {
		for _, node := range period.Nodes {
			if hasLed[node] && !slices.Contains(lastLeaders, node) {
				returns++
			}
			hasLed[node] = true
		}
		if len(period.Nodes) > 0 {
			lastLeaders = period.Nodes
		}
	}
	return returns
}
