package wire

// This file follows the handshake and the commands of MySQL and MariaDB:
// https://dev.mysql.com/doc/dev/mysql-server/latest/PAGE_PROTOCOL.html and
// https://mariadb.com/kb/en/clientserver-protocol/.
// A packet has three bytes for its length, one for its number in the exchange, and a payload.

import (
	"bytes"
	"encoding/binary"
	"sync"
	"sync/atomic"

	"pinyon/internal/dbproxy/statement"
)

// Capabilities, which the server offers and the client chooses from.
const (
	myCompress         = 1 << 5
	myProtocol41       = 1 << 9
	mySSL              = 1 << 11
	myDeprecateEOF     = 1 << 24
	myOptionalMetadata = 1 << 25
	myZstd             = 1 << 26
	myQueryAttributes  = 1 << 27
)

// Commands, which are the first byte of a payload.
const (
	myQuit           = 0x01
	myQuery          = 0x03
	myFieldList      = 0x04
	myProcessInfo    = 0x0a
	myChangeUser     = 0x11
	myBinlogDump     = 0x12
	myPrepare        = 0x16
	myExecute        = 0x17
	mySendLongData   = 0x18
	myCloseStatement = 0x19
	myFetch          = 0x1c
	myBinlogDumpGTID = 0x1e
	myReset          = 0x1f
	myBulkExecute    = 0xfa // only MariaDB has it
)

const (
	myHeader = 4
	// myFullPacket is the length of a packet whose payload goes on in the next one.
	myFullPacket = 1<<24 - 1
	// myLastPrepared is the id with which a client of MariaDB executes a statement before it has learned the real id.
	myLastPrepared = 1<<32 - 1
)

type mysql struct {
	*connection
	offered       atomic.Uint32 // the server's capabilities, as it sent them
	agreed        atomic.Uint32 // those that the client has too
	status        atomic.Uint32 // the flags in the server's latest reply
	isSendingFile atomic.Bool   // for LOAD DATA LOCAL

	// The reply to a command that prepares a statement has its id, so both goroutines use these.
	statementsMutex sync.Mutex
	statements      prepared[uint32]

	lastPrepared *statement.Statement // of the goroutine for requests
}

// MySQL is the protocol of MySQL and MariaDB.
func MySQL(c *connection) parser {
	return &mysql{connection: c, statements: prepared[uint32]{}, lastPrepared: statement.Unknown}
}

func (m *mysql) has(capability uint32) bool { return m.agreed.Load()&capability != 0 }

// A packet is what can be seen of one before it is passed.
type packet struct {
	length int
	number byte
	head   []byte // the beginning of the payload
}

// peekPacket returns the next packet, with up to limit bytes of its payload.
func peekPacket(s *stream, limit int) (packet, error) {
	header, err := s.peek(myHeader)
	if err != nil {
		return packet{}, err
	}
	p := packet{length: int(binary.LittleEndian.Uint32(header) & myFullPacket), number: header[3]}
	whole, err := s.peek(myHeader + min(p.length, limit))
	if err != nil {
		return packet{}, err
	}
	p.head = whole[myHeader:]
	return p, nil
}

// passPacket lets a packet through, with those that continue its payload.
func passPacket(s *stream, p packet) error {
	for {
		err := s.pass(myHeader + p.length)
		if err != nil || p.length < myFullPacket {
			return err
		}
		if p, err = peekPacket(s, 0); err != nil {
			return err
		}
	}
}

// relayGreeting passes the server's first packet, without its offers of TLS and compression.
func (m *mysql) relayGreeting() error {
	const protocolVersion = 10
	p, err := peekPacket(m.replies, 1)
	if err != nil {
		return err
	}
	if p.is(myError) { // such as too many connections
		return passPacket(m.replies, p)
	}
	if p.number != 0 || !p.is(protocolVersion) || p.length > usualBuffer {
		return errUnparsed
	}
	if p, err = peekPacket(m.replies, p.length); err != nil {
		return err
	}
	// After the server's version come the connection's id and a part of the salt. The character set and the status lie
	// between the two halves of the capabilities.
	const lowerAt, upperAt = 13, 18
	_, rest, _ := bytes.Cut(p.head, []byte{0})
	if len(rest) < upperAt+2 {
		return errUnparsed
	}
	offered := uint32(binary.LittleEndian.Uint16(rest[lowerAt:])) | uint32(binary.LittleEndian.Uint16(rest[upperAt:]))<<16
	m.offered.Store(offered)
	offered &^= mySSL | myCompress | myZstd
	binary.LittleEndian.PutUint16(rest[lowerAt:], uint16(offered))
	binary.LittleEndian.PutUint16(rest[upperAt:], uint16(offered>>16))
	return passPacket(m.replies, p)
}

