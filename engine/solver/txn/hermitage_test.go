package txn_test

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"pinyon"
	"pinyon/consistency"
	"pinyon/engine/solver/txn"
	"pinyon/engine/spec"
	"pinyon/engine/verify"
)

// hermitageColumns are the columns of hermitage. Its transactions all overlap, each in a
// session of its own, so the binding of a level makes no difference.
var hermitageColumns = []txn.Strength{txn.ReadUncommitted, txn.ReadCommitted, txn.MonotonicView, txn.ReadAtomic, txn.Causal,
	txn.Parallel, txn.Prefix, txn.Snapshot, txn.Repeatable, txn.Serializable}

// hermitage has the outcomes that the tests of Kleppmann's Hermitage (github.com/ept/hermitage)
// look for, on its table {1: 10, 2: 20}. A + allows one. The verdicts follow from docs/reference/levels.md
// as the comments say. code is that of the anomaly at serializable.
var hermitage = []struct{ name, verdicts, code, txns string }{
	// Only lists show the order of writes by themselves.
	{"G0", "----------", "G0", `0 ok [[:append 1 11] [:append 2 21]]; 1 ok [[:append 1 12] [:append 2 22]]; 2 ok [[:r 1 [11 12]] [:r 2 [22 21]]]`},
	// Each row may be an old version, until reading from one writer rules out the other's.
	{"G0 on rows", "+++-------", "", `0 ok [[:w 1 11] [:w 2 21]]; 1 ok [[:w 1 12] [:w 2 22]]; 2 ok [[:scan {} [[1 12] [2 21]]]]`},
	// No commit order has these versions before their readers.
	{"G1a", "+---------", "G1a", `0 fail [[:w 1 101]]; 1 ok [[:scan {} [[1 101] [2 20]]] [:scan {} [[1 10] [2 20]]]]`},
	{"G1a of a delete", "+---------", "G1a", `0 fail [[:delete 1 nil]]; 1 ok [[:scan {} [[2 20]]]]`},
	{"G1b", "+---------", "G1b", `0 ok [[:w 1 101] [:w 1 11]]; 1 ok [[:scan {} [[1 101] [2 20]]] [:scan {} [[1 11] [2 20]]]]`},
	{"G1c", "+---------", "G1c", `0 ok [[:w 1 11] [:r 2 22]]; 1 ok [[:w 2 22] [:r 1 11]]`},
	// The second read puts writer 1 before writer 0, and the third after it.
	{"OTV", "++--------", "", `0 ok [[:w 1 11] [:w 2 19]]; 1 ok [[:w 1 12] [:w 2 18]]; 2 ok [[:r 1 12] [:r 2 19] [:r 2 18]]`},
	// The reads of one scan have no order, so nothing vanishes.
	{"OTV within a scan", "+++-------", "", `0 ok [[:w 1 11] [:w 2 19]]; 1 ok [[:w 1 12] [:w 2 18]]; 2 ok [[:scan {} [[1 12] [2 19]]] [:scan {} [[1 12] [2 18]]]]`},
	// The reads only go forward, but a key has two values.
	{"OTV prevented", "+++-------", "G-single", `0 ok [[:w 1 11] [:w 2 19]]; 1 ok [[:w 1 12] [:w 2 18]]; 2 ok [[:r 1 11] [:r 2 19] [:r 2 18] [:r 1 12]]`},
	// A miss is older than a later source. Repeatable read lets a miss be old.
	{"PMP", "+++-----+-", "PMP", `0 ok [[:scan {:where "value == 30"} []] [:scan {:where "value % 3 == 0"} [[3 30]]]]; 1 ok [[:insert 3 30]]`},
	// The first scan missed key 1 before the update, and key 2 after it.
	{"PMP with a write predicate", "+++-----+-", "",
		`0 ok [[:scan {} [[1 10] [2 20]]] [:w 1 20] [:w 2 30]]; 1 ok [[:scan {:where "value == 20"} []] [:scan {:where "value == 20"} [[1 20]]]]`},
	// The later writer of a key did not see the earlier one.
	{"P4", "+++++-+---", "G-single", `0 ok [[:r 1 10] [:w 1 11]]; 1 ok [[:r 1 10] [:w 1 11]]`},
	// The first read is older than the source of the second.
	{"G-single", "+++-------", "G-single", `0 ok [[:r 1 10] [:r 2 18]]; 1 ok [[:r 1 10] [:r 2 20] [:w 1 12] [:w 2 18]]`},
	// Both scans return key 1, so repeatable read binds them.
	{"G-single with predicates", "+++-------", "G-single",
		`0 ok [[:scan {:where "value % 5 == 0"} [[1 10] [2 20]]] [:scan {:where "value % 3 == 0"} [[1 12]]]]; 1 ok [[:scan {:where "value == 10"} [[1 10]]] [:w 1 12]]`},
	// Only the update explains the miss of key 2, and the last read is older.
	{"G-single with a write predicate", "++--------", "",
		`0 ok [[:r 1 10] [:scan {:where "value == 20"} []] [:r 2 20]]; 1 ok [[:scan {} [[1 10] [2 20]]] [:w 1 12] [:w 2 18]]`},
	// Only a miss is old.
	{"G-single through a phantom", "+++-----+-", "G-single", `0 ok [[:scan {:where "value % 3 == 0"} []] [:r 1 11]]; 1 ok [[:insert 3 30] [:w 1 11]]`},
	// Each has a snapshot and keys of its own. Whichever is last has read an old row, or missed a new one.
	{"G2-item", "++++++++--", "G2-item", `0 ok [[:scan {:from 1 :to 3} [[1 10] [2 20]]] [:w 1 11]]; 1 ok [[:scan {:from 1 :to 3} [[1 10] [2 20]]] [:w 2 21]]`},
	{"G2", "+++++++++-", "G2", `0 ok [[:scan {:where "value % 3 == 0"} []] [:insert 3 30]]; 1 ok [[:scan {:where "value % 3 == 0"} []] [:insert 4 42]]`},
	{"G2 with a read-only transaction", "++++++++--", "G2-item",
		`0 ok [[:scan {} [[1 10] [2 20]]] [:w 1 0]]; 1 ok [[:r 2 20] [:w 2 25]]; 2 ok [[:scan {} [[1 10] [2 25]]]]`},
}

