package sockets

import (
	"encoding/binary"
	"strconv"
	"syscall"
)

// This file finds the inode of a TCP socket from its two addresses. /proc lists the inodes of each process's
// sockets, so the harness can then tell which node dialed a proxy.

// Inode returns the inode of the local end of an IPv4 connection, or "" if
// no process has it open.
func Inode(c Connection) string {
	inode, ok := querySocket(c)
	if !ok { // the table is far slower, but every kernel has it
		// The table maps each established connection, as its local and remote addresses, to its inode.
		table, _ := Connections("/proc/net")
		inode = table[c]
	}
	if inode == "0" { // the connection lingers, but its socket has been closed
		return ""
	}
	return inode
}

// querySocket asks the kernel for one socket's inode, over netlink; see sock_diag(7). ok is false if the kernel does
// not support that, or does not find the connection. The structs mirror the kernel's, whose names are in the
// comments.
func querySocket(c Connection) (inode string, ok bool) {
	const byFamily = 20    // SOCK_DIAG_BY_FAMILY
	type socketID struct { // inet_diag_sockid
		LocalPort, RemotePort [2]byte
		Local, Remote         [16]byte
		Interface             uint32
		Cookie                int64
	}
	var request struct { // inet_diag_req_v2
		syscall.NlMsghdr
		Family, Protocol uint8
		_                [6]byte
		ID               socketID
	}
	var reply struct { // inet_diag_msg
		syscall.NlMsghdr
		_     [4]byte
		ID    socketID
		_     [4]uint32
		Inode uint32
	}
	request.NlMsghdr = syscall.NlMsghdr{Len: uint32(binary.Size(request)), Type: byFamily, Flags: syscall.NLM_F_REQUEST}
	request.Family = syscall.AF_INET
	request.Protocol = syscall.IPPROTO_TCP
	request.ID.Cookie = -1 // INET_DIAG_NOCOOKIE: match by the addresses alone
	binary.BigEndian.PutUint16(request.ID.LocalPort[:], c.Local.Port())
	binary.BigEndian.PutUint16(request.ID.RemotePort[:], c.Remote.Port())
	copy(request.ID.Local[:], c.Local.Addr().AsSlice())
	copy(request.ID.Remote[:], c.Remote.Addr().AsSlice())

	fd, err := syscall.Socket(syscall.AF_NETLINK, syscall.SOCK_DGRAM|syscall.SOCK_CLOEXEC|syscall.SOCK_NONBLOCK,
		syscall.NETLINK_INET_DIAG)
	if err != nil {
		return "", false
	}
	defer syscall.Close(fd)
	buf := make([]byte, 1024)
	n, _ := binary.Encode(buf, binary.NativeEndian, request)
	if _, err = syscall.Write(fd, buf[:n]); err == nil {
		n, err = syscall.Read(fd, buf) // the kernel replies during the write
	}
	if err == nil {
		_, err = binary.Decode(buf[:n], binary.NativeEndian, &reply)
	}
	// If the connection is gone, the kernel may answer with a listening socket, which has no remote port.
	return strconv.FormatUint(uint64(reply.Inode), 10),
		err == nil && reply.Type == byFamily && reply.ID.RemotePort == request.ID.RemotePort
}
