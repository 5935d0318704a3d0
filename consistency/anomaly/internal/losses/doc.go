// Package losses tells a lost write from a stale read. That takes the whole history, so this package revises the story
// that another pattern has made of a core. Start with lost.go.
package losses
