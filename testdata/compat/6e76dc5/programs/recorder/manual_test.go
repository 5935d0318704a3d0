package user

// The examples of the README and of docs/guides/testing-go-code.md.

import (
	"math/rand/v2"
	"os"
	"runtime"
	"sync"
	"sync/atomic"
	"testing"

	"pinyon"
)

func TestCounter(t *testing.T) {
	pinyon.StressCounter(t, func() pinyon.Counter {
		c := NewCounter() // yours; each round gets a new one
		return pinyon.Counter{Add: c.Add, Load: c.Load}
	})
}

type Counter struct {
	atomic.Int64
	racy bool
}

func NewCounter() *Counter { return &Counter{racy: os.Getenv("BUG") != ""} }

func (c *Counter) Add(n int64) {
	old := c.Load()
	if runtime.Gosched(); c.racy {
		c.Store(old + n)
	} else {
		c.Int64.Add(n)
	}
}

func TestStandard(t *testing.T) {
	pinyon.StressMap(t, func() pinyon.Map[any, any] { return pinyon.MapOf(new(sync.Map)) })

	pinyon.StressQueue(t, func() pinyon.Queue[int] { return pinyon.ChanOf(make(chan int, 2)) })

	pinyon.StressMutex(t, func() pinyon.Mutex { return pinyon.MutexOf(new(sync.RWMutex)) })
}

var balance = pinyon.Model[int, int, bool]{
	Apply: func(sum, amount int) (next int, accepted, possible bool) {
		if sum+amount < 0 {
			return sum, false, true
		}
		return sum + amount, true, true
	},
}

func TestAccount(t *testing.T) {
	call := func(a *Account, amount int) (bool, error) { return a.Transfer(amount), nil }
	input := func(r *rand.Rand) int { return r.IntN(200) - 100 }
	pinyon.Stress(t, pinyon.Sequential(NewAccount, call), NewAccount, call, input)
}

func TestBalance(t *testing.T) {
	pinyon.Stress(t, balance, NewAccount,
		func(a *Account, amount int) (bool, error) { return a.Transfer(amount), nil },
		func(r *rand.Rand) int { return r.IntN(200) - 100 })
}

type Account struct {
	mu  sync.Mutex
	sum int
}

func NewAccount() *Account { return &Account{} }

func (a *Account) Transfer(amount int) (accepted bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if accepted = a.sum+amount >= 0; accepted {
		a.sum += amount
	}
	return accepted
}

func FuzzMap(f *testing.F) {
	f.Add(uint64(1))
	f.Fuzz(func(t *testing.T, seed uint64) {
		pinyon.StressMap(t, newMap, pinyon.StressOptions{Seed: seed})
	})
}

func newMap() pinyon.Map[any, any] { return pinyon.MapOf(new(sync.Map)) }

func TestClient(t *testing.T) {
	store := Dial()
	h := pinyon.RecordKV[string, int](t, pinyon.Options{Require: []string{"ok(put) > 100", "pending < 5%"}})
	var wg sync.WaitGroup
	for i := range 8 {
		c := h.Client() // one for each goroutine
		wg.Go(func() {
			for v := i; v < 800; v += 8 {
				c.Put("k", v, func() error { return store.Put("k", v) })
				c.Get("k", func() (int, bool, error) { return store.Get("k") })
			}
		})
	}
	wg.Wait()
}

type Store struct{ values sync.Map }

func Dial() *Store { return &Store{} }

func (s *Store) Put(key string, v int) error {
	s.values.Store(key, v)
	return nil
}

func (s *Store) Get(key string) (int, bool, error) {
	v, found := s.values.Load(key)
	n, _ := v.(int)
	return n, found, nil
}
