package pipeline_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"pinyon"
)

const followHeader = `{"pinyon":"history","version":1,"model":"register"}` + "\n"

func followEvents(id int, call, result string, from, to int) string {
	return fmt.Sprintf(`{"event":"invoke","id":%d,"process":%[1]d,%s,"time":%d}
{"event":"complete","id":%[1]d,"outcome":"ok"%[4]s,"time":%d}
`, id, call, from, result, to)
}

func TestFollow(t *testing.T) {
	read := followEvents(0, `"f":"read"`, `,"out":1`, 2, 3)
	write := followEvents(1, `"f":"write","in":1`, "", 4, 5)
	lateWrite := followEvents(1, `"f":"write","in":1`, "", 1, 5)
	readLine := `{"process":0,"f":"read","out":1,"invoke":2,"return":3,"outcome":"ok"}` + "\n"
	for _, c := range []struct {
		name, first, second string
		pause               time.Duration
		o                   pinyon.Options
		want                pinyon.Kind
		early               bool
	}{
		{name: "violation", first: read + write[:20], want: pinyon.Violation, early: true},
		{name: "still growing", first: read, second: write, pause: time.Second / 5, want: pinyon.Violation, early: true},
		{name: "half a line", first: lateWrite + read[:70], second: read[70:] + `{"ev`, pause: time.Second},
		{name: "late line", first: read, second: lateWrite, pause: time.Second / 5},
		{name: "operation lines", first: readLine, second: lateWrite, pause: time.Second},
		{name: "write still in flight", first: readLine, want: pinyon.Unknown},
		{name: "sequential", first: read, second: write, pause: time.Second, o: pinyon.Options{Level: "sequential"}},
		{name: "clock error", first: read, second: write, pause: time.Second, o: pinyon.Options{ClockError: new(time.Second)}},
	} {
		for _, path := range []string{"-", filepath.Join(t.TempDir(), "h")} {
			synctest.Test(t, func(t *testing.T) {
				var w io.WriteCloser
				if c.o.Stdin, w = io.Pipe(); path != "-" {
					w, _ = os.Create(path)
				}
				defer w.Close()
				go func() {
					io.WriteString(w, followHeader+c.first)
					time.Sleep(c.pause)
					io.WriteString(w, c.second)
				}()
				ctx, cancel := context.WithTimeout(t.Context(), 3*time.Second)
				defer cancel()
				r, _ := pinyon.Follow(ctx, path, allowing(c.o), nil)
				if early := ctx.Err() == nil; r.Kind != c.want || early != c.early {
					t.Errorf("%s, %s: early %v: %v", c.name, path, early, r)
				}
				<-ctx.Done()
			})
		}
	}
}

// If the order of the lines was assumed, that of the times must be tried too, which needs the whole history.
func TestFollowWaitsForTheEndIfTheOrderWasAssumed(t *testing.T) {
	events := followEvents(0, `"f":"read"`, `,"out":1,"hints":{"invoke_time":2,"return_time":3}`, 2, 3) +
		followEvents(1, `"f":"write","in":1`, `,"hints":{"invoke_time":4,"return_time":5}`, 4, 5)
	for field, waits := range map[string]bool{`"converted_from":"native"`: false, `"order_assumed":true`: true} {
		synctest.Test(t, func(t *testing.T) {
			stdin, w := io.Pipe()
			go func() {
				io.WriteString(w, strings.Replace(followHeader, "}", ","+field+"}", 1)+events)
				time.Sleep(time.Minute)
				w.Close()
			}()
			start := time.Now()
			r, _ := pinyon.Follow(t.Context(), "-", allowing(pinyon.Options{Stdin: stdin}), nil)
			if r.Kind != pinyon.Violation || time.Since(start) >= time.Minute != waits {
				t.Errorf("%s, after %v: %v", field, time.Since(start), r)
			}
			time.Sleep(time.Minute)
		})
	}
}

