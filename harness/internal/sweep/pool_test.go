package sweep

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"pinyon/harness/internal/harnesstest"
)

func TestPoolLeavesOutRuns(t *testing.T) {
	diskFull := errors.New("no space left on device")
	for _, c := range []struct {
		name      string
		timeLimit time.Duration
		saveErr   error
		want      []int
	}{
		{name: "only the skipped one", want: []int{0, 30, 40}},
		{name: "all but the first once the time is up", timeLimit: 1, want: []int{0}},
		{name: "all after a result that cannot be saved", saveErr: diskFull, want: []int{0}},
	} {
		var saved []int
		pool := Pool[int]{
			TimeLimit: c.timeLimit,
			Skip:      func(i int) bool { return i == 1 },
			Run: func(i int) int {
				time.Sleep(time.Millisecond)
				return 10 * i
			},
			Save: func(_, result int) error {
				saved = append(saved, result)
				return c.saveErr
			},
		}
		if err := pool.Do(t.Context(), []int{0, 1, 3, 4}); err != c.saveErr || !slices.Equal(saved, c.want) {
			t.Errorf("%s: saved %v with the error %v, want %v", c.name, saved, err, c.want)
		}
	}
}

func TestResumeAfterALineThatWasCutOff(t *testing.T) {
	dir := t.TempDir()
	harnesstest.Must(t, os.WriteFile(filepath.Join(dir, ResultsFile), []byte("[1]\n[2]\n[3"), 0o644))
	_, err := Resume[[1]int](dir)
	harnesstest.Must(t, err)
	harnesstest.Must(t, Append(dir, [1]int{4}))
	dropped, err := Drop(dir, func(r [1]int) bool { return r[0] == 1 })
	harnesstest.Must(t, err)
	if got, err := Resume[[1]int](dir); err != nil || dropped != 1 || !slices.Equal(got, [][1]int{{2}, {4}}) {
		t.Errorf("dropped %d, and resumed with %v and the error %v", dropped, got, err)
	}
}
