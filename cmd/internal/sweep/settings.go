package sweep

// This file prepares the directory of a sweep before its runs start, and makes it safe to resume.
//
// A run is skipped if a result with its name exists. The name has the store, the faults, the seed and a few
// more values, but not every flag that the result depends on. The other flags are the sweep's settings. They
// are kept in settings.json, with hashes of the files that they name, and a directory with results refuses a command
// with other settings or files.
//
// The settings are only ever compared. The directory may be somebody else's, so it never supplies a cluster file, an
// adapter or a server.

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"pinyon"
	"pinyon/cmd/internal/cli"
	"pinyon/cmd/internal/run"
	"pinyon/consistency/report"
	"pinyon/engine/history"
	"pinyon/harness"
	"pinyon/internal/output"
	"pinyon/internal/phrase"
	"pinyon/internal/remark"
)

// sweepSettings is the content of settings.json. Each field holds the flag of the same name, except that
// ClusterSHA256 is the hash of the cluster file's text.
type sweepSettings struct {
	Duration string        `json:"duration"`
	Rate     float64       `json:"rate"`
	Mix      string        `json:"mix"` // "": each store's default
	Target   string        `json:"target,omitempty"`
	Server   string        `json:"server,omitempty"`
	Workload string        `json:"workload,omitempty"`
	Nodes    int           `json:"nodes,omitempty"`
	Timeout  time.Duration `json:"timeout_ns,omitempty"`
	Require  string        `json:"require,omitempty"`
	Allow    string        `json:"allow,omitempty"` // sorted, with commas

	StrictFsync  bool `json:"strict_fsync,omitempty"`
	AllowCrashes bool `json:"allow_crashes,omitempty"`

	Cluster       string `json:"cluster,omitempty"`
	ClusterSHA256 string `json:"cluster_sha256,omitempty"`
	Network       string `json:"network,omitempty"` // "private", or "" for the store's default

	Upgrades         string        `json:"upgrades,omitempty"` // the values of --server after the first, one a line
	RecoverWithin    time.Duration `json:"recover_within_ns,omitempty"`
	PendingExpires   time.Duration `json:"pending_expires_ns,omitempty"`
	AllowUnavailable bool          `json:"allow_unavailable,omitempty"`
	Converge         bool          `json:"converge,omitempty"`
	Durable          string        `json:"durable,omitempty"`        // "true", "false", or "" for the claim
	MovingClients    string        `json:"moving_clients,omitempty"` // "true", "false", or "" for the default

	Model             string `json:"model,omitempty"`
	Oracles           string `json:"oracles,omitempty"` // one a line
	MaxStaleness      string `json:"max_staleness,omitempty"`
	DefinitionsSHA256 string `json:"definitions_sha256,omitempty"` // of the YAML files among the model and the oracles

	Files fileHashes `json:"files_sha256,omitempty"` // the servers, the adapter and other files; see hashFiles

	// These say that the user left the duration or the rate open, so that the runs of swarm draw their own.
	DrawsDuration bool `json:"draws_duration,omitempty"`
	DrawsRate     bool `json:"draws_rate,omitempty"`

	SwarmVersion int `json:"swarm_version,omitempty"` // see swarmVersion
}

// recordPlan prepares opts.Out for the given cases, and writes them to planned.json. id identifies the whole
// sweep, so that its shards can be recognized as belonging together. It returns how many of the cases already have
// a result. The results of runs that could not be carried out, as on a full disk, are removed, so that those runs
// are repeated.
func recordPlan(console *cli.Console, opts *Options, id string, cases []harness.Case) (finished int, err error) {
	path := filepath.Join(opts.Out, plannedFile)
	if err := checkOutputs(opts.Out); err != nil {
		return 0, err
	}
	// This comes next, because a changed cluster file also changes the ID, and this error says more.
	if err := opts.refuseChangedCluster(); err != nil {
		return 0, err
	}
	// If the list of runs changed, a finished run could move to another shard, and get a second result there.
	if opts.Shard == "auto" && cli.IsFile(filepath.Join(opts.Out, ResultsFile)) {
		var earlier sweepPlan
		if cli.ReadJSON(path, &earlier) == nil && earlier.Sweep != id {
			return 0, cli.Usagef("%s is a shard of a different sweep; repeat the command that started it, "+
				"or choose another --out", opts.Out)
		}
	}
	opts.firstSwarm = slices.ContainsFunc(opts.Faults, harness.IsSwarm) && opts.beganWithFirstSwarm()
	if finished, err = opts.prepareDir(cases); err != nil {
		return 0, err
	}
	if opts.firstSwarm {
		console.Say("an earlier release began this sweep, so its seeds keep the faults of swarm-1; " +
			"for the current swarm, choose another --out")
	}
	failed, err := harness.DropFailedRuns(opts.Out, cases)
	if err != nil {
		return 0, err
	}
	if failed > 0 {
		console.Say("repeating %s that failed to run in %s", phrase.Count(failed, "run"), opts.Out)
	}
	// Shard is I/N, or "" for a whole sweep. Array is how Slurm numbers the tasks, or nil outside Slurm.
	plan := sweepPlan{Shard: opts.ownShard.String(), Array: opts.slurmArray, Cases: cases}
	if plan.Shard != "" {
		plan.Sweep = id
	}
	return finished, saveJSON(path, output.SweepPlan, plan)
}

