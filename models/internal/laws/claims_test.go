package laws

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"pinyon"
	"pinyon/engine/history"
)

// claim is something that a sentence can say, and when it is true.
type claim struct {
	pattern string // a regular expression with placeholders
	regexp  *regexp.Regexp
	holds   func(r *reading, m meanings) bool
}

// meanings are the operations and the other words of a claim, in order.
type meanings struct {
	op   []op
	word []string
}

var placeholder = regexp.MustCompile(`OP|VALUE|WORD|GAP|TIME|NUMBER|TEXT`)

var placeholders = map[string]string{
	"OP":     `(op \d+ \(h.jsonl:\d+\)|(?:"[^"]*"|'[^']*')(?: on \w+)?(?: by p\d+| \((?:line|op) \d+\))?|\bp\d+(?: \((?:line|op) \d+\))?)`,
	"VALUE":  `(-?\d+|null|"[^"]*")`,
	"WORD":   `(\S+?)`,
	"TIME":   `([\d.]+ [mn]?s)`,
	"NUMBER": `(\d+)`,
	"TEXT":   `(.*?)`,
	"GAP":    `(\d+ ms |)`,
}

func says(pattern string, holds func(r *reading, m meanings) bool) *claim {
	expanded := placeholder.ReplaceAllStringFunc(pattern, func(p string) string { return placeholders[p] })
	return &claim{pattern: pattern, regexp: regexp.MustCompile(expanded), holds: holds}
}

var claims = slices.Concat(orderClaims, valueClaims, elementClaims, transactionClaims, findingClaims, distortionClaims,
	faultClaims)

var orderClaims = []*claim{
	says(`OP returned GAPbefore OP was called`, func(_ *reading, m meanings) bool {
		return m.op[0].ok() && m.op[0].before(m.op[1]) && lasts(m.word[0], m.op[0], m.op[1])
	}),
	says(`OP finished GAPbefore OP started`, func(_ *reading, m meanings) bool {
		return m.op[0].ok() && m.op[0].before(m.op[1]) && lasts(m.word[0], m.op[0], m.op[1])
	}),
	says(`^pWORD ran OP before OP`, func(_ *reading, m meanings) bool {
		return strconv.Itoa(m.op[0].Process) == m.word[0] && m.op[0].Process == m.op[1].Process && m.op[0].Call < m.op[1].Call
	}),
	says(`OP ran before OP in the same session`, func(_ *reading, m meanings) bool {
		return m.op[0].Process == m.op[1].Process && m.op[0].Call < m.op[1].Call
	}),
	says(`OP is impossible after OP`, func(r *reading, m meanings) bool {
		return m.op[1].ok() && (m.op[1].before(m.op[0]) || r.level != "")
	}),
	says(`OP is impossible in the initial state`, func(_ *reading, m meanings) bool { return m.op[0].ok() }),
	says(`No order of these operations explains OP\. For example, if it comes after OP`, func(r *reading, m meanings) bool { return !m.op[0].before(m.op[1]) || r.level != "" }),
	says(`OP (?:was|would explain it, but was) recorded as failed`, func(_ *reading, m meanings) bool { return m.op[0].Outcome == history.Fail }),
	says(`OP and OP both (?:got the lock|succeeded)`, func(_ *reading, m meanings) bool {
		return !slices.ContainsFunc(m.op, func(o op) bool { return !o.ok() || o.Out == "false" || o.Out == "null" && writes(o) == "" })
	}),
	says(`OP and OP both got the lock, and no release fits between them`, func(r *reading, m meanings) bool {
		return r.level != "" || r.onKey(m.op[0], func(o op) bool {
			mine := o.Client == m.op[0].Client || o.Client == m.op[1].Client
			return o.F == "release" && o.ok() && mine && m.op[0].before(o) && o.before(m.op[1])
		}) == 0
	}),
	says(`The history passes with --init '?WORD'?\. `, func(r *reading, m meanings) bool {
		// From that start the writes may change nothing, which the sentence need not foresee.
		o := pinyon.Options{Level: r.level, InitUnknown: m.word[0] == "unknown", Allow: []string{"nothing-changed"}}
		o.Init, _ = history.ParseValue(m.word[0])
		again, err := checkText(cmp.Or(r.text, r.h.String()), o)
		return err == nil && again.Kind == pinyon.Consistent
	}),
}

