package simulated

// This file has what a chooser works with: the call that it returns, the client from which it draws
// random choices, and helpers that write inputs and outputs as JSON.

import (
	"encoding/json"
	"math/rand/v2"
)

// call is a request that a client has chosen, but that has not reached the store yet.
type call struct {
	f       string // the name of the operation
	key, in string // JSON; "" if there is none
	// apply lets the call take effect and returns its output, or has no effect and returns rejected.
	apply func() (out string)
	// acked runs when the client learns that the call succeeded. It may be nil.
	acked func()
	// neverDelayed says that the call cannot take effect once its client has given up waiting.
	neverDelayed bool
}

// withoutOutput makes the apply of a call that has this effect and returns nothing.
func withoutOutput(effect func()) func() string {
	return func() string {
		effect()
		return ""
	}
}

// rejected is the output of a call that had no effect, and is recorded as failed.
const rejected = "rejected"

// maxClients is the greatest number of clients. Stores keep what they know of each in arrays of this length.
const maxClients = 4

// client is what a chooser may ask when it draws the next call of a client.
type client struct {
	*rand.Rand
	id int // from 0
	// style is a random number that is the same for a whole history. A store whose calls can be recorded
	// in several ways takes a remainder of it to keep to one way.
	style    int
	newValue func() int // returns a positive number to write
	now      func() int // in milliseconds
	// unseen says that the call will have no effect. The chooser must then use values that no other call
	// has, so that the call cannot explain another call's result.
	unseen bool
	// final, if not nil, has the name (f) and the key that this call must have, as one of those that end a
	// history.
	final *finalCall
}

// oneOf draws the name of an operation, unless the call is a final one. A name that is listed twice is drawn twice as
// often.
func (c *client) oneOf(names ...string) string {
	if c.final != nil {
		return c.final.f
	}
	return pick(c, names...)
}

// key draws keyX or, half as often, keyY, unless the call is a final one.
func (c *client) key() string {
	if c.final != nil {
		return c.final.key
	}
	return pick(c, keyX, keyX, keyY)
}

// The keys of objects, as JSON. Random calls never use keyZ, so a script finds that key in its initial state.
const keyX, keyY, keyZ = `"x"`, `"y"`, `"z"`

// pick draws one of the options.
func pick[T any](c *client, options ...T) T { return options[c.IntN(len(options))] }

// toJSON returns v as JSON.
func toJSON(v any) string {
	b, err := json.Marshal(v)
	if err != nil {
		panic(err)
	}
	return string(b)
}

// jsonList is toJSON for a list, but gives [] and not null for a nil slice.
func jsonList[T any](list []T) string { return toJSON(append([]T{}, list...)) }

// nullIfZero returns n as JSON, or null for 0, which stands for an absent value.
func nullIfZero(n int) string {
	if n == 0 {
		return "null"
	}
	return toJSON(n)
}

// jsonObject becomes an object when it is given to toJSON.
type jsonObject = map[string]any
