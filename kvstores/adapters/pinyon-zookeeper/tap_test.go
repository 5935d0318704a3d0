package main

import (
	"bytes"
	"encoding/binary"
	"io"
	"net"
	"slices"
	"testing"
)

func frame(request int32, zxid int64) []byte {
	b := binary.BigEndian.AppendUint32(nil, 16)
	b = binary.BigEndian.AppendUint32(b, uint32(request))
	return append(binary.BigEndian.AppendUint64(b, uint64(zxid)), "body"...)
}

func TestTap(t *testing.T) {
	handshake, ping := frame(1, 99), frame(-2, 98)
	for want, stream := range map[int64][]byte{
		0:       handshake,
		1 << 32: slices.Concat(handshake, frame(1, 7), frame(2, 1<<32), ping),
	} {
		for size := 1; size <= len(stream); size++ {
			near, far := net.Pipe()
			go func() {
				for chunk := range slices.Chunk(stream, size) {
					far.Write(chunk)
				}
				far.Close()
			}()
			tap := &tap{Conn: near}
			if got, _ := io.ReadAll(tap); !bytes.Equal(got, stream) || tap.zxid.Load() != want {
				t.Fatalf("in chunks of %d: zxid %d, want %d; read %q", size, tap.zxid.Load(), want, got)
			}
		}
	}
}
