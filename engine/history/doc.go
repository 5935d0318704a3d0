// Package history holds what concurrent clients saw of a store. A history is a list of operations, notes on what
// happened around them (faults, leader changes) and a header. Every other package of Pinyon works on these types.
// The package also reads and writes Pinyon's native format, JSON Lines with one record on each line. Package
// importers reads other formats.
//
// # Operations
//
// An operation ([Op]) is one call and its result. It has a process, a name (F), a key that names its object, an
// input, an output, a call time (Invoke), a return time, and an [Outcome]:
//
//   - OK: it took effect between its call and its return.
//   - Fail: it certainly had no effect.
//   - Info: it is pending. No answer came, so it may take effect at any later time, or never. It has no return.
//
// A process makes one call at a time, and the order of its operations is session order. One client may be several
// processes, for example before and after a timeout. [SessionsByClient] makes one session of these.
//
// A [Hint] is a named value that the store returned with a result, such as a revision. An oracle (package oracles)
// derives order between operations from hints.
//
// Times are nanoseconds as they were recorded (but see [Rebase] and [AbsorbClockSteps]). Nothing is silently
// sorted, defaulted or dropped. A [Clock] says what the times mean, given the clock error and the rule for ties.
//
// # Three forms of a history
//
//   - [Of] is a list of Op with the user's own input and output types.
//   - [Raw] is a history as a file holds it. Inputs and outputs are Values, and operations are stored as columns.
//   - [View] is what a check sees: read-only columns over the operations that did not fail. An index into these
//     columns is called a position, and the engine identifies an operation by its position. View.Slice makes a
//     View of some operations, such as those of one key. View.Hints has one [Column] for each name of a hint.
//     View.N is the number of operations, and View.Info marks the pending ones. View.Read marks the completed
//     operations that cannot change the state, and View.Idle the pending ones that could only have read; both may
//     be nil.
//
// Of and Raw embed [About], which has everything but the operations: the header, the notes, the names of the
// processes, and for each operation its id (IDs), its place in the file (Origins) and the file's own number for it
// (Indexes). An id stays the same when operations are selected or merged; Raw.ID(i) gives that of operation i.
// NewRaw(n) makes an empty Raw with room for n operations, and Add appends one.
//
// # Values
//
// A [Value] is one recorded value: anything that JSON or EDN (Clojure's notation, which Jepsen writes) can
// express. Values are interned, so == compares them by content. [Absent], the zero Value, means that nothing was
// recorded, which differs from [Null].
//
// Each Value has one canonical JSON text (Value.Text), without spaces and with sorted members. A kind that only EDN
// has is written as an object with a tag: the keyword :r is {"$kw":"r"}, and a map whose keys are not all strings
// is {"$map":[[key,value],...]}. A [Literal] is that text without interning. Value.Label is a shorter text for
// people, and is how a key is stored. Value.Str returns the name in a string, keyword or symbol, Elems the elements
// of an array, and Members the members of an object or map. Elems also gives the two parts of an EDN ratio (1/3) or
// tagged value (#inst "..."). Value.Kind says what a Value holds: KindInt, KindString and so on.
package history

// Start reading at history.go, then value.go, raw.go and view.go. native.go starts the reader of the native format,
// and validate.go checks that operations fit together.
//
// Glossary of names in json.go, canonical.go, native.go, native_line.go, view.go and the files beside them, whose own
// comments are brief:
//
//   - plain: simple enough for a fast parser, which gives up on anything else and leaves it to the general parser.
//     In all parsers, s is the text and at an offset in it. shortInt parses an integer that fits an int64, and
//     canonicalEnd finds the end of a value in canonical text.
//   - code: the number that stands for a repeated name, such as that of a process or a key, in a column.
//   - record: one parsed line of the native format. Its fields are numbered (fProcess, fKey, ...), fieldTypes has
//     the name of each and the type that it holds, and the record's shape says whether it is an operation, an event
//     (only the call or the completion of an operation) or a note. A nativeReader adds records to a Raw.
//   - syntax(at, message): a syntax error at an offset in a line.
//   - pick(column, ops): the entries of a column for the listed operations, or nil for a nil column.
//   - notice: a sentence that tells the user how the history was interpreted.
