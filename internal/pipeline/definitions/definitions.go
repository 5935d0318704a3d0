package definitions

// This file resolves names to definitions. Package pipeline calls Set.Fill twice, first with the names from the
// options and then with those from the header, so that the options win. Set.Save does the reverse for a history
// that is written out, and Kind.Stored loads a definition from a proof.

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"unicode"

	"pinyon/consistency"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
	"pinyon/internal/pipeline/errs"
	"pinyon/models"
	"pinyon/oracles"
)

// Set is pinyon.Definitions: a model, a level and oracles. A zero field is
// unspecified; Oracles that are empty but not nil mean none.
type Set struct {
	Model   models.Entry // or an analysis; see Entry.Analysis
	Level   consistency.Level
	Oracles []order.Oracle
	// The base name of each YAML file that was loaded, by its content; Save reuses the names.
	Files map[string]string
}

// AllLevels is the name that asks for a report on every level. The verdict is that of the level that the history
// claims.
const AllLevels = "all"

// IsFile reports whether the name of a definition refers to a YAML file.
func IsFile(name string) bool {
	return strings.ContainsRune(name, filepath.Separator) ||
		strings.HasSuffix(name, ".yaml") || strings.HasSuffix(name, ".yml")
}

// Fill loads each definition that d still lacks, if a name is given for it. from is the history whose header has
// the names, or nil if they come from the options.
func (d *Set) Fill(model, level string, oracles []string, from *history.About) (err error) {
	if !d.HasModel() && model != "" || from != nil && d.IsProgramIn(model) {
		// model may be a list of models for different keys. EachModel loads each, and combines them.
		load := func(r ModelRule) (models.Entry, error) { return Models.Resolve(r.Model, from, d.Files) }
		if d.Model, err = EachModel(model, load); err != nil {
			return err
		}
	}
	if a, ok := d.Model.Analysis(); ok {
		d.Model = a.Entry() // the caller may have given only its name
		if from != nil {
			return nil // an analysis ignores the header's level and oracles
		}
	}
	if d.Level.Name == "" && d.Level.Order == nil && level != "" {
		if d.Level, err = Levels.Resolve(level, from, d.Files); err != nil {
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
		o, err := resolveOracle(name, from, d.Files)
		if err != nil {
			return err
		}
		d.Oracles = append(d.Oracles, o)
	}
	return nil
}

// resolveOracle is Oracles.Resolve, and also takes the name of a registered oracle with settings.
func resolveOracle(name string, from *history.About, files map[string]string) (order.Oracle, error) {
	base, settings, hasSettings := strings.Cut(name, ":")
	own := Oracles.Registered()[base]
	if !hasSettings || own.WithSettings == nil {
		return Oracles.Resolve(name, from, files)
	}
	o, err := own.WithSettings(strings.Split(settings, ","))
	if err != nil {
		return o, errs.Usagef("invalid oracle %q: %w", name, err)
	}
	return o, nil
}

// HasModel reports whether a model or an analysis is specified.
func (d *Set) HasModel() bool { return d.Model.Name != "" || d.Model.Bind != nil }

// Kind finds the definitions of one kind (models, levels or oracles): built in, registered, or in a file. Its
// methods are described at kind, the only implementation. It is an interface so that packages that import this one
// do not compile the generic methods again.
type Kind[T any] interface {
	Named(name string) (T, error)
	Resolve(name string, from *history.About, files map[string]string) (T, error)
	Stored(path, name, text string) (T, error)
	Register(name string, def T) error
	Registered() map[string]T
	List() []T
}

type kind[T any] struct {
	flag      string                       // the name of the kind and of its flag: "model", "level" or "oracle"
	lookup    func(name string) (T, error) // finds a built-in definition
	parseYAML func(path string, text []byte) (T, error)

	mu         sync.Mutex
	registered map[string]T // the program's own definitions, by name; guarded by mu
}

// The kinds of definition.
var (
	Models Kind[models.Entry] = &kind[models.Entry]{
		flag: "model", lookup: lookupModel, parseYAML: models.Load,
		registered: map[string]models.Entry{},
	}
	Levels Kind[consistency.Level] = &kind[consistency.Level]{
		flag: "level", lookup: consistency.LookupLevel, parseYAML: consistency.LoadLevel,
		registered: map[string]consistency.Level{},
	}
	Oracles Kind[order.Oracle] = &kind[order.Oracle]{
		flag: "oracle", lookup: lookupOracle, parseYAML: oracles.Load,
		registered: map[string]order.Oracle{},
	}
)

// lookupModel finds a built-in analysis or model. Unless the name has parameters, after a colon, the error lists
// the choices.
func lookupModel(name string) (models.Entry, error) {
	if strings.HasPrefix(name, ProgramPrefix) {
		return models.Entry{}, fmt.Errorf("the model %q is a program, and a name cannot start one; "+
			"give its command line with --model-command", name)
	}
	if a, err := models.LookupAnalysis(name); err == nil {
		return a.Entry(), nil
	}
	e, err := models.Lookup(name)
	if err != nil && !strings.Contains(name, ":") {
		all := phrase.Each(models.Analyses(), func(a models.Analysis) string { return a.Name })
		err = fmt.Errorf("%w; analyses are %s; a file ends in .yaml; a program needs --model-command",
			err, strings.Join(all, ", "))
	}
	return e, err
}

// lookupOracle finds a built-in oracle. An oracle that takes a bound on staleness as a parameter, as in
// "applied-staleness:k=3", must be given one.
func lookupOracle(name string) (order.Oracle, error) {
	if err := oracles.CheckBounds(name); err != nil {
		return order.Oracle{}, err
	}
	o, err := oracles.Lookup(name)
	if err != nil {
		all := phrase.Each(oracles.Builtin(), func(o order.Oracle) string { return o.Name })
		err = fmt.Errorf("%w; expected one of %s, none, or a YAML file", err, strings.Join(all, ", "))
	}
	return o, err
}

// Resolve returns the definition with this name, or loads the file with this name and records it in files (see
// Set.Files). from is the history whose header has the name, or nil if it comes from the options.
func (k *kind[T]) Resolve(name string, from *history.About, files map[string]string) (def T, err error) {
	if !IsFile(name) {
		if def, err = k.Named(name); err == nil {
			return def, nil
		}
		if from != nil {
			return def, errs.Located(from.Path, errs.Malformedf("header: %w", err))
		}
		return def, errs.Usagef("--%s: %w", k.flag, err)
	}
	if from != nil {
		if name, err = PathBeside(from, k.flag, name); err != nil {
			return def, err
		}
	}
	text, err := os.ReadFile(name)
	if err != nil && from != nil {
		return def, errs.Located(from.Path, fmt.Errorf("header: %s %w "+
			"(expected next to the history; --%[1]s overrides the header)", k.flag, errs.Unreadable(err)))
	}
	if err != nil {
		return def, errs.Unreadable(err)
	}
	files[string(text)] = filepath.Base(name)
	return k.parse(name, string(text))
}

func (k *kind[T]) parse(path, text string) (T, error) {
	def, err := k.parseYAML(path, []byte(text))
	if err != nil {
		err = errs.Located(path, errs.In(errs.ErrMalformed, err))
	}
	return def, err
}

// PathBeside returns the path of a file that the header of h names. The file must be in the directory of the
// history, since a history must not reach into other directories. flag is for the error message.
func PathBeside(h *history.About, flag, name string) (string, error) {
	if name != filepath.Base(name) {
		return "", errs.Located(h.Path, errs.Malformedf("header: %s %q: must be a file next to the history, "+
			"not a path (use --%[1]s for that)", flag, name))
	}
	return filepath.Join(filepath.Dir(h.Path), name), nil
}

// Save writes the names of the definitions into the header h, and copies their YAML files into dir, overwriting
// nothing. A history with that header, in dir, is then checked with the same definitions.
func (d Set) Save(dir string, h *history.Header) error {
	var failures []error
	// saveFile returns the name for the header: that of the saved file if the definition has a text.
	saveFile := func(flag, name, text string) string {
		if text == "" {
			return name
		}
		name, err := saveAs(dir, cmp.Or(d.Files[text], flag), text)
		failures = append(failures, err)
		return name
	}
	h.Model = cmp.Or(savedModel(d.Model, saveFile), h.Model)
	h.Level = cmp.Or(saveFile("level", d.Level.Name, d.Level.Text()), h.Level)
	if d.Oracles != nil {
		h.Oracles = phrase.Each(d.Oracles, func(o order.Oracle) string {
			return saveFile("oracle", OracleName(o), OracleSource(o))
		})
	}
	return errors.Join(failures...)
}

// OracleName returns the name that selects a built-in or registered oracle together with its settings, such as
// "key-version:deletes=restart".
func OracleName(o order.Oracle) string {
	switch {
	case len(o.Settings) == 0:
		return o.Name
	case strings.Contains(o.Name, ":"): // it has bounds
		return o.Name + "," + strings.Join(o.Settings, ",")
	}
	return o.Name + ":" + strings.Join(o.Settings, ",")
}

// HintsOf returns the names of the hints that the oracles read.
func HintsOf(oracles []order.Oracle) []string {
	return slices.Concat(algo.Map(oracles, func(o order.Oracle) []string { return o.Hints })...)
}

// OracleSource is the YAML of an oracle, or "" if it is built in or registered. Such an oracle has its name as its
// Text.
func OracleSource(o order.Oracle) string {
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

// Stored returns a definition that the proof at path records: it parses text, or looks up name if text is empty.
func (k *kind[T]) Stored(path, name, text string) (T, error) {
	if text != "" {
		return k.parse(fmt.Sprintf("%s: %s %s", path, k.flag, name), text)
	}
	def, err := k.Named(name)
	if err != nil {
		err = errs.Malformedf("%s: %w", path, err)
	}
	return def, err
}

// StoredOracle is Oracles.Stored for a name that may omit its bound on staleness, as in old proofs. The bound is
// then 0.
func StoredOracle(path, name, text string) (order.Oracle, error) {
	strict := Oracles.(*kind[order.Oracle])
	lenient := &kind[order.Oracle]{
		flag: strict.flag, lookup: oracles.Lookup, parseYAML: strict.parseYAML, registered: strict.Registered(),
	}
	return lenient.Stored(path, name, text)
}

// WordsOf returns the words of a level from a YAML file. Among them are the hints that it reads, to choose the class
// of each operation.
func WordsOf(level consistency.Level) []string {
	return strings.FieldsFunc(level.Text(), func(c rune) bool {
		return c != '_' && !unicode.IsLetter(c) && !unicode.IsDigit(c)
	})
}
