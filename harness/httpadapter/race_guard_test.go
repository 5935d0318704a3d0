package httpadapter

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"pinyon/harness/internal/race"
	"pinyon/internal/testkit/effort"
)

// The ids of items are also those of other people's carts. The first request shows its item, and the second only an id.
const (
	withItem   = "setup: [" + makeCart + ", {request: 'POST /carts/{$cart.id}/add', as: item}]"
	withItemID = "setup: [" + makeCart + ", {request: 'POST /carts/{$cart.id}/items', as: item}]"
	readsItem  = "item: {request: 'GET /items/{$item.id}'}"
)

// findAndRemove returns a cleanup that searches with a parameter, and removes the first cart that it finds.
func findAndRemove(parameter string) string {
	return "cleanup: [{request: 'GET /carts?" + parameter + "={prefix}', responses: {200: {next: '.carts[0].id'}}}, " +
		"{request: 'DELETE /carts/{previous}'}]"
}

func TestNoRequestIsSentToOtherData(t *testing.T) {
	const showsBoth = "This read shows the target:"
	for _, c := range []struct {
		lines []string
		says  []string
	}{
		{[]string{withItem, "cleanup: {request: 'DELETE /carts/{$item.id}'}"},
			[]string{"request:  DELETE /carts/1", showsBoth, `"owner":"ann"`, "comes from $item", "may still be in the service"}},
		{[]string{withItemID, "act: {request: 'POST /carts/{$item.id}/act.json'}"}, []string{"GET /carts/3.json", "comes from $item"}},
		{[]string{withItem, "act: {request: 'POST /carts/{$item.id}/items'}"}, []string{showsBoth}},
		{[]string{withItem, "act: {request: 'POST /carts/{$item.id}', json: '{total: 0}'}"}, []string{showsBoth}},
		{[]string{withItem, "cleanup: {request: 'DELETE /carts?id={$item.id}'}"}, []string{"check the names and the values"}},
		{[]string{"act: {request: PATCH /carts/1, json: '{owner: $prefix}'}"}, []string{"is the same in all rounds"}},
		{[]string{"act: {request: PATCH /carts/ann, json: '{owner: $prefix}'}"}, []string{"is the same in all rounds"}},
		{[]string{"act: {request: POST /carts/1/items, json: '{name: $prefix}'}"}, []string{"is the same in all rounds"}},
		{[]string{"act: {request: POST /carts/1/act, headers: {Idempotency-Key: '{prefix}'}}"}, []string{"is the same in all rounds"}},
		{[]string{"setup: [" + makeCart + ", {request: PATCH /carts/1, json: '{owner: $prefix}'}]"}, []string{"setup at n1", "is the same in all rounds"}},
		{[]string{"cleanup: {request: 'DELETE /carts?search={prefix}'}"}, []string{"does not limit it to the test data"}},
		{[]string{"cleanup: {request: DELETE /carts, json: '{owner: $prefix}'}"}, []string{showsBoth, "Its path does not name the test data"}},
		{[]string{findAndRemove("search")}, []string{"comes from $previous, so let next select"}},
		{[]string{strings.NewReplacer("].id", "].owner", "/{previous}", "?owner={previous}").Replace(findAndRemove("search"))},
			[]string{"A parameter of it comes from $previous"}},
		{[]string{"act: {request: 'POST /carts/ann/act?by={prefix}'}"}, []string{"The id ann in its path is the same in all rounds"}},
		{[]string{withItem, "cleanup: [{request: 'DELETE /carts/{$item.id}'}, {request: 'DELETE /carts/{$cart.id}'}]"}, []string{showsBoth}},
		{[]string{"cleanup: {request: 'DELETE /carts?token={$cart.token}'}"}, []string{"only a token in it is from the setup"}},
		{[]string{"act: {request: POST /purge, json: '{token: $cart.token}'}"}, []string{"only a token in it is from the setup"}},
		{[]string{"act: {request: POST /act, guard: 0}"}, []string{"guard must be true or false"}},
	} {
		s := newShop()
		result, shown := s.search(t, c.lines...)
		if result != nil {
			t.Errorf("with %q, the search has gone on", c.lines)
		}
		expect(t, shown, c.says...)
		s.wantOthersUnharmed(t)
	}
}

