package propose

// This file guesses what each operation is, from its name and its options.

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"

	"pinyon/engine/history"
	"pinyon/internal/logtext"
	"pinyon/internal/opname"
	"pinyon/internal/phrase"
)

// namesOfVerbs lists what client libraries call each operation, in lower case and without separators, beyond the names
// that package opname knows. No reader accepts these, so a draft translates them with op.NAME=. Most verbs are
// operations of some model. The others are settled later: an insert may or may not overwrite, and an update may or may
// not create.
var namesOfVerbs = [][2]string{
	{"put-if-absent", "hsetnx create insertone createexclusive tryadd creat kvcreate"},
	{"mkdir", "mkdir"}, {"mkdirs", "mkdirs makedirs"}, {"rename", "rename move mv"},
	{"cas", "compareandput checkandset checkandput checkandmutate replaceifsame " +
		"replaceifequals replaceifunmodified replacewithversion putifversion putifmatch putifequals updateif putif " +
		"setif conditionalput conditionalupdate conditionalwrite txn testandset checkandmutaterow"},
	{"compare-and-delete", "compareanddelete checkanddelete deleteif removeif removeifsame removeifequals " +
		"removewithversion compareandremove conditionaldelete"},
	{"replace", "replace replaceone updateone setdata updateifexists putifexists setifexists setxx replaceifpresent " +
		"findoneandupdate findandmodify findoneandreplace"},
	{"swap", "getset getandset getandput swap"},
	{"get-and-delete", "getdel getanddelete getandremove findoneanddelete"},
	{"get-or-put", "getandputifabsent getorput loadorstore"},
	{"get-and-add", "getandadd getandincrement fetchadd fetchandadd"},
	{"incr", "incr incrby increment inc addandget incrementandget hincrby incrementcolumnvalue atomicadd"},
	{"decr", "decr decrby decrement dec decrementandget"},
	{"push-front", "lpush pushfront addfirst offerfirst"}, {"push-back", "rpush pushback addlast offerlast"},
	{"pop-front", "lpop blpop popfront pollfirst removefirst"}, {"pop-back", "rpop brpop popback polllast removelast"},
	{"sadd", "sadd addtoset setadd"}, {"srem", "srem setremove"}, {"contains", "sismember ismember"},
	{"members", "smembers members toarray elements"},
	{"size", "llen scard xlen size length len qsize count endoffset endoffsets getendoffset " +
		"highwatermark latestoffset messagecount isempty"},
	{"exists", "exists exist hexists head stat containskey contains has access getfilestatus " +
		"getfileinfo getattr"},
	{"nack", "nack nak requeue reject abandon negativeacknowledge negativeack"},
	{"ack", "ack xack acknowledge deletemessage complete"},
	{"enqueue", "send publish pub produce xadd putrecord putmessage addentry appendtostream"},
	{"dequeue", "recv pull deliver basicget xread xreadgroup xrange " +
		"getrecords next nextmsg readnext getmessage getmessages reserve reservewithtimeout readstream readentries"},
	{"peek", "peek"}, {"peek-end", "peekfront peekback"}, {"seek", "seek"},
	{"acquire-read", "readlock rlock lockshared lockread acquireread acquireshared sharedlock"},
	{"release", "release unlock unlockshared runlock readunlock writeunlock resign"},
	{"renew", "renew keepalive extend refresh"},
	{"acquire", "acquire lock trylock tryacquire lockandgetfence trylockandgetfence getlock writelock campaign obtain"},
	{"generate", "nextval nextid newid generate generateid"},
	{"begin", "begin start starttransaction createtransaction begintxn starttxn"},
	{"commit", "commit committxn commitsync commitoffset commitoffsets offsetcommit"},
	{"rollback", "rollback abort aborttxn"},
	{"delete", "hdel remove rm destroy unlink erase clear rmdir deleteone deleterange"},
	{"insert", "insert post"},
	{"update", "update patch"},
	{"add", "add"},
	{"append", "append"},
	{"list", "keys listkeys readdir listdir liststatus ls getchildren"},
	{"get", "gets select find findone lookup range download query hget getex pread cat " +
		"retrieve selectforupdate getforupdate"},
	{"put", "upsert upload index hset setex psetex pwrite writefile mutaterow updateitem " +
		"overwrite"},
	{"skip", "ping connect reconnect auth hello sync fsync flush heartbeat subscribe noop"},
}

