// Package runclock has the clock from which a run takes the times of its operations and faults.
package runclock
