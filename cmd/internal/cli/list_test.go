package cli

import (
	"strings"
	"testing"
)

func TestSectionsWrapBesideTheirNames(t *testing.T) {
	t.Setenv("COLUMNS", "40")
	var out strings.Builder
	(&Console{Stdout: &out}).PrintSections(
		Section{Title: "Empty"},
		Section{Title: "First", Rows: [][2]string{
			{"short", "a description that is too long for one line"},
			{"a-name-that-is-too-long", "its description"},
		}},
		Section{Title: "Second", Rows: [][2]string{{"x", "\x1b[31m stays text"}}})
	const want = `First:
  short  a description that is too long
         for one line
  a-name-that-is-too-long
         its description

Second:
  x  \x1b[31m stays text
`
	if out.String() != want {
		t.Errorf("got\n%s", out.String())
	}
}