var verbsOfNames = sync.OnceValue(func() map[string]string {
	verbs := map[string]string{}
	for _, verb := range namesOfVerbs {
		for _, name := range strings.Fields(verb[1]) {
			verbs[name] = verb[0]
		}
	}
	return verbs
})

// verbsOfKinds has the verb for the names that package opname knows.
var verbsOfKinds = map[opname.Kind]string{
	opname.Read: "get", opname.Take: "dequeue", opname.Receive: "dequeue", opname.Write: "put",
	opname.Insert: "enqueue", opname.Delete: "delete", opname.Cas: "cas", opname.PutIfAbsent: "put-if-absent",
	opname.Scan: "list",
}

// verbNamed returns the verb for a name in lower case and without separators, or "".
func verbNamed(name string) string {
	return cmp.Or(verbsOfNames()[name], verbsOfKinds[opname.KindOf(name)])
}

// verbOf returns the verb for the name of an operation, or "". The longest run of words that is a known name decides.
// The other words must not change its meaning: GetObject is a get, but GetAll and GetAndTouch are unknown.
func verbOf(name string) string {
	words := logtext.Words(name[strings.LastIndexAny(name, "./:")+1:])
	if verb := verbNamed(strings.Join(logtext.Words(name), "")); verb != "" || len(words) > 8 {
		return verb
	}
	const significant = "if not and or all multi batch bulk many range prefix unless nx xx conditional cond when " +
		"previous prev children version versions ttl metadata acl tags session count front back first last at"
	for length := len(words); length > 0; length-- {
		for from := 0; from+length <= len(words); from++ {
			verb := verbNamed(strings.Join(words[from:from+length], ""))
			if verb == "" || length == 1 && len(words[from]) == 1 { // r and w count only as whole names
				continue
			}
			changesMeaning := func(word string) bool {
				isLockOfLock := word == "lock" && slices.Contains([]string{"acquire", "release", "renew"}, verb)
				isNoun := slices.Contains([]string{"store", "index", "query", "sync"}, word)
				return slices.Contains(strings.Fields(significant), word) ||
					verbNamed(word) != "" && verbNamed(word) != verb && !isLockOfLock && !isNoun
			}
			if !slices.ContainsFunc(slices.Concat(words[:from], words[from+length:]), changesMeaning) {
				return verb
			}
		}
	}
	return ""
}

// isOnlyName reports whether a text of several words is the name of an operation, and has no arguments.
func isOnlyName(text string) bool {
	const nouns = "transaction txn tran tx work object item row message into from for update share if not exists " +
		"isolation level serializable repeatable read committed snapshot immediate only nx xx lock"
	words := logtext.Words(text)
	return len(words) > 0 && all(words[1:], func(word string) bool { return logtext.HasWord(word, nouns) }) &&
		all(strings.Fields(text), func(word string) bool { return !strings.ContainsAny(word, ":/=\"'0123456789") })
}

