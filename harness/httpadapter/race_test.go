package httpadapter

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"pinyon/consistency/report"
	"pinyon/harness/adapter"
	"pinyon/harness/internal/race"
	"pinyon/internal/testkit/effort"
)

// searchRaces returns the result of a search, and all that a user would see of it or of its error.
func searchRaces(ctx context.Context, text string, o race.Options, urls ...string) (*report.Races, string) {
	return searchWith(ctx, newRacer(), text, o, urls...)
}

func searchWith(ctx context.Context, r *racer, text string, o race.Options, urls ...string) (*report.Races, string) {
	err := r.configure(adapter.Config{File: &adapter.File{Path: "api.yaml", Text: text}}, &adapter.Claim{})
	if err == nil {
		_, err = r.attach(ctx, adapter.Site{Cluster: clusterAt(urls...)}, nil)
	}
	if err != nil {
		return nil, err.Error()
	}
	defer r.Close()
	o.Rounds = 8
	result, err := race.Find(ctx, r, o)
	if err != nil {
		return nil, err.Error()
	}
	var shown strings.Builder
	shown.WriteString(strings.Join(result.WarningLines(), "\n"))
	_ = result.WriteText(&shown, report.Options{Verbose: true})
	_ = result.WriteJSON(&shown)
	return result, shown.String()
}

// blog is a service that loses a like if two come at once. The post with the id 1 is somebody else's.
type blog struct {
	mutex  sync.Mutex
	likes  map[int]int
	lastID int
}

func newBlog() *blog { return &blog{likes: map[int]int{1: 7}, lastID: 1} }

func (b *blog) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	action, idText, _ := strings.Cut(r.URL.Path[1:], "/")
	id, _ := strconv.Atoi(idText)
	likes, exists := b.likes[id]
	switch {
	case action == "post":
		b.lastID++
		b.likes[b.lastID] = 0
		fmt.Fprintf(w, `{"id": %d, "parent": 1, "slug": ""}`, b.lastID)
	case action == "oldest":
		fmt.Fprint(w, `{"id": 1}`)
	case action == "like" && exists:
		b.mutex.Unlock()
		time.Sleep(5 * time.Millisecond)
		b.mutex.Lock()
		b.likes[id] = likes + 1
		fmt.Fprint(w, "true")
	case action == "likes" && exists:
		fmt.Fprintf(w, `{"id": %d, "tags": [{"name": "a", "it's": %d}, {"name": "b", "it's": 0}]}`, id, likes)
	case action == "page" && exists:
		fmt.Fprintf(w, "<p>post %d has <b>%d</b> likes</p>", id, likes)
	case action == "remove" && exists:
		delete(b.likes, id)
		fmt.Fprint(w, "true")
	default:
		http.Error(w, "no such \x1b[31mthing", http.StatusNotFound)
	}
}

func (b *blog) wantUntouched(t *testing.T) {
	t.Helper()
	b.mutex.Lock()
	defer b.mutex.Unlock()
	if len(b.likes) != 1 || b.likes[1] != 7 {
		t.Errorf("the service is left with %v", b.likes)
	}
}

const blogFile = `http:
  setup:
    - {request: POST /post, body: $prefix, as: made}
    - {request: GET /oldest, as: found}
  cleanup: {request: 'POST /remove/{$made.id}'}
  like: {request: 'POST /like/{$made.id}'}
  likes: {request: 'GET /likes/{$made.id}'}
`

