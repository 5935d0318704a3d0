package dbproxy

import (
	"errors"
	"fmt"
	"io"
	"net"
	"sync"
	"syscall"
	"testing"
	"testing/synctest"
	"time"
)

func TestClientThatStopsSendingGetsItsReply(t *testing.T) {
	f := start(t)
	conn := f.send(0, "GET a\n")
	check(t, conn.(*net.TCPConn).CloseWrite())
	if got := string(must(io.ReadAll(conn))); got != "+OK\r\n" {
		t.Errorf("got %q", got)
	}
}

func TestUnreachableServerIsReportedOnce(t *testing.T) {
	useOwnDirectory(t)
	f := &fixture{T: t, ports: freePorts(2), warnings: make(chan string, 10)}
	server := fmt.Sprint("127.0.0.1:", f.ports[1])
	f.serve([]Route{{Port: f.ports[0], Protocol: "mysql", Server: server}})
	for range 3 {
		io.ReadAll(f.send(0, ""))
	}
	f.awaitWarning(fmt.Sprintf("port %d: cannot reach the server at %s: ", f.ports[0], server))
	if len(f.warnings) > 0 {
		t.Errorf("the warning is repeated: %s", <-f.warnings)
	}
}

func TestPortInUse(t *testing.T) {
	f := start(t)
	_, err := Listen("127.0.0.1", []Route{{Port: f.ports[0], Protocol: "redis"}}, nil)
	expectError(t, err, fmt.Sprintf("cannot listen on port %d: ", f.ports[0]))
	_, err = listenForOrders(f.ports[0])
	expectError(t, err, "another proxy has port")
	f.dial()
}

func TestClientThatRetriesWithoutTLSCausesNoWarning(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		warnings := make(chan string, 2)
		w := watcher{port: 1, warner: &warner{print: func(text string) { warnings <- text }, last: map[string]time.Time{}}}
		w.WarnUnlessRetried("retried")
		w.NotePlainStart()
		time.Sleep(5 * retryTime)
		w.WarnUnlessRetried("gave up")
		if got := <-warnings; got != "port 1: gave up" {
			t.Errorf("got the warning %q", got)
		}
	})
}

// A failingListener returns its errors in turn.
type failingListener struct {
	net.Listener
	errs []error
}

func (l *failingListener) Accept() (net.Conn, error) {
	err := l.errs[0]
	l.errs = l.errs[1:]
	return nil, err
}

func TestAcceptGoesOnAfterError(t *testing.T) {
	var warning string
	p := must(Listen("127.0.0.1", nil, func(text string) { warning = text }))
	p.accept(t.Context(), door{listener: &failingListener{errs: []error{syscall.EMFILE, net.ErrClosed}}}, &sync.WaitGroup{})
	expectError(t, errors.New(warning), "cannot accept a connection: too many open files")
}