// effectsOfOptions lists what options do to an operation. Each pattern is for the name of the option's column and its
// text, as in overwrite=false, in lower case and without separators. The first that matches counts.
var effectsOfOptions = sync.OnceValue(func() (effects []optionEffect) {
	expand := strings.NewReplacer("YES", `(true|1|yes|\*)$`, "NO", `(false|0|no)$`, "ABSENT",
		`(nx|if(not|non)exists?|ifabsent|ifnonematch|createonly|onlyifabsent|doesnotexist|mustnotexist|nooverwrite)`,
		"PRESENT", `(xx|ifexists|ifpresent|updateonly|replaceonly|mustexist)`)
	for _, effect := range [][2]string{
		{"absent", `ABSENT=YES|=(set)?ABSENT$|(overwrite|prevexist|replace)=NO|=attributenotexists\(#?\w+\)$|` +
			`(optype|mode|action|policy)=(create|createnew|insert|add)$|(flags|mode)=.*oexcl|createrev(ision)?=0$|` +
			`(condition|precondition|cond|if)=(notexists?|absent)$`},
		{"present", `PRESENT=YES|=PRESENT$|ifmatch=\*$|prevexist=YES|=attributeexists\(#?\w+\)$|` +
			`(condition|precondition|cond|if)=exists$`},
		{"upsert", `(upsert|overwrite)=YES|(optype|mode|action|policy)=(index|upsert|update|set|overwrite)$`},
		{"plain", `(ABSENT|PRESENT|upsert)=NO|^\$set=|updateexpression=set#?\w+=:\w+$`},
		{"count", `^\$inc=|updateexpression=(add#?\w+|set#?\w+=#?\w+\+):\w+$`},
	} {
		effects = append(effects, optionEffect{effect[0], regexp.MustCompile(expand.Replace(effect[1]))})
	}
	return effects
})

type optionEffect struct {
	name    string
	pattern *regexp.Regexp
}

var withoutSeparators = strings.NewReplacer("_", "", "-", "", " ", "")

// effectOf returns the name of the effect that a cell has as an option, or "".
func effectOf(column, text string) string {
	option := strings.ToLower(withoutSeparators.Replace(ownName(column) + "=" + text))
	for _, effect := range effectsOfOptions() {
		if effect.pattern.MatchString(option) {
			return effect.name
		}
	}
	return ""
}

// groupRows groups the rows by operation, and takes their lists and arguments apart.
func (t *table) groupRows() error {
	name := func(r *row) string { return strings.ToLower(strings.TrimPrefix(strings.TrimSpace(r.text(t.f)), ":")) }
	if t.isSQL {
		verbs, err := t.splitStatements()
		if err != nil {
			return err
		}
		name = func(r *row) string { return verbs[r] }
	}
	var unknown []*operation
	for _, op := range groupBy(t.rows, name) {
		first := op.rows[0]
		op.verb = verbOf(first.text(t.f))
		if t.isSQL {
			op.verb = verbOf(op.name)
			op.set("key", statementTable, statementKey)
			op.set("in", statementInput)
		}
		if word, _, _ := strings.Cut(op.name, " "); word == "begin" || word == "start" {
			op.verb = "begin"
		} else if strings.Contains(op.name, "savepoint") || word == "set" && strings.Contains(op.name, " transaction") {
			op.verb = "control"
		}
		op.verb = cmp.Or(t.statedVerb(op), op.verb)
		if op.verb == "" && !t.skipIfOnlyReads(op) {
			unknown = append(unknown, op)
			continue
		}
		if op.name == logtext.SelectRows { // the reader takes the rows apart
			op.set("out", find(t.sample.Columns, resultWords+" data values", func(c string) bool {
				return slices.ContainsFunc(op.rows, func(r *row) bool { return r.isList(c) })
			}))
		}
		t.openCells(op)
		if err := t.addVariants(op); err != nil {
			return err
		}
	}
	return t.askForVerbs(unknown)
}

// statedVerb returns the verb that the user has given to an operation, or "".
func (t *table) statedVerb(op *operation) string {
	if slices.ContainsFunc(t.stated.words("skip"), func(name string) bool { return strings.EqualFold(name, op.name) }) {
		return "skip"
	}
	return verbOf(t.stated.one("op." + op.name))
}

