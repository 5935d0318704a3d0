package walk

// This file has the kinds of content of a cell. Each numbers its values, and says what an action does to them.

// content is the meaning of the values of one cell.
type content interface {
	// after returns the value after u, and whether u is legal. Either value may be anyValue.
	after(value int64, u use) (int64, bool)
}

// number is an integer.
type number struct{ name string }

func (number) after(value int64, u use) (int64, bool) {
	switch {
	case u.verb == finds:
		return u.arg, value == u.arg || value == anyValue
	case u.verb == stores:
		return u.arg, true
	}
	sum := value + u.arg
	overflows := (sum < value) != (u.arg < 0)
	if value == anyValue || overflows {
		return anyValue, true
	}
	return sum, true
}

// member is 1 if a set has a certain element, and otherwise 0.
type member struct{ number }

// container is a content that holds elements. They must be added in one known order.
type container interface {
	content
	// next returns the addition of the element that comes out next, or noElement. value must not be anyValue.
	next(value int64) use
}

var noElement = use{action{adds, -1}, -1}

// queue has as its value the number of elements that have left it.
type queue struct {
	added  []use
	places map[int64]int64 // by element: its index in added, or anyValue if it has several
}

func (q *queue) next(value int64) use {
	if value == int64(len(q.added)) {
		return noElement
	}
	return q.added[value]
}

func (q *queue) after(value int64, u use) (int64, bool) {
	switch {
	case u.verb == adds:
		q.note(u)
	case u.verb == finds && value != anyValue:
		return value, q.next(value).arg == u.arg
	case u.verb == finds && u.arg == noElement.arg:
		return int64(len(q.added)), true
	case u.verb == finds:
		if place, wasAdded := q.places[u.arg]; wasAdded {
			return place, true
		}
	case value != anyValue:
		return min(value+1, int64(len(q.added))), true
	}
	return value, true
}

// note records an addition, unless that has just been done for another value.
func (q *queue) note(u use) {
	place := int64(len(q.added))
	if place > 0 && q.added[place-1] == u {
		return
	}
	if _, repeats := q.places[u.arg]; repeats {
		place = anyValue
	}
	q.places[u.arg] = place
	q.added = append(q.added, u)
}

// stack has as its value an index into entries. The first entry is the empty stack.
type stack struct{ entries []stackEntry }

type stackEntry struct {
	top   use
	below int64 // a value
}

func (s *stack) next(value int64) use { return s.entries[value].top }

func (s *stack) after(value int64, u use) (int64, bool) {
	switch {
	case u.verb == adds:
		s.entries = append(s.entries, stackEntry{top: u, below: value})
		return int64(len(s.entries) - 1), true
	case value == anyValue && u.verb == finds && u.arg == noElement.arg:
		return 0, true
	case value == anyValue:
		return anyValue, true
	case u.verb == finds:
		return value, s.next(value).arg == u.arg
	}
	return s.entries[value].below, true
}
