package main

// This file has the mutations for the quick tests that an order from hints obeys a dependency graph, or a bound on
// staleness.

func init() {
	staged := func(name, from, to string) mutation {
		return by("engine/order", "TestStagesCoverTheGraph", name, "engine/order/dependencies_stages.go", from, to)
	}
	add([]mutation{
		staged("An order must follow the stages of a dependency graph.", `s.out[op] < latest {`, `s.out[op] < latest-2 {`),
		staged("It must keep each batch in order.", `d.h.Pos[b] < d.h.Pos[a] {`, `d.h.Pos[b] < d.h.Pos[a]-1 {`),
		staged("A read follows the whole cell of a write that it waits for.",
			`ofCell[d.cell[next]].last)`, `ofCell[d.cell[next]].first)`),
		staged("A read precedes the whole cell of a write that waits for it.", `ofCell[cell].first)`, `ofCell[cell].last)`),
		by("consistency", "TestFollowingHintsKeepsTheStalenessBound", "The hinted order must keep the bound on versions.",
			"consistency/internal/question/clauses.go", `return level.CheckMissedWrites(s.Rules(), ops)`, `return nil`),
	})
}
