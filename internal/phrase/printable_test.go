package phrase

import "testing"

func TestPrintable(t *testing.T) {
	for _, c := range []struct{ text, line, lines string }{
		{"naïve std::map [::1]:80 ::1 ## a", "naïve std::map [::1]:80 ::1 ## a", "naïve std::map [::1]:80 ::1 ## a"},
		{"a\x1b[2J\r\u009b\u202e\u2028", `a\x1b[2J\r\u009b\u202e\u2028`, `a\x1b[2J\r\u009b\u202e\u2028`},
		{"::error::x", `\x3a:error::x`, `\x3a:error::x`},
		{"a\n\t::error::x", `a\n\t::error::x`, "a\n\t" + `\x3a:error::x`},
		{"\u00a0::a ::B c::", `\u00a0::a \x3a:B c::`, `\u00a0::a \x3a:B c::`},
		{"a ###[error] ##vso[b]", `a ##\x23[error] #\x23vso[b]`, `a ##\x23[error] #\x23vso[b]`},
		{"\x9b", "\ufffd", "\ufffd"},
	} {
		if got := Printable(c.text); got != c.line || Printable(got) != got {
			t.Errorf("Printable(%q) = %q, want %q", c.text, got, c.line)
		}
		if got := PrintableLines(c.text); got != c.lines || PrintableLines(got) != got {
			t.Errorf("PrintableLines(%q) = %q, want %q", c.text, got, c.lines)
		}
	}
}
