package govalue

// This file notices that a value has been modified, even behind its pointers. A fingerprint is a hash of all the memory
// that a value reaches, with its addresses. So it is good only for comparing one value with itself at a later time.
// The value may be cyclic. What a closure or an unsafe.Pointer leads to cannot be seen.

import (
	"hash/maphash"
	"reflect"
	"sync"
	"unsafe"

	"pinyon/internal/algo"
)

// Fingerprint returns the fingerprint of x. It reads slices only up to their lengths.
func Fingerprint(x any) uint64 { return fingerprint(x, false) }

// FingerprintToCapacity is like Fingerprint, but also covers the spare capacity of slices. So it notices an append that
// may have overwritten the elements of a longer slice of the same array.
func FingerprintToCapacity(x any) uint64 { return fingerprint(x, true) }

func fingerprint(x any, toCapacity bool) uint64 {
	w := newMemoryWalk(toCapacity)
	defer w.release()
	hash := w.dynamicValue(reflect.ValueOf(x))
	// A sum does not depend on the order in which a map is visited.
	for _, e := range w.entries {
		hash += mix(uint64(e.address()), e.hash)
	}
	return hash
}

// A block is the memory that a pointer or a slice leads to: count values that have the layout elem. The block of a map
// has its address, the layout of the map's type, and the count isMap.
type block struct {
	start unsafe.Pointer
	elem  *layout
	count int
}

const isMap = -1

// An entry is a block that has been visited, with the hash of its own bytes.
type entry struct {
	block
	hash uint64
}

// A memoryWalk visits and hashes each block that a value reaches.
type memoryWalk struct {
	toCapacity bool
	isShallow  bool       // it visits no block
	skipped    PointerSet // the pointers that are not followed; may be nil

	entries []entry
	// byStart has the index of the first entry with each address, and others those of the rest, which are few. A map with
	// the simpler key is much faster.
	byStart map[unsafe.Pointer]int
	others  map[block]int

	// These are for a Watcher.
	met        []int // the entries to which a reference has led, even if they were known
	valuesRead int
}

var spareWalks = sync.Pool{New: func() any { return new(memoryWalk) }}

func newMemoryWalk(toCapacity bool) *memoryWalk {
	w := spareWalks.Get().(*memoryWalk)
	w.toCapacity = toCapacity
	return w
}

// release ends the use of w.
func (w *memoryWalk) release() {
	w.forget()
	w.skipped = nil
	spareWalks.Put(w)
}

// forget empties the tables of w.
func (w *memoryWalk) forget() {
	if cap(w.entries) > 64+16*len(w.entries) { // they have grown for a much larger value, and would be slow to clear
		w.entries = nil
		w.byStart = nil
	}
	clear(w.entries)
	clear(w.byStart)
	w.entries = w.entries[:0]
	w.others = nil
	w.met = w.met[:0]
}

// entryFor returns the index of the entry for b, and adds one without a hash if b is new.
func (w *memoryWalk) entryFor(b block) (index int, isNew bool) {
	if w.byStart == nil {
		w.byStart = map[unsafe.Pointer]int{}
	}
	index, isKnownStart := w.byStart[b.start]
	if !isKnownStart {
		w.byStart[b.start] = len(w.entries)
	} else if w.entries[index].block == b {
		return index, false
	} else if index, isKnown := w.others[b]; isKnown {
		return index, false
	} else {
		if w.others == nil {
			w.others = map[block]int{}
		}
		w.others[b] = len(w.entries)
	}
	w.entries = append(w.entries, entry{block: b})
	return len(w.entries) - 1, true
}

var fingerprintSeed = maphash.MakeSeed()

// mix returns a hash of two hashes, which depends on their order.
func mix(a, b uint64) uint64 { return algo.Scramble(a + algo.Scramble(b)) }

func hashOfBytes(start unsafe.Pointer, size uintptr) uint64 {
	return maphash.Bytes(fingerprintSeed, unsafe.Slice((*byte)(start), size))
}

// sliceHeader is how a slice is stored.
type sliceHeader struct {
	start            unsafe.Pointer
	length, capacity int
}

