package run

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"pinyon"
	"pinyon/cmd/internal/cli"
	"pinyon/engine/history"
	"pinyon/engine/history/strictyaml"
	"pinyon/harness"
	"pinyon/internal/lazyregexp"
	"pinyon/internal/output"
)

// NewRunDir makes the folder of a run, named by when it starts and its seed,
// and points "latest" at it. No earlier run is overwritten.
func NewRunDir(out string, seed uint64) (string, error) {
	name := fmt.Sprintf("%s-seed%d", time.Now().Format("2006-01-02T15-04-05"), seed)
	if err := os.MkdirAll(out, 0o755); err != nil {
		return "", cannotSave(err)
	}
	dir := filepath.Join(out, name)
	err := os.Mkdir(dir, 0o755)
	for n := 2; errors.Is(err, fs.ErrExist); n++ {
		dir = filepath.Join(out, name+"-"+strconv.Itoa(n))
		err = os.Mkdir(dir, 0o755)
	}
	if err != nil {
		return "", cannotSave(err)
	}
	linkLatest(out, filepath.Base(dir))
	return dir, nil
}

// runDirName matches the names that NewRunDir gives.
var runDirName = lazyregexp.New(`^[\d-]+T[\d-]+-seed[\d-]+$`)

// linkLatest points the link "latest" in out at the run of the given name. The link is only a convenience, so errors
// are ignored, and anything else of that name stays.
func linkLatest(out, name string) {
	latest := filepath.Join(out, "latest")
	earlier, err := os.Readlink(latest)
	if !errors.Is(err, fs.ErrNotExist) && !runDirName().MatchString(earlier) {
		return
	}
	next := latest + strconv.Itoa(os.Getpid())
	if err := os.Symlink(name, next); err == nil {
		_ = os.Rename(next, latest)
		_ = os.Remove(next)
	}
}

// cannotSave explains an error in creating the directory of a run, which could be mistaken for an error of the store.
func cannotSave(err error) error {
	return fmt.Errorf("cannot save the results: %w; choose another directory with --out", err)
}

// keep writes run.yaml and copies the run's YAML files next to it. Both run.yaml
// and c then name the copies, so the folder no longer needs the originals.
func (f *Flags) keep(c *harness.Config) error {
	path := filepath.Join(c.Dir, "run.yaml")
	if err := WriteRunYAML(path, f.givenFlags); err != nil { // first, so that no copy takes its name
		return err
	}
	var h history.Header
	if err := f.definitions.Save(c.Dir, &h); err != nil {
		return err
	}
	pin := func(flag string, names ...string) (paths []string) {
		f.givenFlags = slices.DeleteFunc(f.givenFlags, setsName(flag))
		for _, name := range names {
			f.givenFlags, paths = append(f.givenFlags, flag+"="+name), append(paths, inRun(c.Dir, flag, name))
		}
		return paths
	}
	if pinyon.IsFile(h.Model) {
		c.Model = pin("model", h.Model)[0]
	}
	if pinyon.IsFile(h.Level) {
		c.Level = pin("level", h.Level)[0]
	}
	if slices.ContainsFunc(h.Oracles, pinyon.IsFile) {
		c.Oracles = pin("oracle", h.Oracles...)
	}
	return WriteRunYAML(path, f.givenFlags)
}

// inRun returns the value of a flag in the run.yaml of dir. If it names a file
// of which dir has a copy, that is the copy.
func inRun(dir, flag, value string) string {
	kept := filepath.Join(dir, value)
	if flag == "schedule" && value != "" {
		kept = filepath.Join(dir, "schedule.jsonl")
	} else if !slices.Contains([]string{"model", "level", "oracle"}, flag) || !pinyon.IsFile(value) {
		return value
	}
	if _, err := os.Stat(kept); err != nil {
		return value
	}
	return kept
}

// WriteRunYAML keeps the flags of a run, each NAME=VALUE, without their secrets.
func WriteRunYAML(path string, flags []string) error {
	flags = withoutSecrets(flags)
	var b strings.Builder
	b.WriteString("run: 1\nflags:\n")
	for _, flag := range flags {
		fmt.Fprintf(&b, "  - %s\n", strconv.Quote(flag))
	}
	if len(flags) == 0 {
		b.WriteString("  []\n")
	}
	if err := output.WriteBytes(path, output.InRun.Private(), []byte(b.String())); err != nil {
		return err
	}
	noteOwnFlags(path, flags)
	return nil
}

// again sets the flags of an earlier run that were not given now.
func again(cmd *cobra.Command, run string) error {
	path := runYAMLOf(run)
	text, err := os.ReadFile(path)
	if err != nil {
		return cli.MissingFile(err)
	}
	return SetFromYAML(cmd, path, text)
}

// SetFromYAML sets the flags that a run.yaml names and that were not given.
func SetFromYAML(cmd *cobra.Command, path string, text []byte) error {
	file := strictyaml.File{Path: path, Data: text, What: "a run", Has: "the keys run and flags"}
	root, err := file.Parse()
	if err != nil {
		return err
	}
	if err := file.KnownKeys(root, "a run", "run", "flags"); err != nil {
		return err
	}
	given := map[string]bool{}
	cmd.Flags().Visit(func(f *pflag.Flag) { given[f.Name] = true })
	if given["model"] || given["model-command"] { // either replaces the earlier run's model
		given["model"] = true
		given["model-command"] = true
	}
	given["allow"] = false // a further --allow adds to the earlier run's, as a refused pass advises
	list := root.Get("flags")
	if list == nil || list.Form != strictyaml.List {
		return file.Errorf(1, 1, `missing key "flags"; expected a list of "NAME=VALUE"`)
	}
	for _, n := range list.Items {
		word, err := file.Word(n, "a flag")
		if err != nil {
			return err
		}
		name, value, ok := strings.Cut(word, "=")
		if !ok || cmd.Flags().Lookup(name) == nil {
			return file.At(n, "%q is not a flag of pinyon run; expected NAME=VALUE", word)
		}
		if given[name] {
			continue
		}
		if err := cmd.Flags().Set(name, inRun(filepath.Dir(path), name, value)); err != nil {
			return file.At(n, "%v", err)
		}
	}
	return nil
}
