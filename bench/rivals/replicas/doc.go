// Command replicas times Pinyon and Porcupine on custom models behind read replicas, under a bound of 100 ms:
//
//	go run -C bench/rivals ./replicas [-calls N] [-clients N] [-only REGEXP] [-level LEVEL] [-timeout D] [-seed N]
//		[-porcupine=false]
//
// The histories come from package pinyon/bench/replicas, and have no hints. Each model is checked on a correct store,
// and on one whose replica stalls. Porcupine knows only linearizability, so it gets each read with its call moved back
// by the bound. That is the level bounded-staleness:t=100ms, and the command fails if Pinyon disagrees at that level.
package main
