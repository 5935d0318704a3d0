package main

import (
	"bytes"
	"encoding/binary"
	"net"
	"sync/atomic"
)

// tap records the zxid of the latest reply on a connection, which the client
// library hides. With one request in flight, it is that request's.
type tap struct {
	net.Conn
	zxid atomic.Int64

	partial bytes.Buffer // the start of the next frame
	greeted bool         // the handshake, which has no header, is over
}

// Read parses what it passes on. A frame is a 4-byte length, a 4-byte request
// number (negative for pings and watch events), an 8-byte zxid and a body.
func (t *tap) Read(p []byte) (int, error) {
	n, err := t.Conn.Read(p)
	t.partial.Write(p[:n])
	for t.partial.Len() >= 4 {
		size := 4 + int(binary.BigEndian.Uint32(t.partial.Bytes()))
		if t.partial.Len() < size {
			break
		}
		frame := t.partial.Next(size)
		if t.greeted && size >= 16 && int32(binary.BigEndian.Uint32(frame[4:])) > 0 {
			t.zxid.Store(int64(binary.BigEndian.Uint64(frame[8:])))
		}
		t.greeted = true
	}
	return n, err
}
