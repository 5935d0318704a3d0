package wire

// This file follows PostgreSQL's protocol, version 3: https://www.postgresql.org/docs/current/protocol.html.
// After the startup, a message is one byte for its type, a length that includes itself, and a body.

import (
	"bytes"
	"encoding/binary"
	"io"
	"strconv"
	"sync/atomic"

	"pinyon/internal/dbproxy/statement"
)

// The codes with which a client's first message can begin, other than a version of the protocol.
const (
	pgCancelRequest = 80877102
	pgSSLRequest    = 80877103
	pgGSSRequest    = 80877104
)

// The types of a client's messages.
const (
	pgQuery        = 'Q'
	pgParse        = 'P'
	pgBind         = 'B'
	pgExecute      = 'E'
	pgClose        = 'C'
	pgSync         = 'S'
	pgFunctionCall = 'F'
	pgCopyDone     = 'c'
	pgCopyFail     = 'f'
)

// The types of a server's messages.
const (
	pgAuthentication  = 'R'
	pgOlderVersion    = 'v'
	pgReady           = 'Z'
	pgError           = 'E'
	pgComplete        = 'C'
	pgEmptyQuery      = 'I'
	pgSuspended       = 's'
	pgRow             = 'D'
	pgCopyIn          = 'G'
	pgCopyOut         = 'H'
	pgParameterStatus = 'S'
)

const (
	pgHeader  = 5
	pgIdle    = "I" // the status outside a transaction
	pgMaxName = 63  // the server ignores the rest of a name
)

type postgres struct {
	*connection
	backslashEscapes atomic.Bool // standard_conforming_strings is off

	// Of the goroutine for requests:
	statements    prepared[string]
	portals       map[string]*Ticket // of the statements that are bound to their values, and not yet executed
	isBindCounted bool               // the next message is a Bind, whose statement was reported at its Parse

	// Of the goroutine for replies:
	isSkipping  bool // an execution has failed, so the server ignores all requests up to the next Sync
	hasFailed   bool // there has been an error since the server was last ready
	isCopyingIn bool // the server has asked for the data of a COPY
}

// Postgres is the protocol of PostgreSQL.
func Postgres(c *connection) parser {
	return &postgres{connection: c, statements: prepared[string]{}, portals: map[string]*Ticket{}}
}

// relayStartup declines encryption, and passes the first message that asks for none.
func (p *postgres) relayStartup() error {
	const advice = "set sslmode=disable in the application"
	if err := p.refuseTLSHello(advice); err != nil {
		return err
	}
	var ifClientLeaves error = io.EOF
	for {
		head, err := p.requests.peek(8)
		if err != nil {
			if p.hasClientLeft() {
				return ifClientLeaves
			}
			return err
		}
		length, code := binary.BigEndian.Uint32(head), binary.BigEndian.Uint32(head[4:])
		switch {
		case length == 8 && code == pgSSLRequest:
			ifClientLeaves = suspicion("a client insists on TLS, which would hide its statements; " + advice)
		case length == 8 && code == pgGSSRequest:
			ifClientLeaves = suspicion("a client insists on GSS encryption, which would hide its statements; " +
				"set gssencmode=disable in the application")
		case length >= 8 && length <= maxHead && (code>>16 == 3 || code == pgCancelRequest):
			p.watcher.NotePlainStart()
			// The server ends a startup as it ends a Sync, by saying that it is ready.
			p.expected.push(request{kind: pgSync})
			return p.requests.pass(int(length))
		default:
			return errUnparsed
		}
		p.requests.drop(8)
		if _, err := p.client.Write([]byte("N")); err != nil {
			return err
		}
	}
}

// peekMessage returns the type of the next message, and the length of its body.
func peekMessage(s *stream) (kind byte, length int, err error) {
	head, err := s.peek(pgHeader)
	if err != nil {
		return 0, 0, err
	}
	kind = head[0]
	length = int(int32(binary.BigEndian.Uint32(head[1:])))
	if length < 4 || length > 1<<30+pgHeader || kind < '1' || kind > 'z' {
		return 0, 0, errUnparsed
	}
	return kind, length - 4, nil
}

// peekStrings returns the first two strings of the next message, whose body has a length. isCut says that the message
// is too long to be seen whole.
func peekStrings(s *stream, length int) (first, second []byte, isCut bool, err error) {
	message, err := s.peek(min(pgHeader+length, maxHead))
	if err != nil {
		return nil, nil, false, err
	}
	first, rest, _ := bytes.Cut(message[pgHeader:], []byte{0})
	second, _, _ = bytes.Cut(rest, []byte{0})
	return first, second, pgHeader+length > maxHead, nil
}

func (p *postgres) relayRequests() error {
	err := p.relayStartup()
	for err == nil {
		err = p.relayRequest()
	}
	return err
}

func (p *postgres) relayRequest() error {
	kind, length, err := peekMessage(p.requests)
	if err != nil {
		return err
	}
	switch kind {
	case pgQuery, pgParse, pgBind, pgExecute, pgClose:
		err = p.readRequest(kind, length)
	case pgSync, pgFunctionCall:
		err = p.expected.push(request{kind: kind})
	case pgCopyDone, pgCopyFail:
		err = p.expected.push(request{kind: pgCopyDone})
	}
	if err != nil {
		return err
	}
	return p.requests.pass(pgHeader + length)
}

