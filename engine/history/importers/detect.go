package importers

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/history/importers/internal/ingest"
	"pinyon/engine/history/importers/table"
	"pinyon/internal/phrase"
)

// detect tells the format of a file by its first byte that is not white space,
// and then by the fields or columns that it finds; why says what decided.
func detect(src *ingest.Source) (name, why string, err error) {
	text := strings.TrimLeft(src.Text, " \t\r\n")
	if text == "" {
		return "native", "the file is empty", nil
	}
	if isDbcop(text) {
		return "dbcop", `nested JSON lists of transactions with "events"`, nil
	}
	switch rest := ingest.AfterComments(text); {
	case strings.HasPrefix(rest, "{") && strings.HasPrefix(ingest.AfterSpace(rest, 1), `"pinyon"`):
		return "native", "a header that starts with \"pinyon\"", nil // its own reader says best what is wrong
	case dbcopTextStart().MatchString(phrase.FirstLine(rest)):
		return "dbcop", "a transaction such as [x==1 x:=2]", nil
	case awditStart().MatchString(rest[:min(len(rest), 256)]):
		return "plume", "a line r KEY VALUE or w KEY VALUE", nil
	}
	switch text[0] {
	case '{':
		name, why, err = detectObject(src, text)
	case '[', '(':
		if name, why = detectList(text); name == "elle-json" {
			name, why, err = detectArray(src, ingest.AfterSpace(text, 1), why)
		}
	case ';':
		name, why, err = detectAfterComment(src)
	case '#':
		name, why = detectHash(text)
	case 'r', 'w':
		if startsPlumeStep(text) {
			name, why = "plume", "a line r(...) or w(...)"
		}
	}
	if (name == "knossos" || name == "jepsen-edn") && isJSON(text) {
		return "", "", noFormat(src, "the file is JSON, but not in a known format; "+
			"write one object for each operation, and name its fields with --map (pinyon help formats)")
	}
	if name == "" && err == nil {
		name, why, err = detectTable(src)
	}
	if name == "" && err == nil {
		name, why, err = detectLog(src)
	}
	if name == "" && err == nil {
		err = noFormat(src, "unknown history format; formats tried: "+formatNames()+
			"; to read a CSV table or JSON Lines, name the columns with --map (pinyon help formats)")
	}
	return name, why, err
}

// noFormat returns the error for a file in no known format.
func noFormat(s *ingest.Source, message string) error {
	return &history.Error{Path: s.Path, Line: 1, Msg: message, NoFormat: true}
}

// isJSON reports whether the start of text is JSON with at least one value in it. EDN may start with the same
// brackets, but soon has a keyword or lacks a comma.
func isJSON(text string) bool {
	decoder := json.NewDecoder(strings.NewReader(text))
	values := 0
	for range 64 {
		token, err := decoder.Token()
		if _, isSyntaxError := errors.AsType[*json.SyntaxError](err); isSyntaxError {
			return false
		}
		if _, isBracket := token.(json.Delim); err == nil && !isBracket {
			values++
		}
	}
	return values > 0
}

// isEventOfS2 reports whether a field is the event of a record of S2, which is an object.
func isEventOfS2(e ingest.Entry) bool {
	return e.Key == "event" && e.Value.Kind() != history.KindString
}

