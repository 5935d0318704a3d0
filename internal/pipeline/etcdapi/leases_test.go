package etcdapi_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"pinyon"
)

func TestAdviceForExpiredLeases(t *testing.T) {
	requests := []string{
		`lease-grant {"TTL":2} {"ID":"7","TTL":"2","revision":"1"}`,
		`put {"key":"a","value":"1","lease":"7"} {"revision":"2"}`,
		`range {"key":"a"} {"revision":"3"}`,
	}
	if verdict, _ := check(t, historyOf(requests), pinyon.Options{}); !strings.HasSuffix(verdict, "--map field.TTL=") {
		t.Errorf("got %s", verdict)
	}
	followed := historyOf([]string{requests[0], requests[1], `lease-revoke {"ID":"7"} info`, requests[2]})
	tooEarly := historyOf(append(requests, `lease-revoke {"ID":"7"} info`))
	for _, mapping := range []string{"field.TTL=", "field.ttl="} {
		for text, want := range map[string]string{followed: "consistent", tooEarly: "violation"} {
			if verdict, report := check(t, text, pinyon.Options{Map: mapping}); verdict != want {
				t.Errorf("--map %s: got %s, want %s\n%s", mapping, verdict, want, report)
			}
		}
	}
}

// An expiry takes a revision for which no answer accounts. So might a delete of a range whose answer lacks the count,
// unless the search knows that such a delete needs a key.
func TestExpiriesBesideDeletesThatFindNothing(t *testing.T) {
	const leases = 20
	var requests []string
	revision := 1
	for id := 1; id <= leases; id++ {
		revision++
		requests = append(requests,
			fmt.Sprintf(`lease-grant {"ID":%d} {"revision":%d}`, id, revision-1),
			fmt.Sprintf(`put {"key":"l%02d","value":"1","lease":%[1]d} {"revision":%d}`, id, revision),
			fmt.Sprintf(`lease-revoke {"ID":%d} info`, id))
	}
	expiring := rand.New(rand.NewPCG(1, 2)).Perm(leases)
	for range leases / 2 {
		revision++
		requests = append(requests, fmt.Sprintf(`delete {"key":"x","end":"z"} {"revision":%d}`, revision))
	}
	for _, gone := range expiring[:leases/2] {
		requests = append(requests, fmt.Sprintf(`range {"key":"l%02d"} {"count":0,"revision":%d}`, gone+1, revision))
	}
	requests = append(requests, fmt.Sprintf(`put {"key":"y","value":"1"} {"revision":%d}`, revision+1))
	if verdict, report := check(t, historyOf(requests), pinyon.Options{MaxStates: 5000}); verdict != "consistent" {
		t.Errorf("got %s\n%s", verdict, report)
	}
}
