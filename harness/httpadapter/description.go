package httpadapter

// This file reads and validates the key "http" of a cluster file.

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"pinyon/engine/history/strictyaml"
	"pinyon/engine/history/suggest"
	"pinyon/harness/adapter"
	"pinyon/harness/internal/clusterfile"
	"pinyon/harness/internal/workload"
	"pinyon/internal/lazyregexp"
)

// defaultPatience is how long the trial waits for a write to become visible, unless the file says otherwise.
const defaultPatience = 10 * time.Second

// description is what a cluster file says about its HTTP client.
type description struct {
	source *strictyaml.File
	env    []string // the file's variables, as NAME=VALUE
	claim  adapter.Claim
	// workload is the claim's only workload, with its defaults filled in.
	workload   adapter.Workload
	vocabulary workload.Vocabulary // of the workload's model
	isCustom   bool                // the workload is not built in, so the operations have recipes
	needsModel bool                // its model is not in the file, but is a program or comes from a flag

	operations map[string]*operation
	setup      *operation // nil if the file has none
	state      *operation // likewise
	cleanup    *operation // that of the file, or else the operation delete, or else nil

	secrets  []*strictyaml.Node // names of environment variables
	options  []adapter.Option
	patience time.Duration // of the trial; 0 turns the trial off

	race      *raceFile // nil unless the file is read for a search for races
	keptNames []string  // the variables that the setup defines with "as"

	readsHeaders bool // some expression mentions $headers, so that it is worth making
	readsFields  bool // rules have the variable $fields
}

// operation is an operation of the workload, or the setup or the cleanup.
type operation struct {
	name   *strictyaml.Node
	steps  []*step
	recipe // only in a custom workload
}

// step is one request, with the rules for its reply.
type step struct {
	method         string
	target         template // the path, and perhaps a query
	query, headers map[string]template
	body           *expression // nil if there is none
	bodyIsJSON     bool
	bodyIsForm     bool
	rules          map[string][]*rule // by status, such as 200, or by class, such as 2xx
	onlyReads      bool               // it changes nothing, so it may be sent again after any redirect
	isUnguarded    bool               // the file says that it touches only test data
	isOnce         bool               // it is made once for a whole search for races
	keptAs         string             // the variable that keeps its reply, or ""
}

// mayContinue reports whether some rule of s goes on to another request.
func (s *step) mayContinue() bool {
	return slices.ContainsFunc(slices.Concat(slices.Collect(maps.Values(s.rules))...),
		func(r *rule) bool { return r.next != nil })
}

// rule says what a reply means. Any of its expressions may be nil.
type rule struct {
	node            *strictyaml.Node // in the cluster file
	outcome         string           // one of outcomes
	when, out, next *expression
	hints           map[string]*expression
	inherited       bool // it stands under defaults
}

var (
	outcomes = []string{"ok", "fail", "pending", "redirect"}

	// Every expression has commonVariables, the options and the kept replies. After those, an expression in a request
	// has the secrets, and one in a rule has replyVariables. So no secret can reach the history through an expression.
	commonVariables = []string{"$key", "$in", "$prefix", "$client", "$previous"}
	replyVariables  = []string{"$status", "$headers", "$body"}

	variableName = lazyregexp.New(`^[A-Za-z_]\w*$`)
	headerName   = lazyregexp.New("^[\\w!#$%&'*+.^`|~-]+$")
	statusKey    = lazyregexp.New(`^[2-5](\d\d|xx)$`)
	requestLine  = lazyregexp.New(`^([A-Z]+) +(/.*)$`)
	// targetText matches what may stand unescaped in a path or a query.
	targetText = lazyregexp.New(`^([\w.~!$&'()*+,;=:@/?\[\]-]|%[0-9A-Fa-f]{2})*$`)
)

// parser reads a description. Its methods return a harmless value for what is wrong, and it keeps the first error.
type parser struct {
	*description
	defaults          step
	inDefaults        bool         // the defaults are being read
	inRequest, inRule []string     // the names of the variables
	all               []*operation // with the setup, the state and the cleanup, in the order of the file
	err               error
}

