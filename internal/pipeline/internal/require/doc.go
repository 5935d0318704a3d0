// Package require implements --require: conditions such as "ok(put) > 100" or "pending < 5% during faults", which
// a history must meet to pass. A store that answers nothing is consistent, so a test also has to demand that
// enough operations succeeded. A pass that misses a requirement becomes vacuous, the verdict for "nothing was
// tested". A violation stays one. The requirement "complete" asks instead for a pass without any warning.
//
// Package pipeline calls [Validate] on the options, and [Apply] on the verdict.
//
// The faults that a condition can refer to are those that the notes of the history record (anomaly.Fault).
package require
