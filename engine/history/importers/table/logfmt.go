package table

// This file reads a table in logfmt, in which each line is a row of name=value pairs. The rest of the reader treats
// such a row as it does a JSON object.

import (
	"iter"
	"slices"
	"strconv"
	"strings"

	"pinyon/engine/history/importers/internal/ingest"
	"pinyon/internal/algo"
	"pinyon/internal/lazyregexp"
)

var (
	// logfmtLine matches a line with at least three pairs.
	logfmtLine = lazyregexp.New(`^(?:[^\t,;|=]* )?[\w.@-]+=\S*(?:.* [\w.@-]+=){2}`)
	// logfmtDate matches a date with a time of day at the start of a text.
	logfmtDate = lazyregexp.New(`^\d{4}[-/]\d\d[-/]\d\d[T ]\d\d:\S+`)
)

// logfmtPiece is a pair, a date with a time of day, or another word. Only a pair has a name.
type logfmtPiece struct {
	at          int // in its line
	name, value string
	isDate      bool
}

// logfmtPieces yields the pieces of a line.
func logfmtPieces(line string) iter.Seq[logfmtPiece] {
	const spaces = " \t\n\f\r"
	isInName := func(c byte) bool {
		return c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z' || ingest.IsDigit(c) || strings.IndexByte("_.@-", c) >= 0
	}
	return func(yield func(logfmtPiece) bool) {
		for rest := strings.TrimLeft(line, spaces); rest != ""; rest = strings.TrimLeft(rest, spaces) {
			piece := logfmtPiece{at: len(line) - len(rest)}
			end := 0
			for end < len(rest) && isInName(rest[end]) {
				end++
			}
			if end > 0 && strings.HasPrefix(rest[end:], "=") {
				piece.name = rest[:end]
				rest = rest[end+1:]
				piece.value = quotedPrefix(rest)
			} else {
				piece.value = logfmtDate().FindString(rest)
				piece.isDate = piece.value != ""
			}
			if piece.value == "" {
				piece.value = rest
				if end := strings.IndexAny(rest, spaces); end >= 0 {
					piece.value = rest[:end]
				}
			}
			rest = rest[len(piece.value):]
			if !yield(piece) {
				return
			}
		}
	}
}

// quotedPrefix returns the string at the start of a text, with its double quotes, or "".
func quotedPrefix(text string) string {
	for i := 1; i < len(text) && text[0] == '"'; i++ {
		switch text[i] {
		case '\\':
			i++
		case '"':
			return text[:i+1]
		}
	}
	return ""
}

// looseWord is a word without a name that follows the unquoted value of a field, and so may be a part of that value.
type looseWord struct{ field, word string }

// logfmtRows calls visit with each line that is not blank. A date without a name is called time, and the other words
// without one word1, word2 and so on.
func (s *tableSource) logfmtRows(visit func(*tableRow) error) error {
	at := 0
	s.looseWords = map[looseWord]int32{}
	row := &tableRow{}
	for line := range strings.Lines(s.Text) {
		*row = tableRow{src: s, line: s.Line(at), at: at, fields: row.fields[:0]}
		var keys algo.Repeats
		words := 0
		unquoted := "" // the latest field with a name, unless its value is quoted
		for piece := range logfmtPieces(line) {
			field := ingest.Entry{Key: "time", At: at + piece.at, Src: piece.value}
			if piece.name != "" {
				field.Key = piece.name
				unquoted = field.Key
				if strings.HasPrefix(field.Src, `"`) {
					unquoted = ""
				}
			} else if !piece.isDate {
				words++
				field.Key = "word" + strconv.Itoa(words)
			}
			loose := looseWord{unquoted, field.Key}
			if piece.name == "" && unquoted != "" && s.looseWords[loose] == 0 {
				s.looseWords[loose] = row.line
			}
			if keys.Again(field.Key) {
				return s.ErrorAt(field.At, "duplicate field %q", field.Key)
			}
			if field.Src != "" { // otherwise the cell is empty, as in CSV
				field.Value = CellValue(field.Src)
			}
			row.fields = append(row.fields, field)
		}
		at += len(line)
		if err := s.Interrupted(row.line); err != nil {
			return err
		}
		if len(row.fields) == 0 {
			continue
		}
		if err := visit(row); err != nil {
			return err
		}
	}
	return nil
}

// warnOfCutValues warns of each field that the mapping reads without the words that follow it.
func (r *tableReader) warnOfCutValues() {
	paths := r.m.paths(func(name string) []column { return r.m.columns[name] })
	isMapped := func(name string) bool {
		return slices.ContainsFunc(paths, func(path string) bool { return strings.HasPrefix(path+".", name+".") })
	}
	firstLines := map[string]int32{}
	for loose, line := range r.src.looseWords {
		if first := firstLines[loose.field]; isMapped(loose.field) && !isMapped(loose.word) &&
			(first == 0 || line < first) {
			firstLines[loose.field] = line
		}
	}
	for _, field := range algo.SortedKeys(firstLines) {
		r.rep.WarnEitherWay("the value of %s on line %d is read only up to its first space; if the next words "+
			"belong to it, put it in double quotes", field, firstLines[field])
	}
}
