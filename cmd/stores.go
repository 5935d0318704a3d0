package cmd

// This file defines "pinyon stores", which lists the stores that "pinyon run" can test, or describes one: its
// claim, its workloads (the kinds of load that it supports), its options and its bugs. The example stores come
// from package kvstores, and the real stores from package catalog. The adapter that --target names is started
// and asked. The command also lists and prints the cluster files that come with Pinyon.

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"pinyon/cmd/internal/cli"
	"pinyon/cmd/internal/target"
	"pinyon/harness"
	"pinyon/harness/adapter"
	"pinyon/internal/phrase"
	"pinyon/kvstores"
	"pinyon/kvstores/catalog"
)

func (a *app) storesCommand() *cobra.Command {
	var program, cluster string
	cmd := &cobra.Command{
		Use:   "stores [NAME]",
		Short: "List the stores that Pinyon can run, with their claims and options",
		Example: `  pinyon stores
  pinyon stores etcd
  pinyon stores --cluster etcd > my-store.yaml
  pinyon stores --target ./my-adapter`,
		Args:              args(cobra.MaximumNArgs(1), "at most one name"),
		ValidArgsFunction: completeOne(target.AllNames, noFile),
		RunE: func(cmd *cobra.Command, names []string) error {
			switch {
			case cluster != "" && (program != "" || len(names) > 0):
				return cli.Usagef(
					"--cluster prints a cluster file, so it cannot be used with a store's name or with --target")
			case cluster != "":
				return a.printClusterFile(cluster)
			case program != "" && len(names) > 0:
				return cli.Usagef("specify either NAME or --target PROGRAM")
			case program != "":
				return a.describeTarget(cmd.Context(), program)
			case len(names) == 0:
				a.listStores()
				return nil
			}
			if s, ok := catalog.Lookup(names[0]); ok {
				a.describeRealStore(s)
				return nil
			}
			s, err := target.FindExample(names[0])
			if err != nil {
				return cli.Usagef("%v", err)
			}
			a.describeExampleStore(s)
			return nil
		},
	}
	cmd.Flags().StringVar(&cluster, "cluster", "", "print this built-in cluster file, to copy and edit")
	cmd.Flags().StringVar(&program, "target", "", "show the claim and options of this adapter program")
	return cmd
}

// listStores prints a line for each example store, a few lines for each real store, and a line for each cluster
// file that comes with Pinyon.
func (a *app) listStores() {
	var examples, realStores [][2]string
	for _, s := range kvstores.Stores() {
		examples = append(examples, [2]string{s.Name, firstSentence(s.Doc)})
	}
	for _, name := range catalog.Names() {
		s, _ := catalog.Lookup(name)
		// harness.Offers lists the workloads that a claim supports.
		options := phrase.Each(s.Options, func(o adapter.Option) string { return o.Name })
		realStores = append(realStores,
			[2]string{name, firstSentence(s.Doc)},
			[2]string{"", "claim: " + target.ClaimText(s.Level, s.Oracles...)},
			[2]string{"", "workloads: " + strings.Join(harness.Offers(s.Claim), ", ")},
			[2]string{"", "hints: " + s.Hints},
			[2]string{"", "options: " + cmp.Or(strings.Join(options, ", "), "none")})
	}
	var clusters [][2]string
	for _, name := range catalog.ClusterNames() {
		text, _ := catalog.ClusterFile(name)
		clusters = append(clusters, [2]string{name, firstSentence(openingComment(string(text)))})
	}
	a.PrintSections(
		cli.Section{Title: "Built-in example stores, which need no installation", Rows: examples},
		cli.Section{Title: "Real stores (pinyon stores NAME shows how to install one)", Rows: realStores},
		cli.Section{
			Title: "Cluster files (pinyon run --cluster NAME runs one, and pinyon stores --cluster NAME prints it)",
			Rows:  clusters,
		})
}

// openingComment returns the comment at the top of a YAML file, as one line.
func openingComment(yaml string) string {
	var words []string
	for line := range strings.Lines(yaml) {
		comment, isComment := strings.CutPrefix(line, "#")
		if !isComment {
			break
		}
		words = append(words, strings.Fields(comment)...)
	}
	return strings.Join(words, " ")
}

// printClusterFile prints a cluster file that comes with Pinyon, byte for byte.
func (a *app) printClusterFile(name string) error {
	text, ok := catalog.ClusterFile(name)
	if !ok {
		return cli.Usagef("--cluster: there is no built-in cluster file named %q%s", name,
			target.SuggestCluster(name))
	}
	_, err := a.Stdout.Write(text)
	return cli.Unwritten(err)
}

// printDescription prints the name of a store with its description, and then an empty line.
func (a *app) printDescription(name, doc string) {
	summary, details, hasDetails := strings.Cut(doc, "\n")
	a.PrintParagraph(name + ": " + summary)
	if hasDetails {
		a.PrintParagraph(details)
	}
	a.Print("\n")
}

// describeRealStore prints the claim and the options of a real store, and how to install its server.
func (a *app) describeRealStore(s catalog.Store) {
	a.printDescription(s.Name, s.Doc)
	a.printClaim(s.Claim, workloadsRow(harness.Offers(s.Claim)), [2]string{"hints", s.Hints})
	if s.Servers != nil { // a service such as S3 has no server to install
		a.Print("\nTo install the server:\n  %s\n", strings.Join(s.Install, "\nor:\n  "))
	}
}