// parse reads the client's part of a cluster file. Errors are *history.Error, with line and column.
// model stands for the file's model program. It is "" until that is running, and no operation is then known as a read.
func parse(file adapter.File, model string) (*description, error) {
	client, err := clusterfile.ParseClient(file.Path, []byte(file.Text))
	if err != nil {
		return nil, err
	}
	p := &parser{description: &description{source: client.Source, env: client.Env, operations: map[string]*operation{}}}
	section := client.HTTP
	if !p.isMapping(section, "http", "{get: {request: ..., responses: ...}}") {
		return nil, p.err
	}
	p.chooseWorkload(client, model)
	p.readVariables(section)
	p.readPatience(section.Get("trial"))
	p.readDefaults(section)
	var names []string
	for i, name := range section.Keys {
		switch {
		case name.Text == "setup":
			p.setup = p.readOperation(name, section.Items[i])
		case name.Text == "state" && !slices.Contains(workload.Possible(client.Workload), "state"):
			p.state = p.readOperation(name, section.Items[i])
		case name.Text == "cleanup":
			p.cleanup = p.readOperation(name, section.Items[i])
		case name.Text == "state", // a custom model has an operation of that name
			!slices.Contains(settingKeys.Names(), name.Text) && p.isOperation(name, client):
			p.operations[name.Text] = p.readOperation(name, section.Items[i])
			names = append(names, name.Text)
		}
	}
	p.cleanup = cmp.Or(p.cleanup, p.operations["delete"])
	p.makeClaim(client, names)
	p.vocabulary = workload.VocabularyOf(workload.ModelEntry(p.workload.Model))
	for _, op := range p.all {
		p.markReads(op)
		p.checkRedirects(op)
	}
	if p.err == nil && p.patience > 0 {
		p.err = p.checkConfined(slices.Collect(maps.Values(p.operations)), true,
			"the trial before the load would change the load's data; for a store without keys, set trial: false")
	}
	if p.err != nil {
		return nil, p.err
	}
	return p.description, nil
}

func (p *parser) reject(node *strictyaml.Node, format string, args ...any) {
	p.err = cmp.Or(p.err, p.source.At(node, format, args...))
}

// isMapping reports whether a node is present and a mapping. It is an error if it is anything else.
func (p *parser) isMapping(node *strictyaml.Node, what, example string) bool {
	if node != nil && node.Form != strictyaml.Table {
		p.reject(node, "%s must be a mapping, such as %s", what, example)
	}
	return node != nil && node.Form == strictyaml.Table
}

// hasOnly is isMapping for a mapping that may have only the known keys.
func (p *parser) hasOnly(node *strictyaml.Node, what string, known ...string) bool {
	if !p.isMapping(node, what, "{"+known[0]+": ...}") {
		return false
	}
	p.err = cmp.Or(p.err, p.source.KnownKeys(node, what, known...))
	return true
}

// text returns a single value as it is written.
func (p *parser) text(node *strictyaml.Node, what string) string {
	switch {
	case node.Form != strictyaml.Scalar:
		p.reject(node, "%s must be a single value; if it begins with { or [, put it in single quotes", what)
	case strings.TrimSpace(node.Text) == "":
		p.reject(node, "%s is empty; give it a value, or remove it", what)
	}
	return node.Text
}

// listed returns the items of a list, or else the node as the only item.
func (p *parser) listed(node *strictyaml.Node, what string) []*strictyaml.Node {
	switch {
	case node == nil:
		return nil
	case node.Form != strictyaml.List:
		return []*strictyaml.Node{node}
	case len(node.Items) == 0:
		p.reject(node, "%s is an empty list", what)
	}
	return node.Items
}

// readVariables reads the options, the names of kept replies and the secrets, each of which becomes a variable.
func (p *parser) readVariables(section *strictyaml.Node) {
	variables := slices.Clone(commonVariables)
	define := func(name *strictyaml.Node) {
		variable := "$" + p.text(name, "a variable's name")
		if !variableName().MatchString(name.Text) {
			p.reject(name, "%q cannot name a variable; use letters, digits and underscores", name.Text)
		}
		if slices.Contains(variables, variable) || slices.Contains(replyVariables, variable) {
			p.reject(name, "there is a variable %s already; choose another name", variable)
		}
		variables = append(variables, variable)
	}
	if options := section.Get("options"); p.isMapping(options, "options", "{reads: [strong, stale]}") {
		for i, name := range options.Keys {
			define(name)
			option := adapter.Option{Name: name.Text, Doc: "an option of the cluster file's HTTP client"}
			for _, value := range p.listed(options.Items[i], name.Text) {
				option.Values = append(option.Values, p.text(value, "a value of "+name.Text))
				option.Default = option.Values[0]
			}
			p.options = append(p.options, option)
		}
	}
	for _, name := range p.namesOfKept(section) {
		define(name)
		p.keptNames = append(p.keptNames, "$"+name.Text)
	}
	p.inRule = slices.Concat(variables, replyVariables)
	// A file may have its own variable of that name. To parse a page is costly, so it is done only if the file asks.
	p.readsFields = !slices.Contains(variables, "$fields") && bytes.Contains(p.source.Data, []byte("$fields"))
	if p.readsFields {
		p.inRule = append(p.inRule, "$fields")
	}
	p.secrets = p.listed(section.Get("secrets"), "secrets")
	for _, name := range p.secrets {
		define(name)
	}
	p.inRequest = variables
}

