package govalue

// A model's state is often a map, which is copied (clone.go) and turned into a comparable key of bytes (key.go) at
// every step. Reflection makes that slow. This file has typed code for both jobs, for the most common maps: from
// int or string to int, string, bool or struct{}.

import (
	"cmp"
	"encoding/binary"
	"maps"
	"reflect"
	"slices"
)

// fastMap has the functions for one type of map. They are several times faster than reflection.
type fastMap struct {
	clone func(m any) any
	// Appends the entries of m in the order of their keys, so that equal maps give equal bytes.
	appendKey func(b []byte, m any) []byte
}

// fastMaps has those functions, by the type of the map.
var fastMaps = map[reflect.Type]*fastMap{}

func init() {
	addFastMaps(appendInt)
	addFastMaps(appendString)
}

// addFastMaps adds the maps with keys of type K. key appends the bytes of one such key.
func addFastMaps[K cmp.Ordered](key func([]byte, K) []byte) {
	addFastMap(key, appendInt)
	addFastMap(key, appendString)
	addFastMap(key, appendBool)
	addFastMap(key, func(b []byte, _ struct{}) []byte { return b })
}

// addFastMap adds map[K]V. key and value append the bytes of a key and of a value.
func addFastMap[K cmp.Ordered, V any](key func([]byte, K) []byte, value func([]byte, V) []byte) {
	fastMaps[reflect.TypeFor[map[K]V]()] = &fastMap{
		clone: func(m any) any { return maps.Clone(m.(map[K]V)) },
		appendKey: func(b []byte, x any) []byte {
			m := x.(map[K]V)
			keys := make([]K, 0, 16)
			for k := range m {
				keys = append(keys, k)
			}
			slices.Sort(keys)
			for _, k := range keys {
				b = value(key(b, k), m[k])
			}
			return b
		},
	}
}

func appendInt(b []byte, n int) []byte { return binary.AppendVarint(b, int64(n)) }

// appendString appends the length of s and then s, so that the bytes show where the string ends.
func appendString(b []byte, s string) []byte {
	return append(binary.AppendUvarint(b, uint64(len(s))), s...)
}
