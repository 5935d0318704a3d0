// Package manual has only tests. They check the README and the pages under docs: for example, they follow the links,
// and run the commands that the pages show. To rewrite the generated parts and the output of those commands, run:
//
//	go test ./internal/tools/manual -run Docs -update
package manual
