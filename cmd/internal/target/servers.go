package target

// This file implements the flag --server, which can be repeated. The nodes start with the first program, and the
// fault "upgrade" restarts a node with the next.

import (
	"strings"

	"github.com/spf13/pflag"

	"pinyon/kvstores/catalog"
)

// AddServerFlag defines --server. Its first value goes to first, and the others go to upgrades.
func AddServerFlag(fs *pflag.FlagSet, first *string, upgrades *[]string) {
	fs.Var(&serverFlag{first: first, upgrades: upgrades}, "server",
		"path of a real store's server program; for --faults upgrade, "+
			"repeat it for each later version (default: search for it)")
}

// serverFlag implements pflag.Value and cobra.SliceValue.
type serverFlag struct {
	first    *string
	upgrades *[]string
}

func (f *serverFlag) String() string { return strings.Join(f.GetSlice(), " ") }
func (f *serverFlag) Type() string   { return "string" }

func (f *serverFlag) GetSlice() []string {
	if *f.first == "" {
		return nil
	}
	return append([]string{*f.first}, *f.upgrades...)
}

func (f *serverFlag) Set(value string) error {
	switch {
	case *f.first == "":
		*f.first = value
	case value != "":
		*f.upgrades = append(*f.upgrades, value)
	}
	return nil
}

// ResolveUpgrades returns the absolute paths of the programs in sel.Upgrades.
func (sel Selection) ResolveUpgrades() (paths []string, err error) {
	store, _ := catalog.Lookup(sel.Store) // for any other store, each value must name the program itself
	for _, given := range sel.Upgrades {
		path, err := resolveServerFlag(given, store)
		if err != nil {
			return nil, err
		}
		paths = append(paths, path)
	}
	return paths, nil
}

// ServerPath returns the path of the server with which a run begins: the one that --server names, or else the
// installed server of a real store. It returns "" if there is none.
func (sel Selection) ServerPath() string {
	store, _ := catalog.Lookup(sel.Store)
	if sel.Server == "" {
		return findServer(store)
	}
	path, _ := resolveServerFlag(sel.Server, store) // Resolve reports the error
	return path
}
