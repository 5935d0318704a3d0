package harness

import (
	"io"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
)

// followedLog returns a new log, a function that appends to it, and a follower of it.
func followedLog(t *testing.T, scrub func(string) string) (log *nodeLog, write func(string), f *logFollower) {
	t.Helper()
	if runtime.GOOS != "linux" {
		t.Skip("only Linux can start nodes")
	}
	log, err := openNodeLog(filepath.Join(t.TempDir(), "node.log"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = log.Close() })
	write = func(text string) {
		if _, err := log.input.WriteString(text); err != nil {
			t.Fatal(err)
		}
	}
	write("panic: before the follower began\n")
	return log, write, (&node{log: log, scrub: scrub}).followLog(io.SeekEnd)
}

func TestLogFollower(t *testing.T) {
	log, write, f := followedLog(t, nil)
	expect := func(want ...string) {
		t.Helper()
		var got []string
		f.poll(func(line []byte) bool {
			got = append(got, string(line))
			return string(line) == "stop"
		})
		if !slices.Equal(got, want) {
			t.Fatalf("got %.30q, want %.30q", got, want)
		}
	}
	write("one\r\ntw")
	expect("one")
	write("o\nstop\nthree\n")
	expect("two", "stop")
	expect("three")
	write(strings.Repeat("x", 200_000) + "\nfour\nunfinished")
	expect(strings.Repeat("x", maxFollowedLine), "four")
	write(strings.Repeat("y", 100_000) + "\n")
	if err := log.rotate(); err != nil {
		t.Fatal(err)
	}
	write("after the rotation\n")
	expect("unfinished"+strings.Repeat("y", maxFollowedLine-len("unfinished")), "after the rotation")
}

func TestErrorsInLogs(t *testing.T) {
	_, write, f := followedLog(t, func(text string) string { return strings.ReplaceAll(text, "hunter2", "***") })
	patterns, err := compileLogErrors(Claim{LogErrors: []string{`^corrupt \w+$`}})
	if err != nil {
		t.Fatal(err)
	}
	var found []string
	scanner := &logScanner{follower: f, patterns: patterns, found: func(text string) { found = append(found, text) }}
	const same = "the same"
	for text, want := range map[string]string{
		"panic: index out of range":                       same,
		"fatal error: concurrent map writes":              same,
		"SIGSEGV: segmentation violation":                 same,
		`Exception in thread "main" java.lang.Error`:      same,
		"server: db.c:10: f: Assertion `n > 0' failed.":   same,
		"java.lang.AssertionError: no":                    same,
		"==1==ERROR: AddressSanitizer: heap-overflow":     same,
		"Redis 7 crashed by signal: 11":                   same,
		`{"level":"fatal","msg":"no quorum"}`:             same,
		`{"s":"F","msg":"invariant"}`:                     same,
		"F0102 03:04:05 log.cc:1] bad":                    same,
		"db.cc:7] Check failed: a == b":                   same,
		"[1] [FTL] cannot start":                          same,
		"2026 FATAL out of memory":                        same,
		"http: panic serving 10.0.0.1:80: nil map":        same,
		"corrupt segment":                                 same,
		"thread 'a' panicked at a.rs:1:":                  same, // the message never came
		"panic: password hunter2 \x1b[2J":                 "panic: password *** [2J",
		"thread 'a' panicked at a.rs:1:\noverflow":        "thread 'a' panicked at a.rs:1: overflow",
		"terminate called after throwing\n  what(): no":   "terminate called after throwing what(): no",
		"Traceback (most recent call last):\n  a\nEOF: b": "EOF: b",

		"FATAL:  the database system is starting up": "",
		`{"level":"info","msg":"no fatal errors"}`:   "",
		"Following the leader; assertions enabled":   "",
	} {
		found = nil
		write(text + "\n")
		scanner.scan()
		scanner.scan()
		if want == same {
			want = text
		}
		if got := strings.Join(found, "\n"); got != want {
			t.Errorf("in %q, found %q, want %q", text, got, want)
		}
	}
	if _, err := compileLogErrors(Claim{LogErrors: []string{"("}}); err == nil {
		t.Error("an invalid pattern was accepted")
	}
}
