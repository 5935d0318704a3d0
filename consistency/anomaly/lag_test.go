package anomaly

import (
	"fmt"
	"math/rand/v2"
	"sort"
	"strings"
	"testing"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/testkit/effort"
	"pinyon/internal/testkit/histgen"
)

// checkRecords checks a history that is given as native records.
func checkRecords(t *testing.T, model, records string) (*Case, *spec.Verdict) {
	h, err := history.ReadNative("-", strings.NewReader(`{"pinyon":"history","version":1}`+"\n"+records))
	if err != nil {
		t.Fatal(err)
	}
	return checkCase(t, &histgen.Case{Model: model, Raw: h.Records()}, "linearizable")
}

// explainRecords explains the violation of a history of one key.
func explainRecords(t *testing.T, model, records string) *Anomaly {
	c, v := checkRecords(t, model, records)
	return c.Explain(t.Context(), &v.Parts[0])
}

// explainStrings takes operations such as "append b; 45 75", with the times of the call and the return.
func explainStrings(t *testing.T, ops ...string) *Anomaly {
	var records strings.Builder
	for process, op := range ops {
		words := strings.Fields(op)
		field := "in"
		if words[0] == "get" {
			field = "out"
		}
		fmt.Fprintf(&records, `{"process":%d,"key":"k","f":%q,%q:%q,"invoke":%s,"return":%s,"outcome":"ok"}`+"\n",
			process, words[0], field, words[1], words[2], words[3])
	}
	return explainRecords(t, "kv", records.String())
}

func TestShortHistoryOfOverlappingAppendsHasItsName(t *testing.T) {
	a := explainStrings(t, "put a; 49 51", "append b; 45 75", "append c; 69 100", "append d; 77 110", "append e; 60 91",
		"append f; 97 103", "append g; 109 111", "get a;b; 160 162", "get a;b;c;d;e;f;g; 170 172")
	if a.Name != StaleRead {
		t.Errorf("the title is %q", a.Title)
	}
}

// The first get lacks b, but has d, which began after b had returned. Only e is missing because of lag.
func TestHoleInStringIsNoLag(t *testing.T) {
	a := explainStrings(t, "put a; 49 51", "append b; 59 75", "append c; 55 73", "append d; 79 83", "append e; 89 105",
		"get a;c;d; 140 142", "get a;b;c;d;e; 150 152")
	if a.Stale == nil || a.Stale.Versions != 1 || a.Stale.Late != 140-105 {
		t.Errorf("the title is %q, and the lag is %+v", a.Title, a.Stale)
	}
}

// lateCounter returns the records of a counter that is read at a replica, which is a few operations behind and stalls
// near the end. A few adds time out, and half of those take effect. amounts are what an add may add.
func lateCounter(seed uint64, ops int, amounts ...int) string {
	random := rand.New(rand.NewPCG(seed, 0))
	var records strings.Builder
	times := []int{-1000}
	values := []int{0}
	stall := ops * 8 / 10
	for i := range ops {
		now := 10 * i
		fmt.Fprintf(&records, `{"process":%d,"invoke":%d,`, i, 100+now-random.IntN(20))
		answer := fmt.Sprintf(`"outcome":"ok","return":%d}`, 100+now+1+random.IntN(20))
		if random.IntN(2) == 0 {
			applied := now - 100
			if i > stall {
				applied = min(applied, 10*stall)
			}
			value := values[sort.SearchInts(times, applied)-1]
			fmt.Fprintf(&records, `"node":"replica","f":"read","out":%d,%s`+"\n", value, answer)
			continue
		}
		amount := amounts[random.IntN(len(amounts))]
		timesOut := random.IntN(40) == 0
		if timesOut {
			answer = `"outcome":"info"}`
		}
		if !timesOut || random.IntN(2) == 0 {
			times = append(times, now)
			values = append(values, values[len(values)-1]+amount)
		}
		fmt.Fprintf(&records, `"node":"primary","f":"add","in":%d,%s`+"\n", amount, answer)
	}
	return records.String()
}

// Each lag below the true one is refuted only after all ways in which the timeouts may have turned out have been tried.
func TestLagOfStalledCounterIsExact(t *testing.T) {
	effort.Slow(t)
	if a := explainRecords(t, "counter", lateCounter(0, 1000, 1, 2, 3)); a.Stale == nil {
		t.Errorf("the title is %q", a.Title)
	}
}

// The read that is the stalest in the first order fits the latest state too, if other adds that timed out took effect.
func TestReadThatMayBeFreshIsNotShown(t *testing.T) {
	effort.Slow(t)
	if a := explainRecords(t, "counter", lateCounter(3, 2500, -2, -1, 1, 2)); a.Stale == nil || a.Size > 2500/2 {
		t.Errorf("the title is %q, and the counterexample has %d operations", a.Title, a.Size)
	}
}

func TestTransactionsUseTheNameOfTheInitialValue(t *testing.T) {
	c, v := checkRecords(t, "rw-register", `
{"process":0,"f":"txn","invoke":0,"return":5,"outcome":"ok","in":[["w","x",1]],"out":[["w","x",1]]}
{"process":1,"f":"txn","invoke":6,"return":9,"outcome":"ok","in":[["r","x",null]],"out":[["r","x",null]]}
`)
	c.InitialName = "an early value"
	a := c.Explain(t.Context(), &v.Parts[0])
	if text := fmt.Sprint(a.Context, a.Conclusion); !strings.Contains(text, "an early value of key x") {
		t.Error(text)
	}
}

// The read has seen just one of three concurrent adds. Only one of the three amounts can come first in any one order.
func TestStaleReadIsNamedInAnyOrderOfConcurrentUpdates(t *testing.T) {
	for _, seen := range []int{1, 10, 100} {
		var records strings.Builder
		const record = `{"process":%d,"f":%q,%q:%d,"invoke":%d,"return":%d,"outcome":"ok"}` + "\n"
		for process, amount := range []int{1, 10, 100} {
			fmt.Fprintf(&records, record, process, "add", "in", amount, 10+process, 20+process)
		}
		fmt.Fprintf(&records, record, 0, "add", "in", 1000, 30, 31)
		fmt.Fprintf(&records, record, 0, "read", "out", seen, 40, 41)
		caughtUp := fmt.Sprintf(record, 0, "read", "out", 1111, 50, 51)
		if a := explainRecords(t, "counter", records.String()+caughtUp); a.Stale == nil || a.Stale.Versions != 3 {
			t.Errorf("read %d: the title is %q", seen, a.Title)
		}
		if seen == 1 { // the order of the calls has this state, so the name needs no evidence from later reads
			continue
		}
		twoAreLost := fmt.Sprintf(record, 0, "read", "out", 1000+seen, 50, 51)
		a := explainRecords(t, "counter", records.String()+twoAreLost)
		if a.Name == StaleRead {
			t.Errorf("read %d, with lost adds: the title is %q", seen, a.Title)
		}
	}
}