func TestMistakesInAFileOfRacesHarmNothing(t *testing.T) {
	for _, c := range []struct{ old, replacement, says string }{
		{"/like/{$made.id}", "/like/1", "a request of like uses neither"},
		{"/like/{$made.id}", "/like/{$found.id}", "a request of like uses neither"},
		{"/like/{$made.id}", "/like/{$made.parent}", "could touch other data"},
		{"/like/{$made.id}", "/like/1{$made.slug}?by={prefix}", "could touch other data"},
		{"/like/{$made.id}", "/like/{$made.typo}", "it is null"},
		{"as: found}", "as: found}\n    - {request: 'POST /like/{$made.typo // $found.id}'}", "could touch other data"},
		{"as: found}", "as: found}\n    - {request: 'POST /like/{made.parent}'}", "could touch other data"},
		{"/like/{$made.id}'", "/like/1', headers: {X-Token: '{$made.id}'}", "could touch other data"},
		{"/like/{", "/lick/{", "the write like never succeeded: status 404"},
		{"/likes/{", "/licks/{", "request:  GET /licks/2\n  reply:    404 Not Found"},
		{"GET /oldest", "GET /eldest", "api.yaml:4: setup at n1 did not succeed"},
		{"  cleanup:", "  remove:", "does not say how to remove"},
		{"POST /remove/{$made.id}'", "POST /logout', read: true", "the cleanup only reads"},
		{"  setup:", "  setups:", "did you mean setup?"},
		{"'GET /likes", "'POST /likes", "has no read"},
		{"request: 'GET /likes", "read: true, request: 'DELETE /likes", "cannot be a read"},
		{"like: {", "like: {as: x, ", "only a request of setup"},
		{"as: made", "as: made, responses: {200: {next: .id}}", "cannot have next"},
		{"as: found", "as: made", "there is a variable $made already"},
	} {
		b := newBlog()
		result, shown := searchRaces(t.Context(), strings.Replace(blogFile, c.old, c.replacement, 1), race.Options{}, serve(t, b)...)
		if result != nil || !strings.Contains(shown, c.says) || strings.Contains(shown, "\x1b") {
			t.Errorf("with %s: want an error with %q, got %s", c.replacement, c.says, shown)
		}
		b.wantUntouched(t)
	}
}

func TestACleanupThatRemovesNothingEndsTheSearch(t *testing.T) {
	for _, request := range []string{"/delete/{$made.id}", "/remove/{$made.parent}"} {
		b := newBlog()
		_, shown := searchRaces(t.Context(), strings.Replace(blogFile, "/remove/{$made.id}", request, 1), race.Options{}, serve(t, b)...)
		expect(t, shown, "the cleanup does not work", "whose name begins with pinyon")
		if len(b.likes) != 3 {
			t.Errorf("the service is left with %v", b.likes)
		}
	}
}

func TestACleanupThatOnlySeemsToWork(t *testing.T) {
	for _, removes := range []bool{false, true} {
		var stored sync.Map
		// Like a search, the read quotes the prefix even if nothing has it.
		urls := serve(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.Method == http.MethodPut {
				stored.Store(r.URL.Path, r.URL.Path)
			} else if r.Method == http.MethodDelete && removes {
				stored.Delete(r.URL.Path)
			}
			found, _ := stored.Load(r.URL.Path)
			_ = json.NewEncoder(w).Encode([]any{r.URL.Path, found})
		}))
		const text = "http: {cleanup: {request: 'DELETE /{prefix}'}, w: {request: 'PUT /{prefix}'}, r: {request: 'GET /{prefix}'}}"
		_, shown := searchRaces(t.Context(), text, race.Options{}, urls...)
		if strings.Contains(shown, "the cleanup leaves test data after w: the read r still shows it") == removes {
			t.Errorf("with a cleanup that works (%t): %s", removes, shown)
		}
	}
}

func TestDataThatAWriteHasRemovedIsNotLeft(t *testing.T) {
	b := newBlog()
	urls := serve(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		reply := httptest.NewRecorder()
		b.ServeHTTP(reply, r)
		if reply.Code == http.StatusNotFound {
			http.Error(w, "cannot find "+r.URL.Path, http.StatusBadRequest)
			return
		}
		_, _ = reply.Body.WriteTo(w)
	}))
	result, shown := searchRaces(t.Context(), strings.Replace(blogFile, "/like/", "/remove/", 1), race.Options{}, urls...)
	if result == nil || strings.Contains(shown, "data-left") {
		t.Error(shown)
	}
	b.wantUntouched(t)
}

