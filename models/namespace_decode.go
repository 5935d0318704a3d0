package models

// This file decodes the operations of the model namespace, which checks the directories of a file system, and makes its
// entry. The key of an operation is its directory. The steps are in namespace.go, and the state in namespace_state.go.
//
// Where an inode number is expected, nameExists stands for "some inode" and nameAbsent for "no such name". After
// decoding, bindNamespace numbers all names of the history in sorted order, and works out each operation's sightings:
// what it found at which of those positions.

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/models/internal/decode"
)

// wholeListing is the offset of a readdir that returns the whole directory.
const wholeListing = -1

// dirIn is the input of an operation.
type dirIn struct {
	f            string  // the model's name for the operation
	recordedName string  // the recorded name, such as "mkdir" for create
	dirName              // the directory and the name that it is about
	to           dirName // the target of a rename; otherwise the same name
	at, toAt     int64   // the positions of those two names
	// inode is the inode number that the input of a create gives, or nameExists.
	inode  history.Value
	offset int64 // of the page that a readdir asks for, or wholeListing

	origin      nameOrigin    // of the name that it creates: a new file, or a hard link
	placeholder history.Value // stands for the inode that it renames, if that is not known
}

// dirOut is the output of an operation.
type dirOut struct {
	errno         string        // "EEXIST", "ENOENT", or "" for success
	inode         history.Value // that a create or a lookup returned
	entries       []dirEntry    // of a listing, sorted, without "." and ".."
	hasDotEntries bool          // the listing had "." or ".."
	listedTwice   string        // a name that the listing had twice, or ""
	// what the operation found; see bindNamespace
	saw []sighting
}

// dirEntry is one name in a listing. Its inode is nameExists if the listing does not give it.
type dirEntry struct {
	name  string
	inode history.Value
}

func (e dirEntry) String() string {
	if e.inode == nameExists {
		return e.name
	}
	return e.name + ":" + e.inode.Label()
}

// isName reports whether v can be a name in a directory: a string that is not empty, or an integer.
func isName(v history.Value) bool {
	s, ok := v.Str()
	return ok && s != "" || decode.IsInt(v)
}

// isInode reports whether v is an inode number, which is a positive integer.
func isInode(v history.Value) bool {
	return decode.IsInt(v) && decode.CompareNumbers(v, history.Int(0)) > 0
}

// entryOf decodes a name, with or without its inode.
func entryOf(v history.Value) (dirEntry, bool) {
	args, ok := arguments(v, "name", "inode")
	return dirEntry{
		name:  decode.BareName(args[0]),
		inode: cmp.Or(args[1], nameExists),
	}, ok && isName(args[0]) && (args[1] == history.Absent || isInode(args[1]))
}

// nameInput returns the input decoder of the operation f, which takes one name.
func nameInput(f string) func(history.Value) (*dirIn, string) {
	return func(v history.Value) (*dirIn, string) {
		e, ok := entryOf(v)
		return &dirIn{
			f:       f,
			dirName: dirName{name: e.name},
			to:      dirName{name: e.name},
			inode:   e.inode,
		}, decode.Unless(ok, `a name, or {"name": "a", "inode": 7}`)
	}
}

// renameInput decodes {from, to, dir}. to.dir stays "" if the target is in the same directory.
func renameInput(v history.Value) (*dirIn, string) {
	args, ok := arguments(v, "from", "to", "dir")
	return &dirIn{
			f:       "rename",
			dirName: dirName{name: decode.BareName(args[0])},
			to:      dirName{dir: args[2].Label(), name: decode.BareName(args[1])},
		},
		decode.Unless(ok && isName(args[0]) && isName(args[1]),
			`{"from": "a", "to": "b"}, with "dir" for the key of another directory`)
}

// readdirInput decodes the offset at which a page of a listing begins. Without one, the listing is whole.
func readdirInput(v history.Value) (*dirIn, string) {
	if decode.IsNil(v) {
		return &dirIn{f: "readdir", offset: wholeListing}, ""
	}
	args, ok := arguments(v, "offset")
	offset, isInt := args[0].Int64()
	return &dirIn{f: "readdir", offset: offset},
		decode.Unless(ok && isInt && offset >= 0, "the offset of a page, or nothing")
}

func createOutput(r decode.Recorded) (dirOut, bool, string) {
	if isInode(r.Out) {
		return dirOut{inode: r.Out}, true, ""
	}
	return nameResult(r, "EEXIST", "an inode number, nothing")
}

