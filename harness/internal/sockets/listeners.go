package sockets

// This file finds the ports and Unix sockets on which a node's processes wait for connections or datagrams.
// It reads the kernel's tables of sockets under /proc; see proc_net(5).

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// Listener is a socket that waits for TCP connections, or a UDP socket that accepts datagrams from anybody.
type Listener struct {
	IsUDP    bool
	Port     uint16
	Loopback bool // it is bound to a loopback address, which no other host can reach
	// Inode identifies the socket. Of lists the inodes of one process's sockets.
	Inode string
}

// ListenersSeenBy lists the listeners in the network namespace of a process.
func ListenersSeenBy(pid int) []Listener {
	var found []Listener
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
					Listener{IsUDP: isUDP, Port: local.Port(), Loopback: local.Addr().IsLoopback(), Inode: columns[9]})
			}
		}
	}
	return found
}

// FilesSeenBy lists the paths to which Unix sockets are bound in the network namespace of a process. It leaves
// out relative paths, which normally lead into a node's data directory, and abstract names, which are no files.
func FilesSeenBy(pid int) (paths []string) {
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
