package models

// This file is the state of the model namespace, which checks the directories of a file system. The state records what
// is known about each name, and learns more from what operations find. Names are identified by positions, which
// namespace.go assigns. The state of a directory's name includes that of its entries, so a rename moves them along.
//
// Most of the file is for one rule of POSIX: a rename between two hard links to the same file does nothing, so the old
// name stays. Whether two names were such links may show only later. The state therefore remembers the question instead
// of guessing. For example, after "rename a to b", where the inode of b was 7 and that of a is not known, a is marked
// "exists only if its inode is 7". If a later lookup finds a, the state learns that both were 7. If it finds no a, the
// mark is dropped.
//
// An inode that the state must refer to before any result has revealed it gets a placeholder, which is a negative
// number.

import (
	"cmp"

	"pinyon/engine/history"
	"pinyon/engine/spec"
)

// directories is the state of namespace.
type directories struct {
	names  rangeMap[nameState] // by position
	inodes Map                 // by placeholder, what it turned out to be: an inode or another placeholder
}

// What a name may hold besides an inode or a placeholder.
var (
	nameUnknown = history.Absent
	nameAbsent  = history.Null
	nameExists  = history.True // with an unknown inode
)

// nameState is what is known about one name.
type nameState struct {
	inode  history.Value // an inode number, a placeholder, or one of the three values above
	origin nameOrigin
	// keptIf is set for a name that was renamed, and may have stayed. It can only exist if each of these values is its
	// inode.
	keptIf List[history.Value]
	// entries is what is known of the names in it, provided that it exists and is a directory. Use contents to read it.
	entries rangeMap[nameState]
}

// noEntries is the entries of an empty directory, and oldEntries those of one from before the recording.
var (
	noEntries  = rangeMap[nameState]{}.with(allPositions, noName)
	oldEntries = rangeMap[nameState]{}.with(allPositions, nameState{origin: originBeforeRecording})
)

// contents returns what is known of the names in the directory v.
func (v nameState) contents() rangeMap[nameState] {
	if v.origin == originBeforeRecording && v.entries == (rangeMap[nameState]{}) {
		return oldEntries
	}
	return v.entries
}

// mayBeDirectory reports whether the name can exist as a directory. One that a rename left behind cannot, since
// directories have no hard links.
func (v nameState) mayBeDirectory() bool { return v.inode != nameAbsent && !v.mayBeGone() }

// noName is the state of a name that does not exist.
var noName = nameState{inode: nameAbsent}

// mayBeGone reports whether the name was renamed, so that it exists only under the conditions in keptIf.
func (v nameState) mayBeGone() bool { return v.keptIf.Len() > 0 }

// nameOrigin says how a name came to exist, and so which other names may be hard links to the same file. A lower value
// allows more.
type nameOrigin uint8

const (
	originLink nameOrigin = iota // a link made it, or nothing is known; it may share its file with any name
	// it may share its file with other such names, and with links
	originBeforeRecording
	// it was created together with its file, which it may share only with links
	originNew
	originFile      // like originNew, and it is known to be no directory
	originDirectory // it shares its file with no other name
)

// mayShare reports whether names with the origins a and b may be hard links to one file.
func (a nameOrigin) mayShare(b nameOrigin) bool {
	if a == originDirectory || b == originDirectory {
		return false
	}
	return a == originLink || b == originLink || a == originBeforeRecording && b == originBeforeRecording
}

// with returns s with the state v for the names at the positions p.
func (s directories) with(p spec.Places, v nameState) directories {
	s.names = s.names.with(p, v)
	return s
}

// at returns the state of the name at a path, which must not be empty.
func (s directories) at(p path) nameState {
	v := s.names.at(p[0])
	for _, at := range p[1:] {
		if !v.mayBeDirectory() {
			return noName
		}
		v = v.contents().at(at)
	}
	return v
}

// withName returns s with the state v for the name at a path.
func (s directories) withName(p path, v nameState) directories {
	if len(p) > 1 {
		dir := s.names.at(p[0])
		dir.entries = directories{names: dir.contents()}.withName(p[1:], v).names
		v = dir
	}
	return s.with(singlePlace(p[0]), v)
}

// resolve replaces a placeholder by what it turned out to be.
func (s directories) resolve(inode history.Value) history.Value {
	for s.inodes.has(inode) {
		inode = s.inodes.Get(inode)
	}
	return inode
}

