package views_test

import (
	"testing"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/models"
)

func TestConfirmRefusesAWrongSource(t *testing.T) {
	one, two := history.Int(1), history.Int(2)
	s, err := spec.Erase(&history.Of[models.RegisterIn, history.Value]{Ops: []history.Op[models.RegisterIn, history.Value]{
		{Process: 0, Key: "x", In: models.Write(one), Return: 1},
		{Process: 1, Key: "x", In: models.Write(two), Return: 1},
		{Process: 2, Key: "y", In: models.Write(one), Return: 1},
		{Process: 3, Key: "x", In: models.RegisterIn{F: "read"}, Out: one, Return: 1},
	}}, models.Register(history.Int(0)))
	if err != nil {
		t.Fatal(err)
	}
	for source, write := range map[string]int32{"its write": 0, "another value": 1, "another key": 2, "the initial value": -1} {
		if err := problem(s).Confirm([]spec.SawEdge{{Op: 3, Write: write}}); (err == nil) != (write == 0) {
			t.Errorf("the read saw %s: %v", source, err)
		}
	}
}
