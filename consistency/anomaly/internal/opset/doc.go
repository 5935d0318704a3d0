// Package opset has functions for sets and lists of operations. A set is an ascending slice of positions.
package opset
