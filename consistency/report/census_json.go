package report

import "pinyon/internal/algo"

// This file writes the result of --anomalies for the JSON document: a census, which counts all anomalies of
// transactions by kind.

// censusReport is the census in JSON.
type censusReport struct {
	Complete bool          `json:"complete"`         // there are no other anomalies
	Reason   string        `json:"reason,omitempty"` // why the census is not complete
	Classes  []classReport `json:"classes"`
}

// classReport is the anomalies of one kind in JSON.
type classReport struct {
	Name  string    `json:"name"`
	Code  string    `json:"code,omitempty"` // what Adya or Elle call the kind, such as "G2-item"
	Count int       `json:"count"`
	Cases [][]int64 `json:"cases"` // the ids of the transactions of each anomaly
}

// censusReportOf returns the census for the JSON document, or nil if there is none.
func censusReportOf(in *Input) *censusReport {
	if in.Census == nil {
		return nil
	}
	r := &censusReport{Complete: in.Census.Complete, Reason: in.Census.Reason, Classes: []classReport{}}
	for _, class := range in.Census.Classes {
		ids := orEmpty(algo.Map(class.Cases, func(ops []int32) []int64 { return algo.Map(ops, in.Subject.ID) }))
		r.Classes = append(r.Classes, classReport{Name: class.Name, Code: class.Code, Count: len(ids), Cases: ids})
	}
	return r
}
