package main

// This file has the mutations for the rules of the strategies that read an order from a store's hints, such as
// revision numbers, and of the check that such an order is legal and obeys all constraints. doc.go explains the
// columns of a row.

func init() {
	// checked makes a row about the check of a proposed order.
	checked := func(name, file, from, to string) mutation {
		return by("oracles", "TestFollowingHintsEqualsReference", name, "internal/witness/"+file, from, to)
	}
	add([]mutation{
		checked("An order that hints suggest must be legal.", "replay.go", `if legal < len(ops) {`, `if legal < 0 {`),
		checked("It must be legal on every key.", "replay.go", `own)); err != nil {`, `own)); key == 0 && err != nil {`),
		checked("It must obey the clocks.", "order.go", `return r.Obeyed(ops)`, `return r.Obeyed(ops) || true`),
		checked("It must obey explicit edges.", "order.go", `return r.Obeyed(order.Places(ops, n))`, `return r.Obeyed(order.Places(ops, n)) || true`),
		checked("It must obey a relation that has an index.", "order.go", `last(x, int32(at)+1) >= 0 {`, `last(x, int32(at)+1) >= 0 && false {`),
		by("oracles", "TestFollowingHintsEqualsReference", "Hints that contradict each other are not followed.", "engine/hinted.go", ` && len(r.Findings) == 0`, ``),
		by("oracles", "TestPlacesAreNumberedInOrder", "Places too far apart for one integer are ranked.", "oracles/orderby.go",
			`room /= uint64(most[d]-least[d]) + 1`, `room /= 1`),
	})
}
