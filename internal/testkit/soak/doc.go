// Package soak simulates a key-value store during a soak test, and writes its history as it happens, in
// constant memory. The tests and benchmarks of --follow read such histories, as does anyone who runs
// go run ./bench/stream.
//
// The history is in Pinyon's native format: a header, and then one JSON record per line. An operation is
// either two records, the events "invoke" and "complete", or one record that has both times. Its outcome is
// "ok", or "info" if it timed out and may or may not have taken effect. A hint is extra information from the
// store about order: here the number of a put in the store's log.
package soak
