package dataset

import (
	"os"
	"path/filepath"
	"testing"
)

// The environment variables that name the collections.
const (
	Histories    = "PINYON_HISTORIES"    // histories of Jepsen, Knossos, Porcupine and others
	Transactions = "PINYON_TRANSACTIONS" // histories of transactions, with the verdicts of other checkers
)

// Dir returns the directory that the environment variable names. It skips the test if the variable is not set.
// It fails the test if the directory has no MANIFEST.tsv, so that a mistyped path cannot pass unnoticed.
func Dir(t testing.TB, variable string) string {
	t.Helper()
	dir := os.Getenv(variable)
	if dir == "" {
		t.Skipf("this test needs recorded histories; set %s to their directory", variable)
	}
	if !filepath.IsAbs(dir) {
		t.Fatalf("%s=%s must be an absolute path, because each package is tested in its own directory", variable, dir)
	}
	if _, err := os.Stat(filepath.Join(dir, "MANIFEST.tsv")); err != nil {
		t.Fatalf("%s must name a directory with a MANIFEST.tsv: %v", variable, err)
	}
	return dir
}
