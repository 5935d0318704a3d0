package dbproxy

import "testing"

func TestCommittedAdditions(t *testing.T) {
	insert := Statement{AddsUp: true, IsInsert: true, Changes: []string{"t"}, Connection: 1, Transaction: 1}
	for name, c := range map[string]struct {
		change func(deletion, insertion *Statement)
		want   int
	}{
		"a replacement":       {func(_, _ *Statement) {}, 0},
		"another table":       {func(d, _ *Statement) { d.Changes = []string{"u"} }, 1},
		"another connection":  {func(d, _ *Statement) { d.Connection = 2 }, 1},
		"another transaction": {func(d, _ *Statement) { d.Transaction = 2 }, 1},
		"an undone delete":    {func(d, _ *Statement) { d.IsUndone = true }, 1},
		"an update":           {func(_, i *Statement) { i.IsInsert = false }, 1},
		"one row":             {func(d, i *Statement) { *d = Statement{}; i.Rows = new(1) }, 1},
		"no row":              {func(d, i *Statement) { *d = Statement{}; i.Rows = new(0) }, 0},
		"an error":            {func(d, i *Statement) { *d = Statement{}; i.HasFailed = true }, 0},
		"a rollback":          {func(d, i *Statement) { *d = Statement{}; i.IsUndone = true }, 0},
	} {
		log := []Statement{{IsDelete: true, Changes: []string{"t"}, Connection: 1, Transaction: 1}, insert}
		c.change(&log[0], &log[1])
		if got := CommittedAdditions(log); len(got) != c.want {
			t.Errorf("%s: got %+v", name, got)
		}
	}
}

func TestLogHasOutcomes(t *testing.T) {
	g := &gate{}
	g.open()
	g.observe(&Statement{}, 7, nil)
	if s := g.statements()[0]; s.Connection != 7 || !s.IsUndone {
		t.Errorf("before its reply, a statement is %+v", s)
	}
}