// A like that overlaps the removal brings the post back.
func TestAServiceThatReusesIDs(t *testing.T) {
	effort.Slow(t)
	b := newBlog()
	urls := serve(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		b.mutex.Lock()
		b.lastID = slices.Max(slices.Collect(maps.Keys(b.likes)))
		b.mutex.Unlock()
		b.ServeHTTP(w, r)
	}))
	text := blogFile + "  remove: {request: 'POST /remove/{$made.id}'}\n"
	// With two posts in a round, the id of the second goes to the first of the next round.
	withTwoPosts := strings.NewReplacer(
		"setup:", "setup:\n    - {request: POST /post, body: $prefix, as: other}",
		"cleanup:", "cleanup:\n    - {request: 'POST /remove/{$other.id}'}\n    -",
	).Replace(text)
	for _, text := range []string{text, withTwoPosts} {
		result, shown := searchRaces(t.Context(), text, race.Options{Only: []string{"like+remove"}}, urls...)
		if !strings.Contains(shown, "like+remove: violation") || !strings.Contains(shown, "(failed, 404)") ||
			len(result.Warnings()) != 1 || result.Warnings()[0].Code != "ids-reused" {
			t.Error(shown)
		}
		b.wantUntouched(t)
	}
}

// blogWithUsers is a blog in which each post can also act as a user, who can revoke their own access.
type blogWithUsers struct {
	*blog
	revoked  sync.Map
	removals atomic.Int32
	refusal  int // the status for a user without access; by default 401
}

func (b *blogWithUsers) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	user, err := strconv.Atoi(r.FormValue("user") + r.Header.Get("User"))
	_, isRevoked := b.revoked.Load(user)
	b.mutex.Lock()
	_, exists := b.likes[user]
	if owned, err := strconv.Atoi(r.FormValue("with")); err == nil {
		delete(b.likes, owned)
	}
	b.mutex.Unlock()
	if strings.HasPrefix(r.URL.Path, "/remove/") {
		b.removals.Add(1)
	}
	switch {
	case err == nil && (!exists || isRevoked):
		http.Error(w, "unknown user", cmp.Or(b.refusal, http.StatusUnauthorized))
	case r.URL.Path == "/revoke":
		b.revoked.Store(user, true)
	case r.URL.Path != "/logout":
		b.blog.ServeHTTP(w, r)
	}
}

const fileWithUser = `http:
  setup:
    - {request: POST /post, body: $prefix, as: me}
    - {request: POST /post, body: $prefix, as: made}
  cleanup:
    - {request: 'POST /remove/{$made.id}?user={$me.id}'}
    - {request: 'POST /remove/{$me.id}?user={$me.id}'}
  likes: {request: 'GET /likes/{$made.id}'}
`

func TestARefusedCleanupIsReported(t *testing.T) {
	const revoke = "  revoke: {request: 'POST /revoke?user={$me.id}'}\n"
	const like = "  like: {request: 'POST /like/{$made.id}'}\n"
	const logoutOfNobody = "    - {request: 'POST /logout?user=0', read: true}\n  likes:"
	onlyForUser := strings.Replace(fileWithUser, "{$made.id}?user={$me.id}", "{$made.id}", 1)
	inHeader := strings.Replace(onlyForUser, "?user={$me.id}'", "', headers: {User: '{$me.id}'}", 1)
	afterLogin := strings.NewReplacer(
		"User: '{$me.id}'", "User: '{$login.id}'",
		"  cleanup:", "    - {request: 'GET /likes/{$me.id}', as: login}\n  cleanup:",
	).Replace(inHeader)
	for _, c := range []struct {
		name, text string
		refusal    int
		says       string
	}{
		{"revoked token", fileWithUser + revoke, 401, "responses: {401: ok}"},
		{"only the user is left", onlyForUser + revoke, 401, "give the cleanup other credentials"},
		{"forbidden", onlyForUser + revoke, 403, "responses: {403: ok}"},
		{"any other status", inHeader + revoke, 400, "unknown user"},
		{"token from a login", afterLogin + revoke, 400, "unknown user"},
		{"logout of the wrong user", strings.Replace(fileWithUser, "  likes:", logoutOfNobody, 1) + like, 401, "/logout"},
	} {
		t.Run(c.name, func(t *testing.T) {
			b := &blogWithUsers{blog: newBlog(), refusal: c.refusal}
			_, shown := searchRaces(t.Context(), c.text, race.Options{}, serve(t, b)...)
			expect(t, shown, "data-left", c.says)
		})
	}
}

