package report

// This file makes JUnit reports agree with the exit status under --expect.

import (
	"cmp"
)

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
func (e Expectation) junitCase(class, actual string) junitCase {
	c := junitCase{Class: class, Name: "expect " + string(e.Verdict)}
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
	s.add(in.Expectation.junitCase(in.Path, string(verdict)))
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
	whole.add(s.Expectation.junitCase("sweep", s.Summary))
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
