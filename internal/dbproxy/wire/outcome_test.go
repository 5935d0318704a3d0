package wire

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"pinyon/internal/dbproxy/statement"
)

// expectOutcomes plays the turns. want has a word for each statement: k if it is kept, u if it is undone or f if it has
// failed, and then its rows.
func expectOutcomes(t *testing.T, protocol Protocol, start []string, want string, turns ...string) {
	t.Helper()
	converse(t, protocol, &recorder{}, func(t *testing.T, c conversation) {
		script{turns: slices.Concat(start, turns)}.play(c, -1, 7)
		var words []string
		for _, ticket := range c.tickets {
			var s statement.Statement
			ticket.Describe(&s)
			word := "k"
			if s.HasFailed {
				word = "f"
			} else if s.IsUndone {
				word = "u"
			}
			if s.Rows != nil {
				word += fmt.Sprint(*s.Rows)
			}
			words = append(words, word)
		}
		if got := strings.Join(words, " "); got != want {
			t.Errorf("%q: got %q, want %q", c.texts, got, want)
		}
	})
}

// each joins the messages for the texts between bars.
func each(texts string, message func(string) string) (messages string) {
	for text := range strings.SplitSeq(texts, "|") {
		messages += message(text)
	}
	return messages
}

const add = "UPDATE t SET n = n + 1"

func TestPostgresOutcomes(t *testing.T) {
	simple := func(sql string) string { return pg('Q', sql) }
	reply := func(text string) string {
		switch text {
		case "error":
			return pg('E')
		case "I", "T", "E":
			return "Z" + bigEndian(5) + text
		}
		return pg('C', text)
	}
	for _, c := range [][3]string{
		{"k k2 u0", each(add+"|"+add+"|BEGIN;"+add, simple), "OK|I|UPDATE 2|I|BEGIN|UPDATE 0|T"},
		{"k0", simple(add + "; SELECT 1"), "UPDATE 0|SELECT 1|I"},
		{"u1", simple("BEGIN;" + add + "; ROLLBACK; SELECT 1"), "BEGIN|UPDATE 1|ROLLBACK|SELECT 1|I"},
		{"u1 f u", each(add+"|a|COMMIT", simple), "UPDATE 1|T|error|E|ROLLBACK|I"},
		{"u1 f", each(add+"|COMMIT", simple), "UPDATE 1|T|error|I"},
		{"k1 k u1 f k k", each(add+"|SAVEPOINT a|"+add+"|a|ROLLBACK TO a|COMMIT", simple),
			"UPDATE 1|T|SAVEPOINT|T|UPDATE 1|T|error|E|ROLLBACK|T|COMMIT|I"},
		{"k1 k u1 f u", each(add+"|COMMIT|"+add+"|a|"+add, pgRun) + pg('S'), "UPDATE 1|COMMIT|UPDATE 1|error|I"},
		{"u1", pgRun(add) + pg('S'), "UPDATE 1|error|I"}, // a deferred constraint
	} {
		expectOutcomes(t, Postgres, pgStart, c[0], c[1], each(c[2], reply))
	}
}

func TestMySQLOutcomes(t *testing.T) {
	replies := map[string]string{
		"idle": ok(0), "open": "\x00\x01" + ok(myInTransaction)[2:], "error": failure, "deadlock": "\xff" + littleEndian(1213, 2),
	}
	for _, c := range [][3]string{
		{"k0 u1", add + "|" + add, "idle|open"},
		{"k1 f k", add + "|a|COMMIT", "open|error|idle"},
		{"u1 f k", add + "|a|COMMIT", "open|deadlock|idle"},
		{"k1 u u1 u", add + "|BEGIN|" + add + "|ROLLBACK", "open|open|open|idle"},
		{"k u1 u u k k", "SAVEPOINT a|" + add + "|SAVEPOINT a|RELEASE SAVEPOINT a|ROLLBACK TO a|COMMIT",
			"open|open|open|open|open|idle"},
	} {
		expectOutcomes(t, MySQL, myStart(0), c[0], each(c[1], query), each(c[2], func(r string) string { return my(1, replies[r]) }))
	}
	expectOutcomes(t, MySQL, myStart(0), "u1 k0", query(add)+my(0, "\x1f")+query(add),
		my(1, replies["open"])+my(1, ok(0))+my(1, ok(0)))
	expectOutcomes(t, MySQL, myStart(0), "k2", query("SELECT a"), my(1, "\x01", column, eof(0), "\x01a", "\x01b", eof(0)))
	expectOutcomes(t, MySQL, myStart(myDeprecateEOF), "k1", query("SELECT a"), my(1, "\x01", column, "\x01a", "\xfe"+ok(0)[1:]))
}

func TestRedisOutcomes(t *testing.T) {
	for _, c := range [][3]string{
		{"k f k u", "INCR a|INCR b|MULTI|INCR a", ":1|-ERR|+OK|+QUEUED"},
		{"k k f k k", "MULTI|MGET a b|INCR b|INCR a|EXEC", "+OK|+QUEUED|+QUEUED|+QUEUED|*3|*2|_|_|-ERR|:1"},
		{"k u u", "MULTI|INCR a|EXEC", "+OK|+QUEUED|*-1"},
		{"k u u", "MULTI|INCR a|EXEC", "+OK|+QUEUED|_"},
		{"k u u", "MULTI|INCR a|DISCARD", "+OK|+QUEUED|+OK"},
		{"k u f f k", "MULTI|INCR a|INCR|EXEC|PING", "+OK|+QUEUED|-ERR|-EXECABORT|+PONG"},
	} {
		expectOutcomes(t, Redis, nil, c[0], each(c[1], array), each(c[2], func(line string) string { return line + "\r\n" }))
	}
}
