package main

import "testing"

// TestTableStands: every fragment occurs once in its file, and no rule has two rows.
func TestTableStands(t *testing.T) {
	root, err := moduleRoot()
	if err != nil {
		t.Fatal(err)
	}
	if err := standing(root, mutations); err != nil {
		t.Error(err)
	}
	seen := map[string]bool{}
	for _, m := range mutations {
		if seen[m.Name] {
			t.Errorf("%s: two rows have this name", m.Name)
		}
		seen[m.Name] = true
	}
}
