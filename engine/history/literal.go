package history

// This file has Literal, a value as text, and Cursor, which reads the parts of a Literal. Models use them to
// decode large nested inputs, such as transactions, without interning every part. The text is known to be
// canonical, so nothing here checks its syntax.

import (
	"iter"
	"strings"
)

// Literal is a value as its canonical JSON, which is what Value.Text returns. "" stands for Absent. Literals are
// equal exactly when their values are. Unlike a Value, a Literal is not interned, so it is much cheaper for a
// nested value that appears only once, such as a transaction.
//
// The methods assume canonical text. Use ParseLiteral for any other text.
type Literal string

// NullLiteral is the Literal of Null.
const NullLiteral Literal = "null"

// Literal returns v as a Literal.
func (v Value) Literal() Literal { return Literal(v.Text()) }

// Value returns l as a Value.
func (l Literal) Value() Value {
	if l == "" {
		return Absent
	}
	return fromCanonical(string(l))
}

// Kind is l.Value().Kind(), without interning strings and nested values.
func (l Literal) Kind() Kind {
	if l != "" {
		switch l[0] {
		case '[':
			return KindArray
		case '"':
			return KindString
		case '{':
			// The text is an object or a tagged value of EDN. canonicalObject returns the kind that it is.
			return canonicalObject(string(l))
		}
	}
	return l.Value().Kind()
}

// Cursor returns a cursor in front of l.
func (l Literal) Cursor() Cursor { return Cursor{text: string(l)} }

// Cursor walks nested arrays in one pass, without allocating:
//
//	if c := l.Cursor(); c.Enter() {
//		for c.More() {
//			use(c.Value())
//		}
//	}
//
// Enter, Int and Name report false and do not move if the next value is of another
// kind, or if the array has ended.
type Cursor struct {
	text string
	// at is the offset of the next value, or of the bracket that ends the current array.
	at int
}

// peek returns the next byte. The end of the text acts as the end of an array.
func (c *Cursor) peek() byte {
	if c.at < len(c.text) {
		return c.text[c.at]
	}
	return ']'
}

// advance moves to the offset end, which is just after a value, and past the comma that may follow.
func (c *Cursor) advance(end int) {
	if end < len(c.text) && c.text[end] == ',' {
		end++
	}
	c.at = end
}

// Rest returns the text that has not been read.
func (c *Cursor) Rest() string { return c.text[c.at:] }

// Skip moves past n bytes of Rest, which must lead to the start of a value.
func (c *Cursor) Skip(n int) { c.at += n }

// Enter moves into an array.
func (c *Cursor) Enter() bool {
	if c.peek() != '[' {
		return false
	}
	c.at++
	return true
}

// More reports whether the current array has another element. If not, it moves
// out of the array.
func (c *Cursor) More() bool {
	if c.peek() != ']' {
		return true
	}
	c.advance(min(c.at+1, len(c.text)))
	return false
}

// Literal reads any value. It returns "" at the end of an array.
func (c *Cursor) Literal() Literal {
	text := c.text
	from := c.at
	end := c.at
	// Most values are integers, so try digits first. A byte below '0' wraps around and fails the test too.
	for end < len(text) && text[end]-'0' <= 9 {
		end++
	}
	if end == len(text) || text[end] != ',' && text[end] != ']' {
		end = canonicalEnd(text, from)
	}
	c.advance(end)
	return Literal(c.text[from:end])
}

// Value reads any value. It returns Absent at the end of an array.
func (c *Cursor) Value() Value {
	if n, end, ok := shortInt(c.text, c.at); ok {
		c.advance(end)
		return Int(n)
	}
	return c.Literal().Value()
}

// Int reads an integer that fits an int64.
func (c *Cursor) Int() (n int64, ok bool) {
	from := c.at
	if b := c.peek(); b != '-' && b-'0' > 9 {
		return 0, false
	}
	n, ok = c.Value().Int64()
	if !ok {
		c.at = from
	}
	return n, ok
}

// Name reads a string, keyword or symbol, as Value.Str does.
func (c *Cursor) Name() (name string, ok bool) {
	from := c.at
	switch {
	case c.peek() == '"':
		name, end, _ := unquote(c.text, from)
		c.advance(end)
		return name, true
	case c.peek() != '{':
		return "", false
	// A keyword, {"$kw":"name"}, is read without interning. keywordPrefix is that text up to the name.
	case strings.HasPrefix(c.text[from:], keywordPrefix):
		if name, end, _ := unquote(c.text, from+len(keywordPrefix)-1); c.text[end] == '}' {
			c.advance(end + 1)
			return name, true
		}
	}
	name, ok = c.Value().Str()
	if !ok {
		c.at = from
	}
	return name, ok
}

// Members yields the keys and values of an object or map, and nothing for any
// other kind.
func (l Literal) Members() iter.Seq2[Literal, Literal] {
	return func(yield func(key, value Literal) bool) {
		switch c := l.Cursor(); l.Kind() {
		case KindObject:
			for c.at = 1; c.peek() != '}'; {
				key := c.Literal()
				c.at++ // the colon
				if !yield(key, c.Literal()) {
					return
				}
			}
		case KindMap:
			// The entries of a map are pairs [key,value]. More moves past the end of each pair.
			for c.at = len(`{"$map":[`); c.Enter() && yield(c.Literal(), c.Literal()); {
				c.More()
			}
		}
	}
}

// Get returns the member of an object or map with the string key name, or "".
func (l Literal) Get(name string) Literal {
	quoted := appendQuoted(make([]byte, 0, 32), name)
	for key, value := range l.Members() {
		if string(key) == string(quoted) {
			return value
		}
	}
	return ""
}
