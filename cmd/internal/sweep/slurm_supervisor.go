package sweep

// This file implements --on slurm. The command submits one task for each shard, and stays in the foreground to
// supervise them: it prints results as they appear, submits lost shards again, and finally merges the results.
//
// Tasks can be lost at any time, for example to a time limit or a failed node. So the supervisor relies on two
// facts only. A shard is done if its directory has a result for each planned run. A shard is being worked on if
// Slurm's queue has its task. A shard that is neither is submitted, and its new task resumes from the results
// in the directory.

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"pinyon/cmd/internal/cli"
	"pinyon/harness"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
)

const (
	// maxShardAttempts is how many times in a row a shard is started without producing a new result. A shard that
	// makes progress, as under a time limit, is started until it is done.
	maxShardAttempts = 3
	// maxQueueFailures is how many times in a row squeue may fail before the supervisor gives up.
	maxQueueFailures = 20
)

// slurmSupervisor follows the tasks of one sweep on Slurm.
type slurmSupervisor struct {
	*cli.Console
	job        *slurmJob // submits, lists (queue) and cancels the tasks; task I runs shard I
	out        string    // the directory of the sweep
	maxRunning int       // how many tasks may be in the queue at a time; 0: no limit
	planned    int       // how many runs all shards have together

	shards       []supervisedShard // shard I is at index I-1
	finishedRuns map[string]bool   // the names of the runs whose result has been read
	started      time.Time         // when the supervision or the cancellation began; sets the length of pauses
	createdDirs  []string          // the shard directories that did not exist before this command
}

// supervisedShard is a shard with the state of its supervision.
type supervisedShard struct {
	shard
	attempts int  // how often it was submitted since its latest result
	ended    bool // it is done, or was given up
}

// sweepOnSlurm runs the shards of a sweep as a job array, and reports them as one sweep. all lists every case
// of the sweep, which determines the shards. runnable lists the cases that are not skipped, and so will get a
// result. The error carries the exit status.
func sweepOnSlurm(ctx context.Context, console *cli.Console, opts *Options, all, runnable []harness.Case) error {
	if err := checkShardCount(opts.Out, opts.Shards); err != nil { // refuses a directory that was split in another way
		return err
	}
	job, err := newSlurmJob(opts)
	if err != nil {
		return err
	}
	sv := &slurmSupervisor{
		Console:      console,
		job:          job,
		out:          opts.Out,
		planned:      len(runnable),
		finishedRuns: map[string]bool{},
		started:      time.Now(),
		maxRunning:   opts.MaxRunning,
	}
	if err = sv.prepare(ctx, opts, all, runnable); err != nil {
		sv.removeUnusedShards(ctx)
		return err
	}
	err = sv.supervise(ctx)
	if ctx.Err() != nil { // interrupted: cancel the job, and report the results so far
		sv.cancel(context.WithoutCancel(ctx))
	} else if err != nil {
		sv.removeUnusedShards(ctx)
		return err
	}
	recorded, err := readRecordedSweeps([]string{opts.Out})
	if err != nil {
		return err
	}
	// Each task plans its shard again, and a compute node may support other faults than this machine.
	if recorded.expectedRuns() != sv.planned {
		console.Say(
			"the compute nodes planned %s, but this machine planned %d; see %s in the directories of the shards",
			phrase.Count(recorded.expectedRuns(), "run"), sv.planned, taskLog)
	}
	saveSweepReport(ctx, console, opts.Out)
	return printMerged(console, recorded, opts.Expect)
}

