package pipeline_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"pinyon"
	"pinyon/engine/spec"
	"pinyon/engine/verify"
	"pinyon/internal/testkit/effort"
)

// keyedTxn reads or writes some of the keys 0 to 2. values has what it finds or stores, with 0 for null.
type keyedTxn struct {
	keys, values []int
	writes       bool
	call, ret    int
}

// randomStaleTxns returns a few transactions, whose reads see any earlier state.
func randomStaleTxns(rng *rand.Rand) (txns []keyedTxn) {
	states := [][3]int{{}}
	for i := range 4 + rng.IntN(3) {
		x := keyedTxn{keys: rng.Perm(3)[:1+rng.IntN(2)], writes: rng.IntN(6) > i-1 || rng.IntN(4) == 0}
		x.call = 100 + 10*i - rng.IntN(5)*rng.IntN(5)
		x.ret = 101 + 10*i + rng.IntN(5)*rng.IntN(5)
		state := states[rng.IntN(len(states))]
		if x.writes {
			state = states[len(states)-1]
		}
		for _, key := range x.keys {
			if x.writes {
				state[key] = i + 1
			}
			x.values = append(x.values, state[key])
		}
		if x.writes {
			states = append(states, state)
		}
		txns = append(txns, x)
	}
	return txns
}

// textOfTxns returns the history. It ends with some writes of another key, since long histories get other strategies.
func textOfTxns(txns []keyedTxn, laterWrites int) string {
	for i := range laterWrites {
		txns = append(slices.Clip(txns), keyedTxn{keys: []int{9}, values: []int{100 + i}, writes: true, call: 1000 + 2*i, ret: 1001 + 2*i})
	}
	text := headerOf("rw-register")
	for process, x := range txns {
		var in, out []string
		for i, key := range x.keys {
			value := strings.Replace(fmt.Sprint(",", x.values[i]), ",0", ",null", 1)
			if x.writes {
				in = append(in, fmt.Sprintf(`["w",%d%s]`, key, value))
				out = in
			} else {
				in = append(in, fmt.Sprintf(`["r",%d,null]`, key))
				out = append(out, fmt.Sprintf(`["r",%d%s]`, key, value))
			}
		}
		text += fmt.Sprintf(`{"process":%d,"f":"txn","in":[%s],"out":[%s],"invoke":%d,"return":%d,"outcome":"ok"}`+"\n",
			process, strings.Join(in, ","), strings.Join(out, ","), x.call, x.ret)
	}
	return text
}

// staleRule is a level for the reference. allows says whether a read may see the state after the writes seen, if the other
// writes are before its own place, or after it.
type staleRule struct {
	level          string
	readsKeepPlace bool // reads follow real time, like writes
	allows         func(read keyedTxn, unseenBefore, after []keyedTxn) bool
}

// mostOfOneKey counts the writes that pass a test, on the key of the read that has the most.
func mostOfOneKey(read keyedTxn, writes []keyedTxn, counts func(keyedTxn) bool) (most int) {
	for _, key := range read.keys {
		isLeftOut := func(w keyedTxn) bool { return !w.writes || !slices.Contains(w.keys, key) || !counts(w) }
		most = max(most, len(slices.DeleteFunc(slices.Clone(writes), isLeftOut)))
	}
	return most
}

func missesAtMost(level string, versions, age int) staleRule {
	return staleRule{level: level, allows: func(read keyedTxn, unseenBefore, after []keyedTxn) bool {
		isOld := func(w keyedTxn) bool { return w.ret+age < read.call }
		return len(unseenBefore) == 0 && mostOfOneKey(read, after, isOld) <= versions
	}}
}

var staleRules = []staleRule{
	missesAtMost("max-staleness:0", 0, 0),
	missesAtMost("max-staleness:1", 1, 0),
	missesAtMost("max-staleness:12ns", 0, 12),
	missesAtMost("regular", 0, 0),
	missesAtMost("k-linearizability:k=2", 1, 0),
	{level: "bounded-staleness:k=2", readsKeepPlace: true, allows: func(read keyedTxn, unseenBefore, _ []keyedTxn) bool {
		return mostOfOneKey(read, unseenBefore, func(keyedTxn) bool { return true }) < 2
	}},
}

