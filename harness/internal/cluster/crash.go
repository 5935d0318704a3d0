package cluster

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"pinyon/consistency/report"
	"pinyon/harness/internal/nodelog"
	"pinyon/harness/internal/process"
	"pinyon/internal/redact"
)

// This file tells crashes from the deaths that the harness caused. It keeps a record of every process that a node
// has had, and at the end of a run lists the crashes, each with the line of the node's log that explains it.

// incarnation is one process of a node, from a start or restart to its end.
type incarnation struct {
	*process.Process
	setup     bool  // it is a setup step, which is meant to exit
	logOffset int64 // where its output begins in the node's log
	portTaken bool  // another program was listening on one of the node's ports
	excused   bool  // it may exit, because its node is excused or was removed from the cluster

	savedQuote string // the result of node.exitQuote, saved while those lines of the log were in memory
}

// crashed reports whether the process has exited by itself.
func (l incarnation) crashed() bool {
	return !l.Alive() && l.ByItself && !l.setup && !l.portTaken && !l.excused
}

// killed reports whether the harness has ended the process.
func (l incarnation) killed() bool { return !l.Alive() && !l.ByItself && l.Doomed() }

// Crashed reports whether the latest process of a node has exited by itself.
func (c *Cluster) Crashed(id string) bool {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	n := c.nodes[id]
	return n != nil && len(n.incarnations) > 0 && n.incarnations[len(n.incarnations)-1].crashed()
}

// CrashError is the error for a node that crashed while it was starting.
type CrashError struct{ error }

// exitError returns the error for a node whose process has ended. It quotes the node's log.
func (c *Cluster) exitError(id string) error {
	err := fmt.Errorf("node %s exited: %v: %s", id, c.Process(id).Err, c.describeExit(id))
	if c.Crashed(id) {
		return CrashError{err}
	}
	return err
}

// describeExit quotes what the latest process of a node logged about its end, and names the log file.
func (c *Cluster) describeExit(id string) string {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	n := c.nodes[id]
	return fmt.Sprintf("%s; see %s", n.exitQuote(len(n.incarnations)-1), n.log.Name())
}

// exitQuote returns the line of the log that best explains the end of the node's process number i.
func (n *node) exitQuote(i int) string {
	if n.incarnations[i].savedQuote != "" {
		return n.incarnations[i].savedQuote
	}
	var end int64 // of that process's output
	if i+1 < len(n.incarnations) {
		end = n.incarnations[i+1].logOffset
	} else {
		if !n.incarnations[i].Alive() {
			n.log.EndLine()
		}
		end = n.log.Size()
	}
	// The banner is the line with which the harness itself marks each start in the log.
	lines := slices.DeleteFunc(n.log.LastLines(n.incarnations[i].logOffset, end, nodelog.MaxTail),
		func(line string) bool { return line == redact.Message(Banner(n.spec.ID)) })
	return cmp.Or(nodelog.CauseOfDeath(lines), "no output")
}

// saveExitQuote keeps the explanation for an unplanned end of the node's latest process, before the output of the
// next process displaces it. The caller holds the cluster's mutex.
func (n *node) saveExitQuote() {
	last := len(n.incarnations) - 1
	if last < 0 {
		return
	}
	if record := &n.incarnations[last]; !record.setup && !record.Alive() && !record.killed() {
		record.savedQuote = n.exitQuote(last)
	}
}

// interruptSpread is how much earlier than the harness a node may get an interrupt that was sent to all processes. A
// node that stopped within that time has not crashed.
const interruptSpread = time.Second

// Crashes lists the crashes of a run that is over, earliest first. It also returns notices about nodes that went
// down through no fault of their own. The load began at start. stop is when it was interrupted, or nil. A crash is
// marked as allowed if its service allows it.
func (c *Cluster) Crashes(start time.Time, stop *time.Time) (list []report.Crash, notices []string) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	for _, id := range c.StartedNodes() {
		n := c.nodes[id]
		// A fault killed the node's latest process, and no other followed.
		if !n.process.Alive() && n.process.Doomed() && !c.frozen {
			notices = append(notices, fmt.Sprintf("node %s could not be restarted", id))
		}
		n.process.Doom() // the run is over, so a later exit is no crash
		backgroundCrashes, backgroundNotices := n.backgroundCrashes(start)
		list = append(list, backgroundCrashes...)
		notices = append(notices, backgroundNotices...)
		for i, record := range n.incarnations {
			switch {
			case record.setup || record.Alive() || record.killed():
				// It is a setup step, or is still running, or the harness ended it.
			case stop != nil && (record.Polite || !record.ByItself) && stop.Sub(record.At) < interruptSpread:
				// The interrupt that ended the run also reached this process.
			case record.excused && n.excuse != "" && record.Process == n.process:
				notices = append(notices,
					fmt.Sprintf("node %s stopped, which is allowed after %s: %s", id, n.excuse, n.exitQuote(i)))
			case record.excused:
				// It was started again.
			case record.crashed():
				list = append(list, report.Crash{
					Node:    id,
					At:      max(0, int64(record.At.Sub(start))),
					Status:  record.Err.Error(),
					Message: n.exitQuote(i),
					Log:     filepath.Base(n.log.Name()),
				})
			case record.portTaken:
				notices = append(notices,
					fmt.Sprintf("node %s could not restart, because another program had taken its port: %s", id,
						n.exitQuote(i)))
			default:
				notices = append(notices, fmt.Sprintf("node %s was stopped from outside, through its supervisor", id))
			}
		}
	}
	for i, crash := range list {
		list[i].Allowed = c.MayCrash(crash.Node)
	}
	slices.SortStableFunc(list, func(a, b report.Crash) int { return cmp.Compare(a.At, b.At) })
	return list, notices
}

// IsDown reports whether the latest process of a node has ended.
func (c *Cluster) IsDown(id string) bool {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	n := c.nodes[id]
	return n != nil && n.process != nil && !n.process.Alive()
}

// WasKilled reports whether a fault has ended a process of the node.
func (c *Cluster) WasKilled(id string) bool {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	n := c.nodes[id]
	killed := func(i incarnation) bool { return !i.setup && i.Doomed() }
	return n != nil && slices.ContainsFunc(n.incarnations, killed)
}

// InSetup reports whether the latest process of a node is one of its setup steps.
func (c *Cluster) InSetup(id string) bool {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	started := c.nodes[id].incarnations
	return len(started) > 0 && started[len(started)-1].setup
}
