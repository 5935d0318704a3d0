package ingest

// This file refuses two mistakes that make an operation on several keys touch nothing that the others touch, and so
// hide any bug in it. It applies to every format, and to the steps of transactions too.
//
//   - A range or a pattern, such as "user/*", "id > 3" or {"prefix": "a/"}, stands where a single key is expected.
//     The test needs no list of spellings: nobody writes that key, and it has operators or braces that no written
//     key has.
//   - The bounds of a range have another type than the keys, as "1" and "9" have if the keys are 3 and 4.

import (
	"cmp"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/internal/algo"
	"pinyon/internal/lazyregexp"
	"pinyon/internal/opname"
)

// rangeFields are the fields of a range, as the models' scans take it.
var rangeFields = []string{"from", "to", "prefix", "limit", "reverse", "where"}

// boundFields are the names that other programs give to the bounds of a range.
var boundFields = []string{"start", "end", "begin", "range_end", "min", "max", "gt", "gte", "lt", "lte"}

// conditionForm matches what SQL and programmers write for several keys: "id > 3", "1..9", "[1,9)", "between 1 and 9".
var conditionForm = lazyregexp.New(
	`(?i)^\w* ?(<|>|<=|>=) ?[^<>]+$|^\w+\.\.=?\w+$|\bbetween .+ and |\blike '|\bin ?\(` +
		`|^\[.*,.*\)$|^\(.*,.*\]$`)

// KeyRules says how checkKeys applies to a history.
type KeyRules struct {
	// Refuse returns an error about operation i.
	Refuse func(i int, format string, args ...any) error
	// Table says that the history is a table, where an object with the fields of a range is never a key.
	Table bool
	// Statements says that it is a log of statements, where every object is a range. Its statement then decides
	// whether it may have one.
	Statements bool
}

// keyUse summarizes the operations and steps that have one key or range.
type keyUse struct {
	key history.Value
	// op and verb are the first operation that has it, and the name of that operation or of its step.
	op   int
	verb string
	// isScanned says that it is the range of a scan, and not a key.
	isScanned bool
	// isStored says that it is used in a way that takes only single keys, and isChanged that some use is no read.
	isStored, isChanged bool
}

// CheckKeys returns an error if some key in h stands for several keys, or if no key can lie in some range.
func CheckKeys(h *history.Raw, rules KeyRules) error {
	if !mayHaveRanges(h, rules.Statements) {
		return nil
	}
	uses := collectKeyUses(h, rules.Statements)
	keys := surveyKeys(uses)
	for _, use := range uses {
		switch {
		case use.isScanned && keys.foreignBound(use.key) != history.Absent:
			bound := keys.foreignBound(use.key)
			return rules.Refuse(use.op, "this %s has the bound %s, but the keys have another type, as %s has, and "+
				"every number sorts before every string; write bounds and keys alike, or add keys=literal to --map "+
				"if that is meant", use.verb, OrNone(bound.Text()), OrNone(keys.example.Text()))
		case use.isScanned, rules.Statements && use.key.Kind() == history.KindObject:
		case rules.Table && IsRange(use.key), !use.isStored && keys.standsForSeveral(use.key):
			return rules.Refuse(use.op, "the key %s of this %s looks like a range, but would be checked as one key; "+
				`log a read of several keys as a scan with an input such as {"prefix": "a/"}, a change as one row for `+
				"each key, and a key of several columns as a list. If it is one key, add keys=literal to --map",
				OrNone(FName(use.key)), use.verb)
		}
	}
	return nil
}

// mayHaveRanges is a quick filter that spares most histories the rest of checkKeys.
func mayHaveRanges(h *history.Raw, statements bool) bool {
	names := h.OperationNames()
	if slices.ContainsFunc(h.KeyLabels(), mayBeRange) || slices.ContainsFunc(names, IsScan) {
		return true
	}
	hasSteps := slices.ContainsFunc(names, IsTransaction)
	for i := 0; (hasSteps || statements) && i < h.Len(); i++ {
		// In a log of statements, a select may have its range as its input.
		if f := h.F(i); (IsTransaction(f) || statements && f == "read") && mayBeRange(string(h.InLiteral(i))) {
			return true
		}
	}
	return false
}

