// Package logtext interprets the free text in the logs of real clients: the names of their columns, and whole
// statements such as "UPDATE t SET v = 2 WHERE id = 1". It also reads and writes the escapes of a mapping.
package logtext
