package reading

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"pinyon/engine/history"
	"pinyon/internal/algo"
	"pinyon/internal/opname"
)

// The meanings that are words. Any other meaning is a Path, or a JSON value that replaces the result.
const (
	OK      = "ok"      // the operation succeeded, as if it had returned true
	Refused = "refused" // the store declined it, as if it had returned false
	Ignored = "ignored" // the result says nothing, as if it had not been recorded
	Fail    = "fail"    // the operation had no effect, and is not checked
	Info    = "info"    // the operation may or may not have taken effect
	Number  = "number"  // a text of digits is the number that it spells
	Old     = "old"     // the result is the value that a conditional write found, which shows whether it succeeded
	Value   = "value"   // the result is what the model's description says, and needs no guess

	Duplicate = "duplicate" // like Ignored, but only if another attempt of the same request may have been applied
)

var meanings = []string{OK, Refused, Ignored, Duplicate, Fail, Info, Number, Old, Value}

// anyOther stands for every operation, or for every result that no other statement names.
const anyOther = "*"

// Statement says what some results of one operation mean.
type Statement struct {
	Operation string // its name in the history, or *
	Result    string // as the user wrote it: a value, a range of integers, *, or "" for no result
	Meaning   string
	// Replacement is the result that the model gets instead, or Absent for a meaning that is not a result.
	Replacement history.Value
	// Part is the part of the result that the model gets instead, or "".
	Part Path

	text      string // Result without its quotes
	isRange   bool
	low, high int64
}

// Answers are statements. Of several that name a result, the first counts.
type Answers []Statement

// ParseAnswers reads statements of the form OPERATION:RESULT=MEANING, separated by commas. A statement without an
// operation is about that of the one before it.
func ParseAnswers(text string) (answers Answers, err error) {
	operation := ""
	for more := text != ""; more; {
		var item string
		item, text, more = cutOutsideQuotes(text, ',')
		results, meaning, hasMeaning := cutOutsideQuotes(strings.TrimSpace(item), '=')
		if name, rest, hasName := cutOutsideQuotes(results, ':'); hasName && name != "" {
			operation = unquoted(name)
			results = rest
		}
		if !hasMeaning || operation == "" {
			return nil, fmt.Errorf("expected OPERATION:RESULT=MEANING, as in lock:0=ok, got %q", item)
		}
		s := Statement{Operation: operation, Result: results, Meaning: meaning}
		s.text = unquoted(strings.TrimPrefix(results, ":")) // the colon of one of Jepsen's keywords
		s.low, s.high, s.isRange = parseRange(results)
		isBare := !strings.ContainsAny(results, `"[{`)
		if s.isRange && s.low > s.high || !s.isRange && isBare && strings.Contains(results, "..") {
			return nil, fmt.Errorf("%q is no range; write LOW..HIGH, as in 200..299, or put a text in quotes", results)
		}
		switch {
		case meaning == OK || meaning == Refused:
			s.Replacement = history.Bool(meaning == OK)
		case isPath(meaning):
			s.Part = Path(meaning)
		case !slices.Contains(meanings, meaning):
			if s.Replacement, err = history.ParseValue(meaning); err != nil {
				return nil, fmt.Errorf("unknown meaning %q; expected one of %s, or a JSON value such as null, "+
					"or a part of the result such as .0", meaning, strings.Join(meanings, ", "))
			}
		}
		answers = append(answers, s)
	}
	return answers, nil
}

// cutOutsideQuotes is strings.Cut for a separator that is in no JSON string, array or object.
func cutOutsideQuotes(text string, separator byte) (before, after string, found bool) {
	inString := false
	depth := 0
	for i := 0; i < len(text); i++ {
		switch c := text[i]; {
		case inString && c == '\\':
			i++
		case c == '"':
			inString = !inString
		case inString:
		case c == '[' || c == '{':
			depth++
		case c == ']' || c == '}':
			depth--
		case c == separator && depth == 0:
			return text[:i], text[i+1:], true
		}
	}
	return text, "", false
}

// unquoted returns the Spelling of the JSON value in text, or text itself if it is a bare word.
func unquoted(text string) string {
	if v, err := history.ParseValue(text); err == nil {
		return Spelling(v)
	}
	return text
}

// parseRange reads LOW..HIGH, of which one bound may be left out.
func parseRange(text string) (low, high int64, ok bool) {
	from, to, hasDots := strings.Cut(text, "..")
	low, lowErr := strconv.ParseInt(cmp.Or(from, strconv.FormatInt(math.MinInt64, 10)), 10, 64)
	high, highErr := strconv.ParseInt(cmp.Or(to, strconv.FormatInt(math.MaxInt64, 10)), 10, 64)
	return low, high, hasDots && lowErr == nil && highErr == nil
}

// Spelling returns a value as JSON, but a string or a keyword as its bare text.
func Spelling(v history.Value) string {
	if text, isText := v.Str(); isText {
		return text
	}
	return v.Text()
}

// Quote writes the name of an operation, or the Spelling of a result, as a statement needs it.
func Quote(text string) string {
	if text == "" || text == anyOther || strings.ContainsAny(text, `,:=" []{}`) || strings.Contains(text, "..") {
		return history.String(text).Text()
	}
	return text
}

// About returns the statements about the operation that the history calls f. Letter case and separators do not
// matter.
func (a Answers) About(f string) Answers {
	return slices.DeleteFunc(slices.Clone(a), func(s Statement) bool {
		return s.Operation != anyOther && opname.Squeeze(s.Operation) != opname.Squeeze(f)
	})
}

