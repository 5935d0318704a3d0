package models

// This file combines several models for one history, as with --model 'lock*=mutex' --model '*=register'.
//
// rule.go assigns each operation to a model. The operations of each model, a group, are bound as a history of their
// own, which gives one Subject for each group. A mixture then presents these as a single Subject. It answers a question
// about an operation by finding its group, and its position there. The engine mostly asks for the step function of one
// key, which has one model; if it needs several at once, it gets their product.

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"sync"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/reading"
	"pinyon/internal/traits"
)

// Mixed is the model of a history with several kinds of objects. Each operation
// follows the most specific rule that matches it. A key that has several models is
// one object for each, named "KEY (MODEL)".
func Mixed(rules ...Rule) Entry {
	// NeedsWhole keeps --follow from trusting a violation before the history has ended.
	e := Entry{Keyed: true, Rules: slices.Clone(rules), Traits: traits.Of{NeedsWhole: true}}
	algo.SortStableFunc(e.Rules, func(a, b Rule) int { return cmp.Compare(a.Pattern, b.Pattern) })
	var ruleTexts []string
	var entries []Entry // by rule
	for _, r := range e.Rules {
		ruleTexts = append(ruleTexts, r.String())
		entries = append(entries, r.Model.keepingOwnStart())
		// some model may check two keys as one object
		e.joinsKeys = e.joinsKeys || r.Model.joinsKeys
	}
	e.Name = strings.Join(ruleTexts, ", ")
	e.Traits.Reads = undisputedReads(entries)
	if slices.ContainsFunc(entries, func(e Entry) bool { return e.spread != nil }) {
		e.spread = e.spreadSoleModel
	}
	if slices.ContainsFunc(entries, func(e Entry) bool { return e.Traits.Unsuited != nil }) {
		e.Traits.Unsuited = e.unsuitedModels
	}
	e.Bind = func(h *history.Raw, o Options) (*spec.Subject, error) {
		ruleOf, groupOf, err := e.assign(h)
		if err != nil {
			return nil, err
		}
		s, err := bindMixed(e.Name, h, o, entries, groupOf)
		if err != nil || o.checksOneKey { // if only one key is checked, it is normal that some rules are unused
			return s, err
		}
		for r, text := range ruleTexts {
			if !slices.Contains(ruleOf, r) {
				s.Notices = append(s.Notices, "no operation matches "+text)
			}
		}
		return s, nil
	}
	return e
}

// undisputedReads returns the names that a program declares as reads, and with which no other model may write.
func undisputedReads(entries []Entry) (reads []string) {
	for _, e := range entries {
		reads = append(reads, e.Traits.Reads...)
	}
	return slices.DeleteFunc(reads, func(f string) bool {
		isNamed := func(op OpDoc) bool { return op.F == f || slices.Contains(op.Aliases, f) }
		return slices.ContainsFunc(entries, func(e Entry) bool {
			mayHave := len(e.Ops) == 0 || slices.ContainsFunc(e.Ops, isNamed)
			return mayHave && !slices.Contains(e.Traits.Reads, f)
		})
	})
}

// keepingOwnStart returns e as a part of a mix. A history has one initial value for all its models, which may be a
// format's default or a guess. That is hardly ever a state of a program, so a program starts as it says itself.
// An unknown start is about the whole store, and so does reach the program.
func (e Entry) keepingOwnStart() Entry {
	if !e.Traits.IsProgram() {
		return e
	}
	part := e
	part.Bind = func(h *history.Raw, o Options) (*spec.Subject, error) {
		hasInitial := cmp.Or(o.Initial, h.Header.Initial) != history.Absent
		own := *h
		own.Header.Initial = history.Absent
		o.Initial = history.Absent
		s, err := e.Bind(&own, o)
		if err == nil && hasInitial {
			s.Notices = append(s.Notices, "the initial value does not apply to "+e.Name+
				", because among several models a program starts from the state in its description")
		}
		return s, err
	}
	return part
}