// hasOrder is the reference. It tries every order of the rest after the transactions that are placed.
func (rule staleRule) hasOrder(placed, rest []keyedTxn) bool {
	for i, x := range rest {
		after := slices.Delete(slices.Clone(rest), i, i+1)
		mustWait := slices.ContainsFunc(after, func(y keyedTxn) bool { return y.ret < x.call && (x.writes || rule.readsKeepPlace) })
		fits := x.writes
		var state [3]int
		for seen := 0; seen <= len(placed) && !fits; seen++ {
			fits = rule.allows(x, placed[seen:], after) &&
				slices.EqualFunc(x.keys, x.values, func(key, value int) bool { return state[key] == value })
			for k := 0; seen < len(placed) && placed[seen].writes && k < len(placed[seen].keys); k++ {
				state[placed[seen].keys[k]] = placed[seen].values[k]
			}
		}
		if !mustWait && fits && rule.hasOrder(append(slices.Clip(placed), x), after) {
			return true
		}
	}
	return len(rest) == 0
}

func TestStalenessOfTransactionsAgreesWithAllOrders(t *testing.T) {
	passes := map[string]int{}
	cases := effort.Cases(900, 30_000)
	for seed := range cases {
		txns := randomStaleTxns(rand.New(rand.NewPCG(uint64(seed), 3)))
		rule := staleRules[seed%len(staleRules)]
		isPossible := rule.hasOrder(nil, txns)
		if isPossible {
			passes[rule.level]++
		}
		variant := seed / len(staleRules) % 3
		options := pinyon.Options{Level: rule.level, Engine: []string{"", "brute", ""}[variant]}
		text := textOfTxns(txns, []int{0, 0, 60}[variant])
		path := savedAs(t, "h.jsonl", text)
		r, err := checkFileAllowing(t.Context(), path, options)
		if err != nil {
			t.Fatal(err)
		}
		if r.Kind == spec.Unknown || isPossible == (r.Kind == spec.Violation) {
			t.Fatalf("seed %d, %s: the reference says %v, but\n%s\n%s", seed, rule.level, isPossible, r, text)
		}
		if r.Kind == spec.Vacuous {
			continue
		}
		if v := verifyChangedProof(t, path, r, nil); v.Answer == verify.Refused || v.Answer != verify.Accepted && variant < 2 {
			t.Fatalf("seed %d, %s: the proof gets %+v\n%s\n%s", seed, rule.level, v, r, text)
		}
	}
	for _, rule := range staleRules {
		if share := 100 * passes[rule.level] * len(staleRules) / cases; share < 5 || share > 95 {
			t.Errorf("%s: %d%% of the histories pass", rule.level, share)
		}
	}
}

// In each history, a read misses two writes. The first is of the key x, and the second of x or y.
func TestStalenessIsCountedByKey(t *testing.T) {
	for model, calls := range map[string][]string{
		"rw-register": {
			`"f":"txn","in":[["w","x",1]],"out":[["w","x",1]]`, `"f":"txn","in":[["w","%s",2]],"out":[["w","%s",2]]`,
			`"f":"txn","in":[["scan",{},null]],"out":[["scan",{},[]]]`,
		},
		"list-append": {
			`"f":"txn","in":[["append","x",1]],"out":[["append","x",1]]`, `"f":"txn","in":[["append","%s",2]],"out":[["append","%s",2]]`,
			`"f":"txn","in":[["r","x",null],["r","y",null]],"out":[["r","x",[]],["r","y",[]]]`,
		},
		"txn-counter": {
			`"f":"txn","in":[["add","x",1]],"out":[["add","x",1]]`, `"f":"txn","in":[["add","%s",2]],"out":[["add","%s",2]]`,
			`"f":"txn","in":[["r","x",null]],"out":[["r","x",0]]`,
		},
		"kv": {`"f":"put","key":"x","in":1`, `"f":"put","key":"%s","in":2`, `"f":"scan","in":{},"out":[]`},
		"bank": {
			`"f":"transfer","in":{"from":"x","to":"a","amount":1}`, `"f":"transfer","in":{"from":"%s","to":"b","amount":2}`,
			`"f":"read","out":{"a":0,"b":0,"x":5,"y":5}`,
		},
		"etcd": {
			`"f":"put","in":{"key":"x","value":"1"},"out":{"revision":2}`, `"f":"put","in":{"key":"%s","value":"2"},"out":{"revision":3}`,
			`"f":"range","in":{"key":"x"},"out":{"kvs":[],"count":0,"revision":1}`,
		},
	} {
		for key, want := range map[string]spec.Kind{"y": spec.Consistent, "x": spec.Violation} {
			text := headerOf(model)
			if model == "bank" {
				text = strings.Replace(text, "}", `,"initial":{"a":0,"b":0,"x":5,"y":5}}`, 1)
			}
			for i, call := range calls {
				text += fmt.Sprintf(`{"process":%d,%s,"invoke":%d,"return":%d,"outcome":"ok"}`+"\n",
					i/2, strings.ReplaceAll(call, "%s", key), 100*i, 100*i+10)
			}
			for _, level := range []string{"max-staleness:1", "bounded-staleness:k=2", "prefix-staleness:k=2"} {
				r, err := checkFileAllowing(t.Context(), savedAs(t, "h.jsonl", text), pinyon.Options{Level: level})
				if err != nil || r.Kind != want {
					t.Errorf("%s at %s, with a second write of %s: got %v, %v", model, level, key, r, err)
				}
			}
		}
	}
}

