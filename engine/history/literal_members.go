package history

import "iter"

// Members yields the keys and values of an object or map, and nothing for any
// other kind.
func (l Literal) Members() iter.Seq2[Literal, Literal] {
	return func(yield func(key, value Literal) bool) {
		switch c := l.Cursor(); l.Kind() {
		case KindObject:
			for c.at = 1; c.peek() != '}'; {
				key := c.Literal()
				if c.at++; !yield(key, c.Literal()) {
					return
				}
			}
		case KindMap:
			for c.at = len(`{"$map":[`); c.Enter() && yield(c.Literal(), c.Literal()); {
				c.More()
			}
		}
	}
}