// equate returns the state that has learned that a and b are one inode, and the best description of that inode. Each of
// a and b is an inode number, a placeholder or nameExists. It returns false if they are different inode numbers.
func (s directories) equate(a, b history.Value) (directories, history.Value, bool) {
	a = s.resolve(a)
	b = s.resolve(b)
	if a == nameExists || isInode(b) {
		a, b = b, a // so that b says no more than a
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

// assumeExists returns the state that has learned that a name in the state v exists, and the name's inode. ok is false if
// the name cannot exist.
func (s directories) assumeExists(v nameState) (_ directories, inode history.Value, ok bool) {
	inode = s.resolve(cmp.Or(v.inode, nameExists))
	ok = v.inode != nameAbsent
	for _, same := range v.keptIf.Slice() {
		s, inode, ok = s.equate(inode, same)
		if !ok {
			break
		}
	}
	return s, inode, ok
}

// see returns the state that has learned a sighting. If that contradicts the state, it returns the first path at which
// it does, and otherwise nil.
func (s directories) see(seen sighting) (next directories, conflict path) {
	if len(seen.dir) == 0 {
		next, at, ok := s.seeNames(seen)
		if !ok {
			return s, path{at}
		}
		return next, nil
	}
	at := seen.dir[0]
	before := s.names.at(at)
	if !before.mayBeDirectory() || before.origin == originFile {
		if seen.dirMayBeMissing {
			return s, nil
		}
		return s, path{at}
	}
	seen.dir = seen.dir[1:]
	inner, conflict := directories{names: before.contents(), inodes: s.inodes}.see(seen)
	if conflict != nil {
		return s, append(path{at}, conflict...)
	}
	after := before
	if inner.names != before.contents() || !seen.dirMayBeMissing {
		after.entries = inner.names
	}
	if !seen.dirMayBeMissing {
		after.inode = cmp.Or(after.inode, nameExists)
		after.origin = originDirectory
	}
	if after != before {
		s = s.with(singlePlace(at), after)
	}
	s.inodes = inner.inodes
	return s, nil
}

// seeNames is see for a sighting in the directory that s describes. If that contradicts the state, ok is false, and at
// is the first position at which it does.
func (s directories) seeNames(seen sighting) (next directories, at int64, ok bool) {
	if seen.held != nameAbsent {
		return s.seeExisting(seen)
	}
	alreadyKnown := true
	for p, v := range s.names.runsIn(seen.Places) {
		if v.inode != nameAbsent && v.inode != nameUnknown && !v.mayBeGone() {
			return s, p.From, false
		}
		alreadyKnown = alreadyKnown && v == noName
	}
	if !alreadyKnown {
		s = s.with(seen.Places, noName)
	}
	return s, 0, true
}

// seeExisting is seeNames for a sighting of names that exist.
func (s directories) seeExisting(seen sighting) (next directories, at int64, ok bool) {
	next = s
	for p, before := range s.names.runsIn(seen.Places) {
		var inode history.Value
		next, inode, ok = next.assumeExists(before)
		if ok {
			next, inode, ok = next.equate(inode, seen.held)
		}
		if !ok {
			return s, p.From, false
		}
		if after := (nameState{inode: inode, origin: before.origin, entries: before.entries}); after != before {
			next = next.with(p, after)
		}
	}
	return next, 0, true
}

// rename moves the name at the path from, which must be known to exist, to the path to. placeholder stands for
// its inode if that is needed but not known.
func (s directories) rename(from, to path, placeholder history.Value) directories {
	moved := s.at(from)
	replaced := s.at(to)
	// The old name may stay if the target may exist and may be a link to the same file.
	ifTargetExists, targetInode, mayStay := s.assumeExists(replaced)
	mayStay = mayStay && moved.origin.mayShare(replaced.origin)
	if mayStay {
		_, _, mayStay = ifTargetExists.equate(moved.inode, targetInode)
	}
	leftBehind := noName
	if mayStay {
		if moved.inode == nameExists {
			moved.inode = placeholder
		}
		leftBehind = nameState{
			inode:   moved.inode,
			origin:  min(moved.origin, replaced.origin),
			keptIf:  replaced.keptIf.push(cmp.Or(replaced.inode, nameExists)),
			entries: noEntries,
		}
	}
	return s.withName(from, leftBehind).withName(to, moved)
}
