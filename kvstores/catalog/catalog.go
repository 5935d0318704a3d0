package catalog

import (
	"maps"
	"slices"

	"pinyon/harness/adapter"
)

// This file has the registry of real stores, which the other files of the package fill during initialization.

// Store is a real store. Its adapter is the package kvstores/adapters/pinyon-NAME.
type Store struct {
	adapter.Claim // what the store promises with its default options

	Doc     string   // the first sentence appears in listings
	Hints   string   // the hints that its adapter returns
	Servers []string // where to look for the server, in order: names on PATH or absolute glob patterns
	Install []string // alternative shell commands that install the server
	Schemes []string // of the URLs that select the store in --url, and to which its adapter attaches
}

// writableOption overrides an adapter's decision where to write in a store that is already running.
var writableOption = adapter.Option{
	Name:    "writable",
	Default: "detect",
	Doc:     "with a URL: the endpoints to write to, such as n1 or all; overrides the check that they are primaries",
}

// stores has the registered stores, by name.
var stores = map[string]Store{}

// Register adds a store during initialization and returns it.
func Register(s Store) Store {
	stores[s.Name] = s
	return s
}

// Names lists the stores in alphabetical order.
func Names() []string { return slices.Sorted(maps.Keys(stores)) }

// Lookup finds a store by name.
func Lookup(name string) (Store, bool) {
	s, ok := stores[name]
	return s, ok
}

// ByScheme finds the store whose URLs have a scheme. Of several, it is the first by name.
func ByScheme(scheme string) (Store, bool) {
	for _, name := range Names() {
		if slices.Contains(stores[name].Schemes, scheme) {
			return stores[name], true
		}
	}
	return Store{}, false
}
