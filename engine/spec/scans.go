package spec

// This file works out what each scan of a history has observed. A scan reads the rows that it returned, but it
// also shows that every other key in its range had no matching row. To find those keys quickly, the cells of each
// scanned object are sorted by key in CellUses.Sorted, and a scan covers a stretch of that list. A cell's index in
// Sorted is called its place.

import (
	"iter"
	"slices"

	"pinyon/engine/history"
	"pinyon/internal/algo"
)

// Scan describes a step of kind CellScan among CellUses. The rows that the scan returned are the steps after it:
// reads whose Form is RowForm, which tells them from ordinary reads. Each other cell that it covers is a miss: the
// scan found no row there, or a value that does not match its condition (Range.Where).
type Scan struct {
	Range *Range
	// From and To say that the scan covers the cells CellUses.Sorted[From:To]. That is its range, or only the part
	// up to its last row if it reached its limit.
	From, To int32
	// Found has the indexes in CellUses.Sorted of the rows that the scan returned, in ascending order.
	Found []int32
	// Fault says why no table can give these rows, or is "". See Range.Fault.
	Fault string
}

// ScanOf returns the Scan of a step of kind CellScan. Such a step has the complement of its index in Scans as its
// Cell.
func (c *CellUses) ScanOf(step *CellUse) *Scan { return &c.Scans[^step.Cell] }

// Scanned reports whether a cell belongs to an object that some operation scans.
func (c *CellUses) Scanned(cell int32) bool {
	return uint(cell) < uint(len(c.Place)) && c.Place[cell] >= 0
}

// Misses reports whether s covers a cell, and did not return it.
func (c *CellUses) Misses(s *Scan, cell int32) bool {
	if !c.Scanned(cell) || c.Place[cell] < s.From || c.Place[cell] >= s.To {
		return false
	}
	_, found := slices.BinarySearch(s.Found, c.Place[cell])
	return !found
}

// Missed yields the cells that s covers and did not return, in key order. It takes time for each cell that s
// covers, whether or not the cell ever had a row.
func (c *CellUses) Missed(s *Scan) iter.Seq[int32] {
	return func(yield func(int32) bool) {
		for _, cell := range c.Sorted[s.From:s.To] {
			if c.Misses(s, cell) && !yield(cell) {
				return
			}
		}
	}
}

// Fault says why a scan of r cannot return these rows from any table, as in "returned key 7, which is outside its
// range". It returns "" if some table gives them. The order of the rows counts only if r has a limit or is
// reversed, since a query with neither need not ask for an order.
func (r *Range) Fault(rows []Row) string {
	ordered := true
	for i, row := range rows {
		key := func() string { return "returned key " + row.Key.Label() }
		switch {
		case !r.Contains(row.Key):
			return key() + ", which is outside its range"
		case r.Where != nil && !r.Where(row.Key, row.Value):
			return key() + " with the value " + row.Value.Label() + ", which does not match its condition"
		case i == r.Limit && i > 0:
			return key() + " beyond its limit"
		// The row follows the previous one in the direction of the scan, as it should.
		case i == 0 || r.Order(rows[i-1].Key, row.Key) < 0:
		case rows[i-1].Key == row.Key:
			return key() + " twice"
		case r.Limit > 0 || r.Reverse:
			return key() + " after key " + rows[i-1].Key.Label() + ", which is out of order"
		default:
			ordered = false
		}
	}
	if ordered {
		return ""
	}
	// Sort the rows, to find a key that occurs twice.
	return r.Fault(algo.SortedFunc(rows, func(a, b Row) int { return KeyOrder(a.Key, b.Key) }))
}

// scanSite is what is noted of a scan while the cells are being numbered (by findCells): the object that it reads,
// and the steps that stand for its rows. An object is one key of the history, here a whole store, given by its
// code in View.Key.
type scanSite struct {
	object int32
	rows   []CellUse
}

// placeScans fills in Sorted, Place and each Scan, once all cells are numbered. sites[i] belongs to c.Scans[i],
// and objects has the object of each cell.
func (c *CellUses) placeScans(sites []scanSite, objects []int32) {
	// A table is the stretch Sorted[from:to] with the cells of one object.
	type table struct{ from, to int32 }
	tables := map[int32]table{}
	for _, m := range sites {
		tables[m.object] = table{}
	}
	for cell, object := range objects {
		if _, ok := tables[object]; ok {
			c.Sorted = append(c.Sorted, int32(cell))
		}
	}
	algo.Sort32Func(c.Sorted, func(a, b int32) int {
		if objects[a] != objects[b] {
			return int(objects[a] - objects[b])
		}
		return KeyOrder(c.Key[a], c.Key[b])
	})
	c.findPlaces()
	keys := make([]history.Value, len(c.Sorted))
	for at, cell := range c.Sorted {
		t := tables[objects[cell]]
		if t.to == 0 {
			t.from = int32(at)
		}
		keys[at] = c.Key[cell]
		tables[objects[cell]] = table{from: t.from, to: int32(at) + 1}
	}
	var rows []Row
	for i, m := range sites {
		s := &c.Scans[i]
		t := tables[m.object]
		rows = rows[:0]
		s.Found = make([]int32, len(m.rows))
		for k, row := range m.rows {
			rows = append(rows, Row{Key: c.Key[row.Cell], Value: row.Value})
			s.Found[k] = c.Place[row.Cell]
		}
		algo.Sort32(s.Found)
		// Span is the stretch of these keys that the scan has looked at.
		from, to := s.Range.Span(keys[t.from:t.to], rows)
		s.From = t.from + int32(from)
		s.To = t.from + int32(to)
		s.Fault = s.Range.Fault(rows)
	}
}

// includeScans appends the scans and the sorted cells of added to c. It must be called before the cells of added
// are appended to c.Key, whose length gives their new numbers.
func (c *CellUses) includeScans(added *CellUses) {
	shift := int32(len(c.Sorted))
	for _, s := range added.Scans {
		s.From += shift
		s.To += shift
		s.Found = algo.Map(s.Found, func(at int32) int32 { return at + shift })
		c.Scans = append(c.Scans, s)
	}
	for _, cell := range added.Sorted {
		c.Sorted = append(c.Sorted, cell+int32(len(c.Key)))
	}
}

// findPlaces makes Place the inverse of Sorted: it has the place of each cell, or -1 for a cell that is not in
// Sorted.
func (c *CellUses) findPlaces() {
	c.Place = slices.Repeat([]int32{-1}, len(c.Key))
	for at, cell := range c.Sorted {
		c.Place[cell] = int32(at)
	}
}
