package govalue

import (
	"container/list"
	"io"
	"math/big"
	"reflect"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

// tangle has every kind of reference, and shares memory with itself.
type tangle struct {
	flag    bool
	queue   *list.List
	number  *big.Int
	all     []int
	window  []int // a part of all
	first   *int  // points into all
	byName  map[string]*tangle
	boxed   any
	pair    [2]*string
	channel chan int
	err     error
	at      time.Time
}

func newTangle() *tangle {
	x := &tangle{queue: list.New(), number: big.NewInt(5), all: make([]int, 3, 8), err: io.EOF, at: time.Now()}
	x.queue.PushBack(1)
	x.queue.PushBack(2)
	x.window = x.all[1:2]
	x.first = &x.all[0]
	x.byName = map[string]*tangle{"self": x, "other": {}}
	x.boxed = struct{ counts map[int]int }{map[int]int{1: 1}}
	x.pair = [2]*string{new("a"), nil}
	return x
}

var changes = map[string]func(x *tangle){
	"field":          func(x *tangle) { x.flag = true },
	"list":           func(x *tangle) { x.queue.MoveToBack(x.queue.Front()) },
	"list element":   func(x *tangle) { x.queue.Back().Value = 3 },
	"big number":     func(x *tangle) { x.number.Add(x.number, x.number) },
	"slice":          func(x *tangle) { x.window[0]++ },
	"spare capacity": func(x *tangle) { _ = append(x.all, 1) },
	"map":            func(x *tangle) { delete(x.byName, "other") },
	"behind a map":   func(x *tangle) { x.byName["other"].flag = true },
	"interface":      func(x *tangle) { x.boxed.(struct{ counts map[int]int }).counts[1]++ },
	"array":          func(x *tangle) { *x.pair[0] = "b" },
}

func TestFingerprintNoticesChanges(t *testing.T) {
	for name, change := range changes {
		x := newTangle()
		visible, whole := Fingerprint(x), FingerprintToCapacity(x)
		if Fingerprint(x) != visible || FingerprintToCapacity(x) != whole {
			t.Fatal("the fingerprint of an unchanged value varies")
		}
		change(x)
		if FingerprintToCapacity(x) == whole || (Fingerprint(x) == visible) != (name == "spare capacity") {
			t.Errorf("%s: the change was misjudged", name)
		}
	}
	x := &tangle{channel: make(chan int, 1)}
	before := Fingerprint(x)
	x.channel <- 1
	if Fingerprint(x) == before {
		t.Error("a send was missed")
	}
}

func TestDeepCopyHasTheSameShapeAndSharesNothing(t *testing.T) {
	for name, change := range changes {
		x := newTangle()
		before := FingerprintToCapacity(x)
		c := DeepCopy(x, nil).(*tangle)
		if !reflect.DeepEqual(c, x) || c.byName["self"] != c || c.first != &c.all[0] || &c.window[0] != &c.all[1] ||
			cap(c.all) != 8 || c.err != io.EOF || c.at != x.at {
			t.Fatalf("the copy differs: %+v", c)
		}
		change(c)
		if FingerprintToCapacity(x) != before {
			t.Errorf("%s: a change of the copy has reached the original", name)
		}
		change(x)
		if !reflect.DeepEqual(c, x) {
			t.Errorf("%s: the change has another effect on the copy", name)
		}
	}
}

func TestDeepCopyJoinsOverlappingSlices(t *testing.T) {
	array := []int{0, 1, 2, 3}
	c := DeepCopy([2][]int{array[0:3:3], array[2:4]}, nil).([2][]int)
	if &c[0][2] != &c[1][0] || c[1][1] != 3 || &c[0][0] == &array[0] {
		t.Errorf("got %v", c)
	}
}

func TestDeepCopyKeepsTheGivenPointers(t *testing.T) {
	job, other := new(1), new(2)
	kept := PointerSet{}
	kept.Add(push{job})
	if c := DeepCopy([]*int{job, other}, kept).([]*int); c[0] != job || c[1] == other || *c[1] != 2 {
		t.Errorf("got %v", c)
	}
}

func TestWatcherNoticesChanges(t *testing.T) {
	for name, change := range changes {
		var w Watcher
		x := newTangle()
		if !w.After(w.Before(x)) || !w.IsIntact() {
			t.Fatal("an unchanged value counts as modified")
		}
		before := w.Before(x)
		change(x)
		if w.After(before) || w.IsIntact() {
			t.Errorf("%s: the change was missed", name)
		}
	}
}

func TestWatcherReadsLittleOfALargeStateAtEachStep(t *testing.T) {
	var w Watcher
	var state *node
	const steps = 5000
	read := 0
	for range steps {
		before := w.Before(state)
		read += before.walk.valuesRead
		state = &node{next: state}
		w.After(before)
	}
	if read > initialCredit+4*creditPerStep*steps {
		t.Errorf("it has read %d values", read)
	}
	// A change at the root is noticed at once, so that no later step can undo it.
	before := w.Before(state)
	state.err = io.EOF
	if before.credit >= 0 || w.After(before) {
		t.Errorf("the change was missed, or the credit of %d has paid for a whole verification", before.credit)
	}
}

// guarded has the types of the standard library that hide their content, or change without any change of content.
type guarded struct {
	mu       sync.RWMutex
	buffers  sync.Pool
	deadline *time.Time
	current  atomic.Pointer[int]
	byKey    sync.Map
}

func newGuarded() *guarded {
	x := &guarded{deadline: new(time.Unix(1, 0))}
	x.current.Store(new(1))
	x.byKey.Store("a", new(1))
	return x
}

func TestChangesInLibraryTypesAreNoticedAndKeptFromTheOriginal(t *testing.T) {
	for name, change := range map[string]func(x *guarded){
		"time":           func(x *guarded) { *x.deadline = x.deadline.Add(time.Second) },
		"atomic.Pointer": func(x *guarded) { *x.current.Load()++ },
		"sync.Map":       func(x *guarded) { x.byKey.Store("b", 2) },
		"behind a sync.Map": func(x *guarded) {
			elem, _ := x.byKey.Load("a")
			*elem.(*int)++
		},
	} {
		x := newGuarded()
		before := Fingerprint(x)
		change(DeepCopy(x, nil).(*guarded))
		if Fingerprint(x) != before {
			t.Errorf("%s: a change of the copy has reached the original", name)
		}
		change(x)
		if Fingerprint(x) == before {
			t.Errorf("%s: the change was missed", name)
		}
	}
}

func TestLocksAndPoolsAreNoContent(t *testing.T) {
	x := newGuarded()
	before := Fingerprint(x)
	x.mu.RLock()
	defer x.mu.RUnlock()
	x.buffers.Put(new(1))
	if Fingerprint(x) != before {
		t.Error("a value that is being read counts as modified")
	}
	if !DeepCopy(x, nil).(*guarded).mu.TryLock() {
		t.Error("the copy is locked, and nobody will unlock it")
	}
}
