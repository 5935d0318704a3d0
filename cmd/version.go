package cmd

import (
	"cmp"
	"fmt"
	"path"
	"reflect"
	"runtime"
	"runtime/debug"

	"github.com/spf13/cobra"
)

// version and commit are Pinyon's, as Go recorded them in this program.
var version, commit = recordedVersion(debug.ReadBuildInfo())

// recordedVersion finds Pinyon among the modules of a build. Go records a commit
// only for a main module that was built in a clone.
func recordedVersion(info *debug.BuildInfo, ok bool) (version, commit string) {
	if !ok {
		return "dev", ""
	}
	module := path.Dir(reflect.TypeFor[app]().PkgPath())
	version = "dev"
	for _, m := range append([]*debug.Module{&info.Main}, info.Deps...) {
		if v := cmp.Or(m.Replace, m).Version; m.Path == module && v != "" && v != "(devel)" {
			version = v
		}
	}
	for _, s := range info.Settings {
		if s.Key == "vcs.revision" && info.Main.Path == module {
			commit = s.Value
		}
	}
	return version, commit
}

func (a *app) versionCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "version",
		Short: "Print the version",
		Args:  args(cobra.NoArgs, "no arguments"),
		RunE: func(*cobra.Command, []string) error {
			a.printVersion()
			return nil
		},
	}
}

func (a *app) printVersion() {
	build := runtime.Version()
	if commit != "" {
		build += fmt.Sprintf(", commit %.12s", commit)
	}
	a.print("pinyon %s (%s)\n", version, build)
}
