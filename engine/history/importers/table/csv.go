package table

// This file splits the rows of a CSV table into cells, for the tableReader. In a large table, one goroutine splits
// blocks of rows while the caller interprets the earlier blocks.

import (
	"io"
	"runtime"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/history/importers/internal/ingest"
	"pinyon/engine/history/internal/ahead"
	"pinyon/internal/phrase"
)

const (
	// largeTable is the size in bytes from which a second goroutine pays off.
	largeTable = 2 << 20
	// blockCells is about how many cells that goroutine hands over at a time.
	blockCells = 8192
)

// csvBlock is some consecutive rows. It ends before an invalid row.
type csvBlock struct {
	// cells has the cells of all rows, row by row. Only integers and short words have their value parsed yet.
	cells []cell
	// ends has, for each row, the index in cells after its last cell.
	ends []int
	err  error // what follows the rows; io.EOF at the end of the table
}

// csvRows calls visit with each row after the header.
func (s *tableSource) csvRows(t *csvTable, visit func(*tableRow) error) error {
	if optional := s.layout.optional; optional != "" && columnOf(t.names, optional) < 0 {
		return s.ErrorOn(int32(t.above+1), "there is no column %q for optional=%s", optional,
			ingest.Likely(optional, t.names, "the columns are "))
	}
	if len(s.Text) < largeTable || runtime.GOMAXPROCS(0) == 1 {
		return s.csvBlocks(t, 0, blockCells/16, visit)
	}
	return s.csvBlocks(t, 1, blockCells, visit)
}

// csvBlocks is csvRows with blocks of about size cells, which are split by the caller (workers is 0) or by one
// other goroutine (workers is 1).
func (s *tableSource) csvBlocks(t *csvTable, workers, size int, visit func(*tableRow) error) error {
	row := &tableRow{src: s, table: t}
	// The first function fills a block, and reports whether it is the last. The second consumes the blocks in
	// order.
	return ahead.Each(workers, func(_ int, b *csvBlock) bool {
		for b.cells, b.ends = b.cells[:0], b.ends[:0]; len(b.cells) < size && b.err == nil; {
			b.err = s.csvRow(t, b)
		}
		return b.err != nil
	}, func(b *csvBlock) error {
		if err := s.Interrupted(0); err != nil {
			return err
		}
		from := 0
		for _, end := range b.ends {
			row.line = int32(b.cells[from].line)
			row.cells = b.cells[from:end]
			from = end
			if err := visit(row); err != nil {
				return err
			}
		}
		if b.err == io.EOF {
			return nil
		}
		return b.err
	})
}

// isColumnName reports whether a cell is the name of its column. The header of a file may start with a byte order mark.
func isColumnName(text, name string) bool {
	return strings.TrimSpace(strings.TrimPrefix(text, "\uFEFF")) == name
}

// csvRow adds the next row to b, unless the row is blank, a drawn rule such as "---", or the header once more, as where
// files were joined. It returns io.EOF after the last row.
func (s *tableSource) csvRow(t *csvTable, b *csvBlock) error {
	start := t.r.InputOffset()
	record, err := t.r.Read()
	switch {
	case err == io.EOF:
		return err
	case err != nil:
		return s.csvError(err, t.above)
	case !slices.ContainsFunc(record, isData), slices.EqualFunc(record, t.names, isColumnName):
		return nil
	}
	if err := s.checkWidth(t, record); err != nil {
		return err
	}
	for i := range max(len(record), t.width) {
		var c cell
		if i < len(record) {
			c.text = strings.TrimSpace(record[i])
		}
		// Spaces inside quotes belong to the text, so "a " is not "a", and "1 " is no number.
		keepsSpaces := i < len(record) && c.text != record[i] && s.isQuoted(t, start, i)
		if keepsSpaces {
			c.text = record[i]
		}
		c.line, c.col = t.r.FieldPos(min(i, len(record)-1))
		c.line += t.above
		if keepsSpaces && !isNested(c.text) {
			c.v = history.String(c.text)
		} else if n, end, ok := ingest.PlainInt(c.text, 0); ok && end == len(c.text) {
			c.v = history.Int(n)
		} else if c.text != "" && len(c.text) <= 8 && c.text[0] >= 'A' {
			// A word of up to 8 bytes is cheap to parse here, even if nobody asks for the column.
			c.v = CellValue(c.text)
		}
		b.cells = append(b.cells, c)
	}
	b.ends = append(b.ends, len(b.cells))
	return nil
}

// isQuoted reports whether cell i of the row that was just read starts with a quote. start is the offset of the reader
// before that row.
func (s *tableSource) isQuoted(t *csvTable, start int64, i int) bool {
	rest := strings.TrimLeft(s.Text[int64(len(s.Text))-t.size+start:], "\r\n") // the reader skips empty lines
	firstLine, _ := t.r.FieldPos(0)
	line, column := t.r.FieldPos(i)
	for range line - firstLine {
		_, rest, _ = strings.Cut(rest, "\n")
	}
	return column <= len(rest) && rest[column-1] == '"'
}

// isNested reports whether a cell holds an object or a list, around which spaces mean nothing.
func isNested(text string) bool {
	kind := CellValue(strings.TrimSpace(text)).Kind()
	return kind == history.KindObject || kind == history.KindArray
}

// checkWidth refuses the row that was just read if it has too many cells, or lacks one that is not optional.
func (s *tableSource) checkWidth(t *csvTable, record []string) error {
	cells := len(record)
	for cells > t.width && strings.TrimSpace(record[cells-1]) == "" {
		cells-- // a separator at the end of the row
	}
	advice := "quote cells that contain the separator"
	switch {
	case cells == t.width:
		return nil
	case cells > t.width:
	case t.r.InputOffset() == t.size && !strings.HasSuffix(s.Text, "\n"):
		advice = "the file may have been cut off here. If the row is whole, end it with a line break"
	case s.layout.optional == "" || columnOf(t.names[:cells+1], s.layout.optional) < 0:
		advice = "if rows omit their last cells when those are empty, add " +
			phrase.ShellWord("optional="+t.names[cells]) + " to the mapping. If the line is no operation, remove it"
	default:
		return nil
	}
	line, _ := t.r.FieldPos(0)
	return s.ErrorOn(int32(line+t.above), "the row has %s, but the header has %d; %s", phrase.Count(cells, "cell"),
		t.width, advice)
}
