package run

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"pinyon/cmd/internal/cli"
)

// Each flag, set by itself, changes the harness's configuration, the choice of the store or the options of the check,
// or is refused. The flags that say what to do with the results are left to TestFlagsAboutResults in package cmd.
func TestEveryFlagHasAnEffect(t *testing.T) {
	actLater := strings.Fields("repeat shrink out keep-data expect json verbose")
	samples := map[string]string{"mix": "get=1", "faults": "kill", "model": "kv", "level": "sequential",
		"oracle": "etcd", "max-staleness": "1s", "network": "private", "max-history": "1MiB",
		"require": "ok(put) > 1", "model-command": "./no-such-program"}
	samplesByType := map[string]string{"bool": "true", "int": "7", "uint64": "7", "float64": "7", "duration": "7s"}
	effect := func(name, value string) ([]any, error) {
		f := &Flags{}
		cmd := &cobra.Command{}
		f.Add(cmd)
		if name != "" {
			if err := cmd.Flags().Set(name, value); err != nil {
				t.Fatalf("add a sample for --%s: %v", name, err)
			}
		}
		f.givenFlags = flagsToRecord(cmd)
		if err := f.startModel(&cli.Console{}); err != nil {
			return nil, err
		}
		config, err := f.config()
		options := f.checkOptions()
		return []any{config, f.Selection, options}, err
	}
	before, err := effect("", "")
	if err != nil {
		t.Fatal(err)
	}
	cmd := &cobra.Command{}
	(&Flags{}).Add(cmd)
	cmd.Flags().VisitAll(func(flag *pflag.Flag) {
		if slices.Contains(actLater, flag.Name) {
			return
		}
		value := "sample"
		if sample, ok := samples[flag.Name]; ok {
			value = sample
		} else if sample, ok := samplesByType[flag.Value.Type()]; ok {
			value = sample
		}
		if after, err := effect(flag.Name, value); err == nil && reflect.DeepEqual(before, after) {
			t.Errorf("--%s %s has no effect", flag.Name, value)
		}
	})
}
