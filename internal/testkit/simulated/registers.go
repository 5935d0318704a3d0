package simulated

// This file has the stores of single values (registers, keys of a key-value store, counters and generators of
// ids), and imitations of the APIs of two real stores, etcd and S2.

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
)

// registerStores lists the stores of this file. The variables at its top are violations. onBothKeys(f) makes the
// final calls: an operation f on each of keyX and keyY.
func registerStores() []*Store {
	staleRead := script(keyX, scripted{"write", "901"}, scripted{"write", "902"}, scripted{"+read", "", "901"})
	lostSwap := script(keyX,
		scripted{"put", "901"}, scripted{"swap", "902", "901"}, scripted{"+get-and-delete", "", "901"})
	lostAppend := script(keyX, scripted{"put", `"p"`}, scripted{"append", `"q"`}, scripted{"+get", "", `"p"`})
	versionUsedTwice := script(keyZ, scripted{"put", "[901,0]", "1"}, scripted{"+put", "[902,0]", "1"})
	lostAdd := script(keyZ,
		scripted{"add", "2"}, scripted{"read", "", "2"}, scripted{"add", "3"}, scripted{"+read", "", "2"})
	wrongTotal := script(keyZ, scripted{"add", "2"}, scripted{"add", "3"}, scripted{"+final-read", "", "2"})
	duplicateID := script(keyX, scripted{"generate", "", "901"}, scripted{"+generate", "", "901"})
	fallingIDs := script(keyX, scripted{"generate", "", "902"}, scripted{"generate", "", "901"})
	unwrittenValue := script("", scripted{"put", `{"key":"a","value":"p"}`},
		scripted{"+range", `{"start":"a"}`, `{"kvs":[{"key":"a","value":"never"}]}`})
	staleTail := script(keyZ, scripted{"append", `{"num_records":1,"record_hashes":[9]}`, `{"tail":1}`},
		scripted{"+check-tail", "", `{"tail":0}`})
	return []*Store{
		newKeyedStore(Store{Model: "register", UnknownStart: true, violation: staleRead}, register("read", "write")),
		newKeyedStore(Store{Model: "cas-register", UnknownStart: true, violation: staleRead},
			register("read", "write", "cas")),
		newKeyedStore(Store{Model: "kv", UnknownStart: true, violation: staleRead},
			register("get", "get", "put", "cas", "delete")),
		newStore(Store{Model: "kv", Variant: "sync.Map", Answers: getOrPutAnswers, UnknownStart: true,
			InfersFormat: true, violation: lostSwap},
			syncMap),
		newKeyedStore(Store{Model: "kv", Variant: "presence", UnknownStart: true, violation: staleRead},
			register("get", "get", "put", "replace", "replace", "exists", "delete")),
		newKeyedStore(Store{Model: "kv", Variant: "append", UnknownStart: true, violation: lostAppend}, appendable),
		newKeyedStore(Store{Model: "versioned-kv", violation: versionUsedTwice}, versioned),
		newKeyedStore(Store{Model: "counter", UnknownStart: true, violation: lostAdd},
			counter("read", "add", "add-and-get")),
		newKeyedStore(Store{Model: "counter-bounds", violation: lostAdd}, counter("read", "add")),
		newKeyedStore(Store{Model: "counter-final", finalCalls: onBothKeys("final-read"), violation: wrongTotal},
			counter("read", "add", "add", "final-read")),
		newKeyedStore(Store{Model: "unique-ids", violation: duplicateID}, ids("generate")),
		newKeyedStore(Store{Model: "monotonic-ids", violation: fallingIDs}, ids("generate", "read")),
		newKeyedStore(Store{Model: "client-monotonic-ids", violation: fallingIDs}, perClientIDs),
		newStore(Store{Model: "etcd", violation: unwrittenValue}, etcd),
		newKeyedStore(Store{Model: "s2", violation: staleTail}, s2),
	}
}