func (p *parser) readDefaults(section *strictyaml.Node) {
	if defaults := section.Get("defaults"); p.hasOnly(defaults, "defaults", "headers", "query", "responses", "cookies") {
		p.readCookies(defaults.Get("cookies"))
		var shared step
		p.inDefaults = true
		p.readSharable(defaults, &shared)
		p.inDefaults = false
		p.defaults = shared
	}
}

func (p *parser) readPatience(node *strictyaml.Node) {
	if node == nil {
		p.patience = defaultPatience
		return
	}
	if p.text(node, "trial") == "false" {
		return
	}
	p.patience, _ = time.ParseDuration(node.Text)
	if p.patience < time.Millisecond || p.patience > 10*time.Minute {
		p.reject(node, "trial must be false, or how long a write may take to become visible, from 1ms to 10m")
	}
}

// isOperation reports whether the file's workload can make an operation. It is an error if it cannot.
func (p *parser) isOperation(name *strictyaml.Node, client *clusterfile.Client) bool {
	known := workload.Possible(client.Workload)
	if known == nil || p.needsModel || slices.Contains(known, name.Text) {
		return true
	}
	settings := settingKeys.Names()
	advice := fmt.Sprintf("the workload %s has the operations %s (the key workload chooses another, and model_command "+
		"or a workload under http allows any), and the other keys are %s",
		client.Workload.Name, strings.Join(known, ", "), strings.Join(settings, ", "))
	if near := suggest.Closest(name.Text, slices.Concat(known, settings)); near != "" {
		advice = "did you mean " + near + "? Otherwise, " + advice
	}
	p.reject(name, "unknown key %q under http; %s", name.Text, advice)
	return false
}

// makeClaim makes the adapter's claim, which offers the file's workload with the named operations.
func (p *parser) makeClaim(client *clusterfile.Client, names []string) {
	offer := client.Workload
	offer.Ops = names
	required, _ := workload.Builtin(offer.Name)
	for _, name := range required {
		if !slices.Contains(names, name) {
			p.reject(client.HTTP, "http lacks the operation %s, which the workload %s needs", name, offer.Name)
		}
	}
	switch {
	case p.isCustom && len(names) > 0:
		p.vocabulary = workload.VocabularyOf(workload.ModelEntry(offer.Model))
		p.readRecipes(client.HTTP.Get("workload"), &offer)
	case required == nil: // a custom model; its first read serves for the final reads
		vocabulary := workload.VocabularyOf(workload.ModelEntry(offer.Model))
		if i := slices.IndexFunc(names, func(f string) bool { return vocabulary.Role(f) == workload.Reads }); i >= 0 {
			offer.Read = names[i]
		}
	}
	p.offer(client, offer)
}

// offer makes the adapter's claim, with one workload.
func (p *parser) offer(client *clusterfile.Client, offer adapter.Workload) {
	p.claim = client.Claim
	p.claim.Workloads = []adapter.Workload{offer}
	p.claim.Options = append(slices.Clone(p.options), leaveDataOption)
	// The file's own key options changes the defaults, also if --target names the file.
	chosen, err := p.claim.Resolve(client.Options)
	if err != nil {
		p.reject(client.HTTP, "the key options does not fit the options under http: %v", err)
	}
	for i, option := range p.claim.Options {
		p.claim.Options[i].Default = chosen[option.Name]
	}
	if p.workload, err = workload.Choose(p.claim, ""); err != nil {
		p.reject(client.HTTP, "%s", strings.TrimPrefix(err.Error(), "claim: "))
	}
}

