package propose

// This file chooses the model within its family, and the level. The cells rule out some models, and the others are a
// question.

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"pinyon/internal/algo"
	"pinyon/internal/logtext"
	"pinyon/internal/phrase"
)

// chooseModel sets the model.
func (t *table) chooseModel() error {
	t.out.Model, _, _ = strings.Cut(families[t.family].models, " ")
	switch t.family {
	case keyValues:
		if t.mentions("stored memcached evicted") && len(t.having("get put delete")) == len(t.checked()) {
			t.chooseAmong("May the store evict entries?", "kv", "cache")
		}
		if slices.ContainsFunc(t.rowsOf("decrement"), func(r *row) bool { return r.in("out") == "0" }) {
			remark(&t.out.MayExcuse, "a decrement returns 0, and some stores stop there, which no model does")
		}
	case transactions:
		t.chooseTransactions()
	case locks:
		return t.chooseLock()
	case queues:
		t.chooseQueue()
	case generators:
		t.chooseAmong("Must the ids grow, or only differ?", "monotonic-ids", "unique-ids")
	}
	return nil
}

// chooseAmong sets the model to one of several. There is no question if the user has named a model.
func (t *table) chooseAmong(question string, models ...string) {
	t.out.Model = t.given.Model
	if t.out.Model == "" {
		t.out.Model = t.chooseFlag(question, "--model", models...)
	}
}

// wantsWeakerLevel reports whether the user has asked for another level than linearizable.
func (t *table) wantsWeakerLevel() bool {
	return t.given.Level != "" && t.given.Level != "linearizable"
}

// chooseTransactions chooses the model of transactions, and their level.
func (t *table) chooseTransactions() {
	if t.has("add") {
		t.out.Model = "txn-counter"
		for _, op := range t.having("insert") {
			t.assignWords("op."+op.name, "add") // it gives the row its first amount
		}
	} else if t.has("append") {
		t.out.Model = "list-append"
	}
	if t.given.Level != "" {
		return
	}
	// If the strongest and the weakest of the usual levels agree, then so do all between them.
	t.out.Level = t.chooseFlag("Which level does the database promise? `pinyon levels` lists more.", "--level",
		"serializable", "strict-serializable", "read-committed")
}

// chooseQueue chooses among a stack, a queue that keeps its order, and one that may reorder and redeliver.
func (t *table) chooseQueue() {
	var models []string
	pops := slices.ContainsFunc(t.having("dequeue"), func(op *operation) bool {
		return logtext.HasWord(op.name+" "+t.stated.one("op."+op.name), "pop")
	})
	if pops && !t.has("ack nack") {
		models = append(models, "stack")
	}
	if !t.has("nack") {
		models = append(models, "queue")
	}
	if t.has("nack") || !t.has("peek") && !pops {
		models = append(models, "at-least-once-queue")
	}
	t.chooseAmong("In which order are elements delivered, and may one be delivered again?", models...)
	own := vocabularyOf(t.out.Model)
	for _, op := range t.checked() {
		switch {
		case len(own) == 0, own[op.verb] != "":
		case op.is("enqueue dequeue"): // a stack has other names for them
			op.verb = map[string]string{"enqueue": "push", "dequeue": "pop"}[op.verb]
		case op.is("nack"):
			remark(&t.out.MayExcuse, "the model %s does not know that %s returns an element", t.out.Model, op.name)
			op.verb = "skip"
		case op.is("ack"):
			op.verb = "skip"
		}
	}
}

// chooseLock chooses among the locks, by their tokens and their times to live.
func (t *table) chooseLock() error {
	isFenced := slices.ContainsFunc(t.having("acquire"), func(op *operation) bool { return op.column("out") != "" })
	lease := "lease:ttl="
	if isFenced {
		lease = "fenced-" + lease
	}
	lengths, err := t.findTimeToLive()
	if lengths == nil && t.has("renew write") {
		lengths = []string{"1000h", "1ns"}
	}
	switch {
	case err != nil:
		return err
	case t.mentions("semaphore permit permits sem"):
		if t.given.Model == "" || !t.given.HasInit {
			return errors.New("for a semaphore, add --model semaphore, and its number of permits with --init VALUE")
		}
	case t.has("acquire-read"):
		t.out.Model = "rw-mutex"
	case lengths != nil:
		models := phrase.Each(lengths, func(ttl string) string { return lease + ttl })
		t.chooseAmong("How long does a lease last?", models...)
	case isFenced:
		t.out.Model = "fenced-mutex"
		if t.given.Model == "" && t.reenters() {
			remark(&t.out.MayExcuse, "a client acquires a lock that it holds, which fenced-mutex does not allow")
		}
	default:
		t.chooseAmong("Is the lock reentrant?", "owner-mutex", "reentrant-mutex")
	}
	return nil
}

// reenters reports whether some client acquired a lock twice without a release between.
func (t *table) reenters() bool {
	holds := map[string]bool{}
	for _, r := range algo.Filter(t.rows, func(r *row) bool { return r.op.is("release") || r.meaning == "accepted" }) {
		holder := r.in("key") + "\n" + r.in("process")
		if r.op.is("acquire") && holds[holder] {
			return true
		}
		holds[holder] = !r.op.is("release")
	}
	return false
}

// findTimeToLive returns the readings of the one time to live that all leases have, or nil if the log has none.
func (t *table) findTimeToLive() (lengths []string, err error) {
	lacksInput := func(op *operation) bool { return op.column("in") == "" }
	for _, op := range algo.Filter(t.having("acquire renew"), lacksInput) {
		column := t.pick(t.free(op), wanted{
			name: "in." + op.name, words: ttlWords,
			must: func(c string) bool { return !named(c, "id") && t.holdsTimes(c) },
		})
		if column == "" {
			continue
		}
		if len(texts(t.rows, column)) > 1 {
			return nil, fmt.Errorf("the leases have different times to live in %s; map it with %s, as durations such "+
				"as 5s, and add --model lease", column, inMap("in."+op.name, column))
		}
		op.taken[column] = true
		units := []string{t.evidentUnit(column)}
		if _, isPlain := t.firstNumber(column); isPlain && units[0] == "" {
			units = []string{"s", "ms"}
		}
		lengths = phrase.Each(units, func(unit string) string {
			length, _ := t.timeOf(filling(op.rows, column)[0], column, unit)
			return time.Duration(length).String()
		})
	}
	return lengths, nil
}