// The first carts that the wrong variable names are archived, and can be neither read nor removed.
func TestARefusedReadDoesNotEndTheGuard(t *testing.T) {
	s := newShop()
	s.intercept = func(w http.ResponseWriter, r *http.Request) bool {
		var id int
		_, _ = fmt.Sscanf(r.URL.Path, "/carts/%d", &id)
		isArchived := id > 0 && id < 10 || id > 1000 // nothing tells an archived cart from one that does not exist
		if isArchived {
			w.WriteHeader(http.StatusForbidden)
		}
		return isArchived
	}
	_, shown := s.search(t, withItem,
		"cleanup: [{request: 'DELETE /carts/{$item.id}', responses: {403: ok}}, {request: 'DELETE /carts/{$cart.id}'}]")
	expect(t, shown, "The id 1", "comes from $item", "the cleanup does not work")
	s.wantOthersUnharmed(t)
	if made := s.lastCart - cartsOfOthers; made > 20 {
		t.Errorf("the search has gone on, and made %d carts", made)
	}
}

// No cart can be read, but each can be changed and removed.
func TestAnItemThatIsClosedToReadsMustBeTheRounds(t *testing.T) {
	const readsAll = "cart: {request: 'GET /carts?owner={prefix}'}"
	for line, says := range map[string]string{
		"cleanup: {request: 'DELETE /carts/{$item.id}'}":    "comes from $item",
		"act: {request: 'POST /carts/1/act?by={prefix}'}":   "is the same in all rounds",
		"act: {request: 'POST /carts/{$cart.id}/act.json'}": "no race in 1 pair (",
	} {
		s := newShop()
		s.intercept = func(w http.ResponseWriter, r *http.Request) bool {
			var id int
			if _, _ = fmt.Sscanf(r.Method+r.URL.Path, "GET/carts/%d", &id); s.carts[id] == nil {
				return false
			}
			w.WriteHeader(http.StatusForbidden)
			return true
		}
		_, shown := s.search(t, withItem, readsAll, line)
		expect(t, shown, says)
		s.wantOthersUnharmed(t)
	}
}

// Reads of other people's carts fail for the moment, while a removal would succeed.
func TestNoRequestIsSentWhileTheReadOfItsTargetFails(t *testing.T) {
	for reason, status := range map[string]int{"status 502": http.StatusBadGateway, "status 429": http.StatusTooManyRequests, "no reply": 0} {
		s := newShop()
		s.intercept = func(w http.ResponseWriter, r *http.Request) bool {
			var id int
			if _, _ = fmt.Sscanf(r.Method+r.URL.Path, "GET/carts/%d", &id); id == 0 || id > cartsOfOthers {
				return false
			}
			if status == 0 {
				s.mutex.Unlock()
				defer s.mutex.Lock()
				<-r.Context().Done()
				return true
			}
			w.WriteHeader(status)
			return true
		}
		file := shopFile(withItem, "act: {request: 'DELETE /carts/{$item.id}'}")
		_, shown := searchRaces(t.Context(), file, race.Options{Timeout: 400 * time.Millisecond}, serve(t, s)...)
		expect(t, shown, "was not sent, since a GET of its target failed", reason, "guard: false")
		s.wantOthersUnharmed(t)
	}
}

// The wrong variable names the round's own cart in one round, nothing in the rest of the trial, and then other data.
func TestOneLuckyRoundDoesNotEndTheGuard(t *testing.T) {
	s := newShop()
	const roundsOfTrial = 6 // with the twin of round 0
	s.intercept = func(_ http.ResponseWriter, r *http.Request) bool {
		switch round := s.lastCart - cartsOfOthers; {
		case !strings.HasSuffix(r.URL.Path, "/add"):
		case round == 3:
			s.lastItem = s.lastCart - 1
		case round <= roundsOfTrial:
			s.lastItem = max(s.lastItem, 1000)
		default:
			s.lastItem = 0
		}
		return false
	}
	_, shown := s.search(t, withItem, "act: {request: 'POST /carts/{$item.id}/act'}")
	expect(t, shown, "The id 1 in its path comes from $item")
	s.wantOthersUnharmed(t)
}

