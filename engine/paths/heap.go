package paths

// minHeap is a binary heap of values by key; of equal keys, the least value is
// first. Unlike container/heap, it allocates nothing per entry.
type minHeap []heapEntry

type heapEntry struct {
	key   int64
	value int32
}

func (a heapEntry) less(b heapEntry) bool {
	return a.key < b.key || a.key == b.key && a.value < b.value
}

func (p *minHeap) push(key int64, value int32) {
	*p = append(*p, heapEntry{key, value})
	h := *p
	for i := len(h) - 1; i > 0 && h[i].less(h[(i-1)/2]); i = (i - 1) / 2 {
		h[i], h[(i-1)/2] = h[(i-1)/2], h[i]
	}
}

// pop removes the first value. The heap must not be empty.
func (p *minHeap) pop() int32 {
	h := *p
	first, last := h[0].value, len(h)-1
	h[0], *p = h[last], h[:last]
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
