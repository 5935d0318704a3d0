package segments_test

import (
	"bytes"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"pinyon"
	"pinyon/engine/history"
	"pinyon/internal/pipeline/segments"
)

// record writes n operations on a register through w, in pieces that split lines. Every hundredth
// is a write that times out, and the last one reads the first of those. each is called after every piece.
func record(t *testing.T, w *segments.Writer, n int64, each func()) string {
	var text bytes.Buffer
	r, _ := history.NewRecorder(&text, &history.Header{Model: "register"})
	for i := range n {
		call, end := history.Called{ID: i, Process: int(i / 100), F: "write", In: history.Int(i), Time: 10 * i}, history.Ended{ID: i, Time: 10*i + 5}
		if i == n-1 {
			call.F, call.In, end.Out = "read", history.Absent, history.Int(99)
		} else if i%100 == 99 {
			end.Outcome = history.Info
		}
		r.Call(call)
		r.End(end)
	}
	w.Dir, w.Size, w.IsRead = t.TempDir(), segments.MinSize, func(string) bool { return false }
	t.Cleanup(func() { must(t, w.Close()) })
	for rest := text.Bytes(); len(rest) > 0; each() {
		n, err := w.Write(rest[:min(len(rest), 30011)])
		must(t, err)
		rest = rest[n:]
	}
	return text.String()
}

func files(w *segments.Writer, pattern string) (names []string, size int64) {
	names, _ = filepath.Glob(filepath.Join(w.Dir, pattern))
	for _, name := range names {
		info, _ := os.Stat(name)
		size += info.Size()
	}
	return names, size
}

func TestSizeIsBoundedAndPendingWritesAreKept(t *testing.T) {
	for w, want := range map[*segments.Writer]pinyon.Kind{{}: pinyon.Consistent, {Expires: 1000}: pinyon.Violation} {
		record(t, w, 12000, func() {
			if _, size := files(w, "*"); size > w.Size {
				t.Fatalf("the folder has %d bytes, more than %d", size, w.Size)
			}
		})
		r, err := pinyon.CheckFile(t.Context(), w.Dir, pinyon.Options{})
		must(t, err)
		if _, size := files(w, "*"); !w.Dropped() || size < w.Size*3/4 {
			t.Errorf("dropped: %v, and %d bytes are left", w.Dropped(), size)
		}
		if r.Kind != want || strings.Contains(r.String(), "assumes") != (w.Expires > 0) || w.Expires > 0 && !strings.Contains(r.String(), "line 24000 ") {
			t.Errorf("expiry %v: want %s, got %s", w.Expires, want, r)
		}
	}
}

// A kill may cut the last segment off at any byte.
func TestKilledWriter(t *testing.T) {
	w := &segments.Writer{}
	text := record(t, w, 600, func() {})
	names, _ := files(w, segments.Pattern)
	last := names[len(names)-1]
	info, _ := os.Stat(last)
	for size := info.Size(); size >= 0; size -= 1 + size/16 {
		must(t, os.Truncate(last, size))
		r, _, err := segments.Open(w.Dir)
		must(t, err)
		got, err := io.ReadAll(r)
		must(t, err)
		if !strings.HasPrefix(text, string(got)) || !bytes.HasSuffix(got, []byte("\n")) || size == info.Size() && len(got) < len(text) {
			t.Fatalf("%d bytes of %d: read %d of %d", size, info.Size(), len(got), len(text))
		}
	}
}

func TestWhatNeedsTheBeginningIsRefused(t *testing.T) {
	w := &segments.Writer{}
	record(t, w, 8000, func() {})
	for _, o := range []pinyon.Options{{Level: "sequential"}, {Level: "all"}, {Staleness: true}, {Init: history.Int(0)}} {
		if _, err := pinyon.CheckFile(t.Context(), w.Dir, o); !errors.Is(err, pinyon.ErrOptions) || !strings.Contains(err.Error(), "needs the beginning") {
			t.Errorf("%+v: got %v", o, err)
		}
	}
	names, _ := files(w, segments.Pattern)
	must(t, os.Remove(names[1]))
	if _, err := pinyon.CheckFile(t.Context(), w.Dir, pinyon.Options{}); !errors.Is(err, pinyon.ErrUnreadable) {
		t.Errorf("without a segment: got %v", err)
	}
}

// A read may miss a write that was never acknowledged for any time, although that has expired.
func TestExpiredWriteMayBeMissed(t *testing.T) {
	st := &store{shape: shape{time: 4, expires: true}, log: []*request{{}}}
	st.Recorder, _ = history.NewRecorder(&st.text, &history.Header{Model: "register"})
	st.end(st.call(0, "write"), history.OK)
	st.end(st.call(0, "write"), history.Info)
	for _, seen := range []int64{1, 1, 2, 1} {
		st.now += 2 * expiry
		r := st.call(1, "read")
		r.Out = history.Int(seen)
		st.end(r, history.OK)
	}
	for _, cut := range []int{0, 6} {
		if r := afterCut(t, t.TempDir(), st, cut); r.Kind == pinyon.Violation {
			t.Errorf("cut %d: %s", cut, r)
		}
	}
}
