package loggen

// This file has the objects that the simulated log replicates.

import (
	"fmt"
	"math/rand/v2"
	"strconv"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/spec"
)

// state is the state of any object. A register without a value has the number 0.
type state struct {
	number int
	items  string // of a queue, one digit each
}

// call is an operation without its result.
type call struct {
	f        string
	in, swap int // swap is the new value of a compare-and-set
}

// outcome is something that a call can do. Its result is in JSON, or "" if the call has none.
type outcome struct {
	next   state
	result string
}

// Object is a kind of object.
type Object struct {
	// Model is the name of its model. YAML defines that model, unless it is built in or is that of Coin.
	Model, YAML string

	initial state
	read    string   // the name of its read
	updates []string // the last one is exempt from positions if the Shape says so
	apply   func(s state, c call) []outcome
}

// The objects.
var (
	// Checksum has results that depend on all earlier operations.
	Checksum = &Object{Model: "checksum", YAML: checksumYAML, read: "read", updates: []string{"mix", "mix", "stir"},
		apply: applyToChecksum}
	// Account refuses some updates, and reaches one state in many ways.
	Account = &Object{Model: "account", YAML: accountYAML, initial: state{number: 3}, read: "read",
		updates: []string{"deposit", "withdraw"}, apply: applyToAccount}
	// Register has idle writes and deletes.
	Register = &Object{Model: "kv", read: "get", updates: []string{"put", "put", "cas", "delete"},
		apply: applyToRegister}
	// Queue has repeated elements.
	Queue = &Object{Model: "queue", read: "peek", updates: []string{"enqueue", "dequeue"}, apply: applyToQueue}
	// Coin is nondeterministic: a toss adds its input once or twice. BindCoin has its model.
	Coin = &Object{Model: "coin", read: "read", updates: []string{"toss", "toss", "double"}, apply: applyToCoin}

	Objects = []*Object{Checksum, Account, Register, Queue, Coin}

	// Described are the objects whose models say what each operation does to a number, a member or a container.
	Described = []*Object{
		Queue,
		{Model: "stack", read: "peek", updates: []string{"push", "pop"}, apply: applyToQueue},
		{Model: "counter", read: "read", updates: []string{"add", "add-and-get"}, apply: applyToCounter},
		{Model: "set", read: "read", updates: []string{"add", "remove"}, apply: applyToSet},
		{Model: "bank", read: "read", updates: []string{"transfer", "transfer"}, apply: applyToBank},
	}
)

const checksumYAML = `model: checksum
version: 1
initial: 0
operations:
  - {f: mix, input: x, next: (state + state + state + x) % 1009}
  - {f: stir, input: x, next: (state + state + x) % 1009}
  - {f: read, output: state}
`

func applyToChecksum(s state, c call) []outcome {
	switch c.f {
	case "mix":
		return []outcome{{next: state{number: (3*s.number + c.in) % 1009}}}
	case "stir":
		return []outcome{{next: state{number: (2*s.number + c.in) % 1009}}}
	}
	return []outcome{{s, strconv.Itoa(s.number)}}
}

const accountYAML = `model: account
version: 1
initial: 3
operations:
  - {f: deposit, input: x, when: state + x <= 7, next: state + x, output: true, else: {output: false}}
  - {f: withdraw, input: x, when: x <= state, next: state - x, output: true, else: {output: false}}
  - {f: read, output: state}
`

func applyToAccount(s state, c call) []outcome {
	switch {
	case c.f == "read":
		return []outcome{{s, strconv.Itoa(s.number)}}
	case c.f == "deposit" && s.number+c.in <= 7:
		return []outcome{{state{number: s.number + c.in}, "true"}}
	case c.f == "withdraw" && c.in <= s.number:
		return []outcome{{state{number: s.number - c.in}, "true"}}
	}
	return []outcome{{s, "false"}}
}

func applyToRegister(s state, c call) []outcome {
	switch {
	case c.f == "put":
		return []outcome{{next: state{number: c.in}}}
	case c.f == "delete":
		return []outcome{{}}
	case c.f == "cas" && s.number == c.in:
		return []outcome{{state{number: c.swap}, "true"}}
	case c.f == "cas":
		return []outcome{{s, "false"}}
	case s.number == 0:
		return []outcome{{s, "null"}}
	}
	return []outcome{{s, strconv.Itoa(s.number)}}
}

// applyToQueue is also for a stack.
func applyToQueue(s state, c call) []outcome {
	switch {
	case c.f == "enqueue":
		return []outcome{{next: state{items: s.items + strconv.Itoa(c.in)}}}
	case c.f == "push":
		return []outcome{{next: state{items: strconv.Itoa(c.in) + s.items}}}
	case s.items == "":
		return []outcome{{s, "null"}}
	case c.f == "dequeue" || c.f == "pop":
		return []outcome{{state{items: s.items[1:]}, s.items[:1]}}
	}
	return []outcome{{s, s.items[:1]}}
}

