package statement

// This file finds the tables of an SQL statement by the keywords before them.

import (
	"slices"
	"strings"
)

// A role is what a statement does with a table.
type role uint8

const (
	noTable role = iota
	mentioned
	changed
)

// A scope is the whole statement, or the part of it in one pair of parentheses.
type scope struct {
	verb    string // such as "select"; empty in the arguments of a function, where FROM has other meanings
	next    role   // of the table that is expected next
	listed  role   // of a table after a comma or a JOIN
	isInto  bool   // the next table may have a list of columns, so a parenthesis after it is no call of a function
	defines string // the name that WITH gives to this scope
}

var (
	// modifiers may stand between a keyword and its table.
	modifiers = setOf("only lateral table low_priority high_priority delayed ignore into")
	// clauses end a list of tables.
	clauses = setOf("where set group order having limit offset fetch window union intersect except returning " +
		"values when for")
	// notTables may stand where a table is expected.
	notTables = setOf("dual outfile dumpfile")
	// UPDATE after one of these words begins no statement, as in FOR UPDATE and ON DUPLICATE KEY UPDATE.
	beforeOtherUpdate = setOf("for key do on then")
	// These functions release an advisory lock. If a call does so before its commit, another can read the old data.
	unlockFunctions = setOf("release_lock release_all_locks pg_advisory_unlock pg_advisory_unlock_all")
)

// advisoryLocks stands for all such locks, as if they were a table. Their names are values, which are not kept.
const advisoryLocks = "(advisory locks)"

type tableFinder struct {
	tokens
	found   *Statement
	scopes  []scope
	defined map[string]bool // the names of WITH queries, which are no tables
	pending string          // the name of the WITH query whose definition comes next
}

// findTables adds the tables of one statement to s.Names and s.Changes.
func findTables(one tokens, s *Statement) {
	f := tableFinder{tokens: one, found: s, scopes: []scope{{}}, defined: map[string]bool{}}
	for i := 0; i < len(one); i++ {
		current := &f.scopes[len(f.scopes)-1]
		keyword := one.keyword(i)
		switch {
		case keyword == "(" || keyword == "[":
			if unlockFunctions[one.keyword(i-1)] {
				s.addName(advisoryLocks, changed)
			}
			f.open(current, i)
		case keyword == ")" || keyword == "]":
			f.close()
		case one.keyword(i-1) == ".": // a column, even if it is spelled like a keyword
		case current.next != noTable && (modifiers[keyword] || current.verb == "lock" && keyword == "tables"):
		case f.readKeyword(current, i):
		case current.next != noTable:
			i = f.readTable(current, i)
		case current.verb == "with" && one[i].isName() && f.pending == "" && keyword != "recursive":
			f.pending = one[i].lower
		}
	}
}

// open enters the parentheses at index i.
func (f *tableFinder) open(outer *scope, i int) {
	var inner scope
	if outer.next != noTable { // a subquery, or a join in parentheses
		inner = scope{next: outer.next, listed: outer.listed}
		outer.next = noTable
	}
	if before := f.keyword(i - 1); outer.verb == "with" && (before == "as" || before == "materialized") {
		inner.defines = f.pending
		f.pending = ""
	}
	f.scopes = append(f.scopes, inner)
}

func (f *tableFinder) close() {
	if last := len(f.scopes) - 1; last > 0 {
		// The name counts only from here on, because inside its definition it may mean a table.
		f.defined[f.scopes[last].defines] = true
		f.scopes = f.scopes[:last]
	}
}

// readKeyword notes what the token at index i says about the tables after it. It returns false if it says nothing.
func (f *tableFinder) readKeyword(s *scope, i int) bool {
	keyword := f.keyword(i)
	before := f.keyword(i - 1)
	begin := func(next, listed role) {
		*s = scope{verb: keyword, next: next, listed: listed, defines: s.defines}
	}
	switch {
	case keyword == "select", keyword == "with" && (i == 0 || before == "(" || s.verb == "insert"):
		begin(noTable, noTable)
	case keyword == "insert" && f.keyword(i+1) != "(" && before != "then",
		i == 0 && (keyword == "replace" || keyword == "merge"):
		begin(changed, noTable)
		s.isInto = true
	case keyword == "update" && (!beforeOtherUpdate[before] || s.verb == "" && f.keyword(0) == "set"), // SET STATEMENT
		i == 0 && keyword == "truncate":
		begin(changed, changed)
	case keyword == "delete" && before != "on" && before != "then", i == 0 && keyword == "load":
		begin(noTable, noTable)
	case i == 0 && (keyword == "lock" || keyword == "table"):
		begin(mentioned, mentioned)
	case i == 0 && keyword == "copy":
		begin(f.roleInCopy(), noTable)
		s.isInto = true
	case keyword == "into":
		s.next = changed
		s.isInto = true
	case keyword == "from" && s.verb == "delete":
		s.next = changed
		s.listed = changed
	case keyword == "from" && before != "distinct" && (s.verb == "select" || s.verb == "update"),
		keyword == "using" && (s.verb == "delete" || s.verb == "merge") && !f.isColumnList(i+1):
		s.next = mentioned
		s.listed = mentioned
	case keyword == "join", keyword == "straight_join" && s.listed != noTable:
		s.next = max(s.listed, mentioned)
	case keyword == ",":
		s.next = s.listed
	case keyword == "update", clauses[keyword]:
		s.next = noTable
		s.listed = noTable
	default:
		return false
	}
	return true
}

// isColumnList tells the columns in "JOIN b USING (id)" from a subquery.
func (f *tableFinder) isColumnList(i int) bool {
	return f.keyword(i) == "(" && f.keyword(i+1) != "select"
}

// roleInCopy tells "COPY a FROM" from "COPY a TO".
func (f *tableFinder) roleInCopy() role {
	if f.keyword(1) != "(" && slices.ContainsFunc(f.tokens, func(t token) bool { return t.keyword() == "from" }) {
		return changed
	}
	return mentioned
}

// readTable reads the name at index i, with its schema, and returns the index of its last token.
func (f *tableFinder) readTable(s *scope, i int) int {
	role, isInto := s.next, s.isInto
	s.next = noTable
	s.isInto = false
	if !f.tokens[i].isName() || notTables[f.keyword(i)] {
		return i
	}
	for f.keyword(i+1) == "." && i+2 < len(f.tokens) && f.tokens[i+2].isName() {
		i += 2
	}
	name := f.tokens[i].lower
	isFunction := f.keyword(i+1) == "(" && !isInto
	if name != "" && !isFunction && (role == changed || !f.defined[name]) {
		f.found.addName(name, role)
	}
	return i
}

// addName adds a table or a key.
func (s *Statement) addName(name string, r role) {
	// The copy keeps the statement's text, with its values, from staying in memory.
	name = strings.Clone(strings.ToValidUTF8(name[:min(len(name), maxName)], "?"))
	if !slices.Contains(s.Names, name) {
		if len(s.Names) == maxNames {
			return
		}
		s.Names = append(s.Names, name)
	}
	if r == changed && !slices.Contains(s.Changes, name) {
		s.Changes = append(s.Changes, name)
	}
}
