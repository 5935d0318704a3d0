package yamlmodel

// This file remembers what derive.go has found for recent inputs and results. A check asks several questions about each
// operation, and most histories repeat a few inputs.

import (
	"hash/maphash"
	"sync/atomic"

	"pinyon/engine/history"
)

// effectCache is a direct-mapped cache for one fileOp. Its size is fixed, and it is safe for concurrent use.
type effectCache [1024]atomic.Pointer[cachedEffects]

// effectKey is all that the effects of a fileOp depend on.
type effectKey struct {
	input     history.Value
	output    fileOut
	isPending bool
}

type cachedEffects struct {
	key   effectKey
	list  []effect
	total bool
}

var cacheSeed = maphash.MakeSeed()

// effects is deriveEffects with a cache. The caller must not change the list.
func (in *fileIn) effects(out *fileOut) (list []effect, total bool) {
	key := effectKey{input: in.whole, isPending: out == nil}
	if out != nil {
		key.output = *out
	}
	slot := &in.op.cache[maphash.Comparable(cacheSeed, key)%uint64(len(in.op.cache))]
	if cached := slot.Load(); cached != nil && cached.key == key {
		return cached.list, cached.total
	}
	list, total = in.deriveEffects(out)
	slot.Store(&cachedEffects{key: key, list: list, total: total})
	return list, total
}
