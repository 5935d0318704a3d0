package recorder

// This file records calls for the built-in models whose operations do not fit BuiltinClient, such as caches,
// read-write locks and transactional stores. Package pinyon builds typed clients on EncodingClient. The file also
// has the rule for operations that may fail spuriously, which the stress tester shares.

import (
	"reflect"

	"pinyon/engine/history"
	"pinyon/internal/govalue"
	"pinyon/internal/pipeline"
)

// An EncodingClient records the operations of a built-in model, and encodes their values at once. That costs more
// per call than a BuiltinClient. In return an operation may have any shape, and since the type is not generic, a
// typed wrapper adds almost nothing to the user's build time.
type EncodingClient struct {
	log   *Client[*Op, result]
	codec *govalue.Codec
}

// Registered starts a recording for the built-in model with this name, and returns it with the function that makes
// its clients. initial may be history.Absent.
func Registered(t TB, name string, initial history.Value, o []pipeline.Options) (*Test,
	func(created Site) *EncodingClient) {
	t.Helper()
	l := start[*Op, result](t, newRegisteredModel(name, initial), o)
	return l.Test, func(created Site) *EncodingClient {
		return &EncodingClient{log: l.newClient(created), codec: govalue.NewCodec()}
	}
}

// MustCompare reports a misuse if values of type T cannot be compared by their content. model is the name of the
// model, for the message.
func MustCompare[T any](r *Test, model string) {
	if govalue.PartsOf[T]()&govalue.Pointers != 0 {
		r.misused("the ready-made %s model cannot compare a %v, which holds a pointer or interface; "+
			"record an ID or a string in its place", model, reflect.TypeFor[T]())
	}
}

// Encode returns the recorded value of *p.
func (c *EncodingClient) Encode(p any) history.Value {
	if c == nil {
		panic(zeroClientMessage)
	}
	v, err := c.codec.Encode(p)
	if err != nil {
		c.log.recording.misused("%v: %v", c.log, err)
	}
	return v
}

// Found is Encode for a value that may be missing, which is recorded as null.
func (c *EncodingClient) Found(p any, ok bool) history.Value {
	if !ok {
		return history.Null
	}
	return c.Encode(p)
}

// Do runs call, and records it as the operation op. at is the place of the call in the user's code.
func (c *EncodingClient) Do(op Op, at Site, call func() (history.Value, error)) error {
	if c == nil {
		panic(zeroClientMessage)
	}
	_, err := c.log.Do("", &op, at, func() (result, error) {
		v, err := call()
		return result{value: v}, err
	})
	return err
}

// Void records a call without a result.
func (c *EncodingClient) Void(op Op, call func() error) error {
	return c.Do(op, FuncSite(call), func() (history.Value, error) { return history.Absent, call() })
}

// Bool records a call that answers yes or no.
func (c *EncodingClient) Bool(op Op, call func() (bool, error)) (yes bool, err error) {
	err = c.Do(op, FuncSite(call), func() (history.Value, error) {
		yes, err = call()
		return history.Bool(yes), err
	})
	return yes, err
}

// Hint is Client.Hint.
func (c *EncodingClient) Hint(name string, value any) { c.log.Hint(name, value) }

// SetNode is Client.SetNode.
func (c *EncodingClient) SetNode(name string) { c.log.SetNode(name) }

// markSpuriousRefusals implements Op.Spurious. A call such as TryLock may return false merely because another call
// was running. If such an operation of h was refused while it overlapped another, it is marked as failed in
// records, so that its result is not checked. h is in call order, and records holds the same operations, encoded.
func markSpuriousRefusals(h *history.Of[*Op, result], records *history.Records) {
	lastReturn := int32(-1)
	// An earlier pending operation may still be running at any later time.
	pending := false
	for i, at := range h.Origins {
		op := &records.Ops[i]
		// Either an earlier operation was still running at this call, or the next one began before this return.
		overlapped := pending || lastReturn > at.Seq || i+1 < len(h.Ops) && h.Origins[i+1].Seq < at.DoneSeq
		lastReturn = max(lastReturn, at.DoneSeq)
		pending = pending || op.Outcome == history.Info
		if h.Ops[i].In.Spurious && overlapped && (op.Out == history.False || op.Out == history.Null) {
			op.Outcome = history.Fail
			op.Out = history.Absent
			op.Error = "refused during another call"
		}
	}
}
