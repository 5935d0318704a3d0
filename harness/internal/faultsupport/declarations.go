package faultsupport

// This file validates what a store says about its faults. The rules are the same for an adapter and a cluster file.

import (
	"cmp"
	"fmt"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"pinyon/faultnet"
	"pinyon/harness/adapter"
	"pinyon/internal/faultkind"
	"pinyon/internal/lazyregexp"
)

// Declarations are the fields of a claim that are about faults. They are documented at [adapter.Claim].
type Declarations struct {
	Actions                   []adapter.Action
	Survives                  []faultnet.Kind
	LogErrors, Moments, Files []string
}

// Check returns an error for the first field that makes no sense. The error begins with the name of the field.
func (c Declarations) Check() error {
	if err := c.checkActions(); err != nil {
		return fmt.Errorf("actions: %w", err)
	}
	for _, kind := range c.Survives {
		if !kind.OnNodes() && !kind.OnLinks() {
			return fmt.Errorf("survives: unknown fault %q; expected a kind such as power, torn-power or flip-bit "+
				"(see pinyon faults)", kind)
		}
	}
	if err := cmp.Or(checkLogPatterns("log_errors", c.LogErrors), checkLogPatterns("moments", c.Moments)); err != nil {
		return err
	}
	for _, pattern := range c.Files {
		if _, err := path.Match(pattern, ""); err != nil || !filepath.IsLocal(pattern) {
			return fmt.Errorf("files: invalid pattern %q; expected a name or a path inside the data directory, "+
				"such as *.wal or snap/*", pattern)
		}
	}
	return nil
}

// checkLogPatterns validates the regular expressions in one field of a claim.
func checkLogPatterns(field string, patterns []string) error {
	for _, pattern := range patterns {
		compiled, err := regexp.Compile(pattern)
		if err != nil {
			return fmt.Errorf("%s: %w", field, err)
		}
		if compiled.MatchString("") {
			return fmt.Errorf("%s: %q matches even an empty line; expected words from the log", field, pattern)
		}
	}
	return nil
}

// actionName matches the valid names of actions, which are at most maxActionName bytes long.
var actionName = lazyregexp.New(`^[a-z][a-z0-9-]*$`)

const maxActionName = 40

// checkActions validates the names of the claim's actions.
func (c Declarations) checkActions() error {
	seen := map[string]bool{}
	for _, action := range c.Actions {
		name := action.Name
		switch {
		case !actionName().MatchString(name) || len(name) > maxActionName:
			return fmt.Errorf("invalid name %q; expected a lowercase letter, then lowercase letters, digits and "+
				"hyphens, at most %d in all", name, maxActionName)
		case seen[name]:
			return fmt.Errorf("%s is listed twice", name)
		case isReserved(name): // --faults takes both
			return fmt.Errorf("%s is the name of a built-in fault; choose another", name)
		}
		seen[name] = true
	}
	if seen[adapter.RemoveMember] != seen[adapter.AddMember] {
		return fmt.Errorf("%s and %s work only together; list both or neither", adapter.RemoveMember, adapter.AddMember)
	}
	return nil
}

// reservedNames are the names, besides those of the original kinds of fault, that an action cannot have. The list must
// not grow, since users' files may already have an action with the name of a fault that Pinyon gains later. For such a
// store, the name means the action.
var reservedNames = strings.Fields(`
	all bridge chaos clock command corrupt delete-file disk-error drift duplicate flaky flip-bit fsync-error halves
	hammer hammer-leader isolate-leader isolate-one kill kill-all kill-on-action kill-on-disk kill-on-log lag
	leader-clock loss maintenance majority-ring none one-way pause power refuse reorder reordered-power replace
	roll-back slow-disk slow-fsync slow-one slow-write swarm swarm-1 torn-power truncate upgrade write-error`)

// isReserved reports whether name always means a built-in fault.
func isReserved(name string) bool {
	isOriginalKind := func(d faultkind.Definition) bool { return d.Name == name && d.IsOriginal() }
	return slices.Contains(reservedNames, name) || slices.ContainsFunc(faultkind.Table, isOriginalKind)
}
