package txn_test

// Every sentence of an explanation is checked against the history as it was recorded.

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"pinyon"
	"pinyon/consistency/anomaly"
	"pinyon/engine/solver/txn"
	"pinyon/internal/testkit/effort"
	"pinyon/internal/testkit/isolation"
)

// told is a history with its explanation.
type told struct {
	txns []isolation.Txn
	kind isolation.Kind
	*anomaly.Anomaly
	initial isolation.State // of a history with scans
}

// said is what a sentence names, in its order.
type said struct {
	who    []isolation.Txn
	values []int
	key    int
	rows   []int    // of who, in the explanation
	keys   []string // all, of which key is the last
}

// In the pattern of a sentence, P is a transaction, V a value and K a key.
var (
	placeholders = strings.NewReplacer("P", `([Tp]\d+(?: \(line \d+\))?)`, "V", `(-?\d+|null|nil)`, "K", `(key \d+)`)
)

func bothUpdate(_ told, s said) bool { return s.updates(0) != nil && s.updates(1) != nil }

var claims = map[string]func(h told, s said) bool{
	`P finished (?:.* )?before P started`: func(_ told, s said) bool { return follows(s.who[0], s.who[1]) },
	`P ran before P in the same session`: func(_ told, s said) bool {
		return follows(s.who[0], s.who[1]) && s.who[0].Process == s.who[1].Process
	},
	`P read the V that P (?:wrote|appended|added) to K`: func(h told, s said) bool {
		return h.kind != isolation.Counter && s.found(0, 0) && h.wrote(s, 1, 0)
	},
	`P read K without the V that P (?:appended|added)`: func(h told, s said) bool {
		return h.wrote(s, 1, 0) && s.reads(0, func(r isolation.Step, _ int) bool { return count(r.Elems, s.values[0]) < h.supply(s, 0) })
	},
	`P read the initial value of K, not the V that P wrote`: func(h told, s said) bool {
		return h.wrote(s, 1, 0) && s.reads(0, func(r isolation.Step, _ int) bool { return r.Value == h.start(s) })
	},
	`P read the V that P wrote to K, which is older than the V that P wrote`: func(h told, s said) bool {
		return s.found(0, 0) && h.wrote(s, 1, 0) && h.wrote(s, 2, 1)
	},
	`What P read from K shows that the V that P (?:wrote|appended|added) came before the V that P (?:wrote|appended|added)`: func(h told, s said) bool {
		return h.wrote(s, 1, 0) && h.wrote(s, 2, 1) && s.reads(0, func(r isolation.Step, _ int) bool {
			first, second := slices.Index(r.Elems, s.values[0]), slices.Index(r.Elems, s.values[1])
			return h.kind == isolation.Counter || h.kind == isolation.Register && r.Value == s.values[1] ||
				first >= 0 && (second < 0 || h.kind == isolation.List && first < second || h.supply(s, 1) > 1 || s.who[0].Call == s.who[2].Call)
		})
	},
	`P and P both changed K, so whichever committed first must be in the other's snapshot, and P is not in the snapshot of P`: bothUpdate,
	`The later of P and P changed K without seeing the other's change`:                                                        bothUpdate,
	`Several versions of K have the value that P found, but (?:real time|session order) leaves only one that it can have read`: func(h told, s said) bool {
		return s.reads(0, func(r isolation.Step, _ int) bool {
			s.values = []int{r.Value}
			return h.kind == isolation.Counter || h.supply(s, 0) > 1 || h.supply(s, 0) == 1 && r.Value == h.start(s)
		})
	},
	`P read V from K, a value that (?:includes|lacks) the V that P added`: func(h told, s said) bool { return s.found(0, 0) && h.wrote(s, 1, 1) },
	`P read V from K after adding V, a value that (?:includes|lacks) the V that P added`: func(h told, s said) bool {
		return s.foundAfter() && h.wrote(s, 1, 2)
	},
	`P read V from K, but the counter started at 0 and no other transaction left it at V`: func(h told, s said) bool {
		return s.found(0, 0) && s.values[1] == s.values[0] && !h.left(s, s.values[1])
	},
	`P read V from K after adding V, so it found V there, but the counter started at 0 and no other transaction left it at V`: func(h told, s said) bool {
		return s.foundAfter() && s.values[2] == s.values[0]-s.values[1] && s.values[3] == s.values[2] && !h.left(s, s.values[2])
	},
	`P read V from K(?: after adding V(?:, so it found V there)?)?`: func(_ told, s said) bool {
		if len(s.values) == 1 {
			return s.found(0, 0)
		}
		return s.foundAfter() && (len(s.values) == 2 || s.values[2] == s.values[0]-s.values[1])
	},
	`The additions that precede P bring K from 0 to V(?:, and no combination of the other additions makes up the difference)?`: func(h told, s said) bool {
		reader, inSession, inTime := s.who[0], 0, 0
		s.who = h.txns
		for who, x := range h.txns {
			if x.Status == isolation.OK && follows(x, reader) {
				inTime += total(s.updates(who))
				if x.Process == reader.Process {
					inSession += total(s.updates(who))
				}
			}
		}
		return s.values[0] == inTime || s.values[0] == inSession
	},
	`P missed an earlier addition: its result is the sum without the V that P added(?: and \d+ later additions?)?`: func(h told, s said) bool {
		s.key, _ = strconv.Atoi(h.Links[len(h.Links)-1].Key)
		return follows(s.who[1], s.who[0]) && h.wrote(s, 1, 0)
	},
	`P missed an addition that P had seen, since no transaction makes K smaller`: func(h told, s said) bool {
		ordered := follows(s.who[1], s.who[0])
		s.who = h.txns
		for who, x := range h.txns {
			if x.Status != isolation.Fail && total(s.updates(who)) < 0 {
				return false
			}
		}
		return ordered
	},
	`The value had been out of date for V ns`: func(h told, s said) bool {
		reader := h.at(h.Ops[slices.IndexFunc(h.Ops, func(op anomaly.Op) bool { return op.Culprit })].Line)
		return slices.ContainsFunc(h.txns, func(w isolation.Txn) bool { return follows(w, reader) && reader.Call-w.Return == s.values[0] })
	},
	`P and P each missed a write of the other, so neither can have run first`:     func(h told, s said) bool { return h.linked(s, 0, "rw", 1) && h.linked(s, 1, "rw", 0) },
	`P and P each read a write of the other, so neither can have committed first`: func(h told, s said) bool { return h.linked(s, 0, "wr", 1) && h.linked(s, 1, "wr", 0) },
	`P saw P's write to K in one read, and missed it in another`: func(h told, s said) bool {
		return h.linked(s, 1, "wr"+s.keys[0], 0) && h.linked(s, 0, "rw"+s.keys[0], 1)
	},
	`P saw only a part of P: its write to K, but not its write to K`: func(h told, s said) bool {
		return h.linked(s, 1, "wr"+s.keys[0], 0) && h.linked(s, 0, "rw"+s.keys[1], 1)
	},
	`P (?:started after P had finished|ran after P in the same session), but missed its write to K`: func(h told, s said) bool {
		return follows(s.who[1], s.who[0]) && h.linked(s, 0, "rw"+s.keys[0], 1)
	},
	`P saw a write of P but missed one of P, and P the other way round`: func(h told, s said) bool {
		return h.linked(s, 1, "wr", 0) && h.linked(s, 0, "rw", 2) && h.linked(s, 2, "wr", 3) && h.linked(s, 3, "rw", 1)
	},
	`P missed P's write to K, although it comes after P by way of (?:P, )?(?:P, )?(?:P, )?(?:P and )?P`: func(h told, s said) bool {
		way := said{rows: append(s.rows[2:], s.rows[0])}
		return h.linked(s, 0, "rw"+s.keys[0], 1) && s.rows[1] == s.rows[2] && h.chained(way)
	},
	`P must come both before and after P`: func(h told, s said) bool { return h.chained(s) && h.linked(s, 1, "", 0) },
	`Each of P, (?:P, )?(?:P, )?(?:P, )?P and P must come before the next, and P before P`: func(h told, s said) bool {
		n := len(s.rows)
		return h.chained(said{rows: s.rows[:n-2]}) && s.rows[n-2] == s.rows[n-3] && s.rows[n-1] == s.rows[0] && h.linked(s, n-2, "", n-1)
	},
	`Nobody wrote V to K, but P read it`: func(h told, s said) bool { return s.found(0, 0) && h.supply(s, 0) == 0 },
	`What P read from K contradicts its own writes in the same transaction`: func(_ told, s said) bool {
		return s.updates(0) != nil && s.reads(0, func(isolation.Step, int) bool { return true })
	},
	`P read V from K, although its own last write there was V`: func(h told, s said) bool {
		return s.found(0, 0) && h.wrote(s, 0, 1) && s.values[0] != s.values[1]
	},
	`P read V from K before it wrote that itself`: func(_ told, s said) bool {
		steps := s.who[0].Steps
		first := func(read bool) int {
			return slices.IndexFunc(steps, func(u isolation.Step) bool { return u.Key == s.key && u.Value == s.values[0] && u.Read == read })
		}
		return 0 <= first(true) && first(true) < first(false)
	},
	`P read V from K, but not the final result of the transaction of P that wrote it`: func(_ told, s said) bool {
		return s.found(0, 0) && slices.Contains(s.updates(1), s.values[0]) && len(s.updates(1)) > 1
	},
	`P found V in K, but not after all that P had appended before it in the same transaction`: func(_ told, s said) bool {
		k := slices.Index(s.updates(1), s.values[0])
		return k > 0 && s.reads(0, func(r isolation.Step, _ int) bool {
			at := slices.Index(r.Elems, s.values[0])
			return at >= 0 && slices.ContainsFunc(s.updates(1)[:k], func(v int) bool { return !slices.Contains(r.Elems[:at], v) })
		})
	},
	`P found V in K more often than it was added`: func(h told, s said) bool {
		return s.reads(0, func(r isolation.Step, _ int) bool {
			return count(r.Elems, s.values[0]) > h.supply(s, 0) || h.kind == isolation.Set && count(r.Elems, s.values[0]) > 1
		})
	},
	`P read K twice, and got different results although it did not cause the change`: func(_ told, s said) bool {
		n := 0
		return s.reads(0, func(isolation.Step, int) bool { n++; return n == 2 })
	},
	`P found V after V in K, in the middle of what P appended in one transaction`: func(_ told, s said) bool {
		return s.found(0, 0) && s.found(0, 1) && slices.Contains(s.updates(1), s.values[1]) && len(s.updates(1)) > 1
	},
	`P found V in K where P found V, but each version extends the one before`: func(_ told, s said) bool { return s.found(0, 0) && s.found(1, 1) },
	`P put V in K where P found V, but each version extends the one before`:   func(h told, s said) bool { return h.wrote(s, 0, 0) && s.found(1, 1) },
	`P found V in K where P put V, but each version extends the one before`:   func(h told, s said) bool { return s.found(0, 0) && h.wrote(s, 1, 1) },
	`P put V in K where P put V, but each version extends the one before`:     func(h told, s said) bool { return h.wrote(s, 0, 0) && h.wrote(s, 1, 1) },
	`P read V from K\. P wrote that, but was recorded as failed`: func(h told, s said) bool {
		failed := s.who[1]
		return h.kind != isolation.Counter && failed.Status == isolation.Fail &&
			slices.ContainsFunc(failed.Steps, func(w isolation.Step) bool { return !w.Read && w.Value == s.values[0] })
	},
	// The next three are said of a violation that was found by trying every commit order.
	`Committed versions can explain .*, but only in ways that the level forbids`: func(h told, _ said) bool {
		return isolation.Allows(h.txns, "read-committed")
	},
	`In each of them, .* saw (?:one|a) write of .*`: func(h told, _ said) bool {
		return !isolation.Allows(h.txns, "read-atomic")
	},
	`In each of them(?: that respects .*, .* saw a write of|.*, .* (?:missed an? (?:earlier )?write|made its change)) .*`: func(h told, _ said) bool {
		return !isolation.Allows(h.txns, "strong-snapshot-isolation")
	},
	`.* was recorded as failed, but .* saw its effect`: func(h told, _ said) bool { return h.at(h.Ops[0].Line).Status == isolation.Fail },
}

