// Command wallet times Pinyon or Porcupine on a simulated load test of a wallet with 200 accounts, and prints the cost
// as one line of JSON. Half of the calls read a balance, and the others transfer money between two accounts.
//
//	go run -C bench/rivals ./wallet [-clients N] [-lost] [-porcupine]
//
// models.go has the model for each checker, simulate.go the store and its clients, and main.go the measurement.
package main
