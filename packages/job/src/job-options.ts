/**
 * The options of a job. Each is defined once, by its type and its entry in `jobOptions`. Function arguments,
 * flags, settings and messages are derived from that, and so is `docs/commands.md`.
 */
import { reducersMax } from "./definition.js";
import { FanfoldError } from "./errors/fanfold-error.js";
import { shownOption } from "./errors/option-names.js";
import { type ResourceNeeds, resourcesOf } from "./resources.js";
import { checkedCodes, type WarningOptions } from "./warning-policy.js";

/** Options that apply to a job both locally and on a cluster. */
export interface JobOptions extends WarningOptions {
  /** The number of shuffle partitions. Overrides the job's own `reducers`. */
  readonly reducers?: number;
  /** Target size of a split in bytes. The default depends on the size of the input. */
  readonly splitBytes?: number;
  /** Memory for the buffers of one executor, in bytes; default 256 MiB. */
  readonly memoryBytes?: number;
  /**
   * The maximum number of attempts per task. Default: 4 if the code throws, 10 if the executor dies. Code that keeps throwing at the
   * same record gets at most 4. So does an executor that keeps dying there, unless this option is set.
   */
  readonly maxAttempts?: number;
  /** An attempt that shows no progress for this long is stopped, and counts as failed. Default 10 minutes. */
  readonly stallTimeoutMs?: number;
  /** The job fails if it has not ended this many milliseconds after its submission. On a cluster it can then be resumed. */
  readonly deadlineMs?: number;
  /**
   * How many bad records the whole job may skip and save. A record is bad if it cannot be read or makes the job's code
   * throw, crash or hang. Default 0.
   */
  readonly skipBadRecords?: number;
  /** How many input files the whole job may skip because they are damaged or not in their format. None of their rows count. Default 0. */
  readonly skipBadFiles?: number;
  /**
   * The number of copies of each map output: 1 or 2. With 2, no map output is recomputed when a worker dies, but the
   * traffic doubles. Default 1.
   */
  readonly shuffleReplicas?: number;
  /** Whether slow tasks get a backup attempt (speculative execution). Default true. */
  readonly backups?: boolean;
  /**
   * How long a cluster keeps a failed job's results so that it can be resumed, in milliseconds. Default 24 hours for a
   * pipeline, 0 for a job.
   */
  readonly keepMs?: number;
  /** Whether reduce tasks use free slots to fetch map outputs before all maps are done. Default true. */
  readonly earlyFetch?: boolean;
  /** The job's weight among the jobs of its owner, from 1 to 100: with 3, it gets three times the slots of one with 1. Default 1. */
  readonly priority?: number;
  /** The maximum number of the job's tasks that run at a time. Default: no limit. */
  readonly maxSlots?: number;
  /** The resources and labels that each task needs on a cluster, such as `{ gpu: 1, memory: "8G" }`. */
  readonly needs?: ResourceNeeds;
  /**
   * Whether tasks that an earlier run has finished take their results from the cache. The job's earlier output is replaced
   * without `force`. Default false.
   */
  readonly incremental?: boolean;
  /**
   * The folder or `s3://` path for the results of incremental runs and of async steps with `cache`. Default: `.fanfold-cache` beside
   * the output, or else in the working directory.
   */
  readonly cacheDir?: string;
}

/**
 * The setting names of options whose name ends in a unit, such as `splitBytes`. Flags and settings have the unit in
 * their value instead, as in `64M`.
 */
const unitless = {
  splitBytes: "splitSize",
  memoryBytes: "memory",
  stallTimeoutMs: "stallTimeout",
  deadlineMs: "deadline",
  keepMs: "keep",
} as const;
type Unitless<N> = N extends keyof typeof unitless ? (typeof unitless)[N] : N;

/**
 * Job options in a settings file, which have the names of the flags: `--split-size` is `splitSize`. Sizes are bytes or texts such
 * as `"64M"`, times are seconds or texts such as `"10m"`.
 */
export type JobSettings = {
  readonly [N in keyof JobOptions as Unitless<N>]?:
    | (N extends "needs" ? readonly string[] : JobOptions[N])
    | string;
};

export interface JobOption {
  /** The type of the flag's value. */
  readonly kind: "n" | "bytes" | "time" | "dir" | "resources" | "codes" | "switch";
  /** Set for a switch with two flags: the help of `--no-NAME`. The other switches are on by default, and have only that flag. */
  readonly offHelp?: string;
  /** The smallest allowed value. Default 1. */
  readonly least?: number;
  readonly most?: number;
  /** Another name that users may try, for suggestions in errors. */
  readonly alias?: string;
  readonly help: string;
}