// linked reports whether the cycle has a link whose dependency and key begin with kind.
func (h told) linked(s said, from int, kind string, to int) bool {
	return slices.ContainsFunc(h.Links, func(l anomaly.Link) bool {
		return l.From == s.rows[from] && l.To == s.rows[to] && !l.Supports && strings.HasPrefix(l.Dependency+l.Key, kind)
	})
}

func (h told) chained(s said) bool {
	return len(s.rows) < 2 || h.linked(s, 0, "", 1) && h.chained(said{rows: s.rows[1:]})
}

// joinsSteps reports whether a dependency leads from a step of its kind and key to another.
func (h told) joinsSteps(l anomaly.Link) bool {
	fits := func(kind byte, op anomaly.Op, step int) bool {
		return step > 0 && strings.HasPrefix(op.Steps[step-1], "read") == (kind == 'r') && slices.Contains(strings.Fields(op.Steps[step-1]), l.Key)
	}
	return fits(l.Dependency[0], h.Ops[l.From], l.FromStep) && fits(l.Dependency[1], h.Ops[l.To], l.ToStep)
}

// start returns the initial value of the key.
func (h told) start(s said) int {
	if s.key < len(h.initial) {
		return h.initial[s.key]
	}
	return isolation.Nil
}

func follows(a, b isolation.Txn) bool { return a.Status == isolation.OK && a.Return < b.Call }

