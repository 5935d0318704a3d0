// Package usage measures the processor time and the resident memory of the current process. The benchmarks use it
// for Pinyon and for the checkers that Pinyon is compared with, so that all are measured in the same way.
//
// Memory is measured only on Linux, and elsewhere reported as 0.
package usage
