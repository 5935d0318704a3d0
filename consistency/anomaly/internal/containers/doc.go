// Package containers has the patterns for objects that hold elements: queues and stacks (containers.go), and sets and
// logs (collections.go).
package containers
