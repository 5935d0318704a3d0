package sweep

// This file wraps Slurm's commands sbatch, squeue and scancel for the job array of one sweep. It decides
// nothing: slurm_supervisor.go says when to submit and cancel.

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"pinyon/cmd/internal/cli"
	"pinyon/internal/output"
	"pinyon/internal/phrase"
)

// slurmJob is the job array of one sweep. Task I runs shard I.
//
// The job is identified by a name that is derived from the sweep's directory, and not by Slurm's job ID. So no
// state needs to be saved: if the command that submitted the job is killed, a later command finds its tasks. And
// one call of scancel ends all submissions, even one whose ID was lost.
type slurmJob struct {
	dir     string   // the directory of the sweep, as an absolute path
	name    string   // the job's name in Slurm
	shards  int      // how many shards the sweep has
	options []string // the user's options for sbatch
	script  string   // the text of the shell script that every task runs
}

const (
	scriptFile = "slurm.sh"  // the script of the tasks, in the sweep's directory
	taskLog    = "slurm.log" // the output of a task, in its shard's directory
)

// reservedOptions are the options of sbatch that the user may not pass, besides --array. A slurmJob either sets
// them itself, or could not follow its tasks with them.
var reservedOptions = []string{"--job-name", "-J", "--output", "-o", "--wrap", "--wait", "-W", "--test-only",
	"--cluster", "--clusters", "-M"}

// sbatchOptions splits the values of --sbatch into words, and refuses reserved options.
func sbatchOptions(values []string) (words []string, err error) {
	for _, v := range values {
		more, err := cli.SplitCommand(v)
		if err != nil {
			return nil, cli.Usagef("--sbatch: %v", err)
		}
		words = append(words, more...)
	}
	if len(words) > 0 && !strings.HasPrefix(words[0], "-") {
		return nil, cli.Usagef("--sbatch %q: expected options of sbatch, such as --partition=short", values[0])
	}
	for _, w := range words {
		name, _, _ := strings.Cut(w, "=")
		if name == "--array" || strings.HasPrefix(w, "-a") {
			return nil, cli.Usagef("--sbatch: leave out %s; --shards sizes the job array, "+
				"and --max-running throttles it", w)
		}
		// A short option may be joined to its value, as in -Jname.
		if slices.Contains(reservedOptions, name) || len(w) > 2 && slices.Contains(reservedOptions, w[:2]) {
			return nil, cli.Usagef("--sbatch: leave out %s, or pinyon cannot follow the job", w)
		}
	}
	return words, nil
}

