package models

// This file has the steps of the model namespace: the directories of a file system, with create, lookup, unlink, rename
// and readdir. namespace_decode.go decodes the operations into dirIn and dirOut, and namespace_state.go has the state,
// directories.
//
// Every name that the history mentions gets a position, in sorted order, so that the names of one directory are
// adjacent. Each operation is then reduced to sightings and an effect. A sighting says what the operation found at a
// range of positions: an inode number, nameExists (some inode), or nameAbsent. For example, a create that succeeded saw
// its name absent, and a listing of "a" and "d" saw those two exist and every name between them absent. A step first
// checks the sightings against the state, which learns from them, and then applies the effect.
//
// A name may also be a path (namespace_paths.go). A sighting then names the subdirectory that it is about, and shows
// that the directories on the way exist, unless it comes from ENOENT, which any missing one of them explains.
//
// The state has a nameState for each position (names): its inode, which is nameUnknown if nothing is known, and its
// origin, which says which other names may be hard links to the same file. A rename between two such links leaves the
// old name, so a renamed name may stay in the state, and mayBeGone then reports true. An inode that must be referred to
// before it is known gets a placeholder, and the state's inodes record what each placeholder turned out to be.
// assumeExists returns the inode that a name has if it exists, and false if it cannot exist.

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/models/internal/decode"
)

// dirName is a name in a directory.
type dirName struct{ dir, name string }

// sighting says that an operation found the names at some positions of a directory to hold one thing.
type sighting struct {
	spec.Places
	held history.Value // nameExists, nameAbsent, or for a single name an inode number
	dir  path
	// dirMayBeMissing says that the names may also be absent because their directory is.
	dirMayBeMissing bool
}

// foundAt returns the sighting of one name.
func foundAt(p path, held history.Value) sighting {
	return sighting{Places: singlePlace(p.last()), held: held, dir: p.parent()}
}

// notFound returns the sighting of a path that led nowhere.
func notFound(p path) sighting {
	seen := foundAt(p, nameAbsent)
	seen.dirMayBeMissing = true
	return seen
}

// foundDirectory returns the sighting which says only that p is a directory.
func foundDirectory(p path) sighting { return sighting{held: nameAbsent, dir: p} }

// foundNothingIn returns the sighting which says that p is no directory with entries.
func foundNothingIn(p path) sighting {
	return sighting{Places: allPositions, held: nameAbsent, dir: p, dirMayBeMissing: true}
}

// namespace is what the steps know about the whole history.
type namespace struct {
	names     []dirName            // all that the history mentions, sorted
	tables    map[string]nameTable // by directory
	hasInodes bool                 // some operation has an inode number
	// paths are all that the history mentions, sorted. It is nil if the history shows the contents of no subdirectory.
	paths []path
	// joinedKey has the directories that a rename connects with another. Its value is the key under which they are
	// checked together.
	joinedKey map[string]string
}

// nameTable says where the names of one directory are in namespace.names.
type nameTable struct {
	all       spec.Places
	positions map[string]int64
}

// sightings lists what an operation found. A pending operation is only ever applied as a success, since a failure would
// change nothing.
func (in *dirIn) sightings(out *dirOut) []sighting {
	if out != nil {
		return out.saw
	}
	return in.requires
}

// requirements returns the sightings of an update that succeeded.
func (n *namespace) requirements(in *dirIn) []sighting {
	switch {
	case nameReadOnly(in, nil) || len(in.at) == 0 || len(in.toAt) == 0:
		return nil
	case in.f == "create":
		return []sighting{foundAt(in.at, nameAbsent)}
	}
	saw := []sighting{foundAt(in.at, nameExists)}
	switch {
	case n.paths == nil:
	case in.alias == "rmdir" || in.alias == "unlink": // remove and delete may be recursive
		saw = append(saw, foundNothingIn(in.at))
	case in.f == "rename" && !slices.Equal(in.at, in.toAt):
		saw = append(saw, foundDirectory(in.toAt.parent()), foundNothingIn(in.toAt))
	}
	return saw
}

