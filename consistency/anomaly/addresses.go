package anomaly

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
)

// address matches what programs print for an object that has no text of its own.
var address = regexp.MustCompile(`#object ?\[[^\]]*0x[0-9a-f]+[^\]]*\]` + // Clojure
	`|\[+([BCDFIJSZ]|L[\w.$]+;)@[0-9a-f]{1,8}\b|\b([a-z]\w*\.)+[A-Z][\w$]*@[0-9a-f]{4,8}\b` + // Java
	`|\b[A-Z][\w$]*@(\d{0,3}[a-f][0-9a-f]{4,7}|\d{4,7}[a-f][0-9a-f]{0,3})($|[^\w.])` + // a class without a package
	`|\b0x(c[0-9a-f]{9}|140[0-9a-f]{8}|7f[0-9a-f]{10})\b` + // Go, C
	`|#?<[^<>]*( at |:)0x[0-9a-fA-F]{6,}[^<>]*>|\[object [A-Z]\w*\]`) // Python, Ruby, JavaScript

// addressAdvice warns if one of the operations holds an address in place of a value.
func (a *Anomaly) addressAdvice() string {
	for _, op := range slices.Backward(a.Ops) {
		if found := address.FindString(cmp.Or(op.text.whole, op.Text)); found != "" {
			return Clip(strings.TrimRight(found, `" ,`), quoted) +
				" looks like the address of an object, not its content, so equal values may differ here. Make the client record the content."
		}
	}
	return ""
}
