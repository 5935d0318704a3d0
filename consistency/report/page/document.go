package page

import (
	"cmp"
	"fmt"
	"html/template"
	"slices"
	"strings"

	"pinyon/consistency/anomaly"
	"pinyon/consistency/report"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
	"pinyon/internal/remark"
)

// document is the part of a page that reads without scripts: what page.html prints.
type document struct {
	Title, Source string
	Articles      []article // one for each scene
	Notices       []string
	Levels        *levelSection
	ByFault       *faultSection
	Statistics    *statistics
	Disk          *diskSection
	Logs          []logExcerpt
	Lags          *lagSection
	Census        *census
	Pending       *pendingSection
	Tested        *testedSection
	Summary       string
	Keys          []keyRow
	MoreKeys      int
	Stale, Late   bool // columns of Keys
	Forbidden     bool // likewise; it is left out if it would repeat the count of stale reads
	Unopened      *unopenedKeys
	Passed        bool // so the level allows every stale read
	Facts         []Fact
	Faults        []Fact // when, and what
	MoreFaults    int
	Record        string
	Data          template.JS
	Timeline      template.HTML // of the annotations
}

// article is the verdict of a scene in words.
type article struct {
	Kind                  spec.Kind
	Headline, Title, Lead string
	Advice                string   // what to do about a vacuous verdict
	Context, Notes        []string // above and below the drawing
	Causes                []string // if there are several
	Trace                 *trace
	Extent                []string // when the anomaly began, and whether it ended
	Core                  []coreRow
	Faults                string
	Repeat                string
}

type coreRow struct {
	coreOp
	Number           string
	Called, Returned string
	Reasons          []string
}

type keyRow struct {
	Key, Verdict, Late string
	Ops, Stale         int
	Forbidden          int // of the stale reads
	Scene              int // -1: none
}

// unopenedKeys describes the keys that fail but have no scene.
type unopenedKeys struct {
	Count   string // such as "3 more keys"
	Command string // writes the report of the worst of them; may be ""
}

// levelSection is the table of --level all.
type levelSection struct {
	Rows    []report.LevelRow
	Summary []string
}

func (b builder) document(o Options) (doc *document, err error) {
	l := b.limits
	d := b.data()
	warnings := algo.Map(b.in.AllWarnings(), func(w spec.Remark) string { return "Warning: " + remark.WithCode(w) })
	doc = &document{Source: b.source(o), Summary: l.Long(capital(report.Summary(b.in.Verdict))), Facts: b.facts(o), Record: l.Long(o.Record),
		Notices: l.Sentences(slices.Concat(warnings, b.in.NoticeTexts(), b.in.UndecidedNotes())...)}
	for i, p := range b.shown {
		t := b.article(p, &d.Scenes[i])
		if v := b.in.Verdict; v.Kind == spec.Vacuous && remark.Unmet(v.Remarks) != nil {
			t.Title = "A condition for a pass was not met" // one of --require, or the absence of some warning
			t.Lead = doc.Summary
		}
		doc.Articles = append(doc.Articles, b.applyRunVerdict(t, doc))
	}
	doc.Title = doc.Articles[0].Title + ": " + cmp.Or(doc.Source, doc.Articles[0].Headline)
	doc.Keys, doc.MoreKeys = b.keyRows()
	doc.Unopened = b.unopenedKeys()
	// If only the measurement has used hints, it may know of stale reads that the check could not see.
	doc.Passed = b.in.Verdict.Kind == spec.Consistent && len(b.in.StalenessOracles()) == len(b.in.CheckedOracles)
	doc.Stale = slices.ContainsFunc(doc.Keys, func(k keyRow) bool { return k.Stale > 0 })
	doc.Late = slices.ContainsFunc(doc.Keys, func(k keyRow) bool { return k.Late != "" })
	doc.Forbidden = len(b.forbidden) > 0 &&
		slices.ContainsFunc(doc.Keys, func(k keyRow) bool { return k.Forbidden != k.Stale })
	doc.ByFault = b.byFault
	if doc.ByFault == nil { // otherwise that table lists the faults
		for _, f := range head(d.Faults, l.Rows) {
			doc.Faults = append(doc.Faults, Fact{b.period(f.Time), f.Text})
		}
		doc.MoreFaults = len(b.faults) - len(doc.Faults)
	}
	doc.Levels = b.levelSection()
	doc.Statistics = b.statistics()
	doc.Disk = b.diskSection()
	doc.Pending = b.pendingSection()
	doc.Tested = b.testedSection()
	doc.Logs = b.logExcerpts(o.Timeline)
	doc.Census, d.Run.Kinds = b.census()
	doc.Lags, d.Lags = b.lagSection()
	d.omitRepeatedTexts()
	packed, err := d.packed()
	doc.Data = asScriptString(packed)
	return doc, err
}

