package merge_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"pinyon"
)

// A read in b misses a write in a. Only a crash of the writer excuses that.
func TestTogetherCrashNotes(t *testing.T) {
	const (
		header = `{"pinyon":"history","version":1,"model":"extent","time_origin":%d}` + "\n%s"
		write  = `{"process":1,"f":"write","in":[0,"ab"],"invoke":50,"return":60,"outcome":"ok"}` + "\n"
		read   = `{"process":1,"f":"read","invoke":0,"return":10,"outcome":"ok","out":""}` + "\n"
	)
	byAnn := strings.Replace(write, `"f"`, `"client":"ann","f"`, 1)
	crash := func(at int64, detail string) string {
		return fmt.Sprintf(`{"note":"crash","from":%d,"detail":%s}`+"\n", at, detail)
	}
	for _, c := range []struct{ name, a, b, faults, want string }{
		{"no crash", write, read, "", "violation"},
		{"the writer's node", write, read, crash(70, `"a"`), "consistent"},
		{"the writer", write + crash(70, `{"process":1}`), read, "", "consistent"},
		{"its namesake", write, crash(0, `{"process":1}`) + read, "", "violation"},
		{"the writer, from another file", byAnn, read, crash(70, `{"client":"ann"}`), "consistent"},
		{"notes on another clock", write, read, crash(1_700_000_000_000_000_000, `"a"`), "has wall-clock times, but not both"},
	} {
		dir := t.TempDir()
		file := func(name string, origin int, events string) string {
			path := filepath.Join(dir, name+".jsonl")
			if err := os.WriteFile(path, fmt.Appendf(nil, header, origin, events), 0o600); err != nil {
				t.Fatal(err)
			}
			return path
		}
		r, err := pinyon.CheckFile(t.Context(), file("a", 0, c.a), pinyon.Options{Together: []string{file("b", 1000, c.b), file("faults", 0, c.faults)}})
		got := fmt.Sprint(err)
		if err == nil {
			got = r.Kind.String()
		}
		if !strings.Contains(got, c.want) {
			t.Errorf("%s: got %s, want %s", c.name, got, c.want)
		}
	}
}
