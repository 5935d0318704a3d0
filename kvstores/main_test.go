package kvstores

import (
	"testing"

	"pinyon/bench/effort"
)

func TestMain(m *testing.M) {
	effort.Overlap(4)
	m.Run()
}
