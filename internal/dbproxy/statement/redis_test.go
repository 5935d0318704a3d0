package statement

import (
	"bytes"
	"strings"
	"testing"
)

func ofCommand(command string) *Statement { return OfRedis(bytes.Split([]byte(command), []byte(" "))) }

func TestRedisShowsOnlyKeys(t *testing.T) {
	for command, want := range map[string]string{
		"set theme:14 secret EX 5":                       "SET theme:?",
		"GET session:abcdefghijklmnop:user_7_name":       "GET session:?:user_?_name",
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
		if s := ofCommand(command); s.Text != want || s.Shape != want || !s.IsRedis {
			t.Errorf("%q gives %+v, want %q", command, s, want)
		}
	}
}

func TestRedisChanges(t *testing.T) {
	if s := ofCommand("HGET a:1 b"); strings.Join(s.Names, " ") != "redis:a:?" || s.Changes != nil || s.IsCommit {
		t.Errorf("a read gives %+v", s)
	}
	if s := ofCommand("DEL b a:1 a:2"); strings.Join(s.Changes, " ") != "redis:b redis:a:?" || s.Shape != "DEL a:? b" {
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
