package run

// This file implements the flag --faults. Its values combine: a run has the faults of every profile, action and YAML
// file that they name, whether in one value, separated by commas or plus signs, or in several.

import (
	"cmp"
	"os"
	"slices"
	"strings"

	"pinyon"
	"pinyon/cmd/internal/cli"
	"pinyon/faultnet"
	"pinyon/harness"
)

// faultsFlag holds the values of --faults as they were given. It implements pflag.Value and cobra.SliceValue.
type faultsFlag []string

func (f *faultsFlag) String() string { return cmp.Or(strings.Join(*f, ","), "none") }
func (f *faultsFlag) Type() string   { return "string" }

func (f *faultsFlag) GetSlice() []string { return *f }

func (f *faultsFlag) Set(value string) error {
	*f = append(*f, value)
	return nil
}

// parse returns the names of profiles and actions, and the paths of YAML files, each once. It leaves out "none".
func (f *faultsFlag) parse() (names, files []string) {
	for _, value := range *f {
		for _, item := range splitFaults(value) {
			switch {
			case item == "none" || slices.Contains(names, item) || slices.Contains(files, item):
			case pinyon.IsFile(item):
				files = append(files, item)
			default:
				names = append(names, item)
			}
		}
	}
	return names, files
}

// has reports whether the flag names the given profile.
func (f *faultsFlag) has(profile string) bool {
	names, _ := f.parse()
	return slices.Contains(names, profile)
}

// hasSwarm reports whether the flag names a profile that draws its faults and settings from the seed.
func (f *faultsFlag) hasSwarm() bool { return f.has(Swarm) || f.has(faultnet.FirstSwarm) }

// splitFaults splits a value of --faults at its commas and plus signs, except at those within the path of a file that
// exists.
func splitFaults(value string) (items []string) {
	const separators = ",+"
	for {
		end := len(value) // of the first item; the longest path wins
		for !(pinyon.IsFile(value[:end]) && cli.IsFile(value[:end])) && strings.ContainsAny(value[:end], separators) {
			end = strings.LastIndexAny(value[:end], separators)
		}
		items = append(items, value[:end])
		if end == len(value) {
			return items
		}
		value = value[end+1:]
	}
}

// configureFaults sets the profiles, the actions and the fault commands of a run. It does not validate the names,
// since only the store knows its actions.
func (f *Flags) configureFaults(c *harness.Config) error {
	names, files := f.faults.parse()
	c.Faults = strings.Join(names, ",")
	if slices.Contains(names, "") {
		return CheckFaults([]string{""})
	}
	if len(files) > 0 && f.shrink {
		return cli.Usagef("--shrink repeats a run many times, so it cannot be used with fault commands")
	}
	fileOf := map[string]string{} // by the name of a fault
	for _, path := range files {
		text, err := os.ReadFile(path)
		if err != nil {
			return cli.MissingFile(err)
		}
		commands, err := harness.ParseFaults(path, text)
		if err != nil {
			return err
		}
		for _, command := range commands {
			if other, taken := fileOf[command.Name]; taken {
				return cli.Usagef("--faults: both %s and %s have a fault named %s; rename one", other, path, command.Name)
			}
			fileOf[command.Name] = path
		}
		c.Commands = append(c.Commands, commands...)
	}
	return nil
}

// CheckFaults refuses a name that is neither a fault profile nor an action in one of the claims.
func CheckFaults(names []string, claims ...harness.Claim) error {
	known := ProfileNames()
	for _, claim := range claims {
		for _, action := range claim.Actions {
			known = append(known, action.Name)
		}
	}
	for _, name := range names {
		if !slices.Contains(known, name) {
			return cli.Usagef("--faults: unknown profile %q%s", name,
				SuggestProfile(name, known, "pinyon faults lists them"))
		}
	}
	return nil
}

// SuggestProfile is cli.DidYouMean for the name of a fault profile. It also knows the word "partition", which is a
// kind of fault that several profiles plan, and resembles none of their names.
func SuggestProfile(name string, known []string, otherwise string) string {
	if strings.Contains(strings.ToLower(name), "partition") {
		return "; did you mean halves? " +
			"Other partitions are isolate-one, isolate-leader, majority-ring, bridge and one-way"
	}
	return cli.DidYouMean(name, known, otherwise)
}
