package main

const detectGo = "engine/history/importers/detect.go"

// stream is a rule of the model s2.
var stream = killedBy("models", "TestS2EqualsTwin").in("models/s2.go")

// reading is a rule of how files are opened and told.
var reading = testsOf("engine/history/importers")

// The rules of telling formats and reading files, and of the model
// of the one format that has its own.
var _ = add([]mutation{
	stream("An append needs the tail that it names.", `case in.Match >= 0 && in.Match != s.Tail,`, `case false,`),
	stream("An append needs the token that it names.", `in.Fence != history.Absent && in.Fence != s.Token,`, `false,`),
	stream("An append returns the tail behind its records.", `out != nil && out.Tail != next.Tail`, `false`),
	stream("An append may set the token.", `cmp.Or(in.Set, next.Token)`, `cmp.Or(next.Token)`),
	stream("A read returns the hash of the stream.", `(!out.HasHash || out.Hash == s.Hash)`, `true`),
	stream("A read and a check return the tail.", `out.Tail == s.Tail &&`, `true &&`),
	stream("The hash of a stream goes on from what was there.", `next.Hash = S2Chain(next.Hash, `, `next.Hash = S2Chain(0, `),
	by("models", "TestStories", "An append adds as many records as it has hashes.", "models/s2.go", `Tail: s.Tail + n,`, `Tail: s.Tail + min(n, 1),`),
	reading("TestTwoFormatsThatFitAreAQuestion", "Two formats that fit are a question.", detectGo, `	case 1:
		return fit[0]`, `	case 1, 2:
		return fit[0]`),
	reading("TestTwoFormatsThatFitAreAQuestion", "An etcd log with a mistake is no log of another store.", detectGo, `case t.fitClients > 0 && t.alike == t.ops:`, `case false:`),
	reading("TestTwoFormatsThatFitAreAQuestion", "An operation that etcd lacks makes a log of another store.", detectGo,
		`if !client || l.f == ":read" || l.f == ":write" || l.f == ":cas" {`, `if client || !client {`),
	reading("TestTwoFormatsThatFitAreAQuestion", "A key-value log has no other fields.", detectGo, `		default:
			strict = false`, `		default:`),
	reading("TestUnpackingHasACeiling", "What a gzip file unpacks to has a ceiling.", "engine/history/importers/unpack.go", `case size > most:`, `case false:`),
	reading("TestTables", "Events with a time are ordered by it.", "engine/history/importers/tableevent.go", `	if r.byTime() && (r.clockError == 0 || !r.rowsInTurn()) {
		order`, `	if false {
		order`),
	reading("TestTablesAreRefusedWithThePlaceAndTheMapping", "Times that were rounded away are refused.", "engine/history/importers/table.go", `case answered < 2 || still < answered:`, `case true:`),
	reading("TestTablesAreRefusedWithThePlaceAndTheMapping", "A mapping to what no row has is refused.", "engine/history/importers/table.go",
		`if len(missing) == len(r.m.columns[name]) && !mayBeNowhere(name) {`, `if false {`),
	reading("TestTablesAreRefusedWithThePlaceAndTheMapping", "A time with a fraction needs a unit.", "engine/history/importers/tabletime.go", `if clock.fraction && !given {`, `if given && !given {`),
	reading("TestTables", "A return at the greatest integer is none.", "engine/history/importers/tabletime.go", `case name == "return" && way == wayNumber && n >= endless:`, `case false:`),
	reading("TestTablesAreRefusedWithThePlaceAndTheMapping", "A text that may be a null, and that nobody wrote, is a question.", "engine/history/importers/tablevalue.go", `if !r.written[text] {`, `if false {`),
	reading("TestReadingEndsWithItsContext", "Reading ends with its context.", "engine/history/importers/source.go", `if s.ctx == nil || i%512 != 0 {`, `if true {`),
	reading("TestLoadRefuses", "An empty line is no empty file.", "engine/history/importers/importers.go", `case src.parts == nil && blank(src.text):`, `case false:`),
	reading("TestMalformedFilesAreRefusedWithLineAndReason", "An index stands once.", buildGo, `grows && ev.index > last, ev.index`, `grows && ev.index >= last, ev.index`),
	reading("TestLoad", "A new name of a process is nobody else's.", buildGo, `for b.names[name] {`, `for false {`),
})
