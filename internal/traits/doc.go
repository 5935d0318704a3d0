// Package traits is what a model says about itself beyond its steps. Each model declares its traits, an [Of], in
// its entry in the registry of package models. All other code asks these and never the model's name, so that a new
// or renamed model needs no change elsewhere. The package is separate so that any package can import it.
//
// No trait decides whether a history is consistent. Zero values are safe for any sequential specification, and are
// what models from YAML files and users' Go models have.
//
// An analysis, which takes the place of a model and a level, has traits too. The traits are read by the explanations of
// violations, by --follow, by the test harness, which generates operations for a store, and by the inference of a model
// for a history that names none.
package traits
