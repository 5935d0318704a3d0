package history

import (
	"fmt"
	"io"
	"math/rand/v2"
	"reflect"
	"strings"
	"testing"

	"pinyon/internal/testkit/effort"
)

// randomNative writes every kind of line and field, in any order, with up to two bugs.
func randomNative(r *rand.Rand) string {
	var lines []string
	for id := range r.IntN(30) {
		call := `"id":ID,"process":"process-ID","client":"the-client-ID","f":"fID","key":"long-key-ID","node":"nID","in":[["w",ID]]`
		done := `"outcome":"ok","out":[ID.5,{"aID":1ID00000000000000000000}],"error":"eID` + strings.Repeat(" ", r.IntN(8)/7*3000) + `","hints":{"hID":"long-hint-ID"}`
		for _, line := range [][]string{
			{`{"invoke":1,"return":2,` + call + "," + done + "}"},
			{`{"event":"invoke","time":1,` + call + "}\r", `{"event":"complete","id":ID,"node":"nID","time":2,` + done + "}"},
			{`{"note":"nID","from":1,"to":2,"detail":"long-detail-ID"}`},
		}[r.IntN(3)] {
			lines = append(lines, strings.ReplaceAll(line, "ID", fmt.Sprint(id)))
		}
	}
	for range min(r.IntN(3), len(lines)) {
		line := lines[r.IntN(len(lines))]
		lines = append(lines, []string{"", line, line[:len(line)/2]}[r.IntN(3)])
	}
	r.Shuffle(len(lines), func(i, j int) { lines[i], lines[j] = lines[j], lines[i] })
	return headerForm + "\n" + strings.Join(lines, "\n") + "\n"[:r.IntN(2)]
}

// Small blocks also show any string that is kept from a reused buffer.
func TestParallelReadingEqualsSequential(t *testing.T) {
	effort.Slow(t)
	r, valid := rand.New(rand.NewPCG(1, 2)), 0
	for range 400 {
		text := randomNative(r)
		file := io.NewSectionReader(strings.NewReader(text), 0, int64(len(text)))
		want, wantErr := readNative(t.Context(), "x", file, file.Size(), 0)
		block, workers := 1+r.Int64N(400), r.IntN(4)
		got, err := readNative(t.Context(), "x", file, block, workers)
		if !reflect.DeepEqual(err, wantErr) || !reflect.DeepEqual(got, want) {
			t.Fatalf("%d workers, blocks of %d bytes: %v, want %v\n%s", workers, block, err, wantErr, text)
		}
		if err == nil {
			valid++
		}
	}
	if valid < 100 || valid > 300 {
		t.Errorf("%d of 400 files are valid", valid)
	}
}

func TestPlainLinesEqualTheGeneralParser(t *testing.T) {
	const line, edits = `{"process":1, "f": "w","in":[[1]],"invoke":1,"return":2,"outcome":"ok","id":3}`, ` "{}:,f10-.e\`
	if !new(record).parsePlain(line) {
		t.Fatal("the shortcut rejects a plain line")
	}
	for i := range len(line) {
		for _, c := range append(strings.Split(edits, ""), "", `"id":4,`, `"key":"k",`, `"hints":1,`, "9999999999999999999") {
			for _, rest := range []string{"", line[i:], line[i+1:]} {
				var got, want record
				if text := line[:i] + c + rest; got.parsePlain(text) && (want.parse(text) != nil || !reflect.DeepEqual(got, want)) {
					t.Errorf("the shortcut misreads %s", text)
				}
			}
		}
	}
}

func TestBlankLinesAtTheEnd(t *testing.T) {
	const text = `{"pinyon":"history","version":1}
{"process":0,"f":"write","in":5,"invoke":10,"return":20,"outcome":"ok"}`
	for _, end := range []string{"", "\n", "\n\n\n", "\r\n \t\r\n", "\n "} {
		if h, err := ParseNative(t.Context(), "x", text+end); err != nil || h.Len() != 1 {
			t.Errorf("ending in %q: %v, want one operation", end, err)
		}
	}
}
