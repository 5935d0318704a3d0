package sweep

// This file implements --on kubernetes. Pinyon does not talk to the cluster. It prints the manifest of a Job
// with one pod for each shard, which the user applies with kubectl. The pods write to a shared volume, where
// "pinyon merge" later combines their results.

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"io"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"pinyon"
	"pinyon/cmd/internal/cli"
	"pinyon/faultnet"
	"pinyon/harness"
	"pinyon/internal/faultkind"
	"pinyon/internal/phrase"
	"pinyon/kvstores/catalog"
)

// sweepsMount is the path at which each pod mounts the shared volume.
const sweepsMount = "/sweeps"

// For each of its parallel runs, a pod requests one processor and 1 GiB of memory, and may use this much. The limits
// are higher because a run has several nodes, which should not be slowed down or killed in a short peak.
const (
	cpuLimitPerRun       = 2
	memoryLimitPerRunGiB = 4
)

// jobManifest is the format of the manifest; Options.manifest supplies the arguments. It describes an Indexed
// Job, in which the pod with index I runs shard I+1.
//
// A pod that is lost is replaced, but only once it has ended (podReplacementPolicy), because its successor
// resumes in the same directory. A pod that the cluster evicts does not use up an attempt (Ignore). A shard is
// not retried (FailIndex) after an exit status that another attempt would only repeat: violation (1), vacuous
// (3), a usage error (64) or a malformed file (65). Unknown (2) is retried, because an interrupted shard exits
// with it, even after a violation. Nothing else tells a pod that was deleted from one that finished.
//
// The security contexts are what the pod security level "restricted" demands. That level forbids root, which is the
// user of most images, so the pod names the user nobody (65534). A quota refuses a pod that lacks a request or a limit
// for a resource that the quota counts.
const jobManifest = `apiVersion: batch/v1
kind: Job
metadata:
  name: %[1]s
spec:
  completionMode: Indexed
  completions: %[2]d
  parallelism: %[9]d
  backoffLimitPerIndex: %[3]d
  podReplacementPolicy: Failed
  podFailurePolicy:
    rules:
      - action: Ignore
        onPodConditions:
          - type: DisruptionTarget
            status: "True"
      - action: FailIndex
        onExitCodes:
          containerName: sweep
          operator: In
          values: [1, 3, 64, 65]
  template:
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 65534
        runAsGroup: 65534
        fsGroup: 65534
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: sweep
          image: %+[4]q
          command: [pinyon]
          args:
%[5]s
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop: [ALL]
          resources:
            requests:
              cpu: "%[6]d"
              memory: %[6]dGi
            limits:
              cpu: "%[10]d"
              memory: %[11]dGi
          volumeMounts:
            - name: sweeps
              mountPath: %[7]s
      volumes:
        - name: sweeps
          persistentVolumeClaim:
            claimName: %+[8]q
`

// printKubernetesJob prints the manifest of a Job that runs the sweep, and tells the user how to merge the
// results.
func printKubernetesJob(ctx context.Context, console *cli.Console, opts *Options) error {
	switch {
	case opts.Cluster != "" || opts.Network == "private":
		return cli.Usagef("--on kubernetes cannot be used with --cluster or --network private, "+
			"because an ordinary pod may not create a private network; %s", useOtherPods)
	case opts.Image == "":
		return cli.Usagef("--on kubernetes needs --image IMAGE, a container image with pinyon on its PATH")
	case opts.Volume == "":
		return cli.Usagef("--volume: expected the name of a PersistentVolumeClaim")
	case opts.Expect != "":
		return cli.Usagef("--on kubernetes gives no verdict; pass --expect to pinyon merge")
	}
	if err := cmp.Or(validateForImage(ctx, console, *opts), refusePrivilegedFaults(opts.Faults)); err != nil {
		return err
	}
	// The inner Join removes any leading "..", so that the directory stays on the volume.
	parent := path.Join(sweepsMount, path.Join("/", filepath.ToSlash(opts.Out)))
	name := opts.jobName(parent)
	out := path.Join(parent, name)
	podsAtOnce := min(cmp.Or(opts.MaxRunning, opts.Shards), opts.Shards)
	if _, err := io.WriteString(console.Stdout, opts.manifest(name, out, podsAtOnce)); err != nil {
		return cli.Unwritten(err)
	}
	console.Say("when the Job %s has ended, run this where %s is mounted at %s: pinyon merge %s", name, opts.Volume,
		sweepsMount, phrase.ShellWord(out))
	return nil
}

