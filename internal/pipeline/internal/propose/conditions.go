package propose

// This file finds the conditions of writes, and the versions to which they refer.

import (
	"strings"

	"pinyon/internal/algo"
)

const (
	versionWords = "etag version ver revision rev generation gen cas index seq seqno token rv unique timestamp ts " +
		"vclock modrevision"
	conditionWords = "if ifmatch expected expect expecting compare cmp condition cond precondition where filter check"
)

// findConditions finds, for each write, the column with the value or the version that it expects. A condition that it
// overlooks is left without a role, and so becomes a question.
func (t *table) findConditions() error {
	if t.isSQL || t.family != keyValues && t.family != transactions {
		return nil
	}
	for _, op := range t.having("put insert update replace cas delete compare-and-delete") {
		// The user may have named an input that has the condition too.
		in := op.column("in")
		if len(op.columns["in"]) > 1 || op.rows[0].isList(in) || in != "" && op.is("compare-and-delete") {
			continue
		}
		needsOne := op.is("cas compare-and-delete")
		// In replace(key, a, b) and remove(key, a), the condition is the argument after the key.
		positions := algo.Filter(t.free(op), func(c string) bool { return isPositional(c) && !isResult(c) })
		hasExtraArgument := op.is("cas replace") && len(positions) == 2 ||
			op.is("compare-and-delete delete") && len(positions) == 1
		isCondition := func(c string) bool { return under(c, conditionWords) }
		condition := t.pickFor(op, "if", wanted{
			orElse: func(c string) bool {
				// Other names are conditions only in a request, or in an operation that must have one.
				isAsked := needsOne || strings.Contains(c, ".") && (t.isArgument(c) || under(c, "url uri path"))
				isEarlier := named(c, "old from prev previous last "+versionWords) && !named(c, "new ts timestamp")
				isExtra := hasExtraArgument && c == positions[0]
				return isCondition(c) || isAsked && isEarlier && !isInDocument(c) || isExtra
			},
			must: func(c string) bool {
				isForm := named(c, "target result op operator consistency serial term policy") // it says how to compare
				isForOthers := t.has("cas") && !op.is("cas") && t.isZeroField(op, c)
				isExpression := strings.ContainsAny(strings.TrimRight(texts(op.rows, c)[0], "="), "=<>(*")
				return !isResult(c) && !isExpression && !isForm && !isForOthers && !repeatsKey(op, c)
			},
			prefer: []test{isCondition},
		})
		if condition == "" && needsOne {
			return lacks("if."+op.name, "the condition of "+op.name)
		}
	}
	return nil
}

// findVersions decides whether the conditions name values or versions. For versions, it finds the column in which each
// operation shows the version of its value.
func (t *table) findVersions() error {
	var conditions, expected []string
	for _, op := range t.operations {
		conditions = append(conditions, op.columns["if"]...)
		expected = append(expected, texts(op.rows, op.column("if"))...)
	}
	namesVersions := anyNamed(conditions, versionWords+" match ifmatch") && !anyNamed(conditions, "value")
	namesValues := t.has(countingVerbs) || overlap(expected, t.writtenTexts()) > 0
	// In a log without values, the versions stand in for them.
	readsVersions := t.has("get") && named(t.having("get")[0].column("out"), "etag")
	if conditions == nil || namesValues && !namesVersions || readsVersions {
		return nil
	}
	isExpected := func(c string) bool { return overlap(texts(t.rows, c), expected) > 0 }
	isFound := false
	for _, op := range t.having(storingVerbs + " " + readingVerbs + " " + countingVerbs) {
		version := t.pickFor(op, "version", wanted{
			words: versionWords, prefer: []test{isExpected},
			orElse: func(c string) bool { return named(c, digestWords) && isExpected(c) },
			must: func(c string) bool {
				return !named(c, "create created lock") && (isExpected(c) || !named(c, "ts timestamp index seq"))
			},
		})
		isFound = isFound || version != ""
	}
	switch {
	case isFound:
		remark(&t.out.Notes, "%s is taken as the version that a write expects. It is checked through the value of "+
			"that version.", conditions[0])
	case namesVersions:
		return lacks("version", "the versions to which "+conditions[0]+" refers")
	default:
		remark(&t.out.MayExcuse, "the condition in %s is taken as a value, although no row writes any of those. If it "+
			"is a version, add %s", conditions[0], inMap("version", "COLUMN"))
	}
	return nil
}
