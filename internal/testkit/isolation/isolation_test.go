package isolation

import (
	"flag"
	"slices"
	"strings"
	"testing"

	"pinyon/internal/testkit/effort"
)

// parse reads transactions that run one after another. "0 wx1 ry23" is process 0
// updating x with 1 and reading 2 and 3 from y; "0!" failed and "0?" is pending.
func parse(kind Kind, text string) (txns []Txn) {
	for i, words := range strings.Split(text, ";") {
		f := strings.Fields(words)
		t := Txn{Process: int(f[0][0]), Call: 2 * i, Return: 2*i + 1, Status: map[string]Status{"!": Fail, "?": Pending}[f[0][1:]]}
		for _, w := range f[1:] {
			s := Step{Kind: kind, Read: w[0] == 'r', Key: int(w[1])}
			for _, digit := range w[2:] {
				s.Value, s.Elems = int(digit-'0'), append(s.Elems, int(digit-'0'))
			}
			t.Steps = append(t.Steps, s)
		}
		txns = append(txns, t)
	}
	return txns
}

// verdicts has a + for each level that allows the history.
func verdicts(txns []Txn, initial State) (s string) {
	for _, name := range Levels() {
		s += map[bool]string{true: "+", false: "-"}[initial.Allows(txns, name)]
	}
	return s
}

func TestTextbook(t *testing.T) {
	all := []Kind{Register, List, Set}
	for _, c := range []struct {
		want, name, text string
		kinds            []Kind
	}{
		{"+++++++++++++++++++", "late pending write", "0? wx1; 1 rx; 1 rx1", all},
		{"+++++++++++++++++++", "nil written", "0 wx1; 0 wx0; 0 rx", all[:1]},
		{"++++++++++-++-+++++", "stale read", "0 wx1; 1 rx", all},
		{"++++++++++----++++-", "write skew", "0 ry wx1; 1 rx wy1", all},
		{"++++++++------+----", "lost update", "0 rx wx1; 1 rx wx2", all},
		{"++++++--------++++-", "long fork", "0 wx1; 1 wy1; 2 rx1 ry; 3 rx ry1", all},
		{"+++++---------+----", "causality", "0 wx1; 1 rx1 wy1; 2 ry1 rx", all},
		{"++++--+-+--+--+++-+", "session", "0 wx1; 0 rx", all},
		{"+++-----------+----", "fractured read", "0 wx1 wy1; 1 rx ry1", all},
		{"++-----------------", "non-monotonic read", "0 wx1 wy1; 1 ry1 rx", all},
		{"+------------------", "aborted read", "0! wx1; 1 rx1", all},
		{"+------------------", "intermediate read", "0 wx1 wx2; 1 rx1", all},
		{"+------------------", "circular reads", "0 wx1 ry1; 1 wy1 rx1", all},
		{"+------------------", "read of an attempt that was retried", "0! wx1; 1 rx1; 2 wx2; 0 wx1; 1 rx21; 1 rx12", all[1:2]},
		{"+------------------", "read of both attempts", "0! wx1; 0 wx1; 1 rx11", all[1:2]},
		{"-------------------", "write cycle beside an attempt", "0! wx1; 0 wx1 wy1; 1 wx2 wy2; 2 rx21 ry12", all[1:2]},
		{"++++++++------+----", "lost addition", "0 rx wx1; 1 rx wx1; 2 rx2", []Kind{Counter}},
		{"-------------------", "own write missed", "0 wx1 rx", all},
		{"-------------------", "own later write", "0 rx1 wx1", all},
		{"-------------------", "write cycle", "0 wx1 wy1; 1 wx2 wy2; 2 rx12 ry21", all[1:2]},
		{"-------------------", "both appended first", "0 wx1 rx1; 1 wx2 rx2", all[1:2]},
	} {
		for _, kind := range c.kinds {
			if got := verdicts(parse(kind, c.text), State{}); got != c.want {
				t.Errorf("%s, kind %d: got %s, want %s", c.name, kind, got, c.want)
			}
		}
	}
}

// implies reports whether weak allows all that l does.
func (l level) implies(weak level) bool {
	switch {
	case weak.session && !l.session || weak.realTime && !l.realTime, weak.visibility == parallel && l.visibility == prefix:
		return false
	case weak.visibility == repeatable:
		return l.visibility == repeatable || l.visibility == serializable
	}
	return l.visibility >= weak.visibility
}

var histories = flag.Int("reference.n", 8000, "random histories of each generator")

// A stronger level allows strictly less, and every level gives both verdicts.
func TestRandomSeparatesLevels(t *testing.T) {
	effort.Slow(t)
	separates(t, false, func(seed uint64) ([]Txn, State) {
		txns, _ := [...]func(uint64, int) ([]Txn, Kind){Forked, Random, Random, Random}[seed%4](seed, 4)
		return txns, State{}
	})
	separates(t, true, func(seed uint64) ([]Txn, State) { return WithScans(seed, 4) })
}

func separates(t *testing.T, scans bool, generate func(seed uint64) ([]Txn, State)) {
	n, seen := *histories, map[string]int{}
	for seed := range uint64(n) {
		seen[verdicts(generate(seed))]++
	}
	count := func(match func(string) bool) (sum int) {
		for v, times := range seen {
			if match(v) {
				sum += times
			}
		}
		return sum
	}
	for i, weak := range levels {
		allowed, closest := count(func(v string) bool { return v[i] == '+' }), n
		for j, strong := range levels {
			if !strong.implies(weak) {
				continue
			}
			if count(func(v string) bool { return v[i] == '-' && v[j] == '+' }) > 0 {
				t.Errorf("%s allows a history that %s does not", strong.name, weak.name)
			}
			differ := count(func(v string) bool { return v[i] != v[j] })
			if same := weak.implies(strong) || !scans && weak.visibility == repeatable && !strong.session; !same {
				closest = min(closest, differ)
			} else if differ > 0 {
				t.Errorf("%s differs from %s", strong.name, weak.name)
			}
		}
		t.Logf("%s allows %d, at least %d more than any stronger level", weak.name, allowed, closest)
		if allowed < n*15/100 || allowed > n*85/100 || closest < 10 {
			t.Errorf("the generator tests %s poorly (scans: %v)", weak.name, scans)
		}
	}
}

// From read atomic up, a scan without a condition is a read of each key that it covers.
func TestScansAreReads(t *testing.T) {
	for seed := range uint64(*histories / 8) {
		txns, initial := WithScans(seed, 4)
		reads, plain := slices.Clone(txns), true
		for i, x := range txns {
			reads[i].Steps = nil
			for _, s := range x.Steps {
				if s.Scan == nil || x.Status != OK {
					reads[i].Steps = append(reads[i].Steps, s)
					continue
				}
				covered, ok := s.Scan.appendReads(nil)
				for _, r := range covered {
					reads[i].Steps = append(reads[i].Steps, Step{Read: true, Key: r.Key, Value: r.Value})
				}
				plain = plain && ok && s.Scan.Where == nil
			}
		}
		for _, l := range levels {
			if plain && l.visibility >= atomic && initial.Allows(txns, l.name) != initial.Allows(reads, l.name) {
				t.Fatalf("seed %d, %s:\n%s", seed, l.name, EDN(txns))
			}
		}
	}
}
