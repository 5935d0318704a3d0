package simulated

// This file has the stores of queues, stacks, sets and logs. The state of each key is a list of its elements,
// oldest first.

import "slices"

// containerStores lists the stores of this file. Most variables at its top are violations. onBothKeys(f) makes the
// final calls: an operation f on each of keyX and keyY.
func containerStores() []*Store {
	takenTwice := func(put, take string) []Op {
		return script(keyX, scripted{put, "901"}, scripted{take, "", "901"}, scripted{"+" + take, "", "901"})
	}
	dequeuedTwice := takenTwice("enqueue", "dequeue")
	lost := script(keyZ, scripted{"enqueue", "901"}, scripted{"enqueue", "902"}, scripted{"+drain", "", "[902]"})
	missing := script(keyZ, scripted{"add", "901"}, scripted{"read", "", "[901]"},
		scripted{"add", "902"}, scripted{"+read", "", "[902]"})
	notTheLeast := script(keyZ, scripted{"insert", "901"}, scripted{"insert", "902"}, scripted{"+poll", "", "902"})
	overfilled := script(keyZ, scripted{"enqueue", "901"}, scripted{"enqueue", "902"}, scripted{"+enqueue", "903"})
	wronglyFull := script(keyZ, scripted{"enqueue", "901"}, scripted{"+enqueue", "902", "false"})
	lostEntry := script(keyZ, scripted{"append", "901", "0"}, scripted{"+get", "0", "null"})

	queue := container(front, "enqueue", "dequeue", "peek")
	unorderedQueue := container(anyElement, "enqueue", "dequeue", "peek")
	minQueue := container(least, "insert", "poll", "peek")
	drains := onBothKeys("drain")
	reads := onBothKeys("read")
	return []*Store{
		newKeyedStore(Store{Model: "queue", violation: dequeuedTwice}, queue),
		newKeyedStore(Store{Model: "queue", Variant: "batches", InfersFormat: true, timeoutsAreNoOps: true,
			violation: dequeuedTwice}, batchQueue),
		newKeyedStore(Store{Model: "total-queue", Variant: "batches",
			finalCalls: append([]finalCall{{f: "dequeue", key: keyX}}, drains...), violation: lost}, batchQueue),
		newKeyedStore(Store{Model: "stack", violation: takenTwice("push", "pop")},
			container(back, "push", "pop", "peek")),
		newKeyedStore(Store{Model: "priority-queue", violation: takenTwice("insert", "poll")},
			container(greatest, "insert", "poll", "peek")),
		newKeyedStore(Store{Model: "unordered-queue", violation: dequeuedTwice}, unorderedQueue),
		newKeyedStore(Store{Model: "queue:capacity=2", violation: overfilled}, bounded(2, queue)),
		newKeyedStore(Store{Model: "unordered-queue:capacity=2", violation: wronglyFull}, bounded(2, unorderedQueue)),
		newKeyedStore(Store{Model: "priority-queue:min", violation: notTheLeast}, minQueue),
		newKeyedStore(Store{Model: "priority-queue:min:capacity=2", violation: notTheLeast}, bounded(2, minQueue)),
		newKeyedStore(Store{Model: "deque", violation: takenTwice("push-back", "pop-front")}, deque),
		newKeyedStore(Store{Model: "total-queue", finalCalls: drains, violation: lost},
			container(anyElement, "enqueue", "dequeue")),
		newKeyedStore(Store{Model: "once-queue", finalCalls: drains, violation: lost},
			container(front, "enqueue", "dequeue")),
		newKeyedStore(Store{Model: "at-least-once-queue", finalCalls: drains, uniqueValues: true, violation: lost},
			redeliveringQueue),
		newKeyedStore(Store{Model: "set", Answers: "*:*=value", UnknownStart: true, violation: missing},
			set("add", "add", "remove", "contains", "read")),
		newKeyedStore(Store{Model: "set-full", finalCalls: reads, violation: missing}, set("add", "add", "read")),
		newKeyedStore(Store{Model: "set-final", finalCalls: reads, violation: missing}, set("add")),
		newKeyedStore(Store{Model: "log", Answers: "*:*=value", violation: lostEntry}, log),
	}
}

// selector returns the index of the element that a container hands out next. The list is not empty.
type selector func(list []int, c *client) int

func front([]int, *client) int             { return 0 }
func back(list []int, _ *client) int       { return len(list) - 1 }
func greatest(list []int, _ *client) int   { return slices.Index(list, slices.Max(list)) }
func least(list []int, _ *client) int      { return slices.Index(list, slices.Min(list)) }
func anyElement(list []int, c *client) int { return c.IntN(len(list)) }

// deque is the chooser of a container that is used at both ends.
func deque(list *[]int, c *client) call {
	if c.IntN(2) == 0 {
		return container(back, "push-back", "pop-back", "peek-back")(list, c)
	}
	return container(front, "push-front", "pop-front", "peek-front")(list, c)
}