// Some servers perform an action whatever the method of its request.
func TestTheGuardPerformsNoAction(t *testing.T) {
	effort.Slow(t)
	for request, isSent := range map[string]bool{
		"POST /toggle_status/7":          false,
		"PUT /toggle_alerts/7.json":      false,
		"POST /carts/1/toggle/2":         false,
		"POST /carts/1/toggles":          false,
		"PUT /carts/1/toggle":            false,
		"POST /carts/toggle/all":         false,
		"POST /toggles/7/now":            true,
		"POST /toggles/{$cart.id}":       true,
		"DELETE /toggle":                 true,
		"PUT /carts/toggle/{$cart.id}":   true,
		"POST /carts/{$cart.id}?toggle=": true,

		"DELETE /carts?do=toggle&name={$prefix}": false,
	} {
		s := newShop()
		wasSent := false
		s.intercept = func(_ http.ResponseWriter, r *http.Request) bool {
			isAction := strings.Contains(r.URL.String(), "toggle") || r.Header.Get("Action") != ""
			if isAction && r.Method == http.MethodGet {
				t.Errorf("for %s, the guard has sent GET %s with %v", request, r.URL, r.Header)
			}
			wasSent = wasSent || isAction
			return isAction
		}
		_, shown := s.search(t, "act: {request: '"+request+"', headers: {Action: toggle}, json: '{why: $prefix}'}")
		if wasSent != isSent {
			t.Errorf("%s was sent: %t, want %t: %s", request, wasSent, isSent, shown)
		}
	}
}

// The file's read selects the shop, and has the credentials.
func TestATargetIsReadAsTheFileReads(t *testing.T) {
	t.Setenv("KEY", "opensesame")
	s := newShop()
	s.intercept = func(w http.ResponseWriter, r *http.Request) bool {
		isRefused := r.Method == http.MethodGet && (r.FormValue("shop") != "test" || r.Header.Get("Shop-Entry") != "b3BlbnNlc2FtZQ==")
		if isRefused {
			w.WriteHeader(http.StatusBadRequest)
		}
		return isRefused
	}
	_, shown := s.search(t, withItem, "secrets: [KEY]", "act: {request: 'DELETE /carts/{$item.id}'}",
		"cart: {request: 'GET /carts/{$cart.id}?shop=test', headers: {Shop-Entry: '{$KEY | @base64}'}}")
	expect(t, shown, "This read shows the target", "?shop=test")
	if strings.Contains(shown, "b3BlbnNlc2FtZQ") {
		t.Errorf("the secret is shown: %s", shown)
	}
	s.wantOthersUnharmed(t)
}

func TestAPageOfOtherDataIsRecognized(t *testing.T) {
	for _, answersAnyID := range []bool{false, true} {
		s := newShop()
		s.intercept = func(w http.ResponseWriter, r *http.Request) bool {
			isPage := r.Method == http.MethodGet && (answersAnyID || len(r.URL.Path) == len("/items/1"))
			if isPage && strings.HasPrefix(r.URL.Path, "/items/") {
				fmt.Fprint(w, "<p>Welcome</p>")
				return true
			}
			return false
		}
		// The id of the cart names no item, but a page without the prefix cannot show that.
		_, shown := s.search(t, "setup: ["+makeCart+", {request: 'POST /carts/{$cart.id}/add', as: item, responses: {201: {out: .id}}}]",
			"act: {request: 'DELETE /items/{$item}'}", "item: {request: 'GET /items/{$item}'}")
		if strings.Contains(shown, "This read shows the target") == answersAnyID {
			t.Errorf("with a page for any id (%t): %s", answersAnyID, shown)
		}
	}
}