// rangeBytes marks the bytes that a range or a pattern may be written with.
var rangeBytes = [256]bool{'{': true, '*': true, '%': true, '<': true, '>': true, '=': true, ' ': true, '(': true,
	')': true, '.': true}

// mayBeRange returns false only if the text of a key, or of a list of steps, certainly has no range in it.
func mayBeRange(text string) bool {
	for i := range len(text) {
		switch {
		case !rangeBytes[text[i]]:
		case text[i] == '.' && !strings.HasPrefix(text[i:], ".."):
		case strings.HasPrefix(text[i:], taggedValue):
		default:
			return true
		}
	}
	return false
}

// taggedValue starts the JSON text of a value that only EDN has, such as a keyword. Its brace is no part of the value.
const taggedValue = `{"$`

// IsScan reports whether f names a read of a range.
func IsScan(f string) bool { return opname.KindOf(f) == opname.Scan }

// IsTransaction reports whether f names a transaction.
func IsTransaction(f string) bool { return opname.KindOf(f) == opname.Transaction }

// collectKeyUses returns the distinct keys and ranges of h, in the order of their first uses.
func collectKeyUses(h *history.Raw, statements bool) (uses []*keyUse) {
	byText := [2]map[string]*keyUse{{}, {}} // of keys, and of ranges
	add := func(i int, verb, text string) {
		if text == "" {
			return
		}
		isObject := strings.HasPrefix(text, "{") && !strings.HasPrefix(text, taggedValue)
		isMap := strings.HasPrefix(text, taggedValue+`map"`) // of EDN, whose keys are keywords
		isScanned := (IsScan(verb) || statements && verb == "read") && (isObject || isMap)
		known := byText[algo.OneIf(isScanned)]
		use := known[text]
		if use == nil {
			use = &keyUse{key: history.ParseLabel(text), op: i, verb: verb, isScanned: isScanned}
			known[text] = use
			uses = append(uses, use)
		}
		use.isStored = use.isStored || !opname.KindOf(verb).TakesRanges()
		use.isChanged = use.isChanged || !opname.KindOf(verb).TakesRanges() || strings.HasPrefix(verb, "update")
	}
	for i := range h.Len() {
		switch f := h.F(i); {
		case IsTransaction(f):
			steps := h.InLiteral(i).Cursor()
			for isList := steps.Enter(); isList && steps.More(); {
				step := steps.Literal().Cursor()
				step.Enter()
				if verb, isStep := step.Name(); isStep {
					add(i, verb, string(step.Literal()))
				}
			}
		case h.Key(i) == "" && (IsScan(f) || statements && f == "read") && h.In(i).Kind() == history.KindObject:
			add(i, f, string(h.InLiteral(i)))
		default:
			add(i, f, h.Key(i))
		}
	}
	return uses
}

// keySurvey is what the keys of a history have in common.
type keySurvey struct {
	// storedForms and changedForms have the forms of the keys with isStored and isChanged; see formOfKey.
	storedForms, changedForms map[string]bool
	texts                     []string // of all keys, as plain words, sorted
	// example is the first key that is a number or a string, or Absent.
	example history.Value
	// numbers, strings and digits say that some key is a number, a string, or a string that spells a number.
	numbers, strings, digits bool
}

func surveyKeys(uses []*keyUse) *keySurvey {
	s := &keySurvey{storedForms: map[string]bool{}, changedForms: map[string]bool{}}
	for _, use := range uses {
		if use.isScanned {
			continue
		}
		if use.isStored {
			s.storedForms[formOfKey(use.key)] = true
		}
		if use.isChanged {
			s.changedForms[formOfKey(use.key)] = true
		}
		s.texts = append(s.texts, FName(use.key))
		_, isString := use.key.Str()
		isNumber := use.key.Kind() == history.KindInt
		if isString || isNumber {
			s.example = cmp.Or(s.example, use.key)
		}
		s.numbers = s.numbers || isNumber
		s.strings = s.strings || isString
		s.digits = s.digits || StartsWithDigit(use.key)
	}
	algo.SortFunc(s.texts, strings.Compare)
	return s
}