func (p *parser) readOperation(name, node *strictyaml.Node) *operation {
	op := &operation{name: name}
	p.all = append(p.all, op)
	steps := p.listed(node, name.Text)
	for i, item := range steps {
		if !p.hasOnly(item, name.Text, requestKeys.Names()...) {
			continue
		}
		s := p.readStep(item, name.Text)
		op.steps = append(op.steps, s)
		continues := s.mayContinue()
		if isLast := i == len(steps)-1; continues && isLast {
			p.reject(item, "a response has next, but this is the last request of %s", name.Text)
		} else if !continues && !isLast {
			p.reject(item, "no response has next, so the next request of %s would never be sent", name.Text)
		}
	}
	return op
}

// checkRedirects refuses a request's own rule that would follow a status which must not be followed. A rule for a
// class, or one under defaults, is right for other replies, so it is refused only when such a reply comes.
func (p *parser) checkRedirects(op *operation) {
	for _, s := range op.steps {
		for _, status := range []int{http.StatusSeeOther, http.StatusNotModified} {
			for _, r := range s.rules[strconv.Itoa(status)] {
				if err := s.checkFollowable(status); err != nil && r.outcome == "redirect" && !r.inherited {
					p.reject(r.node, "%v", err)
				}
			}
		}
	}
}

func (p *parser) readStep(node *strictyaml.Node, what string) *step {
	s := &step{}
	p.readSharable(node, s)
	if line := node.Get("request"); line != nil {
		p.readRequestLine(line, s)
	} else {
		p.reject(node, "%s lacks the key request, such as request: GET /kv/{key}", what)
	}
	p.readRaceKeys(node, what, s)
	if len(s.rules) == 0 && p.race == nil {
		p.reject(node, "%s lacks the key responses, such as responses: {200: ok}", what)
	}
	s.bodyIsJSON = node.Get("json") != nil
	s.bodyIsForm = node.Get("form") != nil
	if s.bodyIsJSON && node.Get("body") != nil {
		p.reject(node.Get("body"), "a request has either json or body")
	}
	if s.bodyIsForm && cmp.Or(node.Get("json"), node.Get("body")) != nil {
		p.reject(node.Get("form"), "a request with form can have neither json nor body")
	}
	s.body = p.expression(cmp.Or(node.Get("json"), node.Get("form"), node.Get("body")), "the request's body", p.inRequest)
	return s
}

func (p *parser) readRequestLine(node *strictyaml.Node, s *step) {
	parts := requestLine().FindStringSubmatch(strings.TrimSpace(p.text(node, "request")))
	if parts == nil {
		p.reject(node, "request must be a method and a path, such as GET /kv/{key}; the host comes from the URL")
		return
	}
	s.method = parts[1]
	s.target = p.template(node, parts[2])
	for _, literal := range s.target.literals {
		if !targetText().MatchString(literal) {
			p.reject(node, "%q has a character that a URL cannot hold; write a space as %%20, for example", literal)
		}
	}
}

// readSharable reads the keys that a step may take from the defaults.
func (p *parser) readSharable(node *strictyaml.Node, s *step) {
	s.query = map[string]template{}
	s.headers = map[string]template{}
	s.rules = map[string][]*rule{}
	maps.Copy(s.query, p.defaults.query)
	maps.Copy(s.headers, p.defaults.headers)
	if query := node.Get("query"); p.isMapping(query, "query", "{consistent: true}") {
		for i, name := range query.Keys {
			s.query[name.Text] = p.template(query.Items[i], p.text(query.Items[i], name.Text))
		}
	}
	if headers := node.Get("headers"); p.isMapping(headers, "headers", "{Accept: text/plain}") {
		for i, name := range headers.Keys {
			canonical := http.CanonicalHeaderKey(name.Text)
			if !headerName().MatchString(name.Text) || canonical == "Content-Length" || canonical == "Transfer-Encoding" {
				p.reject(name, "a request cannot set the header %q", name.Text)
			}
			header := p.template(headers.Items[i], p.text(headers.Items[i], name.Text))
			header.isHeader = true
			s.headers[canonical] = header
		}
	}
	maps.Copy(s.rules, p.defaults.rules)
	if responses := node.Get("responses"); p.isMapping(responses, "responses", "{200: {out: .value}}") {
		for i, status := range responses.Keys {
			s.rules[status.Text] = append(p.defaultConditions(status.Text), p.readRules(status, responses.Items[i])...)
		}
	}
}

