package recorder_test

// These tests record and stress an object whose model has keys on demand.

import (
	"math/rand/v2"
	"runtime"
	"strings"
	"sync"
	"testing"

	"pinyon"
)

type cartCall struct{ op, cart, item string }

// carts returns the number of items in a cart, as an any.
var carts = pinyon.ApplyOnDemand(func(items pinyon.Keys[[]string], c cartCall) any {
	if c.op == "add" {
		items.Set(c.cart, append(items.Get(c.cart), c.item))
	}
	return len(items.Get(c.cart))
})

func TestRecordWithKeysOnDemand(t *testing.T) {
	for _, c := range []struct {
		size any
		key  string
		want string // a part of the failure
	}{
		{size: 1},
		{size: 0, want: "size{cart:a} = 0"},
		{size: int64(1), want: "the result has type int64, but the model returns int"},
		{size: 0, key: "a", want: "name the keys in the input"},
	} {
		got := failureOf(t, func(t pinyon.TB) {
			client := pinyon.Record(t, carts).Client()
			client.Do(cartCall{"add", "a", "tea"}, returns[any](1))
			client.Key(c.key).Do(cartCall{op: "size", cart: "a"}, returns(c.size))
		})
		if !strings.Contains(got, c.want) || (got == "") != (c.want == "") {
			t.Errorf("want the failure %q, got:\n%s", c.want, got)
		}
	}
}

func TestStressWithKeysOnDemand(t *testing.T) {
	type store struct {
		sync.Mutex
		sizes map[string]int
	}
	for capacity, want := range map[int]string{1000: "", 1: "add{cart:"} {
		call := func(s *store, c cartCall) (any, error) {
			runtime.Gosched()
			s.Lock()
			defer s.Unlock()
			if c.op == "add" {
				s.sizes[c.cart] = min(s.sizes[c.cart]+1, capacity)
			}
			return s.sizes[c.cart], nil
		}
		input := func(r *rand.Rand) cartCall {
			return cartCall{op: []string{"add", "size"}[r.IntN(2)], cart: []string{"a", "b"}[r.IntN(2)]}
		}
		options := patient
		if want == "" {
			options = brief
		}
		got := failureOf(t, func(t pinyon.TB) {
			fresh := func() *store { return &store{sizes: map[string]int{}} }
			pinyon.Stress(t, carts, fresh, call, input, options)
		})
		if !strings.Contains(got, want) || (got == "") != (want == "") || strings.Contains(got, "item:") {
			t.Errorf("with room for %d items, want the failure %q, got:\n%s", capacity, want, got)
		}
	}
}
