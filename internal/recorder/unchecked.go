package recorder

// This file keeps the stress tester from passing an object whose errors have hidden a whole kind of result. The
// checker learns nothing from a call that returned an error. So if a store reports a missing key as an error, no
// read ever says "not found", and lost writes go unnoticed.
//
// noteResults counts what each method has returned. At the end, hiddenResults describes the methods for which
// errors stand where a kind of result should be. The test then fails, unless StressOptions.AllowUnchecked names
// these methods.

import (
	"cmp"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// minErrorScripts is the number of scripts in which a method must return an error before the errors, and not
// chance, are taken as the cause of a missing kind of result, and the search for that result ends. Counting rounds
// would not do, since the rounds of one script are much alike.
const minErrorScripts = 20

// methodResults is what one method has returned, in the rounds that were checked.
type methodResults struct {
	errors     scriptCount
	firstError error
	// reads says that the method is a read or a scan, which should sometimes find something and sometimes nothing.
	reads bool
	// Among the calls without an error, empty counts those that found nothing or returned the zero value, and
	// nonEmpty the others.
	empty, nonEmpty int
	// hiddenZeros counts the scripts with an error in a call for which a custom model returns the zero value.
	hiddenZeros scriptCount
	// checkedZero says that such a call had no error. Its result may still not count as empty, as when
	// the object returns an empty slice, and the model a nil one.
	checkedZero bool
}

// A scriptCount counts the scripts in which something has happened.
type scriptCount struct {
	n    int
	last uint64 // the seed of the script that was counted last
}

// add counts s, unless it was the last script to be counted.
func (c *scriptCount) add(s script) {
	if c.n == 0 || c.last != s.seed {
		c.n++
		c.last = s.seed
	}
}

// resultsByMethod has the methodResults of a test, by the method's name.
type resultsByMethod map[string]*methodResults

// of returns the results of a method, and creates the entry if necessary.
func (all resultsByMethod) of(method string) *methodResults {
	if all[method] == nil {
		all[method] = &methodResults{}
	}
	return all[method]
}

// add counts one call, made in the script s.
func (m *methodResults) add(s script, empty bool, err error) {
	switch {
	case err != nil:
		m.errors.add(s)
		m.firstError = cmp.Or(m.firstError, err)
	case empty:
		m.empty++
	default:
		m.nonEmpty++
	}
}

// noteResults adds the calls of a round to the results of their methods.
func (t *trial) noteResults(ops round) {
	if t.tester.objectSpec.reference != nil {
		return // with a sequential implementation as the model, wrongRefusal checks the errors
	}
	all := t.progress.results
	// methods has the method of each step, and so is indexed by the site of a call.
	methods := t.script.methods()
	for _, op := range ops {
		switch {
		case errors.Is(op.err, errAborted): // the test itself gave up the transaction
		// a call of a custom model, whose method is named by its input
		case op.in.customIn != nil:
			all.of(op.in.F).add(t.script, reflect.ValueOf(op.out.customOut).Elem().IsZero(), op.err)
		case op.in.F == "txn":
			all.addTransaction(t.script, methods[op.site], op)
		default:
			// For these calls only the errors matter, so no result counts as empty.
			all.of(methods[op.site]).add(t.script, false, op.err)
		}
	}
	t.noteHiddenZero(ops)
}

// txnMethods are the functions of pinyon.Txn, by the verb of their steps.
var txnMethods = map[string]string{
	"r": "Txn.Get", "w": "Txn.Put", "delete": "Txn.Delete", "scan": "Txn.Scan", "append": "Txn.Append",
}

// addTransaction adds a call of a pinyon.Store, which is recorded as a list of steps. Update and View run a
// transaction, and each of its steps counts as a call of its own method, such as Txn.Get. An error counts for each
// step, since it keeps all of them from being checked.
func (all resultsByMethod) addTransaction(s script, method string, op loggedOp[*Op, result]) {
	asked, _ := op.in.In.Elems()
	answered, _ := op.out.value.Elems()
	for i, step := range asked {
		parts, _ := step.Elems() // the verb, the key and the value
		verb, _ := parts[0].Str()
		name := method
		if method == "Update" || method == "View" {
			name = txnMethods[verb]
			if verb == "r" && op.in.lists { // the transaction is on lists
				name = "Txn.List"
			}
		}
		if op.err == nil && i < len(answered) {
			parts, _ = answered[i].Elems()
		}
		rows, isList := parts[2].Elems()
		results := all.of(name)
		results.reads = verb == "r" || verb == "scan"
		results.add(s, parts[2] == history.Null || isList && len(rows) == 0, op.err)
	}
}

// noteHiddenZero asks a custom model which calls of a round should have returned the zero value, and counts
// whether they had an error. The model's state is known only until calls overlap, a call depends on time, or a
// call returns an error.
func (t *trial) noteHiddenZero(ops round) {
	if t.progress.errors == 0 || t.tester.objectSpec.returnsZero == nil {
		return
	}
	var calls []*Op
	for i, op := range ops {
		if op.in.timed || i+1 < len(ops) && ops[i+1].callSeq < op.retSeq {
			break
		}
		calls = append(calls, op.in)
		if op.err != nil {
			break
		}
	}
	_ = spec.Guarded(func() error { // the check reports a model that panics
		for i, zero := range t.tester.objectSpec.returnsZero(calls) {
			results := t.progress.results.of(ops[i].in.F)
			if zero && ops[i].err != nil {
				results.hiddenZeros.add(t.script)
			} else if zero {
				results.checkedZero = true
			}
		}
		return nil
	})
}

// hidden returns a message that says which results of the method errors may have hidden, and how to fix the test.
// suspects is the number of scripts with such errors. The results are "" and 0 if nothing seems hidden.
func (m *methodResults) hidden(method string) (problem string, suspects int) {
	switch {
	case m.errors.n == 0:
		return "", 0
	case m.empty+m.nonEmpty == 0:
		return fmt.Sprintf("every %s ended in an error, such as %q, so it was never checked. "+
			"Fix the cause of the error, or leave the call out of the test.", method, m.firstError), m.errors.n
	case m.reads && m.empty == 0:
		return fmt.Sprintf("%s never had an empty result, but ended in errors such as %q, "+
			"so lost writes cannot be noticed. "+
			"If that error means \"not found\", return a nil error instead, with ok = false or no rows.",
			method, m.firstError), m.errors.n
	case m.reads && m.nonEmpty == 0:
		return fmt.Sprintf("%s never found anything, but ended in errors such as %q, so no value was checked. "+
			"Fix the cause of the error.", method, m.firstError), m.errors.n
	case m.hiddenZeros.n > 0 && m.empty == 0 && !m.checkedZero:
		return fmt.Sprintf("where the model returns the zero value, %s always ended in an error, such as %q, "+
			"so that result was never checked. If the error is an answer, such as \"not found\", "+
			"make it part of the result, and return a nil error.", method, m.firstError), m.hiddenZeros.n
	}
	return "", 0
}

// hiddenResults describes the kinds of result that errors have kept from being checked. It includes a method only
// if it had such errors in at least least scripts, and the options do not allow that. It returns "" if there is no
// such method.
func (st *stressTester) hiddenResults(least int) string {
	var problems string
	var names []string
	for _, method := range algo.SortedKeys(st.total.results) {
		problem, suspects := st.total.results[method].hidden(method)
		if suspects >= least && !st.mayBeUnchecked(method) {
			problems += problem + "\n"
			names = append(names, method)
		}
	}
	if names == nil {
		return ""
	}
	if st.total.scripts < fewScripts {
		problems += fmt.Sprintf("Only %s ran, so this may be chance; raise StressOptions.Duration to find out.\n",
			counted(st.total.scripts, "scenario"))
	}
	return problems + st.optOutAdvice(names)
}

// splitAtCommas returns the items of a list. An operation of a custom model may have spaces in its name,
// which then comes in quotes.
func splitAtCommas(list string) (items []string) {
	for item := range strings.SplitSeq(list, ",") {
		item = strings.Trim(item, ` "`)
		if item != "" {
			items = append(items, item)
		}
	}
	return items
}

// mayBeUnchecked reports whether StressOptions.AllowUnchecked names a method, whose name may have commas too.
func (st *stressTester) mayBeUnchecked(method string) bool {
	allowed := splitAtCommas(st.options.AllowUnchecked)
	return algo.All(splitAtCommas(method), func(part string) bool { return slices.Contains(allowed, part) })
}

// optOutAdvice says how to accept that these methods are not checked in full.
func (st *stressTester) optOutAdvice(methods []string) string {
	value := strings.Join(splitAtCommas(st.options.AllowUnchecked+","+strings.Join(methods, ",")), ", ")
	return fmt.Sprintf("To accept the weaker test, set StressOptions.AllowUnchecked to %q.", value)
}
