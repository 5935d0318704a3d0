package table

// With fault= in the mapping, a row such as "promoted pg-b" becomes a note of the history, which reports show beside
// the operations.

import (
	"cmp"

	"pinyon/engine/history"
	"pinyon/engine/history/importers/internal/ingest"
	"pinyon/internal/algo"
)

// readFault keeps a row that is no operation as a note, and reports whether it fills the column of fault=.
func (r *tableReader) readFault(row *tableRow) (isFault bool, err error) {
	name := r.firstText(row, "fault")
	if name == "" {
		return false, nil
	}
	r.seen[r.m.columns["fault"][0].text] = true
	// The time of a fault says nothing about how finely the operations were timed.
	defer func(clock tableClock) { r.clock = clock }(r.clock)
	for _, column := range [...]string{"time", "invoke", "return"} {
		at, hasTime, err := r.time(row, column)
		if err != nil {
			return true, err
		}
		if hasTime {
			note := history.Note{Name: history.FaultPrefix + name, From: at, To: history.Never, Line: int(row.line)}
			if node := r.firstText(row, "node"); node != "" {
				note.Detail = history.String(node)
			}
			r.faults = append(r.faults, note.WithoutSecrets())
			return true, nil
		}
	}
	return true, r.fail(cell{line: int(row.line)}, "fault", "the fault %s has no time; to leave out such rows, use skip= "+
		"in place of fault=", ingest.OrNone(name))
}

// mayBeOperation reports whether a row has a key or a value, other than the text for fault=. To take it for a fault
// would drop those cells in silence.
func (r *tableReader) mayBeOperation(row *tableRow) bool {
	isFilled := func(name string) bool {
		text := r.firstText(row, name)
		return text != "" && text != "-" && !r.m.listsWord("blank", text) && text != r.firstText(row, "fault")
	}
	isEvent := r.m.columns["type"] != nil // one without a process is a note in any case
	return !isEvent && (isFilled("key") || isFilled("in") || isFilled("out"))
}

// addFaults gives h the notes that readFault has kept.
func (r *tableReader) addFaults(h *history.Raw) {
	if r.m.noClock || r.rep.Order == history.ByLine { // the operations have positions in place of times
		if len(r.faults) > 0 {
			r.rep.Dropped["a fault, since the operations are not ordered by time"] += len(r.faults)
		}
		return
	}
	h.Notes = append(h.Notes, r.faults...)
	algo.SortStableFunc(h.Notes, func(a, b history.Note) int { return cmp.Compare(a.From, b.From) })
}
