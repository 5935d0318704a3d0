package report

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"pinyon/engine/spec"
	"pinyon/internal/phrase"
)

// details says what was read, by which rules it was checked, and how each key fared.
func (t *text) details() {
	v, c := t.in.Verdict, t.in.Verdict.Counts
	t.line("%s: %s, %s, %s pending", cmp.Or(t.in.Path, "history"),
		counted(c.OK+c.Fail+c.Info, "operation", "operations"), counted(c.Keys, "key", "keys"), number(c.Info))
	for _, l := range t.in.Import {
		t.line("  import       %s", l)
	}
	t.line("  counts       %s", t.counts())
	oracles := ""
	if len(t.in.Oracles) > 0 {
		oracles = ", oracle " + strings.Join(t.in.Oracles, ", ")
	}
	t.line("  assumptions  model %s, level %s%s", v.Model, spellOutBound(t.in.Level), oracles)
	for _, meaning := range t.in.Rules.Meanings() {
		t.line("               %s", meaning)
	}
	if rules := t.in.unusualRules(); rules != nil {
		t.line("               not the default: %s", strings.Join(rules, ", "))
	}
	t.statements()
	t.table(v.Parts)
	t.plan()
	t.tested()
	t.pendingWrites()
	t.line("  elapsed      %s", v.Elapsed.Round(time.Millisecond))
}

// counts says what became of the operations.
func (t *text) counts() string {
	c := t.in.Verdict.Counts
	const pending = "pending, which may or may not have taken effect"
	return phrase.JoinNonEmpty("; ",
		countedIfAny(c.Info, pending, pending),
		countedIfAny(c.Fail, "failed and was dropped", "failed and were dropped"),
		countedIfAny(t.in.Rules.Observed, "refused cas counts as a read", "refused cas count as reads"),
		counted(c.Constrained, "result checked", "results checked"))
}

// table writes a line for each part, in columns.
func (t *text) table(rows []spec.Part) {
	var key, ops, verdict, states int // widths
	for _, p := range rows {
		key, ops = max(key, length(t.key(p))), max(ops, len(counted(p.Ops, "op", "ops")))
		verdict, states = max(verdict, len(kindWord(p))), max(states, len(counted(p.States, "state", "states")))
	}
	for _, p := range rows {
		word := paint(kindWord(p), p.Kind, t.o.Color) + strings.Repeat(" ", verdict-len(kindWord(p)))
		s := fmt.Sprintf("  %-*s  %*s  %s  %*s", key, t.key(p), ops, counted(p.Ops, "op", "ops"), word,
			states, counted(p.States, "state", "states"))
		s += fmt.Sprintf("  %s by %s", p.Elapsed.Round(time.Millisecond), cmp.Or(p.Engine, "nothing"))
		if p.Reason != "" {
			s += "  " + printable(p.Reason)
		}
		t.painted(s)
	}
}

// key names a part in the table.
func (t *text) key(p spec.Part) string {
	switch {
	case p.Key != "":
		return printable(p.Key)
	case t.in.Verdict.Split:
		return "(no key)"
	}
	return "(all)"
}