func TestALogoutHidesNoMistakeInTheCleanup(t *testing.T) {
	const text = `http:
  defaults: {headers: {User: '{$made.id}'}}
  setup: {request: POST /post, body: $prefix, as: made}
  cleanup:
    - {request: 'POST /REMOVE/{$made.id}'}
    - {request: POST /revoke, read: true}
  like: {request: 'POST /like/{$made.id}'}
  likes: {request: 'GET /likes/{$made.id}', responses: {200: {out: '[$prefix, .tags]'}}}
`
	for action, says := range map[string]string{"page": "the read likes still shows it", "delete": "404 Not Found"} {
		b := &blogWithUsers{blog: newBlog()}
		_, shown := searchRaces(t.Context(), strings.Replace(text, "REMOVE", action, 1), race.Options{}, serve(t, b)...)
		expect(t, shown, says)
		if _, hasLoggedOut := b.revoked.Load(2); action == "page" && !hasLoggedOut {
			t.Error("the first round has not logged out")
		}
	}
}

func TestAReadThatTheCleanupNeedsIsNotPutOff(t *testing.T) {
	for _, cleanup := range []string{
		"[{request: 'POST /confirm/{$made.id}', read: true}, {request: 'POST /remove/{$made.id}'}]",
		"[{request: 'GET /confirm/{$made.id}'}, {request: 'GET /remove/{$made.id}', read: false}]",
	} {
		b := newBlog()
		var confirmed sync.Map
		urls := serve(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			action, id, _ := strings.Cut(r.URL.Path[1:], "/")
			_, isConfirmed := confirmed.Load(id)
			switch {
			case action == "confirm":
				confirmed.Store(id, true)
			case action == "remove" && !isConfirmed:
				http.Error(w, "confirm it first", http.StatusBadRequest)
			default:
				b.ServeHTTP(w, r)
			}
		}))
		text := strings.Replace(blogFile, "{request: 'POST /remove/{$made.id}'}", cleanup, 1)
		if result, shown := searchRaces(t.Context(), text, race.Options{}, urls...); result == nil || result.Warnings() != nil {
			t.Error(shown)
		}
		b.wantUntouched(t)
	}
}

func TestASecondTryEmptiesTheTrashAgain(t *testing.T) {
	b := newBlog()
	var requests, inTrash atomic.Int32
	urls := serve(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		isRemoval := strings.HasPrefix(r.URL.Path, "/remove/")
		switch {
		case r.URL.Path == "/purge":
			inTrash.Store(0)
		case isRemoval && requests.Add(1)%2 == 1:
			http.Error(w, "try again", http.StatusInternalServerError)
		default:
			b.ServeHTTP(w, r)
			if isRemoval {
				inTrash.Add(1)
			}
		}
	}))
	text := strings.Replace(blogFile, "cleanup: {request: 'POST /remove/{$made.id}'}",
		"cleanup: [{request: 'POST /remove/{$made.id}'}, {request: 'POST /purge?of={$made.id}'}]", 1)
	if _, shown := searchRaces(t.Context(), text, race.Options{}, urls...); inTrash.Load() != 0 {
		t.Errorf("%d posts are left in the trash: %s", inTrash.Load(), shown)
	}
	b.wantUntouched(t)
}

