// Command replicas times Pinyon or Porcupine on a custom model behind read replicas, under a bound of 100 ms, and prints
// the cost as one line of JSON:
//
//	go run -C bench/rivals ./replicas [-model NAME] [-stall] [-porcupine] [-calls N] [-clients N]
//
// The history comes from package pinyon/bench/replicas, and has no hints. Porcupine knows only linearizability, so it
// gets each read with its call moved back by the bound. That is the level bounded-staleness:t=100ms, and the command
// fails if Pinyon disagrees at that level.
package main
