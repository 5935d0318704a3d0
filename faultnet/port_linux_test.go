package faultnet

import (
	"net"
	"os"
	"testing"
)

// A forked child's copy of the socket does not keep a closed port open.
func TestPortClosesDespiteACopy(t *testing.T) {
	p, err := reserve()
	if err != nil {
		t.Fatal(err)
	}
	defer p.close()
	for range 2 {
		ln, err := p.listen()
		if err != nil {
			t.Fatal(err)
		}
		inherited, err := ln.(interface{ File() (*os.File, error) }).File()
		if err != nil {
			t.Fatal(err)
		}
		defer inherited.Close()
		ln.Close()
		if c, err := net.Dial("tcp", p.addr); err == nil {
			c.Close()
			t.Error("a closed port accepted a dial")
		}
	}
}
