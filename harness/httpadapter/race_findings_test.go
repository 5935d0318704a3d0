package httpadapter

import (
	"context"
	"crypto/rand"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"pinyon/engine/spec"
	"pinyon/harness/internal/race"
	"pinyon/internal/testkit/effort"
)

// An action makes the write act of a shop.
type action func(s *shop) func(cart object, w http.ResponseWriter) (int, any)

func claim(reply func(wins bool, w http.ResponseWriter) (int, any)) action {
	return func(s *shop) func(object, http.ResponseWriter) (int, any) {
		return func(cart object, w http.ResponseWriter) (int, any) {
			wins := cart["claimed"] == nil
			s.window()
			cart["claimed"] = true
			return reply(wins, w)
		}
	}
}

// renew adds 30 days to a subscription, which is written by format, and begins at start.
func renew(start func() time.Time, format func(time.Time) any) action {
	return func(s *shop) func(object, http.ResponseWriter) (int, any) {
		ends := map[any]time.Time{}
		return func(cart object, _ http.ResponseWriter) (int, any) {
			end, isKnown := ends[cart["id"]]
			if !isKnown {
				end = start()
			}
			s.window()
			ends[cart["id"]] = end.Add(30 * 24 * time.Hour)
			cart["until"] = format(ends[cart["id"]])
			cart["renewed"] = format(time.Now())
			return http.StatusOK, object{}
		}
	}
}

// failIfChanged takes the money, and then fails with the status if another call has changed the cart meanwhile.
func failIfChanged(status int) action {
	return func(s *shop) func(object, http.ResponseWriter) (int, any) {
		return func(cart object, _ http.ResponseWriter) (int, any) {
			before := cart["total"]
			s.window()
			hasChanged := cart["total"] != before
			cart["total"] = cart["total"].(int) - 5
			if hasChanged {
				return status, "changed meanwhile"
			}
			return http.StatusOK, object{}
		}
	}
}

func tellWhetherWon(wins bool, _ http.ResponseWriter) (int, any) {
	return http.StatusOK, object{"won": wins}
}

func TestRacesThatNoiseOrAnErrorMightHide(t *testing.T) {
	effort.Slow(t)
	inRFC3339 := func(at time.Time) any { return at.Format(time.RFC3339Nano) }
	for name, c := range map[string]struct {
		action action
		says   []string
	}{
		"two winners": {claim(tellWhetherWon), []string{
			"[replies-differ]", `at once:   A got 200 {"won":true}`, `B got 200 {"won":false}`, "the reply to B has .won = true, but false in",
		}},
		"two winners of a form": {claim(func(wins bool, w http.ResponseWriter) (int, any) {
			w.Header().Set("Location", fmt.Sprintf("/won-%t/%s", wins, rand.Text()))
			return http.StatusSeeOther, nil
		}), []string{"[replies-differ]", "B got 303 (Location: /won-false/"}},
		"two secrets": {func(s *shop) func(object, http.ResponseWriter) (int, any) {
			return func(cart object, _ http.ResponseWriter) (int, any) {
				token := cart["token"]
				s.window()
				if token == nil {
					token = rand.Text()
				}
				cart["token"] = token
				return http.StatusOK, object{"token": token}
			}
		}, []string{"[replies-differ]", `A got 200 {"token":"***"}`, "the replies have .token (all differ), but (2 are equal) in"}},
		"one number": {func(s *shop) func(object, http.ResponseWriter) (int, any) {
			last := 0
			return func(cart object, _ http.ResponseWriter) (int, any) {
				number := last + 1
				s.window()
				last = number
				invoices, _ := cart["invoices"].([]object)
				cart["invoices"] = append(invoices, object{"number": number, "made": time.Now().UnixMilli()})
				return http.StatusOK, object{}
			}
		}, []string{"act+act: violation", "cart.invoices[].number   (2 are equal)   (all differ)"}},
		"fixed date": {renew(func() time.Time { return time.Date(2090, 1, 1, 0, 0, 0, 0, time.UTC) }, inRFC3339),
			[]string{"act+act: violation", `"2090-01-31T00:00:00Z"   "2090-03-02T00:00:00Z"`}},
		"date from now": {renew(time.Now, inRFC3339), []string{"act+act: violation", `"(in 30 days)"   "(in 60 days)"`}},
		"Unix time": {renew(time.Now, func(at time.Time) any { return at.UnixMilli() }),
			[]string{"act+act: violation", `"(in 30 days)"   "(in 60 days)"`}},
		"refused but charged": {failIfChanged(http.StatusConflict), []string{"act+act: violation", "409 (failed)"}},
		"deadlock": {failIfChanged(http.StatusInternalServerError), []string{
			"act+act: violation: a call got a server error", "== Calls that get server errors", "as with a deadlock",
		}},
		"jobs": {func(s *shop) func(object, http.ResponseWriter) (int, any) {
			return func(cart object, _ http.ResponseWriter) (int, any) {
				go func() {
					s.mutex.Lock()
					defer s.mutex.Unlock()
					total := cart["total"].(int)
					s.window()
					cart["total"] = total - 1
				}()
				return http.StatusAccepted, object{}
			}
		}, []string{"act+act: violation"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			for _, isRacy := range []bool{true, false} {
				s := newShop()
				s.isRacy = isRacy
				s.act = c.action(s)
				options := race.Options{}
				if name == "jobs" {
					options.Settle = 300 * time.Millisecond
				}
				result, shown := searchRaces(t.Context(), shopFile(), options, serve(t, s)...)
				if isRacy {
					expect(t, shown, c.says...)
				} else if result == nil || result.Verdict() != spec.Consistent || strings.Contains(shown, "replies-differ") {
					t.Errorf("with a lock: %s", shown)
				}
			}
		})
	}
}

