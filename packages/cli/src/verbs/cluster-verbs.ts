/** The subcommands for a cluster as a whole and for its daemons. */
import { labelAmount } from "@fanfold/job";
import { historyJobsMax } from "@fanfold/scheduler";
import { InvalidArgumentError, Option } from "commander";
import {
  collectUrls,
  collectWord,
  defaultListen,
  parseBytes,
  parseDuration,
  parseHttpUrl,
  parseListen,
  parsePeers,
  parseReplicaId,
  parseWhole,
} from "../option-values.js";
import { settable } from "../settings/settable.js";
import {
  clusterOptions,
  flag,
  json,
  listenerOptions,
  option,
  resourceOption,
  s3Endpoint,
  tlsOptions,
  tokenFile,
} from "./options.js";
import { needed, type Verb } from "./verb.js";

const group = "Clusters:";

const localDir = option("--dir <dir>", "the cluster's folder (default: ~/.local/state/fanfold/cluster)");
const ofCoordinator = (made: Option, isPath = false): Option =>
  settable(made, { section: "coordinator", isPath });
const ofWorker = (made: Option, isPath = false): Option => settable(made, { section: "worker", isPath });

/** The options that every coordinator of a cluster should be given, because any of them may lead, or elect the leader. */
export const leaderOptions: readonly Option[] = [
  ofCoordinator(
    option(
      "--notify-url <url>",
      "post failed jobs, recoveries and stopped schedules to this URL",
      parseHttpUrl,
    ),
  ),
  ofCoordinator(
    option("--notify-format <format>", "body of notifications (default: json)").choices([
      "json",
      "slack",
      "discord",
      "teams",
      "google-chat",
    ]),
  ),
  ofCoordinator(option("--notify-warnings", "also notify of skipped files, and of checks that warn")),
  ofCoordinator(
    option("--history <n>", "number of finished jobs to remember (default and maximum: 2000)", parseHistory),
  ),
  ofCoordinator(
    option(
      "--election-timeout <time>",
      "replace a leader that is silent for this long (default: 1s)",
      (text) => parseDuration(text),
    ),
  ),
];

function parseHistory(text: string): number {
  const jobs = parseWhole(text);
  if (jobs <= historyJobsMax) return jobs;
  throw new InvalidArgumentError(`It must be at most ${historyJobsMax}.`);
}

const coordinatorId = ofCoordinator(
  option(
    "--id <id>",
    "name of this coordinator; must stay the same for its data folder",
    parseReplicaId,
  ).default("a"),
);
const coordinatorDir = ofCoordinator(
  option("--data-dir <dir>", "folder for the log and job code").default("./fanfold-coordinator"),
  true,
);
const newMember = ["<member>", "id=host:port of a coordinator that was started with --join"] as const;

/** The options that control how a worker runs tasks. */
export const taskOptions: readonly Option[] = [
  ofWorker(
    resourceOption(
      "--has",
      "resource or label that jobs can ask for, e.g. gpu=2, ssd, zone=eu; may be repeated",
      labelAmount,
    ),
  ),
  ofWorker(
    option(
      "--slots <n>",
      "number of tasks to run at a time (default: one per core, if memory allows)",
      parseWhole,
    ),
  ),
  ofWorker(
    option(
      "--drain-timeout <time>",
      "time limit for finishing tasks and handing over outputs when the worker drains (default: 5m)",
      parseDuration,
    ),
  ),
  ofWorker(
    option(
      "--executor-memory <bytes>",
      "memory limit per task process; a process that exceeds it is killed",
      parseBytes,
    ),
  ),
  ofWorker(
    option(
      "--disk-limit <bytes>",
      "space that the data folder may use, if that is less than its file system has",
      parseBytes,
    ),
  ),
  new Option(
    "--pass-env <name>",
    "environment variable to pass to jobs, besides PATH, HOME and the like; may be repeated",
  )
    .argParser(collectWord)
    .default([], "none"),
  s3Endpoint,
  ofWorker(flag("--network-shuffle", "use the network even between workers of one machine")),
];