func count(list []int, v int) int {
	return len(list) - len(slices.DeleteFunc(slices.Clone(list), func(e int) bool { return e == v }))
}

// reads reports whether who has such a read of the key, after it added so much.
func (s said) reads(who int, such func(r isolation.Step, added int) bool) bool {
	added := 0
	return s.who[who].Status == isolation.OK && slices.ContainsFunc(s.who[who].Steps, func(r isolation.Step) bool {
		if r.Key == s.key && !r.Read {
			added += r.Value
		}
		return r.Key == s.key && r.Read && such(r, added)
	})
}

func (s said) found(who, value int) bool {
	return s.reads(who, func(r isolation.Step, _ int) bool {
		return slices.Contains(r.Elems, s.values[value]) || (r.Kind == isolation.Register || r.Kind == isolation.Counter) && r.Value == s.values[value]
	})
}

func (s said) foundAfter() bool {
	return s.reads(0, func(r isolation.Step, added int) bool { return r.Value == s.values[0] && added == s.values[1] })
}

func (s said) updates(who int) (values []int) {
	for _, w := range s.who[who].Steps {
		if !w.Read && w.Key == s.key {
			values = append(values, w.Value)
		}
	}
	return values
}

func total(values []int) (n int) {
	for _, v := range values {
		n += v
	}
	return n
}

