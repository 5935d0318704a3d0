package table

// CSV has no types, so the cells 3.1 and 3.10 may be one number or two texts, such as version labels. They are read
// as numbers as long as that keeps all differently written cells apart. If two of them would become one number:
//
//   - and clients sent both, they are evidently texts. The table is read again with every decimal as text.
//   - and one was only returned, the store may have reformatted a number, or returned a wrong text. The table is
//     refused, since only the user knows which.
//
// Integers need none of this: JSON has one spelling for each, and cells such as 007, +7 and -0 are always texts.

import (
	"errors"
	"iter"
	"strconv"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/history/importers/internal/ingest"
)

// errDecimalsAreText tells readMapped to read the table again, with every decimal as text.
var errDecimalsAreText = errors.New("the decimals of the table are texts")

// tableDecimals collects the decimals in the keys, inputs and outputs of a CSV table.
type tableDecimals struct {
	columns   []valueColumn
	spellings []decimalSpelling // in the order of their first cells
	byText    map[string]int    // indexes into spellings
	asText    bool              // this is the second reading
}

// valueColumn is a CSV column, and the name that the mapping gives it: key, in or out.
type valueColumn struct {
	name  string
	index int
}

// decimalSpelling is one way in which the table writes a decimal.
type decimalSpelling struct {
	// first is the first cell with this spelling. Its text and value are those of the decimal, which may be only a
	// part of the cell.
	first cell
	// name is key, in or out: the mapping's name for the column of that cell.
	name string
	sent bool // some client sent it, as a key or an input
}

// findValueColumns looks up the columns of keys, inputs and outputs in the header of a CSV table.
func (r *tableReader) findValueColumns(names []string) {
	r.decimals.columns = nil
	for _, name := range [...]string{"key", "in", "out"} {
		for _, c := range r.m.columns[name] {
			if index := columnOf(names, c.text); index >= 0 {
				r.decimals.columns = append(r.decimals.columns, valueColumn{name: name, index: index})
			}
		}
	}
}

// watchDecimals records the decimals of a row or, in the second reading, makes them texts.
func (r *tableReader) watchDecimals(row *tableRow) {
	for _, column := range r.decimals.columns {
		c := &row.cells[column.index]
		if !mayHaveDecimals(c.text) {
			continue
		}
		if r.decimals.asText {
			// A cell that is read as a string anyway stays as it is.
			if quoted := quoteDecimals(c.text); quoted != c.text && CellValue(c.text).Kind() != history.KindString {
				c.v = CellValue(quoted)
			}
			continue
		}
		for start, end := range decimalsIn(c.text) {
			r.decimals.add(*c, c.text[start:end], column.name, r.wasSent(row, column.name))
		}
	}
}

// wasSent reports whether the column with this name holds something that the client of the row sent.
func (r *tableReader) wasSent(row *tableRow, name string) bool {
	if name != "in" || !r.m.oneColumn() {
		return name != "out"
	}
	// Inputs and outputs share the column, so the name of the row's operation decides. An error is reported when
	// the row is read.
	f, _ := r.name(row)
	return f != "" && f != "scan" && !r.operationNamed(f).Kind.Finds()
}

// add records that the decimal text occurs in the cell c, in the column that the mapping calls name.
func (d *tableDecimals) add(c cell, text, name string, sent bool) {
	index, known := d.byText[text]
	if !known {
		c.text = strings.Clone(text)
		c.v = CellValue(text)
		index = len(d.spellings)
		d.byText[c.text] = index
		d.spellings = append(d.spellings, decimalSpelling{first: c, name: name})
	}
	if sent {
		d.spellings[index].sent = true
	}
}

// checkDecimals looks for two spellings of one number, once all rows are read. It returns errDecimalsAreText,
// after a warning, if the table must be read again.
func (r *tableReader) checkDecimals() error {
	// bothSent describes the first two spellings of one number that were both sent by clients.
	var bothSent string
	earliest := map[history.Value]decimalSpelling{}
	for _, later := range r.decimals.spellings {
		earlier, collides := earliest[later.first.v]
		if !collides {
			earliest[later.first.v] = later
			continue
		}
		pair := earlier.first.text + " on line " + strconv.Itoa(earlier.first.line) + " and " +
			later.first.text + " on line " + strconv.Itoa(later.first.line)
		switch sent := earlier.sent && later.sent; {
		case sent && bothSent == "":
			bothSent = pair
		case !sent && !r.opts.EqualNumbers:
			return r.fail(later.first, later.name, "%s may be the same number or two different strings, and one of "+
				"them was returned but never written; if they are strings, the store returned a wrong value. "+
				"Use --numeric equal only if the store keeps numbers and may reformat them", pair)
		}
	}
	switch {
	case bothSent == "":
		return nil
	case r.opts.EqualNumbers:
		r.rep.WarnMayHide("--numeric equal treats %s as the same number, although clients sent both; "+
			"if they are strings, that can hide a violation", bothSent)
		return nil
	}
	r.rep.WarnMayAccuse("%s are equal as numbers but differ as strings, so all decimals in the table are read as "+
		"strings; if the store keeps them as numbers, use --numeric equal", bothSent)
	return errDecimalsAreText
}

// mayHaveDecimals is a quick filter. It returns false only for a text that certainly has no decimal.
func mayHaveDecimals(text string) bool {
	if text == "" {
		return false
	}
	first := text[0]
	return (ingest.IsDigit(first) || first == '-' || first == '[' || first == '{') && strings.ContainsAny(text, ".eE")
}

// decimalsIn yields the start and end of each decimal in a cell: the whole cell, or elements of a list or object.
func decimalsIn(text string) iter.Seq2[int, int] {
	const separators = `[]{},: "`
	return func(yield func(start, end int) bool) {
		if text[0] != '[' && text[0] != '{' {
			if isDecimal(text) {
				yield(0, len(text))
			}
			return
		}
		inString := false
		for at := 0; at < len(text); at++ {
			switch c := text[at]; {
			case c == '"':
				inString = !inString
			case inString && c == '\\':
				at++
			case !inString && strings.IndexByte(separators, c) < 0:
				end := len(text)
				if length := strings.IndexAny(text[at:], separators); length >= 0 {
					end = at + length
				}
				if isDecimal(text[at:end]) && !yield(at, end) {
					return
				}
				at = end - 1
			}
		}
	}
}

func isDecimal(token string) bool {
	return mayHaveDecimals(token) && CellValue(token).Kind() == history.KindDecimal
}

// quoteDecimals puts each decimal of a cell in quotes.
func quoteDecimals(text string) string {
	var quoted strings.Builder
	done := 0
	for start, end := range decimalsIn(text) {
		quoted.WriteString(text[done:start] + `"` + text[start:end] + `"`)
		done = end
	}
	return quoted.String() + text[done:]
}
