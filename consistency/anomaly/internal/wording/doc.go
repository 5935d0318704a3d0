// Package wording writes durations, counts, names and recorded text for the sentences of an explanation. It knows
// nothing of violations.
//
// Recorded text may be of any length, so a sentence takes it through [Clip] or [Quote], or as an [Excerpt], which keeps
// the part that matters.
package wording
