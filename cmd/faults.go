package cmd

// This file defines "pinyon faults", which lists the values of --faults, and the kinds of step and the triggers that a
// schedule can have. With a store, it says which of the values suit that store on this machine, and why the others
// do not. It starts the store's adapter to learn its claim, but no node.

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/spf13/cobra"

	"pinyon/cmd/internal/cli"
	"pinyon/cmd/internal/run"
	"pinyon/cmd/internal/target"
	"pinyon/faultnet"
	"pinyon/harness"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
)

func (a *app) faultsCommand() *cobra.Command {
	var store target.Selection
	var nodes int
	var asJSON bool
	var network string
	cmd := &cobra.Command{
		Use:   "faults",
		Short: "List all faults, or those that a store supports",
		Example: `  pinyon faults
  pinyon faults --store etcd
  pinyon faults --cluster my-store.yaml --json`,
		Args: argsBesideCluster(cobra.NoArgs, "no arguments"),
		RunE: func(cmd *cobra.Command, _ []string) error {
			if cmd.Flags().Changed("nodes") && (nodes < 1 || nodes > 99) {
				return cli.Usagef("--nodes %d: expected 1 to 99", nodes)
			}
			// Any flag but --json is about a store.
			if cli.Given(cmd).Without("json").Flags() == "" {
				return a.printFaults(allFaults(), asJSON)
			}
			support, err := a.faultsOfStore(cmd.Context(), store, nodes, network)
			if err != nil {
				return err
			}
			return a.printFaults(support, asJSON)
		},
	}
	fs := cmd.Flags()
	fs.SortFlags = false
	fs.StringVar(&store.Store, "store", "", "list the faults that this store supports (see pinyon stores)")
	fs.StringVar(&store.Cluster, "cluster", "", "list the faults that the store in this cluster file supports")
	fs.StringVar(&store.Adapter, "target", "", "list the faults that the store behind this adapter program supports")
	target.AddServerFlag(fs, &store.Server, &store.Upgrades)
	fs.StringArrayVar(&store.StoreOptions, "option", nil, "set an option of the store; repeatable")
	fs.StringVar(&store.Workload, "workload", "",
		"assume this workload (default: the first that the store lists)")
	fs.IntVar(&nodes, "nodes", 0, "assume N nodes (default: 3, or the store's choice)")
	run.AddNetworkFlag(fs, &network)
	fs.BoolVar(&asJSON, "json", false, "print the list as JSON")
	a.completeFlags(cmd)
	return cmd
}

// faultList is a result of "pinyon faults". Its fields are those of the JSON.
type faultList interface{ print(console *cli.Console) }

func (a *app) printFaults(list faultList, asJSON bool) error {
	if !asJSON {
		list.print(a.Console)
		return nil
	}
	return cli.Unwritten(cli.WriteJSON(a.Stdout, list))
}

// faultCatalog lists what exists, whatever the store.
type faultCatalog struct {
	Profiles  []namedFault    `json:"profiles"`
	LinkKinds []faultnet.Kind `json:"link_kinds"`
	NodeKinds []faultnet.Kind `json:"node_kinds"`
	Triggers  []namedFault    `json:"triggers"`
}

// namedFault is a profile or a trigger.
type namedFault struct {
	Name string `json:"name"`
	Doc  string `json:"doc"`
}

func (f namedFault) row() [2]string { return [2]string{f.Name, f.Doc} }

func allFaults() (all faultCatalog) {
	for _, p := range slices.Concat(faultnet.Profiles(), faultnet.StoreProfiles()) {
		all.Profiles = append(all.Profiles, namedFault{Name: p.Name, Doc: p.Doc})
	}
	for _, kind := range faultnet.Kinds() {
		if kind.OnLinks() {
			all.LinkKinds = append(all.LinkKinds, kind)
		} else if kind.OnNodes() {
			all.NodeKinds = append(all.NodeKinds, kind)
		}
	}
	for _, event := range faultnet.Events() {
		all.Triggers = append(all.Triggers, namedFault{Name: event.Name, Doc: event.Doc})
	}
	return all
}

func (c faultCatalog) print(console *cli.Console) {
	kinds := func(list []faultnet.Kind) string {
		return phrase.Join(list, ", ", func(kind faultnet.Kind) string { return string(kind) })
	}
	console.PrintSections(
		cli.Section{
			Title: "Fault profiles, for --faults (to combine several, write --faults kill,halves)",
			Rows:  algo.Map(c.Profiles, namedFault.row),
		},
		cli.Section{
			Title: "Kinds of fault that a schedule file can contain",
			Rows:  [][2]string{{"on links", kinds(c.LinkKinds)}, {"on nodes", kinds(c.NodeKinds)}},
		},
		cli.Section{Title: "Triggers, the events that can start a fault in a schedule", Rows: algo.Map(c.Triggers, namedFault.row)})
	console.Print("\n")
	console.PrintParagraph("--faults also takes a store's maintenance actions, " +
		"which pinyon faults --store NAME lists, and YAML files with your own commands.")
}

// storeFaults says which values of --faults suit one store.
type storeFaults struct {
	Store  string                 `json:"store"`
	Faults []harness.FaultSupport `json:"faults"`
}

// faultsOfStore opens the selected store, and asks the harness what it supports. nodes and network are the flags.
func (a *app) faultsOfStore(
	ctx context.Context, store target.Selection, nodes int, network string,
) (list storeFaults, err error) {
	if store.Store == "" && store.Cluster == "" && store.Adapter == "" {
		return list, cli.Usagef("specify one of --store NAME (pinyon stores lists them), --cluster FILE or " +
			"--target PROGRAM")
	}
	config := harness.Config{Nodes: nodes}
	if config.PrivateNetwork, err = run.UsesPrivateNetwork(network, store); err != nil {
		return list, err
	}
	if config.Upgrades, err = store.ResolveUpgrades(); err != nil {
		return list, err
	}
	if config.Target, err = target.Open(ctx, a.Console, store, cmp.Or(nodes, run.DefaultNodes)); err != nil {
		return list, err
	}
	defer func() { err = errors.Join(err, target.Close(config.Target)) }()
	return storeFaults{Store: config.Target.Claim().Name, Faults: config.FaultSupport()}, nil
}

func (s storeFaults) print(console *cli.Console) {
	var profiles, actions, unsupported [][2]string
	for _, f := range s.Faults {
		name := phrase.Printable(f.Name) // an adapter chooses the names and the texts of its actions
		if f.Swarm {
			name += " *"
		}
		switch {
		case f.Unsupported != "":
			unsupported = append(unsupported, [2]string{name, phrase.Printable(f.Unsupported)})
		case f.Action:
			actions = append(actions, [2]string{name, phrase.Printable(f.Doc)})
		default:
			profiles = append(profiles, [2]string{name, f.Doc})
		}
	}
	console.PrintSections(
		cli.Section{
			Title: "Fault profiles that " + phrase.Printable(s.Store) +
				" supports (--faults swarm chooses among those with *)",
			Rows: profiles,
		},
		cli.Section{Title: "Maintenance actions", Rows: actions},
		cli.Section{Title: "Not supported", Rows: unsupported})
}
