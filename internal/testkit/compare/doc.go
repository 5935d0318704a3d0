// Package compare helps tests to compare texts and histories.
package compare