/** The minimum memory for buffers. Smaller buffers would spill too often. @internal */
export const memoryBytesMin: number = 8 * 1024 * 1024;

export const jobOptions: Readonly<Record<keyof JobOptions, JobOption>> = {
  reducers: {
    kind: "n",
    most: reducersMax,
    alias: "partitions",
    help: "number of output partitions (part files)",
  },
  splitBytes: {
    kind: "bytes",
    help: "input size per map task, e.g. 16M (default: depends on the input size)",
  },
  memoryBytes: { kind: "bytes", least: memoryBytesMin, help: "buffer memory per task (default: 256M)" },
  maxAttempts: {
    kind: "n",
    most: 1_000,
    alias: "attempts",
    help: "maximum number of attempts per task; at most 4 if the code keeps throwing at the same record",
  },
  stallTimeoutMs: {
    kind: "time",
    help: "restart a task that makes no progress for this long (default: 10m)",
  },
  deadlineMs: {
    kind: "time",
    help: "fail the job if it has not ended after this long (default: no limit)",
  },
  skipBadRecords: {
    kind: "n",
    least: 0,
    most: 1_000_000,
    help: "number of bad records that may be skipped and saved (default: 0)",
  },
  skipBadFiles: {
    kind: "n",
    least: 0,
    most: 1_000_000,
    help: "number of damaged input files that may be skipped and listed (default: 0)",
  },
  failOnWarnings: {
    kind: "switch",
    help: "stop before the commit if the result may be wrong (default)",
    offHelp: "only warn if the result may be wrong",
  },
  ignoreWarnings: {
    kind: "codes",
    help: "neither stop at this code nor show it; may be repeated",
  },
  shuffleReplicas: {
    kind: "n",
    most: 2,
    alias: "replicas",
    help: "copies of each map output: 1 or 2 (default: 1)",
  },
  backups: { kind: "switch", help: "do not start backup attempts for slow tasks" },
  keepMs: {
    kind: "time",
    least: 0,
    help: "how long a cluster keeps the results of a failed job, for fanfold resume (default: 24h for a pipeline, 0 for a job)",
  },
  earlyFetch: { kind: "switch", help: "start reduce tasks only when all maps are done" },
  priority: { kind: "n", most: 100, help: "weight among your jobs on a cluster, from 1 to 100 (default: 1)" },
  maxSlots: { kind: "n", help: "maximum number of tasks that run at a time (default: no limit)" },
  needs: {
    kind: "resources",
    help: "resource or label that each task needs on a cluster, such as gpu=1; may be repeated",
  },
  incremental: {
    kind: "switch",
    offHelp: "override the setting incremental",
    help: "reuse the tasks of earlier runs whose input and code are unchanged, and replace the job's earlier output",
  },
  cacheDir: {
    kind: "dir",
    help: "where incremental runs and async steps cache results, also s3://bucket/path (default: .fanfold-cache beside the output, or else in the working directory)",
  },
};

/** Returns an option's name in settings files. Its flag is the same name in kebab-case. */
export function settingName(option: string): string {
  return (unitless as Readonly<Record<string, string>>)[option] ?? option;
}

/** Returns the job options among `given`. @throws `USAGE` */
export function checkedJobOptions(given: { readonly [N in keyof JobOptions]?: unknown }): JobOptions {
  const names = (Object.keys(jobOptions) as (keyof JobOptions)[]).filter((name) => given[name] !== undefined);
  for (const name of names) check(name, given[name]);
  return Object.fromEntries(
    names.map((name) => [name, name === "needs" ? resourcesOf(given[name]) : given[name]]),
  );
}

function check(name: keyof JobOptions, value: unknown): void {
  const { kind, least = 1, most = Number.MAX_SAFE_INTEGER } = jobOptions[name];
  if (kind === "resources") return;
  if (kind === "codes") return void checkedCodes(value);
  if (kind === "dir") {
    if (typeof value === "string" && value !== "") return;
    throw new FanfoldError("USAGE", `${name} must be the name of a folder.`);
  }
  const isNumber = Number.isSafeInteger(value) && Number(value) >= least && Number(value) <= most;
  if (kind === "switch" ? typeof value === "boolean" : isNumber) return;
  const from = `from ${least}${least === memoryBytesMin ? " (8M)" : ""}`;
  const range = most === Number.MAX_SAFE_INTEGER ? from : `${from} to ${most}`;
  const wanted = kind === "switch" ? "true or false" : `a whole number ${range}`;
  throw new FanfoldError("USAGE", `${name} must be ${wanted}, not ${shownOption(value)}.`);
}
