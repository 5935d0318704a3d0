package simulated

// This file has the stores for the model "cache". A cache may evict an entry at any time, so a get may always
// miss. It must not return a value that was evicted, has expired or was deleted.

import (
	"cmp"
	"fmt"
	"slices"
)

// cacheStores lists the stores of this file.
func cacheStores() []*Store {
	reappears := script(keyZ, scripted{"put", "901"}, scripted{"get", "", "901"},
		scripted{"get", "", "null"}, scripted{"+get", "", "901"})
	expired := script(keyZ, scripted{"put-with-ttl", `[901,"1ms"]`},
		scripted{"get", "", "901"}, scripted{"+get", "", "901"})
	deleted := script(keyZ, scripted{"put", "901"}, scripted{"delete"},
		scripted{"wait"}, scripted{"+get", "", "901"})
	return []*Store{
		newStore(Store{Model: "cache", Answers: getOrPutAnswers, UnknownStart: true, violation: reappears},
			cache{}.choose),
		newStore(Store{Model: "cache:ttl=9ms", Answers: getOrPutAnswers, UnknownStart: true, violation: expired},
			cache{ttl: 9}.choose),
		newStore(Store{Model: "cache:dropped", Answers: getOrPutAnswers, UnknownStart: true, violation: reappears},
			cache{dropsWrites: true}.choose),
		newStore(Store{Model: "cache:late:ttl=30ms", Answers: getOrPutAnswers, violation: deleted},
			cache{ttl: 30, dropsWrites: true, buffersWrites: true}.choose),
	}
}

// cache is a kind of cache. All kinds evict at random.
type cache struct {
	ttl         int  // the default lifetime of an entry in milliseconds; 0: unlimited
	dropsWrites bool // a write may be acknowledged and yet not stored
	// buffersWrites imitates the Go library ristretto. A put of a new key goes through a buffer, and so takes
	// effect late. A delete takes effect at once, and again through the buffer. A wait empties the buffer.
	buffersWrites bool
}

// cacheEntry is the value of a key. The value 0 stands for a delete.
type cacheEntry struct {
	key     string
	value   int
	expires int // a time in milliseconds
}

// cacheState is the contents of a cache.
type cacheState struct {
	entries map[string]cacheEntry // by key
	buffer  []cacheEntry          // writes that have yet to take effect, oldest first
}

// flush lets the first n buffered writes take effect.
func (s *cacheState) flush(n int) {
	for _, entry := range s.buffer[:n] {
		s.entries[entry.key] = entry
	}
	s.buffer = slices.Delete(s.buffer, 0, n)
}

// choose is the chooser of this kind of cache.
func (kind cache) choose(s *cacheState, c *client) call {
	rare := pick(c, "get", "clear") // makes clear half as frequent as the other rare operations
	f := c.oneOf("get", "get", "get", "get", "put", "put", "put", "get-or-put", "delete", "wait", rare)
	key := c.key()
	value := c.newValue()
	ttl := kind.ttl
	in := ""
	switch {
	case f == "wait":
		return call{f: f, apply: withoutOutput(func() { s.flush(len(s.buffer)) })}
	case f == "clear":
		return call{f: f, apply: withoutOutput(func() {
			clear(s.entries)
			s.buffer = nil
		})}
	case f == "put" && ttl > 0 && c.IntN(3) == 0:
		f = "put-with-ttl"
		ttl = 2 + c.IntN(20)
		in = fmt.Sprintf(`[%d,"%dms"]`, value, ttl)
	case f == "put" || f == "get-or-put":
		in = toJSON(value)
	}
	return call{f: f, key: key, in: in, apply: func() string {
		const unlimited = 1e6 // milliseconds; longer than any history
		return kind.access(s, c, f, cacheEntry{key: key, value: value, expires: c.now() + cmp.Or(ttl, unlimited)})
	}}
}

// access applies the operation f to the key of entry, and returns the output. If f writes, it stores entry.
func (kind cache) access(s *cacheState, c *client, f string, entry cacheEntry) (out string) {
	key := entry.key
	s.flush(c.IntN(len(s.buffer) + 1))
	if s.entries[key].expires < c.now() || c.IntN(8) == 0 { // expired, or evicted at random
		delete(s.entries, key)
	}
	held := s.entries[key].value
	switch {
	case f == "get", f == "get-or-put" && held != 0:
		return nullIfZero(held)
	case f == "get-or-put":
		out = "null"
	case f == "delete":
		entry = cacheEntry{key: key}
	case c.IntN(8) == 0: // a put that the cache refuses openly
		return "false"
	}
	if f != "delete" && kind.dropsWrites && c.IntN(4) == 0 {
		return out
	}
	if !kind.buffersWrites || held != 0 {
		s.entries[key] = entry
	}
	if kind.buffersWrites && (held == 0 || f == "delete") {
		s.buffer = append(s.buffer, entry)
	}
	return out
}

// getOrPutAnswers states that a get-or-put returns what it found. A faulty one may return its own input, as some
// correct clients do.
const getOrPutAnswers = "*:*=value"
