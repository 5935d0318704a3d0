package bench

// This file supplies the histories of the hints suite. Each row of the suite's table is a scenario, whose
// histories are generated from a shape, recorded from an example store or a real system, or given by the user.
//
// The suite's own scenarios form two groups. In the first, every write has a unique value, so each read already
// shows which write it saw, and hints add little. In the second, values repeat or the model is a custom one,
// and without hints the checker has to search.
//
// --long repeats the loads and long recordings of the Pine paper, and --record-for sets the length of a recording.
// Recording is the job of package harness, which starts a store's nodes and runs clients against them.

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"pinyon"
	"pinyon/bench/gen"
	"pinyon/cmd/internal/cli"
	"pinyon/cmd/internal/hintbench"
	"pinyon/consistency/report"
	"pinyon/harness"
	"pinyon/internal/algo"
	"pinyon/internal/commandline"
	"pinyon/internal/phrase"
	"pinyon/internal/remark"
	"pinyon/kvstores"
	"pinyon/models"
)

const (
	hintNodes = 5    // the number of nodes of a recorded store
	hintOps   = 2000 // the number of operations in a history, unless --record-for or --long sets a duration
)

// hintScenario is a row of the table, together with how its histories are made and checked.
type hintScenario struct {
	hintbench.Row
	job   benchJob  // the level and the oracles, and the shape if the histories are generated
	load  *hintLoad // the load to record, if the histories come from an example store; else nil
	files []string  // the paths of the histories, unless they are generated

	recording *hintbench.Recording // the history, if it is a built-in recording of a real system

	hasCustomModel bool // its model is a YAML file or a program
}

// isUserHistory reports whether the scenario is a history of the user's. Only the suite's own belong to a group.
func (s *hintScenario) isUserHistory() bool { return s.Group == "" }

// hintLoad describes the operations that clients send to an example store while it is recorded.
type hintLoad struct {
	store  kvstores.Store
	write  string // the name of the store's update: "put" or "append"
	reads  int    // the percentage of operations that are reads
	keys   int    // how many keys are used
	values int    // how many distinct values are written; 0: every value is unique
}

// suiteScenarios returns the suite's own scenarios whose name contains opts.Only.
func suiteScenarios(opts *Options) ([]hintScenario, error) {
	var list []hintScenario
	for _, clients := range []int{4, 8, 12, 16} {
		s := generatedScenario(hintbench.UniqueValues, fmt.Sprintf("register, %d clients", clients),
			gen.Shape{Model: "register", Clients: clients})
		s.Series = "a register with a total order" // the rows of a series are also plotted against their clients
		list = append(list, s)
	}
	for _, store := range kvstores.Stores() {
		list = append(list, storeScenarios(store, opts.Long)...)
	}
	for _, recording := range hintbench.Recordings() {
		list = append(list, hintScenario{
			Row:       hintbench.Row{Group: hintbench.UniqueValues, Name: recording.Name, Clients: recording.Clients},
			job:       benchJob{Oracles: []string{recording.Oracle}, want: "consistent"},
			recording: &recording,
		})
	}
	// Stale plants a stale read. Cas is the share of writes that are compare-and-sets, and FailedCas the share of
	// those that are refused. Crash lets calls time out one by one, and Outages those of all clients at once. The models
	// "own-..." are custom models, written as plain Go functions.
	list = append(list,
		generatedScenario(hintbench.NeedsSearch, "5 values, 32 clients",
			gen.Shape{Model: "register", Clients: 32, Values: 5}),
		generatedScenario(hintbench.NeedsSearch, "5 values, a stale read",
			gen.Shape{Model: "register", Clients: 32, Values: 5, Stale: true}),
		generatedScenario(hintbench.NeedsSearch, "5 values in a queue",
			gen.Shape{Model: "queue", Clients: 16, Values: 5}),
		generatedScenario(hintbench.NeedsSearch, "5 values, 20% timeouts",
			gen.Shape{Model: "cas-register", Clients: 32, Values: 5, Cas: .3, FailedCas: .5, Crash: .2}),
		generatedScenario(hintbench.NeedsSearch, "5 values, outages",
			gen.Shape{Model: "cas-register", Clients: 32, Values: 5, Cas: .3, FailedCas: .5, Outages: 3}),
		generatedScenario(hintbench.NeedsSearch, "custom model: bank", gen.Shape{Model: "own-bank", Clients: 16}),
		generatedScenario(hintbench.NeedsSearch, "custom model: bank, timeouts",
			gen.Shape{Model: "own-bank", Clients: 16, Crash: .1}),
		generatedScenario(hintbench.NeedsSearch, "custom model: bank, outages",
			gen.Shape{Model: "own-bank", Clients: 16, Outages: 3}),
		generatedScenario(hintbench.NeedsSearch, "custom model: checksum, timeouts",
			gen.Shape{Model: "own-checksum", Clients: 16, Crash: .1}),
		generatedScenario(hintbench.NeedsSearch, "custom model: scans, timeouts",
			gen.Shape{Model: "own-scans", Clients: 16, Crash: .1}))
	// kvzab is the example store that imitates ZooKeeper. These levels are harder to check than
	// linearizability, because real time does not narrow the search.
	if store, err := kvstores.Lookup("kvzab"); err == nil {
		s := recordedScenario(hintLoad{store: store, write: "put", reads: 50, keys: 4, values: 5}, 12)
		s.Group = hintbench.NeedsSearch
		for _, level := range []string{"sequential", "session"} {
			s.Name = "kvzab, 5 values, " + level
			s.job.Level = level
			list = append(list, s)
		}
	}
	list = slices.DeleteFunc(list, func(s hintScenario) bool { return !strings.Contains(s.Name, opts.Only) })
	if len(list) == 0 {
		return nil, cli.Usagef(
			"--only %q matches no case; name an example store that returns hints, or part of a row's name", opts.Only)
	}
	return list, nil
}

