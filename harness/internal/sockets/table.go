package sockets

// This file reads sockets and connections from /proc; see proc(5).

import (
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"net/netip"
	"os"
	"path/filepath"
	"strconv"
	"strings"
)

// Of lists the inodes of a process's sockets.
func Of(pid int) (inodes []string) {
	files, _ := filepath.Glob(fmt.Sprintf("/proc/%d/fd/*", pid))
	for _, f := range files {
		link, _ := os.Readlink(f)
		if inode, ok := strings.CutPrefix(link, "socket:["); ok {
			inodes = append(inodes, strings.TrimSuffix(inode, "]"))
		}
	}
	return inodes
}

// Connection is a TCP connection, seen from one end.
type Connection struct{ Local, Remote netip.AddrPort }

// Connections maps the established connections in dir's IPv4 and IPv6 tables to
// the inodes of their sockets. The kernel may print a row more than once.
func Connections(dir string) (map[Connection]string, error) {
	table := map[Connection]string{}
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
				table[Connection{tableAddress(f[1]), tableAddress(f[2])}] = f[9]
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
