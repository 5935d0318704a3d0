// Package manual keeps the generated parts of the manual equal to the definitions in the code. Such a part may stand
// on any page under docs, between two lines:
//
//	<!-- generated: NAME -->
//	<!-- end generated -->
//
// To add one, call Generated from a test whose name begins with TestManualHas. That test belongs in
// internal/tools/manual, unless the definitions are private to another package. Either way, this command rewrites
// all parts:
//
//	go test ./internal/tools/manual -run Docs -update
package manual
