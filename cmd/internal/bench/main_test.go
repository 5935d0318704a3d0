package bench_test

import (
	"os"
	"testing"

	"pinyon/cmd"
)

// TestMain lets the test program stand in for pinyon, which measures each job in a process of its own.
func TestMain(m *testing.M) {
	if len(os.Args) > 1 && os.Args[1] == "bench" {
		cmd.Main()
	}
	m.Run()
}
