package consistency

import (
	"cmp"
	"fmt"
	"os"
	"strconv"
	"strings"
	"sync"
)

// DefaultMemory, the budget of memory where Options name none, is half of the memory that the machine, or the control group
// that the process runs in, allows; 1 GiB where neither can be read.
func DefaultMemory() int64 { return defaultMemory() }

var defaultMemory = sync.OnceValue(readMemory)

func readMemory() int64 {
	limit := cmp.Or(memTotal(), 2<<30)
	for _, path := range []string{"/sys/fs/cgroup/memory.max", "/sys/fs/cgroup/memory/memory.limit_in_bytes"} {
		text, _ := os.ReadFile(path) // empty where there is no such file
		if n, err := strconv.ParseInt(strings.TrimSpace(string(text)), 10, 64); err == nil && n > 0 && n < limit {
			limit = n
		}
	}
	return limit / 2
}

// memTotal reads the machine's memory in bytes from /proc/meminfo, or 0.
func memTotal() int64 {
	text, _ := os.ReadFile("/proc/meminfo")
	_, rest, _ := strings.Cut(string(text), "MemTotal:")
	var kb int64
	_, _ = fmt.Sscan(rest, &kb)
	return kb << 10
}