// assign gives each operation of h its rule and its group, both as indexes into e.Rules. Rules with the same model
// form one group, that of the first of them.
func (e Entry) assign(h *history.Raw) (ruleOf []int, groupOf func(i int) int, err error) {
	ruleOf, err = matchRules(h.Whole(), e.Rules)
	if err != nil {
		return nil, nil, err
	}
	if h.Parts != nil { // the pieces of an operation stay with the model that took it apart
		ruleOf = algo.Map(h.Parts.Of, func(whole int32) int { return ruleOf[whole] })
	}
	groupOfRule := algo.Map(e.Rules, func(r Rule) int {
		return slices.IndexFunc(e.Rules, func(first Rule) bool { return first.Model.sameModel(r.Model) })
	})
	return ruleOf, func(i int) int { return groupOfRule[ruleOf[i]] }, nil
}

// spreadSoleModel implements Spread for a mix. An operation that spans keys can be taken apart only if one model has
// all operations. Otherwise h is left for Bind to refuse.
func (e Entry) spreadSoleModel(h *history.Raw, o Options) (*history.Raw, error) {
	_, groupOf, err := e.assign(h)
	if err != nil || h.Len() == 0 {
		return h, nil
	}
	for i := range h.Len() {
		if groupOf(i) != groupOf(0) {
			return h, nil
		}
	}
	return e.Rules[groupOf(0)].Model.Spread(h, o)
}

// unsuitedModels implements Traits.Unsuited for a mix. The violation stands unless every model that rejected a key
// finds itself unsuited.
func (e Entry) unsuitedModels(h *history.Raw, rejected func(key string) bool) (advice error) {
	_, groupOf, err := e.assign(h)
	if err != nil {
		return nil
	}
	rejectedOps := make([][]int32, len(e.Rules)) // by group
	for i := range h.Len() {
		g := groupOf(i)
		if rejected(h.Key(i)) || rejected(sharedKeyName(h.Key(i), e.Rules[g].Model.Name)) {
			rejectedOps[g] = append(rejectedOps[g], int32(i))
		}
	}
	for g, ops := range rejectedOps {
		if ops == nil {
			continue
		}
		unsuited := e.Rules[g].Model.Traits.Unsuited
		if unsuited == nil {
			return nil
		}
		advice = unsuited(h.Select(ops), func(string) bool { return true })
		if advice == nil {
			return nil
		}
	}
	return advice
}

// sharedKeyName names the object that one model makes of a key that several models use.
func sharedKeyName(key, model string) string { return strings.TrimSpace(key + " (" + model + ")") }

// OnlyFor returns e for checking one key of a history whose other keys need not
// suit the model. Their operations keep their order, and are always legal.
func (e Entry) OnlyFor(key string) Entry {
	only := e
	only.Bind = func(h *history.Raw, o Options) (*spec.Subject, error) {
		o.checksOneKey = true
		wanted := map[string]bool{key: true}
		if e.joinsKeys {
			wanted = namespaceKeysWith(h, key)
		}
		return bindMixed(e.Name, h, o, []Entry{e, {Name: "none", Bind: bindAnything}}, func(i int) int {
			if wanted[h.Key(i)] {
				return 0
			}
			return 1
		})
	}
	return only
}

// mixture is a history whose operations were bound to their models in groups.
type mixture struct {
	groups []*spec.Subject // nil for a group without operations
	group  []int32         // by operation of the history, its index in groups
	index  []int32         // by operation of the history, its index in the history of its group
	view   *history.View   // of the whole history
	// A key that several groups use has a different name for each in view. ownKey maps each name in view to the name
	// that its group uses, and ownNames has the same in the order of view.KeyName.
	ownKey   map[string]string
	ownNames []string
}

