package sweep

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestAutoShard(t *testing.T) {
	begun := t.TempDir() // by --array=10-40:10
	dir := shard{1, 4}.dir(begun)
	if err := os.Mkdir(dir, 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(dir, plannedFile), []byte(`{"array":{"first":10,"step":10,"count":4}}`), 0o644); err != nil {
		t.Fatal(err)
	}
	for _, test := range []struct {
		env       string // a name that begins with _ is one of Slurm's
		shards    int
		out, want string
	}{
		{env: "_ID=1 _COUNT=4 _MIN=1 _MAX=4 _STEP=1", want: "1/4"},
		{env: "_ID=0 _COUNT=4 _MIN=0 _MAX=3 _STEP=1", shards: 4, want: "1/4"},
		{env: "_ID=103 _COUNT=4 _MIN=100 _MAX=103 _STEP=1", want: "4/4"},
		{env: "_ID=5 _COUNT=4 _MIN=1 _MAX=7 _STEP=2", want: "3/4"},
		{env: "_ID=5 _COUNT=4 _MIN=1 _MAX=7", want: "3/4"},
		{env: "_ID=7 _COUNT=1 _MIN=7 _MAX=7", want: "1/1"},
		{env: "_ID=6 _COUNT=2 _MIN=2 _MAX=6 _STEP=1", want: "do not form a range"},
		{env: "_ID=6 _COUNT=2 _MIN=2 _MAX=6 _STEP=1", shards: 8, want: "6/8"},
		{env: "_ID=0 _COUNT=2 _MIN=0 _MAX=1 _STEP=1", shards: 8, want: "which are 1-8"},
		{env: "_ID=30 _COUNT=1 _MIN=30 _MAX=30 _STEP=1", out: begun, want: "3/4"},
		{env: "_ID=40 _COUNT=2 _MIN=20 _MAX=40 _STEP=1", out: begun, want: "4/4"},
		{env: "_ID=25", out: begun, want: "which are 10-40:10"},
		{env: "_ID=50", out: begun, want: "which are 10-40:10"},
		{env: "_ID=20", out: begun, shards: 5, want: "has 4 tasks, but --shards is 5"},
		{env: "_ID=1", want: `SLURM_ARRAY_TASK_COUNT is ""`},
		{env: "_ID=2 _COUNT=2 _MIN=1 _MAX=2 CI_NODE_INDEX=1 CI_NODE_TOTAL=3", want: "2/2"},
		{env: "JOB_COMPLETION_INDEX=0", shards: 3, want: "1/3"},
		{env: "JOB_COMPLETION_INDEX=3", shards: 3, want: "does not exist"},
		{env: "JOB_COMPLETION_INDEX=0", want: "add --shards N"},
		{env: "CI_NODE_INDEX=3 CI_NODE_TOTAL=3", want: "3/3"},
		{env: "CI_NODE_INDEX=0 CI_NODE_TOTAL=3", want: "does not exist"},
		{env: "CI_NODE_INDEX=-1 CI_NODE_TOTAL=3", want: "expected a number"},
		{env: "CI_NODE_TOTAL=1", want: "1/1"},
		{env: "SLURM_JOB_ID=5", want: "use --shard I/N"},
	} {
		env := map[string]string{}
		for pair := range strings.FieldsSeq(test.env) {
			name, value, _ := strings.Cut(pair, "=")
			if name[0] == '_' {
				name = "SLURM_ARRAY_TASK" + name
			}
			env[name] = value
		}
		s, _, err := autoShard(func(name string) string { return env[name] }, test.shards, test.out)
		if err == nil && s.String() != test.want || err != nil && !strings.Contains(err.Error(), test.want) || (err == nil) != (test.want[1] == '/') {
			t.Errorf("%s, --shards %d: %v, %v; want %s", test.env, test.shards, s, err, test.want)
		}
	}
}

func TestAllBut(t *testing.T) {
	for want, have := range map[string][]int{"1-6": nil, "": {1, 2, 3, 4, 5, 6}, "1,3-4,6": {2, 5}, "2-5": {1, 6}} {
		if got := rangesWithout(have, 6); got != want {
			t.Errorf("all but %v: %q, want %q", have, got, want)
		}
	}
}
