package servicegen

// This file lists the calls of the service.

import "fmt"

// MaxKeys is how many keys the service can have. It is large enough for a read of all of them to count as a listing.
const MaxKeys = 40

// Missing is the value of a key that does not exist, and the result of a call that is refused. Other values are not
// negative.
const Missing = -1

// Call is the input of an operation. Its result is an int, which is 0 unless the table of operations says otherwise.
type Call struct {
	Op   string
	A, B int // keys, which may be the same
	N    int
}

func (c Call) String() string { return fmt.Sprintf("%s(k%d, k%d, %d)", c.Op, c.A, c.B, c.N) }

// KeyName returns the name that a key has in the model with keys on demand. The names sort as the numbers do.
func KeyName(key int) string { return keyNames[key] }

var keyNames = func() (names [MaxKeys]string) {
	for key := range names {
		names[key] = fmt.Sprintf("k%02d", key)
	}
	return names
}()

// operation describes a kind of call.
type operation struct {
	name      string
	isRead    bool
	mayRefuse bool // if it returns Missing, it has changed nothing
	chooses   bool // the state and the input do not determine what it does
	joinsAll  bool // it is a write that lists the keys
}

// operations are all kinds of call. A call that adds to a missing key takes it for 0. The target of a key is the key
// whose number is its value, modulo the number of keys in use.
var operations = []operation{
	{name: "get", isRead: true},                       // returns A
	{name: "has", isRead: true},                       // returns 1 if A exists
	{name: "sum", isRead: true},                       // returns A + B
	{name: "follow", isRead: true},                    // returns the target of A, or Missing if A is
	{name: "get-many", isRead: true},                  // returns a checksum of all keys, which it asks for by name
	{name: "list", isRead: true},                      // returns that checksum, from a listing
	{name: "count", isRead: true},                     // returns the number of keys that exist
	{name: "get-either", isRead: true, chooses: true}, // returns A or B

	{name: "put"},                            // sets A to N
	{name: "delete"},                         // deletes A, without reading it
	{name: "add"},                            // adds N to A
	{name: "exchange"},                       // sets A to N, and returns the old value
	{name: "insert", mayRefuse: true},        // sets A to N, unless it exists
	{name: "take"},                           // deletes A and returns its value; impossible if it is missing
	{name: "put-both"},                       // sets A and B to N
	{name: "copy"},                           // sets B to A, or deletes it if A is missing
	{name: "swap"},                           // exchanges the values of A and B
	{name: "move", mayRefuse: true},          // moves N from A to B, if A has that much
	{name: "add-to-target", mayRefuse: true}, // adds N to the target of A, if A exists

	{name: "evict", mayRefuse: true, joinsAll: true}, // deletes the first key with the greatest value, and returns it
	{name: "raise-all", joinsAll: true},              // adds 1 to every key that exists
	{name: "put-count", joinsAll: true},              // sets A to 0, and then to the number of keys that exist

	{name: "maybe-put", chooses: true},     // sets A to N, or does nothing
	{name: "add-to-either", chooses: true}, // adds N to A or to B
	{name: "create", chooses: true},        // sets some missing key in use to N, and returns that key
}

// IsRead is the ReadOnly of both models.
func IsRead(c Call, result *int) bool {
	for _, op := range operations {
		if op.name == c.Op {
			return op.isRead || op.mayRefuse && result != nil && *result == Missing
		}
	}
	panic("unknown operation " + c.Op)
}
