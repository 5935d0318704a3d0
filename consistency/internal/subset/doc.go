// Package subset makes a history of some operations of another, so that they can be checked by themselves.
package subset
