// Package rows finds what a scan returns at one moment of a serial execution. Package txn replays a
// commit order, both to search for one and to confirm it, and asks at each scan whether there is a
// row that the scan should have returned.
//
// A cell is one key of the store, and has no row while it holds history.Null. The place of a cell is its
// index in spec.CellUses.Sorted, which lists the scanned cells in the order of their keys. A [spec.Scan]
// covers a stretch of places, and may have a condition on the rows.
package rows
