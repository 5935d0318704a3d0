package govalue

// This file tests the shortcut by which text.go formats long strings.

import (
	"testing"

	"pinyon/engine/history"
)

func TestStringsAreShownAsRecordedValues(t *testing.T) {
	for r := range rune(0x100) {
		c := string(r)
		for _, s := range []string{c + "bcdefghij", "abc" + c + "efghij", "abcdefghi" + c, "nullable" + c} {
			if got, want := Text(s), history.String(s).Label(); got != want {
				t.Errorf("%q is shown as %s, want %s", s, got, want)
			}
		}
	}
}