func TestFollowRewrittenFile(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		path := filepath.Join(t.TempDir(), "h")
		os.WriteFile(path, []byte(followHeader), 0o644)
		time.AfterFunc(time.Second, func() { os.WriteFile(path, nil, 0o644) })
		ctx, cancel := context.WithTimeout(t.Context(), 3*time.Second)
		defer cancel()
		if r, err := pinyon.Follow(ctx, path, pinyon.Options{}, nil); !errors.Is(err, pinyon.ErrMalformed) {
			t.Error(r)
		}
	})
}

// Each history is consistent, and a violation without its last line.
func TestFollowWaitsForWhatChangesTheReading(t *testing.T) {
	open := func(id int, call string) string {
		return fmt.Sprintf(`{"event":"invoke","id":%d,"process":%[1]d,%s,"time":%d}`+"\n", id, call, 10*id)
	}
	done := func(id int, call, result string) string { return followEvents(id, call, result, 10*id, 10*id+1) }
	answer := func(id int, out string) string {
		return fmt.Sprintf(`{"event":"complete","id":%d,"outcome":"ok","out":%s,"time":99}`+"\n", id, out)
	}
	for model, lines := range map[string][2]string{
		"owner-mutex": {done(1, `"f":"acquire"`, `,"out":{"owner":"a"}`) + open(2, `"f":"release"`) + done(3, `"f":"acquire"`, `,"out":{"owner":"b"}`), answer(2, `{"owner":"a"}`)},
		"queue":       {done(1, `"f":"enqueue","in":1`, "") + done(2, `"f":"enqueue","in":2`, "") + open(3, `"f":"dequeue"`) + done(4, `"f":"dequeue"`, `,"out":null`), answer(3, "[1,2]")},
		"rw-register": {open(1, `"f":"txn","in":[["w",0,1],["w",0,2]]`) + done(2, `"f":"txn","in":[["r",0,null]]`, `,"out":[["r",0,1]]`), answer(1, `[["w",0,2],["w",0,1]]`)},
		"extent": {done(1, `"f":"write","node":"n1","in":{"offset":0,"data":"a"}`, "") + done(2, `"f":"read","node":"n2"`, `,"out":""`),
			`{"note":"crash","from":15,"to":16,"detail":{"node":"n1"}}` + "\n"},
	} {
		for n, want := range []pinyon.Kind{pinyon.Violation, pinyon.Consistent} {
			synctest.Test(t, func(t *testing.T) {
				stdin, w := io.Pipe()
				go func() {
					io.WriteString(w, followHeader+lines[0])
					time.Sleep(time.Minute)
					io.WriteString(w, lines[1][:n*len(lines[1])])
					w.Close()
				}()
				start := time.Now()
				if r, _ := pinyon.Follow(t.Context(), "-", pinyon.Options{Model: model, Stdin: stdin}, nil); r.Kind != want || time.Since(start) < time.Minute {
					t.Errorf("%s, after %v: %v", model, time.Since(start), r)
				}
				time.Sleep(time.Minute)
			})
		}
	}
}

// An interrupt must not convict a read whose write is in a file that is behind.
func TestFollowInterruptedWhileAFileIsBehind(t *testing.T) {
	for from, want := range map[int]pinyon.Kind{0: pinyon.Unknown, 10: pinyon.Violation} {
		synctest.Test(t, func(t *testing.T) {
			writes, reads := filepath.Join(t.TempDir(), "a"), filepath.Join(t.TempDir(), "b")
			os.WriteFile(writes, []byte(followHeader+followEvents(0, `"f":"write","in":2`, "", from, from+1)), 0o644)
			os.WriteFile(reads, []byte(followHeader+followEvents(0, `"f":"read"`, `,"out":1`, 2, 3)+followEvents(1, `"f":"write","in":3`, "", 8, 9)), 0o644)
			ctx, cancel := context.WithTimeout(t.Context(), time.Second/5)
			defer cancel()
			if r, _ := pinyon.Follow(ctx, writes, pinyon.Options{Together: []string{reads}}, nil); r.Kind != want {
				t.Errorf("%v, want %v", r, want)
			}
		})
	}
}