func TestEachRemovalGetsASecondTry(t *testing.T) {
	b := newBlog()
	var requests atomic.Int32
	urls := serve(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.HasPrefix(r.URL.Path, "/remove/") && requests.Add(1)%2 == 1 {
			http.Error(w, "try again", http.StatusInternalServerError)
			return
		}
		b.ServeHTTP(w, r)
	}))
	text := strings.NewReplacer(
		"{request: GET /oldest, as: found}", "{request: POST /post, body: $prefix, as: second}",
		"{request: 'POST /remove/{$made.id}'}", "[{request: 'POST /remove/{$made.id}'}, {request: 'POST /remove/{$second.id}'}]",
	).Replace(blogFile)
	if result, shown := searchRaces(t.Context(), text, race.Options{}, urls...); result == nil || result.Warnings() != nil {
		t.Error(shown)
	}
	b.wantUntouched(t)
}

// If a removal were tried again after the trash has been emptied, its success would hide the post in the trash.
func TestNoRemovalIsTriedAgainAfterALaterOne(t *testing.T) {
	b := newBlog()
	var purged sync.Map
	urls := serve(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		action, id, _ := strings.Cut(r.URL.Path[1:], "/")
		_, isPurged := purged.Load(id)
		switch {
		case action == "purge":
			purged.Store(id, true)
		case action == "remove" && !isPurged:
			http.Error(w, "try again", http.StatusInternalServerError)
		default:
			b.ServeHTTP(w, r)
		}
	}))
	text := strings.Replace(blogFile, "{request: 'POST /remove/{$made.id}'}",
		"[{request: 'POST /remove/{$made.id}'}, {request: 'POST /purge/{$made.id}'}]", 1)
	_, shown := searchRaces(t.Context(), text, race.Options{}, urls...)
	expect(t, shown, "the cleanup does not work", "try again")
}

func TestAChainThatFailsHalfwayIsNotTakenForDone(t *testing.T) {
	for failures, leavesData := range map[int32]bool{1: false, 2: true} {
		b := newBlog()
		var purges, removals atomic.Int32
		urls := serve(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			switch action, _, _ := strings.Cut(r.URL.Path[1:], "/"); action {
			case "purge":
				if count := purges.Add(1); count >= 10 && count < 10+failures { // after the trial of the cleanup
					http.Error(w, "the trash is locked", http.StatusInternalServerError)
				}
			case "remove":
				removals.Add(1)
				fallthrough
			default:
				b.ServeHTTP(w, r)
			}
		}))
		const chain = "[{request: 'POST /remove/{$made.id}', responses: {200: {next: .}}}, {request: 'POST /purge/{$made.id}'}]"
		text := strings.Replace(blogFile, "{request: 'POST /remove/{$made.id}'}", chain, 1)
		_, shown := searchRaces(t.Context(), text, race.Options{}, urls...)
		if leavesData {
			expect(t, shown, "data-left", "the trash is locked")
		} else if strings.Contains(shown, "data-left") {
			t.Error(shown)
		}
		if posts := b.lastID - 1; int(removals.Load()) != posts {
			t.Errorf("%d posts took %d removals", posts, removals.Load())
		}
	}
}

// The adapter repeats a removal that has failed, and reports only the last error.
func TestTheFailureOfTheLastCleanupStays(t *testing.T) {
	b := newBlog()
	urls := serve(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.HasPrefix(r.URL.Path, "/remove/") {
			http.Error(w, "try again", http.StatusInternalServerError)
			return
		}
		b.ServeHTTP(w, r)
	}))
	r := newRacer()
	if err := r.configure(adapter.Config{File: &adapter.File{Path: "api.yaml", Text: blogFile}}, &adapter.Claim{}); err != nil {
		t.Fatal(err)
	}
	attached, err := r.attach(t.Context(), adapter.Site{Cluster: clusterAt(urls...)}, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	if _, err := r.Play(t.Context(), race.Plan{}); err != nil {
		t.Fatal(err)
	}
	for try := range 2 {
		if attached.Remove(t.Context()) == nil {
			t.Errorf("try %d reports no failure", try+1)
		}
	}
}

