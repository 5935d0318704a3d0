package target

// This file implements --cluster. It finds and reads the cluster file, which says how to start each node of a store,
// and chooses the adapter that will serve as the store's client.

import (
	"context"
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"pinyon/cmd/internal/cli"
	"pinyon/harness"
	"pinyon/harness/adapter"
	"pinyon/harness/httpadapter"
	"pinyon/internal/lazyregexp"
	"pinyon/internal/phrase"
	"pinyon/internal/pipeline/definitions"
	"pinyon/kvstores/catalog"
)

// ClusterHelp is the help of the flag --cluster.
var ClusterHelp = "start the store described in this cluster file (see docs/reference/cluster-files.md), or one of " +
	strings.Join(catalog.ClusterNames(), ", ")

// Cluster is a cluster file that has been read.
type Cluster struct {
	*harness.ClusterFile
	SHA256 string // of the file's text, in hexadecimal; it tells whether the file has changed

	modelCommand string // the file's model_command, with its paths made absolute
}

// ModelCommandUnless returns the command line of the model program to use, or "". That is the file's, unless the user
// has chosen another, or a model that names no program. The arguments are the values of --model and --model-command.
// c may be nil.
func (c *Cluster) ModelCommandUnless(model, command string) string {
	if c == nil || command != "" || model != "" && !strings.Contains(model, definitions.ProgramPrefix) {
		return command
	}
	return c.modelCommand
}

// locateFiles returns a command line from a cluster file in dir, as it must be given in the working directory. A word
// counts as a path if it has a dot or a slash, and names something in dir.
func locateFiles(line, dir string) (string, error) {
	words, err := cli.SplitCommand(line)
	for i, word := range words {
		path, _ := filepath.Abs(filepath.Join(dir, word))
		if _, err := os.Stat(path); err == nil && strings.ContainsAny(word, "./") && !filepath.IsAbs(word) {
			words[i] = path
		}
	}
	return phrase.Join(words, " ", phrase.SingleQuoted), err
}

// LoadCluster reads the cluster file that --cluster names. Later calls, and Resolve, use that same reading, even if
// the file has been edited meanwhile.
func (sel *Selection) LoadCluster() (*Cluster, error) {
	if sel.loadedCluster != nil {
		return sel.loadedCluster, nil
	}
	path, text, err := readCluster(sel.Cluster)
	if err != nil {
		return nil, err
	}
	file, err := harness.ParseClusterFile(path, text)
	if err != nil {
		return nil, err
	}
	if file.HasHTTPClient() {
		if err := httpadapter.Validate(adapter.File{Path: path, Text: string(text)}); err != nil {
			return nil, err
		}
	}
	command, err := locateFiles(file.ModelCommand(), filepath.Dir(path))
	if err != nil {
		return nil, cli.Malformedf("%s: model_command: %v", path, err)
	}
	sel.loadedCluster = &Cluster{
		ClusterFile:  file,
		SHA256:       fmt.Sprintf("%x", sha256.Sum256(text)),
		modelCommand: command,
	}
	return sel.loadedCluster, nil
}

