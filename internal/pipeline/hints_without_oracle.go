package pipeline

// This file tells the user about hints for which no oracle was named. Whoever records hints usually means them to be
// checked, and a pass would otherwise look as if they had been.

import (
	"fmt"
	"slices"
	"strings"
	"unicode"

	"pinyon/consistency/anomaly"
	"pinyon/engine/spec"
)

// noteHintsWithoutOracle adds a notice if the history has hints, but the user has neither named an oracle nor
// declined one with --oracle none.
func (r *Result) noteHintsWithoutOracle() {
	rep := &r.Report
	switch {
	case r.Definitions.Oracles != nil: // after --oracle none, the list is empty but not nil
		return
	case r.Guess != nil: // the guess has its own notices, which say why no oracle fits
		return
	case rep.Verdict.Kind == spec.Violation || r.Definitions.Level.IsEventual(): // no oracle could change the verdict
		return
	}
	// A level from a YAML file reads hints too, to choose the class of each operation.
	wordsOfLevel := strings.FieldsFunc(r.Definitions.Level.Text(), func(c rune) bool {
		return c != '_' && !unicode.IsLetter(c) && !unicode.IsDigit(c)
	})
	names := slices.DeleteFunc(orderingHints(rep.Subject.View.Hints), func(name string) bool {
		return slices.Contains(wordsOfLevel, name)
	})
	if len(names) == 0 {
		return
	}
	rep.Notices = append(rep.Notices, fmt.Sprintf("no oracle was named, so nothing checks %s; "+
		"pinyon oracles --suggest can propose one for --oracle", anomaly.Clip(quotedHints(names), 80)))
}
