package models

// This file turns the recorded names of the model namespace into paths. A name with slashes, such as "logs/today/a",
// leads from the directory of the operation's key through the directories logs and today.
//
// Keys may be paths too. Operations on the key /data/logs normally concern an object of their own. But if an operation
// on the key /data renames logs, or reaches into it by a path, the two keys are about the same names. The key
// /data/logs is then "nested" in /data, and its names are read as if they began with "logs/".

import (
	"cmp"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/opname"
	"pinyon/models/internal/decode"
)

// splitPath is a path as text: the key of the directory in which it begins, and the names that lead on from there.
type splitPath struct {
	root  string
	names []string
}

// subdirectory stands for the directory of every name but the first of a path. A subdirectory may be renamed, so its
// names have the same positions in all of them. No key has this text.
const subdirectory = "\xff"

// nameAt returns the name with index k, as the table of all names has it.
func (p splitPath) nameAt(k int) dirName {
	if k == 0 {
		return dirName{dir: p.root, name: p.names[0]}
	}
	return dirName{dir: subdirectory, name: p.names[k]}
}

// contents returns what stands for the directory of the entries of p in the table of all names.
func (p splitPath) contents() string {
	if len(p.names) == 0 {
		return p.root
	}
	return subdirectory
}

// path is a splitPath with each name replaced by its position. The empty path is the directory of a key.
type path []int64

func (p path) parent() path { return p[:len(p)-1] }

func (p path) last() int64 { return p[len(p)-1] }

func (p path) child(at int64) path { return append(slices.Clip(p), at) }

// contains reports whether other is p, or lies below it.
func (p path) contains(other path) bool {
	return len(p) <= len(other) && slices.Equal(p, other[:len(p)])
}

// pathNames returns the names between the slashes of text, without "." and empty ones.
func pathNames(text string) []string {
	return slices.DeleteFunc(strings.Split(text, "/"), func(name string) bool { return name == "" || name == "." })
}

// keyText returns a key without the quotes that it may have.
func keyText(key string) string { return decode.BareName(history.ParseLabel(key)) }

// below returns the rest of the path text if that is the directory dir or lies below it. Every path lies below "".
func below(text, dir string) (rest string, ok bool) {
	if dir == "" {
		return text, true
	}
	rest, ok = strings.CutPrefix(text, strings.TrimSuffix(dir, "/"))
	return rest, ok && (rest == "" || rest[0] == '/') && (dir != "/" || strings.HasPrefix(text, "/"))
}

// pathStyle says whether a path on some key begins with a slash. One that begins with the key counts as relative.
type pathStyle struct {
	key        string
	isAbsolute bool
}

// pathSplitter splits the names of one history.
type pathSplitter struct {
	decodedHistory[*dirIn, dirOut]
	// slashIsPlain says that a slash is a character like any other, as in the keys of an object store.
	slashIsPlain bool
	// firstOfStyle has the first operation with each style of path, counted from 1.
	firstOfStyle map[pathStyle]int
	// hasPaths says that the history shows the contents of some directory that is not a key.
	hasPaths bool
}

// splitPaths sets the source and the target of every input. It returns whether the history has paths, and the path of
// each nested key.
func splitPaths(
	s decodedHistory[*dirIn, dirOut], slashes slashMeaning,
) (hasPaths bool, nested map[string]splitPath, err error) {
	if slashes == slashUnstated {
		if slashes, err = meaningOfSlashes(s); err != nil {
			return false, nil, err
		}
	}
	p := pathSplitter{decodedHistory: s, slashIsPlain: slashes == slashIsPlain, firstOfStyle: map[pathStyle]int{}}
	for i := range s.Ops {
		in := s.Ops[i].In
		in.source, err = p.split(i, in.dirName)
		in.target = in.source
		if err == nil && in.f == "rename" {
			in.target, err = p.split(i, in.to)
		}
		if err != nil {
			return false, nil, err
		}
	}
	if !p.slashIsPlain {
		nested = p.nestKeys()
	}
	if p.hasPaths {
		err = p.refuseSymbolicLinks()
	}
	return p.hasPaths, nested, err
}

