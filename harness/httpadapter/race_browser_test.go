package httpadapter

// These tests use a site with pages, forms and a login, as a browser does.

import (
	"crypto/rand"
	"errors"
	"fmt"
	"html"
	"net/http"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"pinyon/engine/spec"
	"pinyon/harness/adapter"
	"pinyon/harness/internal/race"
)

const sitePassword = "correct-horse-9"

// site has boards with tags, each of which may be added once. A login ends all earlier sessions.
type site struct {
	mutex           sync.Mutex
	boards          map[string][]string
	session, token  string
	logins, logouts int
	isRacy          bool
	message         string   // which the next page shows
	passwordPaths   []string // those to which the password was sent
}

func newSite(t *testing.T) *site {
	t.Setenv("PASSWORD", sitePassword)
	return &site{boards: map[string][]string{"ann": {"old"}}, token: "t0" + rand.Text()}
}

func (s *site) page(w http.ResponseWriter, title, content string) {
	menu := ""
	for name := range s.boards {
		menu += "<li>" + name
	}
	fmt.Fprintf(w, `<!DOCTYPE html><html><head><title>%s</title><meta name="csrf-token" content="%s"><script>n = %q</script></head>
		<body><ul id="menu">%s</ul><main>%s</main><footer>Served in %d ns</footer></body></html>`,
		title, s.token, rand.Text(), menu, s.message+content, time.Now().Nanosecond())
	s.message = ""
}

func (s *site) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if r.FormValue("password") != "" {
		s.passwordPaths = append(s.passwordPaths, r.URL.Path)
	}
	cookie, _ := r.Cookie("sid")
	name, action, _ := strings.Cut(strings.TrimPrefix(r.URL.Path, "/boards/"), "/")
	tags, exists := s.boards[name]
	switch {
	case r.Method == http.MethodPost && r.FormValue("token") != s.token && r.Header.Get("X-CSRF-Token") != s.token:
		http.Error(w, "bad token; your cookies are "+r.Header.Get("Cookie"), http.StatusForbidden)
	case r.URL.Path == "/login" && r.FormValue("password") == sitePassword:
		s.logins++
		s.session, s.token = "s0"+rand.Text(), "t0"+rand.Text()
		http.SetCookie(w, &http.Cookie{Name: "theme", Value: "a", Expires: time.Now().Add(time.Hour)})
		http.SetCookie(w, &http.Cookie{Name: "sid", Value: s.session, Path: "/"})
		http.Redirect(w, r, "/", http.StatusFound)
	case r.URL.Path == "/login":
		s.page(w, "Login", `<p>Wrong password?<form><input type="hidden" name="token" value="`+s.token+`"></form>`)
	case cookie == nil || cookie.Value != s.session:
		http.Redirect(w, r, "/login", http.StatusFound)
	case r.URL.Path == "/":
		s.page(w, "Home", "")
	case r.URL.Path == "/logout":
		s.logouts++
		s.session = ""
	case r.URL.Path == "/boards":
		s.boards[r.FormValue("board[name]")] = r.Form["tag"]
		s.message = `<p id="message">` + r.FormValue("board[name]") + " was added</p>"
		http.Redirect(w, r, "/", http.StatusFound)
	case !exists:
		http.NotFound(w, r)
	case action == "delete":
		delete(s.boards, name)
		http.Redirect(w, r, "/", http.StatusFound)
	case action == "tag" && slices.Contains(tags, r.FormValue("name")):
		s.page(w, "Error", `<div id="error">That tag has been added already</div>`)
	case action == "tag":
		if s.isRacy {
			s.mutex.Unlock()
			time.Sleep(5 * time.Millisecond)
			s.mutex.Lock()
		}
		s.boards[name] = append(s.boards[name], r.FormValue("name"))
		s.page(w, "Saved", "")
	default:
		rows := ""
		for _, tag := range tags {
			rows += "<tr><td>" + html.EscapeString(tag) + "<td>" + rand.Text()
		}
		s.page(w, name, "<table>"+rows+"</table>")
	}
}

