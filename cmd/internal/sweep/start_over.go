package sweep

// This file makes a finished sweep run again. Its results say nothing about the store as it is today, and Pinyon
// cannot know that the store is unchanged.

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"pinyon/cmd/internal/cli"
	"pinyon/cmd/internal/run"
	"pinyon/consistency/report"
	"pinyon/harness"
	"pinyon/internal/algo"
)

// startOverIfFinished moves the sweep in dir to a subdirectory, unless it is unfinished and one of the cases is still
// to be done. own is the shard of this command. Nothing is deleted, because a failed run may be the only evidence of
// a rare bug.
func startOverIfFinished(console *cli.Console, dir string, own shard, cases []harness.Case) error {
	if err := checkOutputs(dir); err != nil {
		return err
	}
	earlier, err := readRecordedSweeps([]string{dir})
	if err != nil || len(earlier.results) == 0 {
		return nil // recordPlan reports what is wrong with the files
	}
	for _, numbers := range earlier.shards {
		if slices.Contains(numbers, own.number) { // the other shards are finished by commands of their own
			earlier.absentShards = 0
		}
	}
	isFinished := earlier.isComplete() && !earlier.has(report.Failed)
	if !isFinished && len(unfinished(earlier.results, cases)) > 0 {
		return nil
	}
	names := algo.Map(earlier.all(), harness.CaseResult.Name)
	for _, s := range shardsIn(dir) {
		names = append(names, s.dir(""))
	}
	// The results go last, so that a command which is killed in between leaves no run to be overwritten.
	names = append(names, run.PageFile, ResultsFile, plannedFile, settingsFile)
	exists := func(name string) bool {
		_, err := os.Lstat(filepath.Join(dir, name))
		return err == nil
	}
	number := 1
	for exists(fmt.Sprint("earlier-", number)) {
		number++
	}
	aside := filepath.Join(dir, fmt.Sprint("earlier-", number))
	if err := os.Mkdir(aside, 0o755); err != nil {
		return err
	}
	for _, name := range algo.Filter(names, exists) {
		if err := os.Rename(filepath.Join(dir, name), filepath.Join(aside, name)); err != nil {
			return err
		}
	}
	console.Say("starting a new sweep; the results that were in %s are in %s", dir, aside)
	return nil
}
