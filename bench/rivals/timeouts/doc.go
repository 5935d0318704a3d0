// Command timeouts times Porcupine and Pinyon's drop-in on simulated fault tests of four small custom models, and
// prints a table in Markdown. The store gives no hints, and forgets a few acknowledged writes late in the test.
//
//	go run -C bench/rivals ./timeouts -timeout 10s
//
// The last column uses Model.PendingExpires, and so answers an easier question than the others. models.go has the
// models, simulate.go the store and its clients, and main.go the measurement.
package main
