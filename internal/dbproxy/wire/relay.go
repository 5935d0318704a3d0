package wire

// This file runs the two directions of a connection, and has what the parsers of all protocols share.

import (
	"errors"
	"io"
	"net"
	"sync"
	"sync/atomic"

	"pinyon/internal/dbproxy/statement"
)

// A Watcher is told what passes through connections. Its methods are called concurrently.
type Watcher interface {
	// IsWatching says whether statements are wanted. If not, only those that are being prepared are described.
	IsWatching() bool
	// Observe is called before a statement goes to the server. It may return nil.
	Observe(*statement.Statement) *Ticket
	// Warn reports a problem. The text has nothing from the connection in it.
	Warn(text string)
	// WarnUnlessRetried is Warn for a client that left when it got no encryption. Some drivers then connect again
	// without it, which NotePlainStart reports.
	WarnUnlessRetried(text string)
	NotePlainStart()
}

// A Ticket follows one execution of a statement.
type Ticket struct {
	// Pause, if not nil, is called before the statement is forwarded, or with HoldsReply before its reply is.
	// It must return when the channel is closed, which means that the client or the server has gone.
	Pause      func(gone <-chan struct{})
	HoldsReply bool
	// IsAnswered is set when the reply begins to arrive.
	IsAnswered atomic.Bool

	parts   []statement.Part // whose results have not come yet
	mutex   sync.Mutex
	outcome outcome
}

// A Protocol makes the parser for one connection.
type Protocol func(*connection) parser

// A parser has a loop for each direction. Each returns only with an error, which is io.EOF at the end of its stream.
type parser interface {
	relayRequests() error
	relayReplies() error
}

// errUnparsed says that a stream does not follow its protocol.
var errUnparsed = errors.New("cannot parse")

// A refusal ends a connection whose client insists on something that would hide its statements. It is the warning.
type refusal string

func (r refusal) Error() string { return string(r) }

// A suspicion is the warning about a client that left when it got no encryption.
type suspicion string

func (s suspicion) Error() string { return string(s) }

// A connection is what the parsers of all protocols share.
type connection struct {
	watcher  Watcher
	client   net.Conn
	requests *stream
	replies  *stream
	expected queue
	open     transaction
	gone     chan struct{} // closed when either direction has ended
}

// Relay forwards between a client and a server until they are done, and closes both.
func Relay(protocol Protocol, client, server net.Conn, watcher Watcher) {
	c := &connection{watcher: watcher, client: client, gone: make(chan struct{})}
	c.requests = newStream(client, server, &c.expected.isLost)
	c.replies = newStream(server, client, &c.expected.isLost)
	p := protocol(c)
	markGone := sync.OnceFunc(func() { close(c.gone) })
	var requests sync.WaitGroup
	requests.Go(func() {
		err := c.finish(c.requests, p.relayRequests())
		markGone()
		// A client that has only stopped sending still gets its replies.
		if half, ok := server.(interface{ CloseWrite() error }); ok && err == io.EOF {
			half.CloseWrite()
		} else if _, isRefused := err.(refusal); isRefused || err == io.EOF || c.requests.hasReadFailed {
			server.Close()
		}
	})
	c.finish(c.replies, p.relayReplies())
	markGone()
	client.Close()
	server.Close()
	requests.Wait()
}

// finish deals with the error that ended the parsing of a stream, and returns the error that ended the stream itself.
func (c *connection) finish(s *stream, err error) error {
	switch text := err.(type) {
	case refusal:
		c.watcher.Warn(string(text))
		return err
	case suspicion:
		c.watcher.WarnUnlessRetried(string(text))
	}
	if err == errUnparsed && c.expected.abandon() {
		c.watcher.Warn("cannot parse a connection, so it is forwarded, but its statements are not seen; " +
			"check that the route names the right protocol")
	}
	return s.forwardRest()
}

// execute reports a statement, which may be nil, whose message is next in the stream of requests. It pauses there if
// the watcher says so.
func (c *connection) execute(s *statement.Statement) *Ticket {
	if s == nil {
		return nil
	}
	ticket := c.watcher.Observe(s)
	if ticket == nil {
		return nil
	}
	ticket.parts = s.Parts
	if ticket.Pause != nil && !ticket.HoldsReply {
		c.requests.flush()
		ticket.Pause(c.gone)
	}
	return ticket
}

// answer notes that the reply to a statement is next in the stream of replies. It pauses there if the ticket says so.
func (c *connection) answer(ticket *Ticket) {
	if ticket == nil || ticket.IsAnswered.Swap(true) {
		return
	}
	if ticket.Pause != nil && ticket.HoldsReply {
		c.replies.flush()
		ticket.Pause(c.gone)
	}
}

// tlsHandshake is the first byte of a TLS connection.
const tlsHandshake = 0x16

// refuseTLSHello returns a refusal if the client begins with a TLS handshake.
func (c *connection) refuseTLSHello(advice string) error {
	first, err := c.requests.peek(1)
	if err == nil && first[0] == tlsHandshake {
		return refusal("a client began with TLS, which would hide its statements; " + advice)
	}
	return err
}

// hasClientLeft reports whether the client has closed the connection before the server did.
func (c *connection) hasClientLeft() bool {
	select {
	case <-c.gone:
		return false
	default:
		return c.requests.hasReadFailed
	}
}
