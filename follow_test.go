package pinyon_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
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
				r, _ := pinyon.Follow(ctx, path, c.o, nil)
				if early := ctx.Err() == nil; r.Kind != c.want || early != c.early {
					t.Errorf("%s, %s: early %v: %v", c.name, path, early, r)
				}
				<-ctx.Done()
			})
		}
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
