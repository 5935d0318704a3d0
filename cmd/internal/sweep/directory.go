package sweep

// This file reads the directories of sweeps and shards back into memory, for merge, report and the supervision
// of a Slurm job. Besides the results it finds out what is missing, because a sweep with missing runs or shards
// must never count as a pass.

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"pinyon/cmd/internal/cli"
	"pinyon/consistency/report"
	"pinyon/harness"
	"pinyon/internal/lazyregexp"
	"pinyon/internal/phrase"
)

// The files in the directory of a sweep, besides the directories of its runs and its HTML report.
const (
	ResultsFile  = "results.jsonl"
	settingsFile = "settings.json"
	plannedFile  = "planned.json" // absent from sweeps of early releases of Pinyon
)

// sweepPlan is the content of planned.json: the runs that the latest command asked for. A reader compares it
// with the results to tell whether the sweep is complete. The first three fields are set only for a shard.
type sweepPlan struct {
	Shard string         `json:"shard,omitempty"` // I/N
	Sweep string         `json:"sweep,omitempty"` // a hash that all shards of one sweep share; see sweepID
	Array *taskArray     `json:"array,omitempty"` // how Slurm numbered the tasks, if Slurm started the shard
	Cases []harness.Case `json:"cases"`
}

// IsSweepDir reports whether "pinyon sweep" wrote to dir. A directory with a history is that of a single run.
func IsSweepDir(dir string) bool {
	return !cli.IsFile(filepath.Join(dir, "history.jsonl")) &&
		(hasPlanOrResults(dir) || cli.IsFile(filepath.Join(dir, settingsFile)) || shardsIn(dir) != nil)
}

// hasPlanOrResults reports whether dir has a plan or results directly in it, and not only in the directories of shards.
func hasPlanOrResults(dir string) bool {
	return cli.IsFile(filepath.Join(dir, plannedFile)) || cli.IsFile(filepath.Join(dir, ResultsFile))
}

// expandShardDirs adds the shard directories that each of dirs contains. It drops a directory that has nothing
// but shards.
func expandShardDirs(dirs []string) (list []string) {
	for _, dir := range dirs {
		shards := shardsIn(dir)
		if shards == nil || hasPlanOrResults(dir) {
			list = append(list, dir)
		}
		for _, s := range shards {
			list = append(list, s.dir(dir))
		}
	}
	return list
}

// recordedSweeps is the combined content of one or more directories of sweeps or shards.
type recordedSweeps struct {
	dirs     []string             // as the user gave them
	results  []harness.CaseResult // each Bundle is the present path of the run's directory, or "" if there is none
	settings *sweepSettings       // nil if they are not known, or not the same in all directories
	notices  []string             // remarks for the user about what was found

	missing          []harness.Case // runs that a plan lists, and that have no result
	unplannedMissing int            // further runs without a result, of which only the number is known
	absentShards     int            // shards that are not among the directories

	dirOfRun map[string]string      // by the name of a run: the directory with its result, or "" for a missing run
	shards   map[shardedSweep][]int // the numbers of the shards that were found of each sweep
}

// shardedSweep identifies a sweep that was split into shards.
type shardedSweep struct {
	id    string // from sweepID; "" if an earlier release of Pinyon wrote the shard
	count int    // of shards

	// The ID covers only the names of the runs. Sweeps that differ in a flag such as --workload have the same ID.
	settings string // from settingsOfShard
}

// readRecordedSweeps reads the directories of sweeps or shards, which may have been moved since they were
// written. The results are sorted by compareResults.
func readRecordedSweeps(dirs []string) (*recordedSweeps, error) {
	s := &recordedSweeps{dirs: dirs, dirOfRun: map[string]string{}, shards: map[shardedSweep][]int{}}
	dirs = expandShardDirs(dirs)
	var planned []harness.Case
	for _, dir := range dirs {
		plan, err := s.read(dir)
		if err != nil {
			return nil, err
		}
		planned = append(planned, plan...)
	}
	for _, c := range planned {
		if _, done := s.dirOfRun[c.Name()]; !done {
			s.missing = append(s.missing, c)
			s.dirOfRun[c.Name()] = ""
		}
	}
	s.countAbsentShards()
	slices.SortStableFunc(s.results, compareResults)
	s.compareSettings(dirs)
	return s, nil
}

// countAbsentShards counts the shards that are missing from each sweep. A shard of another sweep does not fill
// the gap, even if it has the right number.
func (s *recordedSweeps) countAbsentShards() {
	sweeps := slices.SortedFunc(maps.Keys(s.shards), func(a, b shardedSweep) int {
		return cmp.Or(a.count-b.count, cmp.Compare(a.id, b.id), cmp.Compare(a.settings, b.settings))
	})
	for _, sweep := range sweeps {
		// found has the numbers of the sweep's shards that are present, each once.
		found := slices.Compact(slices.Sorted(slices.Values(s.shards[sweep])))
		if len(found) < sweep.count {
			s.absentShards += sweep.count - len(found)
			// The notice ends with the absent shards, as in "without shards 1-3,7".
			s.notice("this is only part of a sweep: %s of %d, without %s",
				phrase.Count(len(found), "shard"), sweep.count, nameShards(rangesWithout(found, sweep.count)))
		}
	}
	if s.absentShards > 0 && len(s.shards) > 1 {
		s.notice("the shards belong to %d sweeps, which differ in their runs, settings or number of shards",
			len(s.shards))
	}
}

func (s *recordedSweeps) notice(format string, args ...any) {
	s.notices = append(s.notices, fmt.Sprintf(format, args...))
}

