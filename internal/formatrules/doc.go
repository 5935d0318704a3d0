// Package formatrules lists the reading rules that each file format of histories implies, such as
// whether a read of nil means "absent" or "any value". A flag or a history's header overrides them.
//
// Package importers, which reads the formats, applies these rules. Package report mentions the
// rules in force that differ from them. The table is in a package of its own so that a program can
// write reports without compiling the readers of all formats.
package formatrules
