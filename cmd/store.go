package cmd

import (
	"context"
	"io"
	"maps"
	"slices"

	"github.com/spf13/cobra"

	"pinyon/cmd/internal/cli"
	"pinyon/cmd/internal/target"
	"pinyon/kvstores"
)

// storeFlags are those of `pinyon store`.
type storeFlags struct {
	id, listen, dir, bug string
	peers, options       []string
}

// storeCommand runs one node of a fixture store: this is what the harness
// starts. It ends with its parent, which holds the other end of its standard
// input, and on SIGTERM.
func (a *app) storeCommand() *cobra.Command {
	var f storeFlags
	c := &cobra.Command{
		Use:   "store NAME",
		Short: "Start one node of a built-in example store",
		Example: `  pinyon store kvsingle                                  # one node, on a free port
  pinyon store kvabd --id n1 --peer n2=127.0.0.1:7002 --peer n3=127.0.0.1:7003`,
		Long: `Runs a single node and prints the address it listens on. The node exits when its
standard input closes or it is interrupted.`,
		Args:              args(cobra.ExactArgs(1), "one store name"),
		ValidArgsFunction: completeOne(target.ExampleNames, noFile),
		RunE: func(_ *cobra.Command, names []string) error {
			s, err := target.FindExample(names[0])
			if err != nil {
				return cli.Usagef("%v", err)
			}
			return f.run(a.Context, s, a.Stdin, a.Stdout, a.Stderr)
		},
	}
	l := c.Flags()
	l.SortFlags = false
	l.StringVar(&f.id, "id", "n1", "the name of this node")
	l.StringVar(&f.listen, "listen", "127.0.0.1:0", "the address to listen on")
	l.StringVar(&f.dir, "dir", "", "keep durable data in this directory (default: keep nothing)")
	l.StringVar(&f.bug, "bug", "", "enable this bug (pinyon stores NAME lists them)")
	l.StringArrayVar(&f.peers, "peer", nil, "the name and address of another node; repeatable")
	l.StringArrayVar(&f.options, "option", nil, "set an option of the store; repeatable")
	return c
}

func (f *storeFlags) run(ctx context.Context, s kvstores.Store, in io.Reader, out, log io.Writer) error {
	peers, err := cli.ParsePairs("--peer", f.peers)
	if err != nil {
		return err
	}
	options, err := cli.ParsePairs("--option", f.options)
	if err != nil {
		return err
	}
	nodes := slices.AppendSeq([]string{f.id}, maps.Keys(peers))
	slices.Sort(nodes)
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	go func() {
		_, _ = io.Copy(io.Discard, in) // ends when the parent does
		cancel()
	}()
	return kvstores.Serve(ctx, s, kvstores.Config{ID: f.id, Nodes: nodes, Peers: kvstores.NewPeers(f.id, peers), Dir: f.dir,
		Bug: f.bug, Options: options, Clock: new(kvstores.Clock), Log: log}, f.listen, out)
}
