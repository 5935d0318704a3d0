package pipeline_test

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"pinyon"
	"pinyon/engine/history"
	"pinyon/engine/history/importers"
	"pinyon/engine/verify"
	"pinyon/internal/testkit/effort"
)

// jepsenText writes operations that follow each other, "process f call [= result]", as history.edn.
func jepsenText(ops string) string {
	var b strings.Builder
	for op := range strings.SplitSeq(ops, ";") {
		words := strings.SplitN(strings.TrimSpace(op), " ", 3)
		call, result, answered := strings.Cut(words[2], " = ")
		if !answered {
			result = call
		}
		fmt.Fprintf(&b, "{:type :invoke, :process %s, :f :%s, :value %s}\n", words[0], words[1], call)
		fmt.Fprintf(&b, "{:type :ok, :process %s, :f :%s, :value %s}\n", words[0], words[1], result)
	}
	return b.String()
}

// writeStore makes store/NAME/TIME with a history and other files, given as name and text,
// and returns store, in which latest leads to it.
func writeStore(t *testing.T, name, ops string, files ...string) string {
	t.Helper()
	store, run := filepath.Join(t.TempDir(), "store"), filepath.Join(name, "20250101T120000.000Z")
	err := errors.Join(os.MkdirAll(filepath.Join(store, run), 0o755), os.Symlink(run, filepath.Join(store, "latest")))
	for files = append(files, "history.edn", jepsenText(ops)); len(files) > 0; files = files[2:] {
		err = errors.Join(err, os.WriteFile(filepath.Join(store, run, files[0]), []byte(files[1]), 0o644))
	}
	if err != nil {
		t.Fatal(err)
	}
	return store
}

// staysTheSame requires that the proof of r is accepted, and that both converted files
// have its verdict with the options again.
func staysTheSame(t *testing.T, r *pinyon.Result, path string, o, again pinyon.Options) {
	t.Helper()
	var proof, native, edn bytes.Buffer
	p, err := r.Proof()
	if err != nil {
		t.Fatal(err)
	}
	proofPath := filepath.Join(t.TempDir(), "proof.json")
	h, _, err := pinyon.ReadFile(t.Context(), path, o)
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(verify.WriteFile(&proof, p), os.WriteFile(proofPath, proof.Bytes(), 0o644), history.WriteNative(&native, h), importers.WriteEDN(&edn, h)); err != nil {
		t.Fatal(err)
	}
	if v, _, err := pinyon.VerifyFile(t.Context(), path, proofPath, pinyon.Options{Map: o.Map, Keyed: o.Keyed}); err != nil || v.Answer != verify.Accepted {
		t.Errorf("the proof is not accepted: %v %v", v.Reason, err)
	}
	for _, text := range []*bytes.Buffer{&native, &edn} {
		again.Stdin = bytes.NewReader(text.Bytes())
		if c, _ := pinyon.CheckFile(t.Context(), "-", again); c.Kind != r.Kind || c.Definitions.Model.Name != r.Definitions.Model.Name {
			t.Errorf("converted, it is\n%v\n%s", c, text)
		}
	}
}

const (
	staleCounter = "0 add 3; 1 read nil = 0; 1 read nil = 3"
	staleSet     = "0 add 1; 1 read nil = []; 1 read nil = [1]"
	swappedQueue = "0 enqueue 1; 0 enqueue 2; 1 dequeue nil = 2; 1 dequeue nil = 1"
	staleList    = "0 txn [[:append 1 1]]; 1 txn [[:r 1 nil]] = [[:r 1 []]]"
	staleTxn     = "0 txn [[:w 1 1]]; 0 txn [[:w 1 2]]; 1 txn [[:r 1 nil]] = [[:r 1 1]]"
	foreignFree  = "0 acquire nil; 1 release nil; 1 acquire nil"
	finalRead    = "; 1 read nil, :final? true = 3, :final? true"
)

