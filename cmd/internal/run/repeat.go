package run

// This file lets "pinyon run DIRECTORY" repeat an earlier run, with the flags from that run's run.yaml.
//
// The directory may come from somebody else, for example with a bug report. So it is not trusted with the flags
// that say whom to contact with the user's credentials, where it is safe to write, and which cluster file, fault
// commands or upgrades to run. The user has to type those again. Without a running store or a cluster file, run.yaml
// may still name the adapter, a single server and the server's arguments; see consent.go.

import (
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"pinyon/cmd/internal/check"
	"pinyon/cmd/internal/cli"
	"pinyon/harness"
	"pinyon/internal/phrase"
)

// untrustedFlags returns the sorted names of the flags in use that a run.yaml may not supply.
func (f *Flags) untrustedFlags() (names []string) {
	// The store option "writable" overrides Pinyon's own judgment of which endpoints it may write to.
	overridesWritable := slices.ContainsFunc(f.StoreOptions, setsName("writable"))
	// Adapter is the flag --target, a command line. Server is the path of a server program.
	_, faultFiles := f.faults.parse()
	inUse := map[string]bool{
		"url":      len(f.URLs) > 0,
		"endpoint": len(f.Endpoints) > 0,
		"cluster":  f.Cluster != "",
		"target":   (f.IsRunningStore() || f.Cluster != "") && f.Adapter != "",
		"server":   f.Cluster != "" && f.Server != "" || len(f.Upgrades) > 0,
		"faults":   len(faultFiles) > 0,
		"option":   f.IsRunningStore() && overridesWritable,
	}
	inUse["disposable"] = f.Disposable
	inUse["model-command"] = (f.IsRunningStore() || f.Cluster != "") && f.ModelCommand != "" || f.modelHasURL()
	for name, used := range inUse {
		if used || slices.Contains(f.flagsWithSecrets(), name) {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

// modelHasURL reports whether --model-command has a URL. run.yaml may then lack a part of it that was a secret.
func (f *Flags) modelHasURL() bool { return strings.Contains(f.ModelCommand, "://") }

// loadEarlierRun sets the flags that the earlier run recorded, except those that the user typed. earlier is the
// run's directory or its run.yaml. It is an error if the run needs an untrusted flag that the user did not
// type. If run.yaml decides which program is started, or with which arguments, loadEarlierRun tells the user
// so, and may ask for consent.
func loadEarlierRun(console *cli.Console, cmd *cobra.Command, f *Flags, earlier string) error {
	if strings.Contains(earlier, "://") {
		return cli.Usagef("the argument must be an earlier run; for a store that is running, use --url URL")
	}
	// The directory of "pinyon probe" looks like that of a run, but cannot be repeated in this way.
	if err := check.RefuseProbe(earlier); err != nil {
		return err
	}
	// On the same store, the repetition may reuse the schedule that the earlier run saved.
	f.sameStore = !cmd.Flags().Changed("store") && !cmd.Flags().Changed("target")
	f.repeatedRun = earlier
	typed := Flags{givenFlags: flagsToRecord(cmd)} // what the user typed, before run.yaml adds to it
	typedOut := cmd.Flags().Changed("out")
	if err := again(cmd, earlier); err != nil {
		return err
	}
	if err := restoreDrawnOptions(cmd, f, earlier); err != nil {
		return err
	}
	if missing := slices.DeleteFunc(f.untrustedFlags(), typed.given); len(missing) > 0 {
		return cli.Usagef("for safety, a rerun does not take the URL of a running store, a cluster file, an upgrade, "+
			"a model program that has a URL or goes with --url or --cluster, a secret, --disposable, --option writable "+
			"or fault commands from the run's directory; to repeat this run, give %s again",
			phrase.And(prefixed("--", missing)))
	}
	return confirmInheritedFlags(console, cmd, typed.givenFlags, typedOut, earlier)
}

// recordedFlags returns the flags in the run.yaml of an earlier run.
func recordedFlags(earlier string) (*Flags, error) {
	f, cmd := newFlags()
	err := again(cmd, earlier)
	f.givenFlags = flagsToRecord(cmd)
	return f, err
}

// ReplayCommand returns the command line that repeats the run in dir, or "" if dir does not say how. If the run has
// been shrunk, the command replays the shrunk schedule, and shrunk describes its faults.
func ReplayCommand(dir string) (line, shrunk string) {
	f, err := recordedFlags(dir)
	if err != nil {
		return "", ""
	}
	replay := cli.Command("run", dir)
	path := filepath.Join(dir, shrunkFile)
	if s, err := loadSchedule(path); err == nil {
		replay = replay.With("schedule", path).With("duration", min(s.Duration, f.Duration).String())
		shrunk = harness.DescribeFaults(*s)
	}
	return replay.String() + f.flagsToRetype(), shrunk
}

// flagsToRetype returns the untrusted flags of this run as they would stand on a command line, without their
// secrets. They complete the command that Pinyon prints for repeating the run.
func (f *Flags) flagsToRetype() (line string) {
	for _, flag := range withoutSecrets(f.givenFlags) {
		name, value, _ := strings.Cut(flag, "=")
		switch {
		case !slices.Contains(f.untrustedFlags(), name):
		case name == "disposable":
			line += " --disposable"
		default:
			line += " --" + name + " " + phrase.ShellWord(value)
		}
	}
	if f.urlRedacted || f.modelHasURL() { // the line lacks those parts
		line += "\n            (add back the parts of the URL that were left out because they may be secrets)"
	} else if f.flagsWithSecrets() != nil {
		line += "\n            (put the secret back in place of ***)"
	}
	return line
}
