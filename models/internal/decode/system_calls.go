package decode

// This file has what the file system models (extent, namespace, block, generation) and the analysis page-cache share:
// how the results of system calls are read, and on which node a call ran.

import (
	"cmp"
	"strings"

	"pinyon/engine/history"
)

// NodeOf returns the name of the node on which operation i ran, or that of its client if no node was recorded.
func NodeOf(h *history.Raw, i int) string { return cmp.Or(h.Node(i), ClientName(h, i)) }

// ClientName returns the name of the client that called operation i. A client may have used several processes.
func ClientName(h *history.Raw, i int) string { return BareName(h.ClientOf(h.Process(i))) }

// Errno returns v if it is the name of an error, such as "EIO", and otherwise "".
func Errno(v history.Value) string {
	if s, _ := v.Str(); len(s) > 2 && s[0] == 'E' && strings.Trim(s, "ABCDEFGHIJKLMNOPQRSTUVWXYZ") == "" {
		return s
	}
	return ""
}

// Succeeded reports whether the output says no more than "done", which a system call may also do by returning 0.
func (r Recorded) Succeeded() bool { return r.Acknowledges() || r.Out == history.Int(0) }

// CallSucceeded is the output of a system call that returns nothing but its success.
var CallSucceeded = Custom("nothing (record an error as fail, or as info if the call may have had an effect)",
	func(r Recorded) (history.Value, bool) { return history.Absent, r.Succeeded() }).Unlisted()