// split splits a name that operation i has.
func (p *pathSplitter) split(i int, name dirName) (splitPath, error) {
	op := &p.Ops[i]
	isListing := op.In.f == "readdir"
	for _, entry := range op.Out.entries {
		if !p.slashIsPlain && strings.Contains(entry.name, "/") {
			return splitPath{}, p.History.Errorf(i, "%s lists %s, but names are read as paths; record each entry as "+
				"a name within its directory", op.F, plainWord(entry.name))
		}
	}
	switch {
	case isListing && name.name == "":
		return splitPath{root: name.dir}, nil
	case isListing && p.slashIsPlain:
		return splitPath{}, p.History.Errorf(i, "%s names a directory, but names are read as flat ones; for a file "+
			"system, record each entry of a listing as a name within its directory", op.F)
	case p.slashIsPlain:
		return splitPath{root: name.dir, names: []string{name.name}}, nil
	}
	text := name.name
	isAbsolute := text[0] == '/'
	if isAbsolute && strings.HasPrefix(keyText(name.dir), "/") {
		if rest, ok := below(text, keyText(name.dir)); ok {
			text = rest
			isAbsolute = false
		}
	}
	names := pathNames(text)
	changes := op.In.f != "lookup" && !isListing && op.Outcome != history.Fail && op.Out.errno == ""
	switch {
	case slices.Contains(names, "..") && (len(names) > 1 || isListing):
		return splitPath{}, p.History.Errorf(i, `the path %s has "..", whose meaning depends on symbolic links; `+
			"record the path that it leads to", plainWord(name.name))
	case len(names) == 0 && changes:
		return splitPath{}, p.History.Errorf(i, "%s changes %s, the directory in which all paths begin; record paths "+
			"that begin in a directory above it", op.F, plainWord(name.name))
	}
	p.hasPaths = p.hasPaths || len(names) > 1 || isListing && len(names) > 0
	if style := (pathStyle{key: name.dir, isAbsolute: isAbsolute}); len(names) > 0 && p.firstOfStyle[style] == 0 {
		p.firstOfStyle[style] = i + 1
		if other := p.firstOfStyle[pathStyle{key: name.dir, isAbsolute: !isAbsolute}]; other > 0 {
			return splitPath{}, p.History.Errorf(i, "this path and that of %s may name the same file, since only one is "+
				"absolute; record all paths as absolute ones, without a key", decode.Where(p.History, other-1))
		}
	}
	return splitPath{root: name.dir, names: names}, nil
}

// nestKeys finds the nested keys, and makes their paths begin in the outermost key that they are nested in. It returns
// the path from that key to each.
func (p *pathSplitter) nestKeys() map[string]splitPath {
	isKey := map[string]bool{}
	reached := map[dirName]bool{} // by key and path, the directories that its operations look into
	renamed := map[dirName]bool{} // likewise, the sources and targets of renames
	for i := range p.Ops {
		in := p.Ops[i].In
		for _, end := range []splitPath{in.source, in.target} {
			isKey[end.root] = true
			if in.f == "rename" {
				renamed[dirName{dir: end.root, name: strings.Join(end.names, "/")}] = true
			}
			for n := 1; n < len(end.names) || n == len(end.names) && in.f == "readdir"; n++ {
				reached[dirName{dir: end.root, name: strings.Join(end.names[:n], "/")}] = true
			}
		}
	}
	byText := map[string]string{}
	for _, key := range algo.SortedKeys(isKey) {
		byText[keyText(key)] = key
	}
	nested := map[string]splitPath{}
	// Shorter keys come first, so an outer key is settled before those in it.
	for _, text := range algo.SortedKeys(byText) {
		key := byText[text]
		for end := 0; end < len(text); end++ {
			outer, isOuter := byText[text[:end]]
			rest, isBelow := below(text, text[:end])
			if !isOuter || !isBelow {
				continue
			}
			names := pathNames(rest)
			shared := reached[dirName{dir: outer, name: strings.Join(names, "/")}]
			for n := range names {
				shared = shared || renamed[dirName{dir: outer, name: strings.Join(names[:n+1], "/")}]
			}
			if shared {
				nested[key] = splitPath{root: outer, names: names}.within(nested)
				break
			}
		}
	}
	for i := 0; len(nested) > 0 && i < len(p.Ops); i++ {
		in := p.Ops[i].In
		in.source = in.source.within(nested)
		in.target = in.target.within(nested)
		p.hasPaths = true
	}
	return nested
}

// within returns p as a path from the outermost key. nested has the path of each nested key.
func (p splitPath) within(nested map[string]splitPath) splitPath {
	if outer, ok := nested[p.root]; ok {
		return splitPath{root: outer.root, names: slices.Concat(outer.names, p.names)}
	}
	return p
}