// prepare gives each shard its directory and its plan, so that the runs of a task that never starts are
// reported as missing. It does not touch a shard whose task an earlier command left running.
func (sv *slurmSupervisor) prepare(ctx context.Context, opts *Options, all, runnable []harness.Case) error {
	queue, err := sv.job.queue(ctx)
	if err != nil {
		return err
	}
	id := opts.sweepID(all) // a hash that all shards of this sweep record
	task := *opts           // the options as the task of each shard will see them
	if len(queue) > 0 {
		// The script holds the command line of the tasks, but the files that it names may have changed too.
		script, _ := os.ReadFile(filepath.Join(sv.out, scriptFile))
		differs := string(script) != sv.job.script
		for number := range queue {
			task.Out = shard{number: number, count: opts.Shards}.dir(sv.out)
			differs = differs || task.isOtherSweep(id)
		}
		if differs {
			return cli.Usagef("another sweep is running in %s, with other flags or other versions of its files; "+
				"repeat its command with those, choose another --out, or end it with scancel --name %s",
				sv.out, sv.job.name)
		}
		sv.Say("following the job %s, which already exists", sv.job.name)
	} else if err := startOverIfFinished(sv.Console, sv.out, shard{}, runnable); err != nil {
		return err
	}
	planned := algo.SetOf(runnable, harness.Case.Name)
	task.Shard = "auto"
	// The tasks of the job array are numbered 1, 2, ..., like the shards.
	task.slurmArray = &taskArray{First: 1, Step: 1, Count: opts.Shards}
	for i := range opts.Shards {
		task.ownShard = shard{number: i + 1, count: opts.Shards}
		task.Out = task.ownShard.dir(sv.out)
		if !cli.IsDir(task.Out) {
			sv.createdDirs = append(sv.createdDirs, task.Out)
		}
		if _, running := queue[task.ownShard.number]; !running {
			skipped := func(c harness.Case) bool { return !planned[c.Name()] }
			cases := slices.DeleteFunc(task.ownShard.ownCases(all), skipped)
			if _, err := recordPlan(sv.Console, &task, id, cases); err != nil { // writes planned.json
				return err
			}
		}
		sv.shards = append(sv.shards, supervisedShard{shard: task.ownShard})
		sv.readNewResults(&sv.shards[i]) // marks the results of earlier commands as read, so they are not printed
	}
	sayReused(sv.Console, sv.out, len(sv.finishedRuns), sv.planned) // says how many runs are already done
	return nil
}

// removeUnusedShards removes the shard directories that this command created, if no task has started or can
// still start, as when Slurm refused the job. The directories would force the next command to use the same
// number of shards, which may be the very thing that Slurm refused.
func (sv *slurmSupervisor) removeUnusedShards(ctx context.Context) {
	if len(sv.createdDirs) == 0 {
		return
	}
	// A submission can succeed although sbatch fails, if only its answer is lost.
	if queue, err := sv.job.queue(ctx); err != nil || len(queue) > 0 {
		return
	}
	for _, dir := range sv.createdDirs {
		if cli.IsFile(filepath.Join(dir, taskLog)) || cli.IsFile(filepath.Join(dir, ResultsFile)) {
			return
		}
	}
	for _, dir := range sv.createdDirs {
		if err := os.RemoveAll(dir); err != nil {
			sv.Say("%v", err)
		}
	}
}

// readNewResults returns the results of a shard that have not been read before, and whether the shard is done.
func (sv *slurmSupervisor) readNewResults(s *supervisedShard) (newResults []harness.CaseResult, done bool) {
	recorded, err := readRecordedSweeps([]string{s.dir(sv.out)})
	if err != nil {
		return nil, false // if the error persists, the final reading of all shards reports it
	}
	for _, r := range recorded.results {
		if !sv.finishedRuns[r.Name()] {
			sv.finishedRuns[r.Name()] = true
			newResults = append(newResults, r)
			s.attempts = 0
		}
	}
	return newResults, len(recorded.results) == recorded.expectedRuns()
}