export const clusterVerbs: readonly Verb[] = [
  {
    name: "cluster",
    summary: "show coordinators and workers; use cluster up to start a local cluster",
    group,
    options: [...clusterOptions, json],
    examples: ["fanfold cluster --coordinators ws://127.0.0.1:7101,ws://127.0.0.1:7102"],
    load: async () => (await import("../admin/cluster.js")).showCluster,
  },
  {
    name: "cluster up",
    summary: "start a cluster on this machine, in the background",
    group,
    options: [
      option("--coordinators <n>", "number of coordinators: odd, at most 9", parseWhole).default(3),
      option("--workers <n>", "number of workers", parseWhole).default(2),
      option("--slots <n>", "number of tasks that each worker runs at a time", parseWhole).default(1),
      localDir,
      json,
    ],
    examples: ["fanfold cluster up --coordinators 3 --workers 4"],
    load: async () => (await import("../admin/local-cluster.js")).clusterUp,
  },
  {
    name: "cluster down",
    summary: "stop the cluster that cluster up started",
    group,
    options: [localDir, flag("--purge", "also delete its data, logs and job history"), json],
    examples: ["fanfold cluster down"],
    load: async () => (await import("../admin/local-cluster.js")).clusterDown,
  },
  {
    name: "cluster status",
    summary: "list the processes that cluster up started, with their logs",
    group,
    options: [localDir, json],
    examples: ["fanfold cluster status"],
    load: async () => (await import("../admin/local-cluster.js")).clusterStatus,
  },
  {
    name: "cluster check",
    summary: "check that workers share a path, have synchronised clocks and can reach each other",
    group,
    args: [
      ["<path>", "a file, folder or glob that jobs read or write, also on s3://, az://, gs:// or hdfs://"],
    ],
    options: [...clusterOptions, json],
    examples: ["fanfold cluster check /data"],
    load: async () => (await import("../admin/cluster-check.js")).checkCluster,
  },
  {
    name: "cluster add",
    summary: "add a coordinator to the running cluster",
    group,
    args: [newMember],
    options: [...clusterOptions, json],
    examples: ["fanfold cluster add d=d.example:7101"],
    load: async () => (await import("../admin/members.js")).addMember,
  },
  {
    name: "cluster remove",
    summary: "remove a coordinator from the running cluster",
    group,
    args: [["<id>", "the coordinator's id"]],
    options: [...clusterOptions, json],
    examples: ["fanfold cluster remove d"],
    load: async () => (await import("../admin/members.js")).removeMember,
  },
  {
    name: "cluster replace",
    summary: "replace a coordinator, or change its address",
    group,
    args: [
      ["<id>", "the coordinator's id"],
      [newMember[0], `${newMember[1]}; or the same id with its new address`],
    ],
    options: [...clusterOptions, json],
    examples: ["fanfold cluster replace c d=d.example:7101", "fanfold cluster replace c c=new.example:7101"],
    load: async () => (await import("../admin/members.js")).replaceMember,
  },
  {
    name: "cluster backup",
    summary: "back up the running cluster's jobs and their code",
    group,
    options: [...clusterOptions, needed(option("--out <file>", "file to write")), json],
    examples: ["fanfold cluster backup --out cluster.backup"],
    load: async () => (await import("../admin/backup.js")).backUp,
  },
  {
    name: "cluster restore",
    summary: "create a coordinator's data folder from a backup",
    group,
    args: [["<file>", "a file written by fanfold cluster backup"]],
    options: [
      coordinatorId,
      coordinatorDir,
      option(
        "--credentials <dir>",
        "copy of the coordinator's credentials folder, for a cluster with invitations",
      ),
      json,
    ],
    examples: ["fanfold cluster restore cluster.backup --id a --data-dir /var/lib/fanfold"],
    load: async () => (await import("../admin/disaster.js")).restore,
  },
  {
    name: "cluster recover",
    summary: "recover from a lost majority by making a stopped coordinator the only member",
    group,
    options: [coordinatorDir, flag("--yes", "do not ask for confirmation"), ...clusterOptions, json],
    examples: ["fanfold cluster recover --data-dir /var/lib/fanfold"],
    load: async () => (await import("../admin/disaster.js")).recover,
  },
  {
    name: "top",
    summary: "watch workers and jobs live",
    group,
    options: [
      ...clusterOptions,
      json,
      option("--interval <time>", "time between updates", parseDuration).default(1_000, "1s"),
      flag("--once", "print once and exit"),
    ],
    examples: ["fanfold top"],
    load: async () => (await import("../commands/top.js")).top,
  },
  {
    name: "snapshot",
    summary: "save a consistent snapshot of the running cluster, for diagnosis",
    group,
    options: [
      ...clusterOptions,
      needed(option("--out <file>", "file to write; read it with fanfold inspect")),
      option(
        "--timeout <time>",
        "give up if part of the cluster does not answer; at most 60s",
        parseDuration,
      ).default(10_000, "10s"),
      json,
    ],
    examples: ["fanfold snapshot --out now.json"],
    load: async () => (await import("../admin/snapshot.js")).takeSnapshot,
  },
  {
    name: "inspect",
    summary: "show and check a snapshot, or compare two",
    group,
    args: [
      ["<file>", "a snapshot"],
      ["[later]", "a later snapshot, to show what changed"],
    ],
    options: [json],
    examples: ["fanfold inspect before.json after.json"],
    load: async () => (await import("../admin/inspect.js")).inspectSnapshot,
  },
  {
    name: "health",
    summary: "check that a daemon is healthy, for container health checks",
    group,
    args: [
      [
        "[url]",
        "default: FANFOLD_HEALTH_URL, else the daemon of --data-dir, else http://127.0.0.1:7101/healthz",
      ],
    ],
    options: [
      option("--data-dir <dir>", "data folder of the daemon, where it records its address and authority"),
      ...tlsOptions,
      json,
    ],
    examples: ["fanfold health http://127.0.0.1:7101/readyz", "fanfold health --data-dir /var/lib/fanfold"],
    load: async () => (await import("../admin/health.js")).health,
  },
  {
    name: "coordinator",
    summary: "run a coordinator: alone, or as one of up to 9",
    group,
    options: [
      coordinatorId,
      ofCoordinator(
        option(
          "--peers <list>",
          "create a cluster of these coordinators, including this one: a=host:port,b=host:port,c=host:port",
          parsePeers,
        ),
      ),
      ofCoordinator(
        option(
          "--initial-peers <list>",
          "like --peers, but used only with an empty data folder; joins instead if the members have changed",
          parsePeers,
        ),
      ),
      ofCoordinator(
        option("--listen <address>", "host:port to listen on", parseListen).default(
          defaultListen.coordinator,
          "127.0.0.1:7101",
        ),
      ),
      ofCoordinator(
        option(
          "--join <urls>",
          "coordinators of a running cluster to join; requires an empty data folder",
          collectUrls,
        ),
      ),
      ofCoordinator(
        option(
          "--advertise <address>",
          "host:port at which others reach this coordinator, if --peers is not used (default: --listen)",
          parseListen,
        ),
      ),
      coordinatorDir,
      settable(
        option("--protect-jobs", "let clients cancel, pause and resume only their own jobs (the default)"),
        { section: "coordinator", fallback: true },
      ),
      option("--no-protect-jobs", "let clients cancel, pause and resume each other's jobs"),
      ...leaderOptions,
      tokenFile,
      ...tlsOptions,
      ...listenerOptions,
      flag("--json", "log as JSON even on a terminal"),
    ],
    examples: [
      "fanfold coordinator --listen 127.0.0.1:7101 --data-dir /var/lib/fanfold",
      "fanfold coordinator --id a --listen 127.0.0.1:7101 --peers a=127.0.0.1:7101,b=127.0.0.1:7102,c=127.0.0.1:7103",
    ],
    load: async () => (await import("../admin/coordinator.js")).coordinator,
  },
  {
    name: "worker",
    summary: "run a worker",
    group,
    options: [
      ...clusterOptions,
      ofWorker(option("--name <name>", "name of this worker (default: the host name)")),
      ofWorker(
        option("--data-dir <dir>", "folder for map outputs and temporary files").default("./fanfold-worker"),
        true,
      ),
      ofWorker(
        option("--listen <address>", "host:port where other workers fetch map outputs", parseListen).default(
          defaultListen.worker,
          "127.0.0.1, any free port",
        ),
      ),
      option(
        "--drain <name>",
        "do not start a worker; tell the worker with this name or id to finish its tasks and exit",
      ),
      ofWorker(option("--advertise <address>", "host or host:port where other workers reach this one")),
      ...listenerOptions,
      ...taskOptions,
      flag("--json", "log as JSON even on a terminal"),
    ],
    examples: ["fanfold worker --name w1 --slots 2 --coordinators ws://127.0.0.1:7101"],
    load: async () => (await import("../admin/worker.js")).worker,
  },
];
