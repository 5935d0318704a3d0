package cmd

import (
	"cmp"
	_ "embed"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"pinyon"
	"pinyon/cmd/internal/cli"
	"pinyon/internal/phrase"
	"pinyon/internal/traits"
	"pinyon/models"
)

func (a *app) modelsCommand() *cobra.Command {
	markdown := false
	cmd := &cobra.Command{
		Use:   "models [NAME|FILE]",
		Short: "List the models, which define how an object behaves",
		Example: `  pinyon models
  pinyon models cas-register
  pinyon models my-model.yaml     # check that a file loads`,
		Long: `A model defines how one object, such as a register or a queue, behaves when its
operations run one at a time. pinyon models NAME shows a model's operations and
rules.

If the object's state is a single value, you can define a custom model in YAML:

  model: lease                # its name
  version: 1
  initial: null               # initial state
  operations:
    - f: [read, get]          # names of the operation
      output: state           # its result
    - f: acquire
      input: client           # a name for the input, or for its parts: [from, to]
      when: state == null     # precondition
      next: client            # new state
      output: true
      else: {output: false}   # if the precondition fails (default: not allowed)

Use it with pinyon check FILE --model lease.yaml. See docs/reference/models.md
for the language.`,
		Args:              args(cobra.MaximumNArgs(1), "at most one name"),
		ValidArgsFunction: completeOne(func() []string { return append(modelNames(), analysisNames()...) }, orFile),
		RunE: func(_ *cobra.Command, names []string) error {
			switch {
			case len(names) == 1:
				if an, err := models.LookupAnalysis(names[0]); err == nil {
					a.Print("%s", analysisText(an))
					return nil
				}
				return a.model(names[0])
			case markdown:
				a.Print("%s", modelsMarkdown())
			default:
				a.PrintSections(modelSections()...)
				a.Print("\n")
				a.PrintParagraph("pinyon models NAME shows the operations and rules of a model.")
			}
			return nil
		},
	}
	cmd.Flags().BoolVar(&markdown, "markdown", false, "print all models as Markdown")
	return cmd
}

func allModels() []models.Entry { return append(pinyon.RegisteredModels(), models.All()...) }

// model describes one, built in or in a file.
func (a *app) model(name string) error {
	for _, e := range pinyon.RegisteredModels() {
		if e.Name == name {
			a.Print("%s", modelText(e))
			return nil
		}
	}
	if !pinyon.IsFile(name) {
		e, err := models.Lookup(name)
		if err != nil {
			return cli.Usagef("%v", err)
		}
		a.Print("%s", modelText(e)+rulesText(name))
		return nil
	}
	d, err := pinyon.Options{Model: name}.Resolve(nil)
	if err != nil {
		return err
	}
	a.Print("%s: %s", name, modelText(d.Model))
	return nil
}

// modelSections returns the list of models, grouped by the kind of object that their traits declare, and then the
// analyses.
func modelSections() []cli.Section {
	own := cli.Section{Title: "Added by this program"}
	registers := cli.Section{Title: "Registers and key-value stores"}
	transactions := cli.Section{Title: "Transactions, and other operations on several keys"}
	collections := cli.Section{Title: "Counters and collections"}
	locks := cli.Section{Title: "Locks and semaphores"}
	other := cli.Section{Title: "Other objects"}
	analyses := cli.Section{Title: "Analyses, which have their own rules and take no level"}
	for _, e := range pinyon.RegisteredModels() {
		own.Rows = append(own.Rows, [2]string{e.Name, firstSentence(e.Doc)})
	}
	for _, e := range models.All() {
		section := &other
		switch family := e.Traits.Family; {
		case e.NeverSplit:
			section = &transactions
		case family == traits.Register, family == traits.Computed && e.Keyed:
			section = &registers
		case family == traits.Counter, family == traits.Container, family.Collects():
			section = &collections
		case family == traits.Lock, family == traits.Semaphore:
			section = &locks
		}
		section.Rows = append(section.Rows, [2]string{e.Name, firstSentence(e.Doc)})
	}
	for _, a := range models.Analyses() {
		analyses.Rows = append(analyses.Rows, [2]string{a.Name, firstSentence(a.Doc)})
	}
	return []cli.Section{own, registers, transactions, collections, locks, other, analyses}
}

