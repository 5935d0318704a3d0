// Package harnesstest has the helpers that the tests of several parts of the harness share.
package harnesstest
