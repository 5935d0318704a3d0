package manual

import (
	"cmp"
	"os"
	"path/filepath"
	"testing"
)

func TestOnlyAWellMarkedPartIsRewritten(t *testing.T) {
	const (
		start = "prose\n<!-- generated: a -->\n"
		end   = endMarker + "\nmore prose\n"
		other = "<!-- generated: b -->\nold\n" + end
	)
	for name, c := range map[string]struct {
		page, rewritten string
		update, fails   bool
	}{
		"current":    {page: start + "new\n" + end},
		"stale":      {page: start + "old\n" + end, fails: true},
		"updated":    {page: start + "old\n" + end + other, update: true, rewritten: start + "new\n" + end + other},
		"missing":    {page: other, update: true, fails: true},
		"twice":      {page: start + end + start + end, update: true, fails: true},
		"no end":     {page: start + "old\n", update: true, fails: true},
		"no own end": {page: start + other, update: true, fails: true},
	} {
		path := filepath.Join(t.TempDir(), "page.md")
		if err := os.WriteFile(path, []byte(c.page), 0o644); err != nil {
			t.Fatal(err)
		}
		if err := reconcile(filepath.Dir(path), "a", "new\n", c.update); (err != nil) != c.fails {
			t.Errorf("%s: the error is %v", name, err)
		}
		if got, _ := os.ReadFile(path); string(got) != cmp.Or(c.rewritten, c.page) {
			t.Errorf("%s: the page became\n%s", name, got)
		}
	}
}