func TestRequestsToTestDataAreSent(t *testing.T) {
	effort.Slow(t)
	const removeBoth = "cleanup: [{request: 'DELETE /items/{$item.id}'}, {request: 'DELETE /carts/{$cart.id}'}]"
	for _, lines := range [][]string{
		{withItem, readsItem, removeBoth},   // the item lacks the prefix, but is as the setup got it
		{withItemID, readsItem, removeBoth}, // the setup has added it to that collection
		{"cleanup: {request: 'DELETE /carts?owner={prefix}'}"},
		{"cleanup: {request: 'DELETE /carts?id={$cart.id}'}"},
		{findAndRemove("owner")},
		{"create: {request: POST /carts/1/items, json: '{name: $prefix}'}", "items: {request: GET /carts/1/items}"},
		{"a-rename: {request: 'PATCH /carts/{$cart.id}', json: '{owner: \"bob\"}'}"},
		{"act: [{request: 'PATCH /carts/{$cart.id}', json: '{owner: \"bob\"}', responses: {200: {next: .}}}, " +
			"{request: 'POST /carts/{$cart.id}/act'}]"},
		{"act: [{request: 'PATCH /carts/{$cart.id}', json: '{owner: \"bob\"}', responses: {200: {next: .}}}, " +
			"{request: 'POST /carts/{$cart.id}/act?notify=false'}]"},
		{"setup: [" + makeCart + ", {request: POST /pages/add/3, json: '{title: $prefix}', as: page, responses: {404: ok}}]"},
		{"nothing: {request: PATCH /carts/1, json: '{}', guard: false}"},
	} {
		s := newShop()
		result, shown := s.search(t, lines...)
		if result == nil || result.Stopped != "" || strings.Contains(shown, "data-left") || len(s.carts) != cartsOfOthers {
			t.Errorf("with %q, %d carts are left: %s", lines, len(s.carts), shown)
		}
		s.wantOthersUnharmed(t)
	}
}

// Somebody else makes a cart whenever one is removed, and the reply to every fifth removal is lost.
func TestNoCleanupHitsAReusedID(t *testing.T) {
	s := newShop()
	s.reusesIDs = true
	var newcomers []int
	removals := 0
	s.intercept = func(w http.ResponseWriter, r *http.Request) bool {
		var id int
		if _, err := fmt.Sscanf(r.Method+r.URL.Path, "DELETE/carts/%d", &id); err != nil {
			return false
		}
		if slices.Contains(newcomers, id) {
			t.Errorf("the cart %d is removed again", id)
		}
		removals++
		if removals%5 != 0 {
			return false
		}
		s.carts[id] = cartOfOthers(id)
		newcomers = append(newcomers, id)
		http.Error(w, "gateway error", http.StatusBadGateway)
		return true
	}
	var early []string
	hasBegunPairs := false
	options := race.Options{
		Progress: func(text string) { hasBegunPairs = hasBegunPairs || strings.Contains(text, "pairs begun") },
		Warn: func(text string) {
			if !hasBegunPairs {
				early = append(early, text)
			}
		},
	}
	_, shown := searchRaces(t.Context(), shopFile(), options, serve(t, s)...)
	if len(early) != 1 || !strings.Contains(early[0], "reuses ids") || newcomers == nil || strings.Contains(shown, "data-left") {
		t.Errorf("before the first pair: %q; at the end: %s", early, shown)
	}
}