func (h told) wrote(s said, who, value int) bool {
	updates := s.updates(who)
	if h.kind == isolation.Counter && updates != nil {
		updates = []int{total(updates)}
	}
	return s.who[who].Status != isolation.Fail && slices.Contains(updates, s.values[value])
}

// supply counts the steps of any transaction that wrote the value to the key.
func (h told) supply(s said, value int) (n int) {
	s.who = h.txns
	for who := range s.who {
		n += count(s.updates(who), s.values[value])
	}
	return n
}

// left reports whether the counter started at n, or another transaction says it left n.
func (h told) left(s said, n int) bool {
	reader := s.who[0]
	s.who = h.txns
	for who, x := range s.who {
		first := 0
		if x.Call != reader.Call && s.updates(who) != nil && s.reads(who, func(r isolation.Step, added int) bool { first = r.Value - added; return true }) &&
			first+total(s.updates(who)) == n {
			return true
		}
	}
	return n == 0
}

// at returns the transaction with an event on a line, which is also its time.
func (h told) at(line int32) isolation.Txn {
	return h.txns[slices.IndexFunc(h.txns, func(x isolation.Txn) bool { return x.Call == int(line) || x.Return == int(line) })]
}

func (h told) parse(words []string) (s said) {
	for _, word := range words {
		n, _ := strconv.Atoi(strings.TrimPrefix(word, "key "))
		switch {
		case word == "":
		case word[0] == 'k':
			s.key, s.keys = n, append(s.keys, strconv.Itoa(n))
		case word[0] != 'T' && word[0] != 'p':
			s.values = append(s.values, n)
		default:
			row := slices.IndexFunc(h.Ops, func(op anomaly.Op) bool { return op.Label == word })
			s.who, s.rows = append(s.who, h.at(h.Ops[row].Line)), append(s.rows, row)
		}
	}
	return s
}

// refuted lists the levels that must reject a history with this code.
func (h told) refuted(l txn.Level) (levels []txn.Level) {
	code, binding := h.Code, txn.Unbound
	for suffix, b := range map[string]txn.Binding{"-process": txn.Sessions, "-realtime": txn.RealTime} {
		if short, ok := strings.CutSuffix(code, suffix); ok {
			code, binding = short, b
		}
	}
	strength := l.Strength
	switch {
	case code == "G-single" || code == "G-nonadjacent":
		strength = min(strength, txn.Snapshot)
	case h.kind != isolation.Counter && (code == "G0" || strings.HasPrefix(code, "G1")):
		strength = min(strength, txn.ReadCommitted)
	}
	return slices.DeleteFunc(slices.Clone(txn.Levels), func(k txn.Level) bool { return !k.Implies(txn.Level{Strength: strength, Binding: binding}) })
}