func TestACleanupForAUserWhoIsGone(t *testing.T) {
	b := &blogWithUsers{blog: newBlog()}
	text := strings.ReplaceAll(fileWithUser, "?user={$me.id}'", "?user={$me.id}', responses: {401: ok}") +
		"  leave: {request: 'POST /remove/{$me.id}?with={$made.id}'}\n"
	result, shown := searchRaces(t.Context(), text, race.Options{}, serve(t, b)...)
	if result == nil || strings.Contains(shown, "data-left") {
		t.Error(shown)
	}
	b.wantUntouched(t)
}

// Each repeated removal could hit somebody else's data, if that has got the same id in the meantime.
func TestNoRemovalIsRepeated(t *testing.T) {
	b := &blogWithUsers{blog: newBlog()}
	// The logout fails, which is no reason to repeat the rest of the cleanup.
	text := strings.Replace(fileWithUser, "  likes:", "    - {request: 'POST /logout?user=0', read: true}\n  likes:", 1) +
		"  like: {request: 'POST /like/{$made.id}'}\n"
	_, shown := searchRaces(t.Context(), text, race.Options{}, serve(t, b)...)
	b.wantUntouched(t)
	if posts := b.lastID - 1; int(b.removals.Load()) != posts {
		t.Errorf("%d posts took %d removals: %s", posts, b.removals.Load(), shown)
	}
}

func TestThePrintedOutLeavesOutTheField(t *testing.T) {
	effort.Slow(t)
	b := newBlog()
	urls := serve(t, b)
	_, shown := searchRaces(t.Context(), blogFile, race.Options{}, urls...)
	expect(t, shown, "like+like: violation", `likes.tags[name="a"]["it's"]   1         2`, "  likes.id\n")
	advice := regexp.MustCompile(`responses: .*`).FindString(shown)
	_, shown = searchRaces(t.Context(), strings.Replace(blogFile, "likes: {", "likes: {"+advice+", ", 1), race.Options{}, urls...)
	expect(t, shown, "vacuous: no race in 1 pair", "no read shows an effect of like", "request:  POST /like/")
	b.wantUntouched(t)
}

func TestAnIDDoesNotHideTheRestOfAText(t *testing.T) {
	effort.Slow(t)
	_, shown := searchRaces(t.Context(), strings.Replace(blogFile, "/likes/", "/page/", 1), race.Options{}, serve(t, newBlog())...)
	expect(t, shown, "like+like: violation")
}

func TestAMutexProtectsOnlyOneNode(t *testing.T) {
	effort.Slow(t)
	b := newBlog()
	node := func() http.Handler {
		var own sync.Mutex
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			own.Lock()
			defer own.Unlock()
			b.ServeHTTP(w, r)
		})
	}
	urls := serve(t, node(), node())
	_, shown := searchRaces(t.Context(), blogFile, race.Options{}, urls[0])
	expect(t, shown, "consistent: no race in 1 pair (")
	_, shown = searchRaces(t.Context(), blogFile, race.Options{}, urls...)
	expect(t, shown, "like+like: violation", " at n1", " at n2")
}

func TestACallThatHangsOnlyBesideAnother(t *testing.T) {
	effort.Slow(t)
	b := newBlog()
	var busy sync.Mutex
	urls := serve(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !busy.TryLock() {
			<-r.Context().Done()
			return
		}
		defer busy.Unlock()
		b.ServeHTTP(w, r)
	}))
	_, shown := searchRaces(t.Context(), blogFile, race.Options{Timeout: 2 * time.Second}, urls...)
	expect(t, shown, "like+like: violation: a call got no reply")
	b.wantUntouched(t)
}

