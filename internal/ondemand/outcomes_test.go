package ondemand_test

import (
	"maps"
	"testing"

	"pinyon/internal/ondemand"
)

// Two steps each give a key one of three values, and a later one is legal only if these are 3 and 2.
func TestOutcomesAreThoseThatALaterStepNeeds(t *testing.T) {
	s := &ondemand.Service{Table: ondemand.NewTable(maps.All(map[string]any{}), nil)}
	s.Step = func(values ondemand.Values, op int32) *ondemand.Step {
		step := &ondemand.Step{}
		if op < 2 {
			for value := range int32(3) {
				step.Next = append(step.Next, []ondemand.Change{{Key: op, Value: value + 1}})
			}
		} else if values(0) == 3 && values(1) == 2 {
			step.Next = [][]ondemand.Change{nil}
		}
		return step
	}
	if got := s.Outcomes([]int32{0, 1, 2}); !maps.Equal(got, map[int]int{0: 2, 1: 1}) {
		t.Errorf("got %v", got)
	}
}
