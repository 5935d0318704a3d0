package project

import (
	"io"
	"maps"
	"slices"
	"testing"

	"github.com/anishathalye/porcupine"
)

type input struct{ op, key, value string }

var kv = porcupine.Model{
	Partition: func(history []porcupine.Operation) [][]porcupine.Operation {
		byKey := map[string][]porcupine.Operation{}
		for _, op := range history {
			key := op.Input.(input).key
			byKey[key] = append(byKey[key], op)
		}
		return slices.Collect(maps.Values(byKey))
	},
	Init: func() interface{} { return "" },
	Step: func(state, in, out interface{}) (bool, interface{}) {
		if in.(input).op == "put" {
			return true, in.(input).value
		}
		return out == state, state
	},
}

func TestKV(t *testing.T) {
	for read, want := range map[string]porcupine.CheckResult{"a": porcupine.Ok, "b": porcupine.Illegal} {
		got, info := porcupine.CheckOperationsVerbose(kv, []porcupine.Operation{
			{ClientId: 0, Input: input{"put", "x", "a"}, Call: 0, Return: 10},
			{ClientId: 1, Input: input{"put", "y", "b"}, Call: 15, Return: 20},
			{ClientId: 2, Input: input{"get", "x", ""}, Call: 25, Output: read, Return: 30},
		}, 0)
		if err := porcupine.Visualize(kv, info, io.Discard); got != want || err != nil {
			t.Errorf("read %s: %s, %v", read, got, err)
		}
	}
}
