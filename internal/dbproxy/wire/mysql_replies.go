package wire

// This file finds where each reply of MySQL or MariaDB ends. A packet does not say what it is, so that depends on the
// command, and on the packets before it.

// The first bytes of some packets.
const (
	myOK          = 0x00
	myFileRequest = 0xfb
	myEOF         = 0xfe
	myError       = 0xff
)

// The flags of a server's status.
const (
	myInTransaction      = 1 << 0
	myMoreResults        = 1 << 3
	myCursorExists       = 1 << 6
	myNoBackslashEscapes = 1 << 9
	myANSIQuotes         = 1 << 15 // only MariaDB has it
)

// rollsBack has the codes of the errors that undo a whole transaction: a row that has changed since the snapshot, too
// many locks, and a deadlock. Others undo only their statement. An error has no status that would tell.
var rollsBack = map[uint64]bool{1020: true, 1206: true, 1213: true}

// myReplyHead is enough of a reply's packet for all the fields that are read.
const myReplyHead = 24

func (p packet) is(first byte) bool { return len(p.head) > 0 && p.head[0] == first }

// isEOF tells the end of a list from a row that begins with a value of 16 MiB or more.
func (p packet) isEOF() bool { return p.is(myEOF) && p.length < myFullPacket }

func (m *mysql) relayReplies() error {
	err := m.relayGreeting()
	for err == nil {
		err = m.relayReply()
	}
	return err
}

// peekReply returns the server's next packet. It passes MariaDB's reports of progress, which look like errors.
func (m *mysql) peekReply() (packet, error) {
	for {
		p, err := peekPacket(m.replies, myReplyHead)
		if err != nil || len(p.head) < 3 || string(p.head[:3]) != "\xff\xff\xff" {
			return p, err
		}
		if err := passPacket(m.replies, p); err != nil {
			return p, err
		}
	}
}

// relayReply passes the whole reply to the oldest request.
func (m *mysql) relayReply() error {
	p, err := m.peekReply()
	if err != nil {
		return err
	}
	switch r := m.expected.pop(); r.kind {
	case myReset:
		m.open.end(false)
	case myChangeUser:
		m.open.end(false)
		return m.relayAuthentication()
	case myQuery, myExecute, myBulkExecute, myProcessInfo:
		return m.relayResults(r.ticket)
	case myPrepare:
		return m.relayPrepared(r, p)
	case myFieldList, myFetch:
		_, _, err := m.relayList(m.has(myDeprecateEOF))
		return err
	}
	if p.is(myOK) {
		m.readStatus(p, true)
	}
	return passPacket(m.replies, p)
}

// relayAuthentication passes the server's side of a login, which ends with its verdict.
func (m *mysql) relayAuthentication() error {
	for {
		p, err := m.peekReply()
		if err != nil {
			return err
		}
		if p.is(myOK) {
			m.readStatus(p, true)
		}
		isVerdict := p.is(myOK) || p.is(myError)
		if err := passPacket(m.replies, p); err != nil || isVerdict {
			return err
		}
	}
}

// relayResults passes the results of a query, one for each of its statements.
func (m *mysql) relayResults(ticket *Ticket) error {
	for status := uint32(myMoreResults); status&myMoreResults != 0; {
		p, err := m.peekReply()
		if err != nil {
			return err
		}
		if p.is(myFileRequest) { // the result comes after the file
			m.isSendingFile.Store(true)
			if err := passPacket(m.replies, p); err != nil {
				return err
			}
			continue
		}
		m.answer(ticket)
		first := fields{rest: p.head}
		var rows int
		switch {
		case p.is(myError):
			status, err = hasFailed, m.relayError(p)
		case p.is(myOK):
			first.skip(1)
			rows = int(first.varying())
			status = m.readStatus(p, true)
			err = passPacket(m.replies, p)
		default:
			status, rows, err = m.relayRows(first)
		}
		if err != nil {
			return err
		}
		if status == hasFailed {
			m.open.fail(ticket)
			return nil
		}
		m.open.succeed(ticket, ticket.nextPart(), rows)
		if status&myInTransaction == 0 {
			m.open.end(true)
		}
	}
	return nil
}

func (m *mysql) relayError(p packet) error {
	if f := (fields{rest: p.head[1:]}); rollsBack[f.fixed(2)] {
		m.open.end(false)
	}
	return passPacket(m.replies, p)
}

// relayRows passes the first packet, which has the number of columns, their definitions and the rows. It returns the
// status at their end.
func (m *mysql) relayRows(first fields) (status uint32, rows int, err error) {
	definitions := int(first.varying())
	if first.fixed(1) == 0 && !first.isBroken { // the client knows them already
		definitions = 0
	}
	status, packets, err := m.relayList(m.has(myDeprecateEOF))
	switch {
	case err != nil || status == hasFailed || status&myCursorExists != 0:
		return status, unknownRows, err
	case m.has(myDeprecateEOF): // nothing stands between the definitions and the rows
		return status, max(packets-1-definitions, unknownRows), nil
	}
	return m.relayList(false)
}

// hasFailed stands for the status of a list that ends with an error. It has none of the server's flags.
const hasFailed = 1 << 16

// relayList passes packets up to the one that ends a list, and returns its status and the number of those before it.
func (m *mysql) relayList(endsLikeOK bool) (status uint32, count int, err error) {
	for ; ; count++ {
		p, err := m.peekReply()
		switch {
		case err != nil:
			return 0, 0, err
		case p.is(myError):
			return hasFailed, count, m.relayError(p)
		case p.isEOF():
			status = m.readStatus(p, endsLikeOK)
			return status, count, passPacket(m.replies, p)
		}
		if err := passPacket(m.replies, p); err != nil {
			return 0, 0, err
		}
	}
}

// readStatus notes and returns the status in an OK or an EOF packet.
func (m *mysql) readStatus(p packet, isLikeOK bool) uint32 {
	f := fields{rest: p.head[1:]}
	if isLikeOK {
		f.varying() // the number of changed rows
		f.varying() // the last id
	} else {
		f.skip(2) // the number of warnings
	}
	status := uint32(f.fixed(2))
	if !f.isBroken {
		m.status.Store(status)
	}
	return status
}

// relayPrepared passes the reply to a command that prepares a statement. It begins with the packet p.
func (m *mysql) relayPrepared(r request, p packet) error {
	if !p.is(myOK) {
		return passPacket(m.replies, p)
	}
	f := fields{rest: p.head[1:]}
	id, columns, parameters := f.fixed(4), f.fixed(2), f.fixed(2)
	if f.isBroken {
		return errUnparsed
	}
	m.remember(uint32(id), r.prepares)
	f.skip(3) // a filler, and the number of warnings
	hasDefinitions := !m.has(myOptionalMetadata) || f.fixed(1) != 0 || f.isBroken
	packets := uint64(1)
	for _, count := range []uint64{parameters, columns} {
		if hasDefinitions {
			packets += count
		}
		if count > 0 && !m.has(myDeprecateEOF) {
			packets++
		}
	}
	for range packets {
		p, err := peekPacket(m.replies, 0)
		if err == nil {
			err = passPacket(m.replies, p)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
