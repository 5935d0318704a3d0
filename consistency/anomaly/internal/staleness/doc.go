// Package staleness has the patterns for a late replica with any model (late.go), and for reads beyond a bound on
// staleness (bound.go). It also names and measures the stale reads that other patterns find (measure.go).
package staleness
