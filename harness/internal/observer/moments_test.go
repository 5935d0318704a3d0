package observer

import (
	"fmt"
	"maps"
	"path/filepath"
	"regexp"
	"testing"

	"pinyon/harness/internal/nodelog"
	"pinyon/harness/internal/runclock"
	"pinyon/internal/algo"
)

func TestMomentsAreCountedOnceFromTheStartOfTheLoad(t *testing.T) {
	log, err := nodelog.Open(filepath.Join(t.TempDir(), "node.log"))
	if err != nil {
		t.Fatal(err)
	}
	defer log.Close()
	fmt.Fprintln(log, "elected")
	moments := algo.Map([]string{`saved \d`, "elected", `saved \d`}, regexp.MustCompile)
	o := Start(Settings{Logs: map[string]*nodelog.Log{"n1": log}, Moments: moments}, runclock.New(), nil)
	defer o.Close()
	fmt.Fprintln(log, "saved 1\nsaved nothing\nsaved 2")
	if got, want := o.Moments(), (map[string]int{`saved \d`: 2, "elected": 0}); !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