// readRequest follows a message that prepares, executes or drops a statement.
func (p *postgres) readRequest(kind byte, length int) error {
	first, second, isCut, err := peekStrings(p.requests, length)
	if err != nil {
		return err
	}
	dialect := statement.Dialect{BackslashEscapes: p.backslashEscapes.Load()}
	switch kind {
	case pgQuery:
		var ticket *Ticket
		if p.watcher.IsWatching() {
			ticket = p.execute(statement.OfSQL(first, dialect, isCut))
		}
		return p.expected.push(request{kind: kind, ticket: ticket})
	case pgParse:
		p.statements.put(pgName(first), statement.OfSQL(second, dialect, isCut))
		if portal, ok := p.bindAhead(pgHeader+length, first); ok {
			p.bind(portal, first)
			p.isBindCounted = true
		}
	case pgBind:
		if !p.isBindCounted {
			p.bind(first, second)
		}
		p.isBindCounted = false
	case pgExecute:
		// Another Execute of the same portal only fetches more rows.
		ticket := p.portals[pgName(first)]
		delete(p.portals, pgName(first))
		return p.expected.push(request{kind: kind, ticket: ticket})
	case pgClose:
		if rest, isStatement := bytes.CutPrefix(first, []byte("S")); isStatement {
			delete(p.statements, pgName(rest))
		}
	}
	return nil
}

func pgName(text []byte) string { return string(text[:min(len(text), pgMaxName)]) }

// bind reports the execution of a prepared statement. Its Execute would be too late for a pause, because the server
// takes the snapshot of a SELECT at its Bind, and that of a whole transaction even at its first Parse.
func (p *postgres) bind(portal, name []byte) {
	if len(p.portals) >= maxPrepared { // they were never executed
		clear(p.portals)
	}
	p.portals[pgName(portal)] = p.execute(p.statements.get(pgName(name)))
}

// bindAhead returns the portal of the message that begins offset bytes ahead, if that has arrived already, and is a
// Bind of the named statement.
func (p *postgres) bindAhead(offset int, name []byte) (portal []byte, ok bool) {
	ahead := p.requests.ahead()
	if len(ahead) <= offset+pgHeader || ahead[offset] != pgBind {
		return nil, false
	}
	portal, rest, _ := bytes.Cut(ahead[offset+pgHeader:], []byte{0})
	bound, _, isWhole := bytes.Cut(rest, []byte{0})
	return portal, isWhole && bytes.Equal(bound, name)
}

func (p *postgres) relayReplies() error {
	first, err := p.replies.peek(1)
	if err != nil {
		return err
	}
	if first[0] != pgAuthentication && first[0] != pgError && first[0] != pgOlderVersion {
		return errUnparsed
	}
	for {
		kind, length, err := peekMessage(p.replies)
		if err != nil {
			return err
		}
		switch kind {
		case pgParameterStatus:
			name, value, _, _ := peekStrings(p.replies, length)
			if string(name) == "standard_conforming_strings" {
				p.backslashEscapes.Store(string(value) == "off")
			}
		case pgCopyIn:
			p.isCopyingIn = true
		case pgRow, pgCopyOut:
			p.answer(p.current().ticket)
		case pgComplete, pgEmptyQuery, pgSuspended, pgError:
			p.noteResult(kind, length)
			p.endExecution(kind == pgError)
		case pgReady:
			if status, _, _, _ := peekStrings(p.replies, length); string(status) == pgIdle {
				p.open.end(!p.hasFailed)
			}
			p.hasFailed = false
			p.endBatch()
		}
		if err := p.replies.pass(pgHeader + length); err != nil {
			return err
		}
	}
}

// current returns the request on which the server is working.
func (p *postgres) current() request {
	for p.expected.first().kind == pgCopyDone { // it only marks a place, and has no reply
		p.expected.pop()
	}
	return p.expected.first()
}

// noteResult notes the outcome in the message that ends an Execute, or one statement of a Query.
func (p *postgres) noteResult(kind byte, length int) {
	ticket := p.current().ticket
	if kind == pgError {
		p.hasFailed = true
		p.open.fail(ticket)
		return
	}
	tag, _, _, _ := peekStrings(p.replies, length) // such as "INSERT 0 5"
	rows, err := strconv.Atoi(string(tag[bytes.LastIndexByte(tag, ' ')+1:]))
	if err != nil {
		rows = unknownRows
	}
	part := ticket.nextPart()
	if part.Action == statement.Commit && string(tag) == "ROLLBACK" { // an error has aborted the transaction
		part.Action = statement.Rollback
	}
	p.open.succeed(ticket, part, rows)
}

// endExecution follows a message that ends an Execute, or one statement of a Query.
func (p *postgres) endExecution(hasFailed bool) {
	r := p.current()
	p.answer(r.ticket)
	if r.kind == pgExecute {
		p.expected.pop()
		p.isSkipping = hasFailed
		// During a COPY the server ignores Sync, which most drivers have sent right after the Execute.
		if p.isCopyingIn && p.expected.first().kind == pgSync {
			p.expected.pop()
		}
	}
	p.isCopyingIn = false
}

// endBatch follows the message that ends a Query or a Sync. It also answers the requests that the server has skipped.
func (p *postgres) endBatch() {
	for {
		r := p.expected.pop()
		p.answer(r.ticket)
		if r.kind == 0 || r.kind == pgSync || !p.isSkipping && (r.kind == pgQuery || r.kind == pgFunctionCall) {
			p.isSkipping = false
			return
		}
	}
}
