package decode

// This file has the helpers with which decoders and models word their error messages.

import (
	"fmt"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/history/suggest"
	"pinyon/internal/reading"
)

// AnswerAdvice ends the message about a result that the model does not understand.
const AnswerAdvice = "; --answer can say what a result means"

// renamedAdvice follows the advice to rename an operation. A model does not know what the file calls that operation.
const renamedAdvice = ". If --map already renames this operation, put the new name there instead"

// returningOldValue names, for an update that returns nothing, the one that returns what it replaced.
var returningOldValue = map[string]string{"put": "swap", "delete": "get-and-delete"}

// resultAdvice ends the message about the result out, which does not fit the operation o. The history calls o f. The
// advice names the flag that would make the result fit, if there is one.
func (b *Binder) resultAdvice(o *Decoder, f string, in, out history.Value) string {
	fits := func(o *Decoder, v history.Value) bool {
		_, problem := o.out(Recorded{In: in, Out: v}, nil)
		return problem == nil
	}
	whole, _, _ := strings.Cut(out.Text(), ".")
	integer := reading.AsNumber(history.String(whole))
	isWhole := out.Kind() == history.KindDecimal && IsInt(integer) && CompareNumbers(out, integer) == 0
	sum := b.sumOf(o)
	exchange := b.decoderNamed(returningOldValue[o.F])
	switch {
	case sum != nil && IsInt(out) && fits(sum, out):
		return fmt.Sprintf("; if that is the new value, pass --map %s, and if it is the old one, --map %s; "+
			"otherwise --answer can say what it means", reading.Renaming(f, sum.F), reading.Renaming(f, otherCount[sum.F])) +
			renamedAdvice
	case exchange != nil && b.storedValues()[out]:
		return fmt.Sprintf("; if that is the old value, pass --map %s; otherwise --answer can say what it means",
			reading.Renaming(f, exchange.F)) + renamedAdvice
	case isWhole && fits(o, integer):
		return fmt.Sprintf("; to read it as %s, pass --numeric equal", whole)
	case reading.AsNumber(out) != out && fits(o, reading.AsNumber(out)):
		return fmt.Sprintf("; to read it as a number, add --answer '%s:*=%s'", reading.Quote(f), reading.Number)
	case reading.IsCompound(out):
		return AnswerAdvice + ", or select one part of it; to rearrange its parts, see docs/guides/converting-a-log.md"
	}
	return AnswerAdvice
}

// Brief writes a value for an error message, in at most 60 characters.
func Brief(v history.Value) string {
	if v == history.Absent {
		return "nothing"
	}
	// JSON, but with Jepsen's values, such as keywords, in EDN
	text := history.Readable(v.Text())
	if t := []rune(text); len(t) > 60 {
		return string(t[:57]) + "..."
	}
	return text
}

// Unless returns "" if ok is true, and otherwise text. Decoders use it for their result want, as in Unless(IsInt(v),
// "an integer").
func Unless(ok bool, text string) string {
	if ok {
		return ""
	}
	return text
}

// ExpectedOneOf completes the message about an unknown name, word. It lists the valid names, and suggests one if word
// is close to it. A name with another first letter is never suggested: mset is close to get, but means the opposite.
func ExpectedOneOf(word string, names []string) string {
	s := "expected one of " + strings.Join(names, ", ")
	if near := suggest.Closest(word, names); near != "" && strings.EqualFold(near[:1], word[:1]) {
		return fmt.Sprintf("did you mean %s? %s", near, s)
	}
	return s
}
