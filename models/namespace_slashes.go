package models

// This file decides what a slash in a name means to the model namespace. In a file system, "a/f" is a path: the file f
// in the directory a, which goes along when a is renamed. In an object store it is a flat name, and has nothing to do
// with an object "a". Reading one kind of store as the other would blame it although it is correct. So the user says
// which it is, with namespace:paths or namespace:flat, or else the history must show it.

import (
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/internal/reading"
)

// slashMeaning is what a slash in a name means.
type slashMeaning uint8

const (
	slashUnstated slashMeaning = iota
	slashSeparates
	slashIsPlain
)

// meaningOfSlashes returns what the history shows about its slashes, with a notice that says why. Without any sign of
// directories, names are flat. It fails if that might blame a correct file system.
func meaningOfSlashes(s decodedHistory[*dirIn, dirOut]) (slashMeaning, error) {
	for i := range s.Ops {
		for _, entry := range s.Ops[i].Out.entries {
			if strings.Contains(entry.name, "/") {
				s.Notice("%s lists the name %s, so slashes are read as parts of names, and not as paths",
					s.History.Where(i), plainWord(entry.name))
				return slashIsPlain, nil
			}
		}
	}
	hasSlash := func(op history.Op[*dirIn, dirOut]) bool { return strings.Contains(op.In.name+op.In.to.name, "/") }
	if !slices.ContainsFunc(s.Ops, hasSlash) {
		return slashSeparates, nil
	}
	use := newNameUse(s.Ops)
	for i := range s.Ops {
		if use.showsDirectory(&s.Ops[i]) {
			s.Notice("names with slashes are read as paths, because the %s at %s implies directories; for the flat "+
				"names of an object store, use --model namespace:flat", s.Ops[i].F, s.History.Where(i))
			return slashSeparates, nil
		}
	}
	for i := range s.Ops {
		if name, other := use.dependsOnSlashes(&s.Ops[i]); name != "" {
			return slashUnstated, s.History.Errorf(i, "cannot tell whether %s and %s are paths or unrelated names, "+
				"and the verdict may depend on that; use --model namespace:paths for a file system, or --model "+
				"namespace:flat for the flat names of an object store", plainWord(name), plainWord(other))
		}
	}
	s.Notice("names with slashes are read as flat names, because no operation implies directories; if they are " +
		"paths, --model namespace:paths also checks their directories")
	s.Excuse.Alternatives = []reading.Alternative{{
		Question: "what a slash in a name means, as at " + s.History.Where(slices.IndexFunc(s.Ops, hasSlash)),
		Chosen:   reading.Choice{Flag: reading.Model, Value: "namespace:flat", Text: "names are flat"},
		Other:    reading.Choice{Flag: reading.Model, Value: "namespace:paths", Text: "names are paths"},
	}}
	s.Provisional = "a later operation may show that names with slashes are paths"
	return slashIsPlain, nil
}

// nameUse is how the names of a history would be related if they were paths. Its maps are by the result of asPath.
type nameUse struct {
	spelling map[dirName]string // the first name that is this path
	inner    map[dirName]string // a name that lies below this path
	isMade   map[dirName]bool   // some operation creates this path
	isKey    map[string]bool    // by the names of a key, joined by slashes
}

// asPath returns name in the one spelling that all names for the same path have.
func asPath(name dirName) dirName {
	return dirName{dir: name.dir, name: strings.Join(pathNames(name.name), "/")}
}

// fullPath returns the names of the key and of the path p, joined by slashes.
func fullPath(p dirName) string { return strings.Join(pathNames(keyText(p.dir)+"/"+p.name), "/") }

func newNameUse(ops []history.Op[*dirIn, dirOut]) nameUse {
	use := nameUse{
		spelling: map[dirName]string{},
		inner:    map[dirName]string{},
		isMade:   map[dirName]bool{},
		isKey:    map[string]bool{},
	}
	for i := range ops {
		in := ops[i].In
		for _, name := range []dirName{in.dirName, in.to} {
			p := asPath(name)
			use.isMade[p] = use.isMade[p] || in.f == "create"
			if use.spelling[p] != "" || name.name == "" {
				continue
			}
			use.spelling[p] = name.name
			for end, c := range p.name {
				if c == '/' {
					use.inner[dirName{dir: p.dir, name: p.name[:end]}] = name.name
				}
			}
		}
		use.isKey[fullPath(dirName{dir: in.dir})] = true
	}
	return use
}

// showsDirectory reports whether op makes sense only in a store that has directories.
func (use nameUse) showsDirectory(op *history.Op[*dirIn, dirOut]) bool {
	in := op.In
	if in.alias == "mkdir" || in.alias == "rmdir" || in.f == "readdir" && in.name != "" ||
		op.Out.errno == "ENOTEMPTY" || in.f == "create" && op.Out.errno == "ENOENT" {
		return true
	}
	return use.leadsThroughKey(in.dirName) || use.leadsThroughKey(in.to)
}

// leadsThroughKey reports whether a name spells out the directory of its key, or leads through that of another.
func (use nameUse) leadsThroughKey(name dirName) bool {
	p := asPath(name)
	for end, c := range p.name {
		if c == '/' && use.isKey[fullPath(dirName{dir: p.dir, name: p.name[:end]})] {
			return true
		}
	}
	_, isInKey := below(name.name, keyText(name.dir))
	return isInKey && strings.HasPrefix(keyText(name.dir), "/")
}

// dependsOnSlashes returns a name of op and another one, if a correct file system might not treat the two as unrelated.
// Otherwise it returns empty names.
func (use nameUse) dependsOnSlashes(op *history.Op[*dirIn, dirOut]) (name, other string) {
	in := op.In
	for _, entry := range op.Out.entries {
		if inner := use.inner[dirName{dir: in.dir, name: entry.name}]; inner != "" {
			return entry.name, inner
		}
	}
	if op.Outcome == history.Fail || in.f == "readdir" {
		return "", ""
	}
	for _, end := range []dirName{in.dirName, in.to} {
		p := asPath(end)
		names := pathNames(end.name)
		movesIt := (in.f == "rename" || in.f == "unlink") && op.Out.errno == ""
		findsIt := op.Out.errno == "EEXIST" || in.f == "lookup" && op.Out.inode != history.Absent
		switch up := slices.Index(names, ".."); {
		case use.spelling[p] != end.name:
			return end.name, use.spelling[p]
		case up >= 0 && len(names) > 1:
			return end.name, strings.Join(slices.Delete(names, max(0, up-1), up+1), "/")
		case use.inner[p] != "" && (movesIt || findsIt && (in.f != "lookup" || !use.isMade[p])):
			return end.name, use.inner[p]
		}
	}
	return "", ""
}
