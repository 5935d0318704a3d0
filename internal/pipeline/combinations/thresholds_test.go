package combinations

import (
	"math/rand/v2"

	"pinyon/internal/threshold"
)

// lowerThresholds makes a short history take the paths of long ones. It returns a function that undoes that.
func lowerThresholds(d *draw, seed uint64) (restore func()) {
	r := rand.New(rand.NewPCG(seed, 1))
	var usual []int
	for _, size := range threshold.All {
		usual = append(usual, *size)
		switch d[thresholds] {
		case "all low":
			*size = 1
		case "some low":
			*size = pick(r, 1, 3, *size, *size)
		}
	}
	return func() {
		for i, size := range threshold.All {
			*size = usual[i]
		}
	}
}