// isOtherSweep reports whether the shard in opts.Out was begun with other runs, settings or files than this command
// has. id is that of this command's sweep.
func (opts *Options) isOtherSweep(id string) bool {
	var plan sweepPlan
	if cli.ReadJSON(filepath.Join(opts.Out, plannedFile), &plan) == nil && plan.Sweep != id {
		return true
	}
	var recorded sweepSettings
	err := cli.ReadJSON(filepath.Join(opts.Out, settingsFile), &recorded)
	return err == nil && recorded.withoutSecrets().differences(opts.settings()) != nil
}

// refuseChangedCluster returns an error if opts.Out has results from another text of the same cluster file.
func (opts *Options) refuseChangedCluster() error {
	var recorded sweepSettings
	_ = cli.ReadJSON(filepath.Join(opts.Out, settingsFile), &recorded) // prepareDir reports what is wrong with the files
	hasResults := cli.IsFile(filepath.Join(opts.Out, ResultsFile))
	if !hasResults || recorded.Cluster != opts.Cluster || recorded.ClusterSHA256 == opts.ClusterSHA256 {
		return nil
	}
	return cli.Usagef("the cluster file %s has changed since the sweep in %s began; "+
		"restore the file to resume the sweep. To start over with the changed file, choose another --out, "+
		"or remove the sweep's directory", opts.Cluster, opts.Out)
}

// checkOutputs creates the directory of a sweep, and refuses it if the sweep would replace a file of the user there.
func checkOutputs(dir string, further ...output.File) error {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	files := append(further,
		output.File{Path: settingsFile, Kind: output.SweepSettings},
		output.File{Path: plannedFile, Kind: output.SweepPlan},
		output.File{Path: ResultsFile, Kind: output.SweepResults},
		output.File{Path: run.PageFile, Kind: output.HTML})
	for i := range files {
		files[i].Flag = "--out"
		files[i].Path = filepath.Join(dir, files[i].Path)
	}
	return cli.CheckOutputs(nil, files...)
}

// prepareDir records the settings in the directory of the sweep. If the directory already has results,
// it instead requires the same settings as before, and returns how many of the cases are finished.
func (opts *Options) prepareDir(cases []harness.Case) (finished int, err error) {
	if err := opts.copyLevelFile(cases); err != nil {
		return 0, err
	}
	current := opts.settings()
	earlier, err := harness.ReadResults(filepath.Join(opts.Out, ResultsFile))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return 0, err
	}
	todo := unfinished(earlier, cases)
	for _, c := range todo {
		if err := output.CheckRunDir(filepath.Join(opts.Out, c.Name())); err != nil {
			return 0, cli.Refused(err)
		}
	}
	path := filepath.Join(opts.Out, settingsFile)
	if len(earlier) == 0 {
		return 0, saveJSON(path, output.SweepSettings, current)
	}
	var recorded sweepSettings
	switch err := cli.ReadJSON(path, &recorded); {
	case errors.Is(err, fs.ErrNotExist):
		return 0, cli.Usagef("%s has results from an older version that did not record --duration, "+
			"--rate and --mix; choose another --out", opts.Out)
	case err != nil:
		return 0, err
	}
	// An earlier release may have recorded a secret.
	if differences := recorded.withoutSecrets().differences(current); differences != nil {
		advice := "choose another --out"
		// A log that the first run did not write looks like an input.
		if len(differences) == len(opts.hashAdapterFiles().changedSince(recorded.Files)) {
			advice += ". To resume instead, move away any of these files that the runs themselves write"
		}
		return 0, cli.Usagef("%s was made with %s; %s", opts.Out, strings.Join(differences, " and "), advice)
	}
	opts.unchangedFiles = recorded.Files
	// The runs of this command may depend on files that the earlier ones did not, such as the server of a further store.
	files := fileHashes{}
	maps.Copy(files, current.Files)
	maps.Copy(files, recorded.Files) // last, because it may mark a file as writtenByRuns
	if len(files) > len(recorded.Files) {
		recorded.Files = files
		err = saveJSON(path, output.SweepSettings, recorded.withoutSecrets())
	}
	return len(cases) - len(todo), err
}

