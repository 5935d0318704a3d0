package recorder_test

import (
	"strings"
	"testing"

	"pinyon"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/models"
)

// The lists of a built-in model are compared, saved and replayed by their content.
func TestRecordBuiltInModelWithLists(t *testing.T) {
	test := func(t pinyon.TB) {
		c := pinyon.Record(t, models.Log()).Client()
		var list []history.Value
		for i := range int64(400) {
			if c.Do(models.LogAppend(history.Int(i)), returns(models.LogOut{Value: history.Int(i)})); i != 390 {
				list = append(list, history.Int(i))
			}
			c.Do(models.LogIn{F: "read"}, returns(models.LogOut{List: models.ListOf(list...)}))
		}
	}
	first := failureOf(t, test)
	t.Setenv("PINYON_REPLAY", printed(t, first, "history"))
	again := failureOf(t, test)
	if want := `"append 390 = 390" returned`; !strings.Contains(first, want) || !strings.Contains(again, want) {
		t.Errorf("%s\nand then\n%s", first, again)
	}
}

// Lending a copy of the state to each step must not cost a model its sealed description.
func TestSealedModelKeepsItsCells(t *testing.T) {
	asked := false
	m := pinyon.Model[[]int, int, struct{}]{
		Init:  func() []int { return nil },
		Apply: func(s []int, v int) ([]int, struct{}, bool) { return append(s, v), struct{}{}, true },
		Cells: &spec.Cells[int, struct{}]{Transactions: true, Steps: func(steps []spec.CellStep, v int, _ *struct{}) ([]spec.CellStep, bool) {
			asked = true
			return append(steps, spec.CellStep{Kind: spec.CellAppend, Key: history.Int(0), Value: history.Int(int64(v))}), true
		}},
	}.Sealed()
	check := func() bool {
		asked = false
		r := pinyon.Record(t, m)
		r.Client().Do(1, returns(struct{}{}))
		wantVerdict(t, r, pinyon.Consistent)
		return asked
	}
	if !check() {
		t.Error("the cells were ignored")
	}
	m.Init = func() []int { return []int{7} }
	if check() {
		t.Error("the cells of a changed model were used")
	}
}