// generatedScenario returns a scenario whose histories are generated from the shape s. The simulated store
// gives every operation its position in one total order as the hint "instance", which the oracle "holipaxos"
// reads.
func generatedScenario(group, name string, s gen.Shape) hintScenario {
	s.Ops = hintOps
	s.Reads = .5
	s.Hint = "instance"
	return hintScenario{
		Row: hintbench.Row{Group: group, Name: name, Clients: s.Clients},
		job: benchJob{Shape: &s, Oracles: []string{"holipaxos"}},
	}
}

// recordedScenario returns a scenario that records an example store under a load from so many clients. The
// history is checked against the level and the oracle that the store promises, so it must be consistent.
func recordedScenario(load hintLoad, clients int) hintScenario {
	// nil: with the store's default options
	level, oracle := load.store.Claims(nil)
	return hintScenario{
		Row: hintbench.Row{
			Group:   hintbench.UniqueValues,
			Name:    load.store.Name + ", " + phrase.Count(clients, "client"),
			Clients: clients,
		},
		job:  benchJob{Level: level, Oracles: []string{oracle}, want: "consistent"},
		load: &load,
	}
}

// storeScenarios returns the scenarios of one example store: a single one, or with long the eight of the Pine
// paper, which vary first the number of clients and then the share of reads. A store that has no oracle, or
// that has transactions, gets none.
func storeScenarios(store kvstores.Store, long bool) (list []hintScenario) {
	model, _ := models.Lookup(store.Model) // cannot fail: example stores use built-in models
	_, oracle := store.Claims(nil)
	// Only a model of transactions names a step that writes.
	hasTransactions := model.Traits.Workload.WriteStep != ""
	if oracle == "" || hasTransactions {
		return nil
	}
	load := hintLoad{store: store, write: "put", reads: 50, keys: 1}
	clients := []int{8, 12, 16, 20}
	// The store is a log, which is read by position.
	if model.Traits.Workload.Positions {
		load.write = "append"
		clients = []int{4, 6, 8, 10}
	}
	if !long {
		return []hintScenario{recordedScenario(load, clients[1])}
	}
	for _, n := range clients {
		list = append(list, recordedScenario(load, n))
		list[len(list)-1].Series = store.Name
	}
	for _, reads := range []int{1, 33, 66, 99} {
		load.reads = reads
		list = append(list, recordedScenario(load, clients[2]))
		list[len(list)-1].Name += fmt.Sprintf(", %d%% reads", load.reads)
	}
	return list
}

// record sets s.files to the recorded histories of a scenario with a load. The name of each file describes the
// load, so a file that an earlier command left in the --record directory is used again.
func (r *runner) record(ctx context.Context, s *hintScenario) error {
	opts := r.flags
	load := s.load
	config := harness.Config{
		Target:   harness.Fixture(load.store, "", nil, r.self), // without a bug, and with default options
		Nodes:    hintNodes,
		Clients:  max(s.Clients, hintNodes), // the harness needs a client for each node
		Keys:     load.keys,
		Values:   load.values,
		Duration: 10 * time.Second, // only an upper limit: Ops ends the recording first
		Ops:      hintOps,
		Timeout:  5 * time.Second,
		Mix:      harness.Mix{{F: "get", Parts: load.reads}, {F: load.write, Parts: 100 - load.reads}},
	}
	recordings := 1
	lengthLabel := fmt.Sprint(hintOps, "ops")
	if opts.RecordFor > 0 || opts.Long {
		config.Duration = cmp.Or(opts.RecordFor, 2*time.Minute)
		config.Ops = 0
		lengthLabel = config.Duration.String()
		if opts.RecordFor == 0 { // --long: three recordings of two minutes
			recordings = 3
		}
	}
	if load.values > 0 {
		lengthLabel = fmt.Sprintf("keys%d-values%d-%s", load.keys, load.values, lengthLabel)
	}
	dir := cmp.Or(opts.Record, r.folder)
	if err := os.MkdirAll(dir, 0o777); err != nil {
		return cli.Unwritten(err)
	}
	for config.Seed = 1; len(s.files) < recordings; config.Seed++ {
		name := fmt.Sprintf("%s-clients%d-reads%g-%s-seed%d.jsonl",
			load.store.Name, s.Clients, float64(load.reads)/100, lengthLabel, config.Seed)
		path := filepath.Join(dir, name)
		s.files = append(s.files, path)
		if cli.IsFile(path) {
			continue
		}
		if err := r.recordTo(ctx, config, path); err != nil {
			return fmt.Errorf("recording %s: %w", s.Name, err)
		}
	}
	return nil
}