// readCluster returns the text of a cluster file, and its path for error messages. The names of the files that come
// with Pinyon take precedence, so that a stray file in the working directory cannot supply commands; ./NAME selects
// such a file.
func readCluster(nameOrPath string) (path string, text []byte, err error) {
	if text, builtIn := catalog.ClusterFile(nameOrPath); builtIn {
		return nameOrPath + ".yaml", text, nil
	}
	text, err = os.ReadFile(nameOrPath)
	if os.IsNotExist(err) && !strings.ContainsAny(nameOrPath, `./\`) {
		return "", nil, cli.Usagef("--cluster: %q is neither a file nor a built-in cluster file%s", nameOrPath,
			suggestForClusterFlag(nameOrPath))
	}
	if err != nil {
		return "", nil, cli.MissingFile(err)
	}
	return nameOrPath, text, nil
}

// suggestForClusterFlag returns the end of the error about a --cluster that names nothing. The user may have left out
// the file's extension, or have meant --store.
func suggestForClusterFlag(name string) string {
	var meant []string
	for _, extension := range []string{".yaml", ".yml"} {
		if cli.IsFile(name + extension) {
			meant = append(meant, "--cluster "+phrase.ShellWord("./"+name+extension))
		}
	}
	// AllNames lists the example stores and the real stores.
	if slices.Contains(AllNames(), name) {
		meant = append(meant, "--store "+name)
	}
	if meant == nil {
		return SuggestCluster(name)
	}
	return "; did you mean " + strings.Join(meant, " or ") + "?"
}

// clusterKey matches the line that marks a YAML file as a cluster file.
var clusterKey = lazyregexp.New(`(?m)^cluster *:`)

// RefuseClusterFile returns an error if one of a command's arguments is a cluster file, for which the user has
// forgotten --cluster. The file need not be valid.
func RefuseClusterFile(arguments []string) error {
	for _, path := range arguments {
		// Only a regular file is read, because to read a pipe would take its content away from the command.
		if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() {
			continue
		}
		if text, err := os.ReadFile(path); err == nil && clusterKey().Match(text) {
			return cli.Usagef("%s is a cluster file; use --cluster %s", path, phrase.ShellWord(path))
		}
	}
	return nil
}

// SuggestCluster returns the end of an error about an unknown name: the cluster file of Pinyon's that the user
// probably meant, or else the names of all.
func SuggestCluster(name string) string {
	names := catalog.ClusterNames()
	return cli.DidYouMean(name, names, "the built-in ones are "+strings.Join(names, ", "))
}

// resolveCluster is Resolve for a cluster file.
func (sel Selection) resolveCluster(ctx context.Context, console *cli.Console) (Opener, error) {
	switch {
	case sel.IsRunningStore():
		return nil, cli.Usagef("--cluster starts a store, so it cannot be used with --url or --endpoint; " +
			"the cluster file has the URL. To use only its HTTP client on a running store, give it to --target")
	case sel.Store != "":
		return nil, cli.Usagef("specify either --store NAME or --cluster FILE")
	case sel.Bug != "":
		return nil, cli.Usagef("--bug applies only to the built-in example stores; other stores take --option")
	}
	file, err := sel.LoadCluster()
	if err != nil {
		return nil, err
	}
	config, err := sel.adapterConfig()
	if err != nil {
		return nil, err
	}
	if file.HasHTTPClient() {
		config.Model, config.ModelCommand = console.ChosenModel()
	}
	command, err := sel.clusterAdapter(ctx, console, file)
	if err != nil {
		return nil, err
	}
	return func(ctx context.Context) (harness.Target, error) {
		t, err := harness.ClusterTarget(ctx, file.ClusterFile, command, config)
		return t, adapterError("--cluster "+sel.Cluster+": ", err) // adds an exit status; nil stays nil
	}, nil
}

// clusterAdapter returns the command line of a cluster file's adapter. Unless the file has an HTTP client, or --target
// names an adapter, the scheme of the file's URL chooses it.
func (sel Selection) clusterAdapter(ctx context.Context, console *cli.Console, file *Cluster) ([]string, error) {
	switch {
	case file.HasHTTPClient() && sel.Adapter != "":
		return nil, cli.Usagef("%s has a client under its key http, so it cannot be used with --target", sel.Cluster)
	case file.HasHTTPClient():
		return httpAdapter.commandLine()
	case sel.Adapter == "" && (file.Scheme() == "http" || file.Scheme() == "https"):
		return nil, cli.Usagef("the url in %s: %s:// does not say which store it is; describe its requests under the "+
			"key http (see docs/reference/http-clients.md), or use etcd://, "+
			"or s3:// with the key endpoint", sel.Cluster, file.Scheme())
	}
	command, err := adapterForScheme(ctx, console, sel, file.Scheme())
	if err != nil {
		return nil, fmt.Errorf("the url in %s: %w", sel.Cluster, err)
	}
	return command, nil
}
