package algo

// This file is a priority queue of int32 values with int64 keys, such as operations by the time of their return.
// It is a binary heap (Williams, "Heapsort", 1964), kept in a slice: the children of entry i are entries 2i+1 and
// 2i+2, and no child is less than its parent. Push and Pop take O(log n) time. Unlike container/heap, it allocates
// nothing for each entry.

// Heap is a priority queue, whose zero value is empty. Its first entry has the least key and, among equal keys,
// the least value.
type Heap []Entry

// Entry is a value, such as an operation, with the key by which it is compared.
type Entry struct {
	Key   int64
	Value int32
}

func (a Entry) less(b Entry) bool {
	return a.Key < b.Key || a.Key == b.Key && a.Value < b.Value
}

// Push adds an entry.
func (p *Heap) Push(key int64, value int32) {
	*p = AppendDoubling(*p, Entry{Key: key, Value: value})
	h := *p
	// Move the new entry up while it is less than its parent.
	for i := len(h) - 1; i > 0 && h[i].less(h[(i-1)/2]); i = (i - 1) / 2 {
		h[i], h[(i-1)/2] = h[(i-1)/2], h[i]
	}
}

// Pop removes the first entry, and returns its value. The heap must not be empty.
func (p *Heap) Pop() int32 {
	h := *p
	first := h[0].Value
	last := len(h) - 1
	h[0] = h[last]
	*p = h[:last]
	// The last entry has taken the place of the first. Move it down while c, its lesser child, is less than it.
	for i := 0; ; {
		c := 2*i + 1
		if c+1 < last && h[c+1].less(h[c]) {
			c++
		}
		if c >= last || !h[c].less(h[i]) {
			return first
		}
		h[i], h[c] = h[c], h[i]
		i = c
	}
}
