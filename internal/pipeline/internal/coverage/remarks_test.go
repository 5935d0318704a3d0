package coverage_test

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"pinyon"
	"pinyon/engine/history"
	"pinyon/internal/remark"
)

// codesOf returns the codes of the warnings, and of this package's notices.
func codesOf(r *pinyon.Result) string {
	var codes []string
	for _, w := range r.Report.Verdict.Warnings() {
		codes = append(codes, strings.TrimSpace(w.Code+" "+w.About))
	}
	for _, n := range r.Report.Verdict.Notices() {
		if remark.MostlyErrors.Is(n) || remark.NoOverlap.Is(n) {
			codes = append(codes, n.Code)
		}
	}
	return strings.Join(codes, ", ")
}

func TestRemarksOnAPassThatTestedLittle(t *testing.T) {
	const (
		put     = `ok "f":"put","key":"k","in":1`
		get     = `ok "f":"get","key":"k","out":1`
		miss    = `ok "f":"get","key":"k","out":null`
		cas     = `ok "f":"cas","key":"k","in":[1,2],"out":true`
		refused = `fail "f":"cas","key":"k","in":[7,8]`
		timeout = `info "f":"get","key":"k","error":"too slow"`
	)
	levelFile := filepath.Join(t.TempDir(), "level.yaml")
	const level = "level: mine\nversion: 1\noperations:\n  - {when: a.f == \"get\", level: 'max-staleness:1s'}\n"
	if err := os.WriteFile(levelFile, []byte(level), 0o600); err != nil {
		t.Fatal(err)
	}
	andThen := func(n int, op string, first ...string) []string {
		return append(first, slices.Repeat([]string{op}, n)...)
	}
	for _, c := range []struct {
		options pinyon.Options
		ops     []string
		want    string
	}{
		{pinyon.Options{MaxStaleness: "15ns"}, []string{put, get}, "bound-too-long"},
		{pinyon.Options{MaxStaleness: "14ns"}, []string{put, get}, ""},
		{pinyon.Options{MaxStaleness: "1"}, []string{put, get}, "bound-too-long"},
		{pinyon.Options{MaxStaleness: "1"}, []string{put, get, cas}, ""},
		{pinyon.Options{Level: "bounded-staleness:t=1s"}, []string{put, get}, "bound-too-long"},
		{pinyon.Options{Level: "bounded-staleness:k=2,t=1s"}, []string{put, get}, "bound-too-long"},
		{pinyon.Options{Level: "prefix-staleness:t=1s"}, []string{put, get}, "bound-too-long"},
		{pinyon.Options{Level: levelFile}, []string{put, get}, "bound-too-long"},
		{pinyon.Options{Level: levelFile}, []string{put, cas, timeout}, "bound-without-reads"},
		{pinyon.Options{MaxStaleness: "1ns"}, []string{put, cas, timeout}, "bound-without-reads"},
		{pinyon.Options{MaxStaleness: "1ns"}, []string{put, `ok "f":"cas","key":"k","in":[7,8],"out":false`, timeout}, "bound-without-reads"},
		{pinyon.Options{ClockError: new(time.Second)}, []string{put, get}, "clock-error-too-long"},
		{pinyon.Options{ClockError: new(time.Nanosecond)}, []string{put, get}, ""},
		{pinyon.Options{ClockError: new(time.Second), Level: "sequential"}, []string{put, get}, "sessions-untested"},
		{ops: []string{`ok "f":"put","key":"k","in":null`, miss}, want: "nothing-changed"},
		{ops: []string{miss, miss}, want: "nothing-changed"},
		{ops: []string{`ok "f":"delete","key":"k"`, miss}, want: "nothing-changed"},
		{ops: []string{`info "f":"put","key":"k","in":1`, miss}, want: "nothing-changed writes"},
		{ops: []string{`info "f":"put","key":"k","in":1`, get}},
		{ops: andThen(5, timeout, put, get, get, get, get), want: "mostly-errors"},
		{ops: andThen(5, timeout, put, get, get, get, get, get)},
		{ops: andThen(5, refused, put, get), want: "mostly-errors"},
		{ops: andThen(5, refused, put, get, cas)},
		{ops: andThen(300, get, put), want: "no-overlap"},
		{pinyon.Options{Level: "session"}, andThen(300, get, put), "sessions-untested"},
	} {
		c.options.Model = "kv"
		c.options.Require = []string{"complete"}
		r := checkInTurn(t, c.options, c.ops...)
		isRefused := c.want != "" && remark.KindOf(strings.Fields(c.want)[0]).IsWarning()
		if codesOf(r) != c.want || (r.Kind == pinyon.Vacuous) != isRefused {
			t.Errorf("%.200s: got %q, want %q\n%v", fmt.Sprint(c.ops), codesOf(r), c.want, r)
		}
	}
}

