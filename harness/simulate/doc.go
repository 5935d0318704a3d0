// Package simulate checks a protocol before it is built. A [Protocol] is a state machine whose steps log what
// clients see. [Protocol.Run] explores it, breadth first or by random walks, and checks the history of each run.
// The command "pinyon simulate" is built on it.
//
// A [Step] is one transition of the protocol, such as "n2 replicates". The protocol's function Next lists the steps
// that are possible in a state, with the successor state of each. A step logs any number of events, and an [Event] is
// the call or the return of a client's operation. A run is a sequence of steps from the initial state, and its history
// is the events of these steps.
//
// The shortest violating run is replayed from the initial state and checked again before it is reported. The [Result]
// does not depend on the number of goroutines, and its [Coverage] says how much was explored.
package simulate

// Read simulate.go first. Both explorations (breadth.go and walks.go) have a checker judge the histories, and add its
// verdicts to a tally. redis.go has a complete example of a protocol.

// Two runs are merged only if both state and history are equal, since whether a result is wrong depends on what clients
// saw before.
