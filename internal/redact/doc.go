// Package redact keeps passwords and keys out of all that Pinyon prints and writes.
//
// The process has one list of secrets. It begins with those of the environment, and [Learn] adds those of URLs, commands,
// cluster files and nodes. A [Set] finds any eight characters of a secret, however they are escaped or encoded. Other
// secrets are recognized by their place, as in a URL or after --password.
//
// Secrets are hidden where text enters Pinyon, so that every output is safe, whatever its format. A filter on the
// finished files could not tell the password "postgres" from the oracle of that name in a history's header, and would
// change what a later check reads. There are these kinds of text:
//
//	quotations   What an adapter, a node or a command says, and Pinyon only repeats. Every match is replaced by "***",
//	             and so is all that follows a secret's name. See Message and Log.
//	own text     Pinyon's messages and the user's flags. A match that may be a coincidence stays. See Own and Command.
//	histories    The errors, notes and skipped lines of a history, whoever recorded it. They too end after a secret's
//	             name. See Recorded.
//
// The values on which a verdict rests cannot be masked, since different ones must stay different. The harness gives
// them stand-ins.
package redact
