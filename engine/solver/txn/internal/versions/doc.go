// Package versions has a compact table of the versions of registers, for the shortcuts of package txn at read
// committed. It does the job of a map from a cell and a value to a transaction. But a history may have millions of
// versions, and most of the time of such a map goes into waiting for memory. Here a new version is appended without a
// look at the others, and nothing is a pointer.
package versions
