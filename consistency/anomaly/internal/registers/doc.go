// Package registers has the patterns for objects in which a result names the write that it came from. Most follow paths
// of hard order, and of who saw which write (versions.go).
package registers
