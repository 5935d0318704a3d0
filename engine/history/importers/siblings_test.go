package importers

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"pinyon/engine/spec"
	"pinyon/internal/remark"
)

func TestSecondHistoryIsRefused(t *testing.T) {
	for _, c := range []struct {
		name      string
		files     map[string]string
		isRefused bool
	}{
		{"of the same format", map[string]string{"history.jsonl": oneOwn, "n2.jsonl": oneOwn}, true},
		{"of another format", map[string]string{"history.jsonl": oneOwn, "history.edn": oneEDN}, true},
		{"known only by its content", map[string]string{"history.jsonl": oneOwn, "more/second": oneText}, true},
		{"packed", map[string]string{"history.txt": oneText, "history-2.txt.gz": oneText}, true},
		{"packed under another name", map[string]string{"history.jsonl": oneOwn, "b.gz": zipped(t, "b", oneText)}, true},
		{"beside a summary of tests", map[string]string{"history.jsonl": oneOwn, "n2.jsonl": oneOwn, "summary.json": `{"tests":3}`}, true},
		{"an earlier test", map[string]string{"latest/history.edn": oneEDN, "earlier/history.edn": oneEDN}, true},
		{"beside a run", map[string]string{"history.jsonl": oneOwn, "faults.jsonl": "", "history-2.jsonl": oneOwn}, true},
		{"none in a Jepsen store", map[string]string{
			"history.edn": oneEDN, "history.txt": oneText, "jepsen.log": oneText, "results.edn": "{}",
			"independent/1/history.edn": oneEDN, "n1/db.log": "[12:00] created jepsen.registers\n", "n2/db.log.gz": "",
		}, false},
	} {
		t.Run(c.name, func(t *testing.T) {
			var members []string
			for name, text := range c.files {
				if !strings.HasPrefix(name, "independent") { // an archive may have only one history.edn
					members = append(members, "top/"+name, text)
				}
			}
			_, _, err := Load(folder(t, c.files), Options{})
			if (err != nil) != c.isRefused || err != nil && !strings.Contains(err.Error(), "may be a history too") {
				t.Errorf("as a directory: %v", err)
			}
			_, _, err = Load("-", Options{Stdin: strings.NewReader(zipped(t, members...))})
			if (err != nil) != c.isRefused || err != nil && !strings.Contains(err.Error(), "unpack it") {
				t.Errorf("as an archive: %v", err)
			}
		})
	}
}

func TestRunIsReadOnlyFromItsOwnDirectory(t *testing.T) {
	for _, sign := range runFiles {
		parent := folder(t, map[string]string{"seed1/history.jsonl": oneOwn, "seed1/" + sign: ""})
		if err := os.Symlink("seed1", filepath.Join(parent, "latest")); err != nil {
			t.Skip(err)
		}
		if _, _, err := Load(filepath.Join(parent, "latest"), Options{}); err != nil || !IsRun(filepath.Join(parent, "latest")) {
			t.Errorf("with %s, the link is no run: %v", sign, err)
		}
		if _, _, err := Load(parent, Options{}); err == nil || !strings.Contains(err.Error(), "a directory of runs; name one") {
			t.Errorf("with %s, the directory above: %v", sign, err)
		}
		archive := zipped(t, "seed1/history.jsonl", oneOwn, "seed1/"+sign, "")
		_, _, err := Load("-", Options{Stdin: strings.NewReader(archive)})
		if err == nil || !strings.Contains(err.Error(), "a zip archive of a run") {
			t.Errorf("with %s, an archive: %v", sign, err)
		}
	}
}

func TestDamagedLineOfATextLogIsNotPassedOver(t *testing.T) {
	const (
		call     = "1\t:invoke\t:read\tnil\n"
		done     = "1\t:ok\t:read\t123\n"
		logged   = "INFO [worker 1] jepsen.util: "
		message  = "INFO [main] jepsen.core: Analyzing\n"
		lastLine = "the last line has no line feed"
	)
	for _, c := range []struct{ name, text, want string }{ // want is in the error or the doubt; "" if there is neither
		{"whole", call + done, ""},
		{"both lines damaged", call + done + "2\t:invok\t:read\tnil\n2\t:okk\t:read\t1\n", "text without :invoke"},
		{"cut in the outcome", call + "1\t:o", "text without :invoke"},
		{"cut in the value", call + "1\t:ok\t:read\t12", lastLine},
		{"without a value", call + "1\t:ok\t:read\t\n", "needs the columns"},
		{"lines joined", strings.TrimSpace(call) + done, "the line has two events"},
		{"log with messages", message + logged + call + message + logged + done + message, ""},
		{"log with a damaged completion", logged + call + logged + "1\t:okk\t:read\t1\n", "a call has no completion"},
		{"log with a damaged call", logged + call + logged + done + logged + "1\t:invok\t:read\tnil\n" + logged + done, "process 1"},
		{"log of a queue", "# @object atomic-queue\n[1] call remove\n[1] return 12", lastLine},
	} {
		_, report, err := Load("-", Options{Stdin: strings.NewReader(c.text)})
		var got string
		if err != nil {
			got = err.Error()
		} else {
			got = strings.Join(report.Doubts(remark.LinesSkipped, spec.Consistent).Texts(), "\n")
		}
		if !strings.Contains(got, c.want) || c.want == "" && got != "" {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}
