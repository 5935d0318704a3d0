package harness

// This file counts the events of a run by which a sweep says what it has reached.

import (
	"slices"

	"pinyon/consistency/report"
	"pinyon/faultnet"
	"pinyon/harness/internal/faultsupport"
	"pinyon/internal/algo"
)

// events counts the changes of leader, and each action and moment of the claim. A run without faults sets out to reach
// none of them, so it returns nil for such a run.
func (s *Summary) events(claim Claim) (list []report.EventCount) {
	if len(s.Faults) == 0 {
		return nil
	}
	if s.Statistics != nil && s.Statistics.Leadership != nil {
		leadership := s.Statistics.Leadership
		list = append(list,
			report.EventCount{Kind: report.EventLeaderChange, Count: leadership.Changes},
			report.EventCount{Kind: report.EventLeaderReturn, Count: countReturns(leadership.Periods)})
	}
	verified := map[faultnet.Kind]int{}
	for _, count := range s.Faults {
		verified[count.Kind] = count.Verified
	}
	for _, action := range claim.Actions {
		label := faultnet.Kind(action.Name)
		if faultsupport.ChangesMembers(action.Name) {
			label = faultnet.Replace
		}
		list = append(list, report.EventCount{Kind: report.EventAction, Name: action.Name, Count: verified[label]})
	}
	for _, moment := range algo.SortedKeys(s.moments) {
		list = append(list, report.EventCount{Kind: report.EventMoment, Name: moment, Count: s.moments[moment]})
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