// removeOutput decodes the output of an unlink or a rename.
func removeOutput(r decode.Recorded) (dirOut, bool, string) {
	return nameResult(r, "ENOENT", "nothing")
}

// nameResult decodes the output of an operation that succeeds or returns the error refused. success describes a
// successful output for the error message.
func nameResult(r decode.Recorded, refused, success string) (dirOut, bool, string) {
	// False and "not found" also mean ENOENT, but 0 does not: it is the success of a system call.
	saysMissing := refused == "ENOENT" && r.SaysAbsent() && !decode.IsZeroOrOne(r.Out)
	if decode.Errno(r.Out) == refused || saysMissing && r.Out != r.In {
		return dirOut{errno: refused}, true, ""
	}
	return dirOut{}, true, decode.Unless(r.Succeeded(), success+` or "`+refused+`"`+errorAdvice)
}

func lookupOutput(r decode.Recorded) (dirOut, bool, string) {
	if r.Out == history.Null || r.SaysAbsent() && !decode.IsInt(decode.Unquoted(r.Out)) {
		return dirOut{errno: "ENOENT", inode: nameAbsent}, true, ""
	}
	return dirOut{inode: r.Out}, true, decode.Unless(isInode(r.Out) || r.Out == nameExists,
		`an inode number, true, false, null or "ENOENT"`+errorAdvice)
}

// readdirOutput decodes a listing, which may be a list of entries or an object of inodes by name.
func readdirOutput(r decode.Recorded) (out dirOut, known bool, want string) {
	elems, isList := r.Out.Elems()
	members, isObject := r.Out.Members()
	for _, m := range members {
		elems = append(elems, history.Array(m.Key, m.Value))
	}
	valid := isList || isObject || r.Out == history.Null
	for _, v := range elems {
		e, ok := entryOf(v)
		valid = valid && ok
		if e.name == "." || e.name == ".." {
			out.hasDotEntries = true
		} else {
			out.entries = append(out.entries, e)
		}
	}
	byName := func(a, b dirEntry) int { return strings.Compare(a.name, b.name) }
	if valid && !decode.IsNil(r.In) && r.Out.Kind() == history.KindArray && !slices.IsSortedFunc(out.entries, byName) {
		return out, false, "a page sorted by name (a whole listing, which has no offset, may be in any order)"
	}
	algo.SortStableFunc(out.entries, byName)
	for i := 1; i < len(out.entries); i++ {
		if out.entries[i].name == out.entries[i-1].name {
			out.listedTwice = out.entries[i].name
		}
	}
	return out, true, decode.Unless(valid, "an array of names or of [name, inode], or an object of inodes by name")
}

// namespaceEntry returns the model's entry. joinsKeys says that a rename makes one object of two keys, so neither
// can be checked alone.
func namespaceEntry() Entry {
	return entryWithContext(Entry{
		Name: "namespace",
		Doc: "The directories of a file system; the key is the directory. A rename changes two of them in one " +
			"step.",
		Initial: "By default, the first contents of the directories are unknown. " +
			"If they start empty, use --init null.",
		Keyed: true, joinsKeys: true,
	}, []decode.Operation[*dirIn, dirOut]{{
		OpDoc: OpDoc{
			F:       "create",
			Aliases: []string{"mkdir", "mknod", "symlink", "link"},
			In:      "a name, or {name, inode}",
			Out:     `the inode, nothing, or "EEXIST"`,
		},
		Input: nameInput("create"), Output: createOutput,
	}, {
		OpDoc: OpDoc{
			F:       "lookup",
			Aliases: []string{"stat"},
			In:      "a name",
			Out:     `the inode or true; null, false or "ENOENT" if absent`,
		},
		Input: nameInput("lookup"), Output: lookupOutput, NilRead: true,
	}, {
		OpDoc: OpDoc{
			F:       "unlink",
			Aliases: []string{"rmdir", "remove", "delete"},
			In:      "a name",
			Out:     `nothing or true; "ENOENT" or false if there was none`,
		},
		Input: nameInput("unlink"), Output: removeOutput,
	}, {
		OpDoc: OpDoc{
			F:       "rename",
			Aliases: []string{"move"},
			In:      "{from, to}, and dir for another directory's key",
			Out:     `nothing, or "ENOENT"`,
		},
		Input: renameInput, Output: removeOutput,
	}, {
		OpDoc: OpDoc{
			F:       "readdir",
			Aliases: []string{"list"},
			In:      "the offset of a page; nothing for the whole listing",
			Out:     "an array of names or of [name, inode]",
		},
		Input: readdirInput, Output: readdirOutput, NilRead: true,
	}}, bindNamespace)
}

