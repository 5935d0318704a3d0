// Package dryrun reports how a history is understood. [Describe] takes the steps of package decide, but stops before
// the engine runs.
package dryrun