// writes is the value that o puts into a register or container, or "".
func writes(o op) string {
	switch from, to, _ := strings.Cut(strings.Trim(o.In, "[]"), ","); {
	case o.F == "cas" && (o.result() == "false" || from == to):
		return ""
	case o.F == "cas":
		return to
	case o.F == "put-with-ttl" && o.result() != "false":
		return from
	case o.F == "compare-and-delete" && o.result() == "false":
		return ""
	case o.F == "delete" && o.result() == "0", o.F == "add" && o.result() == "false": // they changed nothing
		return ""
	case strings.HasSuffix(o.F, "delete"), o.F == "clear":
		return "null"
	case slices.Contains([]string{"put", "put-with-ttl", "enqueue", "insert", "replace"}, o.F) && o.result() == "false", o.F == "get-or-put" && number.MatchString(o.result()):
		return ""
	case slices.Contains([]string{"read", "get", "contains", "remove", "trim"}, o.F):
		return ""
	}
	return o.In
}

// sees is the value that o found, or "".
func sees(o op) string {
	asksPresence := o.F == "exists" || o.F == "replace"
	if o.F == "delete" && o.result() == "0" || asksPresence && o.result() == "false" {
		return "null"
	}
	if o.F == "delete" && o.result() == "1" || asksPresence { // a count, not a value
		return ""
	}
	if from, _, _ := strings.Cut(strings.Trim(o.In, "[]"), ","); o.F == "cas" || o.F == "compare-and-delete" {
		return from
	}
	return o.result()
}

// shows reports whether the result of o has the element that w added.
func shows(o, w op) bool {
	switch {
	case o.F == "contains" || o.F == "remove":
		return o.In == w.In && o.result() == "true"
	case o.F == "add" || o.F == "append":
		return o.In == w.In && o.result() == "false"
	}
	return hasNumber(o.result(), number.FindString(w.In))
}

func mayWrite(o op, value string) bool { return writes(o) == value && o.Outcome != history.Fail }

var valueClaims = []*claim{
	says(`Nobody wrote VALUE(?: to this key)?, yet OP saw it`, func(r *reading, m meanings) bool {
		x, value := m.op[0], m.word[0]
		// A delete that found nothing saw null, and so did not write it.
		isWriter := func(o op) bool { return mayWrite(o, value) && (value != "null" || sees(o) != "null") }
		return (strings.Contains(x.In+x.result(), value) || sees(x) == value) && r.onKey(x, isWriter) == 0
	}),
	says(`^A value had been present for TIME\.`, func(r *reading, m meanings) bool {
		x := r.culprit()
		isPresentSince := func(o op) bool {
			deletes := func(d op) bool { return d.ok() && mayWrite(d, "null") && o.before(d) && d.before(x) }
			return o.ok() && isTime(m.word[0], x.Call-o.Return) && r.onKey(x, deletes) == 0
		}
		return sees(x) == "null" && r.onKey(x, isPresentSince) > 0
	}),
	says(`^An earlier result shows that the initial value was VALUE\.`, func(r *reading, m meanings) bool {
		x := r.culprit()
		return r.onKey(x, func(o op) bool { return o.ok() && o.Return < x.Return }) > 0
	}),
	says(`OP (?:returned .*before|before) OP(?: was called)?, and nobody wrote VALUE(?: to this key)? earlier`, func(r *reading, m meanings) bool {
		x, value := m.op[0], m.word[0]
		return r.onKey(x, func(o op) bool { return mayWrite(o, value) && !x.before(o) && o.id != x.id }) == 0
	}),
	says(`OP returned .*, and nobody changed the key's value to VALUE earlier`, func(r *reading, m meanings) bool {
		x, value := m.op[0], m.word[0]
		return r.onKey(x, func(o op) bool { return mayWrite(o, value) && sees(o) != value && !x.before(o) }) == 0
	}),
	says(`OP returned GAPbefore OP was called, and nobody wrote VALUE again\.`, func(r *reading, m meanings) bool {
		u, x, value := m.op[0], m.op[1], m.word[1]
		return sees(x) == value && r.onKey(x, func(o op) bool { return mayWrite(o, value) && u.before(o) && o.id != x.id }) == 0
	}),
	says(`OP returned GAPbefore OP was called, and nobody wrote VALUE again in between`, func(r *reading, m meanings) bool {
		u, x, value := m.op[0], m.op[1], m.word[1]
		return sees(x) == value && r.onKey(x, func(o op) bool { return mayWrite(o, value) && u.before(o) && !x.before(o) && o.id != x.id }) == 0
	}),
	says(`^OP saw OP(?:\.|,)`, func(_ *reading, m meanings) bool {
		return strings.HasSuffix(sees(m.op[0]), strings.TrimPrefix(writes(m.op[1]), `"`))
	}),
	says(`before OP(?: was called)?, yet .+ still saw the initial value`, func(r *reading, m meanings) bool {
		return sees(m.op[0]) == "null" || r.h.UnknownStart
	}),
	says(`^The operation on line WORD wrote VALUE, but was recorded as failed; OP saw it`, func(r *reading, m meanings) bool {
		line, _ := strconv.Atoi(m.word[0])
		i := slices.IndexFunc(r.all(), func(o op) bool { return o.line == line })
		if i < 0 {
			return false
		}
		w, x := r.all()[i], m.op[0]
		wrote := strings.Contains(w.In, m.word[1]) || writes(w) == m.word[1]
		return w.Outcome == history.Fail && wrote && strings.Contains(x.In+x.result(), m.word[1])
	}),
	says(`OP was lost: nobody saw its value afterwards, and OP succeeded as if`, func(r *reading, m meanings) bool {
		u, y := m.op[0], m.op[1]
		return y.ok() && writes(y) != "" && u.ok() && r.onKey(y, func(o op) bool { return o.ok() && y.before(o) && sees(o) == writes(u) && o.Out != "false" }) == 0
	}),
}