// register makes the chooser of a register with the named operations. It holds a number, or 0 for null. The
// input of cas (compare-and-set) is [expected value, new value].
func register(ops ...string) chooser[int] {
	return func(held *int, c *client) call {
		f := c.oneOf(ops...)
		v := c.newValue()
		switch f {
		case "write", "put":
			return call{f: f, in: toJSON(v), apply: withoutOutput(func() { *held = v })}
		case "delete":
			return call{f: f, apply: withoutOutput(func() { *held = 0 })}
		case "exists":
			return call{f: f, apply: func() string { return toJSON(*held != 0) }}
		case "replace":
			return call{f: f, in: toJSON(v), apply: func() string {
				if *held != 0 {
					*held = v
				}
				return toJSON(*held != 0)
			}}
		case "cas":
			from := pick(c, *held, *held, c.newValue()) // mostly the current value, so that it can succeed
			return call{f: f, in: "[" + nullIfZero(from) + "," + toJSON(v) + "]", apply: func() string {
				if *held != from {
					return "false"
				}
				*held = v
				return "true"
			}}
		}
		return call{f: f, apply: func() string { return nullIfZero(*held) }}
	}
}

// syncMap is the chooser of a map with the operations of Go's sync.Map. The value 0 stands for an absent key.
func syncMap(m *map[string]int, c *client) call {
	f := c.oneOf("get", "put", "swap", "swap", "get-or-put", "get-or-put", "get-and-delete", "compare-and-delete",
		"clear")
	key := c.key()
	v := c.newValue()
	in := toJSON(v)
	switch f {
	case "clear":
		return call{f: f, apply: withoutOutput(func() { clear(*m) })}
	case "get", "get-and-delete":
		v = 0 // to store 0 is to delete the key
		in = ""
	case "compare-and-delete": // half of the time, it expects the current value, if there is one
		v = cmp.Or(pick(c, (*m)[key], v), v)
		in = toJSON(v)
	}
	return call{f: f, key: key, in: in, apply: func() string {
		old := (*m)[key]
		switch {
		case f == "compare-and-delete":
			if old == v {
				delete(*m, key)
			}
			return toJSON(old == v)
		case f == "get", f == "get-or-put" && old != 0:
			return nullIfZero(old)
		}
		(*m)[key] = v
		if f == "put" {
			return ""
		}
		return nullIfZero(old)
	}}
}

// appendable is the chooser of a key that holds a string, to which clients can append. "" stands for null.
func appendable(held *string, c *client) call {
	f := c.oneOf("get", "get", "append", "append", "put")
	piece := fmt.Sprint(c.newValue(), ";")
	switch f {
	case "put":
		return call{f: f, in: toJSON(piece), apply: withoutOutput(func() { *held = piece })}
	case "append":
		return call{f: f, in: toJSON(piece), apply: withoutOutput(func() { *held += piece })}
	}
	return call{f: f, apply: func() string {
		if *held == "" {
			return "null"
		}
		return toJSON(*held)
	}}
}

// versioned is the chooser of a key whose version counts its puts. The input of a put is [value, expected
// version], and a get returns [value, version].
func versioned(s *struct{ value, version int }, c *client) call {
	if c.oneOf("get", "put") == "get" {
		return call{f: "get", apply: func() string {
			if s.version == 0 {
				return "null"
			}
			return toJSON([]int{s.value, s.version})
		}}
	}
	v := c.newValue()
	expected := pick(c, s.version, s.version, c.IntN(3))
	return call{f: "put", in: toJSON([]int{v, expected}), apply: func() string {
		if expected != s.version {
			return `"version-error"`
		}
		s.value = v
		s.version++
		return toJSON(s.version)
	}}
}

// amount draws a number to add to a counter. The amount of an unseen call is too large to explain any sum.
func (c *client) amount() int {
	if c.unseen {
		return 1000 * c.newValue()
	}
	return pick(c, 1, 1, 2, 5, -3)
}

// counter makes the chooser of a counter with the named operations. All but add and add-and-get are reads.
func counter(ops ...string) chooser[int] {
	return func(sum *int, c *client) call {
		f := c.oneOf(ops...)
		n := c.amount()
		switch f {
		case "add":
			return call{f: f, in: toJSON(n), apply: withoutOutput(func() { *sum += n })}
		case "add-and-get":
			return call{f: f, in: toJSON(n), apply: func() string {
				*sum += n
				return toJSON(*sum)
			}}
		}
		return call{f: f, apply: func() string { return toJSON(*sum) }}
	}
}

