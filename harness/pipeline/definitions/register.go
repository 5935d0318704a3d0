package definitions

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"pinyon/consistency"
	"pinyon/engine/order"
	"pinyon/harness/pipeline/errs"
	"pinyon/oracles"
)

// RegisterLevel is Levels.Register for a level that it validates first.
func RegisterLevel(l consistency.Level) error {
	if l.Order == nil {
		return errs.Usagef("level %q has no Order", l.Name)
	}
	if slices.ContainsFunc(consistency.Levels(), func(i consistency.Info) bool { return i.Name == l.Name }) && !Levels.newer(l.Name) {
		return errs.Usagef("level %q already exists", l.Name) // lookup misses one that needs parameters
	}
	return Levels.Register(l.Name, l)
}

// RegisterOracle is Oracles.Register for an oracle that it validates first.
func RegisterOracle(o order.Oracle) error {
	if o.Order == nil {
		return errs.Usagef("oracle %q has no Order", o.Name)
	}
	if _, err := oracles.Lookup(o.Name); err == nil {
		return errs.Usagef("oracle %q already exists", o.Name) // lookup misses one that needs bounds
	}
	o.Text = o.Name // any other text would be saved as YAML
	return Oracles.Register(o.Name, o)
}

// Registered returns the program's own definitions, by name.
func (k kind[T]) Registered() map[string]T {
	defs := map[string]T{}
	for name, def := range k.own.Range {
		defs[name.(string)] = def.(T)
	}
	return defs
}

// List returns the program's own definitions, sorted by name.
func (k kind[T]) List() (list []T) {
	defs := k.Registered()
	for _, name := range slices.Sorted(maps.Keys(defs)) {
		list = append(list, defs[name])
	}
	return list
}

// newerModels are built-in names that a program may have used first. Its own wins.
var newerModels = strings.Fields("at-least-once-queue block client-monotonic-ids extent fenced-lease generation lease monotonic-ids namespace page-cache stream txn-counter txn-set watch kafka")

// newer reports whether name is one of newerModels, or the one level of that sort.
func (k kind[T]) newer(name string) bool {
	return k.flag == "model" && slices.Contains(newerModels, name) || k.flag == "level" && name == "session"
}

// Register adds def for the rest of the program. The name must not be taken.
func (k kind[T]) Register(name string, def T) error {
	if ok, _ := regexp.MatchString(`^\pL[\pL\d_ -]*$`, name); !ok {
		return errs.Usagef("invalid %s name %q; expected a name such as my-%[1]s", k.flag, name)
	}
	if _, err := k.lookup(name); (err != nil || k.newer(name)) && name != AllLevels && name != "none" {
		if _, taken := k.own.LoadOrStore(name, def); !taken {
			return nil
		}
	}
	return errs.Usagef("%s %q already exists", k.flag, name)
}

// Named returns a registered or built-in definition.
func (k kind[T]) Named(name string) (T, error) {
	own := k.Registered()
	if def, ok := own[name]; ok {
		return def, nil
	}
	def, err := k.lookup(name)
	if err != nil && len(own) > 0 {
		err = fmt.Errorf("%w; this program adds %s", err, strings.Join(slices.Sorted(maps.Keys(own)), ", "))
	}
	return def, err
}
