package pinyon

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"strings"

	"pinyon/consistency"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/models"
	"pinyon/oracles"
)

// Definitions are a model, a level and oracles, ready to use. A zero field is
// unspecified; Oracles that are empty but not nil mean none.
type Definitions struct {
	Model   models.Entry // an analysis has only a Name
	Level   consistency.Level
	Oracles []order.Oracle

	files   map[string]string // base names of the YAML files, by content
	unasked bool              // Level is the default
}

// IsFile reports whether the name of a model, level or oracle refers to a YAML
// file: it contains a path separator or ends in .yaml or .yml.
func IsFile(name string) bool {
	return strings.ContainsRune(name, filepath.Separator) || strings.HasSuffix(name, ".yaml") || strings.HasSuffix(name, ".yml")
}

// Resolve validates the options and loads the definitions they name. Unless h is
// nil, it takes the rest from h's header, whose YAML files must be next to
// h.Path. Checks call it themselves; use it to fail before expensive work.
func (o Options) Resolve(h *history.About) (Definitions, error) {
	d := o.Definitions
	d.files = map[string]string{}
	maps.Copy(d.files, o.Definitions.files)
	if o.Level == allLevels {
		o.Level = ""
	}
	err := o.validate()
	if err == nil {
		err = d.fill(o.Model, o.Level, o.Oracles, nil)
	}
	if err == nil && h != nil {
		d.unasked = d.Level.Name == "" && h.Header.Level == ""
		err = d.fill(h.Header.Model, cmp.Or(h.Header.Level, "linearizable"), h.Header.Oracles, h)
	}
	return d, err
}

// fitDefaultLevel replaces the default level, if s has no real time, by what is left
// of it. It returns the notices that say so.
func (d *Definitions) fitDefaultLevel(s *spec.Subject) []string {
	if !d.unasked || !s.View.NoRealTime() {
		return nil
	}
	name := "sequential"
	if s.Transactional {
		name = "strong-session-serializable"
	}
	d.Level, _ = consistency.LookupLevel(name)
	return []string{"the history has no times, so the level is " + name + " instead of the default, linearizable"}
}

// fill loads what is still unspecified. The names are from the header of from,
// or from the options if it is nil.
func (d *Definitions) fill(model, level string, oracles []string, from *history.About) (err error) {
	if !d.hasModel() && model != "" {
		load := func(r modelRule) (models.Entry, error) { return modelKind.resolve(r.model, from, d.files) }
		if d.Model, err = eachModel(model, load); err != nil {
			return err
		}
	}
	if _, ok := d.analysis(); ok && from != nil {
		return nil // an analysis ignores the header's level and oracles
	}
	if d.Level.Name == "" && d.Level.Order == nil && level != "" {
		if d.Level, err = levelKind.resolve(level, from, d.files); err != nil {
			return err
		}
	}
	if d.Oracles != nil || len(oracles) == 0 {
		return nil
	}
	d.Oracles = []order.Oracle{}
	for _, name := range oracles {
		if name == "none" {
			continue
		}
		o, err := oracleKind.resolve(name, from, d.files)
		if err != nil {
			return err
		}
		d.Oracles = append(d.Oracles, o)
	}
	return nil
}

func (d *Definitions) hasModel() bool { return d.Model.Name != "" || d.Model.Bind != nil }

// analysis returns the analysis that takes the model's place, if any.
func (d *Definitions) analysis() (models.Analysis, bool) {
	if d.Model.Bind != nil || d.Model.Name == "" { // the lookup costs more than a small check
		return models.Analysis{}, false
	}
	a, err := models.LookupAnalysis(d.Model.Name)
	return a, err == nil
}

// kind is one kind of definition.
type kind[T any] struct {
	flag   string
	lookup func(name string) (T, error)
	load   func(path string, text []byte) (T, error)
	own    *registry[T]
}

var (
	modelKind  = kind[models.Entry]{"model", lookupModel, models.Load, new(registry[models.Entry])}
	levelKind  = kind[consistency.Level]{"level", consistency.LookupLevel, consistency.LoadLevel, new(registry[consistency.Level])}
	oracleKind = kind[order.Oracle]{"oracle", lookupOracle, oracles.Load, new(registry[order.Oracle])}
)