// relayLogin passes the client's answer to the greeting.
func (m *mysql) relayLogin() error {
	const advice = "turn TLS off in the application's settings for the database"
	start, err := m.requests.peek(myHeader)
	if err != nil {
		if m.offered.Load()&mySSL != 0 && m.hasClientLeft() {
			return suspicion("a client left when it was offered no TLS; if it insists on TLS, " + advice)
		}
		return err
	}
	if start[0] == tlsHandshake && start[1] == 3 && start[2] != 0 { // as a length, that would be over 64 KiB
		return m.refuseTLSHello(advice)
	}
	if start[3] != 1 {
		return errUnparsed
	}
	p, err := peekPacket(m.requests, 4)
	if err != nil {
		return err
	}
	if len(p.head) < 4 {
		return errUnparsed
	}
	switch wanted := binary.LittleEndian.Uint32(p.head); {
	case wanted&mySSL != 0:
		return refusal("a client insists on TLS, which would hide its statements; " + advice)
	case wanted&(myCompress|myZstd) != 0:
		return refusal("a client insists on compression, which would hide its statements; " +
			"turn it off in the application's settings for the database")
	case wanted&myProtocol41 == 0:
		return errUnparsed
	default:
		m.agreed.Store(wanted & m.offered.Load())
	}
	m.watcher.NotePlainStart()
	m.expected.push(request{kind: myChangeUser}) // the server replies as it does to that command
	return passPacket(m.requests, p)
}

func (m *mysql) relayRequests() error {
	err := m.relayLogin()
	for err == nil {
		err = m.relayRequest()
	}
	return err
}

func (m *mysql) relayRequest() error {
	p, err := peekPacket(m.requests, 1)
	if err != nil {
		return err
	}
	switch {
	case m.isSendingFile.Load():
		// The numbers of these packets wrap around to that of a command. An empty one ends the file.
		m.isSendingFile.Store(p.length > 0)
		return m.requests.pass(myHeader + p.length)
	case p.number == 0 && p.length > 0: // other packets are part of a login
		if err := m.readCommand(p.head[0]); err != nil {
			return err
		}
	}
	return passPacket(m.requests, p)
}

func (m *mysql) readCommand(command byte) error {
	next := request{kind: command}
	switch command {
	case myQuit, mySendLongData: // these have no reply
		return nil
	case myBinlogDump, myBinlogDumpGTID, 0:
		return errUnparsed
	case myQuery, myPrepare:
		if command == myQuery && !m.watcher.IsWatching() {
			break
		}
		p, err := peekPacket(m.requests, maxHead-myHeader)
		if err != nil {
			return err
		}
		if command == myQuery {
			next.ticket = m.execute(m.describe(p, m.has(myQueryAttributes)))
		} else {
			m.lastPrepared = m.describe(p, false)
			next.prepares = m.lastPrepared
		}
	case myExecute, myBulkExecute, myCloseStatement:
		p, err := peekPacket(m.requests, 5)
		if err != nil {
			return err
		}
		if len(p.head) < 5 {
			return errUnparsed
		}
		id := binary.LittleEndian.Uint32(p.head[1:])
		if command == myCloseStatement { // it has no reply
			m.forget(id)
			return nil
		}
		next.ticket = m.execute(m.recall(id))
	}
	return m.expected.push(next)
}

// describe describes the SQL in a command.
func (m *mysql) describe(p packet, hasAttributes bool) *statement.Statement {
	rest := fields{rest: p.head[1:]}
	if hasAttributes {
		rest.skipAttributes()
	}
	if rest.isBroken {
		return statement.Unknown
	}
	status := m.status.Load()
	dialect := statement.Dialect{
		IsMySQL:          true,
		BackslashEscapes: status&myNoBackslashEscapes == 0,
		QuotesStrings:    status&myANSIQuotes == 0,
	}
	return statement.OfSQL(rest.rest, dialect, len(p.head) < p.length)
}

func (m *mysql) remember(id uint32, s *statement.Statement) {
	m.statementsMutex.Lock()
	defer m.statementsMutex.Unlock()
	m.statements.put(id, s)
}

func (m *mysql) recall(id uint32) *statement.Statement {
	if id == myLastPrepared {
		return m.lastPrepared
	}
	m.statementsMutex.Lock()
	defer m.statementsMutex.Unlock()
	return m.statements.get(id)
}

func (m *mysql) forget(id uint32) {
	m.statementsMutex.Lock()
	defer m.statementsMutex.Unlock()
	delete(m.statements, id)
}
