package versions

// This file compares a Table with a map.

import (
	"math/rand/v2"
	"testing"

	"pinyon/engine/history"
	"pinyon/engine/spec"
)

func TestVersionTableEqualsMap(t *testing.T) {
	t.Run("sparse", func(t *testing.T) { compareVersionTable(t, Sparse) })
	t.Run("dense", func(t *testing.T) { compareVersionTable(t, Dense) })
}

func compareVersionTable(t *testing.T, bucketsPer8Writes uint64) {
	const cells, txns = 40, 2000
	rng := rand.New(rand.NewPCG(1, 3))
	// Low cells get many writes, high ones few, and the last none. Values repeat, and some are not integers.
	randomStep := func(kind spec.CellKind, cells int) spec.CellUse {
		n := int64(rng.IntN(200) - 50)
		value := history.Int(n)
		if rng.IntN(4) == 0 {
			value = history.String(value.Text())
		}
		return spec.CellUse{Kind: kind, Cell: int32(rng.IntN(1 + rng.IntN(cells))), Value: value}
	}
	uses := &spec.CellUses{Key: make([]history.Value, cells)}
	for range txns {
		uses.Steps = append(uses.Steps, []spec.CellUse{randomStep(spec.CellWrite, cells-1)})
	}
	table := NewTable(uses, bucketsPer8Writes)
	writers := map[otherVersion]int32{}
	for x, steps := range uses.Steps {
		table.Add(&steps[0], int32(x))
		version := otherVersion{cell: steps[0].Cell, value: steps[0].Value}
		if _, repeated := writers[version]; repeated {
			writers[version] = SeveralWriters
		} else {
			writers[version] = int32(x)
		}
		for range 10 {
			read := randomStep(spec.CellRead, cells)
			table.Prefetch([]spec.CellUse{read})
			want, written := writers[otherVersion{cell: read.Cell, value: read.Value}]
			if got, ok := table.Writer(&read); ok != written || table.Has(&read) != written || ok && got != want {
				t.Fatalf("cell %d, value %s: writer %d, %v; want %d, %v",
					read.Cell, read.Value.Text(), got, ok, want, written)
			}
		}
	}
}
