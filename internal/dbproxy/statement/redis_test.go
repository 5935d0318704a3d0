package statement

import (
	"bytes"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
)

func ofCommand(command string) *Statement { return OfRedis(bytes.Split([]byte(command), []byte(" "))) }

func TestRedisShowsOnlyKeys(t *testing.T) {
	for command, want := range map[string]string{
		"set theme:14 secret EX 5":                       "SET theme:?",
		"GET session:abcdefghijklmnop:user_7_name":       "GET session:?:?",
		"GET user:ann.miller@example.com":                "GET user:?",
		"GET ann@example.com":                            "GET ?",
		"GET user/ann.miller+7@example.com/inbox":        "GET user/?",
		"GET apikey:sk_live_qwerty:uses":                 "GET apikey:?:uses",
		"GET Cart_12_items":                              "GET Cart_?",
		"GET qwErtY":                                     "GET ?",
		"GET job:550e8400-abcd-41d4-face-446655440000:a": "GET job:?:a",
		"GET sess:aB-cD_eF9-gH_iJ-kL":                    "GET sess:?",
		"GET a:\xff\x00":                                 "GET a:?",
		"MSET a secret b secret":                         "MSET a b",
		"EVAL secret 2 a b secret":                       "EVAL a b",
		"EVALSHA secret 0 secret":                        "EVALSHA",
		"BLPOP a b 5":                                    "BLPOP a b",
		"XREAD COUNT 1 streams a b 0 0":                  "XREAD a b",
		"ZUNIONSTORE a 1 b WEIGHTS 2":                    "ZUNIONSTORE a b",
		"AUTH user secret":                               "AUTH",
		"HELLO 3 AUTH user secret":                       "HELLO",
		"CONFIG SET requirepass secret":                  "CONFIG",
		"NEWCOMMAND secret":                              "NEWCOMMAND",
		"s3cret":                                         "?",
	} {
		if s := ofCommand(command); s.Text != want || !s.IsRedis {
			t.Errorf("%q gives %+v, want %q", command, s, want)
		}
	}
}

// The commands of one row have one shape, which no other row has. A search shows only a shape that two rounds have.
func TestRedisShapes(t *testing.T) {
	rowOf := map[string]int{}
	rows := [][]string{
		{"GET user:1", "get user:22", "GET user:ann@example.com", "GET user:bob.jones@example.org"},
		{"GET user:ann"}, {"GET user:bob"}, {"SET user:1"}, {"GET app_cart_1"}, {"GET app_session_1"},
		{"DEL b a:1 a:2", "DEL a:3 b"},
	}
	for row, commands := range rows {
		for _, command := range commands {
			rowOf[ofCommand(command).Shape] = row
		}
	}
	if len(rowOf) != len(rows) || len(slices.Compact(slices.Sorted(maps.Values(rowOf)))) != len(rows) {
		t.Errorf("the shapes are those of the rows %v", rowOf)
	}
}

func TestRedisChanges(t *testing.T) {
	read := ofCommand("HGET a:1 b")
	if len(read.Names) != 1 || read.Changes != nil || read.IsCommit {
		t.Errorf("a read gives %+v", read)
	}
	s := ofCommand("DEL b:SECRET a:1 a:2")
	if len(s.Changes) != 2 || s.Changes[1] != read.Names[0] || strings.Contains(fmt.Sprint(s), "SECRET") {
		t.Errorf("a write gives %+v", s)
	}
	if !ofCommand("exec").IsCommit {
		t.Error("EXEC is no commit")
	}
}

func FuzzRedisCommand(f *testing.F) {
	for _, command := range []string{"EVAL a 2 b c", "XREAD STREAMS a 0", "MSET a:1 b", "ZUNIONSTORE a 9", "BLPOP"} {
		f.Add(command)
	}
	f.Fuzz(func(t *testing.T, command string) { checkLimits(t, ofCommand(command)) })
}
