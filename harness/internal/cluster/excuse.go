package cluster

import "cmp"

// This file keeps track of the nodes from which nothing more can be demanded. A correct store may stop a node whose
// files are damaged, or that has seen an I/O error, and may refuse to start it again. Such a node is excused: its
// exits are no crashes, and it need not serve. The other nodes must carry on.

// Excuse excuses a node for the rest of the run, or until it is replaced. why completes "after ...", as in "damage to
// its files". The first reason is kept.
func (c *Cluster) Excuse(id, why string) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	n := c.nodes[id]
	n.excuse = cmp.Or(n.excuse, why)
	n.allowExit()
}

// AllowExit makes sure that an exit of a node's current process will not count as a crash. Unlike Excuse, it does not
// extend to the node's later processes.
func (c *Cluster) AllowExit(id string) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	c.nodes[id].allowExit()
}

// allowExit makes sure that an exit of the node's current process will not count as a crash. A crash that has already
// happened stays one. The caller holds the cluster's mutex.
func (n *node) allowExit() {
	if last := len(n.incarnations) - 1; last >= 0 && n.incarnations[last].Alive() {
		n.incarnations[last].excused = true
	}
}

// Excused returns why a node is excused, or "" if it is not.
func (c *Cluster) Excused(id string) (why string) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if n := c.nodes[id]; n != nil {
		return n.excuse
	}
	return ""
}

// IsLost reports whether a node is excused and down.
func (c *Cluster) IsLost(id string) bool { return c.Excused(id) != "" && !c.IsUp(id) }
