package anomaly

import (
	"slices"
	"strings"

	"pinyon/engine/spec"
)

// wholeTxn is the length of text up to which a transaction is shown whole.
const wholeTxn = 32

// briefText writes the steps of transaction x on the cells that the story is about.
// The others become "..".
func (s *story) briefText(x int32) string {
	var words []string
	for _, step := range s.e.steps[x] {
		if slices.Contains(s.cells, step.Cell) {
			words = append(words, stepText(s.e.txns.Cells[step.Cell].Key.Label(), step))
		}
	}
	if len(words) < len(s.e.steps[x]) {
		words = append(words, "..")
	}
	return "txn " + strings.Join(words, ", ")
}

func stepText(key string, s spec.CellUse) string {
	const shown = 2 // elements at the end of a list
	value := s.Value.Label()
	switch s.Kind {
	case spec.CellWrite:
		return "write " + key + " " + value
	case spec.CellAppend:
		return "append " + value + " to " + key
	case spec.CellAdd, spec.CellInsert:
		return "add " + value + " to " + key
	case spec.CellRead:
		return "read " + key + " = " + value
	}
	var elems []string
	if len(s.List) > shown+1 {
		elems, s.List = []string{".."}, s.List[len(s.List)-shown:]
	}
	for _, v := range s.List {
		elems = append(elems, v.Label())
	}
	return "read " + key + " = [" + strings.Join(elems, " ") + "]"
}
