// Package rundir writes and reads some files of a run's directory: the evidence of its faults, and copies of its YAML
// definitions. Package runfacts has its summary. The directories of all earlier releases must still be read.
package rundir
