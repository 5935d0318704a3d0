// Package process starts the programs of a run, and makes sure that none outlives it.
//
// Start runs a Command under a supervisor, which is the importing program executed again. The resulting Process stands
// for the command and everything that it starts, so a pause or a kill also reaches a daemon. The supervisor kills all
// of that when the harness ends, however it ends. This needs Linux. supervisor_linux.go explains how it works.
//
// This package's init takes a supervisor over before main starts, but the init functions of other packages may run in
// it.
//
// A command that must outlive the harness in order to clean up is started with InOwnGroup instead.
package process