// bindMixed binds each operation i of h to entries[entryOf(i)], and returns one Subject, called name, for all.
func bindMixed(
	name string, h *history.Raw, o Options, entries []Entry, entryOf func(i int) int,
) (*spec.Subject, error) {
	if h.Len() == 0 {
		// There is no operation to refuse or to count as tested, so no real model is needed.
		return standIn{name: name, allReads: true}.bind(h)
	}
	o.Recording = cmp.Or(o.Recording, h)
	m := &mixture{
		groups: make([]*spec.Subject, len(entries)),
		group:  make([]int32, h.Len()),
		index:  make([]int32, h.Len()),
	}
	members := make([][]int32, len(entries)) // the operations of each group
	for i := range m.group {
		g := entryOf(i)
		m.group[i] = int32(g)
		m.index[i] = int32(len(members[g]))
		members[g] = append(members[g], int32(i))
	}
	for g, e := range entries {
		if members[g] == nil {
			continue
		}
		part := h.Select(members[g])
		// A model may consult o.Recording, the whole history. Tell it which keys there are its own.
		o.hasKey = new(keysOf(part))
		s, err := e.bindAmongModels(part, o)
		if err != nil {
			return nil, err
		}
		if part.Len() == h.Len() {
			return soleSubject(name, s), nil
		}
		if s.OnDemand { // levels and explanations would not treat its keys as keys
			other := slices.IndexFunc(m.group, func(group int32) bool { return int(group) != g })
			return nil, h.Errorf(other, "%s is kept from model %s, which asks for its keys on demand, and so must get "+
				"every operation. Let it model the other objects too, or record them in another file", h.F(other), s.Model)
		}
		// Parts and PartOf are set once operations have been replaced by several (Entry.Spread). If this model has
		// done so only now, m.index does not fit.
		if h.Parts == nil && s.View.PartOf != nil {
			return nil, &history.Error{
				Path: h.Path,
				Msg: "a listing spans keys, so it cannot be checked among several models; check the operations of " +
					e.Name + " alone",
			}
		}
		m.groups[g] = s
	}
	m.makeView(h)
	return m.subject(name), nil
}

// soleSubject returns the Subject of a mix, called name, in which the group s has all operations.
func soleSubject(name string, s *spec.Subject) *spec.Subject {
	sole := *s
	sole.Model = name
	sole.ModelOf = s.ModelFor
	sole.Separable = false // a later operation of another model may share a key, which changes the key's name
	return &sole
}

// keysOf returns a test for the keys of h. It collects them at its first call, since few histories need it.
func keysOf(h *history.Raw) func(key string) bool {
	var keys map[string]bool
	return func(key string) bool {
		if keys == nil {
			keys = map[string]bool{}
			for i := range h.Len() {
				keys[h.Key(i)] = true
			}
		}
		return keys[key]
	}
}

// find returns the group of operation x of m.view, and the operation's position in the View of that group.
func (m *mixture) find(x int32) (*spec.Subject, int32) {
	i := m.view.Ops[x]
	s := m.groups[m.group[i]]
	if s.Failed == 0 { // then the group's View has all its operations
		return s, m.index[i]
	}
	at, _ := slices.BinarySearch(s.View.Ops, m.index[i])
	return s, int32(at)
}

