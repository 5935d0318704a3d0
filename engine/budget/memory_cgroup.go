//go:build !darwin && !windows

package budget

import (
	"fmt"
	"io/fs"
	"os"
	"path"
	"slices"
	"strconv"
	"strings"

	"pinyon/internal/algo"
)

// This file finds out how much memory a Linux process may use. Slurm, systemd and containers put the process in a
// control group (cgroup), and the kernel kills it when that group or any group above it exceeds its limit. The
// files are described in proc(5), cgroups(7) and the kernel's cgroup-v2.rst.

// availableMemory returns the bytes that this process may use, or 0 on a system without these files. Half of it is
// the default memory budget of a check.
func availableMemory() int64 { return tightestMemoryLimit(os.DirFS("/")) }

// tightestMemoryLimit returns the least of the machine's memory and all limits on this process, or 0.
func tightestMemoryLimit(root fs.FS) int64 {
	// MemTotal is in KiB.
	limits := []int64{numberAfter("MemTotal:", readSystemFile(root, "/proc/meminfo")) << 10}
	for _, dir := range cgroupDirectories(root) {
		// The first two are of cgroup v2. Above memory.high a process is not killed, but nearly stands still.
		for _, name := range []string{"memory.max", "memory.high", "memory.limit_in_bytes"} {
			limits = append(limits, numberAfter("", readSystemFile(root, path.Join(dir, name))))
		}
		// Cgroup v1 also reveals the limits of ancestors that a container cannot see.
		stat := readSystemFile(root, path.Join(dir, "memory.stat"))
		limits = append(limits, numberAfter("hierarchical_memory_limit", stat))
	}
	// Cgroup v1 writes "no limit" as a number near the largest int64.
	limits = slices.DeleteFunc(limits, func(limit int64) bool { return limit <= 0 || limit >= 1<<62 })
	if len(limits) == 0 {
		return 0
	}
	return slices.Min(limits)
}

// cgroupDirectories lists the directories of this process's memory cgroup and of its visible ancestors.
func cgroupDirectories(root fs.FS) []string {
	// In a container these are its own group, even if /proc does not say so.
	dirs := []string{"/sys/fs/cgroup", "/sys/fs/cgroup/memory"}
	groups := ownCgroups(root)
	for line := range strings.Lines(readSystemFile(root, "/proc/self/mountinfo")) {
		// ID PARENT DEVICE ROOT MOUNTPOINT ... - TYPE SOURCE OPTIONS
		before, after, _ := strings.Cut(line, " - ")
		mount := strings.Fields(before)
		system := strings.Fields(after)
		if len(mount) < 5 || len(system) < 3 {
			continue
		}
		group, isCgroup := groups[system[0]]
		if !isCgroup || system[0] == "cgroup" && !namesMemory(system[2]) {
			continue
		}
		// A mount may show only a subtree of the groups, which need not contain this process.
		subtree := strings.TrimSuffix(mountEscapes.Replace(mount[3]), "/")
		relative, visible := strings.CutPrefix(group+"/", subtree+"/")
		if !visible || slices.Contains(strings.Split(relative, "/"), "..") {
			continue
		}
		dir := mountEscapes.Replace(mount[4])
		dirs = append(dirs, dir)
		for name := range strings.SplitSeq(relative, "/") {
			dir = path.Join(dir, name)
			dirs = append(dirs, dir)
		}
	}
	algo.SortFunc(dirs, strings.Compare)
	return slices.Compact(dirs)
}

// mountEscapes undoes the octal escapes of the paths in mountinfo.
var mountEscapes = strings.NewReplacer(`\040`, " ", `\011`, "\t", `\012`, "\n", `\134`, `\`)

// ownCgroups returns the groups that can limit this process's memory, by the type of their file system:
// "cgroup" for v1, and "cgroup2".
func ownCgroups(root fs.FS) map[string]string {
	groups := map[string]string{}
	for line := range strings.Lines(readSystemFile(root, "/proc/self/cgroup")) {
		fields := strings.SplitN(strings.TrimSuffix(line, "\n"), ":", 3) // ID:CONTROLLERS:PATH
		switch {
		case len(fields) < 3:
		case fields[0] == "0":
			groups["cgroup2"] = fields[2]
		case namesMemory(fields[1]):
			groups["cgroup"] = fields[2]
		}
	}
	return groups
}

// namesMemory reports whether a comma-separated list has the memory controller.
func namesMemory(list string) bool { return slices.Contains(strings.Split(list, ","), "memory") }

// readSystemFile returns the text of the file with an absolute name, or "" if it cannot be read.
func readSystemFile(root fs.FS, name string) string {
	text, _ := fs.ReadFile(root, strings.TrimPrefix(name, "/"))
	return string(text)
}

// numberAfter returns the number that follows label in text. It is 0 if there is none, as for the limit "max".
func numberAfter(label, text string) int64 {
	_, rest, _ := strings.Cut(text, label)
	var word string
	_, _ = fmt.Sscan(rest, &word)
	number, _ := strconv.ParseInt(word, 10, 64)
	return number
}
