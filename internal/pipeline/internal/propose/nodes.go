package propose

// This file finds the column that names the node which received each request. No model needs it, but a level or an
// oracle may test it, and explanations and the table of lags show it.

import (
	"slices"

	"pinyon/internal/algo"
)

const (
	nodeWords = "node replica server endpoint host hostname"
	// nodeNameWords may stand beside one of nodeWords, as in node_id. With any other word, as in replica_lag or
	// client_host, the column says something else.
	nodeNameWords = "id name addr address target db database"
)

// findNode maps the node. It runs after the steps that find what the model needs, and takes none of their columns.
func (t *table) findNode() error {
	if t.stated.has("node") {
		return nil
	}
	// In a log without clients, each node may also stand for the one client that uses it.
	isAvailable := func(column string) bool {
		return algo.All(t.checked(), func(op *operation) bool {
			return len(filling(op.rows, column)) == 0 || op.column("process") == column ||
				slices.Contains(t.free(op), column) && t.riskOf(op, column) == harmless
		})
	}
	candidates := algo.Filter(algo.Filter(columnsOf(t.rows), namesNode), isAvailable)
	column := t.pick(candidates, wanted{name: "node", words: nodeWords, prefer: []test{not(isOfResponse)}})
	if column != "" {
		t.take("node", column)
		remark(&t.out.Notes, "The column %s is taken to name the node that received the request.", column)
	}
	return nil
}

// namesNode reports whether the name of a column says that it holds a node, and nothing else.
func namesNode(column string) bool {
	return named(column, nodeWords) && !under(column, "client source src") &&
		isNamedOnly(column, nodeWords+" "+nodeNameWords)
}
