// Package runfacts writes and reads the part of a run's outcome that is not in its history: crashes, errors, whether
// the faults worked, and how long the history is. Together with the verdict on the history, this report.Run gives the
// verdict of the run, also when its directory is checked again later. It is not public: use package pinyon.
//
// Start with SaveSummary and ReadSummary. A run that was killed, whose disk was full, or whose history has lost lines
// must never be read as one that passed. The directories of all earlier releases must still be read.
package runfacts
