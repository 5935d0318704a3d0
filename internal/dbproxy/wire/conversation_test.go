package wire

// This file plays both ends of a connection from a script, without a network or a server.

import (
	"bytes"
	"io"
	"net"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"

	"pinyon/internal/dbproxy/statement"
)

// A recorder is a Watcher that pauses at the statement with one text.
type recorder struct {
	pauseAt    string
	holdsReply bool
	released   chan struct{}

	mutex    sync.Mutex
	texts    []string
	tickets  []*Ticket
	warnings []string
}

func (r *recorder) IsWatching() bool              { return true }
func (r *recorder) NotePlainStart()               {}
func (r *recorder) WarnUnlessRetried(text string) { r.Warn(text) }

func (r *recorder) Warn(text string) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	r.warnings = append(r.warnings, text)
}

func (r *recorder) Observe(s *statement.Statement) *Ticket {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	ticket := &Ticket{HoldsReply: r.holdsReply}
	if s.Text == r.pauseAt {
		ticket.Pause = func(gone <-chan struct{}) {
			select {
			case <-gone:
			case <-r.released:
			}
		}
	}
	r.texts = append(r.texts, s.Text)
	r.tickets = append(r.tickets, ticket)
	return ticket
}

// An end is the client or the server. It keeps what it receives.
type end struct {
	conn     net.Conn
	mutex    sync.Mutex
	received bytes.Buffer
}

func (e *end) Write(data []byte) (int, error) {
	e.mutex.Lock()
	defer e.mutex.Unlock()
	return e.received.Write(data)
}

// send returns when the proxy has done all that it can with the data.
func (e *end) send(data string) {
	if data != "" {
		go io.WriteString(e.conn, data)
	}
	synctest.Wait()
}

func (e *end) got() string {
	e.mutex.Lock()
	defer e.mutex.Unlock()
	return e.received.String()
}

type conversation struct {
	*recorder
	client, server *end
}

// converse runs play with a relayed connection, and returns once the relay has ended.
func converse(t *testing.T, protocol Protocol, r *recorder, play func(*testing.T, conversation)) {
	synctest.Test(t, func(t *testing.T) {
		r.released = make(chan struct{})
		c := conversation{recorder: r, client: &end{}, server: &end{}}
		var fromClient, toServer net.Conn
		c.client.conn, fromClient = net.Pipe()
		c.server.conn, toServer = net.Pipe()
		go io.Copy(c.client, c.client.conn)
		go io.Copy(c.server, c.server.conn)
		go Relay(protocol, fromClient, toServer, r)
		defer c.client.conn.Close()
		play(t, c)
	})
}

// A script is what the client and the server send, in turns. One mark stands where the watched statement
// is held, and another where its reply is held.
type script struct {
	name     string
	protocol Protocol
	turns    []string // the client begins, if only with ""
	watched  string   // the text of the watched statement
	texts    []string // of all statements
}

// mark is in no message of the scripts by chance.
const mark = "<^>"

// play sends the turns, in pieces of a size, up to the end of the turn with the mark of one side. With a side of -1,
// it sends all. It returns what each side has sent, with the marks.
func (s script) play(c conversation, side, pieceSize int) (sent [2]string) {
	for i, turn := range s.turns {
		for piece := range slices.Chunk([]byte(strings.ReplaceAll(turn, mark, "")), pieceSize) {
			[]*end{c.client, c.server}[i%2].send(string(piece))
		}
		sent[i%2] += turn
		if i%2 == side && strings.Contains(turn, mark) {
			break
		}
	}
	return sent
}

// check requires that the script passes unchanged, that each statement is seen and answered, and that both pauses lie
// exactly at their marks.
func (s script) check(t *testing.T) {
	t.Run(s.name, func(t *testing.T) {
		small := 1 + len(strings.Join(s.turns, ""))/500
		for _, pieceSize := range []int{small, 1 << 30} {
			converse(t, s.protocol, &recorder{}, func(t *testing.T, c conversation) { s.checkWhole(t, c, pieceSize) })
		}
		for side, name := range []string{"statement", "reply"} {
			converse(t, s.protocol, &recorder{pauseAt: s.watched, holdsReply: side == 1}, func(t *testing.T, c conversation) {
				before, after, _ := strings.Cut(s.play(c, side, 1<<30)[side], mark)
				receiver := []*end{c.server, c.client}[side]
				if got := receiver.got(); got != before {
					t.Errorf("while the %s is held, %d bytes have passed, want %d", name, len(got), len(before))
				}
				close(c.released)
				synctest.Wait()
				if receiver.got() != before+after {
					t.Errorf("the %s does not pass after its release", name)
				}
			})
		}
	})
}

func (s script) checkWhole(t *testing.T, c conversation, pieceSize int) {
	sent := s.play(c, -1, pieceSize)
	if c.server.got() != strings.ReplaceAll(sent[0], mark, "") || c.client.got() != strings.ReplaceAll(sent[1], mark, "") {
		t.Error("the bytes have changed")
	}
	if !slices.Equal(c.texts, s.texts) || c.warnings != nil {
		t.Fatalf("got the statements %q and the warnings %q, want %q", c.texts, c.warnings, s.texts)
	}
	for i, ticket := range c.tickets {
		if !ticket.IsAnswered.Load() && c.texts[i] != "CLIENT" && c.texts[i] != "INCR unanswered" {
			t.Errorf("%s is not answered", c.texts[i])
		}
	}
}

// expectWarning plays the turns, closes the client, and requires one warning. It returns what each side has received.
func expectWarning(t *testing.T, protocol Protocol, want string, turns ...string) (client, server string) {
	t.Helper()
	converse(t, protocol, &recorder{}, func(t *testing.T, c conversation) {
		script{turns: turns}.play(c, -1, 1<<30)
		client, server = c.client.got(), c.server.got()
		c.client.conn.Close()
		synctest.Wait()
		if len(c.warnings) != 1 || !strings.Contains(c.warnings[0], want) {
			t.Errorf("after %q, the warnings are %q, want %q", turns, c.warnings, want)
		}
	})
	return client, server
}

// fuzz requires that whatever follows a valid start passes unchanged, and that the relay ends.
func fuzz(f *testing.F, protocol Protocol, scripts []script, start ...string) {
	for _, s := range scripts {
		turns := append(slices.Clone(s.turns[len(start):]), "", "", "", "")
		if len(strings.Join(turns, "")) < 2000 {
			f.Add(strings.ReplaceAll(turns[0], mark, ""), strings.ReplaceAll(turns[1], mark, ""),
				strings.ReplaceAll(turns[2], mark, ""), strings.ReplaceAll(turns[3], mark, ""))
		}
	}
	f.Fuzz(func(t *testing.T, request, reply, nextRequest, nextReply string) {
		converse(t, protocol, &recorder{}, func(t *testing.T, c conversation) {
			sent := script{turns: start}.play(c, -1, 1<<30)
			c.client.send(request)
			c.server.send(reply)
			c.client.send(nextRequest)
			c.server.send(nextReply)
			if !strings.HasPrefix(sent[1]+reply+nextReply, c.client.got()) {
				t.Errorf("the client got %q", c.client.got())
			}
			c.client.conn.Close() // which lets an incomplete message through
			synctest.Wait()
			if c.server.got() != sent[0]+request+nextRequest {
				t.Errorf("the server got %q", c.server.got())
			}
		})
	})
}