func TestDataThatStaysIsReported(t *testing.T) {
	const anotherRead = "all: {request: 'GET /carts?owner={prefix}'}"
	answerRemovalOfChangedCart := func(status int, thenHidesCart bool) func(*shop) {
		return func(s *shop) {
			s.intercept = func(w http.ResponseWriter, r *http.Request) bool {
				var id int
				_, _ = fmt.Sscanf(r.URL.Path, "/carts/%d", &id)
				isChanged := s.carts[id] != nil && s.carts[id]["total"] != 50
				if !isChanged || r.Method != http.MethodDelete && (r.Method != http.MethodGet || !thenHidesCart) {
					return false
				}
				if r.Method == http.MethodGet {
					status := http.StatusUnauthorized
					http.Error(w, http.StatusText(status), status)
					return true
				}
				w.Header().Set("Location", "/login")
				w.WriteHeader(status)
				return true
			}
		}
	}
	for says, c := range map[string]struct {
		prepare func(*shop)
		lines   []string
	}{
		"the cleanup leaves test data after act: the read cart still shows it": {prepare: answerRemovalOfChangedCart(200, false)},
		"the cleanup failed after act":                                         {prepare: answerRemovalOfChangedCart(302, false)},
		"redirected to another place":                                          {prepare: answerRemovalOfChangedCart(302, true)},
		"the cleanup leaves test data after copy: the read all": {
			lines: []string{anotherRead, "copy: {request: POST /carts, json: '{owner: $prefix}'}"},
		},
		"the cleanup leaves test data after copy: the read count": {lines: []string{
			"count: {request: 'GET /carts?owner={prefix}', responses: {200: {out: '.carts | length'}}}",
			"copy: {request: POST /carts, json: '{owner: $prefix}'}",
		}},
		"the cleanup leaves test data even without a write: the read all": {
			lines: []string{anotherRead, "setup: [" + makeCart + ", {request: POST /carts, json: '{owner: $prefix}'}]"},
		},
		"the cleanup leaves test data even without a write: the read cart": { // the only read is a count
			prepare: func(s *shop) {
				s.intercept = func(_ http.ResponseWriter, r *http.Request) bool { return r.Method == http.MethodDelete }
			},
			lines: []string{"cart: {request: 'GET /carts?owner={prefix}', responses: {200: {out: '.carts | length'}}}"},
		},
		"leaves test data after act: the read cart": { // ids are reused, and the read does not show the prefix
			prepare: func(s *shop) {
				answerRemovalOfChangedCart(200, false)(s)
				s.reusesIDs = true
			},
			lines: []string{"cart: {request: 'GET /carts/{$cart.id}', responses: {200: {out: 'del(.owner)'}}}",
				"a-remove: {request: 'DELETE /carts/{$cart.id}'}"},
		},
		"so the next one had no $previous": {lines: []string{
			"act: {request: 'DELETE /carts/{$cart.id}'}",
			"cleanup: [{request: 'DELETE /carts/{$cart.id}', responses: {200: {next: $cart.id}}}, " +
				"{request: 'DELETE /trash/{previous}', responses: {404: ok}}]",
		}},
		"after a round that failed": {prepare: func(s *shop) {
			s.intercept = func(w http.ResponseWriter, r *http.Request) bool {
				if r.URL.Path != "/carts" || s.lastCart != cartsOfOthers+10 {
					return false
				}
				s.answer(w, r)
				http.Error(w, "gateway error", http.StatusBadGateway)
				return true
			}
		}},
	} {
		s := newShop()
		if c.prepare != nil {
			c.prepare(s)
		}
		_, shown := s.search(t, c.lines...)
		if says == "after a round that failed" {
			expect(t, shown, "The reply to a request of the setup was lost, so the cleanup had no $cart")
		}
		expect(t, shown, says, "[data-left]", "delete everything whose name begins with pinyon")
	}
}

func TestAChainGoesOnIfAWriteHasDoneItsFirstStep(t *testing.T) {
	s := newShop()
	purges := 0
	s.intercept = func(_ http.ResponseWriter, r *http.Request) bool {
		isPurge := strings.HasPrefix(r.URL.Path, "/trash/")
		if isPurge && r.Method == http.MethodDelete {
			purges++
		}
		return isPurge
	}
	_, shown := s.search(t, "act: {request: 'DELETE /carts/{$cart.id}'}",
		"cleanup: [{request: 'DELETE /carts/{$cart.id}', responses: {200: {next: .}}}, {request: 'DELETE /trash/{$cart.id}'}]")
	if made := s.lastCart - cartsOfOthers; purges != made || strings.Contains(shown, "data-left") {
		t.Errorf("%d of %d carts were purged: %s", purges, made, shown)
	}
}