// fileOfSite returns the file in the guide's section on forms.
func fileOfSite(t *testing.T) string {
	guide, err := os.ReadFile("../../docs/guides/finding-races.md")
	if err != nil {
		t.Fatal(err)
	}
	return regexp.MustCompile("(?s)http:\n  secrets[^`]*cookies: true[^`]*").FindString(string(guide))
}

func TestRacesBehindForms(t *testing.T) {
	for _, isRacy := range []bool{true, false} {
		s := newSite(t)
		s.isRacy = isRacy
		text := strings.Replace(fileOfSite(t), "  cleanup:\n", "  cleanup:\n    - {request: GET /logout, once: true}\n", 1)
		r := newRacer()
		result, shown := searchWith(t.Context(), r, text, race.Options{}, serve(t, s)...)
		if err := r.removeRest(t.Context()); err != nil || result == nil {
			t.Fatal(err, shown)
		}
		if isRacy {
			expect(t, shown, "tag+tag: violation", `reply to B ["#error"]`, `"That tag has been added already"`, `2 items: td="new"`)
		} else if result.Verdict() != spec.Consistent || result.Warnings() != nil {
			t.Error(shown)
		}
		if s.logins != 1 || s.logouts != 1 || len(s.boards) != 1 || !slices.Equal(s.passwordPaths, []string{"/login"}) {
			t.Errorf("%d logins and %d logouts, the boards %v, and a password for %v", s.logins, s.logouts, s.boards, s.passwordPaths)
		}
	}
}

func TestMistakesBehindFormsAreExplainedWithoutSecrets(t *testing.T) {
	for _, c := range []struct {
		replacements, says []string
	}{
		{[]string{"$PASSWORD", `($PASSWORD + "x")`}, []string{"setup at n1 did not succeed: status 200", "password=***", "Login | Wrong password?"}},
		{[]string{`$fields["csrf-token"]`, "$fields.csrf"},
			[]string{"your cookies are", "$token is from this earlier request:\n  request:  GET /\n", "Its out is null."}},
		// The menu of every page has the prefix, and so has the message on the first one after the setup.
		{[]string{"POST /boards/{prefix}/tag'", `POST /boards/{$prefix | sub("^pinyon.*"; "ann")}/tag'`},
			[]string{"This read shows the target", "ann | old"}},
		{[]string{`'{name: "new"}'`, `'"new"'`}, []string{"a form must be an object"}},
		{[]string{`'{name: "new"}'`, `'{}', json: '{}'`}, []string{"a request with form can have neither json nor body"}},
		{[]string{"GET /login", "'GET /login?for={prefix}'"}, []string{"with once serves all rounds, so it cannot use $prefix"}},
		{[]string{"board: {request", "board: {once: true, request"}, []string{"only a request of setup or cleanup can have once"}},
		{[]string{"cookies: true", "cookies: always"}, []string{"cookies must be true or false"}},
	} {
		s := newSite(t)
		_, shown := searchRaces(t.Context(), strings.NewReplacer(c.replacements...).Replace(fileOfSite(t)), race.Options{}, serve(t, s)...)
		expect(t, shown, c.says...)
		if strings.Contains(shown, "may still be in the service") && s.logins == 0 {
			t.Errorf("data is said to be left, although the login has failed: %s", shown)
		}
		for _, secret := range []string{sitePassword, s.token, s.session, "<"} {
			if secret != "" && strings.Contains(shown, secret) {
				t.Errorf("with %q, %s is shown: %s", c.replacements, secret, shown)
			}
		}
		if len(s.boards) != 1 || len(s.boards["ann"]) != 1 {
			t.Errorf("with %q, the boards are %v", c.replacements, s.boards)
		}
	}
}

