package nodelog

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"

	"pinyon/harness/internal/harnesstest"
	"pinyon/internal/redact"
)

// followedLog returns a new log, a function that appends to it, and a follower of it.
func followedLog(t *testing.T) (log *Log, write func(string), f *Follower) {
	t.Helper()
	if runtime.GOOS != "linux" {
		t.Skip("only Linux can start nodes")
	}
	log, err := Open(filepath.Join(t.TempDir(), "node.log"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = log.Close() })
	write = func(text string) {
		if _, err := log.Input.WriteString(text); err != nil {
			t.Fatal(err)
		}
	}
	write("panic: before the follower began\n")
	return log, write, log.Follow(io.SeekEnd)
}

func TestLogFollower(t *testing.T) {
	log, write, f := followedLog(t)
	expect := func(want ...string) {
		t.Helper()
		var got []string
		f.Poll(func(line []byte) { got = append(got, string(line)) })
		if !slices.Equal(got, want) {
			t.Fatalf("got %.30q, want %.30q", got, want)
		}
	}
	write("one\r\ntw")
	expect("one")
	write("o\nthree\n")
	expect("two", "three")
	write(strings.Repeat("x", 200_000) + "\nfour\nunfinished")
	expect(strings.Repeat("x", maxFollowedLine), "four")
	write(strings.Repeat("y", 100_000) + "\n")
	if err := log.Rotate(256 << 10); err != nil {
		t.Fatal(err)
	}
	write("after the rotation\n")
	expect("unfinished"+strings.Repeat("y", maxFollowedLine-len("unfinished")), "after the rotation")
}

func TestErrorsInLogs(t *testing.T) {
	redact.Learn("hunter2")
	_, write, f := followedLog(t)
	patterns := []*regexp.Regexp{regexp.MustCompile(`^corrupt \w+$`)}
	var found []string
	scanner := &Scanner{follower: f, patterns: patterns, found: func(text string) { found = append(found, text) }}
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
		scanner.Scan()
		scanner.Scan()
		if want == same {
			want = text
		}
		if got := strings.Join(found, "\n"); got != want {
			t.Errorf("in %q, found %q, want %q", text, got, want)
		}
	}
}

func TestSecretsInPiecesAreHidden(t *testing.T) {
	log, write, _ := followedLog(t)
	redact.Learn("opensesame", "first line of a key\nsecond line of a key")
	write("split open")
	log.Save()
	fmt.Fprintln(log, "-- a note from the harness")
	write("sesame\nfirst line of a key\nsecond line of a key\n")
	write(`{"url":"amqp://guest:unknown@n1/?heartbeat=1","peers":"a=http://n1,b=http://n2"}` + "\n")
	// This line is broken while it ends inside the secret.
	write(strings.Repeat("x", maxLogLine-1))
	log.Save()
	write("open")
	log.Save()
	write("sesame, without an end")
	harnesstest.Must(t, log.Close())
	text, err := os.ReadFile(log.Name())
	harnesstest.Must(t, err)
	want := "panic: before the follower began\n-- a note from the harness\nsplit ***\n***\n***\n" +
		`{"url":"amqp://guest:***@n1/?heartbeat=1","peers":"a=http://n1,b=http://n2"}` + "\n\n***, without an end\n"
	if got := strings.ReplaceAll(string(text), "x", ""); got != want {
		t.Errorf("without its padding, the log is\n%swant\n%s", got, want)
	}
}

func TestCauseOfDeath(t *testing.T) {
	for log, want := range map[string]string{
		"ready\npanic: boom [recovered]\n\tpanic: again\ngoroutine 1 [running]:\nmain.main()\n\tmain.go:7 +0x1d":                   "panic: boom [recovered]",
		"http: panic serving: x\nfatal error: concurrent map writes\ngoroutine 9:\ncreated by main.f\n\tf.go:1":                    "fatal error: concurrent map writes",
		"thread 'main' panicked at src/a.rs:2:5:\nno entry\nnote: run with `RUST_BACKTRACE=1`":                                     "thread 'main' panicked at src/a.rs:2:5: no entry",
		"Traceback (most recent call last):\n  File \"a.py\", line 1\n    f()\nKeyError: 'k'\nbye":                                 "KeyError: 'k'",
		"ERROR Unable to load\njava.io.IOException: no epoch\n\tat a.B.c(B.java:1)\nINFO Exiting JVM with code 1":                  "java.io.IOException: no epoch",
		"terminate called after throwing an instance of 'E'\n  what():  full\nAborted":                                             "terminate called after throwing an instance of 'E' what(): full",
		`{"s":"F","msg":"Invariant failure"}` + "\n" + `{"s":"F","msg":"Got signal: 6"}` + "\n" + `{"s":"I","msg":"Frame"}`:        `{"s":"F","msg":"Invariant failure"}`,
		"FATAL: could not open file\nLOG: database system is shut down":                                                            "FATAL: could not open file",
		"FATAL: the database system is starting up\n" + strings.Repeat("LOG: checkpoint\n", nearEndLines) + "\x1b[2Jout of\rspace": "[2Jout of space",
	} {
		if got := CauseOfDeath(strings.Split(log, "\n")); got != want {
			t.Errorf("%q: got %q, want %q", log, got, want)
		}
	}
}
