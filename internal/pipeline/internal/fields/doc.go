// Package fields looks for a key among the fields that a check has left unused. If a log names its objects in such a
// field, they have been checked as one object, and a correct store seems to fail.
//
// [OfEvents] lists the extra fields of Jepsen's events, and [OfTable] the unmapped columns of a table. [Candidates]
// rules out those that cannot be keys, and ranks the rest by how well they fit the values that were read. It makes no
// check, and its counts only say which checks are worth making; package reconsider makes those.
package fields
