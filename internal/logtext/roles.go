package logtext

// This file has the names that tell what a column holds. A draft of a mapping assigns columns by them, and the reader of
// tables holds a mapping against them.

import (
	"slices"
	"strings"

	"pinyon/internal/opname"
)

// Roles has the names that give a column its role, in the order of a draft. The role "value" stands for the input and
// the output. docs/reference/log-formats.md publishes this list.
var Roles = []struct{ Role, Names string }{
	{"process", "process client client_id thread session worker"},
	{"node", "node"},
	{"txn", "txn"},
	{"f", "f op operation method cmd command"},
	{"key", "key"},
	{"in", "in input arg argument"},
	{"out", "out output result reply answer response"},
	{"value", "value val"},
	{"invoke", "invoke start begin call"},
	{"return", "return end"},
	{"outcome", "outcome status"},
	{"error", "error"},
}

// FieldOf returns the last part of the path of a column.
func FieldOf(column string) string { return column[strings.LastIndex(column, ".")+1:] }

// CutUnit splits a name such as start_ms. Without such a suffix, unit is "".
func CutUnit(column string) (name, unit string) {
	name = strings.ToLower(FieldOf(column))
	for _, unit := range []string{"ns", "us", "ms", "s"} {
		if rest, hasUnit := strings.CutSuffix(name, "_"+unit); hasUnit {
			return rest, unit
		}
	}
	return name, ""
}

// RoleOf returns the role that the name of a column says, or "".
func RoleOf(column string) string {
	name, unit := CutUnit(column)
	isName := func(known string) bool { return opname.Squeeze(known) == opname.Squeeze(name) }
	for _, r := range Roles {
		if slices.ContainsFunc(strings.Fields(r.Names), isName) && (unit == "" || r.Role == "invoke" || r.Role == "return") {
			return r.Role
		}
	}
	return ""
}
