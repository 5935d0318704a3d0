package harness

import (
	"fmt"
	"slices"

	"pinyon/faultnet"
)

// This file keeps track of the nodes from which nothing more can be demanded. A correct store may stop a node whose
// files are damaged, or that has seen an I/O error, and may refuse to start it again. Such a node is excused: its
// exits are no crashes, and it need not serve. The other nodes must carry on.

// excuse excuses a node for the rest of the run, or until it is replaced. why completes "after ...", as in "damage to
// its files". The first reason is kept.
func (c *cluster) excuse(id, why string) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	n := c.nodes[id]
	if n.excuse == "" {
		n.excuse = why
	}
	n.allowExit()
}

// allowExit makes sure that an exit of the node's current process will not count as a crash. A crash that has already
// happened stays one. The caller holds the cluster's mutex.
func (n *node) allowExit() {
	if last := len(n.incarnations) - 1; last >= 0 && n.incarnations[last].Alive() {
		n.incarnations[last].excused = true
	}
}

// excused returns why a node is excused, or "" if it is not.
func (c *cluster) excused(id string) (why string) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if n := c.nodes[id]; n != nil {
		return n.excuse
	}
	return ""
}

// isLost reports whether a node is excused and down.
func (c *cluster) isLost(id string) bool { return c.excused(id) != "" && !c.isUp(id) }

// withoutLostNodes returns the step without the nodes that are excused and down, since a fault can do nothing to them.
// It returns an error if the step had no other nodes.
func (c *cluster) withoutLostNodes(step faultnet.Step) (faultnet.Step, error) {
	left := slices.DeleteFunc(slices.Clone(step.Nodes), c.isLost)
	if len(left) == 0 && len(step.Nodes) > 0 {
		return step, fmt.Errorf("%s has stayed down after %s", step.Nodes[0], c.excused(step.Nodes[0]))
	}
	step.Nodes = left
	return step, nil
}
