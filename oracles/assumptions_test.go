package oracles

import (
	"os"
	"strings"
	"testing"
)

func TestReferenceHasEveryOracleWithItsAssumptions(t *testing.T) {
	page, err := os.ReadFile("../docs/reference/oracles.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, oracle := range Builtin() {
		_, rest, found := strings.Cut(string(page), "\n| `"+oracle.Name+"` |")
		if !found {
			t.Errorf("the reference has no row for %s", oracle.Name)
		}
		if len(oracle.Assumptions) == 0 {
			t.Errorf("%s states no assumptions", oracle.Name)
		}
		row, _, _ := strings.Cut(rest, "\n")
		for _, assumption := range oracle.Assumptions {
			if !strings.Contains(row, assumption.Text) && !strings.Contains(row, "The same as") {
				t.Errorf("the row of %s lacks %q", oracle.Name, assumption.Text)
			}
		}
	}
}
