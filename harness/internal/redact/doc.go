// Package redact keeps passwords and keys out of messages, logs and result files.
//
// Text cuts the URLs in a text down to their harmless parts, and needs to know nothing of the run. Secrets lists what
// else must be hidden, and a Set replaces that by "***". Most callers want both, as a function from Scrubber.
package redact
