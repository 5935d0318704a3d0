package importers

// This file reads a table in logfmt, in which each line is a row of name=value pairs. The rest of the reader treats
// such a row as it does a JSON object.

import (
	"slices"
	"strconv"
	"strings"

	"pinyon/engine/history"
	"pinyon/internal/lazyregexp"
)

var (
	// logfmtLine matches a line with at least three pairs.
	logfmtLine = lazyregexp.New(`^(?:[^\t,;|=]* )?[\w.@-]+=\S*(?:.* [\w.@-]+=){2}`)
	// logfmtPair matches a pair, a date with a time of day, or another word.
	logfmtPair = lazyregexp.New(`([\w.@-]+)=("(?:[^"\\]|\\.)*"|\S*)|(\d{4}[-/]\d\d[-/]\d\d[T ]\d\d:\S+)|\S+`)
)

// isLogfmt reports whether the text starts with a line of logfmt.
func (s *source) isLogfmt() bool {
	return logfmtLine().MatchString(firstLine(strings.TrimLeft(s.text, " \r\n")))
}

// logfmtRows calls visit with each line that is not blank. A date without a name is called time, and the other words
// without one word1, word2 and so on.
func (s *source) logfmtRows(visit func(*tableRow) error) error {
	at := 0
	for line := range strings.Lines(s.text) {
		row := &tableRow{src: s, line: s.line(at), at: at}
		words := 0
		for _, m := range logfmtPair().FindAllStringSubmatchIndex(line, -1) {
			field := entry{key: "time", at: at + m[0], src: line[m[0]:m[1]]}
			if m[2] >= 0 {
				field.key = line[m[2]:m[3]]
				field.src = line[m[4]:m[5]]
			} else if m[6] < 0 {
				words++
				field.key = "word" + strconv.Itoa(words)
			}
			if slices.ContainsFunc(row.fields, func(other entry) bool { return other.key == field.key }) {
				return s.errorAt(field.at, "duplicate field %q", field.key)
			}
			field.value = history.String("")
			if field.src != "" {
				field.value = cellValue(field.src)
			}
			row.fields = append(row.fields, field)
		}
		at += len(line)
		if err := s.interrupted(row.line); err != nil {
			return err
		}
		if row.fields == nil {
			continue
		}
		if err := visit(row); err != nil {
			return err
		}
	}
	return nil
}
