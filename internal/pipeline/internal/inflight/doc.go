// Package inflight shows completed or failed operations as pending, in order to ask less of a history. It exempts them
// from --pending-expires, which would ask more of an operation that took longer than that limit.
package inflight
