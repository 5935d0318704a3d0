package cmd

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"strings"
	"sync"
	"testing"
	"time"

	"pinyon/cmd/internal/cli"
)

// A saved file for pinyon race still finds the race in the shop below. The JSON must keep its fields, and each pair
// its verdict.
func TestCompatRace(t *testing.T) {
	skipWithoutLaboratory(t)
	t.Parallel()
	eachBaseline(t, "race.yaml", func(t *testing.T, dir string) {
		server := httptest.NewServer(newShop())
		defer server.Close()
		// The shop has no background jobs to wait for.
		search := exec.Command("pinyon", "race", "race.yaml", "--url", server.URL, "--disposable", "--settle", "0", "--json")
		search.Dir = dir
		search.Stderr = t.Output()
		output, err := search.Output()
		if search.ProcessState.ExitCode() != cli.ExitViolation {
			t.Fatalf("%v, want a violation\n%s", err, output)
		}

		if !strings.Contains(string(output), " --disposable ") {
			t.Errorf("the command that repeats a pair lacks --disposable:\n%s", output)
		}

		recorded := dir + "/race.json"
		keepsJSON(t, "race", recorded, output)
		saved, err := os.ReadFile(recorded)
		if err != nil {
			t.Fatal(err)
		}
		if was, is := verdictsOfPairs(t, saved), verdictsOfPairs(t, output); !maps.Equal(was, is) {
			t.Errorf("the pairs have the verdicts %v, want %v", is, was)
		}
	})
}

// verdictsOfPairs reads the JSON of pinyon race, and returns the verdicts by the names of the two writes.
func verdictsOfPairs(t *testing.T, text []byte) map[[2]string]string {
	t.Helper()
	var document struct {
		Pairs []struct {
			Operations [2]string
			Verdict    string
		}
	}
	if err := json.Unmarshal(text, &document); err != nil || len(document.Pairs) == 0 {
		t.Fatalf("want the JSON of some pairs: %v\n%s", err, text)
	}
	verdicts := map[[2]string]string{}
	for _, pair := range document.Pairs {
		verdicts[pair.Operations] = pair.Verdict
	}
	return verdicts
}

// shop is the service that the race.yaml of each baseline describes. Its one race is that two calls at once can both
// redeem the coupon of a cart.
type shop struct {
	mu      sync.Mutex
	carts   map[string]*shopCart // by id
	created int
}

type shopCart struct {
	ID       string `json:"id"`
	Owner    string `json:"owner"`
	Items    int    `json:"items"`
	Redeemed bool   `json:"redeemed"`
	Total    int    `json:"total"`
}

func newShop() http.Handler {
	s := &shop{carts: map[string]*shopCart{}}
	routes := http.NewServeMux()
	routes.HandleFunc("POST /carts", s.create)
	for pattern, action := range map[string]func(*shopCart) (status int){
		"GET /carts/{id}":         s.show,
		"GET /carts/{id}/{part}":  s.show,
		"DELETE /carts/{id}":      s.remove,
		"POST /carts/{id}/items":  s.addItem,
		"POST /carts/{id}/coupon": s.redeem,
	} {
		routes.HandleFunc(pattern, s.onCart(action))
	}
	return routes
}

func (s *shop) create(w http.ResponseWriter, r *http.Request) {
	cart := &shopCart{}
	if err := json.NewDecoder(r.Body).Decode(cart); err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.created++
	cart.ID = fmt.Sprintf("cart-%08d", s.created)
	s.carts[cart.ID] = cart
	replyWithCart(w, http.StatusCreated, cart)
}

// onCart returns a handler that applies action to the cart in the path, with the lock held.
func (s *shop) onCart(action func(*shopCart) (status int)) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		s.mu.Lock()
		defer s.mu.Unlock()
		cart := s.carts[r.PathValue("id")]
		if cart == nil {
			http.NotFound(w, r)
			return
		}
		status := action(cart)
		replyWithCart(w, status, cart)
	}
}

func replyWithCart(w http.ResponseWriter, status int, cart *shopCart) {
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	_ = json.NewEncoder(w).Encode(cart) // fails only if the client has gone
}

// queryDatabase releases the lock for long enough that the other call of a pair overlaps this one.
func (s *shop) queryDatabase() {
	s.mu.Unlock()
	time.Sleep(30 * time.Millisecond)
	s.mu.Lock()
}

func (s *shop) show(*shopCart) (status int) { return http.StatusOK }

func (s *shop) remove(cart *shopCart) (status int) {
	delete(s.carts, cart.ID)
	return http.StatusOK
}

func (s *shop) addItem(cart *shopCart) (status int) {
	s.queryDatabase()
	cart.Items++
	cart.Total += 50
	return http.StatusOK
}

func (s *shop) redeem(cart *shopCart) (status int) {
	if cart.Redeemed {
		return http.StatusConflict
	}
	s.queryDatabase() // the bug: another call can pass the test above meanwhile
	cart.Redeemed = true
	cart.Total -= 10
	return http.StatusOK
}