// firstSentence is a doc's first line, or its first sentence where the line
// goes on.
func firstSentence(doc string) string {
	line, _, _ := strings.Cut(doc, "\n")
	if s, _, more := strings.Cut(line, ". "); more {
		return s + "."
	}
	return line
}

// opCall writes the names and the input of an operation.
func opCall(o models.OpDoc) (names, in, out string) {
	names = strings.Join(append([]string{o.F}, o.Aliases...), ", ")
	return names, cmp.Or(o.In, "-"), cmp.Or(o.Out, "-")
}

// checkedAsWhole is said of a model whose histories are never split by key.
const checkedAsWhole = "One operation may touch several keys, so Pinyon checks the history as a whole."

func modelText(e models.Entry) string {
	var b strings.Builder
	fmt.Fprintf(&b, "%s\n\n%s\n\ninitial value:\n  %s\n", e.Name, e.Doc, strings.ReplaceAll(e.Initial, ". ", ".\n  "))
	if e.NeverSplit {
		b.WriteString("\n" + checkedAsWhole + "\n")
	}
	b.WriteString("\noperations:\n")
	for _, o := range e.Ops {
		names, in, out := opCall(o)
		fmt.Fprintf(&b, "  %s\n    in   %s\n    out  %s\n", names, in, out)
	}
	return b.String()
}

// analysisText describes an analysis in the same form as a model.
func analysisText(an models.Analysis) string {
	return modelText(models.Entry{
		Name:    an.Name + " (an analysis: it has its own rules, and takes no level)",
		Doc:     an.Doc,
		Ops:     an.Ops,
		Initial: cmp.Or(an.Initial, "This analysis takes no initial value."),
	}) + rulesText(an.Name)
}

// modelRules has what users must know of built-in models beyond their operations. It is
// made of sections, each under a line "# NAME..." with the models that it applies to.
//
//go:embed model_rules.txt
var modelRules string

// rulesOf returns the sections for a built-in model, whose name may have options.
func rulesOf(name string) string {
	name, _, _ = strings.Cut(name, ":")
	var b strings.Builder
	applies := false
	for line := range strings.Lines(modelRules) {
		if heading, ok := strings.CutPrefix(line, "# "); ok {
			applies = slices.Contains(strings.Fields(heading), name)
		} else if applies {
			b.WriteString(line)
		}
	}
	return strings.TrimSpace(b.String())
}

// rulesText is what follows the modelText of a built-in model.
func rulesText(name string) string {
	rules := rulesOf(name)
	if rules == "" {
		return ""
	}
	return strings.ReplaceAll("\nrules:\n  "+strings.ReplaceAll(rules, "\n", "\n  "), "\n  \n", "\n\n") + "\n"
}

func modelsMarkdown() string {
	var b strings.Builder
	b.WriteString("# Models\n\nWritten by `pinyon models --markdown`. A model describes one object; a history may hold many, one for each key.\n")
	cell := strings.NewReplacer("|", `\|`, "\n", " ")
	for _, e := range allModels() {
		fmt.Fprintf(&b, "\n## %s\n\n%s\n\n%s\n", e.Name, e.Doc, e.Initial)
		if e.NeverSplit {
			b.WriteString("\n" + checkedAsWhole + "\n")
		}
		b.WriteString("\n| operation | in | out |\n|---|---|---|\n")
		for _, o := range e.Ops {
			names, in, out := opCall(o)
			fmt.Fprintf(&b, "| %s | %s | %s |\n", cell.Replace(names), cell.Replace(in), cell.Replace(out))
		}
		if rules := rulesOf(e.Name); rules != "" {
			fmt.Fprintf(&b, "\n%s\n", rules)
		}
	}
	return b.String()
}

func modelNames() []string {
	names := phrase.Each(pinyon.RegisteredModels(), func(x models.Entry) string { return x.Name })
	return append(names, models.Names()...)
}

func analysisNames() []string {
	return phrase.Each(models.Analyses(), func(x models.Analysis) string { return x.Name })
}
