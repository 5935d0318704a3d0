package adapter

import (
	"context"
	"testing"
)

func TestABinaryDigestSurvivesJSON(t *testing.T) {
	for state, want := range map[string]string{"7": "7", "7 9f3c": "7 9f3c", "7 \xf1 \xfe": "7 f120fe"} {
		s := &server{Store: Store{State: func(context.Context, string) (string, error) { return state, nil }}}
		var r reply
		if err := s.dispatch(t.Context(), &Request{Call: "state"}, &r); err != nil || r.State != want {
			t.Errorf("the state %q is sent as %q, want %q; error: %v", state, r.State, want, err)
		}
	}
}
