//go:build unix

package manual_test

import (
	"net/http"
	"net/http/httptest"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"

	"pinyon/internal/testkit/effort"
)

func TestRaceInTheExampleShop(t *testing.T) {
	effort.Slow(t)
	t.Parallel()
	guide := readFile(t, "docs/guides/finding-races.md")
	if !strings.Contains(readFile(t, "docs/examples/races/shop.yaml"), contentsOfBlocks(guide, "yaml")[0]) {
		t.Error("the guide differs from shop.yaml")
	}
	if err := exec.Command("unshare", "--user", "--net", "python3", "-c", "").Run(); err != nil {
		t.Skip("needs Python and user namespaces:", err)
	}
	if err := buildCommand(); err != nil {
		t.Fatal(err)
	}
	s := newShell(t, commandDir)
	const command = "pinyon race docs/examples/races/shop.yaml"
	out, err := s.run(command + " --junit races.xml")
	if err != nil || s.status != 1 {
		t.Fatalf("status %d: %v\n%s", s.status, err, out)
	}
	// The counts and the timing differ from run to run.
	varying := regexp.MustCompile(`\d+ of \d+ rounds.*|  . was sent about.*\n`)
	_, inReadme, _ := strings.Cut(readFile(t, "README.md"), "$ "+command+"\n")
	inReadme, _, _ = strings.Cut(inReadme, "...")
	for _, shown := range []string{inReadme, contentsOfBlocks(guide, "text")[0]} {
		wantText(t, shown, "cart.total")
		wantText(t, varying.ReplaceAllString(out, ""), varying.ReplaceAllString(shown, ""), "a race in 1 of 3 pairs")
	}
	wantText(t, readFile(t, filepath.Join(s.dir, "races.xml")), `tests="4" failures="2" errors="0"`, `name="redeem+redeem"`)

	// Without the total and the coupon, no read shows what redeem does.
	blind := strings.NewReplacer("cart: {", "cart: {responses: {200: {out: .items}}, ", "/shop.py", "/docs/examples/races/shop.py")
	writeIn(t, s.dir, "blind.yaml", blind.Replace(readFile(t, "docs/examples/races/shop.yaml")))
	for flags, want := range map[string]int{"": 3, "--allow effect-unseen": 0, "--require complete --allow effect-unseen": 0} {
		out, err := s.run("pinyon race blind.yaml --only add+redeem --settle 0 --json " + flags)
		if err != nil || s.status != want {
			t.Errorf("with %q: status %d, want %d: %v\n%s", flags, s.status, want, err, out)
		}
		wantText(t, out, `"effect-unseen"`)
	}
}

// The service refuses its third request, and asks for a wait.
func TestRaceListsItsRequestsAndShowsAWait(t *testing.T) {
	effort.Slow(t)
	t.Parallel()
	if err := buildCommand(); err != nil {
		t.Fatal(err)
	}
	var requests atomic.Int64
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if requests.Add(1) == 3 {
			w.Header().Set("Retry-After", "2")
			w.WriteHeader(http.StatusTooManyRequests)
		}
	}))
	defer server.Close()
	s := newShell(t, commandDir)
	writeIn(t, s.dir, "api.yaml", "http:\n  cleanup: {request: 'DELETE /{prefix}'}\n  pay: {request: 'POST /{prefix}'}\n"+
		"  touch: {request: 'PUT /all?of={prefix}'}\n  sum: {request: 'GET /{prefix}'}\n  all: {request: GET /all}\n")
	out, err := s.run("pinyon race api.yaml --settle 0 -vv --disposable --url " + server.URL)
	if listed := regexp.MustCompile(`(?m)^pinyon: pinyon\w+ c[12] \w+ /.*: \d+$`).FindAllString(out, -1); len(listed) != int(requests.Load()) {
		t.Errorf("%d of %d requests are listed: %v\n%s", len(listed), requests.Load(), err, out)
	}
	wantText(t, out, "c2 POST /{prefix}: 200", "c1 GET /all?of={prefix} (to check the target): 200", ": 429\n", "waiting 2 s for a rate limit; trying the setup")
}
