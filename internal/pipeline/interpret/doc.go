// Package interpret is the second stage of a check. It turns a parsed history into an [Input]: it chooses and applies
// the reading rules, applies what the user has stated about results, and joins the attempts of each request. An Input
// can then be bound to any model. Start at [Load] and [Prepare].
//
// Reading rules say how to interpret a recording: the initial value, whether a read of nil is a result or an
// unrecorded one (nil-read), whether a failed compare-and-set is dropped or counts as an observation (fail-cas),
// whether 1.0 equals 1 (numeric), whether equal times are concurrent (ties), whether timestamps or the order of the
// lines give real time (order), and the error of the clocks. The header, which is the first line of a history, may name
// both definitions and reading rules.
package interpret
