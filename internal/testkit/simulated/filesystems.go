package simulated

// This file has the stores for the models of the parts of a distributed file system: directories, file
// contents, block allocation, fencing and client caches. No node crashes in these stores.

import (
	"maps"
	"slices"
	"strings"
)

// fileSystemStores lists the stores of this file.
func fileSystemStores() []*Store {
	lostFile := script(keyX, scripted{"create", `"new"`, "901"}, scripted{"+lookup", `"new"`, "null"})
	wrongData := script(keyZ,
		scripted{"write", `{"offset":0,"data":"p"}`}, scripted{"+read", `{"offset":0,"length":1}`, `"q"`})
	reservedTwice := script(keyX, scripted{"reserve", "9"}, scripted{"+reserve", "9"})
	fencedCommit := script(keyX, scripted{"fence", "901"}, scripted{"+commit", "901"})
	yieldedTwice := script(keyX, scripted{"invalidate"}, scripted{"yield"}, scripted{"yield"})
	missedWrite := script(keyZ, scripted{"open"}, scripted{"write", `{"offset":0,"data":"p"}`}, scripted{"close"},
		scripted{"+open"}, scripted{"+read", `{"offset":0,"length":1}`, `"q"`})
	return []*Store{
		newStore(Store{Model: "namespace", UnknownStart: true, violation: lostFile}, namespace),
		newKeyedStore(Store{Model: "extent", UnknownStart: true, violation: wrongData}, extent),
		newKeyedStore(Store{Model: "block", UnknownStart: true, violation: reservedTwice}, block),
		newKeyedStore(Store{Model: "generation", violation: fencedCommit}, generation),
		newKeyedStore(Store{Model: "page-cache", ObservedFailures: []string{"invalidate"}, violation: yieldedTwice},
			pageCache),
		newStore(Store{Model: "close-to-open", ObservedFailures: []string{"fsync", "close"}, violation: missedWrite,
			finalCalls: []finalCall{{"close", keyX}, {"open", keyX}, {"read", keyX}}}, closeToOpen),
	}
}

// dirEntry is a name in a directory. The directory is the key of an operation, as JSON.
type dirEntry struct{ dir, name string }

// namespaceState is a set of directories.
type namespaceState struct {
	inodes    map[dirEntry]int // the file that each entry refers to; inode numbers start at 1
	lastInode int              // the number that was handed out last
}

// namespace is the chooser of two directories, in which files can have the names a, b and c.
func namespace(s *namespaceState, c *client) call {
	randomEntry := func() dirEntry { return dirEntry{dir: c.key(), name: pick(c, "a", "b", "c")} }
	f := c.oneOf("create", "create", "link", "lookup", "lookup", "unlink", "rename", "rename", "readdir")
	entry := randomEntry()
	other := randomEntry() // the target of a rename, or the existing name of the file to link
	chosen := call{f: f, key: entry.dir, in: toJSON(entry.name)}
	switch inode := s.inodes[other]; {
	case f == "link" && inode > 0:
		chosen.in = toJSON(jsonObject{"name": entry.name, "inode": inode})
		chosen.apply = func() string {
			if !slices.Contains(slices.Collect(maps.Values(s.inodes)), inode) {
				return rejected // the file has lost its last name meanwhile
			}
			return s.add(entry, inode)
		}
	case f == "link", f == "create": // a link without a file to refer to becomes a create
		chosen.f = "create"
		chosen.apply = func() string {
			s.lastInode++
			return s.add(entry, s.lastInode)
		}
	case f == "lookup":
		chosen.apply = func() string { return nullIfZero(s.inodes[entry]) }
	case f == "readdir":
		chosen.in = ""
		chosen.apply = func() string { return s.list(entry.dir) }
	case f == "unlink":
		chosen.apply = func() string { return s.move(entry, dirEntry{}) }
	default:
		chosen.in = toJSON(jsonObject{"from": entry.name, "to": other.name, "dir": strings.Trim(other.dir, `"`)})
		chosen.apply = func() string { return s.move(entry, other) }
	}
	return chosen
}

// add gives a file a name, unless the name is taken. It returns the output: the inode, or an error.
func (s *namespaceState) add(entry dirEntry, inode int) string {
	if s.inodes[entry] > 0 {
		return `"EEXIST"`
	}
	s.inodes[entry] = inode
	return toJSON(inode)
}

// move renames a file and returns the output. As in POSIX, nothing happens if both names refer to the same
// file. A move to the zero dirEntry unlinks the name.
func (s *namespaceState) move(from, to dirEntry) string {
	inode := s.inodes[from]
	if inode == 0 {
		return `"ENOENT"`
	}
	if s.inodes[to] != inode {
		s.inodes[to] = inode
		delete(s.inodes, from)
		delete(s.inodes, dirEntry{})
	}
	return ""
}

