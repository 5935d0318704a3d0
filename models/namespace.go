package models

import (
	"cmp"
	"fmt"
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/spec"
)

// directories is the state of namespace. Every name of the history has a position,
// in sorted order, that holds its inode or one of the values below.
type directories = ranges[history.Value]

var (
	nameUnknown = history.Absent
	nameAbsent  = history.Null
	nameExists  = history.True // with an unknown inode
)

// dirName is a name in a directory.
type dirName struct{ dir, name string }

func compareNames(a, b dirName) int {
	return cmp.Or(cmp.Compare(a.dir, b.dir), cmp.Compare(a.name, b.name))
}

// namesSeen says what some names held.
type namesSeen struct {
	spec.Places
	held history.Value
}

// namespace is what the steps know about the whole history.
type namespace struct {
	names  []dirName              // sorted
	joined map[string]string      // the shared key of directories that renames connect
	linked map[history.Value]bool // inodes that were given a second name
}

func (n *namespace) position(name dirName) int64 {
	at, _ := slices.BinarySearchFunc(n.names, name, compareNames)
	return int64(at)
}

// sightings lists what an operation found. A pending one succeeds if it happens.
func (in *dirIn) sightings(out *dirOut) []namesSeen {
	switch {
	case out != nil:
		return out.saw
	case in.f == "create":
		return []namesSeen{{place(in.at), nameAbsent}}
	case in.f == "unlink" || in.f == "rename":
		return []namesSeen{{place(in.at), nameExists}}
	}
	return nil
}

// pageSightings says that the entries exist, and that the names between them do not.
func (n *namespace) pageSightings(in *dirIn, out *dirOut) (saw []namesSeen) {
	from, end := n.position(dirName{in.dir, ""}), n.position(dirName{in.dir + "\x00", ""})
	for i, e := range out.entries {
		at := n.position(dirName{in.dir, e.name})
		if at > from && (i > 0 || in.offset <= 0) {
			saw = append(saw, namesSeen{spec.Places{From: from, To: at}, nameAbsent})
		}
		saw, from = append(saw, namesSeen{place(at), e.inode}), at+1
	}
	if in.offset == wholeListing || in.offset == 0 && len(out.entries) == 0 && !out.dots {
		saw = append(saw, namesSeen{spec.Places{From: from, To: end}, nameAbsent})
	}
	return saw
}

// contradiction finds the first name that is known to differ from what was seen.
func contradiction(s directories, saw []namesSeen) (at int64, known, seen history.Value, found bool) {
	for _, c := range saw {
		for p, v := range s.within(c.Places) {
			vague := v == nameExists || c.held == nameExists
			if v != nameUnknown && v != c.held && (!vague || v == nameAbsent || c.held == nameAbsent) {
				return p.From, v, c.held, true
			}
		}
	}
	return 0, known, seen, false
}

func (n *namespace) step(s directories, in *dirIn, out *dirOut) (directories, refusal) {
	saw := in.sightings(out)
	if out != nil && out.twice != "" {
		return s, refuse("duplicate entry: %q is listed twice", out.twice)
	}
	if at, known, seen, found := contradiction(s, saw); found {
		return s, func() string { return n.why(in.f, n.names[at], known, seen) }
	}
	switch {
	case nameReadOnly(in, out) || in.f == "rename" && in.at == in.toAt:
		for _, c := range saw {
			if c.held != nameExists || s.at(c.From) == nameUnknown {
				s = s.with(c.Places, c.held)
			}
		}
		return s, nil
	case in.f == "create":
		return s.with(place(in.at), in.created(out)), nil
	case in.f == "unlink":
		return s.with(place(in.at), nameAbsent), nil
	}
	inode := cmp.Or(s.at(in.at), nameExists)
	return s.with(place(in.at), n.leftBehind(inode, s.at(in.toAt))).with(place(in.toAt), inode), nil
}

