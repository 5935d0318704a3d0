package sockets

// This file holds loopback ports for nodes.

import (
	"errors"
	"fmt"
	"io"
	"net/netip"
	"os"
	"syscall"
)

// Reserve takes a loopback port for a node that starts later, and starts again
// after a kill: a socket that is bound and never listens keeps everybody else
// away, but for one that sets SO_REUSEADDR and names the port, as servers do.
func Reserve() (io.Closer, string, error) { return bind(0) }

// Taken reports whether anybody listens on a reserved address.
func Taken(address string) bool {
	at, _ := netip.ParseAddrPort(address)
	held, _, err := bind(int(at.Port()))
	if err == nil {
		_ = held.Close()
	}
	return errors.Is(err, syscall.EADDRINUSE)
}

func bind(port int) (io.Closer, string, error) {
	fd, err := syscall.Socket(syscall.AF_INET, syscall.SOCK_STREAM|syscall.SOCK_CLOEXEC, 0)
	if err != nil {
		return nil, "", os.NewSyscallError("socket", err)
	}
	held := os.NewFile(uintptr(fd), "reserved port")
	err = syscall.SetsockoptInt(fd, syscall.SOL_SOCKET, syscall.SO_REUSEADDR, 1)
	if err == nil {
		err = syscall.Bind(fd, &syscall.SockaddrInet4{Port: port, Addr: [4]byte{127, 0, 0, 1}})
	}
	var name syscall.Sockaddr
	if err == nil {
		name, err = syscall.Getsockname(fd)
	}
	if err != nil {
		return nil, "", errors.Join(os.NewSyscallError("reserving a port", err), held.Close())
	}
	return held, fmt.Sprintf("127.0.0.1:%d", name.(*syscall.SockaddrInet4).Port), nil
}
