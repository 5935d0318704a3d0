package harness

import (
	"testing"
	"time"
)

func TestAdapterMayExtendAClusterFilesTimeToRecover(t *testing.T) {
	for _, test := range []struct{ adapter, file, want time.Duration }{
		{adapter: time.Hour, want: time.Hour},
		{adapter: time.Second, want: 0},
		{adapter: time.Hour, file: time.Second, want: time.Second},
	} {
		f := &ClusterFile{}
		f.parsed.Claim.RecoverWithin = test.file
		if got := f.overrideClaim(Claim{RecoverWithin: test.adapter}).RecoverWithin; got != test.want {
			t.Errorf("%+v: got %v", test, got)
		}
	}
}