// recordTo runs an example store as config says, and copies the history to path.
func (r *runner) recordTo(ctx context.Context, config harness.Config, path string) (err error) {
	if config.Dir, err = os.MkdirTemp(r.folder, "run"); err != nil {
		return err
	}
	defer os.RemoveAll(config.Dir)
	summary, err := harness.Record(ctx, config)
	// An interrupt cut the recording short. A later command would take that history for a complete one.
	if err == nil && summary.Interrupted > 0 {
		err = context.Canceled
	}
	if err != nil {
		return err
	}
	return copyFile(path, summary.History)
}

// userScenario returns the scenario for the user's history at path. It checks the history once, as "pinyon
// check" would, to find its model, level and oracles, and to refuse a history on which hints cannot be
// measured. It then saves a copy whose header names all of these, so that each measuring process can read the
// copy without any flag. The result's Definitions are the model, level and oracles that the check used.
func (r *runner) userScenario(ctx context.Context, path string) (s hintScenario, err error) {
	o := r.flags.Read
	o.Budget = r.flags.Budget
	o.Allow = remark.AllWarnings() // an incomplete check can still be timed
	files := append([]string{path}, o.Together...)
	pipe := commandline.PipeInto(files...)
	result, err := pinyon.CheckFile(ctx, path, o)
	switch {
	case err != nil:
		return s, err
	// A model without Bind is an analysis: a direct test of the history, which searches for no order.
	case result.Definitions.Model.Bind == nil && result.Kind != pinyon.Vacuous:
		return s, cli.Usagef("%s: %s is an analysis, which uses no hints", path, result.Definitions.Model.Name)
	case len(result.Definitions.Oracles) == 0:
		suggest := cli.Repeat(r.flags.Question.Without("oracle", "budget"), "oracles --suggest", files...)
		return s, cli.Usagef("%s: an oracle is needed to interpret the hints; name one with --oracle, "+
			"or draft one with %s%s", path, pipe, suggest)
	case result.Kind == pinyon.Vacuous:
		return s, &cli.Status{
			Code: cli.ExitVacuous,
			Err: fmt.Errorf("%s: there is nothing to measure, since the check is %s", path,
				report.Summary(result.Report.Verdict)),
		}
	// A violation stands without hints. Each oracle that has found none leaves a notice.
	case algo.Count(result.Report.Verdict.Remarks, remark.NoUsableHints.Is) == len(result.Definitions.Oracles):
		return s, &cli.Status{
			Code: cli.ExitVacuous,
			Err:  fmt.Errorf("%s: there is nothing to measure, since no oracle found usable hints", path),
		}
	}
	h := result.Report.Raw
	// Save copies any YAML definitions into dir, and names all definitions in the header.
	dir, err := os.MkdirTemp(r.folder, "history")
	if err == nil {
		err = result.Definitions.Save(dir, &h.Header)
	}
	if err != nil {
		return s, err
	}
	_, modelCommand := r.console.ChosenModel()
	s.hasCustomModel = pinyon.IsFile(h.Header.Model) || len(modelCommand) > 0
	s.Name = path
	s.Recheck = pipe + cli.Repeat(r.flags.Question, "check", files...).String()
	s.files = []string{filepath.Join(dir, "history.jsonl")}
	for _, name := range h.Header.Oracles {
		// The oracle is a YAML file, which Save has put into dir, and not a built-in one.
		if pinyon.IsFile(name) {
			name = filepath.Join(dir, name)
		}
		s.job.Oracles = append(s.job.Oracles, name)
	}
	// A level in a YAML file is found through the header, next to the copy of the history.
	if !pinyon.IsFile(h.Header.Level) {
		s.job.Level = h.Header.Level
	}
	return s, writeNative(s.files[0], h)
}
