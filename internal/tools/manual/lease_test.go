//go:build unix

package manual_test

// This file tests docs/examples/lease.py, which is the guide's recipe for expiry, against the built-in model lease.

import (
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"pinyon"
	"pinyon/internal/testkit/effort"
)

const (
	leaseProgram = "docs/examples/lease.py"
	leaseTTL     = 100 // nanoseconds
)

func TestGuideShowsTheLeaseProgram(t *testing.T) {
	_, section, _ := strings.Cut(readFile(t, "docs/guides/writing-a-model-program.md"), "### Expiry\n")
	block := blocks("python").FindString(section)
	code := strings.TrimSuffix(strings.TrimPrefix(block, "```python\n"), "```")
	for function := range strings.SplitSeq(code, "\n\n\n") {
		if function == "" || !strings.Contains(readFile(t, leaseProgram), function) {
			t.Errorf("the guide shows code that is not in %s:\n%s", leaseProgram, function)
		}
	}
}

func TestLeaseProgramAgreesWithTheBuiltInModel(t *testing.T) {
	effort.Slow(t)
	if _, err := exec.LookPath("python3"); err != nil {
		t.Skip(err)
	}
	program, err := pinyon.StartModelProgram("python3", leaseProgram, fmt.Sprint(leaseTTL))
	if err != nil {
		t.Fatal(err)
	}
	defer program.Close()

	path := filepath.Join(t.TempDir(), "history.jsonl")
	check := func(model string) *pinyon.Result {
		result, err := pinyon.CheckFile(t.Context(), path, pinyon.Options{Model: model, Allow: []string{"results-missing"}})
		if err != nil {
			t.Fatal(err)
		}
		return result
	}
	const seeds = 10
	for _, fault := range []leaseFault{noFault, doubleGrant, wrongRelease} {
		violations := 0
		for seed := range uint64(seeds) {
			if err := os.WriteFile(path, []byte(simulateLease(seed, fault)), 0o644); err != nil {
				t.Fatal(err)
			}
			got := check(program.Name())
			want := check(fmt.Sprintf("lease:ttl=%dns", leaseTTL))
			if got.Kind != want.Kind || got.Kind != pinyon.Consistent && got.Kind != pinyon.Violation {
				t.Errorf("%s, seed %d: the program says\n%v\nand the built-in model\n%v", fault, seed, got, want)
			}
			if strings.Contains(got.String(), "may be wrong") {
				t.Errorf("%s, seed %d: the program is doubted:\n%v", fault, seed, got)
			}
			if got.Kind == pinyon.Violation {
				violations++
			}
		}
		t.Logf("%s: %d of %d histories are violations", fault, violations, seeds)
		// A fault can go unseen, as when the first of two holders got its lease in a call that timed out.
		if fault == noFault && violations > 0 || fault != noFault && violations <= seeds/2 {
			t.Errorf("%s: %d of %d histories are violations", fault, violations, seeds)
		}
	}
}

// A leaseFault is what the simulated service does wrong, once, in the second half of a history.
type leaseFault string

const (
	noFault      leaseFault = "no fault"
	doubleGrant  leaseFault = "double grant"  // it grants a lease that another client holds
	wrongRelease leaseFault = "wrong release" // it gives the opposite answer to a release
)

// simulateLease returns a history of four clients that share a lease. Calls overlap, and one in twenty times out. Half
// of those take effect, often long after their call.
func simulateLease(seed uint64, fault leaseFault) string {
	const calls = 120
	random := rand.New(rand.NewPCG(seed, 0))
	clients := []int{0, 1, 2, 3}
	lines := []string{`{"pinyon":"history","version":1}`}
	holder := -1
	ends := 0
	now := 0
	lastReturn := map[int]int{}
	for i := range calls {
		now += 10 + random.IntN(20)
		place := random.IntN(len(clients))
		client := clients[place]
		timesOut := random.IntN(20) == 0
		invoke := max(now-random.IntN(15), lastReturn[client]+1)
		if timesOut {
			invoke = max(now-random.IntN(2*leaseTTL), lastReturn[client]+1)
		}
		now = max(now, invoke)
		if now >= ends {
			holder = -1
		}

		f := "acquire"
		succeeds := holder < 0 || holder == client
		if random.IntN(4) == 0 {
			f = "release"
			succeeds = holder == client
		}
		canGoWrong := fault == doubleGrant && f == "acquire" && !succeeds && ends-now > leaseTTL/2 ||
			fault == wrongRelease && f == "release"
		if canGoWrong && i >= calls/2 && !timesOut {
			succeeds = !succeeds
			fault = noFault
		}
		isLost := timesOut && random.IntN(2) == 0
		if succeeds && !isLost {
			holder = -1
			if f == "acquire" {
				holder = client
				ends = now + leaseTTL
			}
		}

		call := fmt.Sprintf(`{"process":%d,"f":%q,"invoke":%d,`, client, f, invoke)
		if timesOut {
			lines = append(lines, call+`"outcome":"info"}`)
			clients[place] += len(clients) // a new client takes its place
			continue
		}
		lastReturn[client] = now + random.IntN(15)
		result := fmt.Sprintf(`"out":%t,`, succeeds)
		if f == "release" && i < calls/4 { // some clients do not record it
			result = ""
		}
		lines = append(lines, call+fmt.Sprintf(`"return":%d,%s"outcome":"ok"}`, lastReturn[client], result))
	}
	return strings.Join(lines, "\n") + "\n"
}
