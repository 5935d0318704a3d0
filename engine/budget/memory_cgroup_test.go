//go:build !darwin && !windows

package budget

import (
	"testing"
	"testing/fstest"
)

func TestTightestMemoryLimit(t *testing.T) {
	const (
		machine   = 64 << 30
		unlimited = "9223372036854771712\n"
		mountV2   = "30 24 0:26 / /sys/fs/cgroup rw,nosuid shared:4 - cgroup2 cgroup2 rw,nsdelegate\n"
		mountsV1  = "37 36 0:33 / /sys/fs/cgroup/cpu rw - cgroup cgroup rw,cpu\n" +
			"40 36 0:36 / /sys/fs/cgroup/memory rw - cgroup cgroup rw,memory\n" +
			"46 36 0:42 / /sys/fs/cgroup/unified rw - cgroup2 cgroup2 rw\n"
	)
	type limits = map[string]string // by the name of the file below sys/fs/cgroup
	for _, c := range []struct {
		name, groups, mounts string
		limits               limits
		want                 int64
	}{
		{"no cgroups", "", "", nil, machine},
		{"v2, own group", "0::/a/b\n", mountV2, limits{"a/b/memory.max": "100\n", "a/memory.max": "200\n"}, 100},
		{"v2, an ancestor", "0::/job/step/task\n", mountV2,
			limits{"job/step/task/memory.max": "max\n", "job/step/memory.max": "300\n", "job/memory.max": "200\n"}, 200},
		{"v2, a sibling", "0::/a/b\n", mountV2, limits{"a/c/memory.max": "100\n"}, machine},
		{"v2, throttled", "0::/a:b\n", mountV2, limits{"a:b/memory.max": "max\n", "a:b/memory.high": "100\n"}, 100},
		{"v2, above the machine", "0::/a\n", mountV2, limits{"a/memory.max": "999999999999\n"}, machine},
		{"v2, container", "0::/\n", mountV2, limits{"memory.max": "100\n"}, 100},
		{"v2, outside the namespace", "0::/../a\n", mountV2, limits{"a/memory.max": "100\n"}, machine},
		{"v1, an ancestor", "4:memory:/job/step\n1:cpu:/other\n0::/\n", mountsV1, limits{
			"memory/job/step/memory.limit_in_bytes": unlimited,
			"memory/job/memory.limit_in_bytes":      "200\n",
			"memory/other/memory.limit_in_bytes":    "100\n"}, 200},
		{"v1, a hidden ancestor", "4:memory:/\n", mountsV1,
			limits{"memory/memory.stat": "cache 5\nhierarchical_memory_limit 100\nhierarchical_memsw_limit 7\n"}, 100},
		{"v1, a subtree mounted elsewhere", "4:cpu,memory:/docker/1/inner\n",
			`40 36 0:36 /docker/1 /sys/fs/cgroup/my\040groups rw - cgroup cgroup rw,cpu,memory` + "\n",
			limits{"my groups/inner/memory.limit_in_bytes": "100\n"}, 100},
		{"v1, another subtree", "4:memory:/docker/12\n", "40 36 0:36 /docker/1 /sys/fs/cgroup/x rw - cgroup cgroup memory\n",
			limits{"x/memory.limit_in_bytes": "100\n"}, machine},
	} {
		root := fstest.MapFS{
			"proc/meminfo":        {Data: []byte("MemTotal:       67108864 kB\nMemFree: 5 kB\n")},
			"proc/self/cgroup":    {Data: []byte(c.groups)},
			"proc/self/mountinfo": {Data: []byte(c.mounts)},
		}
		for name, text := range c.limits {
			root["sys/fs/cgroup/"+name] = &fstest.MapFile{Data: []byte(text)}
		}
		if got := tightestMemoryLimit(root); got != c.want {
			t.Errorf("%s: %d bytes, want %d", c.name, got, c.want)
		}
	}
	if got := tightestMemoryLimit(fstest.MapFS{}); got != 0 {
		t.Errorf("without any of the files: %d bytes, want 0", got)
	}
}