// expectedRuns is the number of runs that the sweeps should have.
func (s *recordedSweeps) expectedRuns() int {
	return len(s.results) + len(s.missing) + s.unplannedMissing
}

// runVerdicts are the verdicts that a run can have.
var runVerdicts = []report.Outcome{
	report.Consistent, report.Violation, report.Unknown, report.Vacuous, report.Crashed, report.Unavailable, report.Failed,
}

// read adds the results in one directory to s, and returns the runs that were planned there.
func (s *recordedSweeps) read(dir string) ([]harness.Case, error) {
	var plan sweepPlan
	err := cli.ReadJSON(filepath.Join(dir, plannedFile), &plan)
	hasPlan := err == nil
	if !hasPlan && !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("%w; remove the file to see the results without it", err)
	}
	if found, ok := parseShard(plan.Shard); ok {
		sweep := shardedSweep{id: plan.Sweep, count: found.count, settings: settingsOfShard(dir)}
		s.shards[sweep] = append(s.shards[sweep], found.number)
	}
	path := filepath.Join(dir, ResultsFile)
	results, err := harness.ReadResults(path)
	_, unreadable := errors.AsType[*fs.PathError](err)
	noResultsYet := hasPlan && errors.Is(err, fs.ErrNotExist) // no run has ended yet, so there is no file
	if unreadable && !noResultsYet {
		return nil, cli.MissingFile(err)
	}
	if err != nil && !unreadable {
		return nil, cli.Malformedf("%v; remove that line, and resume the sweep to repeat its run", err)
	}
	for i, r := range results {
		if r.Store == "" || !slices.Contains(runVerdicts, r.Verdict) {
			return nil, cli.Malformedf("%s: result %d is invalid: it needs a store, and a verdict that is one of %s",
				path, i+1, phrase.Join(runVerdicts, ", ", func(v report.Outcome) string { return string(v) }))
		}
		if other, duplicate := s.dirOfRun[r.Name()]; duplicate {
			return nil, cli.Malformedf("%s: duplicate run %s, also in %s", dir, r.Name(), other)
		}
		r.Bundle = filepath.Join(dir, r.Name()) // the recorded path is wrong if the sweep was moved
		if !cli.IsDir(r.Bundle) {
			r.Bundle = ""
		}
		s.dirOfRun[r.Name()] = dir
		s.results = append(s.results, r)
	}
	if !hasPlan {
		s.countInterruptedRuns(dir)
	}
	return plan.Cases, nil
}

// settingsOfShard returns a text that is equal for shards with the same settings. It leaves out the hashes of the
// servers and adapters, because each machine may have built its own from the same source.
func settingsOfShard(dir string) string {
	var settings sweepSettings
	_ = cli.ReadJSON(filepath.Join(dir, settingsFile), &settings) // compareSettings reports what is wrong with it
	return fmt.Sprint(settings.list(), settings.DefinitionsSHA256)
}

// runDirName matches the end of the name of a run's directory.
var runDirName = lazyregexp.New(`-seed\d+$`)

// countInterruptedRuns estimates the missing runs of a directory that has no plan, from the traces that an
// interruption leaves: directories of runs without a result, or half a line at the end of the results.
func (s *recordedSweeps) countInterruptedRuns(dir string) {
	var names []string
	entries, _ := os.ReadDir(dir) // an error is unlikely, since the results in dir were just read
	for _, e := range entries {
		if _, done := s.dirOfRun[e.Name()]; !done && e.IsDir() && runDirName().MatchString(e.Name()) {
			names = append(names, e.Name())
		}
	}
	text, _ := os.ReadFile(filepath.Join(dir, ResultsFile))
	last := lastLineOf(string(text))
	switch {
	case names != nil:
		s.unplannedMissing += len(names)
		s.notice(
			"%s was interrupted: %s left a directory but no result, such as %s", dir, phrase.Count(len(names), "run"),
			names[0])
	case last != "" && !json.Valid([]byte(last)):
		s.unplannedMissing++
		s.notice("%s was interrupted: the last line of its %s is cut off", dir, ResultsFile)
	}
}

// compareSettings sets s.settings if all directories have the same settings. If they differ, it adds a notice.
func (s *recordedSweeps) compareSettings(dirs []string) {
	var first sweepSettings
	for i, dir := range dirs {
		var settings sweepSettings
		if err := cli.ReadJSON(filepath.Join(dir, settingsFile), &settings); err != nil {
			if !errors.Is(err, fs.ErrNotExist) {
				s.notice("the settings are not known: %v", err)
			}
			return
		}
		if i == 0 {
			first = settings
		} else if differences := settings.differences(first); differences != nil {
			s.notice("%s and %s were run with different settings: %s", dir, dirs[0], strings.Join(differences, "; "))
			return
		}
	}
	s.settings = &first
}

// all returns the results and the missing runs, sorted. The latter have the verdict "not completed".
func (s *recordedSweeps) all() []harness.CaseResult {
	list := slices.Clone(s.results)
	for _, c := range s.missing {
		list = append(list, harness.CaseResult{Case: c, Verdict: report.NotCompleted})
	}
	slices.SortStableFunc(list, compareResults)
	return list
}

// compareResults orders results by store, by bug, by fault profile ("none" first) and by seed. results.jsonl
// has them in the order in which the runs happened to end.
func compareResults(a, b harness.CaseResult) int {
	return cmp.Or(
		cmp.Compare(a.Store, b.Store),
		cmp.Compare(a.Bug, b.Bug),
		// Trimming turns "none" into "", which sorts first.
		cmp.Compare(strings.TrimPrefix(a.Faults, "none"), strings.TrimPrefix(b.Faults, "none")),
		cmp.Compare(a.Seed, b.Seed))
}
