package adapter

import (
	"context"
	"errors"
	"time"
)

// This file has the part of the protocol for a store that is already running: the types that Store.Attach takes and
// returns, and the handlers of the requests "attach", "create" and "detach".

// Site is a store that is already running. The address of each node is a whole URL,
// which may hold a password.
type Site struct {
	Cluster
	// Name is a unique name for the prefix or table that the run writes. It matches [a-z][a-z0-9_]*.
	Name string
	// URL is the first --url. Usually that is also the address of a node. With --endpoint, the endpoints are the
	// nodes, and URL only says where the data goes, as in s3://bucket/prefix.
	URL string
}

// Attachment is the part of a running store that a run may write.
type Attachment struct {
	Touches string `json:"touches,omitempty"` // for the user, e.g. "the table NAME"
	Removal string `json:"removal,omitempty"` // how to remove that by hand, without secrets
	// Replicas names the nodes that only copy another, each with the level that the
	// store promises of its reads.
	Replicas map[string]string `json:"replicas,omitempty"`
	// CreateMS is the time limit of Create, if it needs more than ten seconds.
	CreateMS int64 `json:"create_ms,omitempty"`
	// Stays says that the user has chosen to keep that part, so that Remove does nothing.
	Stays bool `json:"stays,omitempty"`

	// Create makes that part. It fails if the user may not write, read or delete there.
	Create func(context.Context) error `json:"-"`
	// Remove removes it, and nothing else. It is also called after Create has failed,
	// and may be called again. It is not called if the store is disposable (see Config).
	Remove func(context.Context) error `json:"-"`
	// Caveat, if set, is called at the end, after any Remove. It returns a clause that says what the run
	// could not check and why, or "". Pinyon shows it with the verdict.
	Caveat func() string `json:"-"`
	// Notice is like Caveat, for a remark that leaves the verdict alone.
	Notice func() string `json:"-"`
}

// ErrPermanent matches the errors that Permanent returns.
var ErrPermanent = errors.New("another attempt would fail too")

// Permanent marks an error of Store.Attach or Attachment.Create as one that waiting will not cure. After any other
// error, Pinyon tries again while the nodes of a cluster file are starting. The error's text stays the same.
func Permanent(err error) error { return permanentError{err} }

type permanentError struct{ error }

func (e permanentError) Unwrap() []error { return []error{e.error, ErrPermanent} }

// RemoveWithin is the time limit of Attachment.Remove.
const RemoveWithin = 30 * time.Second

// attach handles the request "attach". It calls Store.Attach, and replies with the attachment and with the claim,
// which Attach may have changed.
func (s *server) attach(ctx context.Context, request *Request, r *reply) error {
	if s.Attach == nil {
		return errors.New("this adapter cannot attach to a running store")
	}
	// Remember the names of the nodes, which s.cluster combines with the request's addresses.
	s.noteAddresses(request)
	s.attaching.Lock()
	defer s.attaching.Unlock()
	claim := s.configured
	a, err := s.Attach(ctx, Site{Cluster: s.cluster(request), Name: request.Name, URL: request.URL}, &claim)
	if err == nil && (a.Create == nil || a.Remove == nil) {
		err = errors.New("an Attachment needs Create and Remove")
	}
	if err == nil {
		s.attached = &a
		r.Attachment = &a
		r.Claim = &claim
	}
	return err
}

// create handles the request "create".
func (s *server) create(ctx context.Context) error {
	s.attaching.Lock()
	defer s.attaching.Unlock()
	if s.attached == nil {
		return errors.New("create before attach")
	}
	s.created = true
	return s.attached.Create(ctx)
}

// addRemarks puts the attachment's caveat and notice into r.
func (s *server) addRemarks(r *reply) {
	s.attaching.Lock()
	defer s.attaching.Unlock()
	if s.attached != nil && s.attached.Caveat != nil {
		r.Caveat = s.attached.Caveat()
	}
	if s.attached != nil && s.attached.Notice != nil {
		r.Notice = s.attached.Notice()
	}
}

// detach closes all clients and removes what create made, in up to three attempts. It does nothing if create was not
// called, or detach has been called since. Nothing is removed from a disposable store.
func (s *server) detach(ctx context.Context) error {
	s.attaching.Lock()
	defer s.attaching.Unlock()
	if !s.created {
		return nil
	}
	s.created = false
	s.clients.Range(func(name, _ any) bool { // none may write after the removal
		_, _ = s.doOrClose(ctx, &Request{Call: "close", Client: name.(string)})
		return true
	})
	if s.disposable { // the whole store is thrown away, and may be in no state to remove anything
		return nil
	}
	for tries := 1; ; tries++ { // the store may be recovering from a fault
		err := s.attached.Remove(ctx)
		if err == nil || tries == 3 || ctx.Err() != nil {
			return err
		}
		time.Sleep(500 * time.Millisecond)
	}
}
