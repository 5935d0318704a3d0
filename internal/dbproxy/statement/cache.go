package statement

// This file remembers the descriptions of recent SQL texts, since applications repeat them.

import (
	"hash/maphash"
	"sync"
)

// maxCached is the number of descriptions at which the cache starts afresh.
const maxCached = 4096

// A cacheKey identifies a text by two hashes, because the text itself may have values in it.
type cacheKey struct {
	hashes  [2]uint64
	dialect Dialect
	isCut   bool
}

var (
	seeds      = [2]maphash.Seed{maphash.MakeSeed(), maphash.MakeSeed()}
	cacheMutex sync.Mutex
	cache      = map[cacheKey]*Statement{}
)

// OfSQL describes a query, which may have several statements. isCut says that sql is only its beginning.
// It returns nil for an empty query.
func OfSQL(sql []byte, dialect Dialect, isCut bool) *Statement {
	hashes := [2]uint64{maphash.Bytes(seeds[0], sql), maphash.Bytes(seeds[1], sql)}
	key := cacheKey{hashes: hashes, dialect: dialect, isCut: isCut}
	cacheMutex.Lock()
	s, ok := cache[key]
	cacheMutex.Unlock()
	if ok {
		return s
	}
	s = describeSQL(string(sql), dialect, isCut)
	cacheMutex.Lock()
	defer cacheMutex.Unlock()
	if len(cache) >= maxCached {
		clear(cache)
	}
	cache[key] = s
	return s
}
