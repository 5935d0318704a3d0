package faultnet

import (
	"io"
	"net"
	"net/netip"
	"testing"
	"time"
)

// greeter sends text on each connection and returns its address.
func greeter(t *testing.T, text string) string {
	ln, err := net.Listen("tcp4", "127.0.0.1:0")
	must(t, err)
	t.Cleanup(func() { ln.Close() })
	go func() {
		for c, err := ln.Accept(); err == nil; c, err = ln.Accept() {
			_, _ = io.WriteString(c, text)
			c.Close()
		}
	}()
	return ln.Addr().String()
}

// greeting is what addr sends; "" if it refuses or resets.
func greeting(addr string) string {
	c, err := net.Dial("tcp4", addr)
	if err != nil {
		return ""
	}
	defer c.Close()
	_ = c.SetDeadline(time.Now().Add(20 * time.Second))
	text, _ := io.ReadAll(c)
	return string(text)
}

func TestRulesCoverEveryPort(t *testing.T) {
	n := network(t, greeter(t, "a"))
	second, err := n.OpenPort(link, greeter(t, "b"))
	must(t, err)
	for _, kind := range []Kind{Pass, Refuse, Reset, Pass} {
		must(t, n.Set(link, Both, Rule{Kind: kind}))
		if got, want := greeting(n.Addr(link))+greeting(second), map[Kind]string{Pass: "ab"}[kind]; got != want {
			t.Errorf("%s: got %q, want %q", kind, got, want)
		}
	}
	if n.Aim(link.To, ""); greeting(second) != "" {
		t.Error("reached a node that is down")
	}
}

func TestSharedAddress(t *testing.T) {
	n := network(t, greeter(t, "a"))
	_, err := n.Open(Link{"n3", "n2"})
	must(t, err)
	dialer := make(chan string, 1)
	addr, err := n.Share("n2", greeter(t, "b"), func(_, _ netip.AddrPort) (string, bool) {
		name := <-dialer
		return name, name != "unknown"
	})
	must(t, err)
	for _, kind := range []Kind{Pass, Refuse, Reset, Pass} {
		must(t, n.Set(link, Both, Rule{Kind: kind}))
		for name, want := range map[string]bool{"n1": kind == Pass, "unknown": kind == Pass, "n2": true, "n3": true} {
			dialer <- name
			if got := greeting(addr) == "b"; got != want {
				t.Errorf("%s on %v: %s connected: %v", kind, link, name, got)
			}
		}
	}
	close(dialer)
	if n.Aim("n2", ""); greeting(addr) != "" {
		t.Error("reached a node that is down")
	}
}
