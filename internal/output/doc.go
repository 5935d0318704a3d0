// Package output writes the files that Pinyon leaves behind, without ever destroying a file of the user.
//
// Each output has a [Kind], which recognizes Pinyon's own files of that kind by how they begin. [Write] replaces only
// such a file or an empty one, and only once the new file is complete. A command calls [Check] before its work, so
// that it does not learn of a refusal after an hour. Check also protects the command's inputs, which may be Pinyon's
// own files.
package output