func (b builder) article(p *spec.Part, s *scene) article {
	l, v := b.limits, b.in.Verdict
	// The headline stands beside the name of the file, so it has the file's verdict, even if this key passes.
	t := article{Kind: v.Kind, Headline: v.Kind.String(), Repeat: l.Long(b.in.Repeat)}
	a := b.in.Anomaly(p)
	if a == nil {
		t.Title, t.Lead = l.Short(capital(b.in.Finding(p))), l.Long(capital(report.Summary(v)))
		if p.Kind != v.Kind { // a reader must not take this key for the whole
			t.Title, t.Lead = "Key "+l.Short(p.Key)+": "+l.Short(b.in.Finding(p)), l.Long("Verdict for the whole history: "+report.Summary(v))
		}
		if !strings.Contains(t.Lead, p.Reason) {
			t.Context = l.Sentences(p.Reason)
		}
		t.Advice = l.Long(b.in.VacuousAdvice())
		t.Context = append(t.Context, "Operations: "+b.counts()+".")
		t.Notes = l.Sentences(b.orderCaption(p))
		return t
	}
	t.Headline, t.Title, t.Lead = l.Long(b.in.Headline(p)), l.Short(capital(a.Title)), l.Long(a.Conclusion)
	t.Context, t.Repeat = l.Sentences(a.Context...), l.Long(b.in.RepeatOf(p))
	if strings.HasPrefix(a.Conclusion, "But ") { // it continues the context, and makes no sense before that
		t.Lead = strings.Join(append(t.Context, t.Lead), " ")
		t.Context = nil
	}
	t.Notes = l.Sentences(slices.Concat([]string{a.Omitted}, a.Advice, []string{b.in.StillHolds()})...)
	t.Trace = b.trace(a.Facts)
	t.Causes = l.Sentences(a.CauseSentences()...)
	if p == b.in.FirstViolation() {
		t.Extent = l.Sentences(b.in.ExtentSentences()...)
	}
	var faults []string
	for _, f := range s.Faults {
		faults = algo.AppendNew(faults, f.Text)
	}
	t.Core, t.Faults = coreRows(s), l.Long(strings.Join(faults, "; "))
	return t
}

// coreRows lists a core with its times counted from its first call.
func coreRows(s *scene) (rows []coreRow) {
	first := int64(history.Never)
	for _, o := range s.Core {
		first = min(first, o.Time.from)
	}
	when := func(time, rank int64) string {
		switch {
		case time == history.Never || rank == history.Never:
			return "never"
		case s.Timed:
			return "+" + anomaly.Duration(time-first)
		}
		return fmt.Sprint("event ", rank+1)
	}
	number := func(i int) string { return cmp.Or(s.Core[i].Label, fmt.Sprint("#", i+1)) }
	for i, o := range s.Core {
		o.Process = anomaly.Client(o.Process)
		rows = append(rows, coreRow{coreOp: o, Number: number(i), Called: when(o.Time.from, o.Order.from), Returned: when(o.Time.to, o.Order.to)})
	}
	for _, l := range s.Links {
		row, side, other := l.To, "after", l.From
		if l.Closes {
			row, side, other = l.From, "before", l.To
		}
		why := strings.TrimPrefix(l.Why, "but ") // in the drawing it follows another reason, but here it stands alone
		reason := fmt.Sprintf("%s %s (%s): %s", side, number(other), cmp.Or(l.Kind, string(l.Source)), why)
		rows[row].Reasons = append(rows[row].Reasons, reason)
	}
	return rows
}

// levelSection returns nil unless every level was checked.
func (b builder) levelSection() *levelSection {
	rows, summary := b.in.LevelTable()
	if rows == nil {
		return nil
	}
	for i, row := range rows {
		rows[i].Level = b.limits.Short(row.Level)
		rows[i].Note = b.limits.Long(row.Note)
	}
	return &levelSection{Rows: rows, Summary: b.limits.Sentences(summary...)}
}

