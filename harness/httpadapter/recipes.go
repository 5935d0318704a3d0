package httpadapter

// This file reads a custom workload, in which the names of the operations mean nothing to Pinyon. A file has one if it
// has the key "workload" under "http", or a model program with operations that a register lacks.

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"pinyon/engine/history/strictyaml"
	"pinyon/engine/history/suggest"
	"pinyon/harness/adapter"
	"pinyon/harness/internal/clusterfile"
	"pinyon/harness/internal/workload"
)

// recipe says how a client makes one operation of a custom workload. Any of its expressions may be nil.
type recipe struct {
	when, in, remember *expression
	instead            string // the operation to make if when does not hold
	weight             int
}

// The variables of a recipe's expressions, which the options follow. There are no secrets, since inputs are recorded.
var (
	draftVariables  = []string{"$key", "$client", "$value", "$random"} // for when and in
	resultVariables = []string{"$key", "$client", "$in", "$out"}       // for remember
)

// maxWeight is the largest share that a mix allows.
const maxWeight = 1_000_000

// chooseWorkload decides whether the file has a custom workload, and if so changes the client's offer to that. model
// is as for parse.
func (p *parser) chooseWorkload(client *clusterfile.Client, model string) {
	section := client.HTTP.Get("workload")
	if client.NamesWorkload {
		if section != nil {
			p.reject(section, "the file names a workload, and also describes one under http; remove one of them")
		}
		return
	}
	known := slices.Concat(workload.Possible(client.Workload), settingKeys.Names())
	isNew := func(name *strictyaml.Node) bool { return !slices.Contains(known, name.Text) }
	p.isCustom = section != nil || client.NamesProgram && slices.ContainsFunc(client.HTTP.Keys, isNew)
	if !p.isCustom {
		return
	}
	client.Workload.Name = "custom"
	p.needsModel = client.Workload.Model == ""
	if p.needsModel {
		client.Workload.Model = cmp.Or(model, "program:unknown")
	}
}

// readRecipes gives each operation of offer its recipe, and completes the offer. section may be nil.
func (p *parser) readRecipes(section *strictyaml.Node, offer *adapter.Workload) {
	hasRecipes := p.hasOnly(section, "workload", offer.Ops...)
	var mix workload.Mix
	var plainReads, generatedReads []string
	for _, name := range offer.Ops {
		op := p.operations[name]
		p.checkNoSettingIsMeant(op.name, section)
		op.weight = 1
		if hasRecipes {
			p.readRecipe(section.Get(name), &op.recipe, offer.Ops)
		}
		mix = append(mix, workload.Share{F: name, Parts: op.weight})
		isRead := p.vocabulary.IsDeclaredRead(name)
		if isRead && cmp.Or(op.when, op.in, op.remember) == nil {
			// The harness makes this read itself, and so knows that it can repeat it to compare the nodes.
			plainReads = append(plainReads, name)
			continue
		}
		offer.Generates = append(offer.Generates, name)
		if isRead && op.when == nil {
			generatedReads = append(generatedReads, name)
		}
		if op.in == nil && !isRead && slices.ContainsFunc(op.steps, func(s *step) bool { return s.uses("$in") }) {
			op.in, _ = compile("$value", op.name.Line, draftVariables) // it is valid
		}
	}
	offer.Read = cmp.Or(slices.Concat(plainReads, generatedReads)...)
	offer.Mix = mix.String()
	if _, err := workload.ParseMix(offer.Mix); err != nil {
		p.reject(cmp.Or(section, p.all[0].name), "%v", err)
	}
}

// readRecipe reads node, which may be nil, into r. names are those of all operations.
func (p *parser) readRecipe(node *strictyaml.Node, r *recipe, names []string) {
	if !p.hasOnly(node, "an operation under workload", recipeKeys.Names()...) {
		return
	}
	var options []string
	for _, option := range p.options {
		variable := "$" + option.Name
		if slices.Contains(draftVariables, variable) || slices.Contains(resultVariables, variable) {
			p.reject(node, "under workload there is a variable %s already; give that option another name", variable)
		}
		options = append(options, variable)
	}
	r.when = p.expression(node.Get("when"), "when", slices.Concat(draftVariables, options))
	r.in = p.expression(node.Get("in"), "in", slices.Concat(draftVariables, options))
	r.remember = p.expression(node.Get("remember"), "remember", slices.Concat(resultVariables, options))
	if instead := node.Get("else"); instead != nil {
		r.instead = p.text(instead, "else")
		if !slices.Contains(names, r.instead) {
			p.reject(instead, "else must be one of the operations %s", strings.Join(names, ", "))
		}
	}
	if (r.when == nil) != (r.instead == "") {
		p.reject(node, "when and else go together; else names the operation to make if when does not hold")
	}
	if weight := node.Get("weight"); weight != nil {
		var err error
		r.weight, err = strconv.Atoi(p.text(weight, "weight"))
		if err != nil || r.weight < 0 || r.weight > maxWeight {
			p.reject(weight, "weight must be a whole number from 0 to %d", maxWeight)
		}
	}
}

// awaitsInput reports whether the operation waits for something that then makes its input, such as the id of a session.
func (r *recipe) awaitsInput() bool { return r.when != nil && r.in != nil && r.in.variable < 0 }

// mayWrite reports whether f is an operation of a custom workload that may write, whatever its name suggests.
func (d *description) mayWrite(f string) bool { return d.isCustom && !d.vocabulary.IsDeclaredRead(f) }

// checkNoSettingIsMeant refuses an operation of a program that looks like a misspelled setting, unless section, which
// may be nil, lists it. Otherwise the load could send a cleanup.
func (p *parser) checkNoSettingIsMeant(name, section *strictyaml.Node) {
	near := suggest.Closest(name.Text, settingKeys.Names())
	if p.needsModel && near != "" && (section == nil || section.Get(name.Text) == nil) {
		p.reject(name, "did you mean %s? If %s is an operation, list it under workload, as in %[2]s: {weight: 1}",
			near, name.Text)
	}
}
