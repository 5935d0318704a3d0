package harness

// This file reads the keys of a cluster file that say how its store recovers and what may be done to it: its
// actions, the faults that it survives, and the settings that the profile swarm varies. It also runs the actions.

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"pinyon/engine/history/strictyaml"
	"pinyon/faultnet"
	"pinyon/harness/adapter"
	"pinyon/internal/phrase"
)

// readRecovery reads what counts as having recovered from faults.
func (r *clusterFileReader) readRecovery(file *ClusterFile) {
	file.claim.RecoverWithin = r.duration("recover_within")
	file.claim.AllowUnavailable = r.choice("allow_unavailable", "true", "false") == "true"
	file.primaryOnly = r.optionalBool("primary_only")
	file.converges = r.optionalBool("converges")
	file.durable = r.optionalBool("durable")
	file.claim.LogErrors = r.list("log_errors")
	r.checkPartOfClaim("log_errors", Claim{LogErrors: file.claim.LogErrors})
}

// readFaults reads the faults that the store supports, and what makes them more likely to find a bug.
func (r *clusterFileReader) readFaults(file *ClusterFile) {
	file.actions = map[string]string{}
	r.eachPair("actions", func(name *strictyaml.Node, script string) {
		file.actions[name.Text] = script
		file.claim.Actions = append(file.claim.Actions, adapter.Action{Name: name.Text})
	})
	r.checkPartOfClaim("actions", Claim{Actions: file.claim.Actions})

	for _, name := range r.list("survives") {
		file.claim.Survives = append(file.claim.Survives, faultnet.Kind(name))
	}
	r.checkPartOfClaim("survives", Claim{Survives: file.claim.Survives})

	file.claim.Moments = r.list("moments")
	r.checkPartOfClaim("moments", Claim{Moments: file.claim.Moments})

	file.claim.Files = r.list("files")
	r.checkPartOfClaim("files", Claim{Files: file.claim.Files})
}

// checkPartOfClaim applies the rules for an adapter's claim to what one key has supplied, so that an error has the
// line of that key.
func (r *clusterFileReader) checkPartOfClaim(key string, part Claim) {
	if err := part.checkFaultFields(); err != nil {
		r.reject(key, "%v", err)
	}
}

// readSettings reads the variables that have several values. Each becomes an option, whose default is the first.
func (r *clusterFileReader) readSettings(file *ClusterFile) {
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
		isVariable := variableName.MatchString(name.Text) && name.Text == strings.ToUpper(name.Text)
		if !isVariable || strings.HasPrefix(name.Text, "PINYON_") {
			r.rejectAt(name, "settings: expected a name of capital letters, digits and underscores that does not "+
				"begin with PINYON_")
		}
		values := r.listOf(settings.Items[i], "settings: "+name.Text)
		if len(values) == 0 {
			r.rejectAt(name, "settings: %s needs at least one value", name.Text)
			return
		}
		file.settings = append(file.settings, adapter.Option{
			Name:    name.Text,
			Default: values[0],
			Vary:    values,
			Doc:     "a variable for the commands of the cluster file",
		})
	}
}

// optionalBool returns nil for a key that is absent.
func (r *clusterFileReader) optionalBool(key string) *bool {
	if r.root.Get(key) == nil {
		return nil
	}
	return new(r.choice(key, "true", "false") == "true")
}

// list returns the values of a key that must be a list.
func (r *clusterFileReader) list(key string) []string {
	if r.root.Get(key) == nil {
		return nil
	}
	return r.listOf(r.root.Get(key), key)
}

// listOf is list for any node. what names the node in errors.
func (r *clusterFileReader) listOf(node *strictyaml.Node, what string) []string {
	if node.Form != strictyaml.List {
		r.rejectAt(node, "%s must be a list, such as [first, second]", what)
		return nil
	}
	var values []string
	for _, item := range node.Items {
		values = append(values, r.textOf(item, "an element of "+what))
	}
	return values
}

// overridePromises gives an adapter's claim what the file says of recovery and faults. Whatever the adapter knows of
// its own server's actions, files and log does not apply, since the file may start another server.
func (f *ClusterFile) overridePromises(c *Claim) {
	c.RecoverWithin = f.claim.RecoverWithin
	c.AllowUnavailable = f.claim.AllowUnavailable
	if f.primaryOnly != nil {
		c.PrimaryOnly = *f.primaryOnly
	}
	if f.converges != nil {
		c.Converges = *f.converges
	}
	if f.durable != nil {
		c.Durable = *f.durable
	}
	c.LogErrors = f.claim.LogErrors
	c.Actions = f.claim.Actions
	c.Survives = f.claim.Survives
	c.Moments = f.claim.Moments
	c.Files = f.claim.Files

	c.Options = slices.Clone(c.Options)
	for i, option := range c.Options {
		if _, fixedByFile := f.options[option.Name]; option.Server || fixedByFile {
			c.Options[i].Vary = nil
		}
	}
	c.Options = append(c.Options, f.settings...)
}

// plainWord matches a value that a shell can take neither for syntax, nor for several arguments, a flag or a path.
var plainWord = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9._-]*$`)

// checkSettings rejects a value for a setting that the file does not list, unless it is a plain word. The options may
// come from the directory of somebody else's run, which must not decide what the file's commands do.
func (f *ClusterFile) checkSettings(options map[string]string) error {
	for _, setting := range f.settings {
		value, chosen := options[setting.Name]
		if chosen && !slices.Contains(setting.Vary, value) && !plainWord.MatchString(value) {
			return fmt.Errorf("invalid value %q for the setting %s; expected a number or a plain word, "+
				"or a value that the cluster file lists", value, setting.Name)
		}
	}
	return nil
}

// settingVariables returns the file's settings as NAME=VALUE, with the values that the user or the profile swarm has
// chosen.
func (d *clusterFileTarget) settingVariables() []string {
	var variables []string
	for _, setting := range d.file.settings {
		value, chosen := d.config.Options[setting.Name]
		if !chosen {
			value = setting.Default
		}
		variables = append(variables, setting.Name+"="+value)
	}
	return variables
}

// Act runs the command of an action, and returns the last line that it printed. The command runs on the node to which
// the action is done. A node cannot add itself while it is down, so the commands that change the membership run on
// another node.
func (d *clusterFileTarget) Act(
	ctx context.Context, _ map[string]string, action, node string, random int64,
) (effect string, err error) {
	variables := []string{fmt.Sprint("PINYON_RANDOM=", random)}
	candidates := []string{node}
	if action == adapter.RemoveMember || action == adapter.AddMember {
		variables = append(variables, "PINYON_MEMBER="+node, "PINYON_MEMBER_IP="+d.ipOf(node))
		candidates = slices.DeleteFunc(slices.Clone(d.cluster.Topology.Nodes), func(id string) bool { return id == node })
	}
	i := slices.IndexFunc(candidates, func(id string) bool {
		server := d.cluster.Process(id)
		return server.Alive() && !server.Stopped()
	})
	if i < 0 {
		return "", fmt.Errorf("no node that could run the action %s is up", action)
	}
	output, err := d.runOnNode(ctx, candidates[i], d.file.actions[action], variables...)
	d.logOutput(candidates[i], action, output)
	if err != nil || len(output.stdout) == 0 {
		return "", err
	}
	return phrase.OneLine(d.scrub(output.stdout[len(output.stdout)-1])), nil
}
