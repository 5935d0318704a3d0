package anomaly

// This file detects a common fault of a recording: the client logged an object's default text, such as Java's
// "[B@1b6d3586", in place of its content. Two equal values then look different, which causes false violations.
// Every finished Anomaly is searched for such text, and gets advice if it has some.

import (
	"cmp"
	"slices"
	"strings"

	"pinyon/consistency/anomaly/internal/wording"
	"pinyon/internal/lazyregexp"
)

// addressPattern matches what programs print for an object that has no text of its own.
var addressPattern = lazyregexp.New(`#object ?\[[^\]]*0x[0-9a-f]+[^\]]*\]` + // Clojure
	`|\[+([BCDFIJSZ]|L[\w.$]+;)@[0-9a-f]{1,8}\b|\b([a-z]\w*\.)+[A-Z][\w$]*@[0-9a-f]{4,8}\b` + // Java
	`|\b[A-Z][\w$]*@(\d{0,3}[a-f][0-9a-f]{4,7}|\d{4,7}[a-f][0-9a-f]{0,3})($|[^\w.])` + // a class without a package
	`|\b0x(c[0-9a-f]{9}|140[0-9a-f]{8}|7f[0-9a-f]{10})\b` + // Go, C
	`|#?<[^<>]*( at |:)0x[0-9a-fA-F]{6,}[^<>]*>|\[object [A-Z]\w*\]`) // Python, Ruby, JavaScript

// addressAdvice returns a warning if one of the operations of a holds an address in place of a value, and
// otherwise "". It searches an operation's unshortened text (text.Whole) where that is available.
func (a *Anomaly) addressAdvice() string {
	for _, op := range slices.Backward(a.Ops) {
		if found := addressPattern().FindString(cmp.Or(op.text.Whole, op.Text)); found != "" {
			return Clip(strings.TrimRight(found, `" ,`), wording.MaxQuoted) +
				" looks like the address of an object, not its content, so equal values may differ here. " +
				"Make the client record the content."
		}
	}
	return ""
}
