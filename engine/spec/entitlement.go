package spec

import (
	"time"

	"pinyon/engine/history"
)

// Entitlement is what one operation is promised at a level that promises
// different things to different operations. The zero value is linearizable.
type Entitlement struct {
	// Early: a read may be ordered up to so long before its invocation. It has no
	// effect on what is not a read.
	Early time.Duration
	// Untimed: real time does not count, neither before the operation nor after
	// it: serializable.
	Untimed bool
	// Sessionless: the order of the process does not count for it either.
	Sessionless bool

	promise    ReadPromise // see Promised
	hasPromise bool

	_ struct{}
}

// ReadPromise is what the level max-staleness promises a read. All of it is about the read's own key.
type ReadPromise struct {
	// Bound is how far the read may lag behind the acknowledged writes. A negative field means no limit.
	Bound history.Lag
	// MonotonicReads puts the read after the earlier reads of its session, and ReadYourWrites after the earlier writes.
	MonotonicReads, ReadYourWrites bool
}

// Entitlement returns the entitlement under which a read has this promise, and any other operation is linearizable. It
// is an error to set any exported field of the result.
func (p ReadPromise) Entitlement() Entitlement { return Entitlement{promise: p, hasPromise: true} }

// Promised returns the promise from which e was made, and whether there is one. Only that promise puts other operations
// before such a read, whatever their own entitlements. The read still takes effect before it returns.
func (e Entitlement) Promised() (ReadPromise, bool) { return e.promise, e.hasPromise }

// EarlyRead is Early where it has an effect.
func (e Entitlement) EarlyRead(read bool) (time.Duration, bool) {
	return e.Early, read && e.Early > 0
}
