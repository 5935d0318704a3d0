// Package draft helps a user to write an oracle. [Suggest] guesses one from a history, for "pinyon oracles
// --suggest". [Try] shows what each rule of an oracle does with a history, for "pinyon oracles --try".
//
// An oracle is a YAML file that derives an order of operations from hints, such as revision numbers.
// docs/reference/oracles.md describes its entries.
//
// Guessing is risky, because almost any number that grows with time fits a short history. So Suggest works in
// three steps. It lists candidates that fit a sample of pairs of operations, and ranks them by how many pairs
// they order (ranking.go). It checks the whole history with each in turn (suggest.go). And it keeps a candidate
// only if slightly wrong orders make that check fail (chance.go).
//
// Read suggest.go first.
package draft
