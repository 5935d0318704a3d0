// Package drivers tests "pinyon proxy" between real drivers and real servers. It is a module of its own, so that Pinyon
// does not depend on the Go drivers. ".ci/stores proxy" installs what it needs, and runs it.
//
// Each driver has a client, which is a Go function (clients_test.go) or a script in testdata. A client logs in with a
// password, and first does what might confuse the proxy: a COPY, a cancel, a pipeline, a reply of 100 MB. Then, on the
// same connection, it places an order in four steps:
//
//  1. It reads items.
//  2. It adds 1 to the stock in items, outside any transaction.
//  3. It writes to notes, in a transaction.
//  4. It commits.
//
// The test requires these steps in the proxy's log, and pauses before step 2 and before its reply. It asks the server
// directly whether the stock has changed by then.
//
// A test whose server or driver is missing is skipped, unless PINYON_DRIVERS=all. Node.js finds its drivers through
// NODE_PATH. The server of MySQL, as opposed to MariaDB, is looked for in the directory PINYON_MYSQL.
package drivers