func TestSafeAppliesToEachKey(t *testing.T) {
	write := func(key, call, ret int) keyedTxn {
		return keyedTxn{keys: []int{key}, values: []int{1}, writes: true, call: call, ret: ret}
	}
	read := func(keys, values []int) keyedTxn { return keyedTxn{keys: keys, values: values, call: 40, ret: 50} }
	for name, c := range map[string]struct {
		txns []keyedTxn
		want spec.Kind
	}{
		"garbage during a write of another key": {[]keyedTxn{write(0, 0, 10), write(1, 20, 60), read([]int{0}, []int{7})}, spec.Violation},
		"garbage during a write of its key":     {[]keyedTxn{write(0, 0, 10), write(1, 20, 60), read([]int{1}, []int{7})}, spec.Consistent},
		"a missed write of its key":             {[]keyedTxn{write(0, 0, 10), write(1, 20, 60), read([]int{0}, []int{0})}, spec.Violation},
	} {
		txns := append(c.txns, keyedTxn{keys: []int{0}, values: []int{1}, call: 100, ret: 110})
		for variant, engine := range []string{"", "brute", ""} {
			path := savedAs(t, "h.jsonl", textOfTxns(txns, []int{0, 0, 60}[variant]))
			r, err := checkFileAllowing(t.Context(), path, pinyon.Options{Level: "safe", Engine: engine})
			if err != nil || r.Kind != c.want {
				t.Fatalf("%s, variant %d: got %v, %v", name, variant, r, err)
			}
			if v := verifyChangedProof(t, path, r, nil); v.Answer == verify.Refused {
				t.Errorf("%s, variant %d: the proof gets %+v", name, variant, v)
			}
		}
	}
}

func TestWritesOfOtherKeysDoNotAgeARead(t *testing.T) {
	write := func(key, call, ret int) keyedTxn {
		return keyedTxn{keys: []int{key}, values: []int{1}, writes: true, call: call, ret: ret}
	}
	for level, txns := range map[string][]keyedTxn{
		// The first read puts the write of key 1 after the slow write of key 0, which the second read may still miss.
		"max-staleness:12ns": {
			write(0, 0, 900), write(1, 10, 20), {keys: []int{0, 1}, values: []int{1, 0}, call: 1, ret: 15},
			{keys: []int{0}, values: []int{0}, call: 500, ret: 510},
		},
		// The read misses the second write of key 0, and a write of key 1 that returned before that one began.
		"max-staleness:1": {
			{keys: []int{0}, values: []int{2}, writes: true, call: 0, ret: 5}, write(1, 10, 20), write(0, 30, 40),
			{keys: []int{0, 1}, values: []int{2, 0}, call: 100, ret: 110},
		},
	} {
		for _, laterWrites := range []int{0, 60} {
			r, err := checkFileAllowing(t.Context(), savedAs(t, "h.jsonl", textOfTxns(txns, laterWrites)), pinyon.Options{Level: level})
			if err != nil || r.Kind != spec.Consistent {
				t.Errorf("%s, with %d later writes: got %v, %v", level, laterWrites, r, err)
			}
		}
	}
}
