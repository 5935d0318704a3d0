package httpadapter

// This file reads the key "http" as pinyon race takes it: any operations, without a workload or a model.

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"pinyon/engine/history/strictyaml"
	"pinyon/engine/history/suggest"
	"pinyon/harness/adapter"
	"pinyon/harness/internal/clusterfile"
	"pinyon/harness/internal/race"
	"pinyon/internal/algo"
)

// raceFile is a description for a search for races.
type raceFile struct {
	writes, reads []*operation
	// The setup and the cleanup have an operation for each request, or for each chain of requests that next joins.
	setups, cleanups []*operation
	// lastLogouts are the parts of the cleanup that have "once". They follow the last round.
	lastLogouts  []*operation
	unused       []string // see race.API.Unused
	keepsCookies bool
}

// ValidateForRaces is Validate for a file that is given to pinyon race.
func ValidateForRaces(file adapter.File) error {
	_, err := parseForRaces(file)
	return err
}

func parseForRaces(file adapter.File) (*description, error) {
	client, err := clusterfile.ParseClient(file.Path, []byte(file.Text))
	if err != nil {
		return nil, err
	}
	f := &raceFile{}
	p := &parser{description: &description{
		source: client.Source, env: client.Env, operations: map[string]*operation{}, race: f,
	}}
	section := client.HTTP
	if !p.isMapping(section, "http", "{pay: {request: ...}, balance: {request: ...}}") {
		return nil, p.err
	}
	p.readVariables(section)
	p.readDefaults(section)
	for i, name := range section.Keys {
		switch node := section.Items[i]; name.Text {
		case "defaults", "secrets", "options":
		case "workload", "trial":
			f.unused = append(f.unused, name.Text)
		case "setup":
			f.setups = p.readChains(name, node)
		case "cleanup":
			f.cleanups = p.readChains(name, node)
		default:
			p.addRaceOperation(name, node)
		}
	}
	for _, op := range slices.Concat(f.setups, f.cleanups) {
		p.checkOnce(op)
	}
	f.lastLogouts = slices.DeleteFunc(slices.Clone(f.cleanups), func(op *operation) bool { return !op.isOnce() })
	f.cleanups = slices.DeleteFunc(f.cleanups, (*operation).isOnce)
	// Without a setup, the only data is that of the key.
	if remove := p.operations["delete"]; f.cleanups == nil && f.setups == nil && remove != nil && remove.uses("$key") {
		f.cleanups = []*operation{remove}
	}
	if len(f.writes) == 0 {
		p.reject(section, "http has no write, such as pay: {request: 'POST /accounts/{prefix}/pay'}")
	}
	if len(f.reads) == 0 {
		p.reject(section, "http has no read that would show a race; add a GET, or mark a request with read: true")
	}
	p.offer(client, adapter.Workload{Name: race.Workload, Model: "register", Ops: []string{"Play"}}) // any model will do
	if p.err != nil {
		return nil, p.err
	}
	return p.description, nil
}

func (p *parser) addRaceOperation(name, node *strictyaml.Node) {
	isRequest := node.Form == strictyaml.Table && node.Get("request") != nil
	if near := suggest.Closest(name.Text, settingKeys.Names()); near != "" && near != name.Text && !isRequest {
		p.reject(name, "unknown key %q under http; did you mean %s? Otherwise, give this operation another name",
			name.Text, near)
	}
	if strings.Contains(name.Text, "+") {
		p.reject(name, "the name of an operation cannot have a +, which joins the two names of a pair")
	}
	op := p.readOperation(name, node)
	p.checkRedirects(op)
	p.operations[name.Text] = op
	if op.onlyReads() {
		p.race.reads = append(p.race.reads, op)
	} else {
		p.race.writes = append(p.race.writes, op)
	}
}

// readChains reads the setup or the cleanup.
func (p *parser) readChains(name, node *strictyaml.Node) (chains []*operation) {
	var open *operation
	for _, item := range p.listed(node, name.Text) {
		if !p.hasOnly(item, name.Text, requestKeys.Names()...) {
			continue
		}
		if open == nil { // messages give the line of the chain
			open = &operation{name: &strictyaml.Node{Text: name.Text, Line: item.Line, Col: item.Col}}
			chains = append(chains, open)
		}
		s := p.readStep(item, name.Text)
		open.steps = append(open.steps, s)
		p.checkRedirects(open)
		if !s.mayContinue() {
			open = nil
		}
	}
	if open != nil {
		p.reject(open.name, "a response has next, but no request of %s follows", name.Text)
	}
	return chains
}

// checkOnce refuses a part of the setup or the cleanup that has "once", but is about the data of one round.
func (p *parser) checkOnce(op *operation) {
	ofRound := []string{"$prefix", "$key"}
	for _, other := range p.race.setups {
		if last := other.steps[len(other.steps)-1]; !other.isOnce() && last.keptAs != "" {
			ofRound = append(ofRound, last.keptAs)
		}
	}
	if at := slices.IndexFunc(ofRound, func(name string) bool { return op.uses(name) }); at >= 0 && op.isOnce() {
		p.reject(op.name, "a request with once serves all rounds, so it cannot use %s, which differs in each", ofRound[at])
	}
}

