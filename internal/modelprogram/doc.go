// Package modelprogram makes a model of a program in any language. The program answers one line of JSON with another,
// as docs/reference/model-programs.md describes. [Start] or package harness starts the process, and [Connect] takes it
// from there.
//
// # Errors
//
// A program can fail in two ways. It may answer a step with an error, which is like a panic of a model in Go: a
// strategy that only guessed the step gives up, and anywhere else the check ends. Or it may break the protocol, as by
// crashing. Nothing that it said can be trusted then, so every later step fails too, and so does [Program.Settle],
// which every check calls before it gives a verdict.
//
// A slow step is interrupted by killing the program. That is no failure, and the next request starts it again.
// Nor is a breakdown in a step that only an explanation has asked for, or one that startOver forgives.
//
// Read program.go first, which asks for steps and remembers the answers.
//
// # Design
//
// A model program is a model whose states are JSON texts. It is deterministic if it answers the call apply, and
// nondeterministic if it answers step. A request for apply lacks the recorded result, so one reply serves all calls
// with the same input.
//
// If a program asks for its keys on demand, package ondemand repeats a request with more keys until the step is taken.
// This package sees each of those requests as a step, and keys.go tests that every reply makes progress.
//
// The command starts the program under the supervisor that adapters have, and registers it as program:NAME while it
// runs. So headers, proofs and the harness name it like any other model, and no name can start it. One cache of replies
// serves all checks of a command. Replies have no ids, so before each verdict the trait Settle repeats the first
// request, which exposes a reply that is left over. For the same reason only one request is ever under way. A sweep
// announces the steps that it will need (spec.Prefetcher), and a program that offers batches gets them in one request.
// Other searches need one step at a time. So many keys are checked at once, and their steps share a batch.
package modelprogram
