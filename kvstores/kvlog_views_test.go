package kvstores

import (
	"fmt"
	"testing"
	"time"
)

// A node may seal a view, and lose Raft's leadership to the view's own leader before it has begun the next.
func TestAbandonedChangeOfViewIsCompleted(t *testing.T) {
	for store, write := range map[string]string{"kvlog": "append", "kvskyros": "put"} {
		t.Run(store, func(t *testing.T) {
			t.Parallel()
			r := newRing(t, store, 3, "", false)
			r.ready()
			leader, others := r.leader(r.names...)
			p := &person{r: r, name: "p"}
			for _, id := range []string{others[0], leader} {
				n := r.nodes[id].node.(*logNode)
				view, _ := n.now()
				n.seal(view.Number)
				eventually(t, "a write after the view was sealed at "+id, func() error {
					if reply := p.say(leader, 2*time.Second, write, "x", "1"); reply.Outcome != OK {
						return fmt.Errorf("%+v", reply)
					}
					return nil
				})
			}
		})
	}
}
