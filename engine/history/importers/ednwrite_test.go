package importers

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"pinyon/engine/history"
	"pinyon/internal/testkit/compare"
	"pinyon/internal/testkit/effort"
)

func writeEDN(t testing.TB, h *history.Raw) string {
	t.Helper()
	var b bytes.Buffer
	if err := WriteEDN(&b, h); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

func native(t testing.TB, h *history.Raw) string {
	t.Helper()
	var b bytes.Buffer
	if err := history.WriteNative(&b, h); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

func reload(t testing.TB, text string) *history.Raw {
	t.Helper()
	h, _, err := load(text, Options{})
	if err != nil {
		t.Fatalf("%v\n%s", err, text)
	}
	return h
}

func TestWriteEDNWritesJepsensLines(t *testing.T) {
	h := reload(t, lines(
		`{"pinyon":"history","version":1,"model":"cas-register","initial":0}`,
		`{"process":0,"f":"cas","key":"x","in":[1,2],"invoke":10,"return":20,"outcome":"ok","out":true,"node":"n1","hints":{"revision":7,"link":[3,4]}}`,
		`{"process":1,"f":"read","key":"x","invoke":15,"return":25,"outcome":"ok","out":null}`,
		`{"process":"c2","f":"write","key":7,"in":1.50,"invoke":16,"outcome":"info","error":"timeout"}`,
		`{"process":3,"f":"cas","key":"x","in":[5,6],"invoke":-1,"return":17,"outcome":"fail","error":":precondition"}`,
		`{"note":"partition","from":12,"to":30,"detail":{"$set":["n1"]}}`))
	want := lines(
		`; pinyon-history times {"pinyon":"history","version":1,"model":"cas-register","initial":0}`,
		`{:index 0, :time -1, :type :invoke, :process 3, :f :cas, :value ["x" [5 6]]}`,
		`{:index 1, :time 10, :type :invoke, :process 0, :f :cas, :value ["x" [1 2]]}`,
		`{:index 2, :time 12, :type :info, :process :nemesis, :f :partition, :value #{"n1"}, :pinyon/to 30}`,
		`{:index 3, :time 15, :type :invoke, :process 1, :f :read, :value ["x" nil]}`,
		`{:index 4, :time 16, :type :invoke, :process 2, :pinyon/process "c2", :f :write, :value [7 1.5]}`,
		`{:index 5, :time 17, :type :fail, :process 3, :f :cas, :value ["x" [5 6]], :error :precondition}`,
		`{:index 6, :time 20, :type :ok, :process 0, :f :cas, :value ["x" [1 2]], :revision 7, :link [3 4], :pinyon/node "n1"}`,
		`{:index 7, :time 25, :type :ok, :process 1, :f :read, :value ["x" nil]}`,
		`{:index 8, :time 25, :type :info, :process 2, :pinyon/process "c2", :f :write, :value [7 1.5], :error "timeout"}`)
	want = strings.Replace(want, `:value ["x" [5 6]]}`, `:value ["x" [5 6]], :pinyon/id 3}`, 1)
	want = strings.Replace(want, `:value ["x" [1 2]]}`, `:value ["x" [1 2]], :pinyon/id 0}`, 1)
	want = strings.Replace(want, `:f :read, :value ["x" nil]}`, `:f :read, :value ["x" nil], :pinyon/id 1}`, 1)
	want = strings.Replace(want, `:value [7 1.5]}`, `:value [7 1.5], :pinyon/id 2}`, 1)
	if d := compare.Text(want, writeEDN(t, h)); d != "" {
		t.Errorf("-want +got:\n%s", d)
	}
}

// facts is what both formats can say of a history, an operation a line.
func facts(h *history.Raw) string {
	var notes strings.Builder
	times := history.NativeTimes(h)
	ops := make([]string, h.Len())
	for i := range h.Len() {
		op := h.Op(i)
		op.Hints = slices.DeleteFunc(slices.Clone(op.Hints), func(n history.Hint) bool { return n.Name == "invoke_time" || n.Name == "return_time" })
		process := history.ParseLabel(h.ProcessName(i))
		if s, _ := process.Str(); process.Kind() != history.KindInt {
			process = history.String(strings.TrimPrefix(s, ":"))
		}
		if op.Outcome == history.Info {
			op.Return = 0
		}
		if op.F == "cas" && op.Outcome == history.Fail && op.Error == "" && !h.Origins[i].Refused {
			op.Error = "no refusal was recorded"
		}
		ops[i] = fmt.Sprint(process.Text(), op.F, op.Key, op.In.Text(), "->", op.Out.Text(), op.Outcome, op.Node, op.Error, op.Hints)
		if times {
			ops[i] += fmt.Sprint(op.Invoke, op.Return)
		}
	}
	for _, n := range h.Notes {
		fmt.Fprintln(&notes, "note", n.Name, n.Detail.Text())
	}
	slices.Sort(ops)
	return notes.String() + strings.Join(ops, "\n")
}

// precedence lists who returned before whom was called, by facts' operations.
func precedence(h *history.Raw) []int {
	v := history.NewView(h)
	counts := make([]int, 0, v.N)
	returns := slices.Clone(v.Ret)
	slices.Sort(returns)
	for i := range v.N {
		before, _ := slices.BinarySearch(returns, v.Call[i])
		counts = append(counts, before)
	}
	slices.Sort(counts)
	return counts
}

func TestEDNToNativeToEDNLosesNothing(t *testing.T) {
	effort.Slow(t)
	dir, _ := corpus(t)
	checked, positions := 0, 0
	err := filepath.WalkDir(dir, func(path string, d os.DirEntry, err error) error {
		if err != nil || d.IsDir() || !strings.HasSuffix(path, ".edn") && !strings.HasSuffix(path, ".edn.gz") {
			return err
		}
		h, _, err := Load(path, Options{})
		if err == nil {
			err = history.Validate(h)
		}
		if err != nil {
			return nil // the manifest says which are malformed
		}
		checked++
		if !history.NativeTimes(h) {
			positions++
		}
		direct := reload(t, writeEDN(t, h))
		if d := compare.Text(facts(h), facts(direct)); d != "" {
			t.Errorf("%s: written as EDN: -want +got:\n%s", path, d)
		}
		if h.Len() == 0 {
			h.Order = history.ByTime // no line to keep in order
		}
		text := native(t, h)
		back := reload(t, writeEDN(t, reload(t, text)))
		if history.NativeTimes(h) {
			if d := compare.Text(facts(h), facts(back)); d != "" {
				t.Errorf("%s: through the native format: -want +got:\n%s", path, d)
			}
		}
		if d := compare.Text(text, native(t, back)); d != "" {
			t.Errorf("%s: the native formats differ: -want +got:\n%s", path, d)
		}
		if !slices.Equal(precedence(h), precedence(back)) || !slices.Equal(precedence(h), precedence(direct)) {
			t.Errorf("%s: the order differs", path)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	if checked < 100 {
		t.Errorf("only %d files", checked)
	}
	t.Logf("%d files, in %d of them the lines contradict the times", checked, positions)
}
