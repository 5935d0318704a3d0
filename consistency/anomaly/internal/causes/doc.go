// Package causes explains a violation from the model's steps alone. It states the facts of the longest legal order, and
// the causes that package repair has tested.
//
// That is for custom models, whose operations no pattern knows, and for any model if hints sort the operations
// (along_hints.go), or if the search for a core would be too costly. Start with diagnose.go. keys.go does the same for a
// model with keys on demand, on a few of its keys.
//
// Package repair gets a View of the Explorer's Pool, so the operations of a diagnosis are indexes into that Pool.
package causes