// The server has two processes, each with its own mutex. The first connections all meet the same one.
func TestEachConcurrentRoundHasNewConnections(t *testing.T) {
	effort.Slow(t)
	s := newShop()
	s.isRacy = true
	s.act = failIfChanged(http.StatusConflict)(s)
	type processKey struct{}
	var processes [2]sync.Mutex
	var isUsed sync.Map     // by the address of a connection
	var hasNewCall sync.Map // by the path of a round's calls
	var roundsWithTwoNew atomic.Int64
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if _, isOld := isUsed.LoadOrStore(r.RemoteAddr, true); !isOld && strings.HasSuffix(r.URL.Path, "/act") {
			if _, isSecond := hasNewCall.LoadOrStore(r.URL.Path, true); isSecond {
				roundsWithTwoNew.Add(1)
			}
		}
		process := r.Context().Value(processKey{}).(*sync.Mutex)
		process.Lock()
		defer process.Unlock()
		s.ServeHTTP(w, r)
	}))
	connections := 0
	server.Config.ConnContext = func(ctx context.Context, _ net.Conn) context.Context {
		connections++
		return context.WithValue(ctx, processKey{}, &processes[max(0, connections-4)%2])
	}
	server.Start()
	defer server.Close()
	result, shown := searchRaces(t.Context(), shopFile(), race.Options{}, server.URL)
	expect(t, shown, "act+act: violation")
	// A serial round does not count, since its first call uses the connection of its setup.
	if rounds := int(roundsWithTwoNew.Load()); rounds < result.Pairs[0].Rounds {
		t.Errorf("only %d rounds had two new connections: %s", rounds, shown)
	}
}

func TestARoundThatMeetsARateLimitIsPlayedAgain(t *testing.T) {
	effort.Slow(t)
	s := newShop()
	calls := 0
	s.intercept = func(w http.ResponseWriter, r *http.Request) bool {
		if strings.HasSuffix(r.URL.Path, "/act") {
			calls++
			if calls%15 == 0 {
				w.WriteHeader(http.StatusTooManyRequests)
				return true
			}
		}
		return false
	}
	result, shown := s.search(t)
	if result == nil || result.Pairs[0].Rounds != 16 || result.Notices().Texts() != nil || len(s.carts) != cartsOfOthers {
		t.Error(shown)
	}
}

func TestARuleCanMake429ARefusal(t *testing.T) {
	effort.Slow(t)
	s := newShop()
	s.isRacy = true
	s.act = claim(func(wins bool, _ http.ResponseWriter) (int, any) {
		return map[bool]int{true: http.StatusOK, false: http.StatusTooManyRequests}[wins], nil
	})(s)
	_, shown := s.search(t, "act: {request: 'POST /carts/{$cart.id}/act', responses: {429: fail}}")
	expect(t, shown, "act+act: violation")
}

func TestNoSecretInAReplyIsShown(t *testing.T) {
	const short, long = "x7k2m9q4", "k7d41c9a0e5b3f68217ac4e90b5d3f1a"
	for _, c := range []struct {
		body   object
		secret string
	}{
		{object{"secret_key": short}, short},
		{object{"codes": object{"tokens": []string{"plainwords"}}}, "plainwords"},
		{object{"tokens": []object{{"value": short, "state": "active"}}}, short},
		{object{"signing_key": short}, short},
		{object{"seed": long}, long},
		{object{"link": "https://example.test/reset/" + long}, long},
	} {
		s := newShop()
		c.body["status"] = "two_factor_v2_enabled"
		s.act = func(object, http.ResponseWriter) (int, any) { return http.StatusOK, c.body }
		_, shown := s.search(t)
		expect(t, shown, "[effect-unseen]", "two_factor_v2_enabled")
		if strings.Contains(shown, c.secret) {
			t.Errorf("%s is shown: %s", c.secret, shown)
		}
	}
}

