package recorder

import (
	"flag"
	"math/rand/v2"
	"testing"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/pipeline"
)

var memoScripts = flag.Int("memo.n", 12, "random scripts on which the memo is compared with a check of every round")

// randomRound interleaves the calls of lanes at random, and makes up their results.
func randomRound(r *rand.Rand, lanes [][]*Op) (*opLog[*Op, result], round) {
	log := &opLog[*Op, result]{Test: &Test{}}
	done, open := make([]int, len(lanes)), make([]*entry[*Op, result], len(lanes))
	for range lanes {
		log.newClient(0)
	}
	for left := 2 * len(lanes) * len(lanes[0]); left > 0; {
		i := r.IntN(len(lanes))
		if done[i] == len(lanes[i]) {
			continue
		}
		op, out, err := lanes[i][done[i]], result{}, error(nil)
		if left--; open[i] == nil {
			open[i] = log.clients[i].begin("", op, 0)
			continue
		}
		if op.F == "try-acquire" {
			out.value = history.Bool(r.IntN(2) == 0)
		} else if op.F == "get" {
			out.value = []history.Value{history.Null, history.Int(1)}[r.IntN(2)]
		} else if r.IntN(8) == 0 {
			err = flag.ErrHelp
		}
		log.clients[i].end(open[i], out, err)
		open[i], done[i] = nil, done[i]+1
	}
	return log, log.byCall()
}

func TestMemoAgreesWithChecks(t *testing.T) {
	r, reused := rand.New(rand.NewPCG(1, 2)), map[spec.Kind]int{}
	vocabularies := map[string][]*Op{
		"kv":    {{F: "put", Key: "1", In: history.Int(1)}, {F: "get", Key: "1"}, {F: "get", Key: "1"}, {F: "delete", Key: "1"}, {F: "get", Key: "2"}, {F: "clear"}},
		"mutex": {{F: "try-acquire", Spurious: true}, {F: "release"}},
	}
	for n := range *memoScripts {
		name, lanes := []string{"kv", "kv", "mutex"}[n%3], make([][]*Op, 2+n%2)
		for i := range 2 * len(lanes) {
			lanes[i/2] = append(lanes[i/2], vocabularies[name][r.IntN(len(vocabularies[name]))])
		}
		var m verdictCache
		model := newRegisteredModel(name, history.Absent)
		for range 100 {
			log, ops := randomRound(r, lanes)
			want, err := model.check(log.history(ops), pipeline.Options{IsPart: true}) // as the stress tester does
			if err != nil {
				t.Fatal(err)
			}
			if got, known := m.lookup(ops); !known {
				m.add(ops, verdict{kind: want.Kind}, want)
			} else if reused[got.kind]++; got.kind != want.Kind {
				t.Fatalf("the memo says %v, but:\n%s", got.kind, pipeline.Explain(&want.Report))
			}
		}
	}
	if reused[spec.Consistent] == 0 || reused[spec.Violation] == 0 {
		t.Errorf("verdicts reused: %v", reused)
	}
}
