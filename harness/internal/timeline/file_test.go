package timeline

import (
	"iter"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"pinyon/consistency/report"
)

func TestTimelineIsMergedAndReadBack(t *testing.T) {
	lines := []report.TimelineLine{
		{At: -5e6, Source: "n1", Text: "starting"},
		{At: 1e9, Source: "directory-1", Text: ""},
		{At: 1e9, Source: "directory-1", Text: "a  b"},
		{At: 1e15, Source: "n1", Text: "asks http://n2/join?token=hunter2"},
	}
	n1 := slices.Values([]report.TimelineLine{lines[0], lines[3]})
	dir := t.TempDir()
	if err := write(dir, []iter.Seq[report.TimelineLine]{slices.Values(lines[1:3]), n1}); err != nil {
		t.Fatal(err)
	}
	lines[3].Text = "asks http://n2/join"
	if got := slices.Collect(Read(dir)); !slices.Equal(got, lines) {
		t.Errorf("got %v, want %v", got, lines)
	}
	other := t.TempDir()
	err := os.Symlink(filepath.Join(dir, report.TimelineFile), filepath.Join(other, report.TimelineFile))
	if err != nil {
		t.Skip("needs symbolic links:", err)
	}
	if got := slices.Collect(Read(other)); got != nil {
		t.Errorf("a link was followed: %v", got)
	}
}