// settings returns the settings of this command, without secrets.
func (opts *Options) settings() sweepSettings {
	current := sweepSettings{
		Duration:     opts.Duration.String(),
		Rate:         opts.Rate,
		Mix:          opts.parsedMix.String(),
		Target:       opts.Adapter,
		Server:       opts.Server,
		Workload:     opts.Workload,
		Nodes:        opts.Nodes,
		Timeout:      opts.Timeout,
		Require:      strings.Join(opts.Require, "; "),
		Allow:        strings.Join(remark.SplitCodes(opts.Allow), ","),
		StrictFsync:  opts.StrictFsync,
		AllowCrashes: opts.AllowCrashes,

		Cluster:       opts.Cluster,
		ClusterSHA256: opts.ClusterSHA256,

		Upgrades:         strings.Join(opts.Upgrades, "\n"),
		RecoverWithin:    opts.RecoverWithin,
		PendingExpires:   opts.PendingExpires,
		AllowUnavailable: opts.AllowUnavailable,
		Converge:         opts.Converge,

		Model:             opts.Model,
		Oracles:           strings.Join(opts.Oracles, "\n"),
		MaxStaleness:      strings.Join(opts.MaxStaleness, ","),
		DefinitionsSHA256: opts.hashOfDefinitionFiles(),

		Files: opts.fileHashes,
	}
	if !opts.firstSwarm { // also without swarm, which a later command may add to the sweep
		current.SwarmVersion = swarmVersion
	}
	if opts.MovingClients != nil {
		current.MovingClients = fmt.Sprint(*opts.MovingClients)
	}
	if opts.Durable != nil {
		current.Durable = fmt.Sprint(*opts.Durable)
	}
	if slices.ContainsFunc(opts.Faults, harness.IsSwarm) {
		current.DrawsDuration = !opts.DurationGiven
		current.DrawsRate = !opts.RateGiven
	}
	if opts.privateNetwork && opts.Cluster == "" { // for a cluster file, a private network is the default
		current.Network = "private"
	}
	return current.withoutSecrets()
}

// saveJSON writes a plan or settings to a file, on one line.
func saveJSON(path string, kind output.Kind, content any) error {
	return output.Write(path, kind, func(w io.Writer) error { return json.NewEncoder(w).Encode(content) })
}

// copyLevelFile copies the level into the sweep's directory, if the level is a YAML file, and points the cases
// at the copy. If the file was edited since an earlier copy, the new copy gets another name. The names of runs
// include that name, so results under the old level are not reused.
func (opts *Options) copyLevelFile(cases []harness.Case) error {
	if !pinyon.IsFile(opts.Level) {
		return nil
	}
	// opts.definitions holds the loaded level. Save copies its file, and puts the name of the copy into h.
	var h history.Header
	if err := opts.definitions.Save(opts.Out, &h); err != nil {
		return err
	}
	for i := range cases {
		cases[i].Level = filepath.Join(opts.Out, h.Level)
	}
	return nil
}

// unfinished returns the cases that have no result in earlier, or whose run could not be carried out.
func unfinished(earlier []harness.CaseResult, cases []harness.Case) []harness.Case {
	finished := map[string]bool{}
	for _, r := range earlier {
		finished[r.Name()] = r.Verdict != report.Failed
	}
	return slices.DeleteFunc(slices.Clone(cases), func(c harness.Case) bool { return finished[c.Name()] })
}

// sayReused tells the user that n of total runs already have a result in the directory out.
func sayReused(console *cli.Console, out string, n, total int) {
	switch {
	case n == 1:
		console.Say("1 of %s is already done; reusing its result in %s", phrase.Count(total, "run"), out)
	case n > 1:
		console.Say("%d of %s are already done; reusing their results in %s", n, phrase.Count(total, "run"), out)
	}
}

// setting is one field of sweepSettings, under the name of its flag. The values of a repeated flag are separated by
// newlines.
type setting struct {
	flag  string
	value any
}

