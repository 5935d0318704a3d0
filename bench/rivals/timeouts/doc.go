// Command timeouts times Pinyon's drop-in or Porcupine on a simulated fault test of a small custom model, and prints
// the cost as one line of JSON. The store gives no hints, and forgets a few acknowledged writes late in the test.
//
//	go run -C bench/rivals ./timeouts [-outages N] [-porcupine | -expires]
//
// -expires sets Model.PendingExpires, and so asks an easier question. models.go has the model, simulate.go the store
// and its clients, and main.go the measurement.
package main