var scanRows = regexp.MustCompile(`(\[:scan \{[^}]*\}) \[(\[[^]]*\] ?)*\]`)

func TestHermitage(t *testing.T) {
	for _, c := range hermitage {
		calls, answers, _ := strings.Cut(concurrent(c.txns), "{:type :ok")
		text := scanRows.ReplaceAllString(calls, "$1 nil") + "{:type :ok" + answers
		o := pinyon.Options{Model: "rw-register", Level: "serializable", Init: initialOf(t, `{"1":10,"2":20}`)}
		if strings.Contains(text, ":append") {
			o.Model, o.Init = "list-append", initialOf(t, "")
		}
		r := check(t, text, o)
		if a := r.Report.Anomaly(r.Report.FirstViolation()); a == nil || a.Code == "" || c.code != "" && a.Code != c.code {
			t.Errorf("%s: want the code %q, got %v", c.name, c.code, r)
		}
		for _, l := range txn.Levels {
			want := map[byte]spec.Kind{'+': spec.Consistent, '-': spec.Violation}[c.verdicts[slices.Index(hermitageColumns, l.Strength)]]
			v := decide(t, r.Report.Subject, l.Name, consistency.Options{})
			if v.Kind != want {
				t.Errorf("%s at %s: %v, want %v", c.name, l.Name, v.Kind, want)
			} else if proof := verified(t, r.Report.Subject, l.Name, v, nil); proof.Answer != verify.Accepted {
				t.Errorf("%s at %s: the proof is %v: %s", c.name, l.Name, proof.Answer, proof.Reason)
			}
		}
	}
}
