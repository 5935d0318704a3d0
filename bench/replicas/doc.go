// Package replicas simulates a primary with two read replicas, for tests and benchmarks. Writes go to the primary. Each
// client reads from one replica, whose lag drifts between 0 and [MaxLag].
//
// The models are written as users write their own: each is a function that tells a checker nothing else about its
// object. bench/rivals/replicas times Pinyon and Porcupine on these histories.
package replicas