// makeView sets m.view. The groups' models decide the key of each operation, whether it is a completed read (Read), and
// whether it is a pending one (Idle), so these are copied from the groups.
func (m *mixture) makeView(h *history.Raw) {
	v := history.NewView(h)
	v.In, v.Out = h.Recorded(v)
	v.Effects = m.effect
	v.InitialOf = m.initialOf
	v.JoinedKeys = sync.OnceValue(m.joinedKeys)
	v.CanonicalF = slices.Clone(v.FName)
	m.view = v
	m.ownKey = map[string]string{}
	groups := slices.DeleteFunc(slices.Clone(m.groups), func(s *spec.Subject) bool { return s == nil })
	users := map[string]int{} // by the name of a key, how many groups use it
	for _, s := range groups {
		for _, key := range s.View.KeyName {
			users[key]++
		}
	}
	v.Key = make([]int32, v.N) // by operation, an index in v.KeyName
	v.KeyName = nil
	v.Read = make([]bool, v.N)
	v.Idle = make([]bool, v.N)
	firstKey := map[*spec.Subject]int32{} // where a group's keys begin in v.KeyName
	for _, s := range groups {
		firstKey[s] = int32(len(v.KeyName))
		for _, own := range s.View.KeyName {
			key := own
			if users[own] > 1 {
				key = sharedKeyName(own, s.Model)
				for users[key] > 0 { // even that name is taken
					key += "'"
				}
				users[key] = 1
			}
			v.KeyName = append(v.KeyName, key)
			m.ownNames = append(m.ownNames, own)
			m.ownKey[key] = own
		}
		if s.View.Read == nil { // one model cannot tell reads from updates, so the mixture cannot
			v.Read = nil
			v.Idle = nil
		}
	}
	for x := range int32(v.N) {
		s, at := m.find(x)
		v.Key[x] = firstKey[s] + s.View.Key[at]
		v.CanonicalF[v.F[x]] = s.View.CanonicalName(at)
		if v.Read != nil {
			v.Read[x] = s.View.Read[at]
			v.Idle[x] = s.View.Idle[at]
			if s.View.IsRewrite(at) {
				if v.Rewrite == nil {
					v.Rewrite = make([]bool, v.N)
				}
				v.Rewrite[x] = true
			}
		}
	}
}

// initialOf is View.InitialOf for the mixture.
func (m *mixture) initialOf(index int32) history.Value {
	if initialOf := m.groups[m.group[index]].View.InitialOf; initialOf != nil {
		return initialOf(m.index[index])
	}
	return history.Absent
}

// effect is View.Effects for the mixture.
func (m *mixture) effect(index int32, pending bool) history.Effect {
	return m.groups[m.group[index]].View.Effects(m.index[index], pending)
}

// soleGroup takes v, a part of m.view. If all its operations are of one group, it returns that group, and v with that
// group's indexes and key names. Otherwise it returns nil.
func (m *mixture) soleGroup(v *history.View) (*spec.Subject, *history.View) {
	g := m.group[0] // any group will do if v is empty
	own := *v
	own.Ops = make([]int32, v.N)
	own.KeyName = m.ownNames
	for x, i := range v.Ops {
		if x > 0 && m.group[i] != g {
			return nil, nil
		}
		g = m.group[i]
		own.Ops[x] = m.index[i]
	}
	// A part usually shares the slice of key names with m.view. If it has its own, translate each name.
	if len(v.KeyName) != len(m.ownNames) || &v.KeyName[0] != &m.view.KeyName[0] {
		own.KeyName = algo.Map(v.KeyName, func(key string) string { return m.ownKey[key] })
	}
	return m.groups[g], &own
}

// machine returns the step function for v, a part of m.view: that of its group, or the product of those of its groups,
// whose state has a component for each.
func (m *mixture) machine(ctx context.Context, v *history.View, debug bool) spec.Machine {
	if s, own := m.soleGroup(v); s != nil {
		return s.Machine(ctx, own, debug)
	}
	return spec.Product(v, func(x int32) int { return int(m.group[v.Ops[x]]) },
		func(_ int, part *history.View) spec.Machine { return m.machine(ctx, part, debug) })
}

// guess implements spec.Subject.Guess, which is for registers whose initial value is unknown. It returns a step
// function that starts with one candidate: the value that operation x found. A negative x is no operation, but a
// code for another candidate, and is passed on as it is. guess returns nil unless v has a single model that can
// guess.
func (m *mixture) guess(ctx context.Context, v *history.View, x int32) spec.Machine {
	if s, own := m.soleGroup(v); s != nil && s.Guess != nil {
		return s.Guess(ctx, own, x)
	}
	return nil
}

// doubt implements spec.Subject.Doubt: why an analysis could not decide the key of operation x, or "".
func (m *mixture) doubt(x int32) string {
	if s, at := m.find(x); s.Doubt != nil {
		return s.Doubt(at)
	}
	return ""
}