// supervise submits shards until each is done or given up, and the queue is empty.
func (sv *slurmSupervisor) supervise(ctx context.Context) error {
	printedState := "" // the summary of the queue that was printed last
	failures := 0      // of squeue, in a row
	for round := 0; ; round++ {
		// Look at the queue before the directories: a task that has left the queue has written all its results.
		// In the other order, a task could finish in between, and be taken for lost.
		queue, err := sv.job.queue(ctx)
		if err != nil {
			failures++
			if failures == maxQueueFailures || ctx.Err() != nil {
				return fmt.Errorf("%w\nthe job %s may still be running; the same command follows it again", err,
					sv.job.name)
			}
			if failures == 1 {
				sv.Say("%v; trying again", err)
			}
			sv.pause(ctx)
			continue
		}
		failures = 0
		// Slurm limits each submission separately, so a further one gets only the room that the others leave.
		// Without a limit, room is not positive, which submit takes for no limit.
		room := sv.maxRunning - len(queue)
		notToSubmit := sv.review(queue, sv.maxRunning == 0 || room > 0)
		toSubmit := rangesWithout(notToSubmit, len(sv.shards)) // all other shards, such as "1-3,7"
		if state := queue.String(); state != printedState && state != "" {
			sv.Say("%s", state)
			printedState = state
		}
		if toSubmit == "" && len(queue) == 0 {
			return nil
		}
		if toSubmit != "" {
			id, err := sv.job.submit(ctx, toSubmit, room)
			switch {
			case err == nil:
				sv.Say("submitted %s as job %s", nameShards(toSubmit), id)
			case round == 0 || ctx.Err() != nil: // if the first submission fails, the options are probably wrong
				return err
			default:
				sv.Say("%v", err) // review has counted an attempt, so this cannot repeat forever
			}
		}
		sv.pause(ctx)
	}
}

// review prints the new results of all shards, and gives up those that have used up their attempts. It returns
// the numbers of the shards that must not be submitted now, which is all of them unless maySubmit. For each other
// shard it counts an attempt.
func (sv *slurmSupervisor) review(queue slurmQueue, maySubmit bool) (notToSubmit []int) {
	for i := range sv.shards {
		s := &sv.shards[i]
		_, queued := queue[s.number]
		if !s.ended {
			newResults, done := sv.readNewResults(s)
			finishedBefore := len(sv.finishedRuns) - len(newResults)
			for k, r := range newResults {
				sayResult(sv.Console, finishedBefore+k+1, sv.planned, r, 0) // the queue makes the time unknown
			}
			s.ended = done
			if !done && !queued && s.attempts == maxShardAttempts {
				sv.giveUp(s)
			}
		}
		if s.ended || queued || !maySubmit {
			notToSubmit = append(notToSubmit, s.number)
		} else {
			s.attempts++
		}
	}
	return notToSubmit
}

// giveUp stops submitting a shard, and points the user to taskLog, the file with the output of the shard's task.
func (sv *slurmSupervisor) giveUp(s *supervisedShard) {
	s.ended = true
	path := filepath.Join(s.dir(sv.out), taskLog)
	why := "it wrote no log; the nodes must see " + sv.job.dir
	if log, err := os.ReadFile(path); err == nil {
		why = "see " + path
		if last := lastLineOf(string(log)); last != "" {
			why += ", which ends: " + last
		}
	}
	sv.Say("giving up shard %d after %d attempts without a result; %s", s.number, maxShardAttempts, why)
}

// pause waits between two looks at the queue. To spare Slurm's controller, the pause grows with the time waited
// so far: it is a tenth of that time, but at least 100 ms and at most 30 s.
func (sv *slurmSupervisor) pause(ctx context.Context) {
	select {
	case <-ctx.Done():
	case <-time.After(min(max(time.Since(sv.started)/10, 100*time.Millisecond), 30*time.Second)):
	}
}

// cancel ends the job and waits for its tasks, which may still write a result.
func (sv *slurmSupervisor) cancel(ctx context.Context) {
	ctx, stop := context.WithTimeout(ctx, slurmTimeout)
	defer stop()
	if err := sv.job.cancel(ctx); err != nil {
		sv.Say("%v\nthe job may still be running; end it with scancel --name %s", err, sv.job.name)
		return
	}
	sv.Say("cancelled the job; the same command resumes the sweep")
	sv.started = time.Now() // start again with short pauses
	for {
		// This also ends when ctx times out, because squeue then fails.
		if queue, err := sv.job.queue(ctx); err != nil || len(queue) == 0 {
			return
		}
		sv.pause(ctx)
	}
}