// unopenedKeys returns nil if every key that fails has a scene.
func (b builder) unopenedKeys() *unopenedKeys {
	rest := algo.Filter(b.parts, func(p *spec.Part) bool {
		return p.Kind == spec.Violation && !slices.Contains(b.shown, p)
	})
	if len(rest) == 0 {
		return nil
	}
	return &unopenedKeys{
		Count:   phrase.Counted(len(rest), "more key", "more keys"),
		Command: b.limits.Long(b.in.PageCommandOf(rest[0])),
	}
}

// keyRows lists the worst keys, and counts the rest.
func (b builder) keyRows() (rows []keyRow, more int) {
	add := func(key, verdict string, scene int) {
		c := b.count(key)
		row := keyRow{Key: cmp.Or(b.limits.Short(key), "(no key)"), Verdict: b.limits.Short(verdict), Ops: c.ops, Stale: c.stale, Scene: scene}
		row.Forbidden = c.forbidden
		if c.late > 0 {
			row.Late = anomaly.Duration(c.late)
		}
		rows = append(rows, row)
	}
	if b.in.Subject.Transactional && len(b.keys) == 1 && b.v.KeyName[0] == "" { // its keys are in its steps
		return nil, 0
	}
	if len(b.parts) == 1 && b.parts[0].Key == "" && len(b.keys) > 1 {
		codes := b.v.KeyOrder()
		algo.Sort32StableFunc(codes, func(x, y int32) int { return b.keys[y].stale - b.keys[x].stale })
		failing := slices.IndexFunc(codes, func(code int32) bool { return b.hasCulprit(b.v.KeyName[code]) })
		if failing > 0 {
			codes = slices.Concat(codes[failing:failing+1], codes[:failing], codes[failing+1:])
		}
		for i, code := range head(codes, b.limits.Rows) {
			if i == 0 && failing >= 0 {
				add(b.v.KeyName[code], "contains the impossible result", -1)
			} else {
				add(b.v.KeyName[code], "checked together with the other keys", -1)
			}
		}
		return rows, len(codes) - len(rows)
	}
	for i, p := range b.parts {
		if i >= b.limits.Rows && p != b.shown[0] {
			continue
		}
		key := p.Key
		if len(b.keys) == 1 {
			key = b.v.KeyName[0]
		}
		add(key, b.in.Finding(p), slices.Index(b.shown, p))
	}
	return rows, len(b.parts) - len(rows)
}

// hasCulprit reports whether the first violation shows in an operation on the key.
func (r *run) hasCulprit(key string) bool {
	a := r.in.Anomaly(r.in.FirstViolation())
	return a != nil && slices.ContainsFunc(a.Ops, func(op anomaly.Op) bool { return op.Culprit && op.Key == key })
}

// source names the history: by its store and seed, or else by its file.
func (b builder) source(o Options) string {
	if o.Store == "" {
		return b.limits.Short(b.in.Path)
	}
	return b.limits.Short(named(Fact{"store", o.Store}, Fact{"seed", b.about.Header.Seed.Label()}))
}

// named writes the facts that have a value: "model kv, level linearizable".
func named(facts ...Fact) string {
	known := algo.Filter(facts, func(f Fact) bool { return f.Value != "" })
	return phrase.Join(known, ", ", func(f Fact) string { return f.Name + " " + f.Value })
}

func (r *run) counts() string {
	c := r.in.CheckedCounts()
	return fmt.Sprintf("%s ok, %s failed, %s pending", phrase.Number(c.OK), phrase.Number(c.Fail), phrase.Number(c.Info))
}

func (b builder) facts(o Options) (list []Fact) {
	in, h := b.in, b.about.Header
	all := slices.Concat([]Fact{{"file", in.Path}, {"store", o.Store}, {"nodes", strings.Join(h.Nodes, ", ")}}, head(o.Facts, b.limits.Rows), []Fact{
		{"operations", b.counts()},
		{"checked with", named(Fact{"model", in.Verdict.Model}, Fact{"level", in.Level}, Fact{"oracle", strings.Join(in.Oracles, " and ")})},
		{"assumptions", strings.Join(in.Rules.Meanings(), "; ")},
		{"source", h.Source}, {"started", h.Started},
	})
	if b.clock.Origin != 0 {
		all = append(all, Fact{"times", fmt.Sprintf("relative to the first call, which was recorded at %d ns", b.clock.Origin)})
	}
	if n := len(b.faults); n > b.limits.faults {
		all = append(all, Fact{"faults drawn", phrase.Number(b.limits.faults) + " of " + phrase.Number(n)})
	}
	for _, f := range all {
		if f.Value != "" {
			list = append(list, Fact{b.limits.Short(f.Name), b.limits.Long(f.Value)})
		}
	}
	return list
}
