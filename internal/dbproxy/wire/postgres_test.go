package wire

import (
	"encoding/binary"
	"slices"
	"strings"
	"testing"
)

func bigEndian(n int) string { return string(binary.BigEndian.AppendUint32(nil, uint32(n))) }

// pg returns a message whose body is some strings.
func pg(kind byte, fields ...string) string {
	body := ""
	for _, field := range fields {
		body += field + "\x00"
	}
	return string(kind) + bigEndian(4+len(body)) + body
}

// pgEmpty returns an empty message of each type.
func pgEmpty(kinds string) (messages string) {
	for _, kind := range []byte(kinds) {
		messages += pg(kind)
	}
	return messages
}

func pgRun(sql string) string { return pg('P', "", sql) + pg('B', "", "") + pg('D', "P") + pg('E', "") }

var pgStart = []string{bigEndian(9) + bigEndian(3<<16) + "\x00", pgEmpty("RKZ")}

func pgScript(name string, texts []string, turns ...string) script {
	return script{name: name, protocol: Postgres, turns: slices.Concat(pgStart, turns), watched: "SELECT w", texts: texts}
}

var pgScripts = []script{
	pgScript("simple", []string{"SELECT a; SELECT b", "SELECT w"},
		pg('Q', "SELECT a; SELECT b")+pg('Q', ";")+mark+pg('Q', "SELECT w"), pgEmpty("TDCTDCZIZNAT")+mark+pgEmpty("DCZ")),
	pgScript("pipeline", []string{"SELECT a", "SELECT w", "SELECT b"},
		pgRun("SELECT a")+mark+pgRun("SELECT w")+pgRun("SELECT b")+pg('S'), pgEmpty("12TDDC12T")+mark+pgEmpty("C12nCZ")),
	pgScript("prepared", []string{"SELECT w", "(an unknown statement)"},
		pg('P', "w", "SELECT w")+pg('P', "x", "SELECT x")+pg('S'), pgEmpty("11Z"),
		mark+pg('B', "p", "w")+pg('E', "p")+pg('E', "p")+pg('C', "Sw")+pg('B', "", "w")+pg('E', "")+pg('S'),
		pg('2')+mark+pgEmpty("DsDC3EZ")),
	pgScript("error", []string{"SELECT a", "SELECT b", "SELECT c", "SELECT w"},
		pgRun("SELECT a")+pgRun("SELECT b")+pg('Q', "SELECT c")+pg('S')+mark+pgRun("SELECT w")+pg('S'),
		pgEmpty("EZ12T")+mark+pgEmpty("DCZ")),
	pgScript("copy", []string{"COPY t FROM STDIN", "SELECT w"},
		pgRun("COPY t FROM STDIN")+pg('S'), pgEmpty("12nG"),
		pg('d', "secret")+pgEmpty("cS")+mark+pg('Q', "SELECT w"), pgEmpty("CZ")+mark+pgEmpty("CZ")),
	pgScript("escapes", []string{"SELECT ? FROM t", "SELECT w"},
		"", pg('S', "standard_conforming_strings", "off"),
		pg('Q', `SELECT 'a\' secret \'' FROM t`)+mark+pg('Q', "SELECT w"), pgEmpty("CZ")+mark+pgEmpty("CZ")),
	pgScript("large", []string{"INSERT INTO t VALUES (", "SELECT w"},
		pg('Q', "INSERT INTO t VALUES ('"+strings.Repeat("x", 2*maxHead)+"')")+mark+pg('Q', "SELECT w"),
		pg('D', strings.Repeat("Z", 2*maxHead))+pgEmpty("CZ")+mark+pgEmpty("CZ")),
}

func TestPostgres(t *testing.T) {
	for _, s := range pgScripts {
		s.check(t)
	}
}

func TestPostgresDeclinesEncryption(t *testing.T) {
	ssl, gss := bigEndian(8)+bigEndian(pgSSLRequest), bigEndian(8)+bigEndian(pgGSSRequest)
	converse(t, Postgres, &recorder{}, func(t *testing.T, c conversation) {
		script{turns: []string{gss, "", ssl, "", pgStart[0], pgStart[1]}}.play(c, -1, 3)
		if c.client.got() != "NN"+pgStart[1] || c.server.got() != pgStart[0] || c.warnings != nil {
			t.Errorf("the client got %q, the server %q, and the user %q", c.client.got(), c.server.got(), c.warnings)
		}
	})
	expectWarning(t, Postgres, "insists on TLS, which would hide its statements; set sslmode=disable", ssl)
	expectWarning(t, Postgres, "insists on GSS encryption", gss)
}

func FuzzPostgres(f *testing.F) { fuzz(f, Postgres, pgScripts, pgStart...) }