// ids makes the chooser of a generator of increasing ids, with gaps. A read returns the latest id.
func ids(ops ...string) chooser[int] {
	return func(last *int, c *client) call {
		f := c.oneOf(ops...)
		gap := c.IntN(2)
		return call{f: f, apply: func() string {
			if f == "generate" {
				*last += 1 + gap
			}
			return toJSON(*last)
		}}
	}
}

// perClientIDs is the chooser of a generator that gives each client a range of 10,000 ids of its own. So ids
// increase for each client, but not over all clients.
func perClientIDs(last *[maxClients]int, c *client) call {
	return call{f: "generate", apply: func() string {
		last[c.id]++
		return toJSON(10_000*(c.id+1) + last[c.id])
	}}
}

// etcdKey is a key as a range request of etcd returns it.
type etcdKey struct {
	Key      string `json:"key"`
	Value    string `json:"value"`
	Modified int    `json:"mod_revision"` // the revision of the latest put
	Version  int    `json:"version"`      // the number of puts since the key was created; 0 if it is absent
}

// etcdState is the keys of an etcd store.
type etcdState struct {
	changes int // so far; the store's revision is changes + 1, because an empty etcd is at revision 1
	keys    map[string]etcdKey
}

func (s *etcdState) put(key, value string) {
	s.changes++
	s.keys[key] = etcdKey{Key: key, Value: value, Modified: s.changes + 1, Version: s.keys[key].Version + 1}
}

// etcd is the chooser of an etcd store with the keys a and b. A range reads both, and a txn puts a key if its
// revision is still the one that the client saw.
func etcd(s *etcdState, c *client) call {
	f := c.oneOf("range", "range", "put", "put", "delete", "txn")
	key := pick(c, "a", "b")
	v := fmt.Sprint("v", c.newValue())
	// answer adds the current revision to a response.
	answer := func(o jsonObject) string { o["revision"] = s.changes + 1; return toJSON(o) }
	switch f {
	case "put":
		return call{f: f, in: toJSON(jsonObject{"key": key, "value": v}), apply: func() string {
			s.put(key, v)
			return answer(jsonObject{})
		}}
	case "delete":
		return call{f: f, in: toJSON(jsonObject{"key": key}), apply: func() string {
			deleted := min(1, s.keys[key].Version)
			s.changes += deleted
			delete(s.keys, key)
			return answer(jsonObject{"deleted": deleted})
		}}
	case "txn":
		seen := s.keys[key].Modified
		in := jsonObject{
			"compare": []jsonObject{{"key": key, "mod_revision": seen}},
			"then":    []jsonObject{{"op": "put", "key": key, "value": v}},
		}
		return call{f: f, in: toJSON(in), apply: func() string {
			same := s.keys[key].Modified == seen
			if same {
				s.put(key, v)
			}
			return answer(jsonObject{"succeeded": same})
		}}
	}
	return call{f: f, in: `{"start":"a","end":"c"}`, apply: func() string {
		kvs := slices.SortedFunc(maps.Values(s.keys), func(a, b etcdKey) int { return cmp.Compare(a.Key, b.Key) })
		return answer(jsonObject{"kvs": append([]etcdKey{}, kvs...), "count": len(kvs)})
	}}
}

// s2 is the chooser of a stream of the S2 log service. Its state is the tail: the number of records, which every
// call returns. An append adds one or two records, given by their hashes. Half of the appends are conditional:
// they are rejected unless the tail still equals match_seq_num.
func s2(tail *int, c *client) call {
	f := c.oneOf("append", "append", "read", "check-tail")
	answer := func() string { return toJSON(jsonObject{"tail": *tail}) }
	if f != "append" {
		return call{f: f, apply: answer}
	}
	hashes := []int{c.newValue(), c.newValue()}
	hashes = hashes[c.IntN(2):]
	match := pick(c, -1, *tail) // -1: no condition
	in := jsonObject{"num_records": len(hashes), "record_hashes": hashes}
	if match >= 0 {
		in["match_seq_num"] = match
	}
	return call{f: f, in: toJSON(in), apply: func() string {
		if match >= 0 && match != *tail {
			return rejected
		}
		*tail += len(hashes)
		return answer()
	}}
}