// detectObject tells apart what opens with '{': EDN by its colon, JSON by the
// fields of its first object.
func detectObject(src *ingest.Source, text string) (name, why string, err error) {
	if !strings.HasPrefix(ingest.AfterSpace(text, 1), `"`) {
		return only(src, kvMap(text))
	}
	r := src.JSONFrom(len(src.Text) - len(text))
	// The file may turn out to be a table, so accept the values that only tables have.
	r.IsTable = true
	es, err := r.Object()
	r.IsTable = false
	if err != nil {
		return "", "", err
	}
	has := map[string]bool{}
	for _, e := range es {
		has[e.Key] = true
		if e.Key == "event" && (e.Value == history.String("invoke") || e.Value == history.String("complete")) {
			has["note"] = true // one of Pinyon's event lines
		}
	}
	var fit []guess
	for _, g := range [...]struct {
		fits bool
		guess
	}{
		{has["pinyon"] || has["process"] && has["invoke"] || has["note"], guess{"native", "JSON Lines with Pinyon's fields"}},
		{has["kind"] && has["invoke_ns"], guess{"splitbrain", `JSON lines with "kind" and "invoke_ns"`}},
		{has["action"] && slices.ContainsFunc(es, isChaosField), guess{"chaos", `JSON lines with "action"`}},
		{slices.ContainsFunc(es, isEventOfS2) && has["client_id"], guess{"s2", `JSON lines with "event" and "client_id"`}},
		{has["Input"] && table.PorcupineShape(text), guess{"table", porcupineWhy}},
		{(has["ClientId"] || has["ClientID"]) && has["Input"] && !table.PorcupineShape(text), guess{"etcd-report", `JSON objects with "ClientId" and "Input"`}},
		{isJepsenEvent(es), guess{"elle-json", `JSON lines with "type"`}},
	} {
		if g.fits {
			fit = append(fit, g.guess)
		}
	}
	if len(fit) == 0 && chaosAfterState(r) {
		return "chaos", `JSON lines with "action" after a state`, nil
	}
	return only(src, fit)
}

// isJepsenEvent reports whether a JSON object is an event as Jepsen records it. Many other logs have a field "type"
// too, and must not get Jepsen's defaults. So its value must be one of Jepsen's. If the object has fields that Jepsen
// does not define, it must also name its process and its operation in Jepsen's way. And if such a field may be a time,
// the first event must be no completion, or else the rows are probably whole operations with their own times.
func isJepsenEvent(es []ingest.Entry) bool {
	var isTyped, isCompletion, hasProcess, hasOperation, hasOthers, hasOwnTime bool
	for i := range es {
		switch e := &es[i]; e.Key {
		case "type":
			_, isTyped = ingest.Kinds[e.Name()]
			isCompletion = e.Name() == "ok" || e.Name() == "fail"
		case "process":
			hasProcess = true
			hasOperation = hasOperation || e.Name() == "nemesis" // its events need no name
		case "f":
			hasOperation = true
		case "value":
			// Elle leaves out the name of a transaction.
			hasOperation = hasOperation || ingest.MicroOps(e.Val().Literal())
		case "time", "index", "error":
		default:
			hasOthers = true
			hasOwnTime = hasOwnTime || ingest.MayBeATime(e.Val())
		}
	}
	return isTyped && (!hasOthers || hasProcess && hasOperation) && !(isCompletion && hasOwnTime)
}

// detectArray identifies a JSON array by its first object.
func detectArray(src *ingest.Source, first, elleWhy string) (name, why string, err error) {
	isElle := true // also if the first object is malformed, so that a reader says what is wrong
	_ = src.Objects(func(es []ingest.Entry, _ int) error {
		isElle = len(es) == 0 || isJepsenEvent(es)
		return ingest.ErrEnough
	})
	if isElle {
		return "elle-json", elleWhy, nil
	}
	if name, why, err = detectObject(src, first); name == "native" || name == "splitbrain" {
		err = src.ErrorOn(1, "a JSON array, but the format %s has one object per line; convert it with jq -c '.[]'", name)
	}
	return name, why, err
}

const porcupineWhy = `Porcupine's operations, with "Input", "Call", "Output" and "Return"`

// guess is a format that a file may have, and what speaks for it.
type guess struct{ name, why string }

// only returns the one guess there is. Several are an error: a format taken for
// another may give a wrong verdict, and the user knows.
func only(s *ingest.Source, fit []guess) (name, why string, err error) {
	switch len(fit) {
	case 0:
		return "", "", nil
	case 1:
		return fit[0].name, fit[0].why, nil
	}
	both := phrase.Join(fit, ", ", func(g guess) string { return g.name + " (" + g.why + ")" })
	return "", "", s.ErrorOn(1, "ambiguous format: %s; choose one with --format", both)
}

// isChaosField reports whether a field is typical of chaos. Many other logs have a field "action" too.
func isChaosField(e ingest.Entry) bool {
	action := ingest.FName(e.Val())
	return e.Key == "proc" || e.Key == "action" && (action == "invoke" || action == "return")
}