func TestAnInterruptKeepsTheRacesAndRemovesTheData(t *testing.T) {
	effort.Slow(t)
	b := newBlog()
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	text := blogFile
	for i := range 3 {
		text += fmt.Sprintf("  like%d: {request: 'POST /like/{$made.id}'}\n", i)
	}
	_, shown := searchRaces(ctx, text, race.Options{Progress: func(line string) {
		if strings.HasPrefix(line, "10 of 10 ") {
			interrupt()
		}
	}}, serve(t, b)...)
	expect(t, shown, "like+like: violation", "like2+like2: unknown", "stopped early: it was interrupted")
	b.wantUntouched(t)
}

// The file is that of the guide. The service quotes the password and the token wherever it can.
func TestRacesBehindALogin(t *testing.T) {
	effort.Slow(t)
	guide, err := os.ReadFile("../../docs/guides/finding-races.md")
	if err != nil {
		t.Fatal(err)
	}
	text := regexp.MustCompile("(?s)http:\n  secrets[^`]*graphql[^`]*").FindString(string(guide))
	const password, tokenStart, inHeader = "correct-horse-9", "Zq8Wx7Vb", "onlyinaheader"
	t.Setenv("PASSWORD", password)
	b := newBlog()
	urls := serve(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		if r.URL.Path == "/login" {
			w.Header().Set("X-Auth-Token", inHeader)
			fmt.Fprintf(w, `{"token": "%s%s", "sha1": "%[1]s%[3]s", "echo": %s}`, tokenStart, rand.Text(), rand.Text(), body)
			return
		}
		field := regexp.MustCompile(`(post|likes?|remove)\((?:id: (\d+))?`).FindStringSubmatch(string(body))
		if field == nil || !strings.Contains(fmt.Sprint(r.Header), tokenStart) {
			_ = json.NewEncoder(w).Encode(map[string]any{"errors": []any{r.Header, password}})
			return
		}
		fmt.Fprintf(w, `{"data": {%q: `, field[1])
		r.URL.Path = "/" + field[1] + "/" + field[2]
		b.ServeHTTP(w, r)
		fmt.Fprint(w, "}}")
	}))
	for _, c := range []struct {
		replacements []string
		says         string
	}{
		{nil, "like+like: violation"},
		{[]string{"{ like(", "{ lick("}, "the write like never succeeded"},
		{[]string{"{ like(", "{ lick(", "Authorization", "X-Pass", ".token", ".sha1"}, "the write like never succeeded"},
		{[]string{"like: {", "like: {query: {t: '{$login.sha1}'}, "}, "POST /graphql?t={$login.sha1}"},
		{[]string{"as: login", "as: login, responses: {200: fail}"}, "setup at n1 did not succeed"},
	} {
		_, shown := searchRaces(t.Context(), strings.NewReplacer(c.replacements...).Replace(text), race.Options{}, urls...)
		if !strings.Contains(shown, c.says) || regexp.MustCompile(password+"|"+tokenStart+"|"+inHeader).MatchString(shown) {
			t.Errorf("with %q: want %q and no secret, got %s", c.replacements, c.says, shown)
		}
		b.wantUntouched(t)
	}
}

func TestTheFileOfAKeyValueStoreServesForRaces(t *testing.T) {
	result, shown := searchRaces(t.Context(), example+withDelete, race.Options{}, serve(t, newRegisters())...)
	if result == nil || len(result.Pairs) != 6 || result.Groups() != nil || strings.Contains(shown, "effect-unseen") {
		t.Error(shown)
	}
}

func TestTheExamplesOfRacesAreValid(t *testing.T) {
	for _, name := range []string{"gitea", "redmine", "redmine-pages", "shop"} {
		text, err := os.ReadFile("../../docs/examples/races/" + name + ".yaml")
		s := &store{}
		if err == nil {
			s.description, err = parseForRaces(adapter.File{Path: name, Text: string(text)})
		}
		if err == nil {
			err = s.checkRaceProtectsData()
		}
		if err != nil {
			t.Error(err)
		}
	}
}