func TestEachRemarkOfARaceAppears(t *testing.T) {
	effort.Slow(t)
	// actOddly lets the first calls that overlap another get an odd reply.
	actOddly := func(times, status int) func(*shop) {
		return func(s *shop) {
			s.isRacy = true
			running := 0
			s.act = func(cart object, _ http.ResponseWriter) (int, any) {
				running++
				defer func() { running-- }()
				cart["done"] = true
				if running > 1 && times > 0 {
					times--
					return status, "odd"
				}
				s.window()
				return http.StatusOK, "usual"
			}
		}
	}
	acting := func(a action) func(*shop) {
		return func(s *shop) {
			s.isRacy = true
			s.act = a(s)
		}
	}
	for code, c := range map[string]struct {
		prepare func(*shop)
		lines   []string
		says    string
	}{
		"effect-unseen":  {lines: []string{"add: {request: 'POST /carts/{$cart.id}/add'}"}, says: "no read shows an effect of add"},
		"read-unchecked": {lines: []string{"id: {request: 'GET /carts/{$cart.id}', responses: {200: {out: .id}}}"}, says: "all of the read id is noise"},
		"data-left":      {lines: []string{"cleanup: {request: 'PATCH /carts/{$cart.id}'}"}, says: "the read cart still shows it"},
		"ids-reused":     {prepare: func(s *shop) { s.reusesIDs = true }, says: "Let nobody else create data"},
		"replies-differ": {prepare: acting(claim(tellWhetherWon)), says: "both callers are told that they won"},
		"odd-replies":    {prepare: actOddly(1, http.StatusOK), says: "That may be noise"},
		"new-errors":     {prepare: actOddly(2, http.StatusInternalServerError), says: "act got status 500"},
		"pair-untested": {prepare: func(s *shop) {
			s.intercept = func(w http.ResponseWriter, r *http.Request) bool {
				isLimited := strings.HasSuffix(r.URL.Path, "/act") && s.lastCart > cartsOfOthers+8 // after the trial
				if isLimited {
					w.WriteHeader(http.StatusTooManyRequests)
				}
				return isLimited
			}
		}, says: "a rate limit kept refusing calls"},
		"fields-ignored": {prepare: func(s *shop) {
			s.intercept = func(http.ResponseWriter, *http.Request) bool {
				if cart := s.carts[s.lastCart]; s.lastCart > cartsOfOthers && cart != nil && cart["opened_at"] == nil {
					cart["opened_at"] = 1000 * s.lastCart
					cart["customer"] = s.lastCart
				}
				return false
			}
			s.act = func(cart object, _ http.ResponseWriter) (int, any) {
				balance, _ := cart["opened_at"].(int)
				cart["opened_at"] = balance - 1
				cart["done"] = true
				return http.StatusOK, nil
			}
		}, says: "act changes what was ignored as noise (cart.opened_at)"},
	} {
		t.Run(code, func(t *testing.T) {
			t.Parallel()
			s := newShop()
			if c.prepare != nil {
				c.prepare(s)
			}
			_, shown := s.search(t, c.lines...)
			expect(t, shown, `"`+code+`"`, c.says)
		})
	}
}

func TestAServerErrorThatTheFileExpectsIsNoRace(t *testing.T) {
	s := newShop()
	s.isRacy = true
	s.act = failIfChanged(http.StatusServiceUnavailable)(s)
	result, shown := s.search(t, "act: {request: 'POST /carts/{$cart.id}/act', responses: {503: pending}}")
	if result == nil || result.Verdict() != spec.Consistent {
		t.Error(shown)
	}
}

func TestAWriteThatIsTurnedAwayHasFailed(t *testing.T) {
	for _, c := range []struct {
		after          int // so many carts
		location, says string
	}{
		{0, "/users/sign_in?next=/carts", "the write act never succeeded: status 302, which leads to a login"},
		{8, "/login", "both calls kept failing"},
		{12, "/anmelden", "[effect-unseen]"},
	} {
		s := newShop()
		act := s.act
		s.act = func(cart object, w http.ResponseWriter) (int, any) {
			w.Header().Set("Location", c.location)
			if cart["id"].(int) <= cartsOfOthers+c.after {
				w.Header().Set("Location", "/carts")
				act(cart, w)
			}
			return http.StatusFound, nil
		}
		_, shown := s.search(t)
		expect(t, shown, c.says)
	}
}

func TestThePathsOfLogins(t *testing.T) {
	for path, want := range map[string]bool{
		"/login/index.php": true, "/wp-login.php": true, "/realms/a/auth": true, "/sso/": true,
		"/admin/auth/user/": false, "/settings/sso/providers": false, "/logins": false,
	} {
		if loginPath().MatchString(path) != want {
			t.Errorf("%s is taken for a login: %t", path, !want)
		}
	}
}
