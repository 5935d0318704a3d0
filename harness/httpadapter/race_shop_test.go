package httpadapter

// This file has a service in the manner of REST, for the tests of searches for races.

import (
	"crypto/rand"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"pinyon/consistency/report"
	"pinyon/harness/internal/race"
)

type object = map[string]any

// shop has carts, and items that know nothing of their carts. The carts 1 to 50 are other people's.
type shop struct {
	mutex        sync.Mutex
	carts, items map[int]object
	lastItem     int
	// act performs POST /carts/ID/act, with the mutex held. It returns the status and the body.
	act func(cart object, w http.ResponseWriter) (int, any)
	// intercept, if set, may answer a request in place of the shop.
	intercept func(w http.ResponseWriter, r *http.Request) bool
	// lastCart is the highest id so far. With reusesIDs, it is the highest that exists.
	lastCart  int
	reusesIDs bool
	isRacy    bool
}

const cartsOfOthers = 50

func cartOfOthers(id int) object { return object{"id": id, "owner": "ann", "total": 50} }

func newShop() *shop {
	s := &shop{carts: map[int]object{}, items: map[int]object{}, lastCart: cartsOfOthers}
	for id := 1; id <= cartsOfOthers; id++ {
		s.carts[id] = cartOfOthers(id)
	}
	s.act = func(cart object, _ http.ResponseWriter) (int, any) {
		cart["total"] = cart["total"].(int) - 1
		return http.StatusOK, object{}
	}
	return s
}

// window is the time between a check and a write, in which a racy shop serves other requests.
func (s *shop) window() {
	if s.isRacy {
		s.mutex.Unlock()
		defer s.mutex.Lock()
	}
	time.Sleep(5 * time.Millisecond)
}

func (s *shop) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if s.intercept != nil && s.intercept(w, r) {
		return
	}
	status, body := s.answer(w, r)
	w.WriteHeader(status)
	_ = json.NewEncoder(w).Encode(body)
}

func (s *shop) answer(w http.ResponseWriter, r *http.Request) (int, any) {
	var sent object
	_ = json.NewDecoder(r.Body).Decode(&sent)
	segments := strings.Split(strings.TrimSuffix(r.URL.Path, ".json"), "/")
	id := 0
	if len(segments) > 2 {
		id, _ = strconv.Atoi(segments[2])
		if segments[2] == "ann" { // a cart can also be named by its owner
			id = 1
		}
		segments[2] = "ID"
		if table := map[string]map[int]object{"carts": s.carts, "items": s.items}[segments[1]]; table[id] == nil {
			return http.StatusNotFound, "not found"
		}
	}
	// Like most services, it ignores the parameters that it does not know.
	matching := slices.DeleteFunc(slices.Sorted(maps.Keys(s.carts)), func(id int) bool {
		return r.FormValue("owner") != "" && s.carts[id]["owner"] != r.FormValue("owner") ||
			r.FormValue("id") != "" && r.FormValue("id") != strconv.Itoa(id)
	})
	switch r.Method + " " + strings.Join(segments, "/") {
	case "POST /carts":
		if s.reusesIDs {
			s.lastCart = slices.Max(slices.Collect(maps.Keys(s.carts)))
		}
		s.lastCart++
		s.carts[s.lastCart] = object{"id": s.lastCart, "owner": sent["owner"], "total": 50}
		return http.StatusCreated, object{"id": s.lastCart, "owner": sent["owner"], "token": rand.Text()}
	case "GET /carts":
		list := []object{}
		for _, id := range matching {
			list = append(list, s.carts[id])
		}
		return http.StatusOK, object{"carts": list}
	case "DELETE /carts":
		for _, id := range matching {
			delete(s.carts, id)
		}
	case "GET /carts/ID":
		return http.StatusOK, s.carts[id]
	case "PATCH /carts/ID", "POST /carts/ID":
		maps.Copy(s.carts[id], sent)
	case "DELETE /carts/ID":
		delete(s.carts, id)
	case "POST /carts/ID/act":
		return s.act(s.carts[id], w)
	case "POST /carts/ID/add", "POST /carts/ID/items":
		s.lastItem++
		s.items[s.lastItem] = object{"id": s.lastItem, "name": "mug"}
		if segments[3] == "items" {
			return http.StatusCreated, object{"id": s.lastItem}
		}
		return http.StatusCreated, s.items[s.lastItem]
	case "GET /carts/ID/items":
		return http.StatusOK, []object{}
	case "GET /items/ID":
		return http.StatusOK, s.items[id]
	case "DELETE /items/ID":
		delete(s.items, id)
	default:
		return http.StatusMethodNotAllowed, "no route"
	}
	return http.StatusOK, object{}
}

func (s *shop) wantOthersUnharmed(t *testing.T) {
	t.Helper()
	s.mutex.Lock()
	defer s.mutex.Unlock()
	for id := 1; id <= cartsOfOthers; id++ {
		if !reflect.DeepEqual(s.carts[id], cartOfOthers(id)) {
			t.Fatalf("the cart %d is now %v", id, s.carts[id])
		}
	}
}

// shopFile returns a file with the usual keys, apart from those that the given lines replace or add.
func shopFile(lines ...string) string {
	values := map[string]string{
		"setup":   "[" + makeCart + "]",
		"cleanup": "{request: 'DELETE /carts/{$cart.id}'}",
		"act":     "{request: 'POST /carts/{$cart.id}/act'}",
		"cart":    "{request: 'GET /carts/{$cart.id}'}",
	}
	for _, line := range lines {
		key, value, _ := strings.Cut(line, ": ")
		values[key] = value
	}
	text := "http:\n"
	for _, key := range slices.Sorted(maps.Keys(values)) {
		text += fmt.Sprintf("  %s: %s\n", key, values[key])
	}
	return text
}

const makeCart = "{request: POST /carts, json: '{owner: $prefix}', as: cart}"

func (s *shop) search(t *testing.T, lines ...string) (*report.Races, string) {
	return searchRaces(t.Context(), shopFile(lines...), race.Options{}, serve(t, s)...)
}