// analysesOf returns the analyses of group g, with positions in m.view. It changes their proofs in place.
func (m *mixture) analysesOf(g int) []spec.Analysis {
	s := m.groups[g]
	if s.Analyses == nil {
		return nil
	}
	isMember := func(x int32) bool { return int(m.group[m.view.Ops[x]]) == g }
	members := slices.DeleteFunc(slices.Clone(m.view.Positions()), func(x int32) bool { return !isMember(x) })
	return algo.Map(s.Analyses, func(own spec.Analysis) spec.Analysis {
		for i := range own.Parts {
			own.Parts[i].Translate(func(at int32) int32 { return members[at] })
		}
		return spec.Analysis{Name: own.Name, Parts: own.Parts, PartOf: func(x int32) *spec.Part {
			if !isMember(x) {
				return nil
			}
			_, at := m.find(x)
			return own.PartOf(at)
		}}
	})
}

// guesses implements spec.Subject.Guesses.
func (m *mixture) guesses(violated bool) (all []reading.Guess) {
	for _, s := range m.groups {
		if s != nil && s.Guesses != nil {
			all = append(all, s.Guesses(violated)...)
		}
	}
	return all
}

// byModel implements spec.Subject.Groups: it divides the operations of v by group.
func (m *mixture) byModel(v *history.View) []spec.Group {
	groups := make([]spec.Group, len(m.groups))
	for x, i := range v.Ops {
		g := &groups[m.group[i]]
		g.Ops = append(g.Ops, int32(x))
		g.Transactional = m.groups[m.group[i]].Transactional
	}
	return slices.DeleteFunc(groups, func(g spec.Group) bool { return g.Ops == nil })
}

// checkStates is Subject.CheckStates for all groups.
func (m *mixture) checkStates() error {
	for _, s := range m.groups {
		if s != nil && s.CheckStates != nil {
			if err := s.CheckStates(); err != nil {
				return err
			}
		}
	}
	return nil
}

// subject returns the Subject of the whole history. Its functions pass each question on to the group concerned, and its
// counts and notes are those of all groups together.
func (m *mixture) subject(name string) *spec.Subject {
	all := &spec.Subject{
		Model: name, View: m.view, Machine: m.machine, Guess: m.guess, Guesses: m.guesses, CheckStates: m.checkStates,
		// ModelOf and TraitsOf give the model's name and traits for a part of the history.
		ModelOf: func(v *history.View) string {
			if s, own := m.soleGroup(v); s != nil {
				return s.ModelFor(own)
			}
			return name
		},
		TraitsOf: func(v *history.View) traits.Of {
			if s, own := m.soleGroup(v); s != nil {
				return s.TraitsFor(own)
			}
			return traits.Of{}
		},
	}
	all.CanMergeCapacities = slices.ContainsFunc(m.groups, func(s *spec.Subject) bool { return s != nil && s.CanMergeCapacities })
	m.delegateOperations(all)
	for g, s := range m.groups {
		if s == nil {
			continue
		}
		all.Analyses = append(all.Analyses, m.analysesOf(g)...)
		if s.Doubt != nil {
			all.Doubt = m.doubt
		}
		if s.Refute != nil {
			all.Refute = m.refutation(func(s *spec.Subject) refuter { return s.Refute })
		}
		if s.RefuteLinearizable != nil {
			all.RefuteLinearizable = m.refutation(func(s *spec.Subject) refuter { return s.RefuteLinearizable })
		}
		if s.RowClaims != nil {
			all.RowClaims = m.rowClaims
		}
		if s.Traits.StartOver != nil {
			all.Traits.StartOver = s.Traits.StartOver
		}
		all.AlwaysWrites = all.AlwaysWrites || s.AlwaysWrites
		all.ReadsTimes = all.ReadsTimes || s.ReadsTimes
		if s.Transactional {
			all.Groups = m.byModel
		}
		// The counts of completed, failed and pending operations, and of the outputs that had to fit the model.
		all.OK += s.OK
		all.Failed += s.Failed
		all.Unanswered += s.Unanswered
		all.Constrained += s.Constrained
		all.Learns = all.Learns || s.Learns
		// names the file of an operation; it is the same for all groups
		all.File = s.File
		all.Provisional = cmp.Or(all.Provisional, s.Provisional)
		all.Warnings = algo.AppendNew(all.Warnings, s.Warnings...)
		all.Notices = algo.AppendNew(all.Notices, s.Notices...)
	}
	return all
}

