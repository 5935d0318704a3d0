package models

import (
	"cmp"

	"pinyon/engine/history"
	"pinyon/engine/spec"
)

// directories is the state of namespace: what is known of its names.
//
// POSIX lets a rename between two hard links to one file keep the old name. Whether
// two names were such links may show only later, so the state remembers the question
// instead of guessing. An inode that it must refer to before any result has revealed
// it gets a placeholder, which is a negative number.
type directories struct {
	names  ranges[nameState] // every name of the history has a position, in sorted order
	inodes Map               // what placeholders turned out to be: an inode or another placeholder
}

// What a name may hold besides an inode or a placeholder.
var (
	nameUnknown = history.Absent
	nameAbsent  = history.Null
	nameExists  = history.True // with an unknown inode
)

type nameState struct {
	inode  history.Value
	origin nameOrigin
	// keptIf is set for a name that was renamed, and may have stayed. It can only
	// exist if all of these are its inode.
	keptIf List[history.Value]
}

var noName = nameState{inode: nameAbsent}

func (v nameState) doubtful() bool { return v.keptIf.Len() > 0 }

// nameOrigin says which other names may be hard links to the same file.
type nameOrigin uint8

const (
	originLink  nameOrigin = iota // any: a link made it, or nothing is known
	originEarly                   // it is from before the recording: other early ones, and linked ones
	originNew                     // it was created with its file: only linked ones
)

func (a nameOrigin) mayShare(b nameOrigin) bool {
	return a == originLink || b == originLink || a == originEarly && b == originEarly
}

func (s directories) with(p spec.Places, v nameState) directories {
	s.names = s.names.with(p, v)
	return s
}

// resolve replaces a placeholder by what it turned out to be.
func (s directories) resolve(inode history.Value) history.Value {
	for s.inodes.has(inode) {
		inode = s.inodes.Get(inode)
	}
	return inode
}

// equate learns that a and b are one inode, and returns it. It reports false if they cannot be.
func (s directories) equate(a, b history.Value) (directories, history.Value, bool) {
	if a, b = s.resolve(a), s.resolve(b); a == nameExists || isInode(b) {
		a, b = b, a // b now says no more than a
	}
	if a == b || b == nameExists {
		return s, a, true
	}
	if isInode(b) {
		return s, a, false
	}
	s.inodes = s.inodes.put(b, a)
	return s, a, true
}

// existing learns that a name exists, and returns its inode. It reports false if it cannot.
func (s directories) existing(v nameState) (_ directories, inode history.Value, ok bool) {
	inode, ok = s.resolve(cmp.Or(v.inode, nameExists)), v.inode != nameAbsent
	for _, same := range v.keptIf.Slice() {
		if s, inode, ok = s.equate(inode, same); !ok {
			break
		}
	}
	return s, inode, ok
}

// see learns what an operation found. If that is impossible, it returns the first
// name that is known to differ.
func (s directories) see(c namesSeen) (next directories, at int64, ok bool) {
	if c.held != nameAbsent { // of a single name
		v := s.names.at(c.From)
		next, inode, ok := s.existing(v)
		if ok {
			next, inode, ok = next.equate(inode, c.held)
		}
		if seen := (nameState{inode: inode, origin: v.origin}); ok && seen != v {
			next = next.with(c.Places, seen)
		}
		return next, c.From, ok
	}
	known := true
	for p, v := range s.names.within(c.Places) {
		if v.inode != nameAbsent && v.inode != nameUnknown && !v.doubtful() {
			return s, p.From, false
		}
		known = known && v == noName
	}
	if !known {
		s = s.with(c.Places, noName)
	}
	return s, 0, true
}

// rename moves a name that is known to exist. placeholder stands for its inode if
// that is needed but not known.
func (s directories) rename(from, to int64, placeholder history.Value) directories {
	moved, replaced, left := s.names.at(from), s.names.at(to), noName
	same, inode, may := s.existing(replaced)
	if may = may && moved.origin.mayShare(replaced.origin); may {
		_, _, may = same.equate(moved.inode, inode)
	}
	if may {
		if moved.inode == nameExists {
			moved.inode = placeholder
		}
		left = nameState{moved.inode, min(moved.origin, replaced.origin), replaced.keptIf.push(cmp.Or(replaced.inode, nameExists))}
	}
	return s.with(place(from), left).with(place(to), moved)
}
