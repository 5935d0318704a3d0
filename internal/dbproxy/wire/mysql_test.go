package wire

import (
	"encoding/binary"
	"slices"
	"strings"
	"testing"

	"pinyon/internal/testkit/effort"
)

func littleEndian(n uint32, size int) string {
	return string(binary.LittleEndian.AppendUint32(nil, n)[:size])
}

// my returns a packet for each payload, numbered from first.
func my(first byte, payloads ...string) (packets string) {
	for i, payload := range payloads {
		packets += littleEndian(uint32(len(payload)), 3) + string([]byte{first + byte(i)}) + payload
	}
	return packets
}

func myGreeting(offered uint32) string {
	return my(0, "\x0a8.0\x00\x01\x00\x00\x00saltsalt\x00"+littleEndian(offered, 2)+"\x21\x02\x00"+littleEndian(offered>>16, 2))
}

func myLogin(wanted uint32) string { return my(1, littleEndian(wanted|myProtocol41, 4)+"user") }
func ok(status uint32) string      { return "\x00\x00\x00" + littleEndian(status, 2) + "\x00\x00" }
func eof(status uint32) string     { return "\xfe\x00\x00" + littleEndian(status, 2) }
func query(sql string) string      { return my(0, "\x03"+sql) }

// myStart is a login with a change of the method of authentication.
func myStart(capabilities uint32) []string {
	return []string{"", myGreeting(capabilities), myLogin(capabilities), my(2, "\xfeother"), my(3, "\x03secret"),
		my(4, "\x01\x03", ok(0))}
}

func myScript(name string, capabilities uint32, texts []string, turns ...string) script {
	turns = slices.Concat(myStart(capabilities), turns)
	return script{name: name, protocol: MySQL, turns: turns, watched: "SELECT w", texts: append(texts, "SELECT w")}
}

const (
	column        = "\x03def"
	failure       = "\xff\x01\x04"
	preparedAs7   = "\x00\x07\x00\x00\x00\x01\x00\x02\x00\x00\x00\x00"                          // with one column and two parameters
	twoAttributes = "\x03\x01\x02\x01\xfe\x00\x01a\x08\x00\x01b\x08\x80\x01c\x06secret12345678" // and a null between them
)

var (
	watchedQuery = mark + query("SELECT w")
	watchedReply = mark + my(1, ok(0))
	manyRows     = slices.Repeat([]string{"\x00"}, 300) // their numbers wrap around
)

var myScripts = []script{
	myScript("results", 0, []string{"CALL a", "SELECT b"}, query("CALL a")+query("SELECT b")+my(0, "\x0e")+watchedQuery,
		my(1, "\x01", column, eof(0), "\xfb", eof(myMoreResults), "\xff\xff\xffprogress", ok(0))+
			my(1, "\x01", column, eof(0), failure)+my(1, ok(0))+watchedReply),
	myScript("without EOF", myDeprecateEOF, []string{"SELECT a"}, query("SELECT a")+watchedQuery,
		my(1, "\x01", column)+my(3, manyRows...)+my(47, "\xfe"+ok(0)[1:])+watchedReply),
	myScript("prepared", 0, []string{"SELECT a", "SELECT a"},
		my(0, "\x16SELECT a"), my(1, preparedAs7, column, column, eof(0), column, eof(0)),
		my(0, "\x18\x07\x00\x00\x00secret")+my(0, "\x17\x07\x00\x00\x00")+my(0, "\x1c\x07\x00\x00\x00")+
			my(0, "\xfa\x07\x00\x00\x00")+my(0, "\x19\x07\x00\x00\x00")+watchedQuery,
		my(1, "\x01", column, eof(myCursorExists))+my(1, "\x00", eof(0))+my(1, ok(0))+watchedReply),
	myScript("prepare and execute", myDeprecateEOF, nil, my(0, "\x16SELECT w")+mark+my(0, "\x17\xff\xff\xff\xff"),
		my(1, preparedAs7, column, column, column)+watchedReply),
	myScript("attributes", myQueryAttributes, []string{"SELECT a", "(an unknown statement)"},
		query(twoAttributes+"SELECT a")+query("\x09\x01secret")+mark+query("\x00\x01SELECT w"),
		my(1, ok(0))+my(1, failure)+watchedReply),
	myScript("file", 0, []string{"LOAD DATA"}, query("LOAD DATA"), my(1, "\xfbname"),
		my(255, "a", "\x03secret", "")+watchedQuery, my(2, ok(0))+watchedReply),
	myScript("modes", 0, []string{"SET a", "SELECT ?, ? ..."},
		query("SET a"), my(1, ok(myNoBackslashEscapes|myANSIQuotes)),
		query(`SELECT "secret", 'a\', 'secret'`)+watchedQuery, my(1, ok(0))+watchedReply),
}

func TestMySQL(t *testing.T) {
	for _, s := range myScripts {
		s.check(t)
	}
}

func TestMySQLPayloadInSeveralPackets(t *testing.T) {
	effort.Slow(t)
	filler := strings.Repeat("x", myFullPacket)
	myScript("large", myDeprecateEOF, []string{"SELECT"},
		my(0, ("\x03SELECT '" + filler)[:myFullPacket], "\x03secret'")+watchedQuery,
		my(2, "\x01", column, "\xfe"+filler[1:], eof(0), "\xfe"+ok(0)[1:])+watchedReply).check(t)
}

func TestMySQLDeclinesTLSAndCompression(t *testing.T) {
	greeting := myGreeting(mySSL | myCompress | myZstd | myDeprecateEOF)
	for want, login := range map[string]string{
		"a client left when it was offered no TLS": "",
		"a client insists on TLS":                  myLogin(mySSL),
		"a client insists on compression":          myLogin(myZstd),
	} {
		if client, server := expectWarning(t, MySQL, want, "", greeting, login); client != myGreeting(myDeprecateEOF) || server != "" {
			t.Errorf("the client got %q, and the server %q", client, server)
		}
	}
}

func FuzzMySQL(f *testing.F) { fuzz(f, MySQL, myScripts, myStart(0)...) }

func FuzzMySQL8(f *testing.F) {
	fuzz(f, MySQL, myScripts, myStart(myDeprecateEOF|myQueryAttributes|myOptionalMetadata)...)
}

// A start may be changed or refused, so this only requires that the relay ends without a panic.
func FuzzStart(f *testing.F) {
	f.Add(myGreeting(mySSL), myLogin(0))
	f.Add(pgStart[1], bigEndian(8)+bigEndian(pgSSLRequest)+pgStart[0])
	f.Fuzz(func(t *testing.T, reply, request string) {
		for _, protocol := range []Protocol{Postgres, MySQL, Redis} {
			converse(t, protocol, &recorder{}, func(t *testing.T, c conversation) {
				c.server.send(reply)
				c.client.send(request)
			})
		}
	})
}
