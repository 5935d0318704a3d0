package importers

// This file reads a table in logfmt, in which each line is a row of name=value pairs. The rest of the reader treats
// such a row as it does a JSON object.

import (
	"slices"
	"strconv"
	"strings"

	"pinyon/internal/algo"
	"pinyon/internal/lazyregexp"
)

var (
	// logfmtLine matches a line with at least three pairs.
	logfmtLine = lazyregexp.New(`^(?:[^\t,;|=]* )?[\w.@-]+=\S*(?:.* [\w.@-]+=){2}`)
	// logfmtPair matches a pair, a date with a time of day, or another word.
	logfmtPair = lazyregexp.New(`([\w.@-]+)=("(?:[^"\\]|\\.)*"|\S*)|(\d{4}[-/]\d\d[-/]\d\d[T ]\d\d:\S+)|\S+`)
)

// isLogfmt reports whether the text starts with a line of logfmt that is not the title of a CSV table.
func (s *source) isLogfmt() bool {
	count := 0
	for line := range strings.Lines(strings.TrimLeft(s.text, " \r\n")) {
		mayBeHeader := strings.ContainsAny(strings.TrimSpace(line), ",\t;|")
		if (count == 0 || mayBeHeader) && !logfmtLine().MatchString(line) {
			return false
		}
		if count++; count == titleLines {
			break
		}
	}
	return count > 0
}

// looseWord is a word without a name that follows the unquoted value of a field, and so may be a part of that value.
type looseWord struct{ field, word string }

// logfmtRows calls visit with each line that is not blank. A date without a name is called time, and the other words
// without one word1, word2 and so on.
func (s *source) logfmtRows(visit func(*tableRow) error) error {
	at := 0
	s.looseWords = map[looseWord]int32{}
	for line := range strings.Lines(s.text) {
		row := &tableRow{src: s, line: s.line(at), at: at}
		words := 0
		unquoted := "" // the latest field with a name, unless its value is quoted
		for _, m := range logfmtPair().FindAllStringSubmatchIndex(line, -1) {
			field := entry{key: "time", at: at + m[0], src: line[m[0]:m[1]]}
			if m[2] >= 0 {
				field.key = line[m[2]:m[3]]
				field.src = line[m[4]:m[5]]
				unquoted = field.key
				if strings.HasPrefix(field.src, `"`) {
					unquoted = ""
				}
			} else if m[6] < 0 {
				words++
				field.key = "word" + strconv.Itoa(words)
			}
			if loose := (looseWord{unquoted, field.key}); m[2] < 0 && unquoted != "" && s.looseWords[loose] == 0 {
				s.looseWords[loose] = row.line
			}
			if slices.ContainsFunc(row.fields, func(other entry) bool { return other.key == field.key }) {
				return s.errorAt(field.at, "duplicate field %q", field.key)
			}
			if field.src != "" { // otherwise the cell is empty, as in CSV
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

// warnOfCutValues warns of each field that the mapping reads without the words that follow it.
func (r *tableReader) warnOfCutValues() {
	if len(r.src.looseWords) == 0 {
		return
	}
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
		r.rep.warnEitherWay("the value of %s on line %d is read only up to its first space; if the next words "+
			"belong to it, put it in double quotes", field, firstLines[field])
	}
}