// resultSightings returns the sightings of a completed operation.
func (n *namespace) resultSightings(in *dirIn, out *dirOut) []sighting {
	switch {
	case in.f == "readdir" && out.errno == "":
		return n.pageSightings(in, out)
	case len(in.at) == 0 || len(in.toAt) == 0: // whether the directory of a key exists is not checked
		return nil
	case out.errno == "" && in.f == "lookup":
		return []sighting{foundAt(in.at, out.inode)}
	case out.errno == "":
		return in.requires
	case out.errno != "ENOENT":
		return []sighting{foundAt(in.at, nameExists), foundAt(in.toAt, nameExists)}
	case in.f == "create" && len(in.at) > 1:
		return []sighting{notFound(in.at.parent())}
	case in.f == "create", in.source.root != in.target.root: // the directory of a key may have been missing
		return nil
	case in.toAt.parent().contains(in.at):
		return []sighting{notFound(in.at)}
	}
	return nil // the source or the target's directory was missing; see eitherMissing
}

// eitherMissing returns the sighting of a rename that returned ENOENT, if the state s knows that the source or the
// directory of the target exists. The other must then be missing.
func (s directories) eitherMissing(in *dirIn, out *dirOut) []sighting {
	if out == nil || out.errno != "ENOENT" || in.f != "rename" || in.source.root != in.target.root ||
		len(in.at) == 0 || len(in.toAt) < 2 {
		return nil
	}
	exists := func(p path) bool { return s.at(p).inode != nameUnknown && s.at(p).mayBeDirectory() }
	switch {
	case exists(in.toAt.parent()):
		return []sighting{notFound(in.at)}
	case exists(in.at):
		return []sighting{notFound(in.toAt.parent())}
	}
	return nil
}

// pageSightings returns the sightings of a readdir: its entries exist, and the names between them do not. The names
// before the first entry count only for the first page, and those after the last only for a whole listing or an empty
// first page.
func (n *namespace) pageSightings(in *dirIn, out *dirOut) (saw []sighting) {
	dir := in.source.contents()
	table := n.tables[dir]
	from := table.all.From
	end := table.all.To
	if dir == subdirectory {
		// All positions count, so that an empty listing leaves the state noEntries.
		from = allPositions.From
		end = allPositions.To
		saw = append(saw, foundDirectory(in.at))
	}
	for i, entry := range out.entries {
		at := table.positions[entry.name]
		// Adjacent entries share a sighting. With inodes they cannot, since what the state learns from one entry may
		// contradict the next, and listingNeeds must tell the two apart.
		if i > 0 && at == from && !n.hasInodes {
			saw[len(saw)-1].To++
			from++
			continue
		}
		if at > from && (i > 0 || in.offset <= 0) {
			saw = append(saw, sighting{Places: spec.Places{From: from, To: at}, held: nameAbsent, dir: in.at})
		}
		saw = append(saw, sighting{Places: singlePlace(at), held: entry.inode, dir: in.at})
		from = at + 1
	}
	// A page that has only "." and ".." may have been cut off after them.
	if in.offset == wholeListing || in.offset == 0 && len(out.entries) == 0 && !out.hasDotEntries {
		saw = append(saw, sighting{Places: spec.Places{From: from, To: end}, held: nameAbsent, dir: in.at})
	}
	return saw
}

// noDirectory is the format of the refusal of an operation that took a file for a directory.
const noDirectory = "wrong type: %s was created as a file, so it is no directory"