type shopCall struct {
	Op string
	ID int // differs in all calls, so that no two have the same input
}

// shop sells a stock of 10. It does not compare the results of the operation unchecked.
func shop(unchecked string) pinyon.Model[map[string]int, shopCall, int] {
	return pinyon.StepOnDemand(func(keys pinyon.Keys[int], c shopCall, out *int) bool {
		left := 10 - keys.Get("sold")
		switch {
		case c.Op == "login": // the store chooses the token
			keys.Set("token", *cmp.Or(out, new(0)))
			return true
		case c.Op == "cached" && out != nil && *out == -1: // a miss is always legal
			return true
		case c.Op == "buy" && left > 0:
			keys.Set("sold", keys.Get("sold")+1)
		}
		return out == nil || *out == left || c.Op == unchecked
	})
}

func TestEachOperationWithUncheckedResultsIsNamed(t *testing.T) {
	h := &history.Of[shopCall, int]{}
	add := func(f string, out int) {
		i := len(h.Ops)
		h.Ops = append(h.Ops, history.Op[shopCall, int]{
			Process: i, F: f, In: shopCall{f, i}, Out: out, Invoke: int64(10 * i), Return: int64(10*i + 15), Outcome: history.OK,
		})
	}
	for token := range 250 {
		add("login", token)
		if token < 5 {
			add("buy", 10-token)
			add("stock", 9-token)
		} else if token < 20 {
			add("cached", []int{-1, 5}[token%2])
		}
	}
	for left := 5; left > 0; left-- {
		add("audit", left) // only after the part of the history that is replayed
		add("buy", left)
	}
	for _, unchecked := range []string{"", "buy", "stock", "cached", "audit"} {
		r, err := pinyon.Check(t.Context(), h, shop(unchecked), pinyon.Options{Require: []string{"complete"}})
		if err != nil {
			t.Fatal(err)
		}
		if unchecked == "" && r.Kind != pinyon.Consistent ||
			unchecked != "" && (r.Kind != pinyon.Vacuous || codesOf(r) != "model-accepts-anything "+unchecked) {
			t.Errorf("with %q unchecked: %v", unchecked, r)
		}
	}
}

func TestAModelThatBelievesEachRefusal(t *testing.T) {
	h := &history.Of[string, int]{}
	for i, call := range []struct {
		f   string
		out int
	}{{"sold", 0}, {"buy", 1}, {"buy", 1}, {"buy", 0}, {"buy", 0}, {"sold", 2}} {
		h.Ops = append(h.Ops, history.Op[string, int]{
			F: call.f, In: call.f, Out: call.out, Invoke: int64(10 * i), Return: int64(10*i + 5), Outcome: history.OK,
		})
	}
	for mistake, want := range map[string]string{"none": "", "believes": "model-accepts-anything buy", "breaks its contract": ""} {
		model := pinyon.StepOnDemand(func(keys pinyon.Keys[int], f string, out *int) bool {
			sold := keys.Get("sold")
			if f == "sold" {
				return *out == sold
			}
			succeeds := sold < 2
			if mistake == "believes" {
				succeeds = *out == 1
			}
			if succeeds {
				keys.Set("sold", sold+1)
			}
			return succeeds == (*out == 1) || mistake == "breaks its contract"
		})
		model.ReadOnly = func(f string, out *int) bool { return f == "sold" || out != nil && *out == 0 }
		r, err := pinyon.Check(t.Context(), h, model, pinyon.Options{})
		if err != nil || (r.Kind == pinyon.Consistent) != (want == "") || codesOf(r) != want {
			t.Errorf("%s: %v, %v", mistake, r, err)
		}
	}
}

func TestAKeyOnDemandMustBeReadToo(t *testing.T) {
	model := pinyon.StepOnDemand(func(keys pinyon.Keys[int], key string, out *int) bool {
		if key == "set lamp" {
			keys.Set("lamp", 1)
			return true
		}
		return out == nil || *out == keys.Get(key)
	})
	model.ReadOnly = func(key string, _ *int) bool { return key != "set lamp" }
	for read, want := range map[string]string{"lamp": "", "Lamp": "nothing-changed"} {
		h := &history.Of[string, int]{Ops: []history.Op[string, int]{
			{F: "set", In: "set lamp", Invoke: 0, Return: 5},
			{F: "set", In: "set lamp", Invoke: 6, Return: 7},
			{F: "get", In: read, Out: map[string]int{"lamp": 1}[read], Invoke: 10, Return: 15},
		}}
		r, err := pinyon.Check(t.Context(), h, model, pinyon.Options{})
		if err != nil || (r.Kind == pinyon.Consistent) != (want == "") || codesOf(r) != want {
			t.Errorf("a read of %s: %v, %v", read, r, err)
		}
	}
}