// describeTarget starts the adapter with the given command line, and prints the claim and the options that it
// reports.
func (a *app) describeTarget(ctx context.Context, program string) error {
	t, err := target.Open(ctx, a.Console, target.Selection{Adapter: program}, 0) // no nodes are started
	if err != nil {
		return err
	}
	c := t.Claim()
	a.Print("%s\n\n", c.Name)
	a.printClaim(c.Claim, workloadsRow(c.Workloads))
	return t.(harness.Closer).Close()
}

// workloadsRow returns the row of a description that lists the workloads.
func workloadsRow(names []string) [2]string { return [2]string{"workloads", strings.Join(names, ", ")} }

// printClaim prints what an adapter declares about its store: the model, the claim and the operations, then the
// rows in more (each a label and a text), and last the options.
func (a *app) printClaim(c adapter.Claim, more ...[2]string) {
	if c.FailoverMS > 0 {
		more = append(more, [2]string{"failover", (time.Duration(c.FailoverMS) * time.Millisecond).String()})
	}
	if c.AllowCrashes {
		more = append(more, [2]string{"crashes", "allowed"})
	}
	if c.MovingClients != "" {
		more = append(more, [2]string{"moves", c.MovingClients})
	}
	if c.Sessions != "" {
		more = append(more, [2]string{"sessions", c.Sessions})
	}
	more = append(more, faultRows(c)...)
	a.PrintList(append([][2]string{
		{"model", c.Model},
		{"claim", target.ClaimText(cmp.Or(c.Level, "the model's default"), c.Oracles...)},
		{"operations", strings.Join(c.Ops, ", ")},
	}, more...))
	var rows [][2]string
	for _, o := range c.Options {
		if len(o.Values) > 0 { // the option allows only these values
			o.Doc = strings.TrimSpace(o.Doc + " (" + strings.Join(o.Values, ", ") + ")")
		}
		if varied := slices.Compact(slices.Sorted(slices.Values(o.Vary))); varied != nil {
			o.Doc += "; --faults swarm tries " + phrase.Join(varied, ", ", phrase.ShellWord)
		}
		rows = append(rows, [2]string{"--option " + o.Name + "=" + o.Default, o.Doc})
	}
	if rows != nil {
		a.Print("\n")
		a.PrintList(rows)
	}
}

// faultRows returns the rows of a description that say what a store promises after faults, and which actions it has.
func faultRows(c adapter.Claim) (rows [][2]string) {
	var recovery []string
	if c.RecoverMS > 0 {
		recovery = append(recovery, "within "+(time.Duration(c.RecoverMS)*time.Millisecond).String())
	}
	if c.AllowUnavailable {
		recovery = append(recovery, "not required")
	}
	if c.PrimaryOnly {
		recovery = append(recovery, "only a primary must serve")
	}
	if c.Converges {
		recovery = append(recovery, "all nodes must converge")
	}
	if c.LosesWrites {
		recovery = append(recovery, "acknowledged writes may be lost")
	} else if c.Durable {
		recovery = append(recovery, "no acknowledged write may be lost")
	}
	add := func(label string, items []string) {
		if len(items) > 0 {
			rows = append(rows, [2]string{label, phrase.Printable(strings.Join(items, ", "))})
		}
	}
	add("recovery", recovery)
	add("survives", c.Survives)
	add("actions", phrase.Each(c.Actions, func(action adapter.Action) string { return action.Name }))
	return rows
}

// describeExampleStore prints the claim of an example store, its options, and the bugs that --bug can turn on.
func (a *app) describeExampleStore(s kvstores.Store) {
	level, oracle := s.Claims(nil) // with the default options
	a.printDescription(s.Name, s.Doc)
	facts := [][2]string{
		{"model", s.Model},
		{"claim", target.ClaimText(level, oracle)},
		workloadsRow(target.ExampleWorkloads(s)),
	}
	if s.Ops != nil && s.Workloads == nil { // the store supports only these operations
		facts = append(facts, [2]string{"operations", strings.Join(s.Ops, ", ")})
	}
	a.PrintList(facts)
	if s.Wrong != "" { // why the store breaks its claim even without a --bug
		a.PrintParagraph("incorrect by design: " + s.Wrong)
	}
	var rows [][2]string
	for _, o := range s.Options {
		rows = append(rows, [2]string{"--option " + o.Name + "=" + o.Default, o.Doc})
	}
	for _, b := range s.Bugs {
		b.Doc = strings.Replace(b.Doc, "\n", ". ", 1) // any details follow a summary line that has no period
		if b.Workload != "" {                         // the bug shows under this workload, and not under the default one
			b.Doc = b.Workload + ": " + b.Doc
		}
		if b.Unavailable {
			b.Doc = strings.TrimSuffix(b.Doc, ".") + "; it makes the store unavailable"
		}
		rows = append(rows, [2]string{"--bug " + b.Name, b.Doc + " (" + whenBugShows(b.Faults) + ")"})
	}
	if rows != nil {
		a.Print("\n")
		a.PrintList(rows)
	}
}

// whenBugShows says under which faults a bug causes a violation, given the fault profiles that expose it. The
// profile "none" stands for a run without faults.
func whenBugShows(profiles []string) string {
	withFaults := slices.DeleteFunc(slices.Clone(profiles), func(p string) bool { return p == "none" })
	under := "with --faults " + strings.Join(withFaults, " or ")
	switch {
	case len(withFaults) == 0:
		return "appears without faults"
	case len(withFaults) < len(profiles):
		return "appears without faults, and " + under
	}
	return "appears " + under
}
