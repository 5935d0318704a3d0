package race

// This file says what the search needs of the service under test. Its types travel as JSON between Pinyon and the
// adapter, and hold no secrets.

import (
	"context"
	"errors"
	"net/http"
	"time"

	"pinyon/internal/dbproxy"
)

// Service plays rounds. Its methods are called one at a time.
type Service interface {
	// Describe lists the operations, and applies the settings to all later calls.
	Describe(ctx context.Context, s Settings) (API, error)
	// Play performs the setup of a round, and then its calls, whose replies it returns. The round must be removed even
	// after an error. A round that has had no calls may be played again with some, and then keeps its data.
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

// Monitor is the name of the adapter's second client. It answers any operation with an Activity, even during a call of the
// Service.
const Monitor = "monitor"

// Activity is what a Service is doing.
type Activity struct {
	Wait     time.Duration // how much longer it waits for a rate limit
	Requests []string      // those since the last Activity, if Settings.ListsRequests is set
}

// SetupError is the error of Service.Play if the service has failed or refused the setup.
type SetupError string

func (e SetupError) Error() string { return string(e) }

// Played carries the results of Service.Play from the adapter, so that a SetupError keeps its type.
type Played struct {
	Replies    []Reply
	SetupError SetupError
}

// PlayedOf takes the results of Service.Play, and returns only other errors than a SetupError.
func PlayedOf(replies []Reply, err error) (Played, error) {
	if ofSetup, isOfSetup := errors.AsType[SetupError](err); isOfSetup {
		return Played{SetupError: ofSetup}, nil
	}
	return Played{Replies: replies}, err
}

// Settings say how a Service plays its rounds.
type Settings struct {
	// Timeout limits each operation. With 0, the service chooses it.
	Timeout time.Duration
	// Proxy is a port of the proxy before the databases, or 0.
	Proxy int
	// ListsRequests says that the Activity is to have the requests.
	ListsRequests bool
}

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
	// BackgroundShapes are those of the statements that the proxy sees even while no call is made.
	BackgroundShapes []string
}

// Write is an operation that may change the data.
type Write struct {
	Name string
	// DependsOnClient says that the two clients make different requests for it.
	DependsOnClient bool
}

// Call is a write by one of the two clients. With a proxy, it may also be a read that stores something.
type Call struct {
	Write  string
	Client int // 0 or 1
	// HasLateJob says that the job which the first of two serial calls starts is held until the second has ended.
	HasLateJob bool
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
	// Pause, if set, replaces Offset.
	Pause *Pause
	// Job is set if the first call HasLateJob. Only its Point and its Patience count.
	Job *Pause
}

// A Log is what the proxy has seen of a round, from its first request to its last reply.
type Log struct {
	Statements []dbproxy.Statement
	// HeldAt and ReleasedAt are the numbers of statements that had come when a Pause began and ended.
	HeldAt, ReleasedAt int
}

// Pause says that one of two concurrent calls is held at a statement, while the other is made.
type Pause struct {
	Client int // whose call is held
	Point  dbproxy.Point
	// Patience is how long the other call may go without a new statement. After that, the pause ends.
	Patience time.Duration
	// OtherShapes are those of the statements that the other call is known to make.
	OtherShapes []string
	// IsAlone says that the other call comes only after the paused one has ended.
	IsAlone bool
}

// PauseOutcome says what became of a Pause.
type PauseOutcome int

// What can become of a pause.
const (
	Missed           PauseOutcome = iota // the call never came to it
	Ended                                // the other call has ended within it
	WaitedInDatabase                     // the other call had to wait for a lock there
	WaitedElsewhere                      // the other call had to wait, but not for a statement
)

// Removal is what became of the cleanup of a round.
type Removal struct {
	// Outcome has the statuses of its requests.
	Outcome string
	// Failure says why some data may be left, whatever the reads show. Refusal is a failure that may only mean that a call
	// has removed the data already. Each may be "".
	Failure, Refusal string
	Transcript       string // see Reply.Transcript
	// IsHeldBack says that the Failure is a request that was not sent, because it might have harmed other data.
	IsHeldBack bool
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
	// IsExpected says that the request has a rule of its own for this status.
	IsExpected bool
	// RetryAfter is the wait that a rate limit asks for, or 0.
	RetryAfter time.Duration
	// Value is what is compared: the body or the value of the rule's out. Its numbers are of the type json.Number.
	Value any
	// Out is the expression that gave Value, or "". IsText says that Value was made from a body that is not JSON.
	Out    string
	IsText bool

	// Start and End count from any moment that the calls of a round have in common.
	Start, End time.Duration

	// With a proxy, a serial call has the Statements that came until its reply. If it is the only call of its round, it
	// also has those that followed. A paused call has a PauseOutcome.
	Statements, LaterStatements []dbproxy.Statement
	PauseOutcome                PauseOutcome
	// Log is that of the whole round. Only the first call has it.
	Log *Log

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
	return r.mayBeTransient() && IsRateLimit(r.Status, r.RetryAfter)
}

// IsRateLimit reports whether a reply with this status and this Retry-After says that requests come too fast.
func IsRateLimit(status int, retryAfter time.Duration) bool {
	return status == http.StatusTooManyRequests || status == http.StatusServiceUnavailable && retryAfter > 0
}

// LongestWait limits the wait that a rate limit can ask for.
const LongestWait = 5 * time.Minute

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