// refusePrivilegedFaults returns an error for a fault profile that a restricted pod cannot carry out. The pods
// themselves leave such faults out of "all" and of a swarm, as any machine does that lacks what they need.
func refusePrivilegedFaults(profiles []string) error {
	for _, name := range strings.Split(strings.Join(profiles, "+"), "+") {
		if harness.IsSwarm(name) {
			continue
		}
		// The kinds of fault that need privileges are the same for every seed and store. "all" and the names of actions
		// cannot be planned here, and so have no steps.
		sample, _ := faultnet.Plan(name, 1, harness.Topology(5, 5), time.Minute)
		for _, step := range sample.Steps {
			need := "a private network"
			if step.NeedsDisk() {
				need = "a simulated disk"
			} else if faultkind.Lookup(string(step.Kind)).Needs != faultkind.VisiblePackets {
				continue
			}
			return cli.Usagef("--on kubernetes cannot be used with --faults %s, because an ordinary pod may not create %s; %s",
				name, need, useOtherPods)
		}
	}
	return nil
}

const useOtherPods = "use --on slurm, or run --shard auto in a Job of your own whose pods may " +
	"(see docs/guides/long-runs.md)"

// jobName returns the name of both the Job and its directory in parent. It is a hash of all that defines the sweep, so
// the same sweep resumes in the same directory, and no other sweep finds its results.
//
// The hash covers the whole manifest, apart from the number of pods at a time. That changes no result, and is the only
// part that Kubernetes lets a later manifest change. The pods read the image's files, which cannot be seen from here.
// But if this machine has files under the same names, the image was probably built from them, so they count too.
func (opts *Options) jobName(parent string) string {
	definition := fmt.Appendf(nil, "%q %q %q %q",
		opts.manifest("", parent, 0),
		opts.hashFiles(),
		opts.hashOfDefinitionFiles(),
		opts.sweepID(nil)) // covers the level's file
	return fmt.Sprintf("pinyon-%.6x", sha256.Sum256(definition))
}

// manifest returns the manifest of a Job whose pods write to the directory out.
func (opts *Options) manifest(name, out string, podsAtOnce int) string {
	// These are the arguments of pinyon in each pod. TaskArgs is "sweep --shard=auto", followed by the user's flags.
	words := append(slices.Clone(opts.TaskArgs), "--out="+out)
	runs := max(opts.Parallel, 1)
	if !opts.ParallelGiven { // by default, a pod would start a run for every processor of its node
		words = append(words, "--parallel=1")
		runs = 1
	}
	argsYAML := phrase.Join(words, "\n", func(word string) string {
		// A quoted Go string is also valid YAML. Kubernetes would expand $(NAME), so each $ is escaped as $$.
		return "            - " + strconv.QuoteToASCII(strings.ReplaceAll(word, "$", "$$"))
	})
	// Here maxShardAttempts limits how often a shard whose pod failed is started again.
	return fmt.Sprintf(jobManifest, name, opts.Shards, maxShardAttempts, opts.Image, argsYAML, runs, sweepsMount,
		opts.Volume, podsAtOnce, runs*cpuLimitPerRun, runs*memoryLimitPerRunGiB)
}

// validateForImage refuses options that would fail in any container image. Servers, adapters and level files
// have to exist in the image and not on this machine, so it checks only the example stores and the list of
// runs. opts is a copy, from which it removes what it cannot check.
func validateForImage(ctx context.Context, console *cli.Console, opts Options) error {
	if pinyon.IsFile(opts.Level) {
		opts.Level = ""
	}
	if pinyon.IsFile(opts.Model) {
		opts.Model = ""
	}
	opts.Oracles = slices.DeleteFunc(slices.Clone(opts.Oracles), pinyon.IsFile)
	examples := opts
	examples.Stores = slices.DeleteFunc(slices.Clone(opts.Stores), func(name string) bool {
		_, isReal := catalog.Lookup(name)
		return isReal
	})
	switch {
	case opts.Adapter != "" && opts.Stores == nil:
		opts.Stores = []string{"target"} // a placeholder: only the adapter knows the name of its store
	case opts.Adapter != "" || opts.Stores == nil || len(examples.Stores) == len(opts.Stores):
		// Either all stores are example stores, or the flags are wrong in a way that resolveStores reports.
		if err := resolveStores(ctx, console, &opts); err != nil {
			return err
		}
	case len(examples.Stores) > 0:
		if err := resolveStores(ctx, console, &examples); err != nil {
			return err
		}
	}
	_, err := opts.cases() // validates the profiles, the seeds and the number of runs
	return err
}
