package main

// This file compares the tests that passed with those that were asked for.

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// runPattern returns the value of the flag -run in args, or "" if there is none.
func runPattern(args []string) string {
	for i, arg := range args {
		if pattern, ok := strings.CutPrefix(arg, "-run="); ok {
			return pattern
		}
		if arg == "-run" && i+1 < len(args) {
			return args[i+1]
		}
	}
	return ""
}

// whatWasNotTested returns an error that lists the alternatives of pattern for which no test passed. If pattern is
// empty, it lists the packages instead.
func whatWasNotTested(r results, pattern string) error {
	if len(r.started) == 0 {
		return errors.New("no test was run")
	}
	var missing []error
	if pattern == "" {
		for _, pkg := range packagesWithoutAPass(r) {
			missing = append(missing, fmt.Errorf("every test of %s was skipped", pkg))
		}
		return errors.Join(missing...)
	}
	if strings.ContainsAny(pattern, "()") {
		return fmt.Errorf("-run %s: write each alternative in full, since those in parentheses cannot be checked", pattern)
	}
	for alternative := range strings.SplitSeq(pattern, "|") {
		if !slices.ContainsFunc(r.passed, func(id testID) bool { return matches(alternative, id.Test) }) {
			missing = append(missing, fmt.Errorf("-run %s: no such test passed; it is missing or was skipped", alternative))
		}
	}
	return errors.Join(missing...)
}

// packagesWithoutAPass returns the packages in which tests were started, but none passed.
func packagesWithoutAPass(r results) []string {
	isSettled := map[string]bool{}
	for _, id := range r.passed {
		isSettled[id.Package] = true
	}
	var packages []string
	for _, id := range r.started {
		if !isSettled[id.Package] {
			packages = append(packages, id.Package)
			isSettled[id.Package] = true
		}
	}
	return packages
}

// matches reports whether one alternative of -run selects the named test. As for go test, slashes divide both into
// levels, and each level of the alternative is a regular expression.
func matches(alternative, test string) bool {
	names := strings.Split(test, "/")
	for level, expression := range strings.Split(alternative, "/") {
		if level >= len(names) {
			return false
		}
		// go test has already refused an invalid expression.
		if isMatch, _ := regexp.MatchString(expression, names[level]); !isMatch {
			return false
		}
	}
	return true
}
