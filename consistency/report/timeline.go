package report

// This file has the lines of a run's timeline: the logs of all nodes, merged with what the harness did and saw.

// TimelineFile is the name of the timeline in a run's directory.
const TimelineFile = "timeline.log"

// The sources of the lines of a timeline that come from no node.
const (
	SourceFault  = "fault"  // a fault begins or ends
	SourceLeader = "leader" // the harness has seen a change of leader
	SourceLoad   = "load"   // the clients start or stop
)

// A TimelineLine is one line of a run's timeline.
type TimelineLine struct {
	At     int64  // ns since the run started; negative while the store was starting
	Source string // the name of a node, or one of the constants above
	Text   string
}
