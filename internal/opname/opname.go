package opname

import (
	"slices"
	"strings"
)

// Fold spells a name in lower case and with hyphens: PUSH is push, and add_and_get is add-and-get.
func Fold(name string) string { return strings.ReplaceAll(strings.ToLower(name), "_", "-") }

// Squeeze is Fold without punctuation: compareAndSet is the same as compare-and-set, and contains? as contains.
func Squeeze(name string) string {
	return strings.Map(func(r rune) rune {
		switch r {
		case '-', '_', ' ', '?', '!', '(', ')':
			return -1
		}
		return r
	}, strings.ToLower(name))
}

// Find returns the index of the operation that a history calls f, or -1. The model has count operations, and namesOf
// returns the name and the aliases of each. An exact name wins over one whose words are joined differently.
func Find(f string, count int, namesOf func(i int) (name string, aliases []string)) int {
	for _, spell := range []func(string) string{Fold, Squeeze} {
		want := spell(f)
		isSame := func(name string) bool { return spell(name) == want }
		for i := range count {
			if name, aliases := namesOf(i); isSame(name) || slices.ContainsFunc(aliases, isSame) {
				return i
			}
		}
	}
	return -1
}

// Kind is what the name of an operation says about its values.
type Kind uint8

// The kinds of operations.
const (
	Other       Kind = iota
	Read             // returns the value of its object
	Take             // returns an element of a collection, and has no input
	Receive          // returns an element too, but may have an input
	Write            // replaces the value of its object, and returns nothing
	Insert           // puts an element into a collection, and returns nothing
	Add              // adds its input to its object, and may return something
	Delete           // removes its object
	Cas              // writes if the object has an expected value
	PutIfAbsent      // writes if the object has no value
	Scan             // returns the keys in a range
	Statement        // another command that may apply to one key or to a range
	Transaction      // a list of steps
)

// KindOf returns the kind of the operation f, in any spelling.
func KindOf(f string) Kind {
	// Most names are squeezed already, and readers ask for every operation.
	if kind := kindOfSqueezed(f); kind != Other {
		return kind
	}
	return kindOfSqueezed(Squeeze(f))
}

func kindOfSqueezed(name string) Kind {
	switch name {
	case "read", "r", "get", "load", "fetch":
		return Read
	case "dequeue", "deq", "pop", "peek", "poll", "popfront", "popback", "peekfront", "peekback":
		return Take
	case "take", "receive", "consume", "removefirst", "removelast":
		return Receive
	case "write", "w", "put", "set", "store", "save":
		return Write
	case "enqueue", "enq", "offer", "push", "insert", "pushfront", "pushback":
		return Insert
	case "add", "append":
		return Add
	case "delete", "del":
		return Delete
	case "cas", "compareandset", "compareandswap":
		return Cas
	case "scan", "list", "listobjects":
		return Scan
	case "select", "keys", "update", "updateif", "deleteif", "remove", "clear":
		return Statement
	case "txn", "transaction", "tx":
		return Transaction
	}
	for _, verb := range [...]string{"put", "set", "write", "insert", "create"} {
		switch condition, hasVerb := strings.CutPrefix(name, verb); condition {
		case "nx", "ifabsent", "ifnotexists", "ifnonematch":
			if hasVerb {
				return PutIfAbsent
			}
		}
	}
	return Other
}

// Finds reports whether the result of such an operation is the value or the element that it found.
func (k Kind) Finds() bool { return k == Read || k == Take || k == Receive }

// Stores reports whether the input of such an operation is a value that it stores, even if that is null.
func (k Kind) Stores() bool { return k == Write || k == Insert || k == Add }

// ReturnsNoValue reports whether such an operation returns at most an acknowledgment.
func (k Kind) ReturnsNoValue() bool { return k == Write || k == Insert || k == Delete }

// IsConditional reports whether such an operation writes only if its object has a certain value, or none.
func (k Kind) IsConditional() bool { return k == Cas || k == PutIfAbsent }

// TakesRanges reports whether stores have a form of such an operation that covers several keys.
func (k Kind) TakesRanges() bool { return k == Read || k == Scan || k == Delete || k == Statement }
