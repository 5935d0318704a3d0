package compare

import (
	"testing"
)

func TestText(t *testing.T) {
	for _, c := range []struct{ a, b, difference string }{
		{"a\nb", "a\nb", ""},
		{"a\nb\nc", "a\nx\nc", "at line 2:\n- \"b\"\n+ \"x\"\n"},
		{"a\na", "a", "at line 2:\n- \"a\"\n"},
		{"a", "a\n", "at line 2:\n+ \"\"\n"},
	} {
		if got := Text(c.a, c.b); got != c.difference {
			t.Errorf("Text(%q, %q) = %q, want %q", c.a, c.b, got, c.difference)
		}
	}
}
