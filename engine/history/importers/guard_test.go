package importers

import (
	"fmt"
	"io"
	"math/rand/v2"
	"strings"
	"testing"

	"pinyon/engine/history"
	"pinyon/engine/history/importers/internal/ingest"
	"pinyon/internal/testkit/effort"
)

// filler is an endless file of one byte, which counts how much of it has been read.
type filler struct {
	with byte
	read int
}

func (f *filler) Read(buffer []byte) (int, error) {
	for i := range buffer {
		buffer[i] = f.with
	}
	f.read += len(buffer)
	return len(buffer), nil
}

func TestBinaryFileIsRefusedAtItsFirstBytes(t *testing.T) {
	random := make([]byte, ingest.SniffedBytes)
	rand.NewChaCha8([32]byte{}).Read(random)
	for _, start := range []string{"SQLite format 3\x00", strings.ReplaceAll(string(random), "\x00", "a")} {
		rest := &filler{with: '\n'}
		_, _, err := Load("-", Options{Stdin: io.MultiReader(strings.NewReader(start), io.LimitReader(rest, 1<<20))})
		if !strings.Contains(fmt.Sprint(err), "not text") || rest.read > 8<<10 {
			t.Errorf("%.20q: got %v after %d bytes", start, err, rest.read)
		}
	}
}

func TestLongLineIsRefusedAtItsLimit(t *testing.T) {
	effort.Slow(t)
	for start, wantLine := range map[string]int{
		"{\"pinyon\":\"history\",\"version\":1}\n{\"f\":\"": 2,
		"{:value \"":             1,
		"process,f\r\n1,a\r\n2,": 3,
		// A whole history may be one line.
		"[\n{:value \"":        0,
		"{\"rows\":[{\"f\":\"": 0,
	} {
		rest := &filler{with: 'a'}
		text, _ := ingest.GuardText("h", io.MultiReader(strings.NewReader(start),
			io.LimitReader(rest, history.MaxLine+2<<20)))
		_, err := io.Copy(io.Discard, text)
		want := fmt.Sprintf("h:%d: the line is longer than %d bytes", wantLine, history.MaxLine)
		isRefusedInTime := strings.HasPrefix(fmt.Sprint(err), want) && rest.read < history.MaxLine+1<<20
		if wantLine > 0 && !isRefusedInTime || wantLine == 0 && err != nil {
			t.Errorf("%q: got %v after %d bytes", start, err, rest.read)
		}
	}
}

func TestPackedFileIsRefusedBeforeItIsUnpacked(t *testing.T) {
	effort.Slow(t)
	for want, text := range map[string]string{
		"not text":           strings.Repeat("\x00", 1<<20),
		"the line is longer": "process,f\n" + strings.Repeat("a", history.MaxLine+1<<20),
	} {
		// The end of the file is damaged, which would be the error if it were reached.
		packed := gzipped(t, text)
		if _, _, err := load(packed[:len(packed)-1], Options{}); !strings.HasPrefix(fmt.Sprint(err), "-:") ||
			!strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

func TestRepeatedFieldOfAWideRowIsFound(t *testing.T) {
	fields := func(format string) (text string) {
		for i := range 41 {
			text += fmt.Sprintf(format, i%40)
		}
		return text
	}
	for format, text := range map[string]string{
		"jepsen-edn": "{:type :invoke, :f :read, :process 0" + fields(", :h%d 1") + "}",
		"elle-json":  `{"type":"invoke","f":"read","process":0` + fields(`,"h%d":1`) + "}",
	} {
		if _, _, err := load(text, Options{Format: format}); !strings.Contains(fmt.Sprint(err), "duplicate") {
			t.Errorf("%.30s: got %v", text, err)
		}
	}
}

func TestSkippedLineLosesItsPasswordBeforeItIsCut(t *testing.T) {
	var r Report
	r.Skip(1, strings.Repeat(".", 100)+" pg://app:swordfish-and-chips@db")
	if got := r.SkippedFirst[0]; strings.Contains(got, "sword") {
		t.Errorf("got %q", got)
	}
}