// readCookies reads the key "cookies" of the defaults, which may be absent.
func (p *parser) readCookies(node *strictyaml.Node) {
	if node != nil && p.race == nil {
		p.reject(node, "cookies is only for pinyon race")
	} else if node != nil {
		p.race.keepsCookies = p.boolean(node, "cookies")
	}
}

// boolean returns the value of a key that must be true or false.
func (p *parser) boolean(node *strictyaml.Node, key string) bool {
	if node.Tag != "!!bool" {
		p.reject(node, "%s must be true or false", key)
	}
	return node.Text == "true"
}

// namesOfKept returns the values of "as" in the setup.
func (p *parser) namesOfKept(section *strictyaml.Node) (names []*strictyaml.Node) {
	for _, item := range p.listed(section.Get("setup"), "setup") {
		if item.Form == strictyaml.Table && item.Get("as") != nil {
			names = append(names, item.Get("as"))
		}
	}
	return names
}

// readRaceKeys reads the keys "as", "once", "read" and "guard" of a request in the operation what.
func (p *parser) readRaceKeys(node *strictyaml.Node, what string, s *step) {
	as := node.Get("as")
	read := node.Get("read")
	guard := node.Get("guard")
	once := node.Get("once")
	if p.race == nil {
		if key := cmp.Or(once, as, read, guard); key != nil {
			p.reject(key, "once, as, read and guard are only for pinyon race")
		}
		return
	}
	s.isUnguarded = guard != nil && !p.boolean(guard, "guard")
	s.isOnce = once != nil && p.boolean(once, "once")
	if once != nil && what != "setup" && what != "cleanup" {
		p.reject(once, "only a request of setup or cleanup can have once")
	}
	if as != nil {
		s.keptAs = "$" + as.Text
		if what != "setup" {
			p.reject(as, "only a request of setup can keep its reply with as")
		}
		if s.mayContinue() { // the next request would use the reply before racer.setUp knows which ids are test data
			p.reject(as, "a request with as cannot have next, which the setup does not need")
		}
	}
	s.onlyReads = isSafe(s.method)
	if read == nil {
		return
	}
	s.onlyReads = p.boolean(read, "read")
	if s.onlyReads && slices.Contains([]string{http.MethodPut, http.MethodPatch, http.MethodDelete}, s.method) {
		p.reject(read, "a %s changes data, so it cannot be a read", s.method)
	}
}

// suggestsSuccess reports whether a status without a rule counts as a success. A form usually answers with a redirect.
func (s *step) suggestsSuccess(status int) bool {
	return status < http.StatusMultipleChoices || !s.onlyReads && (status == http.StatusFound || status == http.StatusSeeOther)
}

// onlyReads reports whether none of the requests of op changes anything.
func (op *operation) onlyReads() bool {
	return algo.All(op.steps, func(s *step) bool { return s.onlyReads })
}

// uses reports whether a request of op mentions one of the variables, apart from the defaults.
func (op *operation) uses(variables ...string) bool {
	return slices.ContainsFunc(op.steps, func(s *step) bool { return s.uses(variables...) })
}

// madeBySetup returns the variables that keep the reply to a write. Only those can name test data.
func (f *raceFile) madeBySetup() (variables []string) {
	for _, op := range f.setups {
		for _, s := range op.steps {
			if s.keptAs != "" && !s.onlyReads {
				variables = append(variables, s.keptAs)
			}
		}
	}
	return variables
}

// checkRaceProtectsData is checkProtectsData for a search for races.
func (s *store) checkRaceProtectsData() error {
	f := s.race
	names := append(f.madeBySetup(), "$prefix", "$key")
	for _, op := range slices.Concat(f.setups, f.writes, f.cleanups, f.lastLogouts) {
		for i, request := range op.steps {
			if !op.onlyReads() && !request.isUnguarded && !request.uses(names...) && !(i > 0 && request.uses("$previous")) {
				return s.source.At(op.name, "a request of %s uses neither $prefix nor what a write of the setup has returned "+
					"(defaults do not count), so it could change other data in a service that is already running. "+
					"If it changes no data, as with a query or a login, add read: true", op.name.Text)
			}
		}
	}
	if f.cleanups == nil && !s.leavesData {
		return fmt.Errorf("%s does not say how to remove the test data from a running service; "+
			"add cleanup under http, or give --option leave-data=true", s.source.Path)
	}
	if algo.All(f.cleanups, (*operation).onlyReads) && !s.leavesData {
		return fmt.Errorf("%s: the cleanup only reads, so it would leave the test data in a running service; "+
			"give read: false to a GET that removes data, or give --option leave-data=true", s.source.Path)
	}
	return nil
}