// For returns the statement that says what a result means, or nil. A * leaves true, false and null alone, which the
// other statements produce. The exception is the meaning Old, for which they are values like any other.
func (a Answers) For(result history.Value) *Statement {
	if len(a) == 0 {
		return nil
	}
	spelling := Spelling(result)
	isPlain := result == history.Absent || result == history.Null || result.Kind() == history.KindBool
	var fallback *Statement
	for i := range a {
		switch s := &a[i]; {
		case s.Operation == anyOther && fallback != nil && fallback.Operation != anyOther && s.String() != ignoresPlaceholder:
			// An earlier * about this very operation has covered the result.
		case s.Meaning == Number && AsNumbers(result) == result:
		case s.Part != "" && !IsCompound(result):
		case s.Result == anyOther:
			if !isPlain || s.Meaning == Old && result != history.Absent {
				fallback = cmp.Or(fallback, s)
			}
		case s.isRange:
			if n, isInt := AsNumber(result).Int64(); isInt && s.low <= n && n <= s.high {
				return s
			}
		case s.text == spelling && (s.Result == "") == (result == history.Absent):
			return s
		}
	}
	return fallback
}

// Rewrites reports whether the statements in text change a history, or are not valid. The others only settle guesses.
func Rewrites(text string) bool {
	answers, err := ParseAnswers(text)
	return err != nil || slices.ContainsFunc(answers, func(s Statement) bool { return s.Meaning != Value })
}

// NamesOneResult reports whether s is about one result, rather than a range, any other result, or none.
func (s Statement) NamesOneResult() bool { return !s.isRange && s.Result != anyOther && s.Result != "" }

// NamesAnyOther reports whether s is about the results that no other statement names.
func (s Statement) NamesAnyOther() bool { return s.Result == anyOther }

// ignoresPlaceholder is the statement about the text that a converted file has in place of an ignored result.
const ignoresPlaceholder = `*:"(ignored)"=` + Ignored

// Remaining returns the statements that a history still needs after all of them have been applied to it. If both a
// success and a refusal are stated, the true that stands for the success is an answer, and no mere acknowledgement.
func (a Answers) Remaining() string {
	var kept []string
	for _, s := range a {
		switch s.Meaning {
		case Value:
			kept = append(kept, s.String())
		case Ignored, Duplicate: // the result is gone, and history.WriteNative writes a text in its place
			kept = append(kept, ignoresPlaceholder)
		case Refused, Old: // the false that stands for a refusal needs no guess
			kept = append(kept, Statement{Operation: s.Operation, Result: "false", Meaning: Value}.String())
		}
		isRefusal := func(other Statement) bool { return other.Meaning == Refused }
		if s.Meaning == OK && slices.ContainsFunc(a.About(s.Operation), isRefusal) {
			kept = append(kept, Statement{Operation: s.Operation, Result: "true", Meaning: Value}.String())
		}
	}
	return strings.Join(slices.Compact(algo.Sorted(kept)), ",")
}

// RemainingForMerge is Remaining for a history that may yet be merged with others. It also keeps the statements about
// duplicates, since the attempt that was applied may be in another file.
func (a Answers) RemainingForMerge() string {
	if !slices.ContainsFunc(a, func(s Statement) bool { return s.Meaning == Duplicate }) {
		return a.Remaining()
	}
	remaining, _ := ParseAnswers(a.Remaining()) // it consists of valid statements
	kept := []string{ignoresPlaceholder}
	for _, s := range slices.Concat(a, remaining) { // in the user's order, which decides between these two meanings
		if (s.Meaning == Duplicate || s.Meaning == Value) && !slices.Contains(kept, s.String()) {
			kept = append(kept, s.String())
		}
	}
	return strings.Join(kept, ",")
}

// IsLeftByConversion reports whether s may match nothing just because the history with the statements a was converted.
func (a Answers) IsLeftByConversion(s Statement) bool {
	isPlaceholder := func(s Statement) bool { return s.String() == ignoresPlaceholder }
	return isPlaceholder(s) || s.Meaning == Duplicate && slices.ContainsFunc(a, isPlaceholder)
}

// String returns the statement as ParseAnswers reads it.
func (s Statement) String() string {
	if s.Operation == anyOther {
		return anyOther + ":" + s.Result + "=" + s.Meaning
	}
	return Quote(s.Operation) + ":" + s.Result + "=" + s.Meaning
}

// Join returns the statements of first, and then those of second.
func Join(first, second string) string {
	if first == "" || second == "" || first == second {
		return cmp.Or(first, second)
	}
	return first + "," + second
}

// AsNumber returns the integer of which the string v is the usual spelling, or else v.
func AsNumber(v history.Value) history.Value {
	if v.Kind() != history.KindString {
		return v
	}
	text, _ := v.Str()
	if n, err := strconv.ParseInt(text, 10, 64); err == nil && strconv.FormatInt(n, 10) == text {
		return history.Int(n)
	}
	return v
}

// AsNumbers is AsNumber for v itself, or for its elements if it is an array.
func AsNumbers(v history.Value) history.Value {
	if v.Kind() != history.KindArray {
		return AsNumber(v)
	}
	elements, _ := v.Elems()
	return history.Array(algo.Map(elements, AsNumber)...)
}
