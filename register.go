package pinyon

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"sync"

	"pinyon/consistency"
	"pinyon/engine/order"
	"pinyon/models"
	"pinyon/oracles"
)

// RegisterModel makes m available by its name to options, headers and proofs,
// for the rest of the program. docs/GO.md says how recorded values become its
// inputs and results. The name must not be taken.
func RegisterModel[S, In, Out any](m Model[S, In, Out]) error {
	e := typedEntry(m)
	return modelKind.register(e.Name, e)
}

// RegisterLevel is RegisterModel for a level.
func RegisterLevel(l consistency.Level) error {
	if l.Order == nil {
		return usagef("level %q has no Order", l.Name)
	}
	if slices.ContainsFunc(consistency.Levels(), func(i consistency.Info) bool { return i.Name == l.Name }) && !levelKind.newer(l.Name) {
		return usagef("level %q already exists", l.Name) // lookup misses one that needs parameters
	}
	return levelKind.register(l.Name, l)
}

// RegisterOracle is RegisterModel for an oracle.
func RegisterOracle(o order.Oracle) error {
	if o.Order == nil {
		return usagef("oracle %q has no Order", o.Name)
	}
	if _, err := oracles.Lookup(o.Name); err == nil {
		return usagef("oracle %q already exists", o.Name) // lookup misses one that needs bounds
	}
	o.Text = o.Name // any other text would be saved as YAML
	return oracleKind.register(o.Name, o)
}

// RegisteredModels lists the registered models, sorted by name.
func RegisteredModels() []models.Entry { return modelKind.own.all() }

// RegisteredLevels lists the registered levels, sorted by name.
func RegisteredLevels() []consistency.Level { return levelKind.own.all() }

// RegisteredOracles lists the registered oracles, sorted by name.
func RegisteredOracles() []order.Oracle { return oracleKind.own.all() }

// registry holds the program's own definitions of one kind.
type registry[T any] struct{ byName sync.Map }

func (r *registry[T]) snapshot() map[string]T {
	defs := map[string]T{}
	for name, def := range r.byName.Range {
		defs[name.(string)] = def.(T)
	}
	return defs
}

func (r *registry[T]) all() (list []T) {
	defs := r.snapshot()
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

func (k kind[T]) register(name string, def T) error {
	if ok, _ := regexp.MatchString(`^\pL[\pL\d_ -]*$`, name); !ok {
		return usagef("invalid %s name %q; expected a name such as my-%[1]s", k.flag, name)
	}
	if _, err := k.lookup(name); (err != nil || k.newer(name)) && name != allLevels && name != "none" {
		if _, taken := k.own.byName.LoadOrStore(name, def); !taken {
			return nil
		}
	}
	return usagef("%s %q already exists", k.flag, name)
}

// named returns a registered or built-in definition.
func (k kind[T]) named(name string) (T, error) {
	own := k.own.snapshot()
	if def, ok := own[name]; ok {
		return def, nil
	}
	def, err := k.lookup(name)
	if err != nil && len(own) > 0 {
		err = fmt.Errorf("%w; this program adds %s", err, strings.Join(slices.Sorted(maps.Keys(own)), ", "))
	}
	return def, err
}