// askForVerbs returns the question about operations whose names Pinyon does not know, or nil if there are none.
func (t *table) askForVerbs(unknown []*operation) error {
	const most = 8
	if len(unknown) == 0 {
		return nil
	}
	first := unknown[0]
	if t.stated.has("op." + first.name) {
		return fmt.Errorf("it knows no operation like %s, so you must write the whole mapping",
			t.stated.one("op."+first.name))
	}
	answer := phrase.Join(unknown[:min(len(unknown), most)], ",", func(op *operation) string {
		return assignment("op."+op.name, "", []string{"NAME"})
	})
	question := fmt.Sprintf("it does not know the operation %s on line %d; say what it is with %s in --map, where a "+
		"NAME is one such as get, put, cas or delete. To leave it out, add %s", first.name, first.rows[0].line,
		phrase.ShellWord(answer), inMap("skip", first.name))
	if !t.stated.has("f") && !named(t.f, operationWords) {
		question += fmt.Sprintf(". If another column than %s names the operations, add %s", t.f, inMap("f", "COLUMN"))
	}
	return errors.New(question)
}

// skipIfOnlyReads leaves out an operation that no model has, if its name says that it changes nothing. That can only
// hide a violation. It reports whether it did so.
func (t *table) skipIfOnlyReads(op *operation) bool {
	name := op.rows[0].text(t.f)
	onlyReads := func(word string) bool {
		return word != "and" && word != "or" && slices.Contains([]string{"", "get", "list", "exists", "size", "peek"},
			verbNamed(word))
	}
	if t.isSQL || !all(logtext.Words(name), onlyReads) ||
		!logtext.HasWord(name, "get mget list scan describe count size "+
			"stat stats info is has exists peek status read search find position committed ttl lrange lindex hgetall "+
			"strlen") {
		return false
	}
	op.verb = "skip"
	remark(&t.out.MayHide, "no model checks what %s returns, as on line %d; to leave it out, add %s", op.name,
		op.rows[0].line, inMap("skip", op.name))
	return true
}

// groupBy returns an operation for each name that the rows have.
func groupBy(rows []*row, nameOf func(*row) string) (operations []*operation) {
	byName := map[string]*operation{}
	for _, r := range rows {
		name := nameOf(r)
		if byName[name] == nil {
			byName[name] = &operation{
				name: name, base: name,
				columns: map[string][]string{}, taken: map[string]bool{}, stated: map[string]bool{},
			}
			operations = append(operations, byName[name])
		}
		r.op = byName[name]
		r.op.rows = append(r.op.rows, r)
	}
	return operations
}

// The columns that splitStatements adds.
const (
	statementTable = "(table)"
	statementKey   = "(key)"
	statementInput = "(input)"
)

// splitStatements parses whole SQL statements as the reader will. It adds their keys and inputs to the rows, and
// returns their verbs.
func (t *table) splitStatements() (map[*row]string, error) {
	parameters := find(t.sample.Columns, "params parameters args binds bind values bindings", nil)
	if stated := t.stated.columns("statement"); len(stated) > 1 {
		parameters = stated[1]
	}
	t.taken[parameters] = true
	t.assign("statement", t.f, parameters)
	schema := logtext.Schema{}
	statements := map[*row]logtext.Statement{}
	for _, r := range t.rows {
		statement, err := logtext.ParseStatement(r.text(t.f), logtext.Parts(r.cells[parameters]))
		if err != nil {
			return nil, fmt.Errorf("the statement on line %d: %w", r.line, err)
		}
		schema.Learn(statement)
		statements[r] = statement
	}
	t.schema = schema
	verbs := map[*row]string{}
	for _, r := range t.rows {
		verb, key, input, err := schema.Split(statements[r])
		if err != nil {
			return nil, fmt.Errorf("the statement on line %d: %w", r.line, err)
		}
		verbs[r] = verb
		table, key, _ := strings.Cut(key, "/")
		r.cells[statementTable] = history.String(table)
		r.cells[statementKey] = history.String(key)
		r.statement = statements[r]
		t.spansRows = t.spansRows || r.statement.Each != nil || verb == logtext.SelectRows
		if len(input) > 0 {
			r.cells[statementInput] = history.String(input[len(input)-1])
		}
	}
	return verbs, nil
}

