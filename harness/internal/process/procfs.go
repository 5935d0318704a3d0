package process

import (
	"bytes"
	"os"
	"slices"
	"strconv"
	"strings"
)

// This file reads processes from /proc; see proc(5). A process
// that exits while it is being read is skipped.

// Tree maps each process to its children.
type Tree map[int][]int

// ReadTree lists the processes of the machine.
func ReadTree() Tree {
	tree := Tree{}
	entries, _ := os.ReadDir("/proc")
	for _, e := range entries {
		if pid, err := strconv.Atoi(e.Name()); err == nil {
			_, parent := ReadStat("/proc/" + e.Name() + "/stat")
			tree[parent] = append(tree[parent], pid)
		}
	}
	return tree
}

// Descendants lists the processes below root, parents first.
func (t Tree) Descendants(root int) []int {
	list := slices.Clone(t[root])
	for i := 0; i < len(list); i++ {
		if list[i] != root { // a pid reused during the scan could close a cycle
			list = append(list, t[list[i]]...)
		}
	}
	return list
}

// ReadStat returns the state letter and parent of a process or thread.
func ReadStat(path string) (state string, parent int) {
	text, _ := os.ReadFile(path)
	// The fields follow the name, which is in parentheses and may contain anything.
	fields := strings.SplitN(string(text[bytes.LastIndexByte(text, ')')+1:]), " ", 4)
	if len(fields) < 4 {
		return "", 0
	}
	parent, _ = strconv.Atoi(fields[2])
	return fields[1], parent
}
