package pipeline_test

// This file tests that a column which the mapping leaves out never decides a verdict in silence.

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/pipeline"
	"pinyon/internal/testkit/effort"
)

// loggedOp is a call of a store of registers, which ran alone.
type loggedOp struct {
	op, shelf, item, status string
	value                   int
}

// storeWithShelves returns the calls of a store whose keys are a shelf and an item. With failures, some writes are refused,
// and some time out. If isStale, the last read misses a write.
func storeWithShelves(random *rand.Rand, shelves int, hasFailures, isStale bool) (calls []loggedOp) {
	stored := map[[2]string]int{}
	for value := range 10 + random.IntN(40) {
		c := loggedOp{op: "put", shelf: fmt.Sprint("s", random.IntN(shelves)), item: fmt.Sprint("i", random.IntN(2)), status: "OK"}
		key := [2]string{c.shelf, c.item}
		if old, exists := stored[key]; exists && random.IntN(2) == 0 {
			c.op, c.value = "get", old
		} else if c.value = 1 + value; hasFailures && random.IntN(4) == 0 {
			c.status = []string{"FAIL", "TIMEOUT"}[random.IntN(2)]
		} else {
			stored[key] = c.value
		}
		calls = append(calls, c)
	}
	last := func(op string, value int) loggedOp {
		return loggedOp{op: op, shelf: "s0", item: "i0", status: "OK", value: value}
	}
	return append(calls, last("put", 101), last("put", 102), last("get", 102-algo.OneIf(isStale)))
}

// tableWithExtra writes the calls as CSV or JSON Lines, with one more column.
func tableWithExtra(calls []loggedOp, isJSON bool, name string, extra func(i int) string) string {
	var text strings.Builder
	if !isJSON {
		fmt.Fprintf(&text, "client,op,item,value,start,end,%s\n", name)
	}
	for i, c := range calls {
		if isJSON {
			row, _ := json.Marshal(map[string]any{
				"client": i, "op": c.op, "item": c.item, "value": c.value, "start": 10 * i, "end": 10*i + 7, name: extra(i),
			})
			fmt.Fprintf(&text, "%s\n", row)
		} else {
			fmt.Fprintf(&text, "%d,%s,%s,%d,%d,%d,%s\n", i, c.op, c.item, c.value, 10*i, 10*i+7, extra(i))
		}
	}
	return text.String()
}

func TestAnExtraColumnGivesNoWrongVerdict(t *testing.T) {
	effort.Slow(t)
	const mapping = "process=client,f=op,key=item,in=value,out=value,invoke=start,return=end"
	noisy, decidedDespiteNoise := 0, 0
	for seed := range uint64(effort.Cases(400, 10_000)) {
		random := rand.New(rand.NewPCG(seed, 1))
		pick := func(texts ...string) string { return texts[random.IntN(len(texts))] }
		kind := pick("key", "status", "noise")
		isStale := random.IntN(2) == 0
		calls := storeWithShelves(random, 1+2*algo.OneIf(kind == "key"), kind == "status", isStale)
		var name, answer string
		var extra func(i int) string
		switch kind {
		case "key":
			name = pick("shelf", "tenant", "k", "bucket")
			answer = ",key=" + name
			extra = func(i int) string { return calls[i].shelf }
		case "status":
			name = pick("status", "outcome", "Status")
			answer = ",fail=FAIL,outcome=" + name
			extra = func(i int) string { return calls[i].status }
		default:
			name = pick("zone", "trace", "host")
			answer = ",unused=" + name
			distinct := []int{1, 3, 1 << 30}[random.IntN(3)]
			extra = func(int) string { return fmt.Sprint("n", random.IntN(distinct)) }
		}
		text := tableWithExtra(calls, random.IntN(2) == 0, name, extra)
		check := func(mapping string) (*pipeline.Result, error) {
			o := pipeline.Options{Model: "kv"}
			o.Parse.Map = mapping
			return pipeline.File(t.Context(), tableFile(t, text), o)
		}
		right := map[bool]spec.Kind{false: spec.Consistent, true: spec.Violation}[isStale]
		r, err := check(mapping + pick("", ",unused=*"))
		if err == nil && r.Kind != right {
			t.Fatalf("seed %d: with the %s left out, got %v for\n%s", seed, kind, r, text)
		}
		if kind == "noise" {
			noisy++
			decidedDespiteNoise += algo.OneIf(err == nil)
		}
		if r, err := check(mapping + answer); err != nil || r.Kind != right {
			t.Fatalf("seed %d: with %s, got %v and the error %v for\n%s", seed, answer, r, err, text)
		}
	}
	if 10*decidedDespiteNoise < 9*noisy {
		t.Errorf("only %d of %d tables with a column of noise got a verdict", decidedDespiteNoise, noisy)
	}
}
