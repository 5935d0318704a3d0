// Package nodelog collects what the processes of one node write, and finds things in it.
//
// A Log (start with nodelog.go) holds the output in memory, and saves it in a file without secrets. A Follower reads
// the lines as they come, a Scanner finds the panics and fatal errors among them, and CauseOfDeath picks the line that
// explains an exit. TimedLines gives each line the time of its arrival, for the run's timeline.
package nodelog
