//go:build unix

package manual_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"pinyon/internal/testkit/effort"
)

// The guide's scripts convert its examples, and Pinyon reads the results.
func TestConvertingALog(t *testing.T) {
	effort.Slow(t)
	t.Parallel()
	bin := t.TempDir()
	if out, err := exec.Command("go", "build", "-ldflags=-s", "-o", bin, "./cmd/pinyon").CombinedOutput(); err != nil {
		t.Fatalf("go build: %v\n%s", err, out)
	}
	page := readFile(t, "docs/guides/converting-a-log.md")
	contents := func(language string, n int) string {
		block := blocks(language).FindAllString(page, -1)[n]
		return strings.TrimSuffix(block[strings.Index(block, "\n")+1:], "```")
	}
	for i, c := range []struct{ program, language, example, want string }{
		{"python3", "text", "free-text.log", "consistent: 2 keys, each linearizable (4 operations, 1 pending)"},
		{"jq", "json", "by-client.json", "stale read"},
	} {
		t.Run(c.program, func(t *testing.T) {
			if contents(c.language, 0) != readFile(t, "testdata/examples/"+c.example) {
				t.Errorf("the page does not show %s as it is", c.example)
			}
			if err := exec.Command(c.program, "--version").Run(); err != nil {
				t.Skip("not installed:", err)
			}
			s := newShell(t, bin)
			script := []byte(contents("python", 0))
			if err := os.WriteFile(filepath.Join(s.dir, "convert.py"), script, 0o600); err != nil {
				t.Fatal(err)
			}
			cmd := exec.Command("sh", "-ec", contents("sh", i))
			cmd.Dir = s.dir
			cmd.Env = append(os.Environ(), "PATH="+bin+string(os.PathListSeparator)+os.Getenv("PATH"))
			out, _ := cmd.CombinedOutput() // a violation is an exit status too
			if !strings.Contains(string(out), "read as") || !strings.Contains(string(out), c.want) {
				t.Errorf("want a dry run and %q, got\n%s", c.want, out)
			}
		})
	}
}
