package harnesstest

// This file has the simplest node that answers a ping.

import (
	"context"
	"io"
	"net"
	"testing"
)

// Echo is a node that sends back what it gets.
func Echo(t testing.TB) net.Listener {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = l.Close() })
	go func() { _ = EchoAt(l) }()
	return l
}

// EchoAt sends back what each connection of a listener sends, until the listener is closed.
func EchoAt(l net.Listener) error {
	for {
		c, err := l.Accept()
		if err != nil {
			return err
		}
		go func() {
			defer c.Close()
			_, _ = io.Copy(c, c)
		}()
	}
}

// RunEcho is an echo in a process of its own.
func RunEcho(address string) error {
	l, err := net.Listen("tcp", address)
	if err != nil {
		return err
	}
	return EchoAt(l)
}

// PingEcho sends one byte to an echo, and waits for it to come back.
func PingEcho(ctx context.Context, address string) error {
	var d net.Dialer
	c, err := d.DialContext(ctx, "tcp", address)
	if err != nil {
		return err
	}
	defer c.Close()
	if until, ok := ctx.Deadline(); ok {
		_ = c.SetDeadline(until)
	}
	if _, err := c.Write([]byte("p")); err != nil {
		return err
	}
	_, err = io.ReadFull(c, make([]byte, 1))
	return err
}
