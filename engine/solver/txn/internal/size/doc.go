// Package size holds two thresholds of package txn. Before txn checks a large history at an isolation
// level, it makes short attempts at stronger levels, whose pass is often far easier to find (see
// txn/stronger.go). The thresholds say from what size of history those attempts are worth making.
//
// They have a package of their own so that tests can lower them, and so reach that code with small
// histories. A test file within package txn could do that too, but would make go test, vet and
// staticcheck compile everything that imports txn a second time.
package size
