package govalue

// This file tests the shortcut by which text.go formats long strings.

import (
	"testing"

	"pinyon/engine/history"
)

func TestStringsAreShownAsRecordedValues(t *testing.T) {
	for r := range rune(0x100) {
		c := string(r)
		texts := []string{c + "bcdefghij", "abc" + c + "efghij", "abcdefghi" + c, "nullable" + c, "a b" + c + "efghij"}
		for _, s := range texts {
			if got, want := Text(s), history.String(s).Label(); got != want {
				t.Errorf("%q is shown as %s, want %s", s, got, want)
			}
		}
	}
}
