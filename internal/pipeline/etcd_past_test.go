package pipeline_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"pinyon"
)

// simulatePastRanges returns the requests of a store with one key, some of whose writes time out. If isFaulty, the last
// range returns the key as of another revision than it asks for.
func simulatePastRanges(random *rand.Rand, isFaulty bool) (requests []string) {
	answers := []string{1: `[]`} // by revision
	for range 12 {
		revision := len(answers) - 1
		value := random.IntN(2)
		write := fmt.Sprintf(`put {"key":"k","value":"%d"}`, value)
		after := fmt.Sprintf(`[{"key":"k","value":"%d","mod_revision":%d}]`, value, revision+1)
		if answers[revision] != `[]` && random.IntN(3) == 0 {
			write = `delete {"key":"k"}`
			after = `[]`
		}
		switch random.IntN(8) {
		case 0:
			requests = append(requests, write+" info")
			continue
		case 1, 2:
			requests = append(requests, write+" info")
		default:
			requests = append(requests, fmt.Sprintf(`%s {"revision":%d}`, write, revision+1))
		}
		answers = append(answers, after)
	}
	read := func(asked, returned int) {
		const format = `range {"key":"k","revision":%d} {"kvs":%s,"revision":%d}`
		requests = append(requests, fmt.Sprintf(format, asked, answers[returned], len(answers)-1))
	}
	asked := 0
	for range 3 {
		asked = 2 + random.IntN(len(answers)-3)
		read(asked, asked)
	}
	if isFaulty { // neighboring revisions always differ, and the same one was just read correctly
		read(asked, asked-1+2*random.IntN(2))
	}
	return requests
}

func TestEtcdRangesAtPastRevisions(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for round := range 40 {
		isFaulty := round%2 == 1
		want := pinyon.Consistent
		if isFaulty {
			want = pinyon.Violation
		}
		text := etcdHistory("", simulatePastRanges(random, isFaulty)...)
		for _, o := range []pinyon.Options{{}, {Engine: "search"}, {Level: "ordered-sequential"}} {
			o.Stdin = strings.NewReader(text)
			if result, err := checkFileAllowing(t.Context(), "-", o); err != nil || result.Kind != want {
				t.Fatalf("want %v, got %v, %v for\n%s", want, result, err, text)
			}
		}
	}
	const beforeStart = `range {"key":"k","revision":2} {"count":1,"revision":5}`
	if got := checkEtcd(t, `,"initial":5`, beforeStart); got != "consistent+warning" {
		t.Errorf("nothing is known of the time before the start, but got %s", got)
	}
}
