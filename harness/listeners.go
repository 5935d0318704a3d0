package harness

// This file finds the ports and Unix sockets on which a node's processes wait for connections or datagrams.
// It reads the kernel's tables of sockets under /proc; see proc_net(5).

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"pinyon/faultnet"
	"pinyon/internal/phrase"
)

// listener is a socket that waits for TCP connections, or a UDP socket that accepts datagrams from anybody.
type listener struct {
	isUDP    bool
	port     uint16
	loopback bool // it is bound to a loopback address, which no other host can reach
	// inode identifies the socket. socketsOf lists the inodes of one process's sockets.
	inode string
}

// listenersSeenBy lists the listeners in the network namespace of a process.
func listenersSeenBy(pid int) []listener {
	var found []listener
	for _, table := range []string{"tcp", "tcp6", "udp", "udp6"} {
		isUDP := strings.HasPrefix(table, "udp")
		waiting := "0A" // the state LISTEN
		if isUDP {
			waiting = "07" // the state CLOSE, which for UDP means that the socket has no fixed peer
		}
		text, _ := os.ReadFile(fmt.Sprintf("/proc/%d/net/%s", pid, table)) // the kernel may lack IPv6
		for line := range strings.Lines(string(text)) {
			// The columns are a row number, the local address, the remote address, the state, five more, and the inode.
			columns := strings.Fields(line)
			if len(columns) >= 10 && columns[3] == waiting {
				// The kernel prints an address and a port in hexadecimal.
				local := tableAddress(columns[1])
				found = append(found,
					listener{isUDP: isUDP, port: local.Port(), loopback: local.Addr().IsLoopback(), inode: columns[9]})
			}
		}
	}
	return found
}

// udpNotices warns if a node uses UDP in a run whose link faults went through the proxies, which carry only TCP.
// The warning ends with usePrivateNetwork, the advice to run on a private network.
func (c *cluster) udpNotices(plan *faultnet.Schedule) []string {
	if c.attached != nil || c.private != nil || !slices.ContainsFunc(plan.Steps, hitsLinks) {
		return nil
	}
	udpPorts := map[string]uint16{} // by inode
	for _, l := range listenersSeenBy(os.Getpid()) {
		if l.isUDP {
			udpPorts[l.inode] = l.port
		}
	}
	nodeOf := c.nodesByPID()
	for _, pid := range slices.Sorted(maps.Keys(nodeOf)) {
		for _, inode := range socketsOf(pid) {
			if port, ok := udpPorts[inode]; ok {
				return []string{fmt.Sprintf("node %s uses UDP port %d, but link faults affected only TCP; %s",
					nodeOf[pid], port, usePrivateNetwork)}
			}
		}
	}
	return nil
}

// socketFilesSeenBy lists the paths to which Unix sockets are bound in the network namespace of a process. It leaves
// out relative paths, which normally lead into a node's data directory, and abstract names, which are no files.
func socketFilesSeenBy(pid int) (paths []string) {
	text, _ := os.ReadFile(fmt.Sprintf("/proc/%d/net/unix", pid))
	for line := range strings.Lines(string(text)) {
		// The path follows seven columns of numbers, and may contain spaces.
		numbers, path, found := strings.Cut(strings.TrimSuffix(line, "\n"), " /")
		if found && len(strings.Fields(numbers)) == 7 {
			paths = append(paths, filepath.Clean("/"+path))
		}
	}
	slices.Sort(paths)
	return slices.Compact(paths)
}

// sharedSocketNotices warns if a node of a cluster file listens on a Unix socket outside its own directories. The
// private network does not separate such sockets, since the nodes share the machine's files.
func (c *cluster) sharedSocketNotices() []string {
	if _, fromFile := c.target.(*clusterFileTarget); !fromFile {
		return nil
	}
	for _, id := range c.topo.Nodes {
		server := c.process(id)
		if !server.alive() {
			continue
		}
		own := []string{c.nodes[id].spec.Dir, c.private.TempDir(id)}
		// Each node has a network namespace of its own, in which its supervisor runs too.
		for _, path := range socketFilesSeenBy(server.supervisor) {
			if !slices.ContainsFunc(own, func(dir string) bool { return isInside(path, dir) }) {
				return []string{fmt.Sprintf("node %s listens on the Unix socket %s, which other nodes and runs can "+
					"reach or replace, whatever the network's faults; move it into $PINYON_DIR or $TMPDIR",
					id, phrase.Printable(c.nodes[id].withoutSecrets(path)))}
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
