// Package online checks a history while a run is still writing it, so that the run can stop at its first violation.
// What is in flight counts as unanswered, so a violation of a part of the history is one of the whole.
//
// Start with Watch. Where the model and the level allow it, package follow checks each line once and discards what it
// no longer needs. Otherwise the whole file is checked every so often, and halved to find the first impossible return.
//
// A continuous run has no such file. Its lines reach the checker and the archive through a Backlog each.
package online
