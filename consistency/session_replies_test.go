package consistency_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"pinyon/consistency"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/testkit/effort"
	"pinyon/models"
)

// sequence binds a history of kv in which one operation follows another. Each is
// "PROCESS put|get KEY VALUE", and all keys start at 0.
func sequence(t *testing.T, ops []string) *spec.Subject {
	var text strings.Builder
	text.WriteString(`{"pinyon":"history","version":1,"initial":0}` + "\n")
	for i, op := range ops {
		words := strings.Fields(op)
		field := map[string]string{"put": "in", "get": "out"}[words[1]]
		fmt.Fprintf(&text, `{"process":%s,"f":%q,"key":%q,%q:%s,"invoke":%d,"return":%d,"outcome":"ok"}`+"\n",
			words[0], words[1], words[2], field, words[3], 2*i, 2*i+1)
	}
	h, err := history.ParseNative(t.Context(), "h", text.String())
	if err != nil {
		t.Fatal(err)
	}
	s, err := lookUpModel(t, "kv").Bind(h, models.Options{})
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// replyNotice checks s, and returns the verdict with its notice of a missed post, or "".
func replyNotice(t *testing.T, s *spec.Subject, levelName string) (spec.Kind, string) {
	level, err := consistency.LookupLevel(levelName)
	if err != nil {
		t.Fatal(err)
	}
	v, err := consistency.CheckSubject(t.Context(), s, level, consistency.Options{MaxMemory: 1 << 32})
	if err != nil {
		t.Fatal(err)
	}
	i := slices.IndexFunc(v.Notices().Texts(), func(notice string) bool { return strings.Contains(notice, "causal-convergence") })
	if i < 0 {
		return v.Kind, ""
	}
	return v.Kind, v.Notices().Texts()[i]
}

func TestNoticeOfMissedPost(t *testing.T) {
	const oneWriter = "0 put x 1, 0 put y 1, 1 get y 1, 1 get x 0"
	const twoWriters = "0 put x 1, 1 get x 1, 1 put y 1, 2 get y 1, 2 get x 0"
	var busy []string // many sessions, which share the slots of the causal past
	for i := 1; i <= 3000; i++ {
		busy = append(busy, fmt.Sprintf("%d put z %d", 10+i/10, i), fmt.Sprintf("%d get z %d", 1000+i/10, i-1))
	}
	for _, c := range []struct{ name, ops, level, want string }{
		{"one writer", oneWriter, "session",
			"Process 1 read the reply in op 2 (h:4), and then missed the post in op 3 (h:5)"},
		{"two writers", twoWriters, "session",
			"The post is the write in op 0 (h:2), and the reply is the write in op 2 (h:4), which depends on it. Process 2"},
		{"monotonic writes", oneWriter, "monotonic-writes", "op 3"},
		{"joined guarantees", oneWriter, "monotonic-reads+monotonic-writes", "op 3"},
		{"writes follow reads", twoWriters, "writes-follow-reads", "op 4"},
		{"a chain", "0 put x 1, 1 get x 1, 1 put y 1, 2 get y 1, 2 put z 1, 3 get z 1, 3 get x 0", "session", "op 6"},
		{"an edited post", "0 put x 1, 0 put x 2, 0 put y 1, 1 get y 1, 1 get x 1", "session", "The post is the write in op 1"},
		{"older by a later read", "2 put x 1, 0 put x 2, 0 put y 1, 1 get y 1, 1 get x 1, 1 get x 2", "session", "post in op 4"},
		{"every source is a reply", "0 put x 1, 0 put y 1, 0 put y 1, 1 get y 1, 1 get x 0", "session", "op 4"},
		{"a long history", strings.Join(busy, ", ") + ", " + twoWriters, "session", "op 6004"},

		{"read your writes", oneWriter, "read-your-writes", ""},
		{"the post is read first", "0 put x 1, 0 put y 1, 1 get x 0, 1 get y 1", "session", ""},
		{"different readers", "0 put x 1, 0 put y 1, 1 get y 1, 2 get x 0", "session", ""},
		{"unrelated writes", "0 put x 1, 1 put y 1, 2 get y 1, 2 get x 0", "session", ""},
		{"another source", "0 put x 1, 0 put y 1, 2 put y 1, 1 get y 1, 1 get x 0", "session", ""},
		{"a concurrent write may be newer", "2 put x 1, 0 put x 2, 0 put y 1, 1 get y 1, 1 get x 1", "session", ""},
		{"its own write is missed", "0 put y 1, 0 put x 1, 0 get x 0", "monotonic-reads", ""},
		{"reads go back", "0 put y 1, 0 put x 1, 1 get x 1, 1 get x 0", "monotonic-writes", ""},
		{"a long history without one", strings.Join(busy, ", ") + ", 0 put x 1", "session", ""},
	} {
		kind, notice := replyNotice(t, sequence(t, strings.Split(c.ops, ", ")), c.level)
		if kind != spec.Consistent || (notice == "") != (c.want == "") || !strings.Contains(notice, c.want) {
			t.Errorf("%s: %v with the notice %q, want a pass with %q", c.name, kind, notice, c.want)
		}
	}
}

// The notice appears only if causal-convergence rejects the history. At session, which forbids the
// other ways to break that level, it appears whenever causal-convergence does.
func TestNoticeOfMissedPostIsTrue(t *testing.T) {
	effort.Slow(t)
	notices := 0
	for seed := range uint64(1500) {
		rng := rand.New(rand.NewPCG(seed, 1))
		written := map[string][]int{"x": {0}, "y": {0}}
		var ops []string
		for i := 1; i <= 9; i++ {
			key := []string{"x", "y"}[rng.IntN(2)]
			if rng.IntN(9) < i {
				ops = append(ops, fmt.Sprint(1+rng.IntN(2), " get ", key, " ", written[key][rng.IntN(len(written[key]))]))
				continue
			}
			value := i
			if seed%3 == 0 {
				value = rng.IntN(3)
			}
			written[key] = append(written[key], value)
			ops = append(ops, fmt.Sprint(rng.IntN(2), " put ", key, " ", value))
		}
		s := sequence(t, ops)
		convergence, _ := replyNotice(t, s, "causal-convergence")
		for _, level := range []string{"session", "monotonic-reads", "monotonic-writes", "writes-follow-reads"} {
			kind, notice := replyNotice(t, s, level)
			if notice != "" && (kind != spec.Consistent || convergence != spec.Violation) {
				t.Fatalf("%q at %s: %v, and %v at causal-convergence, but: %s", ops, level, kind, convergence, notice)
			}
			if level != "session" || kind != spec.Consistent || convergence != spec.Violation {
				continue
			}
			notices++
			if notice == "" {
				t.Errorf("%q: no notice", ops)
			}
		}
	}
	if notices < 20 {
		t.Errorf("only %d histories tell session from causal-convergence", notices)
	}
}