// refuseSymbolicLinks fails if a path leads through a name that a symbolic link may have. The history does not say
// where a link points, so two different paths might then name one file.
func (p *pathSplitter) refuseSymbolicLinks() error {
	madeBy := map[string]int{} // by the last name of a path, an operation that made a link which may have that name
	var todo []string
	renamedTo := map[string][]string{}
	for i := range p.Ops {
		op := &p.Ops[i]
		if op.Outcome == history.Fail || op.Out.errno != "" || nameReadOnly(op.In, nil) {
			continue
		}
		name := op.In.source.names[len(op.In.source.names)-1]
		if op.In.f == "rename" {
			renamedTo[name] = append(renamedTo[name], op.In.target.names[len(op.In.target.names)-1])
		} else if op.In.alias == "symlink" {
			madeBy[name] = i
			todo = append(todo, name)
		}
	}
	for ; len(todo) > 0; todo = todo[1:] {
		for _, name := range renamedTo[todo[0]] {
			if _, seen := madeBy[name]; !seen {
				madeBy[name] = madeBy[todo[0]]
				todo = append(todo, name)
			}
		}
	}
	for i := 0; len(madeBy) > 0 && i < len(p.Ops); i++ {
		in := p.Ops[i].In
		for _, names := range [][]string{in.source.names, in.target.names} {
			for k, name := range names {
				if link, isLink := madeBy[name]; isLink && (k < len(names)-1 || in.f == "readdir") {
					return p.History.Errorf(i, "the path leads through %s, which may be the symbolic link that %s made; "+
						"record the path that it leads to", plainWord(name), decode.Where(p.History, link))
				}
			}
		}
	}
	return nil
}

// pathOf returns the positions of the names of p.
func (n *namespace) pathOf(p splitPath) path {
	positions := make(path, len(p.names))
	for k := range positions {
		name := p.nameAt(k)
		positions[k] = n.tables[name.dir].positions[name.name]
	}
	return positions
}

// placesOf returns the places of the names at some positions of the directory dir, and of all below them. A place is an
// index in n.paths, where what lies below a directory follows it. So an operation on a directory shares a place with
// every operation below it, and two operations on different names of one directory share none.
func (n *namespace) placesOf(dir path, positions spec.Places) spec.Places {
	if n.paths == nil {
		return positions
	}
	from, _ := slices.BinarySearchFunc(n.paths, dir.child(positions.From), slices.Compare)
	to, _ := slices.BinarySearchFunc(n.paths, dir.child(positions.To), slices.Compare)
	return spec.Places{From: int64(from), To: int64(to)}
}

// subtree returns the places of p and of all below it. The empty path has none.
func (n *namespace) subtree(p path) spec.Places {
	if len(p) == 0 {
		return spec.Places{}
	}
	return n.placesOf(p.parent(), singlePlace(p.last()))
}

// ownPlace is subtree without what lies below p.
func (n *namespace) ownPlace(p path) spec.Places {
	all := n.subtree(p)
	return spec.Places{From: all.From, To: min(all.To, all.From+1)}
}

// emptyStart returns the state in which the directories are empty. The directories that paths lead through, but that
// no operation makes, are left open: a test's paths often begin with some that were there before, such as /tmp.
func emptyStart(ops []history.Op[*dirIn, dirOut], hasPaths bool) directories {
	s := directories{names: noEntries}
	if !hasPaths {
		return s
	}
	var made []path
	for i := range ops {
		if op := &ops[i]; op.In.f != "unlink" && op.Outcome != history.Fail && !nameReadOnly(op.In, &op.Out) {
			made = append(made, op.In.toAt)
		}
	}
	algo.SortFunc(made, slices.Compare)
	for i := range ops {
		in := ops[i].In
		for _, p := range []path{in.at, in.toAt} {
			for n := 1; n < len(p) || n == len(p) && in.f == "readdir"; n++ {
				if _, isMade := slices.BinarySearchFunc(made, p[:n], slices.Compare); isMade {
					break
				}
				if s.at(p[:n]) == noName {
					s = s.withName(p[:n], nameState{origin: originDirectory, entries: noEntries})
				}
			}
		}
	}
	return s
}

// pathText writes a path.
func (n *namespace) pathText(p path) string {
	names := algo.Map(p, func(at int64) string { return n.names[at].name })
	return n.nameText(dirName{dir: n.names[p[0]].dir, name: strings.Join(names, "/")})
}

// namespaceKeysWith returns key, and the keys of h that may have to be checked together with it: those that a rename
// may connect with another, and those that lie above or below key.
func namespaceKeysWith(h *history.Raw, key string) map[string]bool {
	wanted := map[string]bool{key: true}
	isKey := map[string]bool{}
	for i := range h.Len() {
		isKey[h.Key(i)] = true
		if f := opname.Squeeze(h.F(i)); f == "rename" || f == "move" {
			normal, _ := renameShape.Read(h.In(i)) // binding reports a malformed input
			wanted[h.Key(i)] = true
			wanted[cmp.Or(renameInput(normal).to.dir, key)] = true
		}
	}
	own := keyText(key)
	for other := range isKey {
		_, isBelow := below(keyText(other), own)
		_, isAbove := below(own, keyText(other))
		// The key "" may belong to another model, so it counts only if it has a rename.
		if key != "" && other != "" && (isBelow || isAbove) {
			wanted[other] = true
		}
	}
	return wanted
}
