package clusterfile

// This file reads the keys of a cluster file that say how its store recovers and what may be done to it: its
// actions, the faults that it survives, and the settings that the profile swarm varies.

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"pinyon/engine/history/strictyaml"
	"pinyon/faultnet"
	"pinyon/harness/adapter"
	"pinyon/harness/internal/faultsupport"
	"pinyon/internal/algo"
	"pinyon/internal/lazyregexp"
)

// readRecovery reads what counts as having recovered from faults, and what holds for clients that fail over.
func (r *reader) readRecovery(file *File) {
	file.Claim.RecoverWithin = r.duration("recover_within")
	file.Claim.PendingExpires = r.duration("pending_expires")
	file.Claim.AllowUnavailable = r.choice("allow_unavailable", "true", "false") == "true"
	file.Claim.PrimaryOnly = r.optionalBool("primary_only")
	file.Claim.Converges = r.optionalBool("converges")
	file.Claim.Durable = r.optionalBool("durable")
	file.Claim.MovingClients = r.choice("moving_clients", adapter.OneSession, adapter.SessionPerNode, adapter.NoMoves)
	file.Claim.Sessions = r.choice("sessions", "client", "process")
	file.Claim.LogErrors = r.list("log_errors")
	r.checkPartOfClaim("log_errors", faultsupport.Declarations{LogErrors: file.Claim.LogErrors})
}

// readFaults reads the faults that the store supports, and what makes them more likely to find a bug.
func (r *reader) readFaults(file *File) {
	file.Actions = map[string]string{}
	r.eachPair("actions", func(name *strictyaml.Node, script string) {
		file.Actions[name.Text] = script
		file.Claim.Actions = append(file.Claim.Actions, adapter.Action{Name: name.Text})
	})
	r.checkPartOfClaim("actions", faultsupport.Declarations{Actions: file.Claim.Actions})

	file.Claim.Survives = algo.Map(r.list("survives"), func(name string) faultnet.Kind { return faultnet.Kind(name) })
	r.checkPartOfClaim("survives", faultsupport.Declarations{Survives: file.Claim.Survives})

	file.Claim.Moments = r.list("moments")
	r.checkPartOfClaim("moments", faultsupport.Declarations{Moments: file.Claim.Moments})

	file.Claim.Files = r.list("files")
	r.checkPartOfClaim("files", faultsupport.Declarations{Files: file.Claim.Files})
}

// checkPartOfClaim applies the rules for an adapter's claim to what one key has supplied, so that an error has the
// line of that key.
func (r *reader) checkPartOfClaim(key string, part faultsupport.Declarations) {
	if err := part.Check(); err != nil {
		r.reject(key, "%v", err)
	}
}

// readSettings reads the variables that have several values. Each becomes an option, whose default is the first.
func (r *reader) readSettings(file *File) {
	settings := r.root.Get("settings")
	if settings == nil {
		return
	}
	if settings.Form != strictyaml.Table {
		r.reject("settings", "settings must be a mapping, such as {SNAPSHOT_COUNT: [10000, 50]}")
		return
	}
	for i, name := range settings.Keys {
		// Options of adapters are in lowercase, so the two kinds of name cannot collide.
		isVariable := variableName().MatchString(name.Text) && name.Text == strings.ToUpper(name.Text)
		if !isVariable || strings.HasPrefix(name.Text, "PINYON_") {
			r.rejectAt(name, "settings: expected a name of capital letters, digits and underscores that does not "+
				"begin with PINYON_")
		}
		values := r.listOf(settings.Items[i], "settings: "+name.Text)
		if len(values) == 0 {
			r.rejectAt(name, "settings: %s needs at least one value", name.Text)
			return
		}
		file.Settings = append(file.Settings, adapter.Option{
			Name:    name.Text,
			Default: values[0],
			Vary:    values,
			Doc:     "a variable for the commands of the cluster file",
		})
	}
}

// optionalBool returns nil for a key that is absent.
func (r *reader) optionalBool(key string) *bool {
	if r.root.Get(key) == nil {
		return nil
	}
	return new(r.choice(key, "true", "false") == "true")
}

// boolOr returns the value of a key, or fallback if it is absent.
func (r *reader) boolOr(key string, fallback bool) bool {
	return *cmp.Or(r.optionalBool(key), &fallback)
}

// list returns the values of a key that must be a list.
func (r *reader) list(key string) []string {
	if r.root.Get(key) == nil {
		return nil
	}
	return r.listOf(r.root.Get(key), key)
}

// listOf is list for any node. what names the node in errors.
func (r *reader) listOf(node *strictyaml.Node, what string) []string {
	if node.Form != strictyaml.List {
		r.rejectAt(node, "%s must be a list, such as [first, second]", what)
		return nil
	}
	return algo.Map(node.Items, func(item *strictyaml.Node) string { return r.textOf(item, "an element of "+what) })
}

// plainWord matches a value that a shell can take neither for syntax, nor for several arguments, a flag or a path.
var plainWord = lazyregexp.New(`^[A-Za-z0-9][A-Za-z0-9._-]*$`)

// CheckSettings rejects a value for a setting that the file does not list, unless it is a plain word. The options may
// come from the directory of somebody else's run, which must not decide what the file's commands do.
func (f *File) CheckSettings(options map[string]string) error {
	for _, setting := range f.Settings {
		value, chosen := options[setting.Name]
		if chosen && !slices.Contains(setting.Vary, value) && !plainWord().MatchString(value) {
			return fmt.Errorf("invalid value %q for the setting %s; expected a number or a plain word, "+
				"or a value that the cluster file lists", value, setting.Name)
		}
	}
	return nil
}

// AdapterConfig adds the file's workload and options to what the user has chosen. Disposable tells the adapter
// that the whole store is Pinyon's own, and is thrown away afterwards.
func (f *File) AdapterConfig(chosen adapter.Config) adapter.Config {
	options := maps.Clone(f.Options)
	maps.Copy(options, chosen.Options)
	for _, setting := range f.Settings {
		delete(options, setting.Name) // these are for the file's commands
	}
	return adapter.Config{
		Attach:     true,
		Disposable: true,
		Workload:   cmp.Or(chosen.Workload, f.Workload),
		Options:    options,
		File:       f.HTTP,

		Model:        chosen.Model,
		ModelCommand: chosen.ModelCommand,
	}
}
