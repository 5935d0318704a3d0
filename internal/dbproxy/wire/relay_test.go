package wire

import (
	"io"
	"runtime"
	"strings"
	"testing"
	"testing/synctest"
)

const tlsHello = "\x16\x03\x01\x02\x00\x01\x00\x01\xfc\x03\x03"

func TestTLSHelloIsRefused(t *testing.T) {
	for _, protocol := range []Protocol{Postgres, MySQL, Redis} {
		if _, server := expectWarning(t, protocol, "a client began with TLS", tlsHello); server != "" {
			t.Errorf("the server got %q", server)
		}
	}
}

func TestOtherProtocolIsForwarded(t *testing.T) {
	for _, c := range []struct {
		protocol Protocol
		turns    []string
	}{
		{Postgres, []string{"*1\r\n$4\r\nPING\r\n", "+PONG\r\n", "Q", "Z"}},
		{Postgres, []string{"", myGreeting(0), "a", "b"}},
		{MySQL, []string{pgStart[0], pgStart[1], "a", "b"}},
		{Redis, []string{"", myGreeting(0), "a", "b"}},
	} {
		client, server := expectWarning(t, c.protocol, "cannot parse a connection", c.turns...)
		if server != c.turns[0]+c.turns[2] || client != c.turns[1]+c.turns[3] {
			t.Errorf("of %q, the server got %q and the client %q", c.turns, server, client)
		}
	}
}

// If the relay were left waiting, synctest would report a deadlock.
func TestCloseEndsPause(t *testing.T) {
	converse(t, Redis, &recorder{pauseAt: "GET a"}, func(t *testing.T, c conversation) {
		c.client.send("GET a\r\n")
		c.server.conn.Close()
		synctest.Wait()
		if _, err := c.client.conn.Write([]byte("x")); err == nil {
			t.Error("the client's connection is still open")
		}
	})
	converse(t, Redis, &recorder{pauseAt: "GET a", holdsReply: true}, func(t *testing.T, c conversation) {
		c.client.send("GET a\r\n")
		c.server.send("_\r\n")
	})
}

type zeros struct{}

func (zeros) Read(data []byte) (int, error) { return len(data), nil }

func TestLargeValueIsNotKept(t *testing.T) {
	c := &connection{watcher: &recorder{}}
	start := strings.NewReader("*3\r\n$3\r\nSET\r\n$1\r\na\r\n$100000000\r\n")
	c.requests = newStream(io.MultiReader(start, io.LimitReader(zeros{}, 100_000_002)), io.Discard, &c.expected.isLost)
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	err := Redis(c).relayRequests()
	runtime.ReadMemStats(&after)
	if allocated := after.TotalAlloc - before.TotalAlloc; err != io.EOF || allocated > 2*maxHead {
		t.Errorf("the relay ended with %v, and allocated %d bytes", err, allocated)
	}
}