func TestInferredModels(t *testing.T) {
	effort.Slow(t)
	const ok, bad = pinyon.Consistent, pinyon.Violation
	results := func(text string) []string { return []string{"results.edn", text} }
	log := func(text string) []string {
		return []string{"jepsen.log", "INFO Running test:\n{:args []\n " + text + "}\n"}
	}
	for _, c := range []struct {
		folder, ops string
		files       []string
		model       string
		kind        pinyon.Kind
		says        string
	}{
		{"db", "0 write 1; 0 write 2; 1 read nil = 1", nil, "register", bad, "level linearizable was assumed"},
		{"db", "0 write [1 2]; 1 read nil = [1 2]; 0 write 3", nil, "register", ok, "inferred from the operations;"},
		{"lin-kv", "0 write [7 1]; 0 cas [7 [1 2]]; 1 read [7 nil] = [7 2]", log(":consistency-models [:read-committed]"), "cas-register", ok, "level linearizable, as recorded in the directory's name"},
		{"db", "0 put 1; 1 get nil = 1", nil, "kv", ok, ""},
		{"db", "0 read nil = 0; 0 write 1", log(":model {:value 0}"), "register", ok, "initial value 0"},
		{"db", "0 read nil", nil, "register", pinyon.Vacuous, ""},
		{"db", "0 read nil = {0 5 1 5}; 0 transfer {:from 0 :to 1 :amount 2}; 1 read nil = {0 3 1 8}", nil, "bank", bad, ""},
		{"db", "0 push 1; 0 push 2; 1 pop nil = 2", nil, "stack", ok, "such as queue"},
		{"a queue", "0 push 1; 0 push 2; 1 pop nil = 1", results("{:configs ()}"), "", 0, "priority-queue, queue, unordered-queue ("},
		{"db", swappedQueue, nil, "", 0, "--model: queue, unordered-queue, once-queue, total-queue ("},
		{"db queue", swappedQueue, nil, "", 0, "--model: queue, unordered-queue, once-queue, total-queue ("},
		{"db unordered-queue", swappedQueue, nil, "unordered-queue", ok, "the directory's name"},
		{"db queue", swappedQueue, results("{:lost #{}, :recovered-count 0}"), "total-queue", ok, "results.edn"},
		{"db", "0 enqueue 1; 0 enqueue 2; 1 drain nil = [2 1]", nil, "total-queue", ok, "such as once-queue"},
		{"db set", staleSet, nil, "", 0, "--model: set, set-final, set-full ("},
		{"db set", staleSet, results("{:stable-count 1}"), "set-full", ok, ""},
		{"db set", staleSet, results("{:linear {:final-paths (), :valid? false}}"), "set", bad, "level linearizable, as recorded in results.edn"},
		{"g-set", staleSet, nil, "set-full", ok, ""},
		{"copy", staleSet, log(":workload :g-set"), "set-full", ok, "jepsen.log"},
		{"db", "0 broadcast 1; 1 read nil = [1]", nil, "set-full", ok, ""},
		{"db", "0 add 1; 0 add 2; 1 read nil = [1]", nil, "set-final", bad, ""},
		{"my-kv counter", staleCounter, nil, "", 0, "--model: counter, counter-bounds ("},
		{"db", staleCounter, results("{:reads\n [[3 0 3]]}"), "counter-bounds", bad, ""},
		{"pn-counter", staleCounter + finalRead, nil, "counter-final", ok, ""},
		{"db", staleCounter + finalRead, nil, "counter-final", ok, ""},
		{"db", "0 acquire nil; 0 release nil; 1 acquire nil; 0 acquire nil", nil, "mutex", bad, ""},
		{"db mutex", foreignFree, nil, "", 0, "--model: mutex, owner-mutex, reentrant-mutex ("},
		{"db", "0 acquire nil; 0 acquire nil", nil, "", 0, "reentrant-mutex"},
		{"db", foreignFree, results("{:configs ({:model {:locked? true}})}"), "mutex", ok, ""},
		{"db", "0 generate nil = 2; 0 generate nil = 1", nil, "unique-ids", ok, "monotonic-ids"},
		{"db", "0 write [[:w 1 1]]; 1 read [[:r 1 nil]] = [[:r 1 1]]", nil, "", 0, "--model: rw-register, long-fork ("},
		{"db", "1 read [[:r 1 nil]] = [[:r 1 1]]", nil, "", 0, "rw-register"},
		{"db long-fork", "0 write [[:w 1 1]]; 1 read [[:r 1 nil] [:r 2 nil]]; 2 read [[:r 1 nil] [:r 2 nil]] = [[:r 1 1] [:r 2 nil]]", nil, "long-fork", ok, ""},
		{"db", "0 write 1; 1 read nil = #{1}", nil, "", 0, "a register would not do"},
		{"db", "0 put 1; 0 put 2 = 1; 1 get nil = 2", nil, "", 0, "no built-in model fits"},
		{"echo", `0 echo "a"`, nil, "", 0, "no built-in model has the operation echo"},
		{"db", strings.Repeat("0 txn [[:r 1 nil]]; ", 2001) + staleList, log(":consistency-models [:read-committed]"), "list-append", ok, ""},
		{"db", staleList, nil, "list-append", bad, "was assumed"},
		{"txn-rw-register", staleTxn, log(":consistency-models (:read-uncommitted)"), "rw-register", ok, "level read-uncommitted, as recorded in jepsen.log"},
		{"db", staleTxn, log(":consistency-models\n [:serializable :strict-serializable]"), "rw-register", bad, "level strict-serializable"},
		{"db", staleList, log(`:argv ("--consistency-models"` + "\n" + `"serializable")`), "list-append", ok, "level serializable"},
		{"db", staleList, results("{:expected-consistency-model :prefix}"), "list-append", ok, "level transactional-prefix"},
		{"db append strong-snapshot-isolation", staleList, nil, "list-append", bad, "level strong-snapshot-isolation"},
		{"db", staleList, log(":consistency-models [:update-atomic]"), "", 0, "update-atomic, which is not in pinyon levels; choose one with --level"},
		{"db", staleList, log(":consistency-models [:serializable :strong-snapshot-isolation]"), "", 0, "several levels"},
		{"db", staleList, log(":consistency-models [:strong-session-read-committed]"), "", 0, "in Elle allows fractured reads"},
	} {
		t.Run(c.folder+"/"+c.model, func(t *testing.T) {
			path := writeStore(t, c.folder, c.ops, c.files...)
			r, err := pinyon.CheckFile(t.Context(), path, pinyon.Options{})
			if !strings.Contains(r.String(), c.says) || errors.Is(err, pinyon.ErrOptions) != (c.model == "") {
				t.Fatalf("%.200s: want %q, got\n%v", c.ops, c.says, r)
			}
			if c.model == "" {
				return
			}
			named, _ := pinyon.CheckFile(t.Context(), path, pinyon.Options{Model: c.model})
			if r.Definitions.Model.Name != c.model || r.Kind != c.kind || named.Kind != c.kind {
				t.Fatalf("%.200s: want %v, got\n%v\nand with the model named\n%v", c.ops, c.kind, r, named)
			}
			if len(c.ops) < 1000 {
				staysTheSame(t, r, path, pinyon.Options{}, pinyon.Options{})
			}
		})
	}
}