// defaultConditions returns the defaults' rules with a condition for a status, and for its class. They come before a
// step's own rules, so that they can pick out the errors that any reply may hold.
func (p *parser) defaultConditions(status string) []*rule {
	rules := slices.Clone(p.defaults.rules[status])
	if statusKey().MatchString(status) && !strings.HasSuffix(status, "xx") {
		rules = append(rules, p.defaults.rules[status[:1]+"xx"]...)
	}
	return slices.DeleteFunc(rules, func(r *rule) bool { return r.when == nil })
}

// readRules reads the rules for one status.
func (p *parser) readRules(status, node *strictyaml.Node) (rules []*rule) {
	if !statusKey().MatchString(status.Text) {
		p.reject(status, "expected a status from 200 to 599, or a class such as 2xx, and not %q", status.Text)
	}
	for _, item := range p.listed(node, status.Text) {
		if len(rules) > 0 && rules[len(rules)-1].when == nil {
			p.reject(item, "this rule would never apply, because the one before it has no when")
		}
		r := p.readRule(item)
		if r.outcome == "redirect" && !strings.HasPrefix(status.Text, "3") {
			p.reject(item, "only a status from 300 to 399 can be a redirect")
		}
		rules = append(rules, r)
	}
	return rules
}

func (p *parser) readRule(node *strictyaml.Node) *rule {
	r := &rule{node: node, outcome: "ok", hints: map[string]*expression{}, inherited: p.inDefaults}
	outcome := node // a single word is short for {outcome: WORD}
	if node.Form != strictyaml.Scalar {
		p.hasOnly(node, "a response", ruleKeys.Names()...)
		outcome = node.Get("outcome")
	}
	if outcome != nil {
		r.outcome = outcome.Text
		if !slices.Contains(outcomes, r.outcome) {
			p.reject(outcome, "expected one of the outcomes %s, or a response such as {out: .value}",
				strings.Join(outcomes, ", "))
		}
	}
	if node.Form != strictyaml.Table {
		return r
	}
	r.when = p.expression(node.Get("when"), "when", p.inRule)
	r.out = p.expression(node.Get("out"), "out", p.inRule)
	r.next = p.expression(node.Get("next"), "next", p.inRule)
	if hints := node.Get("hints"); p.isMapping(hints, "hints", "{rev: .rev}") {
		for i, name := range hints.Keys {
			r.hints[name.Text] = p.expression(hints.Items[i], name.Text, p.inRule)
		}
	}
	hasResult := r.out != nil || len(r.hints) > 0
	if hasResult && r.outcome != "ok" {
		p.reject(node, "a response with the outcome %s has no out and no hints", r.outcome)
	}
	if r.next != nil && (hasResult || outcome != nil) {
		p.reject(node, "a response with next does not end the operation, so it has no out, hints or outcome")
	}
	return r
}

// expression compiles the expression in a node. It returns nil if the node is absent.
func (p *parser) expression(node *strictyaml.Node, what string, variables []string) *expression {
	if node == nil {
		return nil
	}
	p.readsHeaders = p.readsHeaders || strings.Contains(node.Text, "$headers")
	e, err := compile(p.text(node, what), node.Line, variables)
	if err != nil {
		p.reject(node, "%s is no valid jq expression: %v", what, err)
	}
	return e
}

func (p *parser) template(node *strictyaml.Node, text string) template {
	t, err := compileTemplate(text, node.Line, p.inRequest)
	if err != nil {
		p.reject(node, "%v", err)
	}
	t.inherited = p.inDefaults
	return t
}

// checkConfined returns an error if a request of the operations does not name its namespace in any way. The error
// ends with the consequence. Operations that are nil are skipped. With trustsResults, an input that comes from an
// earlier result counts as naming the namespace.
func (d *description) checkConfined(operations []*operation, trustsResults bool, consequence string) error {
	operations = slices.DeleteFunc(operations, func(op *operation) bool { return op == nil })
	slices.SortFunc(operations, func(a, b *operation) int { return a.name.Line - b.name.Line })
	samples := d.trialWorkload().Generator(0, "c1")
	for _, op := range operations {
		keysInInput := d.operations[op.name.Text] == op && hasKeys(samples.Named(op.name.Text).In)
		if d.isCustom {
			keysInInput = trustsResults && op.awaitsInput()
		}
		for i, s := range op.steps {
			if !s.uses("$key", "$prefix") && !(keysInInput && s.uses("$in")) && !(i > 0 && s.uses("$previous")) {
				return d.source.At(op.name,
					"a request of %s uses neither $key nor $prefix (defaults do not count), so %s",
					op.name.Text, consequence)
			}
		}
	}
	return nil
}