// delegateOperations sets the functions of all that are about one operation, x. Verb is the model's name for it,
// Asks says that it is read-only whatever it returns, and CallText is its Text without the output. ID, Where,
// Origin and Index identify it in the history and in its file.
func (m *mixture) delegateOperations(all *spec.Subject) {
	all.Verb = askGroup(m, func(s *spec.Subject, at int32) string { return s.Verb(at) })
	all.Asks = askGroup(m, func(s *spec.Subject, at int32) bool { return s.Asks != nil && s.Asks(at) })
	// Tests calls s.Refusable, but allows for that being nil.
	all.Refusable = askGroup(m, (*spec.Subject).Tests)
	all.Text = askGroup(m, func(s *spec.Subject, at int32) string { return s.Text(at) })
	all.Output = func(x int32) any {
		if s, at := m.find(x); s.Output != nil {
			return s.Output(at)
		}
		return nil
	}
	all.NormalForms = func(x int32) (in, out history.Value) {
		if s, at := m.find(x); s.NormalForms != nil {
			return s.NormalForms(at)
		}
		return all.View.In.At(int(x)), all.View.Out.At(int(x))
	}
	all.Label = askGroup(m, (*spec.Subject).ShownText)
	all.CallText = askGroup(m, func(s *spec.Subject, at int32) string { return s.CallText(at) })
	all.ID = askGroup(m, func(s *spec.Subject, at int32) int64 { return s.ID(at) })
	all.Where = askGroup(m, func(s *spec.Subject, at int32) string { return s.Where(at) })
	all.Origin = func(x int32) (history.Origin, bool) {
		s, at := m.find(x)
		return s.Origin(at)
	}
	all.Index = func(x int32) (int64, bool) {
		s, at := m.find(x)
		return s.Index(at)
	}
}

// askGroup returns a function that asks a question about operation x of its group s, in which it has the position at.
func askGroup[T any](m *mixture, ask func(s *spec.Subject, at int32) T) func(x int32) T {
	return func(x int32) T { return ask(m.find(x)) }
}

// refuter applies a rule of a model that no single step can test; see spec.Subject.Refute.
type refuter = func(v *history.View) *spec.Proof

// refutation returns a refuter that asks each group in turn about its operations. ruleOf returns that of a group, or
// nil.
func (m *mixture) refutation(ruleOf func(*spec.Subject) refuter) refuter {
	return func(v *history.View) *spec.Proof {
		for _, group := range m.byModel(v) {
			s, own := m.soleGroup(v.Slice(group.Ops))
			refute := ruleOf(s)
			if refute == nil {
				continue
			}
			if proof := refute(own); proof != nil {
				// from positions in the group to positions in v
				proof.Translate(func(x int32) int32 { return group.Ops[x] })
				return proof
			}
		}
		return nil
	}
}

// rowClaims implements spec.Subject.RowClaims, by asking each group about its operations in v.
func (m *mixture) rowClaims(v *history.View, reading spec.RowReading) (rows []spec.RowClaims) {
	for _, group := range m.byModel(v) {
		s, own := m.soleGroup(v.Slice(group.Ops))
		if s.RowClaims == nil {
			continue
		}
		for _, row := range s.RowClaims(own, reading) {
			for i := range row.Steps {
				row.Steps[i].Op = group.Ops[row.Steps[i].Op]
			}
			rows = append(rows, row)
		}
	}
	return rows
}