// list returns all settings, always in the same order.
func (s sweepSettings) list() []setting {
	return []setting{
		{flag: "duration", value: unsetIf(s.DrawsDuration, s.Duration)},
		{flag: "rate", value: unsetIf(s.DrawsRate, s.Rate)},
		{flag: "mix", value: orUnset(s.Mix)},
		{flag: "require", value: orUnset(s.Require)},
		{flag: "allow", value: orUnset(s.Allow)},
		{flag: "cluster", value: orUnset(s.Cluster)},
		{flag: "network", value: orUnset(s.Network)},
		{flag: "target", value: orUnset(s.Target)},
		{flag: "server", value: orUnset(strings.TrimSuffix(s.Server+"\n"+s.Upgrades, "\n"))},
		{flag: "workload", value: orUnset(s.Workload)},
		{flag: "nodes", value: orUnset(s.Nodes)},
		{flag: "timeout", value: orUnset(s.Timeout)},
		{flag: "strict-fsync", value: orUnset(s.StrictFsync)},
		{flag: "allow-crashes", value: orUnset(s.AllowCrashes)},
		{flag: "recover-within", value: orUnset(s.RecoverWithin)},
		{flag: "allow-unavailable", value: orUnset(s.AllowUnavailable)},
		{flag: "converge", value: orUnset(s.Converge)},
		{flag: "durable", value: orUnset(s.Durable)},
		{flag: "moving-clients", value: orUnset(s.MovingClients)},
		{flag: "model", value: orUnset(s.Model)},
		{flag: "oracle", value: orUnset(s.Oracles)},
		{flag: "max-staleness", value: orUnset(s.MaxStaleness)},
		{flag: "pending-expires", value: s.expiry()},
	}
}

// expiry returns the value of --pending-expires, for list.
func (s sweepSettings) expiry() any {
	if s.PendingExpires < 0 { // the flag turns off the limit of a cluster file
		return 0
	}
	return orUnset(s.PendingExpires)
}

// differences describes each setting in which s differs from other, as in "--rate 500, not 100".
func (s sweepSettings) differences(other sweepSettings) (list []string) {
	others := other.list()
	for i, own := range s.list() {
		if own != others[i] {
			difference := fmt.Sprintf("--%s %v, not %v", own.flag, own.value, others[i].value)
			list = append(list, strings.ReplaceAll(difference, "\n", " then "))
		}
	}
	if s.Cluster == other.Cluster && s.ClusterSHA256 != other.ClusterSHA256 {
		list = append(list, "another version of the cluster file "+s.Cluster)
	}
	if s.Model == other.Model && s.Oracles == other.Oracles && s.DefinitionsSHA256 != other.DefinitionsSHA256 {
		list = append(list, "another version of the file that --model, --model-command or --oracle names")
	}
	for _, name := range s.Files.changedSince(other.Files) {
		list = append(list, "another version of "+phrase.Printable(name))
	}
	return list
}

// flags returns the settings that are set, as they would stand on a command line.
func (s sweepSettings) flags() (list []string) {
	for _, x := range s.list() {
		if x.value == "unset" {
			continue
		}
		for value := range strings.SplitSeq(fmt.Sprint(x.value), "\n") {
			flag := "--" + x.flag + " " + phrase.ShellWord(value)
			if value == "false" { // a boolean flag takes its value only after an equals sign
				flag = "--" + x.flag + "=false"
			}
			list = append(list, strings.TrimSuffix(flag, " true")) // a boolean flag takes no value
		}
	}
	return list
}

// settingsInEffect returns the flags of the recorded settings, which must be known. A store may replace the default
// rate or duration by its own. If the runs then differ from each other, that flag is left out.
func (s *recordedSweeps) settingsInEffect() []string {
	settings := *s.settings
	rates := map[float64]bool{}
	durations := map[string]bool{}
	for _, r := range s.all() {
		settings.Rate = cmp.Or(r.Rate, s.settings.Rate)
		settings.Duration = s.settings.Duration
		if r.Duration != 0 {
			settings.Duration = r.Duration.String()
		}
		rates[settings.Rate] = true
		durations[settings.Duration] = true
	}
	settings.DrawsRate = settings.DrawsRate || len(rates) > 1
	settings.DrawsDuration = settings.DrawsDuration || len(durations) > 1
	return settings.flags()
}

// unsetIf returns the word "unset" if the condition holds, and otherwise value.
func unsetIf(condition bool, value any) any {
	if condition {
		return "unset"
	}
	return value
}

// orUnset returns value, or the word "unset" for a zero value, which stands for a flag that was not given.
func orUnset[T comparable](value T) any {
	var zero T
	return unsetIf(value == zero, value)
}