func applyToCounter(s state, c call) []outcome {
	s.number += c.in
	if c.f == "add" {
		return []outcome{{next: s}}
	}
	return []outcome{{s, strconv.Itoa(s.number)}}
}

// applyToBank has two accounts, whose total is 0. A transfer of 1 goes from b to a, and the others from a to b.
func applyToBank(s state, c call) []outcome {
	switch {
	case c.f == "read":
		return []outcome{{s, balances(s.number)}}
	case c.in == 1:
		return []outcome{{next: state{number: s.number - 1}}}
	}
	return []outcome{{next: state{number: s.number + c.in}}}
}

func balances(b int) string { return fmt.Sprintf(`{"a":%d,"b":%d}`, -b, b) }

// subsets has the result of a read for each state of a set, whose number has a bit for each element.
var subsets = [1 << values]string{"[]", "[1]", "[2]", "[1,2]", "[3]", "[1,3]", "[2,3]", "[1,2,3]"}

func applyToSet(s state, c call) []outcome {
	switch c.f {
	case "add":
		return []outcome{{next: state{number: s.number | 1<<(c.in-1)}}}
	case "remove":
		next := state{number: s.number &^ (1 << (c.in - 1))}
		return []outcome{{next, strconv.FormatBool(next != s)}}
	}
	return []outcome{{s, subsets[s.number]}}
}

func applyToCoin(s state, c call) []outcome {
	const modulus = 11
	switch c.f {
	case "toss":
		once := state{number: (s.number + c.in) % modulus}
		twice := state{number: (s.number + 2*c.in) % modulus}
		return []outcome{{next: once}, {next: twice}}
	case "double":
		return []outcome{{next: state{number: (2*s.number + c.in) % modulus}}}
	}
	return []outcome{{s, strconv.Itoa(s.number)}}
}

// BindCoin binds a history of Coin to its model.
func BindCoin(raw *history.Raw) (*spec.Subject, error) {
	h := &history.Of[call, string]{About: raw.About}
	for i := range raw.Len() {
		op := raw.Op(i)
		typed := history.Op[call, string]{
			Process: op.Process, F: op.F, Key: op.Key, In: call{f: op.F},
			Invoke: op.Invoke, Return: op.Return, Outcome: op.Outcome, Hints: op.Hints,
		}
		if op.F != Coin.read {
			typed.In.in, _ = strconv.Atoi(op.In.Text())
		} else if op.Outcome == history.OK {
			typed.Out = op.Out.Text()
		}
		h.Ops = append(h.Ops, typed)
	}
	return spec.Erase(h, spec.Model[state, call, string]{
		Name:     Coin.Model,
		Init:     func() state { return state{} },
		ReadOnly: func(c call, _ *string) bool { return c.f == Coin.read },
		Steps: func(s state, c call, result *string) (next []state) {
			for _, o := range applyToCoin(s, c) {
				if result == nil || *result == o.result {
					next = append(next, o.next)
				}
			}
			return next
		},
	})
}

// values is how many different inputs there are.
const values = 3

// randomUpdate returns a call that may write.
func (o *Object) randomUpdate(r *rand.Rand) call {
	c := call{f: o.updates[r.IntN(len(o.updates))]}
	if c.f != "delete" && c.f != "dequeue" && c.f != "pop" {
		c.in = 1 + r.IntN(values)
	}
	if c.f == "cas" {
		c.swap = 1 + (c.in+r.IntN(values-1))%values
	}
	return c
}

// wrongResult returns another result of the same kind. result is not "".
func (o *Object) wrongResult(r *rand.Rand, result string) string {
	switch result {
	case "true":
		return "false"
	case "false":
		return "true"
	}
	switch result[0] {
	case '{':
		return balances(r.IntN(values))
	case '[':
		return subsets[r.IntN(len(subsets))]
	}
	number, _ := strconv.Atoi(result) // null counts as 0
	if o == Register || o == Queue {
		return strconv.Itoa(1 + (number+r.IntN(values-1))%values)
	}
	return strconv.Itoa(number + 1 + r.IntN(values))
}

// input returns the field of a recorded call that has its input.
func (c call) input() string {
	switch {
	case c.f == "cas":
		return fmt.Sprintf(`,"in":[%d,%d]`, c.in, c.swap)
	case c.f == "transfer" && c.in == 1:
		return `,"in":{"from":"b","to":"a","amount":1}`
	case c.f == "transfer":
		return fmt.Sprintf(`,"in":{"from":"a","to":"b","amount":%d}`, c.in)
	case c.in != 0:
		return fmt.Sprintf(`,"in":%d`, c.in)
	}
	return ""
}

// exempt returns the name of the update that may be exempt from positions.
func (o *Object) exempt() string { return o.updates[len(o.updates)-1] }

// numbered returns the names of all other operations, as a list in YAML.
func (o *Object) numbered() string {
	return "[" + o.read + ", " + strings.Join(o.updates[:len(o.updates)-1], ", ") + "]"
}
