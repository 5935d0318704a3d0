// Package atomicfile writes the result files of a run so that nobody ever sees a part of one.
package atomicfile
