package race

// This file says what the search needs of the service under test. Its types travel as JSON between Pinyon and the
// adapter, and hold no secrets.

import (
	"context"
	"net/http"
	"time"
)

// Service plays rounds. Its methods are called one at a time.
type Service interface {
	// Describe lists the operations, and sets the time limit of each later one. With 0, the service chooses it.
	Describe(ctx context.Context, timeout time.Duration) (API, error)
	// Play performs the setup of a round, and then its calls, whose replies it returns. The round must be removed even
	// after an error.
	Play(ctx context.Context, p Plan) ([]Reply, error)
	// Read performs all reads on the data of a round, or of Unmade. There are no replies if the service has since given
	// one of the round's ids to a later round.
	Read(ctx context.Context, round int) ([]Reply, error)
	// Remove performs the cleanup of a round, apart from a logout at its end. It is called once for each round, which
	// can still be read afterwards.
	Remove(ctx context.Context, round int) (Removal, error)
	// Release performs that logout, and forgets the round.
	Release(ctx context.Context, round int) error
}

// Workload is the name under which the adapter offers a Service. Its operations have the names of the methods.
const Workload = "race"

// Unmade stands for a round whose prefix has no data. It can be read until round 0 is removed, whose credentials it uses.
// A read that needs an id from the setup is not sent, and has an empty Reply.
const Unmade = -1

// API lists the operations of a service, in the order of its file.
type API struct {
	Writes []Write
	Reads  []string
	// RemovesData is false if Service.Remove does nothing, as for nodes that will be thrown away.
	RemovesData bool
	// Prefix begins the prefix of each round.
	Prefix string
	// Unused has the keys of the file that mean nothing to a search for races.
	Unused []string
}

// Write is an operation that may change the data.
type Write struct {
	Name string
	// DependsOnClient says that the two clients make different requests for it.
	DependsOnClient bool
}

// Call is a write by one of the two clients.
type Call struct {
	Write  string
	Client int // 0 or 1
}

// Plan describes a round.
type Plan struct {
	Round        int
	Calls        []Call
	IsConcurrent bool
	// Offset is how long after the first of two concurrent calls the second starts. It may be negative.
	Offset time.Duration
	// Settle is how long the second of two serial calls waits, if the first has only started a job.
	Settle time.Duration
}

// Removal is what became of the cleanup of a round.
type Removal struct {
	// Outcome has the statuses of its requests.
	Outcome string
	// Failure says why some data may be left, whatever the reads show. Refusal is a failure that may only mean that a call
	// has removed the data already. Each may be "".
	Failure, Refusal string
	Transcript       string // see Reply.Transcript
	// ReusesIDs says that the service has given the id of some round's data to a later round.
	ReusesIDs bool
}

// Reply is what became of a call or a read.
type Reply struct {
	Status int // 0 if no reply came
	// Error is "" if the operation succeeded.
	Error    string
	TimedOut bool
	// IsRefusal says that the service has declined the whole operation, which must then have had no effect.
	IsRefusal bool
	// RetryAfter is the wait that a reply with the status 429 asks for, or 0.
	RetryAfter time.Duration
	// Value is what is compared: the body or the value of the rule's out. Its numbers are of the type json.Number.
	Value any
	// Out is the expression that gave Value, or "". IsText says that Value was made from a body that is not JSON.
	Out    string
	IsText bool

	// Start and End count from any moment that the calls of a round have in common.
	Start, End time.Duration

	// These are for people.
	Requests   []string // each on one line
	Excerpt    string   // of the last reply, on one line
	Transcript string   // of the requests and the replies, as lines that begin with a line break
}

func (r *Reply) succeeded() bool { return r.Error == "" }

// mayBeTransient reports whether the operation has failed in a way that may have nothing to do with the data.
func (r *Reply) mayBeTransient() bool {
	return !r.succeeded() && !r.IsRefusal && IsTransient(r.Status)
}

// isThrottled reports whether a rate limit has kept the operation from the application.
func (r *Reply) isThrottled() bool {
	return r.mayBeTransient() && r.Status == http.StatusTooManyRequests
}

// IsTransient reports whether a status, which is 0 without a reply, may be different at the next try.
func IsTransient(status int) bool {
	return status == 0 || status == http.StatusRequestTimeout || status == http.StatusTooManyRequests ||
		status >= http.StatusInternalServerError
}

// RefusesCredentials reports whether a status is about the caller. It then says nothing about the data, which is still
// there if a write has only revoked a token.
func RefusesCredentials(status int) bool {
	return status == http.StatusUnauthorized || status == http.StatusForbidden
}
