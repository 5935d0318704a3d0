// Package proof connects a check with the verifier. It is not public: package pinyon wraps it.
//
// A proof (verify.File) is a JSON file with the evidence for a verdict: for each key, a legal order of its
// operations, or a few operations that have none. Package engine/verify checks that evidence from the definition
// of the level, without the engine. But the verifier must see the history exactly as the check did. So [Of]
// (proof.go, the file to read first) also records how the history was read, and [Verify] (verify.go) reads it that
// way again, and then calls the verifier, within a budget (budget.go).
//
// How a history was read consists of its definitions and its reading rules. The definitions are the model, the
// consistency level, and the oracles, which turn hints such as log indexes into order. One that came from a YAML
// file is stored with the file's text. The reading rules are the initial value, the meaning of a read of nil
// (NilRead) and of a failed compare-and-set (FailCas), whether 1.0 equals 1 (Numeric), whether equal times are
// concurrent (Ties), the clock error, and which operations are ignored. The header, the first line of a history,
// may state both.
package proof
