package adapter

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// This file defines the options that a store declares in its claim, and validates the values that a user gives for
// them.

// Option is a setting that the user chooses with --option NAME=VALUE.
type Option struct {
	Name    string   `json:"name"`
	Default string   `json:"default"`
	Values  []string `json:"values,omitempty"` // nil allows any value
	Doc     string   `json:"doc,omitempty"`
	// Server is set if the option configures servers that Pinyon starts, and so does not apply to a store that is
	// already running.
	Server bool `json:"server,omitempty"`
	// Vary lists the values from which "pinyon run --faults swarm" picks one at random for each seed, unless the user
	// sets the option. The store must keep its promises with each of them. Listing a value twice makes it twice as
	// likely.
	Vary []string `json:"vary,omitempty"`
}

// Resolve validates the given options and returns them with defaults filled in.
func (c Claim) Resolve(given map[string]string) (map[string]string, error) {
	resolved := map[string]string{}
	for _, o := range c.Options {
		value, ok := given[o.Name]
		if !ok {
			value = o.Default
		} else if len(o.Values) > 0 && !slices.Contains(o.Values, value) {
			return nil, fmt.Errorf("invalid value %q for option %s; expected one of %s", value, o.Name,
				strings.Join(o.Values, ", "))
		}
		resolved[o.Name] = value
	}
	for _, name := range slices.Sorted(maps.Keys(given)) {
		if len(resolved) == 0 {
			return nil, fmt.Errorf("%s has no options", c.Name)
		}
		if _, ok := resolved[name]; !ok {
			return nil, fmt.Errorf("%s has no option %q; it has %s", c.Name, name,
				strings.Join(slices.Sorted(maps.Keys(resolved)), ", "))
		}
	}
	return resolved, nil
}
