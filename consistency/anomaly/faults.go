package anomaly

import "pinyon/engine/history"

// Fault is a fault that a history's notes record.
type Fault struct {
	Text string `json:"text"` // "n1 cut off from n2 and n3"
	// From and To are on the clock of the operations' Invoke and Return. To is
	// history.Never if the fault did not end.
	From  int64    `json:"from"`
	To    int64    `json:"to"`
	Nodes []string `json:"nodes,omitempty"` // the nodes that it singles out

	_ struct{}
}

// Faults reads the faults from the notes of a history, in the order of their start.
func Faults(h *history.About) (faults []Fault) {
	for _, n := range h.Notes {
		faults = append(faults, Fault{Text: n.Name, From: n.From, To: n.To})
	}
	return faults
}
