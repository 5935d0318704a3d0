package clusterfile

// This file lists the keys of a cluster file, for the parser and for the manual.

import "pinyon/internal/yamlkey"

// fileKeys are the keys at the top level.
var fileKeys = yamlkey.List{
	{Name: "cluster", Doc: "The store's name in reports: up to 60 letters, digits, `.`, `-` and `_`."},
	{Name: "version", Doc: "The version of this file format, which is always `1`."},
	{Name: "nodes", Doc: "The number of nodes, from 1 to 99.", Default: "3"},
	{Name: "setup", Doc: "A command that prepares a node, and must finish before its first start."},
	{Name: "start", Doc: "The command that starts the server on a node."},
	{Name: "url", Doc: "[Where clients reach a node](#the-url), such as `redis://$PINYON_IP:6379`."},
	{Name: "endpoint", Doc: "For S3, a node's HTTP address. `url` then names only the bucket."},
	{
		Name: "env",
		Doc: "More variables for the nodes' commands and the adapter, such as `{AWS_REGION: us-east-1}`. The " +
			"values are taken literally.",
	},
	{
		Name:    "start_order",
		Doc:     "`together`, or `one-by-one` if each node must be up before the next is first started.",
		Default: "`together`",
	},
	{Name: "ready", Doc: "A command that succeeds once its node is up.", Default: "the port is open"},
	{Name: "bootstrap", Doc: "A command that runs once, on `n1`, when all nodes are up."},
	{Name: "recover", Doc: "A command that [runs on each node after faults have healed](#recover)."},
	{Name: "leader", Doc: "A command that [prints the leader](#leader) as its last line.", Default: "no leader"},
	{
		Name:    "start_timeout",
		Doc:     "The time limit for the whole startup and for `recover`. A restart gets at least as long.",
		Default: "`1m`",
	},
	{
		Name: "failover",
		Doc: "How long the store needs to accept writes again after it has lost a node. Pinyon makes most " +
			"faults longer to match.",
		Default: "the adapter's",
	},
	{
		Name:    "timeout",
		Doc:     "How long a client waits for an operation before it records it as pending.",
		Default: "the adapter's",
	},
	{Name: "unprivileged", Doc: "`true` runs the commands as `nobody` if Pinyon runs as root.", Default: "`false`"},
	{Name: "allow_crashes", Doc: "`true` lets nodes exit by themselves without failing the run.", Default: "`false`"},
	{Name: "workload", Doc: "What the clients do, as with `--workload`.", Default: "the adapter's"},
	{Name: "options", Doc: "The adapter's options, such as `{reads: serializable}`, as with `--option`."},
	{
		Name:    "model",
		Doc:     "The model of the store's objects: a name, or a YAML file relative to the cluster file.",
		Default: "the adapter's",
	},
	{
		Name: "model_command",
		Doc: "A [model program](model-programs.md) in place of `model`, such as `python3 permits.py`. " +
			"It runs without a shell, and may name files relative to the cluster file.",
	},
	{
		Name:    "level",
		Doc:     "The consistency level that the store promises: a name or a file, as for `model`.",
		Default: "the adapter's",
	},
	{
		Name:    "oracles",
		Doc:     "A list of oracles, each a name or a file. `[]` turns the adapter's off.",
		Default: "the adapter's",
	},
	{
		Name:    "pending_expires",
		Doc:     "Assume that a pending write takes effect within this time or never, as with `--pending-expires`.",
		Default: "no limit",
	},
	{
		Name: "allow",
		Doc: "A list of [warning codes](warnings.md) that a pass may have, in addition to " +
			"those of `--allow`.",
	},
	{Name: "keys", Doc: "The number of keys, as with `--keys`.", Default: "the adapter's"},
	{Name: "rate", Doc: "The number of operations per second, as with `--rate`.", Default: "the adapter's"},
	{
		Name:    "recover_within",
		Doc:     "The time limit for serving again after the last fault.",
		Default: "`1m`, or longer if the adapter asks for it",
	},
	{Name: "allow_unavailable", Doc: "`true` turns a failure to recover into a notice.", Default: "`false`"},
	{
		Name:    "moving_clients",
		Doc:     "What holds for [clients that move](runs.md#moving-clients): `one-session`, `session-per-node` or `never`.",
		Default: "the adapter's, unless the file sets another `level`",
	},
	{
		Name:    "sessions",
		Doc:     "`client` if a [session goes on after a timeout](runs.md#sessions-and-timeouts), or `process` if it ends there.",
		Default: "the adapter's at its own `level`, or else `client` with `moving_clients: one-session`",
	},
	{Name: "primary_only", Doc: "`true` if only a primary serves reads.", Default: "the adapter's"},
	{
		Name:    "converges",
		Doc:     "`true` if all nodes must come to agree once writes have stopped.",
		Default: "the adapter's",
	},
	{
		Name: "durable",
		Doc: "`false` lets the store [lose acknowledged writes](runs.md#lost-writes), unless that breaks the level. " +
			"`true` also requires that every key can be read after recovery.",
		Default: "the adapter's",
	},
	{
		Name: "log_errors",
		Doc: "A list of regular expressions for serious errors in a node's log, in addition to panics, fatal " +
			"errors and failed assertions.",
	},
	{Name: "actions", Doc: "[Maintenance commands](#actions) by name, which Pinyon schedules like faults."},
	{
		Name: "survives",
		Doc: "The [kinds of fault](faults.md) that the store promises to survive besides kills, pauses and " +
			"network faults, such as `[power, flip-bit]`. [Swarm testing](swarm.md) then uses them too.",
	},
	{
		Name: "moments",
		Doc: "A list of regular expressions for the lines of a node's log at which a fault is most likely to " +
			"find a bug. The profile `kill-on-log` waits for such a line.",
	},
	{
		Name: "files",
		Doc: "Patterns for the files in the data directory at which disk faults should aim, such as " +
			"`[\"*.wal\"]`.",
	},
	{Name: "settings", Doc: "[Variables with several values](#settings), among which swarm testing chooses."},
	{Name: "http", Doc: "For a store that speaks HTTP, [the requests of each operation](http-clients.md)."},
	{Name: "services", Doc: "[Further groups of nodes](#services), such as a coordinator or a proxy."},
	{
		Name:    "connect_through",
		Doc:     "The [service to which the clients connect](#connecting-through-a-service).",
		Default: "the store's nodes",
	},
	{
		Name:    "state",
		Doc:     "A command that prints the node's [position and digest](replica-checks.md) as its last line.",
		Default: "the adapter's, if any",
	},
}

