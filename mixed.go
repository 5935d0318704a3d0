package pinyon

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/models"
)

// modelRule is one PATTERN=MODEL of Options.Model or of a header.
type modelRule struct{ pattern, model string }

// modelRules splits a list of them, in which a bare model is the default. It
// returns nil for the name of one model.
func modelRules(text string) (rules []modelRule) {
	if _, err := os.Stat(text); err == nil {
		return nil
	}
	patterned := false
	for item := range strings.SplitSeq(text, ",") {
		head, _, _ := strings.Cut(item, ":ttl=")
		at, pattern := strings.LastIndex(head, "="), "*"
		if at >= 0 {
			patterned, pattern = true, strings.TrimSpace(item[:at])
		}
		rules = append(rules, modelRule{pattern, strings.TrimSpace(item[at+1:])})
	}
	if !patterned {
		return nil
	}
	return rules
}

// eachModel loads one model, or each of several.
func eachModel(text string, load func(modelRule) (models.Entry, error)) (models.Entry, error) {
	var rules []models.Rule
	for _, r := range modelRules(text) {
		e, err := load(r)
		if err != nil {
			return e, err
		}
		rules = append(rules, models.Rule{Pattern: r.pattern, Model: e})
	}
	if rules == nil {
		return load(modelRule{model: text})
	}
	return models.Mixed(rules...), nil
}

// headerModel is Options.Model as a header has it: with files next to the history.
func headerModel(text string) string {
	e, _ := eachModel(text, func(r modelRule) (models.Entry, error) { return models.Entry{Name: filepath.Base(r.model)}, nil })
	return e.Name
}

// savedModel names e after keep has stored its files.
func savedModel(e models.Entry, keep func(flag, name, text string) string) string {
	rules := names(e.Rules, func(r models.Rule) string { return r.Pattern + "=" + savedModel(r.Model, keep) })
	return cmp.Or(strings.Join(rules, ", "), keep("model", e.Name, e.Text))
}

// modelTexts are the files of several models, by pattern; nil if there are none.
func modelTexts(e models.Entry) (texts map[string]string) {
	for _, r := range e.Rules {
		if r.Model.Text == "" {
			continue
		}
		if texts == nil {
			texts = map[string]string{}
		}
		texts[r.Pattern] = r.Model.Text
	}
	return texts
}

// findKey returns the spelling of a key that is among known.
func findKey(key string, known []string) (string, bool) {
	for _, name := range []string{key, history.ParseLabel(key).Label(), history.String(key).Label()} {
		if slices.Contains(known, name) {
			return name, true
		}
	}
	if i := slices.IndexFunc(known, func(name string) bool { return history.Readable(name) == key }); i >= 0 {
		return known[i], true
	}
	return "", false
}

// followKey points Options.Key at the object that the model made of a recorded key,
// such as the directories that a rename joins.
func (o *Options) followKey(h *history.Raw, v *history.View) error {
	if _, ok := findKey(*o.Key, v.KeyName); ok {
		return nil
	}
	key, ok := findKey(*o.Key, history.NewView(h).KeyName)
	var objects []string
	for x := 0; ok && x < v.N; x++ {
		if name := v.KeyName[v.Key[x]]; h.Key(int(v.Ops[x])) == key && !slices.Contains(objects, name) {
			objects, o.Key = append(objects, name), &name
		}
	}
	if len(objects) > 1 {
		return usagef("--key: %s has several objects; choose one of '%s'", key, strings.Join(objects, "', '"))
	}
	return nil
}

// ignore leaves out the operations that Options.Ignore names.
func (l *loaded) ignore(patterns []string) {
	h, ignored, count := l.raw, map[string]bool{}, map[string]int{}
	var keep []int32
	for i := range h.Len() {
		f := h.F(i)
		if count[f]++; count[f] == 1 {
			ignored[f] = slices.ContainsFunc(patterns, func(p string) bool { return models.MatchesOperation(p, f) })
		}
		if !ignored[f] {
			keep = append(keep, int32(i))
		}
	}
	all := slices.Sorted(maps.Keys(count))
	for _, p := range patterns {
		if !slices.ContainsFunc(all, func(f string) bool { return models.MatchesOperation(p, f) }) {
			l.report.Warnings = append(l.report.Warnings, fmt.Sprintf("--ignore: no operation is named %q; %s", p, didYouMean(p, all, "nothing was left out for it")))
		}
	}
	if len(keep) < h.Len() {
		dropped := names(slices.DeleteFunc(all, func(f string) bool { return !ignored[f] }), func(f string) string { return fmt.Sprintf("%d %s", count[f], f) })
		l.raw, l.unfiltered, l.report.Warnings = h.Select(keep), h, append(l.report.Warnings, "ignored operations: "+strings.Join(dropped, ", "))
	}
}