var elementClaims = []*claim{
	says(`OP and OP returned the same element, but it was added only once`, func(r *reading, m meanings) bool {
		return m.op[0].result() == m.op[1].result() && r.onKey(m.op[0], func(o op) bool { return mayWrite(o, m.op[0].Out) }) == 1
	}),
	says(`OP returned GAPbefore OP was called, yet .+ found nothing. The element never came out`, func(r *reading, m meanings) bool {
		return r.onKey(m.op[0], func(o op) bool { return o.result() == m.op[0].In && isTake(o) && !o.before(m.op[0]) }) == 0
	}),
	says(`OP returned GAPbefore OP was called, yet .+ found nothing. The element came out only later`, func(r *reading, m meanings) bool {
		return r.onKey(m.op[0], func(o op) bool { return o.result() == m.op[0].In && isTake(o) && !o.before(m.op[1]) }) > 0
	}),
	says(`skipped the element added by OP, and that element never came out`, func(r *reading, m meanings) bool {
		return r.onKey(m.op[0], func(o op) bool { return o.result() == m.op[0].In && isTake(o) }) == 0
	}),
	says(`OP returned GAPbefore OP was called, but neither that result nor any later one shows the write`, func(r *reading, m meanings) bool {
		w, x := m.op[0], m.op[1]
		return w.F == "txn" || r.onKey(w, func(o op) bool { return o.Call >= x.Call && shows(o, w) }) == 0
	}),
	says(`^OP shows OP\.`, func(_ *reading, m meanings) bool {
		return m.op[0].F == "txn" || shows(m.op[0], m.op[1]) || m.op[0].In == m.op[1].In
	}),
	says(`the result includes OP, which was called after the missing write had returned`, func(r *reading, m meanings) bool {
		return m.op[0].F == "txn" || shows(r.culprit(), m.op[0])
	}),
	says(`(?:lost:|lost, from|" and|" to) OP(?:\.$|, unless| and| to)`, func(r *reading, m meanings) bool {
		return !strings.Contains(r.Conclusion, "acknowledged") || m.op[0].ok() && m.op[0].before(r.culprit())
	}),
}

// stepValues lists the values of the steps of a transaction on a key: its reads, or its writes.
func stepValues(o op, key string, reads bool) (values []string) {
	text := o.In
	if reads {
		text = o.result()
	}
	v, _ := history.ParseValue(text)
	list, _ := v.Elems()
	for _, step := range list {
		if parts, _ := step.Elems(); len(parts) == 3 && parts[1].Label() == key && (parts[0].Label() == "r") == reads {
			values = append(values, number.FindAllString(parts[2].Text(), -1)...)
			values = append(values, parts[2].Text())
		}
	}
	return values
}

