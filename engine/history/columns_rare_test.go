package history_test

import (
	"testing"

	"pinyon/engine/history"
)

// A column stores a hint in one way if few operations have it, and in another if many do.
func TestRareHintsAreReadLikeCommonOnes(t *testing.T) {
	const n = 1000
	for _, every := range []int32{1, 7, 60, 100, n} {
		h := &history.Records{Ops: make([]history.Op[history.Value, history.Value], n)}
		var backwards []int32
		for i := range int32(n) {
			if i%every == 0 {
				h.Ops[i].Hints = []history.Hint{{Name: "h", Value: history.Int(int64(i))}}
			}
			backwards = append(backwards, n-1-i)
		}
		v := history.NewView(h)
		column := v.Hints["h"]
		reversed := v.Slice(backwards).Hints["h"]
		firstHalf := v.Hints.Without(func(i int32) bool { return i >= n/2 })["h"]
		doubled := column.WithInts(func(i int32) (int64, bool) { return 2 * int64(i), true })
		for i := range int32(n) {
			expect := func(name string, c *history.Column, at, want int32, wantOK bool) {
				if got, ok := c.Int(at); ok != wantOK || c.Has(at) != wantOK || ok && got != int64(want) {
					t.Fatalf("with a hint every %d operations, %s has %d (%v) at %d", every, name, got, ok, at)
				}
			}
			hasHint := i%every == 0
			expect("the column", column, i, i, hasHint)
			expect("Slice", reversed, n-1-i, i, hasHint)
			expect("Without", firstHalf, i, i, hasHint && i < n/2)
			expect("WithInts", doubled, i, 2*i, hasHint)
		}
	}
}
