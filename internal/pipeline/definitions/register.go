package definitions

// A Go program can register models, levels and oracles of its own, which options and headers can then name like
// built-in ones. This file keeps those registries, decides which names are free, and looks names up. Package
// pinyon calls it from RegisterModel, RegisterLevel and RegisterOracle.

import (
	"fmt"
	"maps"
	"regexp"
	"strings"

	"pinyon/consistency"
	"pinyon/engine/order"
	"pinyon/internal/algo"
	"pinyon/internal/pipeline/errs"
)

// RegisterLevel is Levels.Register for a level that it validates first.
func RegisterLevel(l consistency.Level) error {
	if l.Order == nil {
		return errs.Usagef("level %q has no Order", l.Name)
	}
	return Levels.Register(l.Name, l)
}

// RegisterOracle is Oracles.Register for an oracle that it validates first.
func RegisterOracle(o order.Oracle) error {
	if o.Order == nil {
		return errs.Usagef("oracle %q has no Order", o.Name)
	}
	return Oracles.Register(o.Name, knownByName(o))
}

// knownByName returns o with its name as its Text, also once it has been given settings. Any other text would be saved
// as YAML.
func knownByName(o order.Oracle) order.Oracle {
	o.Text = o.Name
	if withSettings := o.WithSettings; withSettings != nil {
		o.WithSettings = func(settings []string) (order.Oracle, error) {
			other, err := withSettings(settings)
			other.Name = o.Name
			return knownByName(other), err
		}
	}
	return o
}

// Registered returns the program's own definitions, by name.
func (k *kind[T]) Registered() map[string]T {
	k.mu.Lock()
	defer k.mu.Unlock()
	return maps.Clone(k.registered)
}

// List returns the program's own definitions, sorted by name.
func (k *kind[T]) List() []T {
	defs := k.Registered()
	return algo.Map(algo.SortedKeys(defs), func(name string) T { return defs[name] })
}

// Register adds def for the rest of the program. It takes the place of a built-in model or oracle of that name, so that
// a new built-in one breaks no program. No name can be registered twice.
func (k *kind[T]) Register(name string, def T) error {
	// A name starts with a letter, and has no character that marks a file, a parameter or a list.
	if ok, _ := regexp.MatchString(`^\pL[\pL\d_ -]*$`, name); !ok {
		return errs.Usagef("invalid %s name %q; expected a name such as my-%[1]s", k.flag, name)
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	// "all" (AllLevels) and "none" have a meaning of their own in --level and --oracle.
	// A level cannot be replaced, because much code knows the built-in ones by their names.
	_, notBuiltIn := k.lookup(name)
	isBuiltInLevel := k.flag == "level" && notBuiltIn == nil
	if _, taken := k.registered[name]; taken || isBuiltInLevel || name == AllLevels || name == "none" {
		return errs.Usagef("%s %q already exists", k.flag, name)
	}
	k.registered[name] = def
	return nil
}

// Named returns a registered or built-in definition.
func (k *kind[T]) Named(name string) (T, error) {
	own := k.Registered()
	if def, ok := own[name]; ok {
		return def, nil
	}
	def, err := k.lookup(name)
	if err != nil && len(own) > 0 {
		err = fmt.Errorf("%w; this program adds %s", err, strings.Join(algo.SortedKeys(own), ", "))
	}
	return def, err
}
