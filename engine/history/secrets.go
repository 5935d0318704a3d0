package history

// This file hides secrets in the free text of a history as it is stored, so that no report or counterexample has them.
// Drivers often quote their connection string in an error.

import (
	"strconv"
	"strings"

	"pinyon/internal/algo"
	"pinyon/internal/redact"
)

// setError stores the error of operation i.
func (h *Raw) setError(i int, text string) {
	if text != "" {
		text = redact.Recorded(text)
	}
	h.errors.set(i, h.n, h.room(), text)
}

// setNode stores the node of operation i, which may be named by an address with a password.
func (c *calls) setNode(i int, recorded string) { c.node.set(i, c.n, c.room(), c.nodeName(recorded)) }

// nodeName returns the name of a node without secrets. A verdict may rest on which nodes are the same, so addresses that
// differ only in their hidden parts get different names, such as "a:***@db" and "a:***@db #2".
func (c *calls) nodeName(recorded string) string {
	if !redact.MayBeAddress(recorded) {
		return recorded
	}
	if name, isKnown := c.nodeNames[recorded]; isKnown {
		return name
	}
	if c.nodeNames == nil {
		c.nodeNames = map[string]string{}
		c.timesHidden = map[string]int{}
	}
	recorded = strings.Clone(recorded) // it may be a part of a file
	name := redact.Node(recorded)
	c.timesHidden[name]++
	if n := c.timesHidden[name]; n > 1 {
		name += " #" + strconv.Itoa(n)
	}
	c.nodeNames[recorded] = name
	c.nodeNames[name] = name // an operation may be read and stored again
	return name
}

// hideSecrets gives the nodes the names that their operations have. It replaces the map, which may be a caller's.
func (e *ClockError) hideSecrets() {
	if e.ByNode == nil {
		return
	}
	byName := map[string]int64{}
	for recorded, bound := range e.ByNode {
		name := redact.Node(recorded)
		if other, isKnown := byName[name]; isKnown { // two addresses differ only in their passwords
			bound = max(bound, other)
		}
		byName[name] = bound
	}
	e.ByNode = byName
}

// WithoutSecrets returns the note with any passwords hidden.
func (n Note) WithoutSecrets() Note {
	n.Name = redact.Name(n.Name)
	n.Detail = withoutSecrets("", n.Detail)
	return n
}

// withoutSecrets hides the passwords in each string of v. field is the name of the member that holds v, or "".
func withoutSecrets(field string, v Value) Value {
	if v.Kind() == KindString {
		text, _ := v.Str()
		return String(redact.Field(field, text))
	}
	if members, ok := v.Members(); ok {
		for i, m := range members {
			name, _ := m.Key.Str()
			members[i] = Member{withoutSecrets("", m.Key), withoutSecrets(name, m.Value)}
		}
		if object, err := Object(members...); err == nil {
			return object
		}
		// Two keys differed only in their passwords.
		return Array(algo.Map(members, func(m Member) Value { return Array(m.Key, m.Value) })...)
	}
	if v.Kind() == KindTag {
		parts, _ := v.Elems()
		name, _ := parts[0].Str()
		return Tag(name, withoutSecrets(field, parts[1]))
	}
	return v.MapParts(func(e Value) Value { return withoutSecrets(field, e) })
}
