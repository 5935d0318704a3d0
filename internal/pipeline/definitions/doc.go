// Package definitions finds the model, the level and the oracles of a check by name. It is not public: package
// pinyon wraps it.
//
// An analysis takes the place of both model and level, and is wrapped in a models.Entry like a model.
//
// A definition is built in, or registered by the program (register.go), or written in a YAML file. One from a file
// keeps the file's content as its Text, so that it can be saved beside a history or inside a proof. A name comes
// from the options, or from the header (first line) of a history, which history.About holds together with the
// history's path.
//
// Read definitions.go first. mixed.go handles a list of models for different operations, and scope.go limits a
// guessed oracle.
package definitions
