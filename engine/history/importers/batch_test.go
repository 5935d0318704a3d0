package importers

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"pinyon/engine/history"
	"pinyon/engine/history/importers/internal/ingest"
	"pinyon/engine/history/importers/table"
	"pinyon/internal/testkit/effort"
)

// surprises are lines that change how the lines before them are read.
var surprises = []string{
	`{:type :info, :process 9, :f :x}`, `{:type :info, :process :nemesis, :f :x}`, `{:type :info}`,
	`{:type :invoke, :process 9, :f :write, :value V T}`, `{:type :invoke, :process 8, :f :write, :value V}`,
	`{:type :invoke, :process "0#2", :f :write, :value V T}`, `{:type :invoke, :f :write, :value V T}`,
	`{:type :invoke, :process :db, :f :kill, :value V T}`, `{:type :ok, :process :db, :f :kill, :value V T}`,
	`{:type :invoke, :process 7, :f :kill, :value V T}`, `{:type :invoke, :process :nemesis, :f :start}`,
	`{:type :invoke, :process 6, :f :read, :value [1 nil] T}`, `{:type :invoke, :process 5, :f :read, :value nil T}`,
	`{:type :info, :index 1, :time 0}`, `{:type :info, :pinyon/keyed false}`, `{:type :info, :pinyon/key 1}`,
	`{:type :invoke, :process 4, :f :lock, :value "[B@1f" T}`, `{:type`, "]",
	"{:type :info, :value \"" + strings.Repeat("x", 900) + "\"}", "{:type :info" + strings.Repeat("\n", 300) + "}", strings.Repeat("; comment\n", 60),
}

func randomEDN(r *rand.Rand, surprised int) string {
	value := []string{"nil", "[1 nil]", "[nil nil]", "[[:r 1 nil]]", "[1 2]"}[r.IntN(4+min(surprised, 1))]
	timed, indexed, nameless := r.IntN(3) > 0, r.IntN(2) > 0, r.IntN(8) == 0
	var all []string
	var open [3]bool
	for i := range 40 {
		p, kind, more := 0, "invoke", []string{"", "", ` :node "n1" :rev 3`, " :error :oops :odd 1.5"}[r.IntN(4)]
		if !nameless {
			p = r.IntN(3)
			more += fmt.Sprint(" :process ", p)
		}
		if open[p] = !open[p]; !open[p] {
			kind = []string{"ok", "ok", "fail", "info"}[r.IntN(4)]
		}
		if indexed {
			more += fmt.Sprint(" :index ", i)
		}
		all = append(all, "{:type :"+kind+" :f :read :value V T"+more+"}")
	}
	for range surprised {
		all = slices.Insert(all, 1+r.IntN(len(all)), surprises[r.IntN(len(surprises))])
	}
	for i := range all {
		time := ""
		if timed {
			time = fmt.Sprint(":time ", i+r.IntN(3))
		}
		all[i] = strings.Replace(strings.Replace(all[i], "V", value, 1), "T", time, 1)
	}
	if r.IntN(4) == 0 {
		return "[" + lines(all...) + "]"
	}
	return lines(all...)
}

func TestBatchesEqualTheWholeFile(t *testing.T) {
	effort.Slow(t)
	r, path := rand.New(rand.NewPCG(5, 6)), filepath.Join(t.TempDir(), "history")
	for range 2000 {
		text := randomEDN(r, r.IntN(4))
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		want, wantRep, wantErr := Load(path, Options{})
		batch, window := 1+r.Int32N(20), 150+r.IntN(400)
		got, rep, err := Load(path, ingest.InPieces(Options{}, batch, window))
		if !reflect.DeepEqual(err, wantErr) || !reflect.DeepEqual(rep, wantRep) || !reflect.DeepEqual(got, want) {
			t.Fatalf("batch %d, window %d: %v, want %v\n%s", batch, window, err, wantErr, text)
		}
	}
}

// The test above would also pass if every file were read again in one piece.
func TestOrdinaryFilesAreReadOnce(t *testing.T) {
	r, p := rand.New(rand.NewPCG(7, 8)), place{path: filepath.Join(t.TempDir(), "history")}
	for range 50 {
		text, o := randomEDN(r, 0), new(ingest.InPieces(Options{}, 5, 200))
		if err := os.WriteFile(p.path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		src := p.openWindow(o, &table.Mapping{})
		if _, err := readEDN(src, o, &Report{Order: history.ByLine, Dropped: map[string]int{}}); err != nil || !ingest.HasWindow(src) {
			t.Fatalf("read twice, or %v:\n%s", err, text)
		}
		src.Close()
	}
}

func TestBystanderInvokesInALaterBatch(t *testing.T) {
	text := lines("{:type :info :process 1 :f :write :value 1}", "{:type :invoke :process 1 :f :read}")
	if _, _, err := load(text, ingest.InPieces(Options{}, 1, 0)); err == nil {
		t.Error("a completion without an invocation became a note")
	}
}
