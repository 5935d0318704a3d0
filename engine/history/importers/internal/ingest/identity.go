package ingest

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/internal/lazyregexp"
)

// Java prints an object that has no text of its own as its class and where it
// lives: "[B@7ff1c9b" is some array of bytes. Clojure puts that into #object.
// Python and JavaScript have their own ways. Such a text says nothing of the
// value: two reads of one value print as two, and later objects at the same
// place print as one.

var (
	// Arrays, and classes with their package: an address as ann@cafe is none.
	javaIdentity  = lazyregexp.New(`^(\[+([BCDFIJSZ]|L[\w.$]+;)|([\w$]+\.)+[A-Z][\w$]*)@[0-9a-f]{1,8}$`)
	otherIdentity = lazyregexp.New(`^<.* (object )?at 0x[0-9a-fA-F]+>$|^\[object \w+\]$|^#<[\w.$]+@[0-9a-f]+(: .*)?>$`)
)

// mayHoldIdentity is a quick test, since it sees every value.
func mayHoldIdentity(v history.Literal) bool {
	s := string(v)
	return strings.Contains(s, `"`) && (strings.Contains(s, "@") || strings.Contains(s, "ject") || strings.Contains(s, " at 0x"))
}

// lockNames are the operations that mean the same whatever their values are.
var lockNames = map[string]bool{"acquire": true, "try-acquire": true, "release": true, "lock": true, "unlock": true,
	"acquire-read": true, "acquire-write": true}

// checkObjects refuses values that are only the identity of an object, and
// takes the identity off objects that also have a text: two of the same text
// are one value.
func (b *builder) checkObjects() error {
	for i := range b.events.N {
		ev := b.events.At(i)
		if ev.Kind != EvInvoke && ev.Kind != EvOK || !mayHoldIdentity(ev.Value) || b.clients.get(ev.Process) == nil {
			continue
		}
		v, identity := withoutIdentity(ev.Value.Value())
		if identity == history.Absent {
			ev.Value = v.Literal()
			continue
		}
		problem := fmt.Sprintf("in %s, %s is an object's address or identity, not its value; make the client log the value itself", orOp(ev.F), b.src.Written(identity.Literal()))
		if !lockNames[ev.F] {
			return b.src.ErrorOn(ev.Line, "%s: %s", ev.Who(), problem)
		}
		b.identity = cmp.Or(b.identity, fmt.Sprintf("line %d: %s", ev.Line, problem))
	}
	return nil
}

// withoutIdentity returns v with its objects as their class and their text, and
// the first value in it that is nothing but an identity; Absent: none.
func withoutIdentity(v history.Value) (same, identity history.Value) {
	switch v.Kind() {
	case history.KindString:
		if s, _ := v.Str(); javaIdentity().MatchString(s) || otherIdentity().MatchString(s) {
			return v, v
		}
	case history.KindTag:
		return objectWithout(v)
	}
	same = v.MapParts(func(part history.Value) history.Value {
		part, found := withoutIdentity(part)
		identity = cmp.Or(identity, found)
		return part
	})
	return same, identity
}

// objectWithout reads #object[class 0x7ff1c9b text].
func objectWithout(v history.Value) (same, identity history.Value) {
	parts, _ := v.Elems()
	name, _ := parts[0].Str()
	if name != "object" {
		parts[1], identity = withoutIdentity(parts[1])
		return history.Tag(name, parts[1]), identity
	}
	elems, _ := parts[1].Elems()
	if len(elems) != 3 {
		return v, history.Absent
	}
	text, _ := elems[2].Str()
	_, hash, _ := strings.Cut(text, "@")
	if hash != "" && len(hash) <= 8 && strings.Trim(hash, "0123456789abcdef") == "" { // a hash code as Java prints it
		return v, elems[2]
	}
	return history.Tag(name, history.Array(slices.Delete(elems, 1, 2)...)), history.Absent
}