func TestSentencesAreTrue(t *testing.T) {
	effort.Slow(t)
	patterns, used := map[string]*regexp.Regexp{}, map[string]bool{}
	for claim := range claims {
		patterns[claim] = regexp.MustCompile("^" + placeholders.Replace(claim) + "$")
	}
	failures, others := 0, slices.DeleteFunc(slices.Clone(txn.Levels), func(l txn.Level) bool { return l.Strength == txn.Parallel || l.Name == "monotonic-atomic-view" })
	for seed := 0; seed < 9**varied/4 && failures < 6; seed++ {
		txns, kind := [...]func(uint64, int) ([]isolation.Txn, isolation.Kind){isolation.Varied, isolation.Random}[seed%3/2](uint64(seed), 6)
		text, l := isolation.EDN(txns), others[max(0, seed%17-3)]
		if seed >= 2**varied {
			l = *txn.LevelNamed([]string{"consistent-view", "strong-session-parallel-snapshot-isolation", "monotonic-atomic-view"}[seed/3%3])
		}
		r := check(t, text, pinyon.Options{Model: modelOf[kind], Level: l.Name})
		h := told{txns: txns, kind: kind, Anomaly: r.Report.Anomaly(r.Report.FirstViolation())}
		if h.Anomaly == nil {
			continue
		}
		sentences := append(slices.Clone(h.Context), h.Conclusion)
		fail := func(what string) {
			failures++
			t.Errorf("seed %d, %s: %s\n%s\n%s\n%s", seed, l.Name, what, h.Title, strings.Join(sentences, "\n"), text)
		}
		for _, sentence := range sentences {
			known := false
			for claim, pattern := range patterns {
				if m := pattern.FindStringSubmatch(strings.TrimSuffix(sentence, ".")); m != nil {
					if known, used[claim] = true, true; !claims[claim](h, h.parse(m[1:])) {
						fail("untrue: " + sentence)
					}
				}
			}
			searched := h.Code == "" && l.Strength == txn.Serializable && strings.Contains(sentence, `"`) // no cycle, so it is told as single operations are
			if !known && h.Name != anomaly.Impossible && !searched {
				fail("unchecked: " + sentence)
			}
		}
		if slices.ContainsFunc(h.Links, func(l anomaly.Link) bool { return l.Dependency != "" && !h.joinsSteps(l) }) {
			fail("a link does not join its steps")
		}
		if h.Code == "" {
			continue
		}
		if i := slices.IndexFunc(h.refuted(l), func(k txn.Level) bool { return isolation.Allows(txns, k.Name) }); i >= 0 {
			fail(h.refuted(l)[i].Name + " holds")
		}
		ordered := regexp.MustCompile(`finished|session|real time`).MatchString(strings.Join(sentences, " "))
		if ordered != (strings.HasSuffix(h.Code, "-realtime") || strings.HasSuffix(h.Code, "-process")) {
			fail("the code and the reasons differ in the order that they need")
		}
	}
	if len(used) < len(claims)-4 {
		t.Errorf("only %d of %d kinds of sentences were seen", len(used), len(claims))
	}
}

// Only real time rules out the second writer of 1, so the read skew needs it.
func TestSourceByRealTime(t *testing.T) {
	r := check(t, `{:process 0, :type :invoke, :f :txn, :value [[:w 0 1] [:w 1 1]]}
{:process 1, :type :invoke, :f :txn, :value [[:r 0 nil] [:r 1 nil]]}
{:process 0, :type :ok, :f :txn, :value [[:w 0 1] [:w 1 1]]}
{:process 1, :type :ok, :f :txn, :value [[:r 0 1] [:r 1 nil]]}
{:process 2, :type :invoke, :f :txn, :value [[:w 0 1]]}
{:process 2, :type :ok, :f :txn, :value [[:w 0 1]]}
`, pinyon.Options{Model: "rw-register", Level: "strong-snapshot-isolation"})
	if a := r.Report.Anomaly(r.Report.FirstViolation()); a == nil || a.Code != "G-single-realtime" {
		t.Errorf("want G-single-realtime:\n%v", r)
	}
}
