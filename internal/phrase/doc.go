// Package phrase writes the small pieces that messages are made of, so that all of Pinyon words them alike. It
// knows nothing of histories, and is not public.
//
// Read phrase.go first, which has counts, numbers and lists.
package phrase
