// Package dataset finds the collections of histories that other people's tools recorded. They are not part of
// the repository, so an environment variable names the directory of each, and tests are skipped without it.
package dataset