// chaosAfterState reports whether the object behind the first is an event of
// chaos: the first may be a state.
func chaosAfterState(r *ingest.JSONRows) bool {
	es, err := r.Object()
	hasAction := slices.ContainsFunc(es, func(e ingest.Entry) bool { return e.Key == "action" })
	return err == nil && hasAction && slices.ContainsFunc(es, isChaosField)
}

// kvMap says whether the first EDN map is one of Porcupine's key-value logs or
// one of Jepsen's, where :key is an extra field among others. It is the former
// when it has exactly their fields, and may be either when it only has a :key
// that is a string, an operation of theirs, and neither :time nor :index.
func kvMap(text string) []guess {
	jepsen, kv := guess{"jepsen-edn", "a stream of EDN maps"}, guess{"porcupine-kv", "EDN maps with :key and get, put or append"}
	r := ingest.NewEDN(text)
	es, err := r.Entries()
	if err != nil {
		return []guess{jepsen}
	}
	key, f, strict := false, "", true
	for _, e := range es {
		switch e.Key {
		case "key":
			key = e.Value.Kind() == history.KindString
		case "f":
			f = ingest.FName(e.Value)
		case "value":
			strict = strict && (e.Literal == history.NullLiteral || e.Literal.Kind() == history.KindString)
		case "time", "index":
			return []guess{jepsen}
		case "process", "type":
		default:
			strict = false
		}
	}
	switch {
	case !key || f != "get" && f != "put" && f != "append":
		return []guess{jepsen}
	case strict:
		return []guess{kv}
	}
	return []guess{jepsen, kv}
}

// detectList tells apart what opens with '[' or '('.
func detectList(text string) (name, why string) {
	inner := ingest.AfterSpace(text, 1)
	switch {
	case text[0] == '[' && violinLine(text):
		return "violin", "a line [id] call or [id] return"
	case text[0] == '[' && strings.HasPrefix(inner, "{") && strings.HasPrefix(ingest.AfterSpace(inner, 1), `"`):
		return "elle-json", "a JSON array of objects"
	case inner == "" || strings.IndexByte("{[(#;])", inner[0]) >= 0:
		return "knossos", fmt.Sprintf("one EDN list that starts with %q", text[0])
	case tupleOpens(text):
		return "knossos", "EDN tuples [process type f value]"
	}
	return "", ""
}

// tupleOpens reports whether the list that opens here is a process, an event
// type and more.
func tupleOpens(text string) bool {
	r := ingest.NewEDN(text)
	r.At = 1
	if _, err := r.Value(0); err != nil {
		return false
	}
	v, err := r.Value(0)
	name, _ := v.Str()
	_, isKind := ingest.Kinds[name]
	return err == nil && isKind && v.Kind() == history.KindKeyword
}

// violinLine reports whether the first line is [number] call or [number] return.
func violinLine(text string) bool {
	id, rest, _ := strings.Cut(strings.TrimPrefix(phrase.FirstLine(text), "["), "]")
	_, number := signed(strings.TrimSpace(id))
	verb, _, _ := strings.Cut(strings.TrimSpace(rest), " ")
	return text != "" && text[0] == '[' && number && (verb == "call" || verb == "return")
}

// detectAfterComment looks behind the comments that open an EDN file.
func detectAfterComment(src *ingest.Source) (name, why string, err error) {
	r := ingest.NewEDN(src.Text)
	err = r.Skip(0)
	switch rest := src.Text[r.At:]; {
	case err != nil:
		return "jepsen-edn", "an EDN comment", nil
	case rest == "":
		return "jepsen-edn", "nothing but EDN comments", nil
	case strings.HasPrefix(src.Text, ingest.HeaderMark):
		return "jepsen-edn", "Pinyon's own header in a comment", nil
	case rest[0] == '{':
		return only(src, kvMap(rest))
	case rest[0] == '#':
		return "jepsen-edn", "a stream of EDN maps after a comment", nil
	case rest[0] == '[' || rest[0] == '(':
		return "knossos", fmt.Sprintf("EDN that starts with %q after a comment", rest[0]), nil
	}
	return "", "", nil
}