// StartsWithDigit reports whether v is a string that starts like a number.
func StartsWithDigit(v history.Value) bool {
	text, _ := v.Str()
	return text != "" && IsDigit(text[0])
}

// formOfKey returns the names of the fields of an object, and for any other key the operators and braces in it. The
// form of an ordinary key is "".
func formOfKey(key history.Value) (form string) {
	if members, isObject := key.Members(); isObject {
		for _, m := range members {
			form += " " + FName(m.Key)
		}
		return "{" + form
	}
	text := strings.ReplaceAll(FName(key), taggedValue, "")
	text = strings.TrimRight(text, "=") // the padding of base64
	for _, mark := range [...]string{"<", ">", "=", "..", "{"} {
		if strings.Contains(text, mark) {
			form += mark
		}
	}
	return form
}

// standsForSeveral reports whether a key that nobody stores is evidently a range or a pattern.
func (s *keySurvey) standsForSeveral(key history.Value) bool {
	if !mayBeRange(FName(key)) {
		return false
	}
	text, _ := key.Str()
	form := formOfKey(key)
	wildcard := strings.IndexAny(text, "*%")
	switch {
	// Keys of this form are real. Without this rule, a store with keys such as {user}:1 could not be checked.
	case form != "" && s.storedForms[form]:
		return false
	case form == "=" && wildcard < 0 && !strings.ContainsAny(text, " !"): // a name such as user=7
		return false
	case conditionForm().MatchString(text), IsRange(key), hasBounds(key):
		return true
	// It is a pattern if it matches another key of the history.
	case wildcard >= 0 && s.hasMatch(text[:wildcard], text[strings.LastIndexAny(text, "*%")+1:]):
		return true
	}
	return form != "" && len(s.changedForms) > 0 && !s.changedForms[form]
}

// hasMatch reports whether some key without a wildcard starts with prefix and ends with suffix.
func (s *keySurvey) hasMatch(prefix, suffix string) bool {
	at, _ := slices.BinarySearch(s.texts, prefix)
	for ; at < len(s.texts) && strings.HasPrefix(s.texts[at], prefix); at++ {
		rest := s.texts[at][len(prefix):]
		if strings.HasSuffix(rest, suffix) && !strings.ContainsAny(rest, "*%") {
			return true
		}
	}
	return false
}

// foreignBound returns a bound of a range that has another type than the keys, or Absent.
func (s *keySurvey) foreignBound(keyRange history.Value) history.Value {
	for _, name := range [...]string{"from", "to", "prefix"} {
		bound := keyRange.Get(name)
		text, _ := bound.Str()
		switch {
		case StartsWithDigit(bound) && s.numbers && !s.digits,
			// As an upper bound, any other string lies beyond all numbers, which may be intended.
			text != "" && name != "to" && s.numbers && !s.strings,
			// So may a lower bound of 0 that lies before all strings.
			bound.Kind() == history.KindInt && s.strings && !s.numbers && (name != "from" || bound != history.Int(0)):
			return bound
		}
	}
	return history.Absent
}

// IsRange reports whether a value is an object with no fields but those of a range.
func IsRange(v history.Value) bool {
	members, isObject := v.Members()
	return isObject && algo.All(members, func(m history.Member) bool { return slices.Contains(rangeFields, FName(m.Key)) })
}

// hasBounds reports whether a value is an object with a field that bounds a range.
func hasBounds(v history.Value) bool {
	members, _ := v.Members()
	return slices.ContainsFunc(members, func(m history.Member) bool {
		return slices.Contains(boundFields, FName(m.Key)) || FName(m.Key) == "prefix"
	})
}
