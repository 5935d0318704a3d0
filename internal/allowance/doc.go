// Package allowance limits the checks that nobody asked for, such as whether a violation remains without its hints.
//
// All such checks of one history draw on one [Allowance], which is three times the work of the verdict, or about a
// second. Work is counted, and never measured, so that the output is the same on every machine. Its unit is that of a
// budget.Meter.
package allowance
