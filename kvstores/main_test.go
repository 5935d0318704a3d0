package kvstores

import (
	"testing"

	"pinyon/internal/testkit/effort"
)

func TestMain(m *testing.M) {
	effort.Overlap(4)
	m.Run()
}
