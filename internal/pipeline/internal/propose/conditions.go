package propose

// This file finds the conditions of writes, and the versions to which they refer.

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

const (
	versionWords = "etag version ver revision rev generation gen cas index seq seqno token rv unique timestamp ts " +
		"vclock modrevision"
	conditionWords = "if ifmatch expected expect expecting compare cmp condition cond precondition where filter check"
)

// expressionWithValue matches a DynamoDB condition that compares one attribute with one value, such as #v = :old.
var expressionWithValue = regexp.MustCompile(`^#?\w+ ?= ?(:\w+)$`)

// findConditions finds, for each write, the column with the value or the version that it expects.
func (t *table) findConditions() error {
	if t.isSQL || t.family != keyValues && t.family != transactions {
		return nil
	}
	for _, op := range t.having("put insert update replace cas delete compare-and-delete") {
		// The input may be the holder of a lock, or a list that has the condition too.
		if in := op.column("in"); in != "" && (!op.stated["in"] || len(op.columns["in"]) > 1 || op.rows[0].isList(in)) ||
			op.stated["if"] {
			continue
		}
		candidates := slices.DeleteFunc(t.free(op), func(c string) bool {
			// These parts of etcd's comparisons say only what is compared, and how.
			isForm := under(c, conditionWords) && strings.Contains(c, ".") && named(c, "target result op operator") ||
				t.repeatsKey(op, c)
			isForOthers := t.has("cas") && !op.is("cas") && t.isZeroField(op, c)
			return isResult(c) || isForm || isForOthers || t.stated.isUnused(c) ||
				named(c, "consistency serial term policy")
		})
		condition := ""
		for _, column := range candidates {
			if !under(column, conditionWords) && !isFilter(column, candidates) || condition != "" {
				continue
			}
			condition = column
			if m := expressionWithValue.FindStringSubmatch(texts(op.rows, column)[0]); m != nil {
				at := slices.IndexFunc(candidates, func(c string) bool { return strings.Contains(c+".", "."+m[1]+".") })
				if at >= 0 && len(texts(op.rows, column)) == 1 {
					op.taken[column] = true
					condition = candidates[at]
				}
			}
		}
		// Other names are conditions only in a request, or in an operation that must have one.
		isAsked := func(column string) bool {
			return op.is("cas compare-and-delete") || strings.Contains(column, ".") &&
				(under(column, requestWords+" url uri path") ||
					strings.HasPrefix(column, strings.TrimSuffix(t.f, "0"))) &&
				!under(column, "item document doc body set")
		}
		condition = cmp.Or(condition, find(candidates, "old from prev previous last "+versionWords,
			func(c string) bool {
				return isAsked(c) && !named(c, "new ts timestamp") && !(named(c, "index") && len(texts(t.rows, c)) == 1)
			}), find(candidates, "prev previous last old "+versionWords, func(c string) bool {
			return t.namesEarlierVersion(op, c)
		}))
		if positions := slices.DeleteFunc(candidates,
			func(c string) bool { return !isPositional(c) }); condition == "" &&
			len(positions) > 0 && op.is("cas compare-and-delete replace delete") &&
			len(positions) == map[bool]int{true: 2, false: 1}[op.is("cas replace")] {
			condition = positions[0]
		}
		op.set("if", condition)
		if condition == "" && op.is("cas compare-and-delete") {
			return fmt.Errorf("no column seems to hold the condition of %s; name it with %s", op.name,
				inMap("if."+op.name, "COLUMN"))
		}
	}
	return nil
}

// isFilter reports whether a column is in the filter of a call such as updateOne({v: 1}, {$set: {v: 2}}), and names the
// field that the call sets. columns are those of the same operation.
func isFilter(column string, columns []string) bool {
	arguments, field, isInFirst := strings.Cut(column, ".0.")
	return isInFirst && slices.Contains(columns, arguments+".1.$set."+field)
}

// namesEarlierVersion reports whether a column holds the version that a write expects, although its name does not say
// so. That is evident if a write that was refused or got no answer fills it, with a version that was shown before.
func (t *table) namesEarlierVersion(op *operation, column string) bool {
	var shown []string
	isEvident := false
	for _, r := range t.rows {
		if r.op == op && r.has(column) {
			if !slices.Contains(shown, r.value(column)) && r.value(column) != "0" && r.value(column) != "-1" {
				return false
			}
			isEvident = true
		}
		for _, other := range r.leaves {
			if named(other, versionWords) && r.has(other) && (r.op != op || other != column) {
				shown = append(shown, r.value(other))
			}
		}
	}
	return isEvident && len(texts(t.rows, column)) > 0 && named(column, versionWords) && !op.is("delete") ||
		isEvident && named(column, versionWords) && slices.ContainsFunc(t.having("put update replace cas"),
			func(other *operation) bool { return other.column("if") == column })
}

// repeatsKey reports whether a column only repeats the key in the rows of an operation.
func (t *table) repeatsKey(op *operation, column string) bool {
	return slices.ContainsFunc(op.columns["key"], func(key string) bool {
		return all(filling(op.rows, column), func(r *row) bool { return r.value(column) == r.value(key) }) &&
			(!isNumber(op.rows[0].value(key)) || named(column, keyWords))
	})
}

// resolveConditions decides whether the conditions name values or versions. For versions, it finds the column in which
// each operation shows the version of its value.
func (t *table) resolveConditions() error {
	var expected []string
	var first *operation
	namesVersions := false
	for _, op := range t.operations {
		if column := op.column("if"); column != "" {
			first = cmp.Or(first, op)
			expected = append(expected, texts(op.rows, column)...)
			namesVersions = namesVersions || named(column, versionWords+" match ifmatch") && !named(column, "value")
		}
	}
	if first == nil {
		return nil
	}
	isWritten := func(text string) bool { return t.written[text] }
	if !namesVersions && (slices.ContainsFunc(expected, isWritten) || t.has(countingVerbs)) || t.valuesAreVersions() {
		return nil
	}
	for _, op := range t.checked() {
		best := 0
		version := ""
		for _, column := range t.free(op) {
			score := 1 + 2*overlap(texts(t.rows, column), expected)
			if isSameKind(column, first.column("if")) {
				score += 2
			}
			if named(column, versionWords) && !named(column, "create created lock") && score > best &&
				!op.is("delete compare-and-delete exists list") &&
				(score > 1 || !named(column, "ts timestamp index seq")) {
				best = score
				version = column
			}
		}
		op.set("version", version)
	}
	if slices.ContainsFunc(t.operations, func(op *operation) bool { return op.column("version") != "" }) {
		remark(&t.out.Notes, "%s is taken as the version that a write expects. It is checked through the value of "+
			"that "+
			"version.", first.column("if"))
		return nil
	}
	if namesVersions {
		return fmt.Errorf("%s seems to be the version that a write expects, but no column shows the versions of the "+
			"values; name it with %s", first.column("if"), inMap("version", "COLUMN"))
	}
	remark(&t.out.MayExcuse, "the condition in %s is taken as a value, although no row writes any of those",
		first.column("if"))
	return nil
}

// valuesAreVersions reports whether the log has no values, so that the versions stand in for them.
func (t *table) valuesAreVersions() bool {
	return slices.ContainsFunc(t.having("get"), func(op *operation) bool { return named(op.column("out"), "etag") })
}

// isSameKind reports whether two columns are named for the same kind of version.
func isSameKind(a, b string) bool {
	return slices.ContainsFunc(strings.Fields(versionWords+" mod modify"), func(word string) bool {
		return named(a, word) && named(b, word)
	})
}