// list returns the output of readdir: a [name, inode] pair for each entry of the directory.
func (s *namespaceState) list(dir string) string {
	var found [][2]any
	for _, name := range []string{"a", "b", "c"} {
		if inode := s.inodes[dirEntry{dir: dir, name: name}]; inode > 0 {
			found = append(found, [2]any{name, inode})
		}
	}
	return jsonList(found)
}

// extent is the chooser of a file of at most four bytes, which is read and written at offsets.
func extent(file *[]byte, c *client) call {
	f := c.oneOf("write", "write", "read", "read", "truncate", "fsync")
	offset := c.IntN(3)
	n := 1 + c.IntN(2)
	// resize cuts the file, or extends it with zeros.
	resize := func(size int) { *file = append(*file, make([]byte, 4)...)[:size] }
	switch f {
	case "write":
		// One of the 58 characters from A to z, repeated.
		data := strings.Repeat(string(rune('A'+c.newValue()%58)), n)
		return call{f: f, in: toJSON(jsonObject{"offset": offset, "data": data}), apply: withoutOutput(func() {
			resize(max(len(*file), offset+n))
			copy((*file)[offset:], data)
		})}
	case "read":
		return call{f: f, in: toJSON(jsonObject{"offset": offset, "length": n}), apply: func() string {
			return toJSON(string((*file)[min(offset, len(*file)):min(offset+n, len(*file))]))
		}}
	case "truncate":
		return call{f: f, in: toJSON(offset), apply: withoutOutput(func() { resize(offset) })}
	}
	return call{f: f, apply: func() string { return "" }}
}

// cachedFile is a file of which each client works on a copy, from its open to its close.
type cachedFile struct {
	begun  bool
	server []byte
	copies [maxClients][]byte
	isOpen [maxClients]bool // as far as the client knows
	dirty  [maxClients]bool
}

// closeToOpen is the chooser of a file that is cached whole, as in AFS: the last writer to close it wins. Little is
// promised once writers overlap, so clients tend to close soon after a change, and only to read while another writes.
func closeToOpen(file *cachedFile, c *client) call {
	id := c.id
	f := c.oneOf("use")
	if !file.begun {
		file.begun = true
		file.isOpen[0] = c.style%4 > 0 // since before the recording
	}
	switch {
	case f == "open", f == "use" && !file.isOpen[id]:
		return call{f: "open", key: keyX, neverDelayed: true, acked: func() { file.isOpen[id] = true },
			apply: withoutOutput(func() { file.copies[id] = slices.Clone(file.server) })}
	case f == "close", f == "use" && (file.dirty[id] && c.IntN(4) > 0 || c.IntN(8) == 0):
		return call{f: "close", key: keyX, neverDelayed: true, acked: func() { file.isOpen[id] = false },
			apply: func() string {
				if file.dirty[id] {
					file.server = slices.Clone(file.copies[id])
				}
				file.dirty[id] = false
				return ""
			}}
	case f == "read", (id > 0 || slices.Contains(file.dirty[:], true)) && c.IntN(6) > 0:
		return call{f: "read", key: keyX, apply: func() string { return toJSON(string(file.copies[id])) }}
	}
	chosen := extent(&file.copies[id], c)
	for (chosen.f == "read" || chosen.f == "fsync") && file.copies[id] == nil { // it has no contents yet
		chosen = extent(&file.copies[id], c)
	}
	chosen.key = keyX
	applyToCopy := chosen.apply
	chosen.apply = func() string {
		file.dirty[id] = file.dirty[id] || chosen.f == "write" || chosen.f == "truncate"
		return applyToCopy()
	}
	return chosen
}

// block is the chooser of an allocator of three blocks. A client asks to reserve a block that is free, or to
// release one that is reserved. The store rejects the call if another client was quicker.
func block(reserved *[3]bool, c *client) call {
	n := c.IntN(len(reserved))
	f := "reserve"
	if reserved[n] {
		f = "release"
	}
	return call{f: f, in: toJSON(n), apply: func() string {
		if reserved[n] == (f == "reserve") {
			return rejected
		}
		reserved[n] = !reserved[n]
		return ""
	}}
}

// generation is the chooser of a store that fences off old writers. Its state is the highest generation number
// that was fenced, and a commit succeeds only with a higher number.
func generation(fenced *int, c *client) call {
	f := c.oneOf("commit", "commit", "fence")
	n := max(1, *fenced+c.IntN(3))
	return call{f: f, in: toJSON(n), apply: func() string {
		if f == "fence" {
			*fenced = max(*fenced, n)
			return ""
		}
		return toJSON(n > *fenced)
	}}
}

// pageCache is the chooser of nodes that cache a file, one node for each client. A node must invalidate its
// cached pages each time before it yields the file to another node. invalidated[i] says that node i knows of an
// invalidation since its last yield.
func pageCache(invalidated *[maxClients]bool, c *client) call {
	nothing := func() string { return "" }
	if invalidated[c.id] {
		invalidated[c.id] = false
		return call{f: "yield", apply: nothing}
	}
	return call{f: "invalidate", apply: nothing, acked: func() { invalidated[c.id] = true }}
}
