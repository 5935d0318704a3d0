package check

import (
	"bytes"
	"io"
	"net/http"
	"strings"
	"testing"

	"pinyon/cmd/internal/cli"
	"pinyon/consistency/report"
)

func TestMetricsStayOnLoopback(t *testing.T) {
	for given, want := range map[string]string{"9464": "127.0.0.1:9464", ":9464": "127.0.0.1:9464", "0.0.0.0:1": "0.0.0.0:1", "[::1]:0": "[::1]:0", "db": "", "db:": "", "70000": ""} {
		if got, err := metricsAddress(given); got != want || (err != nil) != (want == "") {
			t.Fatalf("%s: got %q, %v; want %q", given, got, err, want) // do not go on to listen at a wrong address
		}
	}
	var stderr bytes.Buffer
	update, stop, err := ServeMetrics(&cli.Console{Stderr: &stderr}, "0")
	if err != nil {
		t.Fatal(err)
	}
	defer stop()
	update(&report.Stream{OK: 7})
	reply, err := http.Get(strings.TrimSpace(strings.TrimPrefix(stderr.String(), "pinyon: metrics at ")))
	if err != nil {
		t.Fatal(err)
	}
	defer reply.Body.Close()
	if text, _ := io.ReadAll(reply.Body); !strings.Contains(string(text), "\npinyon_operations_total{outcome=\"ok\"} 7\n") {
		t.Errorf("got %s", text)
	}
}
