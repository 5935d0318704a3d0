// Package infer finds the model, the level and the initial value of a history that names none, so that a file from
// Jepsen or from a user's own logger can be checked without flags. Package interpret calls [Complete], in infer.go,
// the file to read first.
//
// The model is found by elimination, and never by looking at a verdict:
//
//  1. The candidates are the built-in models and analyses that know every operation name in the history.
//  2. Those remain that can decode its values.
//  3. If several remain, the evidence for each is weighed (evidence.go). If that leaves several, the user has to
//     choose.
//
// The level and the initial value come only from the records of a Jepsen or Maelstrom run (jepsen_store.go).
//
// A model declares its evidence, and its rules for breaking ties, in traits.Inference. The rules apply in four stages
// (traits.Stage), in the order ByNames, ByValues, ByConvention and Alike.
package infer
