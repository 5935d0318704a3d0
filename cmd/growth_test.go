package cmd

import (
	"fmt"
	"io"
	"os"
	"runtime"
	"strings"
	"testing"

	"pinyon/internal/testkit/effort"
)

// writeThenRead returns operation i of a history in which each put is read at once.
func writeThenRead(i int) string {
	if i%2 == 0 {
		return fmt.Sprintf(`"f":"put","in":%d`, i)
	}
	return fmt.Sprintf(`"f":"get","out":%d`, i-1)
}

func TestAllocationsGrowNoFasterThanTheHistory(t *testing.T) {
	effort.Slow(t)
	const piece = "abcdefghijklmnop"
	for _, c := range []struct {
		name, level string
		fields      func(i, n int) string // of operation i of n
	}{
		{"keys", "safe", func(i, _ int) string { return fmt.Sprintf(`"key":"k%d",%s`, i/2, writeThenRead(i)) }},
		{"names of hints", "linearizable", func(i, _ int) string { return fmt.Sprintf(`"hints":{"h%d":1},%s`, i, writeThenRead(i)) }},
		{"names of hints and keys", "regular", func(i, _ int) string {
			return fmt.Sprintf(`"key":"k%d","hints":{"h%d":1},%s`, i/2, i, writeThenRead(i))
		}},
		{"appends", "linearizable", func(i, n int) string {
			if i == n-1 {
				return fmt.Sprintf(`"f":"get","out":%q`, strings.Repeat(piece, i))
			}
			return fmt.Sprintf(`"f":"append","in":%q`, piece)
		}},
	} {
		allocated := func(n int) uint64 {
			var text strings.Builder
			text.WriteString(`{"pinyon":"history","version":1,"model":"kv"}` + "\n")
			for i := range n {
				fmt.Fprintf(&text, `{"process":0,"invoke":%d,"return":%d,"outcome":"ok",%s}`+"\n", 20*i, 20*i+10, c.fields(i, n))
			}
			var before, after runtime.MemStats
			runtime.ReadMemStats(&before)
			code := execute([]string{"check", "-", "--level", c.level}, strings.NewReader(text.String()), io.Discard, t.Output())
			runtime.ReadMemStats(&after)
			if code != 0 {
				t.Errorf("%s: exit status %d", c.name, code)
			}
			return after.TotalAlloc - before.TotalAlloc
		}
		if small, large := allocated(1500), allocated(6000); large > 7*small {
			t.Errorf("%s: %d KiB were allocated, and %d KiB for four times as many operations", c.name, small>>10, large>>10)
		}
	}
}

func TestVeryWideTableGetsNoDraft(t *testing.T) {
	t.Chdir(t.TempDir())
	header, row := "client,op,value,start,end", "0,write,1,0,10"
	for i := range 2000 {
		header += fmt.Sprint(",c", i)
		row += ",1"
	}
	if err := os.WriteFile("wide.csv", []byte(header+"\n"+row+"\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	if code, _, stderr := call("check", "wide.csv"); code == 0 || !strings.Contains(stderr, "more than 2000 columns") {
		t.Errorf("exit status %d: %s", code, stderr)
	}
}