// value returns the hash of the value at p, without the blocks that it leads to. It visits those.
func (w *memoryWalk) value(p unsafe.Pointer, l *layout) (hash uint64) {
	w.valuesRead++
	for _, r := range l.plain {
		hash = mix(hash, hashOfBytes(unsafe.Add(p, r.offset), r.size))
	}
	for i := range l.parts {
		part := &l.parts[i]
		hash = mix(hash, w.part(unsafe.Add(p, part.offset), part))
	}
	return hash
}

// values is value for the elements of an array.
func (w *memoryWalk) values(b block) (hash uint64) {
	if b.elem.isAllPlain() {
		const bytesLikeOneValue = 512
		w.valuesRead += 1 + b.count*int(b.elem.size)/bytesLikeOneValue
		return hashOfBytes(b.start, uintptr(b.count)*b.elem.size)
	}
	for i := range uintptr(b.count) {
		hash = mix(hash, w.value(unsafe.Add(b.start, i*b.elem.size), b.elem))
	}
	return hash
}

// dynamicValue is value for the content of an interface, which is invalid if the interface is nil.
func (w *memoryWalk) dynamicValue(v reflect.Value) uint64 {
	if !v.IsValid() {
		return 0
	}
	typeAddress := reflect.ValueOf(v.Type()).Pointer()
	return mix(uint64(typeAddress), w.value(addressable(v).Addr().UnsafePointer(), layoutOf(v.Type())))
}

// part is value for the part of a value that is stored at p.
func (w *memoryWalk) part(p unsafe.Pointer, part *part) uint64 {
	switch part.kind {
	case reflect.String:
		return maphash.String(fingerprintSeed, *(*string)(p))
	case reflect.Array:
		return w.values(block{p, part.elem, part.typ.Len()})
	case reflect.Interface:
		return w.dynamicValue(reflect.NewAt(part.typ, p).Elem().Elem())
	case reflect.Struct:
		if part.typ != syncMapType {
			return 0
		}
		return w.syncMap((*sync.Map)(p))
	case reflect.Slice:
		s := (*sliceHeader)(p)
		count := s.length
		if w.toCapacity {
			count = s.capacity
		}
		w.visit(block{s.start, part.elem, count})
		return hashOfBytes(p, unsafe.Sizeof(*s))
	}
	// What is left is stored as one address.
	address := *(*unsafe.Pointer)(p)
	switch {
	case address == nil:
	case part.kind == reflect.Chan: // its elements cannot be read without removing them
		return mix(uint64(uintptr(address)), uint64(reflect.NewAt(part.typ, p).Elem().Len()))
	case part.kind == reflect.Map:
		w.visit(block{address, layoutOf(part.typ), isMap})
	case !w.skipped[address]:
		w.visit(block{address, part.elem, 1})
	}
	return uint64(uintptr(address))
}

// syncMap is value for a sync.Map, whose entries can only be read through its methods.
func (w *memoryWalk) syncMap(m *sync.Map) (hash uint64) {
	for key, elem := range m.Range {
		hash += mix(w.dynamicValue(reflect.ValueOf(key)), w.dynamicValue(reflect.ValueOf(elem)))
	}
	return hash
}

// visit gives b an entry, unless it has one.
func (w *memoryWalk) visit(b block) {
	if w.isShallow || b.count == 0 || b.elem.size == 0 {
		return
	}
	i, isNew := w.entryFor(b)
	w.met = append(w.met, i)
	if isNew {
		hash := w.hashOf(b) // which appends to the entries
		w.entries[i].hash = hash
	}
}

// hashOf returns the present hash of b, and visits the blocks that it leads to.
func (w *memoryWalk) hashOf(b block) (hash uint64) {
	if b.count != isMap {
		return w.values(b)
	}
	part := &b.elem.parts[0]
	m := reflect.NewAt(part.typ, unsafe.Pointer(new(b.start))).Elem()
	key := reflect.New(part.key.typ)
	elem := reflect.New(part.elem.typ)
	for it := m.MapRange(); it.Next(); {
		key.Elem().SetIterKey(it)
		elem.Elem().SetIterValue(it)
		hash += mix(w.value(key.UnsafePointer(), part.key), w.value(elem.UnsafePointer(), part.elem))
	}
	return hash
}
