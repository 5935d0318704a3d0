package faultnet

import (
	"testing"
	"time"
)

func TestFaultsOutlastTheFailover(t *testing.T) {
	topo := Topology{Nodes: []string{"n1", "n2", "n3"}, Clients: []Client{{"c1", "n1"}}}
	const failover = 5 * time.Second
	for _, p := range Profiles()[1:] {
		for seed := range uint64(20) {
			s, err := PlanFailover(p.Name, seed, topo, 8*time.Second+Failovers*failover, failover)
			if err == nil {
				err = s.Check()
			}
			if err != nil || len(s.Steps) < 3 {
				t.Fatalf("%s, seed %d: %d steps, %v", p.Name, seed, len(s.Steps), err)
			}
			for i, step := range s.Steps {
				switch p.Name {
				case "kill-all", "power":
					if i > 0 && step.At-s.Steps[i-1].End() <= failover {
						t.Errorf("%s, seed %d: no time to recover before %+v", p.Name, seed, step)
					}
				case "flaky", "hammer":
				default:
					if partition := step.Kind == Drop && len(step.Links) > 1 && p.Name != "chaos"; (partition || step.Kind.OnNodes()) && step.For <= failover {
						t.Errorf("%s, seed %d: %+v ends within the failover", p.Name, seed, step)
					}
				}
			}
			if s, err := PlanFailover(p.Name, seed, topo, time.Second, failover); err != nil || s.Check() != nil {
				t.Fatalf("%s, seed %d, in a short run: %v, %v", p.Name, seed, err, s.Check())
			}
		}
	}
}