// openCells takes apart the lists of an operation, and the texts that have several things to say.
func (t *table) openCells(op *operation) {
	returnsMany := op.is("list members dequeue") || op.is("get") && t.mentions("offset offsets")
	for opened := true; opened; {
		opened = false
		for _, column := range t.free(op) {
			if strings.Contains(column, ".*") {
				continue
			}
			hasWords := slices.ContainsFunc(op.rows, func(r *row) bool { return hasWords(r, column) })
			for _, r := range filling(op.rows, column) {
				switch {
				case !slices.Contains(r.leaves, column):
				case r.isList(column) && returnsMany && !under(column, requestWords):
					r.openByElement(column)
					opened = true
				// An error is kept whole, since any of its words may say what it means.
				case r.isList(column), hasWords && !isPositional(column) && !looksLikeError(r.text(column)):
					r.open(column)
					opened = true
				}
			}
		}
	}
}

// replyWithData matches a reply such as INSERTED 7 or VALUE k 0 1 x.
var replyWithData = regexp.MustCompile(`^(VALUE|RESERVED|INSERTED|FOUND|OK) [^(]|^\w+ [\w-]+=\S`)

// hasWords reports whether a cell is a text whose words are arguments or results of their own.
func hasWords(r *row, column string) bool {
	text, _ := r.cells[column].Str()
	switch {
	case named(column, "url uri path target resource"):
		return strings.Contains(text, "?") && strings.Contains(text, "=")
	case named(column, "args arguments argv params parameters options opts request"),
		named(column, "arg argument") && r.op.is("cas"):
		return len(logtext.Parts(r.cells[column])) > 1
	case named(column, "compare cmp condition cond precondition if") && !named(column, "expression"):
		return effectOf(column, text) == "" && strings.Contains(text, "=")
	}
	return isResult(column) && replyWithData.MatchString(text)
}

// addVariants adds an operation to the table, or one for each combination of its options.
func (t *table) addVariants(op *operation) error {
	var options []string
	effects := map[*row][]string{}
	for _, column := range t.free(op) {
		if isResult(column) || t.isSQL || !op.is("put insert update replace add cas put-if-absent delete") {
			continue
		}
		// An operator such as $set is the name of a field, so its object is the option.
		option := column
		effect := func(r *row) string { return effectOf(column, r.text(column)) }
		if at := strings.Index(column, ".$"); at > 0 {
			option = column[:at]
			operator, _, _ := strings.Cut(column[at+1:], ".")
			effect = func(*row) string { return effectOf(operator, "") }
		}
		rows := filling(op.rows, column)
		if !slices.ContainsFunc(rows, func(r *row) bool { return effect(r) != "" }) {
			continue
		}
		for _, r := range rows {
			effects[r] = append(effects[r], effect(r))
		}
		if !slices.Contains(options, option) {
			options = append(options, option)
		}
	}
	// Only the rows in which a column has another kind of text, such as a version, are told apart by that text.
	for _, variant := range groupBy(op.rows, func(r *row) string {
		name := op.name
		for _, column := range options {
			if v := r.cells[column]; r.shows(column) {
				name += logtext.Variant(column, v)
			}
		}
		return name
	}) {
		first := variant.rows[0]
		variant.base = op.name
		variant.options = options
		for role, columns := range op.columns {
			variant.set(role, columns...)
		}
		for _, column := range options {
			variant.taken[column] = effectOf(column, first.text(column)) != ""
		}
		variant.verb = cmp.Or(t.statedVerb(variant), withEffects(op.verb, effects[first]))
		if variant.verb == "" {
			return t.askForVerbs([]*operation{variant})
		}
		t.operations = append(t.operations, variant)
	}
	return nil
}

// withEffects returns the verb of an operation whose options have these effects, or "" if they make no sense.
func withEffects(verb string, effects []string) string {
	has := func(effect string) bool { return slices.Contains(effects, effect) }
	switch {
	case verb == "delete" && !has("absent") && !has("count"):
		return verb
	case verb == "delete", has("absent") && has("present"), has("count") && has("absent"):
		return ""
	case has("count"):
		return "incr"
	case has("absent"):
		return "put-if-absent"
	case has("present"):
		return "replace"
	case has("upsert") && verb != "cas":
		return "put"
	}
	return verb
}
