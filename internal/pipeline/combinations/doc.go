// Package combinations tests that no part of a question gets lost where features meet. It holds only tests.
//
// The laws of models/internal/laws vary one feature at a time. This law draws all of them together, from one table of
// dimensions. Some dimensions make up the question, such as the level and the clock error. The others only choose a
// phrasing of it, such as the format of the file, or whether the model is built in or written in YAML.
//
// Each seed gives a question, a short history, and several phrasings. The history is chosen so that one of the
// question's settings decides its verdict, since a setting that decides nothing can be dropped unnoticed. The law is:
//
//  1. Each phrasing gets the verdict of the reference, a search that is written from the manual alone. Otherwise the
//     check is refused, or it warns of the setting that it did not use.
//  2. Where the manual leaves the verdict open, the phrasings still agree with each other.
//  3. The verifier accepts the proof of each pass that has no warning, and refuses no other proof.
//  4. The sentence of a pass claims no more than is true, and a violation that needs --pending-expires says so.
//
// A failure is shrunk, and printed with its seed. To repeat seed 17, or to make a long run, use:
//
//	go test ./internal/pipeline/combinations -combinations.seed 17 -combinations.n 1
//	go test ./internal/pipeline/combinations -combinations.n 100000 -v
//
// Read dimensions_test.go first, and then law_test.go. A new option or flag of a check needs a row in settings_test.go.
package combinations
