//go:build unix

package cmd

import (
	"bytes"
	"fmt"
	"net"
	"net/netip"
	"os"
	"strings"
	"syscall"
	"testing"

	"pinyon/cmd/internal/cli"
	"pinyon/internal/dbproxy"
)

// listenOnFreePort returns a listener on loopback, and its port.
func listenOnFreePort(t *testing.T) (net.Listener, int) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { listener.Close() })
	return listener, listener.Addr().(*net.TCPAddr).Port
}

// signalling is an output that sends this process a signal when it is written to.
type signalling struct {
	signal syscall.Signal
	text   string
}

func (s *signalling) Write(text []byte) (int, error) {
	s.text += string(text)
	return len(text), syscall.Kill(os.Getpid(), s.signal)
}

func TestProxyRunsUntilItIsStopped(t *testing.T) {
	listener, port := listenOnFreePort(t)
	arguments := []string{"proxy", fmt.Sprintf("%d=postgres://me@127.0.0.1:1/shop", port)}
	var stderr bytes.Buffer
	code := execute(arguments, nil, &stderr, &stderr)
	if code != cli.ExitFailure || !strings.Contains(stderr.String(), "address already in use") {
		t.Errorf("on a port in use, the exit status is %d: %s", code, &stderr)
	}
	listener.Close()
	want := fmt.Sprintf(`The proxy is running. Change the application's settings, but keep its user and password:
  postgres: instead of 127.0.0.1:1, use 127.0.0.1:%[1]d with sslmode=disable
Restart the application, and leave the proxy running; Ctrl-C stops it. Then search with:
  pinyon race FILE --url URL --disposable --proxy %[1]d
`, port)
	for _, signal := range []syscall.Signal{syscall.SIGINT, syscall.SIGTERM} {
		stdout := &signalling{signal: signal}
		stderr.Reset()
		if code := execute(arguments, nil, stdout, &stderr); code != 0 || stdout.text != want || stderr.Len() > 0 {
			t.Errorf("after %v, the exit status is %d:\n%s%s", signal, code, stdout.text, &stderr)
		}
	}
}

func TestProxyOnAllAddresses(t *testing.T) {
	var output bytes.Buffer
	a := &app{Console: &cli.Console{Stdout: &output, Stderr: &output}}
	a.announceProxy(netip.IPv4Unspecified(), []dbproxy.Route{{Port: 6380, Protocol: "redis", Server: "db:6379"}})
	for _, want := range []string{"warning: whoever can reach these ports", "use THIS-MACHINE:6380 without TLS"} {
		if !strings.Contains(output.String(), want) {
			t.Errorf("the output lacks %q:\n%s", want, &output)
		}
	}
}