// step performs one operation: it checks the sightings, from which the state learns, and then applies the effect.
func (n *namespace) step(s directories, in *dirIn, out *dirOut) (directories, refusal) {
	if out != nil && out.listedTwice != "" {
		return s, refuse("duplicate entry: %q is listed twice", out.listedTwice)
	}
	saw := in.sightings(out)
	if len(saw) == 0 {
		saw = s.eitherMissing(in, out)
	}
	for _, seen := range saw {
		next, conflict := s.see(seen)
		if conflict != nil {
			before := s // capturing s itself would move it to the heap in every step
			return s, func() string { return n.why(before, in.f, conflict, seen) }
		}
		s = next
	}
	switch {
	case in.alias == "rmdir" && len(in.at) > 0 && s.at(in.at).origin == originFile:
		return s, refuse(noDirectory, n.pathText(in.at))
	case out != nil && out.errno == "ENOTEMPTY" && n.paths != nil && len(saw) > 0 && s.at(in.toAt).entries == noEntries:
		return s, refuse("phantom entry: %s is empty", n.pathText(in.toAt))
	case nameReadOnly(in, out) || in.f == "rename" && slices.Equal(in.at, in.toAt):
		return s, nil
	case in.f == "create":
		return s.withName(in.at, nameState{inode: in.created(out), origin: in.origin, entries: noEntries}), nil
	case in.f == "unlink":
		return s.withName(in.at, noName), nil
	case in.at.contains(in.toAt):
		return s, refuse("directory loop: %s cannot be moved into itself", n.pathText(in.at))
	}
	return s.rename(in.at, in.toAt, in.placeholder), nil
}

// created returns the inode of the name that a create made: from its output, or else from its input, or else
// nameExists.
func (in *dirIn) created(out *dirOut) history.Value {
	if out != nil && out.inode != history.Absent {
		return out.inode
	}
	return cmp.Or(in.inode, nameExists)
}

// nameReadOnly reports whether an operation changes no name: it is a lookup or a listing, or it returned an error.
func nameReadOnly(in *dirIn, out *dirOut) bool {
	return in.f == "lookup" || in.f == "readdir" || out != nil && out.errno != ""
}

// why words the refusal of an operation f, whose sighting contradicts what the state s knows of the path conflict.
func (n *namespace) why(s directories, f string, conflict path, sighted sighting) string {
	name := n.pathText(conflict)
	held := s.at(conflict)
	seen := sighted.held
	switch _, inode, exists := s.assumeExists(held); {
	case !exists:
		return fmt.Sprintf("phantom entry: %s does not exist", name)
	case len(conflict) <= len(sighted.dir) && held.origin == originFile:
		return fmt.Sprintf(noDirectory, name)
	case len(conflict) <= len(sighted.dir):
		return fmt.Sprintf("phantom entry: %s was renamed, so it is no directory", name)
	case sighted.Places == allPositions && f != "readdir":
		return fmt.Sprintf("missing entry: %s exists, so its directory is not empty", name)
	case seen != nameAbsent && held.mayBeGone():
		return fmt.Sprintf("wrong inode: %s was renamed, so it is gone or still inode %s, not %s",
			name, inode.Label(), seen.Label())
	case seen != nameAbsent:
		return fmt.Sprintf("wrong inode: %s is inode %s, not %s", name, inode.Label(), seen.Label())
	case f == "create" && !sighted.dirMayBeMissing:
		return fmt.Sprintf("name created twice: %s already exists", name)
	case f == "readdir" && !sighted.dirMayBeMissing:
		return fmt.Sprintf("missing entry: %s exists and belongs in this listing", name)
	}
	return fmt.Sprintf("missing entry: %s exists", name)
}

// nameText writes a name, with its directory if several directories are checked together.
func (n *namespace) nameText(at dirName) string {
	if n.joinedKey[at.dir] != "" && at.dir != "" {
		return at.dir + "/" + plainWord(at.name)
	}
	return plainWord(at.name)
}

// plainWord quotes s only if needed.
func plainWord(s string) string { return history.String(s).Label() }

