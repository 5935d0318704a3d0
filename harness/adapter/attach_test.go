package adapter

import (
	"context"
	"testing"
)

func TestDisposableStoreIsNotCleanedUp(t *testing.T) {
	for _, disposable := range []bool{false, true} {
		removed := false
		s := &server{Store: Store{Attach: func(context.Context, Site, *Claim) (Attachment, error) {
			return Attachment{
				Create: func(context.Context) error { return nil },
				Remove: func(context.Context) error {
					removed = true
					return nil
				},
				Caveat: func() string { return "unchecked" },
			}, nil
		}}}
		var r reply
		for _, call := range []string{"claim", "attach", "create", "detach"} {
			if err := s.dispatch(t.Context(), &Request{Call: call, Config: Config{Disposable: disposable}}, &r); err != nil {
				t.Fatal(err)
			}
		}
		if removed == disposable || r.Caveat != "unchecked" {
			t.Errorf("disposable %v: removed %v, caveat %q", disposable, removed, r.Caveat)
		}
	}
}
