package models

import (
	"hash/maphash"
	"iter"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/traits"
	"pinyon/models/internal/decode"
)

// DequeIn is an input of deque.
type DequeIn struct {
	F    string
	Elem history.Value
}

// Line is an immutable list that grows and shrinks at both ends. Lines with the
// same elements need not be ==, since they may have grown from other positions;
// sameLine compares them.
type Line struct {
	at    Map   // elements by position
	first int64 // position of the first
	sum   uint64
}

// Len returns the number of elements.
func (l Line) Len() int { return l.at.Len() }

// At returns element i, counted from the front.
func (l Line) At(i int) history.Value { return l.at.Get(history.Int(l.first + int64(i))) }

// The sum is a polynomial hash whose lowest power belongs to the last element.
// base is odd, so it has an inverse, by which the last element is taken out.
var inverse = func() uint64 {
	x := base // each round doubles the number of right bits, from 3
	for range 5 {
		x *= 2 - base*x
	}
	return x
}()

func hashOf(v history.Value) uint64 { return maphash.Comparable(seed, v) }

func (l Line) pushBack(v history.Value) Line {
	at := l.at.put(history.Int(l.first+int64(l.Len())), v)
	return Line{at, l.first, l.sum*base + hashOf(v)}
}

func (l Line) pushFront(v history.Value) Line {
	at := l.at.put(history.Int(l.first-1), v)
	return Line{at, l.first - 1, l.sum + hashOf(v)*power(l.Len())}
}

func (l Line) popFront() Line {
	at := l.at.remove(history.Int(l.first))
	return Line{at, l.first + 1, l.sum - hashOf(l.At(0))*power(l.Len()-1)}
}

func (l Line) popBack() Line {
	at := l.at.remove(history.Int(l.first + int64(l.Len()-1)))
	return Line{at, l.first, (l.sum - hashOf(l.At(l.Len()-1))) * inverse}
}

// sameLine reports whether two lines have the same elements. The usual case,
// the same operations in another order, is the same map.
func sameLine(a, b Line) bool {
	if a.first == b.first || a.Len() != b.Len() {
		return a.at == b.at
	}
	next, stop := iter.Pull(b.words())
	defer stop()
	for v := range a.words() {
		if w, _ := next(); v != w {
			return false
		}
	}
	return true
}

// words yields the elements, front first, as people write them.
func (l Line) words() iter.Seq[string] {
	return func(yield func(string) bool) {
		tree(l.at).walk(func(_ history.Value, elem any) bool { return yield(elem.(history.Value).Label()) })
	}
}

// Deque is a queue with two ends that starts with the given elements, front
// first.
func Deque(initial ...history.Value) spec.Model[Line, DequeIn, history.Value] {
	first := Line{}
	for _, v := range initial {
		first = first.pushBack(v)
	}
	return spec.Model[Line, DequeIn, history.Value]{
		Name: "deque", Family: traits.Container,
		Init:  func() Line { return first },
		Apply: dequeApply,
		States: func() spec.States[Line] {
			return newByHash(func(l Line) uint64 { return l.sum }, sameLine)
		},
		ReadOnly: func(in DequeIn, out *history.Value) bool {
			pops := strings.HasPrefix(in.F, "pop-")
			return strings.HasPrefix(in.F, "peek-") || pops && out != nil && *out == history.Null
		},
		Text: func(in DequeIn, out *history.Value) string {
			if strings.HasPrefix(in.F, "push-") {
				return in.F + " " + in.Elem.Label()
			}
			return answered(in.F, out, "empty")
		},
		Describe: func(s Line) string { return listed("[", s.Len(), s.words(), " ", "]") },
		Elements: describeElements(initial, dequeAccess),

		Refusable: returnsValue[DequeIn],
	}.Sealed()
}

// dequeAccess says what an operation does to the elements, whichever end it uses.
func dequeAccess(in DequeIn, out *history.Value) spec.Access {
	verb, _, _ := strings.Cut(in.F, "-")
	return elementOps[DequeIn]{"push", "pop"}.access(DequeIn{verb, in.Elem}, out)
}

func dequeApply(s Line, in DequeIn) (next Line, out history.Value, ok bool) {
	if in.Elem == history.Null {
		panic("cannot push null: it means that the deque is empty")
	}
	switch in.F {
	case "push-front":
		return s.pushFront(in.Elem), history.Absent, true
	case "push-back":
		return s.pushBack(in.Elem), history.Absent, true
	case "pop-front", "pop-back", "peek-front", "peek-back":
	default:
		panic(noSuch("deque", in.F))
	}
	if s.Len() == 0 {
		return s, history.Null, true
	}
	switch in.F {
	case "pop-front":
		return s.popFront(), s.At(0), true
	case "pop-back":
		return s.popBack(), s.At(s.Len() - 1), true
	case "peek-front":
		return s, s.At(0), true
	}
	return s, s.At(s.Len() - 1), true
}

func dequeEntry() Entry {
	push, take := decode.AddElementOp[DequeIn], decode.TakeElementOp[DequeIn]
	return entry(Entry{
		Name:    "deque",
		Doc:     "A double-ended queue. enqueue adds at the back; dequeue and peek use the front.",
		Initial: "The deque starts empty. To change that, give --init an array of elements, front first.",
		Traits: traits.Of{
			Family: traits.Container, FromBack: []string{"pop-back", "peek-back"},
			Inference: traits.Inference{Ties: []traits.Tie{{YieldsTo: "queue"}}},
		},
		prepare: decode.IgnoreMessageIDs("push-front", "push-back"),
	}, []decode.Operation[DequeIn, history.Value]{
		push("push-front", "add-first", "offer-first", "lpush", "append-left"),
		push("push-back", "add-last", "enqueue", "offer-last", "offer", "add", "rpush", "append"),
		take("", "pop-front", "poll-first", "remove-first", "dequeue", "poll", "lpop", "pop-left"),
		take("", "pop-back", "poll-last", "remove-last", "rpop"),
		take("", "peek-front", "peek-first", "peek", "get-first", "front"),
		take("", "peek-back", "peek-last", "get-last", "back"),
	}, startingWith(Deque))
}
