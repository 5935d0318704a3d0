package govalue

// This file copies a value together with all that its pointers lead to. The copy has the shape of the original: it has
// the same capacities and cycles, and what shares memory in the original does so in the copy. For example, the elements
// of a container/list point to a field within the list, and their copies point to that field of the new list.
//
// The walk of fingerprint.go lists the blocks of memory. Those that overlap are joined, and each of the rest is copied.
// Then every reference is redirected to the same place in the copy of its block.

import (
	"cmp"
	"maps"
	"reflect"
	"sort"
	"sync"
	"unsafe"

	"pinyon/internal/algo"
)

// A PointerSet is a set of addresses.
type PointerSet map[unsafe.Pointer]bool

// Add adds the addresses that x reaches.
func (s PointerSet) Add(x any) {
	w := newMemoryWalk(false)
	defer w.release()
	w.skipped = s
	w.dynamicValue(reflect.ValueOf(x))
	for _, e := range w.entries {
		s[e.start] = true
	}
}

// DeepCopy returns a copy of x that shares no memory with it, apart from the targets of the pointers in kept, and
// whatever a Fingerprint cannot see. kept may be nil.
func DeepCopy(x any, kept PointerSet) any {
	w := newMemoryWalk(true)
	defer w.release()
	w.skipped = kept
	w.dynamicValue(reflect.ValueOf(x))

	c := deepCopier{originals: outermost(w.entries)}
	c.copies = algo.Map(c.originals, block.shallowCopy)
	for _, b := range c.copies {
		c.redirectEach(b)
	}
	c.redirectInterface(reflect.ValueOf(&x).Elem())
	return x
}

func (b block) address() uintptr { return uintptr(b.start) }
func (b block) end() uintptr     { return b.address() + uintptr(b.count)*b.elem.size }

// shallowCopy returns a new block with the values of b.
func (b block) shallowCopy() block {
	original := reflect.SliceAt(b.elem.typ, b.start, b.count)
	copied := reflect.MakeSlice(original.Type(), b.count, b.count)
	reflect.Copy(copied, original)
	return block{copied.UnsafePointer(), b.elem, b.count}
}

// outermost returns blocks that cover those of the entries, except maps, and of which none lies within another. They are sorted
// by address.
func outermost(entries []entry) (outer []block) {
	var sorted []block
	for _, e := range entries {
		if e.count != isMap {
			sorted = append(sorted, e.block)
		}
	}
	algo.SortFunc(sorted, func(a, b block) int {
		return cmp.Or(cmp.Compare(a.address(), b.address()), cmp.Compare(b.end(), a.end()))
	})
	for _, b := range sorted {
		if len(outer) > 0 {
			last := &outer[len(outer)-1]
			if b.end() <= last.end() {
				continue
			}
			if b.address() < last.end() && b.elem.typ == last.elem.typ { // two overlapping slices of one array
				last.count = int((b.end() - last.address()) / b.elem.size)
				continue
			}
		}
		outer = append(outer, b)
	}
	return outer
}

// A deepCopier redirects references from the blocks of a value to their copies.
type deepCopier struct {
	originals, copies []block
	maps              map[unsafe.Pointer]unsafe.Pointer // from an original map to its copy
}

// redirectEach redirects the references in the values of b.
func (c *deepCopier) redirectEach(b block) {
	if len(b.elem.parts) == 0 {
		return
	}
	for i := range uintptr(b.count) {
		c.redirect(unsafe.Add(b.start, i*b.elem.size), b.elem)
	}
}

// redirect redirects the references in the value at p.
func (c *deepCopier) redirect(p unsafe.Pointer, l *layout) {
	for i := range l.parts {
		part := &l.parts[i]
		at := unsafe.Add(p, part.offset)
		switch part.kind {
		case reflect.Array:
			c.redirectEach(block{at, part.elem, part.typ.Len()})
		case reflect.Interface:
			c.redirectInterface(reflect.NewAt(part.typ, at).Elem())
		case reflect.Pointer, reflect.Slice: // a slice begins with a pointer
			*(*unsafe.Pointer)(at) = c.placeInCopy(*(*unsafe.Pointer)(at))
		case reflect.Map:
			*(*unsafe.Pointer)(at) = c.copyOfMap(reflect.NewAt(part.typ, at).Elem(), part)
		case reflect.Struct:
			if part.typ == syncMapType {
				c.refillSyncMap((*sync.Map)(at))
			} else {
				reflect.NewAt(part.typ, at).Elem().SetZero() // another goroutine may hold the original lock
			}
		}
	}
}

// refillSyncMap gives m, which shares its entries with the original, entries of its own.
func (c *deepCopier) refillSyncMap(m *sync.Map) {
	entries := maps.Collect(m.Range)
	*m = sync.Map{}
	for key, elem := range entries {
		c.redirectInterface(reflect.ValueOf(&key).Elem())
		c.redirectInterface(reflect.ValueOf(&elem).Elem())
		m.Store(key, elem)
	}
}

// redirectInterface redirects the references in the interface variable v. Its content cannot be changed in place.
func (c *deepCopier) redirectInterface(v reflect.Value) {
	if v.IsNil() {
		return
	}
	content := addressable(v.Elem())
	c.redirect(content.Addr().UnsafePointer(), layoutOf(content.Type()))
	v.Set(content)
}

// placeInCopy returns the address that corresponds to p, or p itself if it lies in no block that was copied.
func (c *deepCopier) placeInCopy(p unsafe.Pointer) unsafe.Pointer {
	i := sort.Search(len(c.originals), func(i int) bool { return c.originals[i].address() > uintptr(p) }) - 1
	if i < 0 || uintptr(p) >= c.originals[i].end() {
		return p
	}
	return unsafe.Add(c.copies[i].start, uintptr(p)-c.originals[i].address())
}

// copyOfMap returns the address of the copy of the map m, which is this part of a value.
func (c *deepCopier) copyOfMap(m reflect.Value, part *part) unsafe.Pointer {
	if copied, isKnown := c.maps[m.UnsafePointer()]; isKnown || m.IsNil() {
		return copied
	}
	copied := reflect.MakeMapWithSize(part.typ, m.Len())
	if c.maps == nil {
		c.maps = map[unsafe.Pointer]unsafe.Pointer{}
	}
	c.maps[m.UnsafePointer()] = copied.UnsafePointer()
	key := reflect.New(part.key.typ)
	elem := reflect.New(part.elem.typ)
	for it := m.MapRange(); it.Next(); {
		key.Elem().SetIterKey(it)
		elem.Elem().SetIterValue(it)
		c.redirect(key.UnsafePointer(), part.key)
		c.redirect(elem.UnsafePointer(), part.elem)
		copied.SetMapIndex(key.Elem(), elem.Elem())
	}
	return copied.UnsafePointer()
}