func TestOptionsOverrideTheStore(t *testing.T) {
	path := writeStore(t, "db", staleList, "jepsen.log", ":consistency-models [:read-committed]")
	if r, _ := pinyon.CheckFile(t.Context(), path, pinyon.Options{Level: "strict-serializable"}); r.Kind != pinyon.Violation {
		t.Error(r)
	}
	path = writeStore(t, "g-counter", staleCounter+finalRead)
	if r, _ := pinyon.CheckFile(t.Context(), path, pinyon.Options{Level: "linearizable"}); r.Kind != pinyon.Violation || r.Definitions.Model.Name != "counter" {
		t.Errorf("an analysis takes no level, so the model must be counter:\n%v", r)
	}
	path = writeStore(t, "db", "0 read [:x nil] = [:x 1]; 0 write [:x 2]")
	byKey, _ := history.Object(history.Member{Key: history.Keyword("x"), Value: history.Int(1)})
	if r, _ := pinyon.CheckFile(t.Context(), path, pinyon.Options{Init: byKey}); r.Kind != pinyon.Consistent {
		t.Errorf("initial values by key call for kv:\n%v", r)
	}
}

// TestFollowWaitsForTheModel: a lone read fits several models, and a violation of the
// register could be undone by an operation that only another model has.
func TestFollowWaitsForTheModel(t *testing.T) {
	call := func(id int, f, in, out string) string {
		return fmt.Sprintf(`{"event":"invoke","id":%d,"process":0,"f":%q%s,"time":%[1]d0}`+"\n"+`{"event":"complete","id":%[1]d,"time":%[1]d5,"outcome":"ok"%[4]s}`+"\n", id, f, in, out)
	}
	from, to := io.Pipe()
	go io.WriteString(to, `{"pinyon":"history","version":1}`+"\n"+call(1, "read", "", `,"out":7`))
	var said []string
	r, err := pinyon.Follow(t.Context(), "-", pinyon.Options{Stdin: from}, func(text string) {
		if said = append(said, text); len(said) == 1 {
			go io.WriteString(to, call(2, "write", `,"in":1`, ""))
		} else if len(said) == 3 {
			to.Close()
		}
	})
	if err != nil || r.Kind != pinyon.Violation || len(said) != 3 || !strings.Contains(said[0], "several fit") ||
		!strings.Contains(said[1], "memory will grow") || !strings.Contains(said[2], "a different model than register") {
		t.Errorf("%q\n%v", said, r)
	}
}

