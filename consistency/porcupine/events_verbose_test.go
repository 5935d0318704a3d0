package porcupine_test

import (
	"bytes"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"reflect"
	"testing"

	"pinyon/consistency/porcupine"
)

// runningSum adds its input to its state, and returns the new state.
var runningSum = porcupine.Model{
	Init: func() any { return 0 },
	Step: func(state, in, out any) (bool, any) {
		sum := state.(int) + in.(int)
		return out == sum, sum
	},
}

// nestedAdditions returns a history in which an addition of 1 returns 1 during an addition of 10.
func nestedAdditions(outerResult int) []porcupine.Event {
	return []porcupine.Event{
		{ClientId: 0, Kind: porcupine.CallEvent, Value: 10, Id: 0},
		{ClientId: 1, Kind: porcupine.CallEvent, Value: 1, Id: 1},
		{ClientId: 1, Kind: porcupine.ReturnEvent, Value: 1, Id: 1},
		{ClientId: 0, Kind: porcupine.ReturnEvent, Value: outerResult, Id: 0},
	}
}

func TestCheckEventsVerboseReturnsTheLongestLinearization(t *testing.T) {
	for _, c := range []struct {
		outerResult int
		want        porcupine.CheckResult
		longest     []int
	}{
		{11, porcupine.Ok, []int{1, 0}},
		{12, porcupine.Illegal, []int{1}},
	} {
		got, info := porcupine.CheckEventsVerbose(runningSum, nestedAdditions(c.outerResult), 0)
		orders := info.PartialLinearizations()
		if got != c.want || !reflect.DeepEqual(orders, [][][]int{{c.longest}}) {
			t.Errorf("result %d: got %s and %v, want %s and %v", c.outerResult, got, orders, c.want, c.longest)
		}
	}
}

func TestVisualizePathWritesWhatVisualizeDoes(t *testing.T) {
	_, info := porcupine.CheckEventsVerbose(runningSum, nestedAdditions(12), 0)
	var want bytes.Buffer
	if err := porcupine.Visualize(runningSum, info, &want); err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	path := filepath.Join(dir, "report.html")
	if err := porcupine.VisualizePath(runningSum, info, path); err != nil {
		t.Fatal(err)
	}
	if got, err := os.ReadFile(path); err != nil || len(got) == 0 || !bytes.Equal(got, want.Bytes()) {
		t.Errorf("the file (%d bytes, error %v) is not what Visualize writes (%d bytes)", len(got), err, want.Len())
	}
	err := porcupine.VisualizePath(runningSum, info, filepath.Join(dir, "missing", "report.html"))
	if !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("a path in a missing directory gave the error %v", err)
	}
}
