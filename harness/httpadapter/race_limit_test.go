package httpadapter

// These tests use a correct shop that has some limit.

import (
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"pinyon/engine/spec"
	"pinyon/harness/internal/race"
	"pinyon/internal/testkit/effort"
)

// closeNowAndThen refuses all requests for a moment after every 23.
func closeNowAndThen(status int) func(*shop) {
	return func(s *shop) {
		const pause = 30 * time.Millisecond
		var opens time.Time
		requests := 0
		s.intercept = func(w http.ResponseWriter, r *http.Request) bool {
			if requests++; requests%23 == 0 {
				opens = time.Now().Add(pause)
			}
			if time.Now().After(opens) {
				return false
			}
			w.Header().Set("Retry-After", fmt.Sprint(pause.Seconds()))
			w.WriteHeader(status)
			return true
		}
	}
}

// withQueue leaves the work of act to one worker.
func withQueue(status int) func(*shop) {
	return func(s *shop) {
		var idle time.Time
		s.act = func(cart object, _ http.ResponseWriter) (int, any) {
			idle = time.Now().Add(max(0, time.Until(idle)) + 40*time.Millisecond)
			time.AfterFunc(time.Until(idle), func() {
				s.mutex.Lock()
				defer s.mutex.Unlock()
				cart["total"] = cart["total"].(int) - 1
			})
			return status, object{}
		}
	}
}

func TestLimitsOfAServiceCauseNoAlarm(t *testing.T) {
	effort.Slow(t)
	patient := race.Options{Settle: 300 * time.Millisecond}
	for name, c := range map[string]struct {
		prepare func(*shop)
		lines   []string
		options race.Options
		notice  string // its start, if the batches must shrink
	}{
		"429": {prepare: closeNowAndThen(http.StatusTooManyRequests)},
		"503": {prepare: closeNowAndThen(http.StatusServiceUnavailable)},
		"quota": {notice: "the setup failed when many rounds", prepare: func(s *shop) {
			s.intercept = func(w http.ResponseWriter, r *http.Request) bool {
				isFull := r.URL.Path == "/carts" && len(s.carts) >= cartsOfOthers+3
				if isFull {
					w.WriteHeader(http.StatusForbidden)
				}
				return isFull
			}
		}},
		"queue":               {notice: "cart.total differed", prepare: withQueue(202), options: patient},
		"queue without a 202": {notice: "cart.total differed", prepare: withQueue(200), options: patient},
		"queue beside noise": {notice: "cart.total differed", options: patient, prepare: func(s *shop) {
			withQueue(200)(s)
			enqueue := s.act
			random := rand.New(rand.NewPCG(1, 1))
			s.act = func(cart object, w http.ResponseWriter) (int, any) {
				for i := range 8 {
					cart[fmt.Sprint("flag", i)] = random.IntN(2)
				}
				return enqueue(cart, w)
			}
		}},
		"first page": {
			notice: "cart differed",
			lines:  []string{"cart: {request: GET /newest, responses: {200: {out: 'map(select(.owner == $prefix))'}}}"},
			prepare: func(s *shop) {
				s.intercept = func(w http.ResponseWriter, r *http.Request) bool {
					if r.URL.Path == "/newest" {
						ids := slices.Sorted(maps.Keys(s.carts))
						_ = json.NewEncoder(w).Encode([]object{s.carts[ids[len(ids)-1]], s.carts[ids[len(ids)-2]], s.carts[ids[len(ids)-3]]})
					}
					return r.URL.Path == "/newest"
				}
			},
		},
		"noise": {prepare: func(s *shop) {
			random := rand.New(rand.NewPCG(1, 1))
			s.act = func(cart object, _ http.ResponseWriter) (int, any) {
				cart["total"], cart["clerk"], cart["number"] = 0, random.IntN(2), random.Int()
				return http.StatusOK, object{}
			}
		}},
		"lock": {options: race.Options{Timeout: 500 * time.Millisecond}, prepare: func(s *shop) {
			s.act = func(cart object, _ http.ResponseWriter) (int, any) {
				time.Sleep(260 * time.Millisecond)
				cart["total"] = 0
				return http.StatusOK, object{}
			}
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newShop()
			c.prepare(s)
			result, shown := searchRaces(t.Context(), shopFile(c.lines...), c.options, serve(t, s)...)
			if result == nil || result.Verdict() != spec.Consistent || result.Warnings() != nil || len(s.carts) != cartsOfOthers ||
				strings.Contains(shown, "smaller-batches") != (c.notice != "") || !strings.Contains(shown, c.notice) {
				t.Errorf("%d carts are left: %s", len(s.carts), shown)
			}
		})
	}
}

func TestRetryAfter(t *testing.T) {
	for header, want := range map[string]time.Duration{
		"2": 2 * time.Second, "Mon, 04 Jan 2027 10:00:30 GMT": 30 * time.Second, "": 0, "soon": 0, "-1": 0, "NaN": 0,
	} {
		x := exchange{reply: &reply{header: http.Header{"Retry-After": {header}, "Date": {"Mon, 04 Jan 2027 10:00:00 GMT"}}}}
		if got := x.retryAfter(); got != want {
			t.Errorf("%q gives %v", header, got)
		}
	}
}

func TestAWaitBeyondTheLimitEndsTheSearch(t *testing.T) {
	s := newShop()
	s.intercept = func(w http.ResponseWriter, _ *http.Request) bool {
		w.Header().Set("Retry-After", "3600")
		w.WriteHeader(http.StatusTooManyRequests)
		return true
	}
	_, shown := s.search(t)
	expect(t, shown, "setup at n1 did not succeed: status 429", "retry-after: 3600")
}

// largeShop shows a catalog of so many items with each cart.
func largeShop(items int) *shop {
	s := newShop()
	catalog := make([]object, items)
	for i := range catalog {
		catalog[i] = object{"id": i, "name": fmt.Sprint("article ", i), "note": "in stock: yes"}
	}
	encoded, _ := json.Marshal(catalog)
	s.intercept = func(_ http.ResponseWriter, r *http.Request) bool {
		var id int
		if _, _ = fmt.Sscanf(r.URL.Path, "/carts/%d", &id); s.carts[id] != nil {
			s.carts[id]["catalog"] = json.RawMessage(encoded)
		}
		return false
	}
	return s
}

// The reply is so large that it is kept packed. Of its long list, the finding shows only the item that differs.
func TestARaceInALongList(t *testing.T) {
	s := largeShop(1000)
	s.isRacy = true
	s.act = func(cart object, _ http.ResponseWriter) (int, any) {
		tags, _ := cart["tags"].([]string)
		s.window()
		for len(tags) < 50 {
			tags = append(tags, fmt.Sprint("tag", len(tags)))
		}
		cart["tags"] = append(slices.Clone(tags), fmt.Sprint("zz", len(tags)))
		return http.StatusOK, object{}
	}
	_, shown := s.search(t)
	expect(t, shown, "act+act: violation", `51 items: 51 that all have   52 items: "zz51", 51 that all have`)
}