// Without once, each round logs in as a user of its own, and must keep that user's cookie.
func TestEachRoundHasItsOwnCookies(t *testing.T) {
	s := newShop()
	s.intercept = func(w http.ResponseWriter, r *http.Request) bool {
		if r.URL.Path == "/carts" {
			http.SetCookie(w, &http.Cookie{Name: "cart", Value: fmt.Sprint(s.lastCart + 1), Path: "/"})
		} else if cookie, _ := r.Cookie("cart"); cookie == nil || !strings.HasPrefix(r.URL.Path+"/", "/carts/"+cookie.Value+"/") {
			t.Errorf("%s has the cookie %v", r.URL.Path, cookie)
		}
		return false
	}
	if result, shown := s.search(t, "defaults: {cookies: true}"); result == nil || result.Verdict() != spec.Consistent {
		t.Error(shown)
	}
}

func TestCookiesAndOnceAreOnlyForRaces(t *testing.T) {
	for line, says := range map[string]string{
		"defaults: {cookies: true}":           "cookies is only for pinyon race",
		"setup: {request: GET /, once: true}": "once, as, read and guard are only for pinyon race",
	} {
		_, err := parse(adapter.File{Path: "api.yaml", Text: "http:\n  " + line}, "")
		expect(t, err, says)
	}
}

func TestALastLogoutNeedsNoLoginWithOnce(t *testing.T) {
	s := newShop()
	logouts := 0
	s.intercept = func(_ http.ResponseWriter, r *http.Request) bool {
		if r.URL.Path == "/logout" {
			logouts++
		}
		return r.URL.Path == "/logout"
	}
	r := newRacer()
	text := shopFile("cleanup: [{request: 'DELETE /carts/{$cart.id}'}, {request: GET /logout, once: true}]")
	_, shown := searchWith(t.Context(), r, text, race.Options{}, serve(t, s)...)
	if err := errors.Join(r.removeRest(t.Context()), r.removeRest(t.Context())); err != nil || logouts != 1 {
		t.Errorf("%d logouts: %v: %s", logouts, err, shown)
	}
}

func TestALogoutFollowsASetupThatFailsAfterItsLogin(t *testing.T) {
	s := newSite(t)
	text := strings.NewReplacer("  cleanup:\n", "  cleanup:\n    - {request: GET /logout, once: true}\n", "GET /,", "GET /typo,").Replace(fileOfSite(t))
	r := newRacer()
	_, shown := searchWith(t.Context(), r, text, race.Options{}, serve(t, s)...)
	if err := r.removeRest(t.Context()); err != nil || s.logins != 1 || s.logouts != 1 {
		t.Errorf("%d logins and %d logouts: %v: %s", s.logins, s.logouts, err, shown)
	}
}

