// Package segments keeps the latest part of an endless history in a directory of bounded size. The test harness
// writes it with a [Writer] (write.go), and package read opens it with [Open] (segments.go, the file to read
// first). It is not public: use package pinyon.
//
// A history is a header line, followed by one JSON line for each call and each completion. The lines go into
// numbered gzip files, the segments. When the directory is full, the oldest segment is dropped.
//
// Beside the segments is one more file, the head. It has a [Cut], which says what was dropped, then the header, and
// then the lines that are "carried" over from dropped segments because they still matter: the calls that have not
// completed, and the pending updates, whose outcome is unknown (history.Info) and which may yet take effect. The
// head is replaced before a segment is removed, so the directory can be read at any moment, even after its writer
// was killed. What is left is no history by itself: the objects start in an unknown state, and an operation that
// was called early enough may have come before a dropped one.
package segments