func (n *namespace) text(in *dirIn, out *dirOut) string {
	call := in.recordedName + " " + n.nameText(in.dirName)
	switch in.f {
	case "rename":
		call += " to " + n.nameText(in.to)
	case "readdir":
		call = in.recordedName
		if in.name != "" {
			call += " " + n.nameText(in.dirName)
		} else if n.joinedKey[in.dir] != "" {
			call += " " + in.dir
		}
		if in.offset != wholeListing {
			call += fmt.Sprint(" at ", in.offset)
		}
	}
	switch {
	case out != nil && out.errno != "":
		return call + " = " + out.errno
	case in.f == "create" && in.created(out) != nameExists:
		return call + " = " + in.created(out).Label()
	case out == nil || !nameReadOnly(in, out):
		return call
	case in.f == "lookup":
		return call + " = " + out.inode.Label()
	}
	return call + " = " + fmt.Sprint(out.entries)
}

// model returns the model whose initial state is start.
func (n *namespace) model(start directories) spec.Model[directories, *dirIn, dirOut] {
	touches := func(in *dirIn) []spec.Places { return []spec.Places{n.subtree(in.at), n.subtree(in.toAt)} }
	needs := func(s directories, in *dirIn, out *dirOut) []spec.Places {
		switch in.f {
		case "readdir":
			return append(n.listingNeeds(s, in.sightings(out)), n.ownPlace(in.at))
		case "lookup":
			return []spec.Places{n.ownPlace(in.at)}
		}
		return touches(in)
	}
	return withReasons(spec.Model[directories, *dirIn, dirOut]{
		Init:   func() directories { return start },
		Learns: true, Unknown: new(directories), ReadOnly: nameReadOnly, Effect: directoryEffect, Text: n.text,
		Refusable: func(in *dirIn, out *dirOut) bool {
			return len(in.sightings(out)) > 0 || in.f == "rename" && len(in.toAt) > 1
		},
		Describe:  n.describe,
		Footprint: &spec.Footprint[directories, *dirIn, dirOut]{Touches: touches, Needs: needs},
	}, n.step)
}

// describe lists the names that exist in the state s, or may exist after a rename.
func (n *namespace) describe(s directories) string {
	if s == (directories{names: oldEntries}) {
		return "unknown"
	}
	return s.names.describe(func(p spec.Places, v nameState) string {
		return strings.Join(n.describeNames(s, nil, p, v), ", ")
	})
}

// describeNames writes the names at the positions p of the directory dir, whose state is v, and all below them.
func (n *namespace) describeNames(s directories, dir path, p spec.Places, v nameState) (words []string) {
	_, inode, exists := s.assumeExists(v)
	if !exists || v.inode == nameUnknown {
		return nil
	}
	if !isInode(inode) {
		inode = nameExists // do not show a placeholder
	}
	for at := p.From; at < p.To; at++ {
		entry := dirEntry{name: n.pathText(dir.child(at)), inode: inode}
		words = append(words, decode.Unless(!v.mayBeGone(), "perhaps ")+entry.String())
		for run, inner := range v.entries.runsIn(allPositions) {
			words = append(words, n.describeNames(s, dir.child(at), run, inner)...)
		}
	}
	return words
}

// listingNeeds returns the places at which pending operations matter to a listing with the sightings saw. If the
// listing contradicts the state, they are the first name at which it does, and the earlier names from which the state
// learned an inode, which may be the cause. Otherwise they are the names about which the listing tells something new.
func (n *namespace) listingNeeds(s directories, saw []sighting) (needs []spec.Places) {
	var revealedInodes []spec.Places
	for _, seen := range saw {
		next, conflict := s.see(seen)
		if conflict != nil {
			return append(revealedInodes, n.ownPlace(conflict))
		}
		if next.inodes != s.inodes {
			revealedInodes = append(revealedInodes, n.placesOf(seen.dir, seen.Places))
		}
		entries := s.names
		if len(seen.dir) > 0 {
			entries = s.at(seen.dir).contents()
		}
		for p, v := range entries.runsIn(seen.Places) {
			if v.inode != seen.held || v.mayBeGone() {
				needs = append(needs, n.placesOf(seen.dir, p))
			}
		}
		s.inodes = next.inodes
	}
	return needs
}