func TestPages(t *testing.T) {
	const text = `<!DOCTYPE html><title>Cart</title><meta name="csrf" content="abc"><style>p {}</style>
		<div id="cart-7" class="c7 cart"><p>Total <b>40</b> for cart 7<p hidden>no<p>paid &amp; sent
		<table><tr class="odd"><td><td>tea<td class="n">7<td class="n">40</table></div><!-- no -->
		<form id="edit"><input name="a" value="x"><input name="a" value="y"><input type="password" name="p" value="no">
		<input type="radio" name="r" value="1"><input type="radio" name="r" value="2" checked><textarea name="t">note</textarea>
		<select name="s"><option>one<option value="2" selected>two</select></form>`
	page := (&reply{header: http.Header{}, body: []byte(text)}).page()
	for got, want := range map[string]string{
		asText(page.fields()): `{"a":"x","csrf":"abc","p":"no","r":"2","s":"2","t":"note"}`,
		page.gist():           "Cart | Total 40 for cart 7 paid & sent tea 7 40 x y [x] note two",
		asText(page.comparable(strings.Clone)): `{"#edit":["x y [x] note two"],"div.cart p":["Total _ for cart _"],` +
			`"div.cart p after Total":["40"],"div.cart p after cart":["7"],"div.cart p(2)":["paid & sent"],` +
			`"div.cart table tr":[{"td(2)":["tea"],"td.n":["7"],"td.n(2)":["40"]}],"title":["Cart"]}`,
	} {
		if got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
	const fragment = `<turbo-frame><div class="col-6 col"><p>7</div><div class="col"><p>40</div><p class="tag">a<p class="tag">b`
	blocks := (&reply{header: http.Header{"Content-Type": {"text/html"}}, body: []byte(fragment)}).page().comparable(strings.Clone)
	if got := asText(blocks); got != `{"turbo-frame div.col p":["7"],"turbo-frame div.col(2) p":["40"],"turbo-frame p.tag":["a","b"]}` {
		t.Errorf("the fragment gives %s", got)
	}
	for body, contentType := range map[string]string{
		`{"a": "<p>"}`: "text/html", "<p>": "application/xml", "OK": "text/html",
		`<cart total="40"/>`: "text/html", `<?xml version="1.0"?><data total="40"/>`: "text/html",
		`<cart-list><cart total="40"/></cart-list>`: "text/html", `<line-item total="40"/>`: "text/html",
	} {
		if (&reply{header: http.Header{"Content-Type": {contentType}}, body: []byte(body)}).page() != nil {
			t.Errorf("%s is taken for a page", body)
		}
	}
}

// The two cards look alike, but the number differs in each round, and must not make the total noise.
func TestTheCardsOfAGridHaveTheirOwnNoise(t *testing.T) {
	s := newShop()
	s.isRacy = true
	s.act = func(cart object, _ http.ResponseWriter) (int, any) {
		total := cart["total"].(int)
		s.window()
		cart["total"] = total - 1
		return http.StatusOK, object{}
	}
	s.intercept = func(w http.ResponseWriter, r *http.Request) bool {
		var id int
		if _, _ = fmt.Sscanf(r.URL.Path, "/pages/%d", &id); s.carts[id] == nil {
			return false
		}
		const card = `<div class="col"><div class="card"><h5>%s</h5><p>%v</p></div></div>`
		fmt.Fprintf(w, `<div class="row">`+card+card, "Number", id, "Total", s.carts[id]["total"])
		return true
	}
	_, shown := s.search(t, "cart: {request: 'GET /pages/{$cart.id}'}")
	expect(t, shown, "act+act: violation")
}

func TestAQuotedReplyLacksTheHeadersForBrowsers(t *testing.T) {
	s := newShop()
	s.intercept = func(w http.ResponseWriter, _ *http.Request) bool {
		w.Header().Set("X-XSS-Protection", "1")
		w.Header().Set("Allow", "GET")
		w.WriteHeader(http.StatusMethodNotAllowed)
		return true
	}
	if _, shown := s.search(t); !strings.Contains(shown, "allow: GET") || strings.Contains(shown, "x-xss") {
		t.Error(shown)
	}
}

func TestForms(t *testing.T) {
	value, _ := decodeJSON([]byte("\uFEFF" + `{"a": "x&y z", "b": [1, true], "c": {"d": {"e": 2}}, "f": null}`))
	if body, err := encodeForm(value); string(body) != "a=x%26y+z&b=1&b=true&c%5Bd%5D%5Be%5D=2" {
		t.Errorf("got %s, %v", body, err)
	}
}

func TestAnchors(t *testing.T) {
	const start = "http:\n  a: &a {request: 'POST /{prefix}', json: '1'}\n  read: {request: GET /}\n"
	d, err := parseForRaces(adapter.File{Text: start + "  b: {json: '2', <<: *a}\n  c: *a\n"})
	if err != nil || d.operations["b"].steps[0].body.source != "2" || d.operations["b"].steps[0].method != "POST" || len(d.race.writes) != 3 {
		t.Fatal(d, err)
	}
	bomb := "  l0: &l0 [x, x, x, x]\n"
	for i := range 40 {
		bomb += fmt.Sprintf("  l%d: &l%[1]d [*l%d, *l%[2]d]\n", i+1, i)
	}
	for rest, says := range map[string]string{
		bomb: "more than the limit of 10000", "  b: &b [*b]\n": "*b stands inside the value", "  b: {<<: 1}\n": "<< must name a mapping",
		"  b: {<<: *a, <<: *a}\n": "duplicate key <<",
	} {
		_, err := parseForRaces(adapter.File{Text: start + rest})
		expect(t, err, says)
	}
}
