package harness

import (
	"bytes"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
)

// This file reads processes and connections from /proc; see proc(5). A process
// that exits while it is being read is skipped.

// processTree maps each process to its children.
type processTree map[int][]int

func readProcessTree() processTree {
	tree := processTree{}
	entries, _ := os.ReadDir("/proc")
	for _, e := range entries {
		if pid, err := strconv.Atoi(e.Name()); err == nil {
			_, parent := readStat("/proc/" + e.Name() + "/stat")
			tree[parent] = append(tree[parent], pid)
		}
	}
	return tree
}

// descendants lists the processes below root, parents first.
func (t processTree) descendants(root int) []int {
	list := slices.Clone(t[root])
	for i := 0; i < len(list); i++ {
		if list[i] != root { // a pid reused during the scan could close a cycle
			list = append(list, t[list[i]]...)
		}
	}
	return list
}

// readStat returns the state letter and parent of a process or thread.
func readStat(path string) (state string, parent int) {
	text, _ := os.ReadFile(path)
	// The fields follow the name, which is in parentheses and may contain anything.
	fields := strings.SplitN(string(text[bytes.LastIndexByte(text, ')')+1:]), " ", 4)
	if len(fields) < 4 {
		return "", 0
	}
	parent, _ = strconv.Atoi(fields[2])
	return fields[1], parent
}

// socketsOf lists the inodes of a process's sockets.
func socketsOf(pid int) (inodes []string) {
	files, _ := filepath.Glob(fmt.Sprintf("/proc/%d/fd/*", pid))
	for _, f := range files {
		link, _ := os.Readlink(f)
		if inode, ok := strings.CutPrefix(link, "socket:["); ok {
			inodes = append(inodes, strings.TrimSuffix(inode, "]"))
		}
	}
	return inodes
}

// connection is a TCP connection, seen from one end.
type connection struct{ local, remote netip.AddrPort }

// connections maps the established connections in dir's IPv4 and IPv6 tables to
// the inodes of their sockets. The kernel may print a row more than once.
func connections(dir string) (map[connection]string, error) {
	table := map[connection]string{}
	for _, name := range []string{"tcp", "tcp6"} {
		text, err := os.ReadFile(filepath.Join(dir, name))
		if noIPv6 := name == "tcp6" && errors.Is(err, fs.ErrNotExist); err != nil && !noIPv6 {
			return nil, fmt.Errorf("reading the connection table: %w", err)
		}
		for line := range strings.Lines(string(text)) {
			if !strings.Contains(line, " 01 ") {
				continue // most rows are in TIME_WAIT and not worth splitting
			}
			if f := strings.Fields(line); len(f) >= 10 && f[3] == "01" { // 01: established
				table[connection{tableAddress(f[1]), tableAddress(f[2])}] = f[9]
			}
		}
	}
	return table, nil
}

// tableAddress reads 0100007F:1F90 as 127.0.0.1:8080: the address is printed as
// 32-bit words in host byte order. An IPv4-mapped address becomes IPv4.
func tableAddress(text string) netip.AddrPort {
	host, port, _ := strings.Cut(text, ":")
	b, _ := hex.DecodeString(host)
	for word := b; len(word) >= 4; word = word[4:] {
		binary.NativeEndian.PutUint32(word, binary.BigEndian.Uint32(word))
	}
	address, _ := netip.AddrFromSlice(b)
	n, _ := strconv.ParseUint(port, 16, 16)
	return netip.AddrPortFrom(address.Unmap(), uint16(n))
}
