package dbproxy

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"pinyon/internal/testkit/effort"
)

// logOf returns the texts in the log. That of a statement without a reply is followed by "!".
func logOf(control *Control) string {
	var texts []string
	for _, s := range must(control.Log(0, 0, nil)) {
		if !s.IsAnswered {
			s.Text += "!"
		}
		texts = append(texts, s.Text)
	}
	return strings.Join(texts, ", ")
}

func TestHoldsNthStatementOfAllConnections(t *testing.T) {
	f := start(t)
	f.awaitReplies(f.send(0, "GET early\n"), 1)
	control := f.dial()
	if got := logOf(control); got != "" {
		t.Errorf("before any search, the proxy has logged %s", got)
	}
	check(t, control.Begin(0, 0, nil, &Point{Shape: shapeOf("SET a:0"), Nth: 1}))
	f.awaitReplies(f.send(0, "SET a:1 x\n"), 1)
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	if isHeld, err := control.AwaitHold(ended); isHeld || err != nil {
		t.Errorf("too early, AwaitHold gives %v and %v", isHeld, err)
	}
	held := f.send(1, "GET b\nSET a:2 x\n")
	f.awaitHold(control)
	f.awaitReplies(held, 1)
	f.awaitReplies(f.send(0, "SET a:3 x\n"), 1)
	if got, want := logOf(control), "SET a:?, GET b, SET a:?!, SET a:?"; got != want || len(f.received) != 4 {
		t.Errorf("the log is %q, want %q; the server has %d commands", got, want, len(f.received))
	}
	check(t, control.Release())
	f.awaitReplies(held, 1)
}

func TestHeldReplyCountsAsAnswered(t *testing.T) {
	f := start(t)
	control := f.dial()
	held := f.hold(control, true)
	held.SetReadDeadline(time.Now().Add(20 * time.Millisecond))
	if n, _ := held.Read(make([]byte, 1)); n > 0 || logOf(control) != "GET a" {
		t.Errorf("%d bytes of the reply have come, and the log is %q", n, logOf(control))
	}
}

func TestPauseEnds(t *testing.T) {
	for name, end := range map[string]func(*Control) error{
		"Release": (*Control).Release,
		"Close":   (*Control).Close,
		"Begin":   func(c *Control) error { return c.Begin(0, 0, nil, nil) },
		"Close during Log": func(c *Control) error {
			go c.Log(time.Hour, time.Hour, nil)
			time.Sleep(10 * time.Millisecond)
			return c.Close()
		},
	} {
		t.Run(name, func(t *testing.T) {
			f := start(t)
			for _, holdsReply := range []bool{false, true} {
				control := f.dial()
				held := f.hold(control, holdsReply)
				check(t, end(control))
				f.awaitReplies(held, 1)
				control.Close()
			}
		})
	}
}

func TestPauseEndsAtItsLimit(t *testing.T) {
	f := start(t, func(p *Proxy) { p.gate.pauseLimit = time.Millisecond })
	f.awaitReplies(f.hold(f.dial(), false), 1)
	f.awaitWarning("ended a pause after 1ms")
}

func TestPauseEndsWhenSearchIsKilled(t *testing.T) {
	if directory, port, isSearch := strings.Cut(os.Getenv("PINYON_TEST_SEARCH"), "|"); isSearch {
		socketDirectory = func() string { return directory }
		control := must(Dial(t.Context(), must(strconv.Atoi(port))))
		check(t, control.Begin(0, 0, nil, &Point{Shape: shapeOf("GET a")}))
		fmt.Println("armed")
		fmt.Println(control.AwaitHold(t.Context()))
		io.Copy(io.Discard, os.Stdin)
		control.Close()
		return
	}
	f := start(t)
	search := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^"+t.Name()+"$")
	search.Env = append(os.Environ(), fmt.Sprint("PINYON_TEST_SEARCH=", socketDirectory(), "|", f.ports[0]))
	defer must(search.StdinPipe()).Close()
	lines := bufio.NewScanner(must(search.StdoutPipe()))
	check(t, search.Start())
	lines.Scan()
	held := f.send(0, "GET a\n")
	if lines.Scan(); lines.Text() != "true <nil>" {
		t.Fatalf("the search says %q", lines.Text())
	}
	check(t, search.Process.Kill())
	search.Wait()
	f.awaitReplies(held, 1)
	f.dial()
}

func TestQuiet(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var g gate
		g.open()
		go func() {
			for range 100 {
				g.observe(&Statement{Shape: "poller"}, 1, nil)
				time.Sleep(10 * time.Millisecond)
			}
		}()
		time.AfterFunc(35*time.Millisecond, func() { g.observe(&Statement{Shape: "job"}, 1, nil) })
		for _, c := range []struct {
			ignored []string
			want    time.Duration
		}{{ignored: []string{"poller"}, want: 85 * time.Millisecond}, {want: 300 * time.Millisecond}} {
			began := time.Now()
			g.awaitQuiet(t.Context(), 50*time.Millisecond, 300*time.Millisecond, c.ignored)
			if got := time.Since(began); got != c.want {
				t.Errorf("ignoring %q, it waits %v, want %v", c.ignored, got, c.want)
			}
		}
		time.Sleep(time.Second)
	})
}

func TestLogIsBounded(t *testing.T) {
	var g gate
	g.open()
	for i := range MaxLog + 10 {
		g.observe(&Statement{Shape: strconv.Itoa(i)}, 1, nil)
	}
	if len(g.statements()) != MaxLog || len(g.lastSeen) > MaxLog {
		t.Errorf("the gate has %d statements and %d shapes", len(g.statements()), len(g.lastSeen))
	}
}

func TestErrorsOfControl(t *testing.T) {
	effort.Slow(t)
	useOwnDirectory(t)
	_, err := Dial(t.Context(), 1)
	expectError(t, err, "no proxy of this user is running on port 1; start one, as in: pinyon proxy 1=")

	f := start(t)
	control := f.dial()
	_, err = Dial(t.Context(), f.ports[0])
	expectError(t, err, "is in use by another search")

	older := must(net.Dial("unix", socketPath(socketDirectory(), f.ports[0])))
	defer older.Close()
	check(t, json.NewEncoder(older).Encode(order{Verb: verbConnect, Version: ordersVersion - 1}))
	if got := string(must(io.ReadAll(older))); !strings.Contains(got, "is from another version of Pinyon") {
		t.Errorf("a search of another version gets %q", got)
	}

	f.stop()
	_, err = control.AwaitHold(t.Context())
	expectError(t, err, "has stopped")
	expectError(t, control.Release(), "has stopped")
	_, err = Dial(t.Context(), f.ports[0])
	expectError(t, err, "no proxy of this user")
}

func TestSilentProxy(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ours, theirs := net.Pipe()
		go io.Copy(io.Discard, theirs)
		expectError(t, (&Control{conn: ours}).Release(), "does not answer; restart it")
	})
}