func didRead(o op, key, value string) bool  { return slices.Contains(stepValues(o, key, true), value) }
func didWrite(o op, key, value string) bool { return slices.Contains(stepValues(o, key, false), value) }

const wrote = `the VALUE that OP (?:wrote|appended|added)`

var transactionClaims = []*claim{
	says(`^OP read `+wrote+` to key WORD(?:,|\.$)`, func(_ *reading, m meanings) bool {
		return didRead(m.op[0], m.word[1], m.word[0]) && didWrite(m.op[1], m.word[1], m.word[0])
	}),
	says(`^OP read key WORD without `+wrote, func(_ *reading, m meanings) bool {
		return stepValues(m.op[0], m.word[0], true) != nil && didWrite(m.op[1], m.word[0], m.word[1])
	}),
	says(`^OP read the initial value of key WORD, not `+wrote, func(_ *reading, m meanings) bool {
		return (didRead(m.op[0], m.word[0], "null") || didRead(m.op[0], m.word[0], "0")) && didWrite(m.op[1], m.word[0], m.word[1])
	}),
	says(`Nobody wrote VALUE to key WORD, but OP read it`, func(r *reading, m meanings) bool {
		value, key := m.word[0], m.word[1]
		return didRead(m.op[0], key, value) && r.onKey(m.op[0], func(o op) bool { return o.Outcome != history.Fail && didWrite(o, key, value) }) == 0
	}),
	says(`OP found VALUE in key WORD where OP found VALUE`, func(_ *reading, m meanings) bool {
		return didRead(m.op[0], m.word[1], m.word[0]) && didRead(m.op[1], m.word[1], m.word[2])
	}),
	says(`OP and OP both (?:changed|wrote) key WORD[, ]`, func(_ *reading, m meanings) bool {
		return stepValues(m.op[0], m.word[0], false) != nil && stepValues(m.op[1], m.word[0], false) != nil
	}),
	says(`lost in key WORD: from line WORD on, no read has the VALUE`, func(r *reading, m meanings) bool {
		key, value := m.word[0], m.word[2]
		line, _ := strconv.Atoi(m.word[1])
		all := r.all()
		return !slices.ContainsFunc(all, func(o op) bool { return o.line >= line && didRead(o, key, value) }) &&
			slices.ContainsFunc(all, func(o op) bool { return o.ok() && o.line < line && didWrite(o, key, value) })
	}),
}

var findingClaims = []*claim{
	says(`(op \d+ \(h.jsonl:\d+\))`, func(r *reading, _ meanings) bool { return r.meant(r.about).Op != nil }),
	says(`OP (?:read|dequeued|returned|had returned) VALUE(?:,|\.| twice| before| after)`, func(_ *reading, m meanings) bool {
		return m.op[0].F == "txn" || hasNumber(m.op[0].result(), m.word[0])
	}),
	says(`OP missed VALUE, `, func(_ *reading, m meanings) bool { return m.op[0].ok() && !hasNumber(m.op[0].Out, m.word[0]) }),
	says(`OP missed VALUE, which was known since OP, and no later read saw it`, func(r *reading, m meanings) bool {
		x := m.op[0]
		return m.op[1].ok() && m.op[1].before(x) && r.onKey(x, func(o op) bool { return o.F == "read" && x.before(o) && hasNumber(o.result(), m.word[0]) }) == 0
	}),
	says(`VALUE, enqueued by OP`, func(_ *reading, m meanings) bool { return m.op[0].ok() && hasNumber(m.op[0].In, m.word[0]) }),
	says(`(?:by|add,|invalidation,) OP, (?:which|had) failed`, func(_ *reading, m meanings) bool { return m.op[0].Outcome == history.Fail }),
	says(`whose add, OP, was acknowledged`, func(_ *reading, m meanings) bool { return m.op[0].ok() }),
	says(`OP (?:read|dequeued) VALUE, which was never (?:added|enqueued)`, func(r *reading, m meanings) bool {
		return r.onKey(m.op[0], func(o op) bool { return o.In == m.word[0] && o.Outcome != history.Fail }) == 0
	}),
	says(`OP returned VALUE after OP had returned`, func(_ *reading, m meanings) bool { return m.op[1].before(m.op[0]) }),
}