// newSlurmJob validates the options for Slurm and creates the sweep's directory. It submits nothing.
func newSlurmJob(opts *Options) (j *slurmJob, err error) {
	j = &slurmJob{shards: opts.Shards}
	if j.options, err = sbatchOptions(opts.Sbatch); err != nil {
		return nil, err
	}
	// squeue and scancel do not read this variable. They would not find the tasks, which would be submitted again.
	if os.Getenv("SBATCH_CLUSTERS") != "" {
		return nil, cli.Usagef("--on slurm: SBATCH_CLUSTERS is set, but pinyon can follow a job only on the local " +
			"cluster; unset it, and run this on a machine of the cluster that you want")
	}
	for _, name := range []string{"sbatch", "squeue", "scancel"} {
		if _, err := exec.LookPath(name); err != nil {
			return nil, cli.Usagef("--on slurm: %s is not on PATH; run this on a machine that can submit jobs", name)
		}
	}
	if j.dir, err = filepath.Abs(opts.Out); err != nil {
		return nil, err
	}
	// A backslash in sbatch's --output turns off the placeholder %a, which gives each task its own log.
	if strings.Contains(j.dir, `\`) {
		return nil, cli.Usagef("--on slurm: %s has a backslash, which Slurm cannot take; choose another --out", j.dir)
	}
	if err := checkOutputs(opts.Out, output.File{Path: scriptFile, Kind: output.SlurmScript}); err != nil {
		return nil, err
	}
	resolved, errLinks := filepath.EvalSymlinks(j.dir)
	program, errProgram := os.Executable()
	workingDir, errWorkingDir := os.Getwd()
	// With symbolic links resolved, every path to the directory gives the same name.
	j.name = fmt.Sprintf("pinyon-%.6x", sha256.Sum256([]byte(resolved)))
	// TaskArgs is "sweep --shard=auto", followed by the user's flags.
	command := slices.Concat([]string{program}, opts.TaskArgs, []string{"--out=" + opts.Out})
	if opts.Cluster != "" {
		// A task reads the cluster file when it starts, which may be hours later. With the file's present hash, it
		// refuses a file that has been edited meanwhile.
		command = append(command, "--"+ClusterSHA256Flag+"="+opts.ClusterSHA256)
	}
	j.script = fmt.Sprintf("#!/bin/sh\ncd %s || exit\nexec %s\n", phrase.ShellWord(workingDir),
		phrase.Join(command, " ", phrase.ShellWord))
	return j, errors.Join(errLinks, errProgram, errWorkingDir)
}

// submit submits a task for each shard in a list such as "1-3,7", and returns Slurm's job ID. The shards'
// directories must exist, because Slurm writes the logs there. If maxRunning is positive, Slurm runs at most
// that many of these tasks at a time.
func (j *slurmJob) submit(ctx context.Context, shards string, maxRunning int) (id string, err error) {
	if maxRunning > 0 {
		shards += "%" + strconv.Itoa(maxRunning)
	}
	path := filepath.Join(j.dir, scriptFile)
	if err := output.WriteBytes(path, output.SlurmScript, []byte(j.script)); err != nil {
		return "", err
	}
	// sbatch reads the log's path as a pattern, in which %a is the task's number and %% is a percent sign.
	log := filepath.Join(strings.ReplaceAll(j.dir, "%", "%%"), fmt.Sprintf("shard-%%a-of-%d", j.shards), taskLog)
	// Slurm must not requeue a task, because it may then hold the task forever. Pinyon submits lost tasks itself.
	args := slices.Concat(j.options, []string{"--parsable", "--no-requeue", "--job-name=" + j.name,
		"--array=" + shards, "--output=" + log, "--open-mode=append", path})
	out, err := slurmCommand(ctx, "sbatch", args...)
	id, _, _ = strings.Cut(lastLineOf(out), ";") // --parsable prints ID, or ID;CLUSTER
	return id, err
}

// slurmQueue maps the number of each shard whose task has not ended to the task's state, such as "running" or
// "pending (Resources)".
type slurmQueue map[int]string

// String summarizes the queue, as in "2 tasks pending (Resources), 1 task running".
func (q slurmQueue) String() string {
	count := map[string]int{}
	for _, state := range q {
		count[state]++
	}
	return phrase.Join(slices.Sorted(maps.Keys(count)), ", ", func(state string) string {
		return phrase.Count(count[state], "task") + " " + state
	})
}

// queue asks squeue for the tasks of the job that have not ended.
func (j *slurmJob) queue(ctx context.Context) (slurmQueue, error) {
	// Each line has the number of a task (%K), its state (%T), and the reason for that state (%r).
	out, err := slurmCommand(ctx, "squeue",
		append(j.selection(), "--all", "--array", "--noheader", "--format=%K %T %r")...)
	q := slurmQueue{}
	for line := range strings.Lines(out) {
		words := strings.Fields(line)
		if len(words) < 2 {
			continue
		}
		number, err := strconv.Atoi(words[0])
		if err != nil { // a heading with the name of a cluster
			continue
		}
		state := strings.ToLower(words[1])
		reason := strings.Join(words[2:], " ")
		if state == "pending" && reason != "" && reason != "None" {
			state += " (" + reason + ")"
		}
		q[number] = state
	}
	return q, err
}

// cancel asks Slurm to end all tasks of the job. It does not wait for them.
func (j *slurmJob) cancel(ctx context.Context) error {
	_, err := slurmCommand(ctx, "scancel", j.selection()...)
	return err
}

// selection returns the options with which squeue and scancel select this job.
func (j *slurmJob) selection() []string {
	return []string{"--name=" + j.name, "--user=" + strconv.Itoa(os.Getuid())}
}

// slurmTimeout limits the time of each Slurm command, and the wait for cancelled tasks to end.
const slurmTimeout = 2 * time.Minute

// slurmCommand runs one of Slurm's commands and returns its standard output. It removes the environment
// variables that set the user's defaults for squeue and scancel, which could hide a task, and the one that
// makes sbatch wait for the job.
func slurmCommand(ctx context.Context, name string, args ...string) (string, error) {
	ctx, stop := context.WithTimeout(ctx, slurmTimeout)
	defer stop()
	cmd := exec.CommandContext(ctx, name, args...)
	cmd.WaitDelay = 5 * time.Second // do not wait longer for a child process that keeps the output open
	cmd.Env = slices.DeleteFunc(os.Environ(), func(v string) bool {
		return strings.HasPrefix(v, "SQUEUE_") || strings.HasPrefix(v, "SCANCEL_") ||
			strings.HasPrefix(v, "SBATCH_WAIT=")
	})
	var stderr strings.Builder
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	message := strings.TrimSpace(stderr.String())
	if err != nil && message != "" {
		return "", fmt.Errorf("%s failed: %s", name, message)
	}
	if err != nil {
		return "", fmt.Errorf("%s failed: %w", name, cmp.Or(ctx.Err(), err))
	}
	return string(out), nil
}

// lastLineOf returns the last line of text that is not blank.
func lastLineOf(text string) string {
	text = strings.TrimSpace(text)
	return text[strings.LastIndexByte(text, '\n')+1:]
}
