package cmd

import (
	"context"
	"io"

	"github.com/spf13/cobra"

	"pinyon"
	"pinyon/cmd/internal/check"
	"pinyon/cmd/internal/cli"
	"pinyon/engine/history"
	"pinyon/engine/history/importers"
	"pinyon/internal/output"
)

func (a *app) convertCommand() *cobra.Command {
	f := &readFlags{}
	var out, to string
	cmd := &cobra.Command{
		Use:   "convert FILE",
		Short: "Convert a history to Pinyon's format or to Jepsen EDN",
		Example: `  pinyon convert history.edn --model cas-register --init 0 -o history.jsonl
  pinyon convert jepsen.log | pinyon check - --model cas-register
  pinyon convert store/latest --to edn -o history.edn
  pinyon convert runs.csv --map process=client,f=op,in=value,out=result,invoke=start,return=end,unit=ms`,
		Long: `Reads FILE in any supported format and writes it as JSON Lines, or as Jepsen EDN
with --to edn. The new file's header records the model and the assumptions (the
initial value, and the meaning of null reads, failed compare-and-sets and equal
timestamps), so the new file gets the same verdict. It cannot record a warning
about how FILE was read, so you must accept any such warning with --allow.

The output replaces only an earlier output of this command. If its name ends in
.gz, it is compressed.`,
		Args: args(f.arity(1), "one file"),
		RunE: func(cmd *cobra.Command, files []string) error {
			if err := f.parse(a.Console, cmd); err != nil {
				return err
			}
			if err := cli.CheckOutputs(files, output.File{Flag: "--out", Path: out, Kind: output.Converted}); err != nil {
				return err
			}
			return a.convert(cmd.Context(), f, f.histories(files)[0], to, out)
		},
		ValidArgsFunction: cobra.FixedCompletions(nil, cobra.ShellCompDirectiveDefault),
	}
	cmd.Flags().SortFlags = false
	cmd.Flags().StringVarP(&out, "out", "o", "", "write to FILE (default: standard output)")
	cli.AddChoice(cmd.Flags(), &to, "to", "native", "output format", "native", "edn")
	f.add(cmd)
	cmd.Flags().StringArrayVar(&f.options.Allow, "allow", nil, cli.AllowHelp)
	a.completeFlags(cmd)
	return cmd
}

func (a *app) convert(ctx context.Context, f *readFlags, path, to, out string) error {
	defer check.TuneCollector([]string{path}, 0)()
	h, imported, err := pinyon.ReadFile(ctx, path, f.options)
	if err != nil {
		return err
	}
	for _, line := range imported.Lines() {
		a.Say("%s", line)
	}
	if h.Len() == 0 {
		h.Order = history.ByTime // there are no lines to keep in order
	}
	if h.Untimed && h.Order == history.ByTime && h.Len() > 0 {
		a.Say("the file has no clock, so all operations are at time 0")
	} else if h.Untimed {
		a.Say("the file has no timestamps; event positions are used instead, so time-bounded levels are meaningless on the new file")
	}
	h.Header.Source = output.Unmarked(h.Header.Source) // the input may be an output itself
	if to == "edn" {
		return a.WriteTo(ctx, out, output.Converted, func(w io.Writer) error { return importers.WriteEDN(w, h) })
	}
	if out != "" && out != "-" {
		h.Header.Source = output.Converted.Mark(h.Header.Source)
	}
	if !history.NativeTimes(h) {
		a.Say("the timestamps contradict the line order, which takes precedence; the new file uses event positions as times")
	}
	return a.WriteTo(ctx, out, output.Converted, func(w io.Writer) error { return history.WriteNative(w, h) })
}
