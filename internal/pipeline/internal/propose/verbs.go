package propose

// This file says what the name of an operation means. It has no names of its own: it asks the models, and the reader's
// grammar of SQL statements. The model's own name for an operation is called its verb here.

import (
	"slices"
	"strings"
	"sync"
	"unicode"

	"pinyon/engine/history/importers"
	"pinyon/internal/algo"
	"pinyon/internal/logtext"
	"pinyon/internal/opname"
	"pinyon/models"
)

// family is a group of models whose operations have the same cells.
type family int

// The families. If several have all the operations of a log, the first is taken.
const (
	keyValues family = iota
	transactions
	locks
	streams
	queues
	deques
	sets
	generators
	directories
	custom // the user's own model; see custom.go
)

// families describes each family.
var families = [...]struct {
	// models have the names of the operations. The first is the one to propose, unless chooseModel knows better.
	models string
	// verbs are the operations whose cells a draft can find. a:b says that the verb a is treated as b.
	verbs string
}{
	keyValues: {"kv counter register", "get read:get put write:put insert update replace put-if-absent " +
		"setnx:put-if-absent cas compare-and-delete delete exists swap get-and-delete get-or-put get-and-add " +
		"increment decrement add append list update-if:cas delete-if:compare-and-delete"},
	transactions: {"rw-register txn-counter list-append kv", "read:get get write:put put insert put-if-absent:insert " +
		"update replace:update cas delete add increment:add append begin commit abort setting savepoint release " +
		"rollback-to update-if:cas"},
	locks: {"owner-mutex fenced-lease rw-mutex", "acquire try-acquire:acquire acquire-write:acquire " +
		"try-acquire-write:acquire acquire-read try-acquire-read:acquire-read release renew write"},
	streams:     {"stream", "send poll get:poll commit seek"},
	queues:      {"queue at-least-once-queue stack", "enqueue dequeue peek ack nack"},
	deques:      {"deque", "push-front push-back pop-front pop-back"},
	sets:        {"set", "add remove contains read:members"},
	generators:  {"unique-ids monotonic-ids", "generate"},
	directories: {"namespace", "create lookup unlink rename readdir"},
	custom:      {},
}

// isNamedBy reports whether the family has a model, whose name may have parameters.
func (f family) isNamedBy(model string) bool {
	name, _, _ := strings.Cut(model, ":")
	return slices.Contains(strings.Fields(families[f].models), name)
}

// The verbs, by the cells that they have.
const (
	storingVerbs = "put put-if-absent insert update replace cas swap get-or-put append enqueue send push-front " +
		"push-back add remove contains"
	readingVerbs  = "get swap get-and-delete get-or-put dequeue peek poll pop-front pop-back members generate"
	countingVerbs = "increment decrement get-and-add"
	// askingVerbs are those to which a store answers yes or no.
	askingVerbs = "put-if-absent cas compare-and-delete replace exists contains acquire acquire-read renew write " +
		"create lookup unlink rename"
	// controlVerbs are the statements of a transaction that have no key.
	controlVerbs = "begin commit abort setting savepoint release rollback-to"
)

// vocabularyOf returns the verb for each name and alias of a built-in model, as opname.Squeeze spells those. It is
// empty for any other model.
var vocabularyOf = memoized(func(model string) map[string]string {
	entry, _ := models.Lookup(model)
	if analysis, err := models.LookupAnalysis(model); err == nil {
		entry = analysis.Entry()
	}
	verbs := map[string]string{}
	for _, op := range entry.Ops {
		for _, name := range append([]string{op.F}, op.Aliases...) {
			verbs[opname.Squeeze(name)] = op.F
		}
	}
	return verbs
})

// verbNamed returns the verb that has exactly these words as a name in the family, or "".
func (f family) verbNamed(words []string) string {
	verbInModel := func(model string) string { return vocabularyOf(model)[strings.Join(words, "")] }
	candidates := algo.Map(strings.Fields(families[f].models), verbInModel)
	if f == keyValues || f == transactions {
		candidates = append(candidates, importers.StatementName(strings.Join(words, " ")))
	}
	for _, candidate := range candidates {
		for _, verb := range strings.Fields(families[f].verbs) {
			if own, _, _ := strings.Cut(verb, ":"); own == candidate {
				return verb[strings.Index(verb, ":")+1:]
			}
		}
	}
	return ""
}

// modifiers are words that may change the meaning of the name beside them.
const modifiers = "if not and or all multi batch bulk many range prefix unless nx xx conditional cond when previous " +
	"prev children version versions ttl metadata acl tags session count front back first last at shared"

// verbOf returns the verb that a recorded name has in the family, or "". The name may have other words around a known
// one, unless they are known to change its meaning: GetAll and GetAndTouch are unknown. GetSize is taken for a get,
// which is only a guess, so doubtVerbs asks about it.
func (f family) verbOf(name string) string {
	if !strings.ContainsFunc(name, unicode.IsLetter) { // every cell of a column of numbers may be asked about
		return ""
	}
	if verb := f.verbNamed(logtext.Words(name)); verb != "" {
		return verb
	}
	words := logtext.Words(name[strings.LastIndexAny(name, "./:")+1:])
	const mostWords = 8
	for length := len(words); length > 0 && len(words) <= mostWords; length-- {
		var verbs []string
		for from := 0; from+length <= len(words); from++ {
			known := words[from : from+length]
			others := strings.Join(slices.Concat(words[:from], words[from+length:]), " ")
			isLetter := length == 1 && len(known[0]) == 1 // r and w count only as whole names
			if verb := f.verbNamed(known); verb != "" && !isLetter && !logtext.HasWord(others, modifiers) {
				verbs = append(verbs, verb)
			}
		}
		if verbs = slices.Compact(verbs); len(verbs) == 1 {
			return verbs[0]
		} else if len(verbs) > 1 {
			break
		}
	}
	return ""
}

// wholeNouns name the whole of what an operation works on, so PutObject says no more than Put.
const wholeNouns = "object item row message"

// isWholeName reports whether a name of the family accounts for all words of a recorded name, apart from wholeNouns.
func (f family) isWholeName(name string) bool {
	words := logtext.Words(name)
	telling := algo.Filter(words, func(word string) bool { return !slices.Contains(strings.Fields(wholeNouns), word) })
	return f.verbNamed(words) != "" || f.verbNamed(telling) != ""
}

// isOperation reports whether a text names an operation in some family.
var isOperation = memoized(func(text string) bool {
	for f := range families {
		if family(f).verbOf(text) != "" {
			return true
		}
	}
	return false
})

// memoized returns a function that computes f only once for each text. Every draft asks about the same cells again.
func memoized[T any](f func(text string) T) func(string) T {
	var results sync.Map
	return func(text string) T {
		result, isKnown := results.Load(text)
		if !isKnown {
			result = f(text)
			results.Store(text, result)
		}
		return result.(T)
	}
}
