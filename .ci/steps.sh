# What .ci/run and .ci/deep share. Each of them defines the array "steps" and a function step-NAME for each step,
# and then calls run_steps with its arguments. Names in one element of "steps" run at the same time.

# The steps for stores and for the page install their own servers and browser.
step-install() {
	go version
	go mod download
	go mod download -C internal/testkit/thirdparty
	# Steps that run at the same time would each build this, and one could start the file while another still writes it.
	go -C .ci/tools tool -n stricttest >/dev/null
	# cgo and the race detector need gcc. The manual has examples for jq, Java and Rust.
	local program missing=()
	for program in gcc git python3 redis-server jq rustc; do
		command -v $program >/dev/null || missing+=("$program")
	done
	command -v javac >/dev/null || missing+=(default-jdk-headless)
	((${#missing[@]})) || return 0
	if [ "$(id -u)" = 0 ] && apt-get update -qq; then
		DEBIAN_FRONTEND=noninteractive apt-get install -qq -y --no-install-recommends libc6-dev "${missing[@]}" >/dev/null &&
			return
	fi
	echo "could not install ${missing[*]}; install them yourself, and run this again" >&2
	return 1
}

# any_of PATTERN... joins patterns into one for -run or -skip.
any_of() {
	local IFS='|'
	echo "$*"
}

# prepare sets the environment of all steps.
prepare() {
	if ! command -v go >/dev/null; then
		micromamba create -y -q -p "$scratch/go" -c conda-forge --override-channels go ||
			{ echo 'Go is missing; see go.mod for its version' >&2 && exit 69; }
		export PATH=$PATH:$scratch/go/bin CC=gcc CGO_ENABLED=1
	fi
	# The tests that read the histories of other tools are skipped without these variables.
	if [ -f ../shared/histories/MANIFEST.tsv ]; then
		export PINYON_HISTORIES=${PINYON_HISTORIES-$(realpath ../shared/histories)}
	fi
	if [ -f ../shared/transactions/MANIFEST.tsv ]; then
		export PINYON_TRANSACTIONS=${PINYON_TRANSACTIONS-$(realpath ../shared/transactions)}
	fi
	if [ -f ../shared/inputs/CASES.tsv ]; then
		export PINYON_INPUTS=${PINYON_INPUTS-$(realpath ../shared/inputs)}
	fi
	# The first flag leaves vet to the step "lint", and the second lets the compiler and the linker collect their garbage
	# less often. Neither changes what the compiler writes, so the steps share Go's cache with a developer's own builds.
	GOFLAGS="$(go env GOFLAGS) -vet=off '-toolexec=env GOGC=400'"
	# A CI server has no such builds, and nobody debugs there. Without debugging data, compiling takes a tenth less.
	[ "${CI:-}" != true ] || GOFLAGS+=' -gcflags=all=-dwarf=false'
	export GOFLAGS
}

# run_step NAME runs all commands of a step, fails if any of them failed, and puts NAME before each line of output.
# It keeps a copy of that output for recall_failure.
run_step() {
	local TIMEFORMAT="== $1 took %0R s; processor time %0U + %0S s"
	set +e -o errtrace
	time {
		status=0
		trap 'status=1' ERR
		"step-$1"
		exit $status
	} 2>&1 </dev/null | while IFS= read -r line || [ -n "$line" ]; do printf '%s: %s\n' "$1" "$line"; done |
		tee "$scratch/$1.log"
}

# recall_failure NAME repeats the telling lines of a step that failed, since a service may keep only the end of a log.
recall_failure() {
	local first_signs='--- FAIL|panic:|fatal error:|DATA RACE|signal: '
	printf '\n== why %s failed\n' "$1"
	{ grep -a -E -m 2 -A 14 -e "$first_signs" "$scratch/$1.log" || true; tail -n 10 "$scratch/$1.log"; } | cut -c 1-240
}

# run_steps [--list | NAME...] runs the named steps one after the other, or else all that are in "steps".
run_steps() {
	local names name line job started failed=()
	mapfile -t names < <(compgen -A function step- | sed 's/^step-//')
	if [ "${1:-}" = --list ]; then
		printf '%s\n' "${names[@]}"
		return
	fi
	for name in $*; do
		declare -F "step-$name" >/dev/null || { echo "no step is named $name; the steps are: ${names[*]}" >&2 && exit 64; }
	done
	(($#)) || set -- "${steps[@]}"

	scratch=$(mktemp -d)
	trap 'for job in $(jobs -p); do kill -- "-$job"; done 2>/dev/null; rm -rf "$scratch"' EXIT
	prepare
	for line in "$@"; do
		printf '\n== %s\n' "$line"
		started=()
		for name in $line; do
			set -m # each step gets a process group, which the trap can stop, and does not ignore SIGINT
			run_step "$name" &
			set +m
			started+=("$!:$name")
		done
		for job in "${started[@]}"; do
			wait "${job%:*}" || failed+=("${job#*:}")
		done
	done
	if ((${#failed[@]})); then
		for name in "${failed[@]}"; do recall_failure "$name"; done
		printf '\n== FAILED after %d s; to repeat: .ci/%s %s\n' $SECONDS "${0##*/}" "${failed[*]}"
		exit 1
	fi
	printf '\n== passed in %d s\n' $SECONDS
}
