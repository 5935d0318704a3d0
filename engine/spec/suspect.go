package spec

import "time"

// Suspect is an operation that is impossible, unless a pending write took effect more than Limit after its call.
type Suspect struct {
	Op    int32
	Limit time.Duration

	_ struct{}
}

// Configuration is one way in which a history can stand at some moment.
type Configuration struct {
	State  string  // of the object, in words
	Placed []int32 // the operations that are under way or pending, and have already taken effect

	_ struct{}
}
