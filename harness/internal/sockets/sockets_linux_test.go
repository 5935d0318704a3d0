package sockets

import (
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"pinyon/harness/internal/harnesstest"
)

func TestSocketQueryMatchesTheTable(t *testing.T) {
	server, err := net.Listen("tcp", "127.0.0.1:0")
	harnesstest.Must(t, err)
	defer server.Close()
	s, err := net.Dial("tcp", server.Addr().String())
	harnesstest.Must(t, err)
	c := Connection{Local: s.LocalAddr().(*net.TCPAddr).AddrPort(), Remote: s.RemoteAddr().(*net.TCPAddr).AddrPort()}
	_, ok := querySocket(c)
	t.Log("sock_diag works:", ok)
	harnesstest.Eventually(t, "equal inodes", func() bool {
		table, _ := Connections("/proc/net")
		return table[c] != "" && table[c] == Inode(c)
	})
	s.Close()
	harnesstest.Eventually(t, "no inode", func() bool { return Inode(c) == "" })
}

// Repeated rows are one connection, closed ones are skipped, and tcp6 may be missing.
func TestConnectionTable(t *testing.T) {
	dir := t.TempDir()
	row := "   1: 0100007F:964A 0100007F:898B 01 00000000:000000E7 02:00000422 00000000     0        0 1841389 4\n"
	harnesstest.Must(t, os.WriteFile(filepath.Join(dir, "tcp"), []byte("  sl  local_address rem_address   st\n"+row+strings.Replace(row, "B 01 ", "C 06 ", 1)+row), 0o644))
	got, err := Connections(dir)
	want := Connection{netip.MustParseAddrPort("127.0.0.1:38474"), netip.MustParseAddrPort("127.0.0.1:35211")}
	if err != nil || len(got) != 1 || got[want] != "1841389" {
		t.Errorf("%v, %v; want %v", got, err, want)
	}
}
