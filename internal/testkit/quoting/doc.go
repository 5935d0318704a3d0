// Package quoting spells a secret in many ways, for the test programs that leak it and the tests that search for it.
package quoting
