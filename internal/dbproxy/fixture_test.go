package dbproxy

// This file starts a proxy in front of a server that answers each line with +OK, which passes for Redis.

import (
	"bufio"
	"bytes"
	"context"
	"io"
	"net"
	"os"
	"strconv"
	"strings"
	"testing"
	"time"

	"pinyon/internal/dbproxy/statement"
)

// patience is how long a test waits for something that must happen.
const patience = 10 * time.Second

type fixture struct {
	*testing.T
	ports    []int       // two for Redis, and one for PostgreSQL
	received chan string // the lines that have reached the server
	warnings chan string
	stop     func()
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func expectError(t *testing.T, err error, want string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("got the error %v, want %q", err, want)
	}
}

// useOwnDirectory keeps a test's sockets apart from those of real proxies.
func useOwnDirectory(t *testing.T) string {
	parent := must(os.MkdirTemp("", "p")) // the name of t.TempDir can be too long for a socket
	socketDirectory = func() string { return parent + "/s" }
	t.Cleanup(func() {
		socketDirectory = userDirectory
		os.RemoveAll(parent)
	})
	return socketDirectory()
}

func freePorts(n int) (ports []int) {
	for range n {
		listener := must(net.Listen("tcp", "127.0.0.1:0"))
		defer listener.Close()
		ports = append(ports, listener.Addr().(*net.TCPAddr).Port)
	}
	return ports
}

// start starts a proxy. The functions may change it before it serves.
func start(t *testing.T, changes ...func(*Proxy)) *fixture {
	useOwnDirectory(t)
	f := &fixture{T: t, received: make(chan string, 2*MaxLog), warnings: make(chan string, 10)}
	server := must(net.Listen("tcp", "127.0.0.1:0"))
	t.Cleanup(func() { server.Close() })
	go f.answerAll(server)
	f.ports = freePorts(3)
	var routes []Route
	for i, protocol := range []string{"redis", "redis", "postgres"} {
		routes = append(routes, Route{Port: f.ports[i], Protocol: protocol, Server: server.Addr().String()})
	}
	f.serve(routes, changes...)
	return f
}

func (f *fixture) serve(routes []Route, changes ...func(*Proxy)) {
	proxy := must(Listen("127.0.0.1", routes, func(text string) { f.warnings <- text }))
	for _, change := range changes {
		change(proxy)
	}
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan struct{})
	go func() {
		defer close(done)
		proxy.Serve(ctx)
	}()
	f.stop = func() {
		cancel()
		<-done
	}
	f.Cleanup(f.stop)
}

func (f *fixture) answerAll(server net.Listener) {
	for {
		conn, err := server.Accept()
		if err != nil {
			return
		}
		go func() {
			defer conn.Close()
			for lines := bufio.NewScanner(conn); lines.Scan(); {
				f.received <- lines.Text()
				io.WriteString(conn, "+OK\r\n")
			}
		}()
	}
}

func (f *fixture) dial() *Control {
	control, err := Dial(f.Context(), f.ports[1])
	check(f, err)
	f.Cleanup(func() { control.Close() })
	return control
}

// send opens a connection to the port with an index, and sends a text.
func (f *fixture) send(index int, text string) net.Conn {
	conn := must(net.Dial("tcp", "127.0.0.1:"+strconv.Itoa(f.ports[index])))
	f.Cleanup(func() { conn.Close() })
	conn.SetDeadline(time.Now().Add(patience))
	must(io.WriteString(conn, text))
	return conn
}

func (f *fixture) awaitReplies(conn net.Conn, n int) {
	f.Helper()
	_, err := io.ReadFull(conn, make([]byte, n*len("+OK\r\n")))
	check(f, err)
}

func (f *fixture) awaitHold(control *Control) {
	f.Helper()
	ctx, cancel := context.WithTimeout(f.Context(), patience)
	defer cancel()
	if isHeld, err := control.AwaitHold(ctx); !isHeld || err != nil {
		f.Fatalf("AwaitHold gives %v and %v", isHeld, err)
	}
}

func shapeOf(command string) string { return statement.OfRedis(bytes.Fields([]byte(command))).Shape }

// hold arms a point, and returns a connection whose one command is held there.
func (f *fixture) hold(control *Control, holdsReply bool) net.Conn {
	check(f, control.Begin(0, 0, nil, &Point{Shape: shapeOf("GET a"), HoldsReply: holdsReply}))
	conn := f.send(0, "GET a\n")
	f.awaitHold(control)
	return conn
}

func (f *fixture) awaitWarning(want string) {
	f.Helper()
	select {
	case text := <-f.warnings:
		if !strings.Contains(text, want) {
			f.Errorf("got the warning %q, want %q", text, want)
		}
	case <-time.After(patience):
		f.Errorf("no warning says %q", want)
	}
}
