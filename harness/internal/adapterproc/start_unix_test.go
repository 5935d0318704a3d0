//go:build unix

package adapterproc

import (
	"io"
	"os"
	"testing"
	"time"
)

func TestAChildOfADetachedAdapterEndsWithIt(t *testing.T) {
	replies, out, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer replies.Close()
	_, stop, err := Detached([]string{"sh", "-c", "sleep 120 & exec cat"}, out)
	out.Close()
	if err != nil {
		t.Fatal(err)
	}
	if err := stop(); err != nil {
		t.Fatal(err)
	}
	// The pipe ends only when the child, which has inherited it, is gone.
	if err := replies.SetReadDeadline(time.Now().Add(time.Minute)); err != nil {
		t.Fatal(err)
	}
	if _, err := io.ReadAll(replies); err != nil {
		t.Errorf("the child is still running: %v", err)
	}
}
