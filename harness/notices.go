package harness

// This file warns of sockets through which the nodes escape the faults of the network.

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"pinyon/faultnet"
	"pinyon/harness/internal/sockets"
	"pinyon/internal/phrase"
)

// udpNotices warns if a node uses UDP in a run whose link faults went through the proxies, which carry only TCP.
// The warning ends with usePrivateNetwork, the advice to run on a private network.
func (c *cluster) udpNotices(plan *faultnet.Schedule) []string {
	if c.attached != nil || c.private != nil || !slices.ContainsFunc(plan.Steps, hitsLinks) {
		return nil
	}
	udpPorts := map[string]uint16{} // by inode
	for _, l := range sockets.ListenersSeenBy(os.Getpid()) {
		if l.IsUDP {
			udpPorts[l.Inode] = l.Port
		}
	}
	nodeOf := c.nodesByPID()
	for _, pid := range slices.Sorted(maps.Keys(nodeOf)) {
		for _, inode := range sockets.Of(pid) {
			if port, ok := udpPorts[inode]; ok {
				return []string{fmt.Sprintf("node %s uses UDP port %d, but link faults affected only TCP; %s",
					nodeOf[pid], port, usePrivateNetwork)}
			}
		}
	}
	return nil
}

// sharedSocketNotices warns if a node of a cluster file listens on a Unix socket outside its own directories. The
// private network does not separate such sockets, since the nodes share the machine's files.
func (c *cluster) sharedSocketNotices() []string {
	if _, fromFile := c.target.(*clusterFileTarget); !fromFile {
		return nil
	}
	for _, id := range c.topo.Nodes {
		server := c.process(id)
		if !server.Alive() {
			continue
		}
		own := []string{c.nodes[id].spec.Dir, c.private.TempDir(id)}
		// Each node has a network namespace of its own, in which its supervisor runs too.
		for _, path := range sockets.FilesSeenBy(server.Supervisor) {
			if !slices.ContainsFunc(own, func(dir string) bool { return isInside(path, dir) }) {
				return []string{fmt.Sprintf("node %s listens on the Unix socket %s, which other nodes and runs can "+
					"reach or replace, whatever the network's faults; move it into $PINYON_DIR or $TMPDIR",
					id, phrase.Printable(c.nodes[id].log.WithoutSecrets(path)))}
			}
		}
	}
	return nil
}

// isInside reports whether a file is below a directory, as both are written or with their symbolic links resolved.
func isInside(file, dir string) bool {
	resolvedParent, errParent := filepath.EvalSymlinks(filepath.Dir(file))
	resolvedDir, errDir := filepath.EvalSymlinks(dir)
	return strings.HasPrefix(file, dir+"/") ||
		errParent == nil && errDir == nil && strings.HasPrefix(resolvedParent+"/", resolvedDir+"/")
}