// bindNamespace completes the inputs and outputs of a history, and returns the model for it.
func bindNamespace(s decodedHistory[*dirIn, dirOut]) (spec.Model[directories, *dirIn, dirOut], error) {
	names := map[dirName]bool{}
	hasInodes := false // some operation has an inode number
	for i := range s.Ops {
		op := &s.Ops[i]
		in := op.In
		in.recordedName = op.F
		in.dir = op.Key
		in.to.dir = cmp.Or(in.to.dir, op.Key)
		names[in.dirName] = true
		names[in.to] = true
		for _, entry := range op.Out.entries {
			names[dirName{dir: in.dir, name: entry.name}] = true
			hasInodes = hasInodes || isInode(entry.inode)
		}
		// created is the inode in the output, or else the one in the input.
		hasInodes = hasInodes || isInode(in.created(&op.Out))
		if decode.SqueezeName(op.F) != "link" {
			// a new file; the zero value stands for a hard link
			in.origin = originNew
		}
	}
	// n.names are all names, sorted, and n.position finds the index of one.
	n := &namespace{names: slices.Collect(maps.Keys(names)), joinedKey: joinDirectories(s)}
	algo.SortFunc(n.names, compareNames)
	for i := range s.Ops {
		op := &s.Ops[i]
		in := op.In
		out := &op.Out
		op.Key = cmp.Or(n.joinedKey[in.dir], in.dir)
		in.at = n.position(in.dirName)
		in.toAt = n.position(in.to)
		in.placeholder = nameExists
		if hasInodes { // without any, placeholders would only make equal states differ
			in.placeholder = history.Int(int64(-1 - i)) // unique, and no real inode is negative
		}
		found := func(held history.Value) []sighting { return []sighting{{Places: singlePlace(in.at), held: held}} }
		switch {
		case in.f == "readdir":
			// its entries exist, and the names between them do not
			out.saw = n.pageSightings(in, out)
		case in.f == "lookup":
			out.saw = found(out.inode)
		case out.errno == "":
			out.saw = in.sightings(nil) // what any successful operation of its kind finds
		case out.errno == "EEXIST":
			out.saw = found(nameExists)
		case in.to.dir == in.dir: // otherwise ENOENT may mean that the target directory was missing
			out.saw = found(nameAbsent)
		}
	}
	// The directories start empty if the user gave an initial value. Otherwise their content is unknown.
	return n.model(s.startsEmpty()), nil
}

// joinDirectories finds the sets of directories that renames connect. A rename changes two directories in one step, so
// each set must be checked as one object. It returns the key of that object, such as "a+b", by directory.
func joinDirectories(s decodedHistory[*dirIn, dirOut]) map[string]string {
	const maxNotices, maxNamesInKey = 3, 3
	neighbors := map[string][]string{}
	isKey := map[string]bool{}
	for i := range s.Ops {
		op := &s.Ops[i]
		from := op.In.dir
		to := op.In.to.dir
		isKey[from] = true
		if from != to && op.Outcome != history.Fail && op.Out.errno == "" {
			neighbors[from] = append(neighbors[from], to)
			neighbors[to] = append(neighbors[to], from)
		}
	}
	joined := map[string]string{}
	seen := map[string]bool{}
	for _, first := range algo.SortedKeys(neighbors) {
		if !isKey[first] && len(s.Notices) < maxNotices {
			s.Notice(`a rename moves a name to %s, but no operation has that key; "dir" must be written like the key`,
				first)
		}
		var group []string
		for todo := []string{first}; len(todo) > 0; todo = todo[1:] {
			if dir := todo[0]; !seen[dir] {
				seen[dir] = true
				group = append(group, dir)
				todo = append(todo, neighbors[dir]...)
			}
		}
		algo.SortFunc(group, strings.Compare)
		key := strings.Join(group, "+")
		if len(group) > maxNamesInKey {
			key = fmt.Sprintf("%s+%s+%d more", group[0], group[1], len(group)-2)
		}
		for _, dir := range group {
			joined[dir] = key
		}
	}
	return joined
}
