package report

import (
	"cmp"
	"encoding/xml"
	"fmt"
	"io"
	"strings"

	"pinyon/consistency/anomaly"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/output"
	"pinyon/internal/phrase"
)

// The elements of JUnit's XML, as test servers read it. Times are left out, so
// that one history gives the same bytes twice.
type (
	junitSuites struct {
		XMLName  xml.Name     `xml:"testsuites"`
		Tests    int          `xml:"tests,attr"`
		Failures int          `xml:"failures,attr"`
		Errors   int          `xml:"errors,attr"`
		Suites   []junitSuite `xml:"testsuite"`
	}
	junitSuite struct {
		Name     string      `xml:"name,attr"`
		Tests    int         `xml:"tests,attr"`
		Failures int         `xml:"failures,attr"`
		Errors   int         `xml:"errors,attr"`
		Skipped  int         `xml:"skipped,attr"`
		Cases    []junitCase `xml:"testcase"`
	}
	junitCase struct {
		Class    string       `xml:"classname,attr"` // set by nameClasses
		Name     string       `xml:"name,attr"`
		Failure  *junitReason `xml:"failure"`
		Error    *junitReason `xml:"error"`
		Skipped  *junitReason `xml:"skipped"`
		Output   string       `xml:"system-out,omitempty"`
		Warnings string       `xml:"system-err,omitempty"`
	}
	junitReason struct {
		Message string `xml:"message,attr,omitempty"`
		Text    string `xml:",chardata"`
	}
)

// JUnit writes one document on all the files of a check: a suite for each, and
// in it a case for each key and one for the whole. A violation is a failure;
// what is unknown, and a whole in which nothing was tested, are errors, as
// nothing but "consistent" passes, unless an [Expectation] says otherwise.
func JUnit(w io.Writer, ins []Input) error {
	var suites []junitSuite
	for i := range ins {
		suites = append(suites, suiteOf(&ins[i]))
	}
	return writeJUnit(w, suites)
}

func writeJUnit(w io.Writer, suites []junitSuite) error {
	nameClasses(suites)
	d := junitSuites{Suites: suites}
	for _, s := range suites {
		d.Tests, d.Failures, d.Errors = d.Tests+s.Tests, d.Failures+s.Failures, d.Errors+s.Errors
	}
	text, err := xml.MarshalIndent(d, "", "  ")
	if err != nil {
		return err
	}
	_, err = fmt.Fprintf(w, "%s%s\n", xml.Header, phrase.WithoutControls(string(text)))
	return err
}

// nameClasses gives the cases of each suite a class that is named after it. Of files that differ only in their
// extensions, the later ones get a number, because GitLab shows only one of the cases with the same class and name.
func nameClasses(suites []junitSuite) {
	uses := map[string]int{}
	for _, s := range suites {
		class := output.JUnitClass(s.Name)
		uses[class]++
		if n := uses[class]; n > 1 {
			class = fmt.Sprintf("%s (%d)", class, n)
		}
		for i := range s.Cases {
			s.Cases[i].Class = class
		}
	}
}

// suiteOf is one file.
func suiteOf(in *Input) junitSuite {
	s := junitSuite{Name: in.Path}
	if in.Err != nil || in.Verdict == nil {
		s.add(junitCase{Name: "check", Error: &junitReason{Message: fmt.Sprint(in.Err)}})
		return s
	}
	v, anomalies := in.Verdict, in.anomalies()
	if len(v.Parts) > 1 || len(v.Parts) == 1 && v.Parts[0].Key != "" {
		for i := range v.Parts {
			s.add(caseOf(in, &v.Parts[i], anomalies[&v.Parts[i]]))
		}
	}
	whole := junitCase{Name: claimOf(v).String() + scopeOf(v), Warnings: strings.Join(in.WarningLines(), "\n")}
	switch summary := Summary(v); v.Kind {
	case spec.Violation:
		whole.Failure = &junitReason{Message: summary}
		if len(s.Cases) == 0 {
			whole.Failure = failureOf(in, &v.Parts[0], anomalies[&v.Parts[0]])
		}
	case spec.Unknown, spec.Vacuous:
		whole.Error = &junitReason{Message: summary, Text: strings.Join(in.UndecidedNotes(), "\n")}
	}
	s.add(whole)
	addRunCase(in, &s)
	addExpectation(in, &s)
	return s
}