func TestRegistersWithCompletionsOnly(t *testing.T) {
	const written = "{:type :ok :f :write :value [:x 1] :process 0} {:type :info :f :kill :process :nemesis} {:type :info :f :write :value [:x 2] :process 0}"
	for reads, want := range map[string]pinyon.Kind{"2 1": pinyon.Violation, "1 2": pinyon.Consistent} {
		text := written
		for _, v := range strings.Fields(reads) {
			text += "{:type :ok :f :read :value [:x " + v + "] :process 1}"
		}
		path, o := filepath.Join(t.TempDir(), "a.edn"), pinyon.Options{Keyed: "yes", Level: "causal"}
		if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
		r, _ := pinyon.CheckFile(t.Context(), path, o)
		if r.Kind != want {
			t.Fatalf("reads of %s: %v", reads, r)
		}
		staysTheSame(t, r, path, o, pinyon.Options{Level: "causal"})
	}
	for _, text := range []string{
		"0\t:ok\t:write\t1\n0\t:ok\t:write\t2\n1\t:ok\t:read\t2\n1\t:ok\t:read\t1\n",
		"[0 :ok :w 1] [0 :ok :cas [1 2]] [1 :ok :r 2] [1 :ok :r 1]",
		`{:type :ok :f :put :key "x" :value "a" :process 0} {:type :ok :f :put :key "x" :value "b" :process 0} {:type :ok :f :get :key "x" :value "a" :process 0}`,
	} {
		if r, _ := pinyon.CheckFile(t.Context(), "-", pinyon.Options{Stdin: strings.NewReader(text), Level: "causal"}); r.Kind != pinyon.Violation {
			t.Errorf("%s\n%v", text, r)
		}
	}
	// The write may have been called long before the read returned.
	text := "{:type :ok :f :read :value 1 :process 1} {:type :ok :f :write :value 1 :process 0}"
	if r, err := pinyon.CheckFile(t.Context(), "-", pinyon.Options{Stdin: strings.NewReader(text)}); err != nil || r.Kind == pinyon.Violation {
		t.Error(r)
	}
}
