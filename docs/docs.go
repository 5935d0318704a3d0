package docs

import (
	_ "embed"
	"strings"
)

// Levels is the text of docs/reference/levels.md, which defines every level.
//
//go:embed reference/levels.md
var Levels string

// LevelsChart is the text of levels.svg, a chart of which levels are stronger than which.
//
//go:embed reference/levels.svg
var LevelsChart string

// neighbors has a section for each level, which starts with the line "# NAME".
//
//go:embed reference/neighbors.txt
var neighbors string

// Neighbors returns a text that names the next stronger and weaker levels of a built-in level, and example
// histories that tell them apart. level is a name without parameters. The text is "" for any other name.
func Neighbors(level string) string {
	_, text, _ := strings.Cut(neighbors, "\n# "+level+"\n")
	text, _, _ = strings.Cut(text, "\n# ")
	return text
}
