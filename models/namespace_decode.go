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
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/opname"
	"pinyon/internal/reading"
	"pinyon/models/internal/decode"
)

// wholeListing is the offset of a readdir that returns the whole directory.
const wholeListing = -1

// dirIn is the input of an operation.
type dirIn struct {
	f              string     // the model's name for the operation
	recordedName   string     // the recorded name, such as "mkdir" for create
	alias          string     // that name in lower case and without punctuation
	dirName                   // the key, and the name or path that it is about
	to             dirName    // the target of a rename; otherwise the same name
	source, target splitPath  // those two names as paths
	at, toAt       path       // the positions of those paths
	requires       []sighting // what it finds if it is an update, and succeeds
	// inode is the inode number that the input of a create gives, or nameExists.
	inode  history.Value
	offset int64 // of the page that a readdir asks for, or wholeListing

	origin      nameOrigin    // of the name that it creates: a new file, or a hard link
	placeholder history.Value // stands for the inode that it renames, if that is not known
}

// dirOut is the output of an operation.
type dirOut struct {
	errno         string        // "EEXIST", "ENOENT", "ENOTEMPTY", or "" for success
	inode         history.Value // that a create or a lookup returned
	entries       []dirEntry    // of a listing, sorted, without "." and ".."
	hasDotEntries bool          // the listing had "." or ".."
	unsorted      bool          // the listing was in another order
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

// isInode reports whether v is an inode number, which is a positive integer.
func isInode(v history.Value) bool {
	return decode.IsInt(v) && decode.CompareNumbers(v, history.Int(0)) > 0
}

var emptyName = history.String("")

// The shapes of the inputs.
var (
	nameShape = decode.Custom("a name", func(r decode.Recorded) (history.Value, bool) {
		if r.Out.Kind() == history.KindString { // Str would copy every name of every listing
			return r.Out, r.Out != emptyName
		}
		text, isText := r.Out.Str()
		return r.Out, isText && text != "" || decode.IsInt(r.Out)
	})
	inodeShape = decode.Number.Where("an inode number", isInode)
	entryShape = decode.Arguments(
		decode.Required("name", nameShape, "path"), decode.Optional("inode", inodeShape, "ino"),
		decode.Ignored("type", "mode"),
	).Called("a name or path, or {name, inode}")
	// A name alone is its own normal form, which saves making a record of it.
	nameOrEntryShape = decode.OneOf(nameShape, entryShape).Called(entryShape.Form())
	renameShape      = decode.Arguments(
		decode.Required("from", nameShape, "old", "oldpath", "src", "source"),
		decode.Required("to", nameShape, "new", "newpath", "dst", "dest", "target"),
		decode.Optional("dir", decode.NotNull),
	).Called(`{from, to}, with "dir" for the key of another directory`)
	// A number alone is an offset. Its normal form is one of listingShape.
	pageShape = decode.Arguments(decode.Optional("offset", decode.Integer.Where("", func(n history.Value) bool {
		_, ok := decode.Position.Read(n)
		return ok
	})))
	listingShape = decode.Arguments(decode.Optional("path", nameShape, "name"), decode.Optional("offset", decode.Position))
)

// entryOf takes apart the normal form of nameShape or entryShape.
func entryOf(normal history.Value) dirEntry {
	if normal.Kind() != history.KindObject {
		return dirEntry{name: decode.BareName(normal), inode: nameExists}
	}
	fields := entryShape.Fields(normal)
	return dirEntry{name: decode.BareName(fields[0]), inode: cmp.Or(fields[1], nameExists)}
}

// nameInput returns the input decoder of the operation f, which takes one name.
func nameInput(f string) func(history.Value) (*dirIn, string) {
	return decode.From(func(normal history.Value) *dirIn {
		e := entryOf(normal)
		return &dirIn{f: f, dirName: dirName{name: e.name}, to: dirName{name: e.name}, inode: e.inode}
	})
}

// renameInput takes apart the normal form of renameShape. to.dir stays "" if the target is on the same key.
func renameInput(normal history.Value) *dirIn {
	fields := renameShape.Fields(normal)
	return &dirIn{
		f:       "rename",
		dirName: dirName{name: decode.BareName(fields[0])},
		to:      dirName{dir: fields[2].Label(), name: decode.BareName(fields[1])},
	}
}

// readdirInput takes apart the normal form of listingShape. Without an offset, the listing is whole.
func readdirInput(normal history.Value) *dirIn {
	fields := listingShape.Fields(normal)
	in := &dirIn{f: "readdir", dirName: dirName{name: decode.BareName(fields[0])}, offset: wholeListing}
	if fields[1] != history.Absent {
		in.offset = decode.Int64(fields[1])
	}
	return in
}

// errnoMessages are the errors that show whether a name exists, with the messages that strerror has for them.
var errnoMessages = [][2]string{
	{"ENOENT", "no such file or directory"}, {"EEXIST", "file exists"}, {"ENOTEMPTY", "directory not empty"},
}

// errnoOf returns the one of those errors that an output states, or "". Shells and languages surround its name or its
// message with more, as in "stat: cannot stat 'a': No such file or directory".
func errnoOf(r decode.Recorded) string {
	if text, isText := r.Out.Str(); isText && r.Out != r.In {
		for part := range strings.FieldsFuncSeq(text, func(c rune) bool { return strings.ContainsRune(":,()[]", c) }) {
			for _, known := range errnoMessages {
				if part := strings.TrimSpace(part); part == known[0] || strings.EqualFold(part, known[1]) {
					return known[0]
				}
			}
		}
	}
	return ""
}

// errnoShape returns the shape of the given errors. Its normal form is the name of the error. declined is the error
// that a plain "no" or a refusal stands for.
func errnoShape(declined string, errors ...string) decode.Shape {
	return decode.Custom(`"`+strings.Join(errors, `" or "`)+`"`, func(r decode.Recorded) (history.Value, bool) {
		errno := errnoOf(r)
		switch word := history.WordOf(r.Out); {
		// A number is an inode, or the 0 with which a system call succeeds.
		case errno != "" || r.Out == r.In && declined != "" || decode.IsZeroOrOne(r.Out):
		case word == history.WordNotFound:
			errno = "ENOENT"
		case word == history.WordNo, word == history.WordRefusal && declined == "EEXIST":
			errno = cmp.Or(declined, "ENOENT")
		}
		return history.String(errno), slices.Contains(errors, errno)
	})
}

// errnoAdvice ends the form of an output. An error that shows whether a name exists must not be recorded as fail, since
// that drops what the call observed.
const errnoAdvice = ` (write any way of saying that a name is missing as "ENOENT", and that it is taken as "EEXIST"; ` +
	`record other errors, which say neither, as fail, or as info if the call may have had an effect)`

// resultShape returns the shape of an output that is one of several.
func resultShape(doc string, choices ...decode.Shape) decode.Shape {
	return decode.OneOf(choices...).Called(doc + errnoAdvice)
}

// succeededShape is the output of a system call that says only that it succeeded.
var succeededShape = decode.Custom("nothing", func(r decode.Recorded) (history.Value, bool) {
	return history.Null, r.Succeeded()
})

// lookupShape is the output of a lookup that says no more than whether the name exists.
var lookupShape = decode.Custom("", func(r decode.Recorded) (history.Value, bool) {
	word := history.WordOf(r.Out)
	if r.Out == history.Null || word == history.WordNull && r.Out != r.In {
		return history.String("ENOENT"), true
	}
	return nameExists, word.Result() == history.ResultSucceeded && r.Out != r.In
})

// nameOutput takes apart the normal form of a resultShape: an error, an inode, nameExists, or null.
func nameOutput(normal history.Value) dirOut {
	if errno, isError := normal.Str(); isError {
		return dirOut{errno: errno}
	}
	if normal == history.Null {
		return dirOut{}
	}
	return dirOut{inode: normal}
}

// inodesByName is a listing in the form of an object.
var inodesByName = decode.Custom("", func(r decode.Recorded) (history.Value, bool) {
	members, isObject := r.Out.Members()
	if !isObject {
		return history.Absent, false
	}
	pairs := algo.Map(members, func(m history.Member) history.Value { return history.Array(m.Key, m.Value) })
	return entriesShape.Read(history.Array(pairs...))
})

// entriesShape is a listing. Its elements are not taken apart if all are plain names, as in most long listings.
var entriesShape = decode.OneOf(
	decode.SetOf(nameShape),
	decode.SetOf(entryShape),
)

// readdirOutput takes apart the normal form of a listing, or of an error.
func readdirOutput(r decode.Recorded) (out dirOut, known bool, want string) {
	if errno, isError := r.Out.Str(); isError {
		return dirOut{errno: errno}, true, ""
	}
	elems, _ := r.Out.Elems()
	out.entries = make([]dirEntry, 0, len(elems))
	for _, v := range elems {
		e := entryOf(v)
		if e.name == "." || e.name == ".." {
			out.hasDotEntries = true
		} else {
			out.entries = append(out.entries, e)
		}
	}
	byName := func(a, b dirEntry) int { return strings.Compare(a.name, b.name) }
	out.unsorted = !slices.IsSortedFunc(out.entries, byName)
	if out.unsorted {
		algo.SortStableFunc(out.entries, byName)
	}
	for i := 1; i < len(out.entries); i++ {
		if out.entries[i].name == out.entries[i-1].name {
			out.listedTwice = out.entries[i].name
		}
	}
	return out, true, ""
}

func namespaceEntry() Entry {
	e := namespaceWith("namespace", slashUnstated)
	e.options = []option{
		wordOption("paths", func(name string) Entry { return namespaceWith(name, slashSeparates) }),
		wordOption("flat", func(name string) Entry { return namespaceWith(name, slashIsPlain) }),
	}
	return e
}

// namespaceWith returns the entry of the model or of a variant. joinsKeys says that a rename makes one object of two
// keys, so neither can be checked alone.
func namespaceWith(name string, slashes slashMeaning) Entry {
	e := entryWithContext(Entry{
		Name: name,
		Doc: "The directories of a file system; the key is a directory. A rename changes two directories in one " +
			"step. A name with slashes is a path with namespace:paths, and a plain name with namespace:flat.",
		Initial: "By default, the first contents of the directories are unknown. " +
			"If they start empty, use --init null.",
		Keyed: true, joinsKeys: true,
	}, []decode.Operation[*dirIn, dirOut]{{
		OpDoc: OpDoc{F: "create", Aliases: []string{"mkdir", "mknod", "symlink", "link"}},
		Takes: nameOrEntryShape,
		Returns: resultShape(`the inode, nothing, "EEXIST", or "ENOENT" if its directory is missing`,
			decode.Integer.Where("", isInode), errnoShape("EEXIST", "EEXIST", "ENOENT"), succeededShape, inodeShape),
		Input: nameInput("create"), Output: decode.To(nameOutput),
	}, {
		OpDoc: OpDoc{F: "lookup", Aliases: []string{"stat", "lstat"}},
		Takes: nameOrEntryShape.Called("a name or path").Noting("an inode beside it is not used"),
		Returns: resultShape(`the inode, true or "OK"; null, false or "ENOENT" if absent`,
			inodeShape, errnoShape("", "ENOENT"), lookupShape),
		Input: nameInput("lookup"), Output: decode.To(nameOutput), NilRead: true,
	}, {
		OpDoc: OpDoc{F: "unlink", Aliases: []string{"rmdir", "remove", "delete"}},
		Takes: nameOrEntryShape.Called("a name or path").Noting("an inode beside it is not used"),
		Returns: resultShape(`nothing or true; "ENOENT" or false if there was none; "ENOTEMPTY"`,
			errnoShape("ENOENT", "ENOENT", "ENOTEMPTY", "EEXIST"), succeededShape),
		Input: nameInput("unlink"), Output: decode.To(nameOutput),
	}, {
		OpDoc: OpDoc{F: "rename", Aliases: []string{"move"}},
		Takes: renameShape,
		Returns: resultShape(`nothing, "ENOENT", "ENOTEMPTY" or "EEXIST"`,
			errnoShape("ENOENT", "ENOENT", "ENOTEMPTY", "EEXIST"), succeededShape),
		Input: decode.From(renameInput), Output: decode.To(nameOutput),
	}, {
		OpDoc: OpDoc{F: "readdir", Aliases: []string{"list"}},
		Takes: decode.OneOf(pageShape, listingShape).
			Called("a directory's path, the offset of a page, or {path, offset}; nothing for all of the key"),
		Returns: resultShape(`an array of names or of [name, inode], an object of inodes by name, or "ENOENT"`,
			entriesShape, inodesByName, errnoShape("ENOENT", "ENOENT")),
		Input: decode.From(readdirInput), Output: readdirOutput, NilRead: true,
	}}, slashes.bindNamespace)
	for k := range e.Ops { // the advice is for error messages; help has it once, among the rules
		e.Ops[k].Out = strings.TrimSuffix(e.Ops[k].Out, errnoAdvice)
	}
	return e
}

// bindNamespace completes the inputs and outputs of a history, and returns the model for it.
func (slashes slashMeaning) bindNamespace(
	s decodedHistory[*dirIn, dirOut],
) (m spec.Model[directories, *dirIn, dirOut], err error) {
	hasInodes := false // some operation has an inode number
	for i := range s.Ops {
		op := &s.Ops[i]
		in := op.In
		in.recordedName = op.F
		in.alias = opname.Squeeze(op.F)
		in.dir = op.Key
		in.to.dir = cmp.Or(in.to.dir, op.Key)
		if op.Out.unsorted && in.offset != wholeListing && s.History.Out(i).Kind() == history.KindArray {
			return m, s.History.Errorf(i, "%s of model namespace: want a page sorted by name (a whole listing, which has "+
				"no offset, may be in any order) as output, got %s", op.F, decode.Brief(s.History.Out(i)))
		}
		// created is the inode in the output, or else the one in the input.
		hasInodes = hasInodes || isInode(in.created(&op.Out)) ||
			slices.ContainsFunc(op.Out.entries, func(e dirEntry) bool { return isInode(e.inode) })
		switch in.alias {
		case "link":
			in.origin = originLink
		case "mkdir":
			in.origin = originDirectory
		default:
			in.origin = originNew
		}
	}
	markFiles(s)
	hasPaths, nested, err := splitPaths(s, slashes)
	if err != nil {
		return m, err
	}
	n := &namespace{hasInodes: hasInodes, joinedKey: joinDirectories(s, nested)}
	n.numberNames(s.Ops)
	for i := range s.Ops {
		op := &s.Ops[i]
		in := op.In
		op.Key = cmp.Or(n.joinedKey[in.dir], in.dir)
		in.at = n.pathOf(in.source)
		in.toAt = in.at
		if in.f == "rename" {
			in.toAt = n.pathOf(in.target)
		}
		in.placeholder = nameExists
		if hasInodes { // without any, placeholders would only make equal states differ
			in.placeholder = history.Int(int64(-1 - i)) // unique, and no real inode is negative
		}
		if hasPaths {
			n.paths = append(n.paths, in.at, in.toAt)
		}
	}
	algo.SortFunc(n.paths, slices.Compare)
	n.paths = slices.CompactFunc(n.paths, slices.Equal)
	noticed := false
	for i := range s.Ops {
		op := &s.Ops[i]
		op.In.requires = n.requirements(op.In)
		if op.Outcome == history.OK && !op.NoOut {
			op.Out.saw = n.resultSightings(op.In, &op.Out)
		}
		if op.Out.errno == "ENOENT" && op.Out.saw == nil && op.In.f != "rename" && !noticed {
			noticed = true
			s.Notice("%s says that the directory of its key was missing, which is not checked", s.History.Where(i))
		}
	}
	// The directories start empty if the user gave an initial value. Otherwise their content is unknown.
	if s.startsEmpty() {
		return n.model(emptyStart(s.Ops, hasPaths)), nil
	}
	return n.model(directories{names: oldEntries}), nil
}

// markFiles gives originFile to the names that create and mknod make, if the history has operations of its own for
// directories. Otherwise create may make both, as in ZooKeeper. If the only such operation is rmdir, that is a guess.
func markFiles(s decodedHistory[*dirIn, dirOut]) {
	first := func(alias string) int {
		return slices.IndexFunc(s.Ops, func(op history.Op[*dirIn, dirOut]) bool { return op.In.alias == alias })
	}
	hasMkdir := first("mkdir") >= 0
	if !hasMkdir && first("rmdir") < 0 {
		return
	}
	for i := range s.Ops {
		if in := s.Ops[i].In; in.alias == "create" || in.alias == "mknod" {
			in.origin = originFile
		}
	}
	if i := first("create"); i >= 0 && !hasMkdir {
		f := s.Ops[i].F
		s.Excuse.Alternatives = []reading.Alternative{{
			Question: "whether " + f + " may make a directory, as at " + s.History.Where(i),
			Chosen:   reading.Choice{Flag: reading.Map, Value: reading.Renaming(f, "mknod"), Text: "it makes only files"},
			Other:    reading.Choice{Flag: reading.Map, Value: reading.Renaming(f, "mkdir"), Text: "it makes directories"},
		}}
	}
}

// numberNames gives a position to each name that the operations mention, in the order of directories and then of names.
func (n *namespace) numberNames(ops []history.Op[*dirIn, dirOut]) {
	n.tables = map[string]nameTable{}
	namesIn := func(dir string) map[string]int64 {
		table, exists := n.tables[dir]
		if !exists {
			table.positions = map[string]int64{}
			n.tables[dir] = table
		}
		return table.positions
	}
	for i := range ops {
		in := ops[i].In
		for _, p := range []splitPath{in.source, in.target} {
			for k, name := range p.names {
				namesIn(p.nameAt(k).dir)[name] = 0
			}
		}
		listed := namesIn(in.source.contents())
		for _, entry := range ops[i].Out.entries {
			listed[entry.name] = 0
		}
	}
	for _, dir := range algo.SortedKeys(n.tables) {
		table := n.tables[dir]
		table.all.From = int64(len(n.names))
		for _, name := range algo.SortedKeys(table.positions) {
			table.positions[name] = int64(len(n.names))
			n.names = append(n.names, dirName{dir: dir, name: name})
		}
		table.all.To = int64(len(n.names))
		n.tables[dir] = table
	}
}

// joinDirectories finds the sets of directories that renames connect. A rename changes two directories in one step, so
// each set must be checked as one object. It returns the key of that object, such as "a+b", by directory. A nested key
// belongs to the object of the key in which it lies.
func joinDirectories(s decodedHistory[*dirIn, dirOut], nested map[string]splitPath) map[string]string {
	const maxNotices, maxNamesInKey = 3, 3
	neighbors := map[string][]string{}
	isKey := map[string]bool{}
	for inner, at := range nested {
		neighbors[inner] = append(neighbors[inner], at.root)
		neighbors[at.root] = append(neighbors[at.root], inner)
		isKey[inner] = true
	}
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