// KnownKeys are the names of the keys at the top level.
var KnownKeys = fileKeys.Names()

// serviceKeys are the keys of a service.
var serviceKeys = yamlkey.List{
	{
		Name: "cluster",
		Doc: "A built-in cluster file that supplies the keys from `nodes` to `allow_crashes`, unless you write " +
			"them beside it. `pinyon stores --cluster NAME` prints such a file, with its ports.",
	},
	{Name: "nodes", Doc: "The number of nodes, from 1 to 99.", Default: "1"},
	{Name: "setup", Doc: "A command that prepares a node, and must finish before its first start."},
	{Name: "start", Doc: "The command that starts the server on a node."},
	{
		Name: "url",
		Doc: "The port that Pinyon waits for, as in `tcp://$PINYON_IP:7000`. The scheme matters if [clients " +
			"connect through the service](#connecting-through-a-service).",
	},
	{Name: "endpoint", Doc: "For S3, a node's HTTP address."},
	{Name: "env", Doc: "More variables for this service's commands."},
	{Name: "start_order", Doc: "`together` or `one-by-one`, as for the store.", Default: "`together`"},
	{Name: "ready", Doc: "A command that succeeds once its node is up."},
	{Name: "bootstrap", Doc: "A command that runs once, on the service's first node, when all its nodes are up."},
	{Name: "recover", Doc: "A command that runs on each node after faults have healed."},
	{
		Name: "unprivileged",
		Doc: "`true` runs this service as `nobody` if Pinyon runs as root. The store's key of that name does " +
			"not apply to a service.",
		Default: "`false`",
	},
	{
		Name:    "allow_crashes",
		Doc:     "`true` lets this service's nodes exit by themselves without failing the run.",
		Default: "`false`",
	},
	{Name: "faults", Doc: "`false` [spares the service](#faults-and-services).", Default: "`true`"},
	{
		Name:    "after_nodes",
		Doc:     "`true` starts the service after the store's nodes, as a proxy may need.",
		Default: "`false`",
	},
}