func lookupModel(name string) (models.Entry, error) {
	if a, err := models.LookupAnalysis(name); err == nil {
		return models.Entry{Name: a.Name}, nil
	}
	e, err := models.Lookup(name)
	if err != nil && !strings.Contains(name, ":ttl=") {
		all := names(models.Analyses(), func(a models.Analysis) string { return a.Name })
		err = fmt.Errorf("%w; analyses are %s; a file ends in .yaml", err, strings.Join(all, ", "))
	}
	return e, err
}

func lookupOracle(name string) (order.Oracle, error) {
	if err := oracles.CheckBounds(name); err != nil {
		return order.Oracle{}, err
	}
	o, err := oracles.Lookup(name)
	if err != nil {
		all := names(oracles.Builtin(), func(o order.Oracle) string { return o.Name })
		err = fmt.Errorf("%w; expected one of %s, none, or a YAML file", err, strings.Join(all, ", "))
	}
	return o, err
}

// resolve returns a named definition, or loads a file and adds it to files.
// The name is from the header of from, or from the options if it is nil.
func (k kind[T]) resolve(name string, from *history.About, files map[string]string) (def T, err error) {
	if !IsFile(name) {
		if def, err = k.named(name); err == nil {
			return def, nil
		}
		if from != nil {
			return def, located(from.Path, malformedf("header: %w", err))
		}
		return def, usagef("--%s: %w", k.flag, err)
	}
	if from != nil {
		if name, err = beside(from, k.flag, name); err != nil {
			return def, err
		}
	}
	text, err := os.ReadFile(name)
	if err != nil && from != nil {
		return def, located(from.Path, fmt.Errorf("header: %s %w (expected next to the history; --%[1]s overrides the header)", k.flag, unreadable(err)))
	}
	if err != nil {
		return def, unreadable(err)
	}
	files[string(text)] = filepath.Base(name)
	return k.parse(name, string(text))
}

func (k kind[T]) parse(path, text string) (T, error) {
	def, err := k.load(path, []byte(text))
	if err != nil {
		err = located(path, &classed{ErrMalformed, err})
	}
	return def, err
}

// beside returns the path of a file that a header names. A history must not
// reach into other directories.
func beside(h *history.About, flag, name string) (string, error) {
	if name != filepath.Base(name) {
		return "", located(h.Path, malformedf("header: %s %q: must be a file next to the history, not a path (use --%[1]s for that)", flag, name))
	}
	return filepath.Join(filepath.Dir(h.Path), name), nil
}

// Save names the specified definitions in h and copies their YAML files into
// dir, so that a history with this header can be checked there on its own. It
// overwrites nothing: a copy whose name is taken gets a number.
func (d Definitions) Save(dir string, h *history.Header) error {
	var errs []error
	keep := func(flag, name, text string) string {
		if text == "" {
			return name
		}
		name, err := saveAs(dir, cmp.Or(d.files[text], flag), text)
		errs = append(errs, err)
		return name
	}
	h.Model = cmp.Or(savedModel(d.Model, keep), h.Model)
	h.Level = cmp.Or(keep("level", d.Level.Name, d.Level.Text()), h.Level)
	if d.Oracles != nil {
		h.Oracles = names(d.Oracles, func(o order.Oracle) string { return keep("oracle", o.Name, oracleSource(o)) })
	}
	return errors.Join(errs...)
}

// oracleSource is the YAML of an oracle, or "" if it is built in.
func oracleSource(o order.Oracle) string {
	if o.Text == o.Name {
		return ""
	}
	return o.Text
}

// saveAs stores text in dir under name or a numbered variant, which it returns.
// An identical file is reused.
func saveAs(dir, name, text string) (string, error) {
	if !IsFile(name) {
		name += ".yaml"
	}
	ext := filepath.Ext(name)
	stem := strings.TrimSuffix(name, ext)
	for n := 2; ; n++ {
		path := filepath.Join(dir, name)
		file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o644)
		if err == nil {
			_, err = file.WriteString(text)
			return name, errors.Join(err, file.Close())
		}
		if !errors.Is(err, fs.ErrExist) {
			return "", err
		}
		if old, err := os.ReadFile(path); err == nil && string(old) == text {
			return name, nil
		}
		name = fmt.Sprintf("%s-%d%s", stem, n, ext)
	}
}
