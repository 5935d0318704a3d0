// Package examplestore is the harness's side of the example stores in package kvstores. It does for them what an
// adapter does for a real store: it gives their claim and their nodes' arguments, and speaks HTTP to the nodes.
//
// Start with New, in store.go.
package examplestore
