// Package analysis holds the analyses: checks that judge a recorded history by conditions that every correct history
// meets, instead of searching for a legal order of its operations. Examples are "every acknowledged element of a queue
// is dequeued in the end" and "no offset of a log holds two values". A violation that an analysis finds is certain.
// Package models registers the analyses and exports Result and Finding.
//
// An operation is identified by its index in the history (a history.Raw, usually called h). So a variable named op or
// i, or a list named ops, holds such indexes. A completed write is "acknowledged". A "pending" operation (history.Info)
// may take effect at any time after its call, or never. The type when (when.go) answers all questions about time.
//
// # Two kinds of analysis
//
// Most analyses judge each key by itself. They give perKey a table of decode.Operation and a judge function, which
// reports findings about one object.
//
// The analyses stream and watch have operations that span keys. They read the history in one pass with a scanner
// (scan.go), and rebuild numbered sequences in ledgers (ledger.go).
//
// Read analysis.go first, and then unique_ids.go, which is the smallest analysis.
package analysis
