// Package rundir writes and reads the files from which a run gets the same verdict when its directory is checked again
// later: its summary, the evidence of its faults, and copies of its YAML definitions.
//
// Start with SaveSummary and ReadSummary. A run that was killed, or whose disk was full, must never be read as one that
// passed. The directories of all earlier releases must still be read.
package rundir
