package statements

// This file asks the product for its keys, settings and oracles, and requires a row for each.

import (
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"pinyon/oracles"
)

// listed returns the words that an error message lists in the group of the pattern, or nil if it does not match.
func listed(err error, pattern string) []string {
	if err == nil {
		return nil
	}
	match := regexp.MustCompile(pattern).FindStringSubmatch(err.Error())
	if match == nil {
		return nil
	}
	return regexp.MustCompile(`, (?:and |or )?| and | or `).Split(match[1], -1)
}

// The error messages that list the choices.
const (
	keysPattern     = `its keys are ([\w, ]+)`
	settingsPattern = `it has ([\w, -]+)$`
	valuesPattern   = `must be (?:one of )?([\w, -]+), not "?nonsense`
)

func hasRow(prefix string) bool {
	return slices.ContainsFunc(rows, func(r row) bool { return strings.HasPrefix(r.name, prefix) })
}

func hasRowNamed(name string) bool {
	return slices.ContainsFunc(rows, func(r row) bool { return r.name == name || strings.HasPrefix(r.name, name+",") })
}

func TestEveryKeyHasARow(t *testing.T) {
	errorOf := func(lines string) error {
		_, err := oracles.Load("my-store.yaml", []byte(fileText(lines)))
		return err
	}
	keys := listed(errorOf("nonsense: 1"), keysPattern)
	if !slices.Contains(keys, "order_by") {
		t.Fatalf("cannot find the keys in: %v", errorOf("nonsense: 1"))
	}
	var lines []string
	for _, key := range keys {
		if !slices.Contains(unbreakableKeys, key) && !hasRow(key+":") {
			t.Errorf("the key %s has no row", key)
		}
		for _, rest := range []string{bySeq, fiveLines, oneLog} {
			for _, value := range listed(errorOf(rest+key+": nonsense"), valuesPattern) {
				lines = append(lines, key+": "+value)
			}
		}
	}
	slices.Sort(lines)
	for _, line := range slices.Compact(lines) {
		if !hasRowNamed(line) {
			t.Errorf("%q has no row", line)
		}
	}
	// If a message changes, its values must not drop out of this test.
	for _, s := range settings {
		if line := fileLine(s.text); hasRowNamed(line) && !slices.Contains(lines, line) {
			t.Errorf("no error message offers %q", line)
		}
	}
}

func TestEveryBuiltInOracleHasARow(t *testing.T) {
	offered := map[string]bool{}
	for _, o := range oracles.Builtin() {
		// The name of a row may have a bound.
		i := slices.IndexFunc(builtInRows, func(r row) bool { return strings.HasPrefix(r.name+":", o.Name+":") })
		if i < 0 {
			t.Errorf("the oracle %s has no row", o.Name)
			continue
		}
		r := builtInRows[i]
		if r.oracle.WithSettings == nil {
			continue
		}
		errorOf := func(setting string) error {
			_, err := r.oracle.WithSettings([]string{setting})
			return err
		}
		var texts []string
		for _, name := range listed(errorOf("nonsense=1"), settingsPattern) {
			for _, value := range listed(errorOf(name+"=nonsense"), valuesPattern) {
				texts = append(texts, name+"="+value)
			}
		}
		if len(texts) == 0 {
			t.Errorf("cannot find the settings of %s in: %v", r.name, errorOf("nonsense=1"))
		}
		for _, assumption := range r.oracle.Assumptions {
			for _, alternative := range assumption.Alternatives {
				texts = append(texts, alternative.Setting)
				if alternative.Guess != "" {
					texts = append(texts, alternative.Guess)
				}
			}
		}
		for _, text := range texts {
			offered[text] = true
			if !hasRowNamed(r.name+":"+text) && !hasRowNamed(r.name+","+text) {
				t.Errorf("the setting %s of %s has no row", text, r.name)
			}
		}
	}
	for _, s := range settings {
		if !s.isOptional && !offered[s.text] && !hasRowNamed(fileLine(s.text)) {
			t.Errorf("no oracle has the setting %s", s.text)
		}
	}
}

func TestEveryFieldOfATupleHasARow(t *testing.T) {
	for _, field := range reflect.VisibleFields(reflect.TypeFor[oracles.Tuple]()) {
		if field.IsExported() && !hasRowNamed("Tuple."+field.Name) {
			t.Errorf("the field %s of oracles.Tuple has no row", field.Name)
		}
	}
}