// detectHash tells the comments of the logs of objects from EDN's tags.
func detectHash(text string) (name, why string) {
	for rest := text; strings.HasPrefix(rest, "#"); {
		line, more, _ := strings.Cut(rest, "\n")
		if strings.HasPrefix(strings.TrimSpace(line[1:]), "@object") {
			return "violin", "a comment # @object"
		}
		if rest = ingest.AfterSpace(more, 0); violinLine(rest) {
			return "violin", "a line [id] call or [id] return"
		}
	}
	if object := logHeader(phrase.FirstLine(text)); object != "" {
		return "object-log", "a first line # " + object
	}
	if strings.HasPrefix(text, "#_") || strings.Contains(phrase.FirstLine(text), "{") {
		return "jepsen-edn", "a tagged EDN map"
	}
	return "", ""
}

// detectTable tells the tables whose columns are known.
func detectTable(src *ingest.Source) (name, why string, err error) {
	var fit []guess
	if table.HasColumns(src, "call_ns", "return_ns", "op") {
		fit = append(fit, guess{"turnpike", "the columns call_ns, return_ns and op"})
	}
	if table.HasColumns(src, "ClientID", "Kind", "Action") {
		fit = append(fit, guess{"turnpike-events", "the columns ClientID, Kind and Action"})
	}
	return only(src, fit)
}

// detectLog tells the columns of history.txt from those of a log, and etcd's
// grammar from others. The etcd logs are logs like any other, under rules of
// their own, so every operation must fit their grammar. Where only some do, and
// no other operation than theirs stands there, the file may be an etcd log with
// a mistake in it, and the user must say.
func detectLog(src *ingest.Source) (name, why string, err error) {
	var t logTally
	if err := src.Lines(t.line(src)); err != nil {
		return "", "", err
	}
	etcd := guess{"etcd-log", "operations read, write and cas after " + strings.TrimSpace(etcdPrefix)}
	log := guess{"jepsen-log", "columns process, type, f, value after a logger prefix"}
	switch {
	case t.ops == 0 && t.logged:
		return "jepsen-log", "a Jepsen log without operations", nil
	case t.ops == 0:
		return "", "", nil
	case t.fit == t.ops:
		return etcd.name, etcd.why + " (a log of another store in this grammar needs --format jepsen-log)", nil
	case t.bare == t.ops:
		return "jepsen-txt", "columns process, type, f, value", nil
	case t.fitClients > 0 && t.alike == t.ops:
		etcd.why = fmt.Sprintf("the grammar of %d of %d operations; the first that is not: %v", t.fit, t.ops, t.misfit)
		return only(src, []guess{etcd, log})
	}
	return log.name, log.why, nil
}

// logTally counts the operations of a log.
type logTally struct {
	ops, bare  int   // in all; without a prefix
	fit        int   // in the grammar of the etcd logs
	fitClients int   // of those, the operations of clients
	alike      int   // with their prefix, and of their names or of another process than a client
	misfit     error // why the first of those does not fit
	logged     bool  // some line is Jepsen's
}

func (t *logTally) line(src *ingest.Source) func(string, int32, int) error {
	return func(text string, line int32, _ int) error {
		t.logged = t.logged || strings.Contains(text, "jepsen.")
		l := cutLog(text)
		if !l.isOp() || !l.complete {
			return nil
		}
		t.ops++
		if strings.TrimSpace(l.prefix) == "" {
			t.bare++
		}
		if l.prefix != etcdPrefix || t.alike < t.ops-1 {
			return nil // one that is of another log decides
		}
		if strings.Contains(l.rest, ingest.LogHintKeyword) {
			return nil // the etcd logs have no hints, so this is another log
		}
		ev, err := l.event(src, line)
		if err == nil {
			err = checkEtcd(src, &ev, &l)
		}
		client := ingest.IsDigit(l.process[0])
		if !client || l.f == ":read" || l.f == ":write" || l.f == ":cas" {
			t.alike++
		}
		if err == nil {
			t.fit++
		}
		if err == nil && client {
			t.fitClients++
		} else if err != nil && t.misfit == nil {
			t.misfit = err
		}
		return nil
	}
}