// leftBehind is what the old name holds after a rename. POSIX keeps it if the new
// name was a hard link to the same inode.
func (n *namespace) leftBehind(moved, replaced history.Value) history.Value {
	replaced = cmp.Or(replaced, nameExists)
	mayBeLinked := func(v history.Value) bool {
		return n.linked[v] || n.linked[nameExists] || v == nameExists && len(n.linked) > 0
	}
	if replaced != nameAbsent && mayBeLinked(moved) && mayBeLinked(replaced) && (moved == replaced || moved == nameExists || replaced == nameExists) {
		return nameUnknown
	}
	return nameAbsent
}

func (in *dirIn) created(out *dirOut) history.Value {
	if out != nil && out.inode != history.Absent {
		return out.inode
	}
	return cmp.Or(in.inode, nameExists)
}

func nameReadOnly(in *dirIn, out *dirOut) bool {
	return in.f == "lookup" || in.f == "readdir" || out != nil && out.errno != ""
}

func (n *namespace) why(f string, at dirName, known, seen history.Value) string {
	name := n.nameText(at)
	switch {
	case known == nameAbsent:
		return fmt.Sprintf("phantom entry: %s does not exist", name)
	case seen != nameAbsent:
		return fmt.Sprintf("wrong inode: %s is inode %s, not %s", name, known.Label(), seen.Label())
	case f == "create":
		return fmt.Sprintf("name created twice: %s already exists", name)
	case f == "readdir":
		return fmt.Sprintf("missing entry: %s exists and belongs in this listing", name)
	}
	return fmt.Sprintf("missing entry: %s exists", name)
}

func (n *namespace) nameText(at dirName) string {
	if n.joined[at.dir] != "" {
		return at.dir + "/" + plainWord(at.name)
	}
	return plainWord(at.name)
}

// plainWord quotes s only if needed.
func plainWord(s string) string { return history.String(s).Label() }

func (n *namespace) text(in *dirIn, out *dirOut) string {
	call := in.verb + " " + n.nameText(in.dirName)
	switch in.f {
	case "rename":
		call += " to " + n.nameText(in.to)
	case "readdir":
		if call = in.verb; n.joined[in.dir] != "" {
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

func (n *namespace) model(empty bool) spec.Model[directories, *dirIn, dirOut] {
	touches := func(in *dirIn) []spec.Places { return []spec.Places{place(in.at), place(in.toAt)} }
	return explained(spec.Model[directories, *dirIn, dirOut]{
		Init: func() (s directories) {
			if empty {
				s = s.with(everywhere, nameAbsent)
			}
			return s
		},
		Learns: true, Unknown: new(directories), ReadOnly: nameReadOnly, Text: n.text,
		Refusable: func(in *dirIn, out *dirOut) bool { return len(in.sightings(out)) > 0 },
		Describe: func(s directories) string {
			return s.describe(func(p spec.Places, v history.Value) (words string) {
				for at := p.From; at < p.To && v != nameUnknown && v != nameAbsent; at++ {
					words += ", " + dirEntry{n.nameText(n.names[at]), v}.String()
				}
				return words[min(2, len(words)):]
			})
		},
		Footprint: &spec.Footprint[directories, *dirIn, dirOut]{Touches: touches, Needs: func(s directories, in *dirIn, out *dirOut) []spec.Places {
			if in.f != "readdir" {
				return touches(in)
			}
			return listingNeeds(s, in.sightings(out))
		}},
	}, n.step)
}

// listingNeeds is the first name that a listing contradicts, or else those of
// which it would teach something.
func listingNeeds(s directories, saw []namesSeen) (needs []spec.Places) {
	if at, _, _, found := contradiction(s, saw); found {
		return []spec.Places{place(at)}
	}
	for _, c := range saw {
		for p, v := range s.within(c.Places) {
			if v != c.held {
				needs = append(needs, p)
			}
		}
	}
	return needs
}