// container makes the chooser of a container. The operation named put adds an element, take removes and returns
// the element that next selects, and the optional peek only returns that element. A drain, which removes and
// returns everything, occurs only as a final call.
func container(next selector, put, take string, peek ...string) chooser[[]int] {
	return func(list *[]int, c *client) call {
		f := c.oneOf(append([]string{put, put, take, take}, peek...)...)
		v := c.newValue()
		switch f {
		case "push-front":
			return call{f: f, in: toJSON(v), apply: withoutOutput(func() { *list = slices.Insert(*list, 0, v) })}
		case put:
			return call{f: f, in: toJSON(v), apply: withoutOutput(func() { *list = append(*list, v) })}
		case "drain":
			return call{f: f, apply: func() string {
				all := *list
				*list = nil
				return jsonList(all)
			}}
		default:
			return call{f: f, apply: func() string {
				if len(*list) == 0 {
					return "null"
				}
				i := next(*list, c)
				v := (*list)[i]
				if f == take {
					*list = slices.Delete(*list, i, i+1)
				}
				return toJSON(v)
			}}
		}
	}
}

// bounded changes the chooser of a container so that it refuses new elements while it is full.
func bounded(capacity int, choose chooser[[]int]) chooser[[]int] {
	return func(list *[]int, c *client) call {
		chosen := choose(list, c)
		if chosen.in == "" { // only the operations that add an element have an input
			return chosen
		}
		add := chosen.apply
		chosen.apply = func() string {
			if len(*list) >= capacity {
				return "false"
			}
			return add()
		}
		return chosen
	}
}

// batchQueue is the chooser of a queue whose dequeues return up to three elements.
func batchQueue(list *[]int, c *client) call {
	f := c.oneOf("enqueue", "enqueue", "dequeue")
	v := c.newValue()
	batchSize := 1 + c.IntN(3)
	if f == "enqueue" {
		return call{f: f, in: toJSON(v), apply: withoutOutput(func() { *list = append(*list, v) })}
	}
	return call{f: f, apply: func() string {
		n := min(batchSize, len(*list))
		if f == "drain" {
			n = len(*list)
		}
		batch := jsonList((*list)[:n])
		*list = (*list)[n:]
		return batch
	}}
}

// redeliveryState is the state of a queue that delivers each element at least once.
type redeliveryState struct {
	queued   []int // the elements that have not been acknowledged
	received []int // the elements that some client knows it has dequeued, and so may ack or nack
}

// redeliveringQueue is the chooser of a queue that keeps an element until it is acknowledged with ack, and may
// deliver it at any time until then. A nack, which gives an element back, therefore changes nothing.
func redeliveringQueue(s *redeliveryState, c *client) call {
	f := c.oneOf("enqueue", "enqueue", "dequeue", "dequeue", "ack", "nack")
	v := c.newValue()
	switch {
	case f == "drain":
		return call{f: f, apply: func() string { return jsonList(s.queued) }}
	case f == "enqueue":
		return call{f: f, in: toJSON(v), apply: withoutOutput(func() { s.queued = append(s.queued, v) })}
	case f == "dequeue" || len(s.received) == 0 || c.unseen:
		// An ack or nack needs an element that was received, which an unseen call must not mention.
		got := 0
		return call{f: "dequeue", acked: func() {
			if got != 0 {
				s.received = append(s.received, got)
			}
		}, apply: func() string {
			if len(s.queued) > 0 {
				got = pick(c, s.queued...)
			}
			return nullIfZero(got)
		}}
	}
	v = pick(c, s.received...)
	return call{f: f, in: toJSON(v), apply: withoutOutput(func() {
		s.queued = slices.DeleteFunc(s.queued, func(x int) bool { return x == v && f == "ack" })
	})}
}

// set makes the chooser of a set with the named operations. If remove is among them, add and remove return
// whether they changed the set. Otherwise add returns nothing.
func set(ops ...string) chooser[[]int] {
	return func(members *[]int, c *client) call {
		f := c.oneOf(ops...)
		v := c.newValue()
		if f != "add" && len(*members) > 0 && !c.unseen {
			v = pick(c, v, pick(c, *members...)) // half of the time, ask about an element that is there
		}
		switch f {
		case "read":
			return call{f: f, apply: func() string { return jsonList(*members) }}
		case "contains":
			return call{f: f, in: toJSON(v), apply: func() string { return toJSON(slices.Contains(*members, v)) }}
		}
		return call{f: f, in: toJSON(v), apply: func() string {
			wasMember := slices.Contains(*members, v)
			*members = slices.DeleteFunc(*members, func(x int) bool { return x == v })
			if f == "add" {
				*members = append(*members, v)
			}
			if !slices.Contains(ops, "remove") {
				return ""
			}
			return toJSON(wasMember == (f == "remove"))
		}}
	}
}

// log is the chooser of an append-only log. An append returns the index of its entry, a get returns the entry at
// an index, and a read returns all entries from an index on.
func log(entries *[]int, c *client) call {
	f := c.oneOf("append", "append", "get", "read")
	v := c.newValue()
	index := c.IntN(len(*entries) + 1)
	if f == "append" {
		return call{f: f, in: toJSON(v), apply: func() string {
			*entries = append(*entries, v)
			return toJSON(len(*entries) - 1)
		}}
	}
	return call{f: f, in: toJSON(index), apply: func() string {
		rest := (*entries)[min(index, len(*entries)):]
		if f == "read" {
			return jsonList(rest)
		}
		if len(rest) == 0 {
			return "null"
		}
		return nullIfZero(rest[0])
	}}
}