// caseOf is one key.
func caseOf(in *Input, p *spec.Part, a *anomaly.Anomaly) junitCase {
	v := in.Verdict
	c := junitCase{Name: claimOfPart(v, p).String() + ", " + name(v, p)}
	switch {
	case p.Skipped:
		c.Skipped = &junitReason{Message: "not checked: stopped at the first violation"}
	case p.Kind == spec.Violation:
		c.Failure = failureOf(in, p, a)
	case p.Kind == spec.Unknown:
		c.Error = &junitReason{Message: p.Reason}
	case p.Kind == spec.Vacuous:
		c.Skipped = &junitReason{Message: p.Reason}
	}
	return c
}

// failureOf is the explanation of a part, and how to repeat it.
func failureOf(in *Input, p *spec.Part, a *anomaly.Anomaly) *junitReason {
	lines := in.explain(p, a)
	if p == in.FirstViolation() {
		lines = append(lines, in.ExtentSentences()...)
	}
	if in.Repeat != "" {
		lines = append(lines, "recheck  "+in.RepeatOf(p))
	}
	return &junitReason{Message: in.Headline(p) + ": " + in.reason(p, a), Text: strings.Join(lines, "\n")}
}

// fail gives c the reason for a verdict other than a pass. What is wrong with the store is a failure, and all else an
// error.
func (c *junitCase) fail(verdict Outcome, reason *junitReason) {
	if verdict.blamesStore() {
		c.Failure = reason
	} else {
		c.Error = reason
	}
}

func (s *junitSuite) add(c junitCase) {
	s.Tests++
	if r := cmp.Or(c.Failure, c.Error, c.Skipped); r != nil {
		r.Message = history.Readable(r.Message)
		// GitLab shows only the text, and some other servers show only the message.
		r.Text = strings.TrimSuffix(r.Message+"\n"+r.Text, "\n")
	}
	switch {
	case c.Failure != nil:
		s.Failures++
	case c.Error != nil:
		s.Errors++
	case c.Skipped != nil:
		s.Skipped++
	}
	s.Cases = append(s.Cases, c)
}

// An Expectation is the verdict that a test should have, such as a violation for a store with a planted bug.
// The zero value expects a pass. For any other verdict, a JUnit report passes exactly if Met is set.
type Expectation struct {
	Verdict Outcome // as for --expect
	Met     bool
}

// isDefault reports whether e expects a pass, as the test cases do by themselves.
func (e Expectation) isDefault() bool {
	return e.Verdict == "" || e.Verdict == Consistent
}

// junitCase returns the test case that says whether e was met. actual is the verdict that was reached.
func (e Expectation) junitCase(actual string) junitCase {
	c := junitCase{Name: "expect " + string(e.Verdict)}
	if !e.Met {
		c.Failure = &junitReason{Message: "expected " + string(e.Verdict) + "; got " + actual}
	}
	return c
}

// addExpectation makes the suite of one checked history pass or fail as in.Expectation says.
func addExpectation(in *Input, s *junitSuite) {
	if in.Expectation.isDefault() {
		return
	}
	if in.Expectation.Met {
		s.passAll()
	}
	verdict, _ := in.Outcome()
	s.add(in.Expectation.junitCase(string(verdict)))
}

// withExpectation makes the suites of a sweep pass or fail as s.Expectation says, which is about all runs together.
func (s *Sweep) withExpectation(suites []junitSuite) []junitSuite {
	if s.Expectation.isDefault() {
		return suites
	}
	if s.Expectation.Met {
		for i := range suites {
			suites[i].passAll()
		}
	}
	whole := junitSuite{Name: "expectation"}
	whole.add(s.Expectation.junitCase(s.Summary))
	return append(suites, whole)
}

// passAll turns the failures and errors of s into passes, which keep their explanations as output.
func (s *junitSuite) passAll() {
	for i := range s.Cases {
		c := &s.Cases[i]
		if reason := cmp.Or(c.Failure, c.Error); reason != nil {
			c.Output = reason.Text
			c.Failure = nil
			c.Error = nil
		}
	}
	s.Failures = 0
	s.Errors = 0
}
