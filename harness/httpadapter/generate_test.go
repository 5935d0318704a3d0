package httpadapter

import (
	"encoding/json"
	"strings"
	"testing"

	"pinyon/engine/history"
	"pinyon/harness/adapter"
	"pinyon/harness/internal/workload"
	"pinyon/models"
)

// jobs is a file with a custom workload.
const jobs = `model_command: touch started
http:
  workload:
    lease: {remember: '.[$key] = $out', weight: 2}
    ack: {when: '.[$key]', else: lease, in: '.[$key]', remember: 'del(.[$key])'}
  submit: {request: 'POST /submit/{key}', json: $in, responses: {200: ok}}
  lease: {request: 'POST /lease/{key}', responses: {200: {out: .}}}
  ack: {request: 'POST /ack/{in}', responses: {200: {out: .}}}
`

// withoutTrial takes a file with a custom workload as far as the load. No program is needed for that.
func withoutTrial(t *testing.T, text string, urls ...string) *store {
	t.Helper()
	s, err := create(text+noTrial, adapter.Config{Disposable: true, Model: "program:jobs"}, urls...)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func TestClientsUseTheirOwnRecordedResults(t *testing.T) {
	s := withoutTrial(t, jobs, serve(t, replying(200, ""))...)
	expect(t, s.workload.Mix, "submit=1,lease=2,ack=1")
	load := &trial{client: &client{store: s}, work: workload.New(workload.Claim{}, workload.Settings{Keys: 1})}
	load.useRecipes(t.Context())
	ann := load.work.Generator(0, "ann")
	bob := load.work.Generator(1, "bob")
	const id = 1<<53 + 1 // a float cannot hold it
	for i, c := range []struct {
		client      *workload.Generator
		drawn, want string
		outcome     history.Outcome
	}{
		{ann, "submit", "submit 1", history.OK},
		{ann, "ack", "lease ", history.Info},
		{ann, "ack", "lease ", history.OK},
		{bob, "ack", "lease ", history.Fail},
		{ann, "ack", "ack 9007199254740993", history.Info},
		{ann, "ack", "ack 9007199254740993", history.OK},
		{ann, "ack", "lease ", history.OK},
	} {
		op, err := c.client.Make(c.drawn)
		if got := op.F + " " + op.In.Text(); err != nil || got != c.want {
			t.Fatalf("operation %d: got %q and %v, want %q", i, got, err, c.want)
		}
		c.client.Observe(op, workload.Result{Outcome: c.outcome, Out: history.Int(id)})
	}
}

func TestAConditionThatNeverHolds(t *testing.T) {
	urls := serve(t, replying(200, ""))
	draft := adapter.Draft{Client: "c1", F: "ack", Key: "k0"}
	g := withoutTrial(t, jobs, urls...).generator
	if _, err := g.generate(t.Context(), draft); err != nil {
		t.Fatal(err)
	}
	expect(t, g.caveat(), "the load lacked ack,")

	g = withoutTrial(t, strings.Replace(jobs, "else: lease", "else: ack", 1), urls...).generator
	_, err := g.generate(t.Context(), draft)
	expect(t, err, "else leads back to ack")
}

func TestTheStoresOwnStringsGoBackUnchanged(t *testing.T) {
	const fromStore = `["run_k0","run_k0/17","k3Fx9","k"]`
	urls := serve(t, replying(200, fromStore))
	c := connect(t, withoutTrial(t, jobs, urls...), urls...)
	out := c.Do(t.Context(), adapter.Op{F: "lease", Key: "k0"}).Out.(json.RawMessage)
	expect(t, string(out), `["k0","run_k0/17","k3Fx9","k"]`)
	do(c, "submit", string(out))
	expect(t, string(c.lastExchange().request.body), fromStore)
}

func TestMistakesInAWorkload(t *testing.T) {
	for _, c := range [][3]string{
		{"lease: {rem", "leese: {rem", "f.yaml:4:5: workload has no key leese"},
		{"  submit:", "  cleanp:", "did you mean cleanup?"},
		{"weight: 2", "wait: 2", "has no key wait"},
		{"weight: 2", "weight: -1", "weight must be a whole number"},
		{"else: lease, ", "", "when and else go together"},
		{"else: lease", "else: wait", "else must be one of the operations submit, lease, ack"},
		{"in: '.[$key]'", "in: $out", "not defined: $out"},
		{"in: '.[$key]'", "in: $value", "a request of ack uses neither"},
		{"  workload:\n", "  secrets: [A]\n  workload:\n    submit: {in: $A}\n", "not defined: $A"},
		{"http:\n", "http:\n  options: {value: [a]}\n", "there is a variable $value already"},
		{"http:\n", "workload: set\nhttp:\n", "remove one of them"},
		{"model_command: touch started", "model: queue", `unknown key "submit"`},
	} {
		expect(t, Validate(adapter.File{Path: "f.yaml", Text: strings.Replace(jobs, c[0], c[1], 1)}), c[2])
	}
}

func TestACustomWorkloadOnARunningStore(t *testing.T) {
	urls := serve(t, replying(200, ""))
	_, err := create(jobs, adapter.Config{}, urls...)
	expect(t, err, "give it with --model-command")

	// An id may name other people's data.
	config := adapter.Config{Model: "program:jobs", Options: map[string]string{"leave-data": "true"}}
	_, err = create(jobs+noTrial, config, urls...)
	expect(t, err, "a request of ack uses neither $key nor $prefix")
}

func TestTheModelOfAWorkloadMayComeFromAFlagAlone(t *testing.T) {
	urls := serve(t, replying(200, ""))
	text := strings.Replace(jobs, "model_command: touch started\n", "", 1)
	expect(t, withoutTrial(t, text, urls...).workload.Model, "program:jobs")
	for _, config := range []adapter.Config{{}, {Disposable: true}} {
		_, err := create(text, config, urls...)
		expect(t, err, "with --model-command")
	}
}

func TestOnlyTheModelSaysWhatReads(t *testing.T) {
	d, err := parse(adapter.File{Path: "f.yaml", Text: strings.ReplaceAll(jobs, "lease", "get")}, "")
	if err != nil || d.operations["get"].steps[0].onlyReads {
		t.Errorf("a get that leases a job would be sent again after a redirect (%v)", err)
	}
	program := models.Entry{Name: "program:jobs"}
	program.Traits.Reads = []string{"depth", "dequeue"}
	queue, _ := models.Lookup("queue")
	mix := models.Mixed(models.Rule{Pattern: "k0", Model: program}, models.Rule{Pattern: "*", Model: queue})
	expect(t, mix.Traits.Reads, "[depth]")
}
