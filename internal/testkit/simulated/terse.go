package simulated

// This file has key-value stores whose outputs reveal less than usual: a count in place of a value, keys
// without their values, or a version that cannot be predicted. They test how the models read such outputs.

import (
	"maps"
	"slices"
	"strings"
)

// terseStores lists the stores of this file.
func terseStores() []*Store {
	readAfterDelete := script(keyX, scripted{"put", "901"}, scripted{"delete", "", "1"}, scripted{"+get", "", "901"})
	staleRead := script(keyX, scripted{"put", "901"}, scripted{"put", "902"}, scripted{"+get", "", "901"})
	versionUsedTwice := script(keyZ, scripted{"put", "[901,0]", "7"}, scripted{"+put", "[902,7]", "7"})
	return []*Store{
		newKeyedStore(Store{Model: "kv", Variant: "delete counts", Answers: "*:*=value", UnknownStart: true, InfersFormat: true,
			violation: readAfterDelete}, countingDeletes),
		newStore(Store{Model: "kv", Variant: "names", UnknownStart: true, InfersFormat: true,
			violation: staleRead}, listingNames),
		newKeyedStore(Store{Model: "versioned-kv:gaps", violation: versionUsedTwice}, versionedWithGaps),
	}
}

// countingDeletes is the chooser of a key that holds a number, or 0 if it is absent. A delete returns how many
// keys it removed. The other operations, get, put and compare-and-set, are those of an ordinary register.
func countingDeletes(held *int, c *client) call {
	if c.oneOf("delete", "other", "other") == "other" {
		return register("get", "put", "put", "cas")(held, c)
	}
	return call{f: "delete", apply: func() string {
		removed := min(*held, 1)
		*held = 0
		return toJSON(removed)
	}}
}

// listingNames is the chooser of a store whose listings return keys without their values.
func listingNames(store *map[string]int, c *client) call {
	f := c.oneOf("get", "put", "put", "delete", "list")
	if f == "list" {
		return call{f: f, apply: func() string {
			return "[" + strings.Join(slices.Sorted(maps.Keys(*store)), ",") + "]"
		}}
	}
	key := c.key()
	switch f {
	case "put":
		value := c.newValue()
		return call{f: f, key: key, in: toJSON(value), apply: withoutOutput(func() { (*store)[key] = value })}
	case "delete":
		return call{f: f, key: key, apply: withoutOutput(func() { delete(*store, key) })}
	}
	return call{f: f, key: key, apply: func() string { return nullIfZero((*store)[key]) }}
}

// versionedWithGaps is the chooser of a key whose version grows by any amount. The input of a put is
// [value, expected version]. In half of the histories a successful put returns true and not the new version.
func versionedWithGaps(s *struct{ value, version int }, c *client) call {
	if c.oneOf("get", "put") == "get" {
		return call{f: "get", apply: func() string {
			if s.version == 0 {
				return "null"
			}
			return toJSON([]int{s.value, s.version})
		}}
	}
	value := c.newValue()
	expected := pick(c, s.version, s.version, c.IntN(4))
	gap := 1 + c.IntN(3)
	returnsVersion := c.style%2 == 0
	return call{f: "put", in: toJSON([]int{value, expected}), apply: func() string {
		if expected != s.version {
			return "false"
		}
		s.value = value
		s.version += gap
		if returnsVersion {
			return toJSON(s.version)
		}
		return "true"
	}}
}
