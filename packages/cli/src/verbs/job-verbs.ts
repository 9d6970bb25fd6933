/** The subcommands for the jobs of a cluster. */
import type { ScheduleAction } from "@fanfold/protocol";
import { Option } from "commander";
import { parseDuration, parseTaskName, parseWhole } from "../option-values.js";
import {
  clusterOptions,
  external,
  fileOption,
  flag,
  json,
  option,
  resumeFlags,
  runIdentity,
  runOptions,
  secretOption,
  submitArguments,
} from "./options.js";
import { needed, type Verb } from "./verb.js";

const group = "Jobs on a cluster:";
const id = ["<id>", "the job's id"] as const;

const stateVerbs = (["cancel", "pause"] as const).map(
  (name): Verb => ({
    name,
    summary: `${name} a job`,
    group,
    args: [id],
    options: [...clusterOptions, json],
    examples: [`fanfold ${name} j1abc`],
    load: async () => {
      const { changeJob } = await import("../commands/jobs.js");
      return (jobId: string, options) => changeJob(name, jobId, options);
    },
  }),
);

const scheduleSummaries: Readonly<Record<ScheduleAction, string>> = {
  pause: "start no more runs of a schedule",
  resume: "continue a schedule with its next due time",
  run: "start a run of a schedule now and print the job's id, or backfill past days",
  delete: "delete a schedule; a run that has started continues",
  cancel: "cancel the backfill of a schedule; a run that has started continues",
};

const backfillOptions = [
  option("--from <date>", "backfill: run each due time or period from this one on, e.g. 2027-03-01"),
  option("--to <date>", "last day or period of the backfill, which is included"),
  flag("--yes", "run even if that adds rows again, or replaces a whole output with an old day"),
];
const replaceNewer = (): Option =>
  flag("--yes", "run it even if that replaces the result of a later job or day");
const catchUp = (): Option[] => [
  option("--catch-up", "make up every missed due time (default if each has its own rows)"),
  option("--no-catch-up", "make up only the latest missed due time"),
];
const retryFor = (): Option =>
  option("--retry-for <time>", "try a failed run again for this long, e.g. 6h", (text) =>
    parseDuration(text, 0),
  );

const scheduleVerbs: readonly Verb[] = [
  {
    name: "schedules",
    summary: "list schedules, or the runs of one; submit --cron creates one",
    group,
    args: [["[name]", "show this schedule, its calendar and its latest runs"]],
    options: [...clusterOptions, json],
    examples: ["fanfold schedules --json", "fanfold schedules nightly"],
    load: async () => (await import("../commands/schedules.js")).showSchedules,
  },
  {
    name: "schedules set",
    summary: "change the times, retries or secrets of a schedule, and keep the rest",
    group,
    args: [["<name>", "the schedule's name"]],
    options: [
      ...clusterOptions,
      json,
      option("--cron <times>", 'run at these times, e.g. "30 2 * * *"'),
      option("--time-zone <zone>", "time zone of --cron, e.g. Europe/Berlin"),
      option("--after <name>", "run after each success of that schedule"),
      ...catchUp(),
      retryFor(),
      secretOption(),
    ],
    examples: [
      'fanfold schedules set nightly --cron "0 3 * * *"',
      "fanfold schedules set nightly --secret API_KEY",
    ],
    load: async () => (await import("../commands/schedules.js")).setSchedule,
  },
  ...Object.entries(scheduleSummaries).map(
    ([action, summary]): Verb => ({
      name: `schedules ${action}`,
      summary,
      group,
      args: [["<name>", "the schedule's name"]],
      options: [...clusterOptions, json, ...(action === "run" ? backfillOptions : [])],
      examples: [
        `fanfold schedules ${action} nightly`,
        ...(action === "run" ? ["fanfold schedules run nightly --from 2027-03-01 --to 2027-03-31"] : []),
      ],
      load: async () => {
        const { actOnSchedule } = await import("../commands/schedules.js");
        return (name: string, options) => actOnSchedule(action as ScheduleAction, name, options);
      },
    }),
  ),
];

export const jobVerbs: readonly Verb[] = [
  {
    name: "submit",
    summary: "submit a job to a cluster and wait for it",
    group,
    args: submitArguments,
    options: [
      ...runOptions,
      ...runIdentity,
      ...clusterOptions,
      needed(
        new Option(
          "--out <dir>",
          "output folder that all workers share, also on s3://, az://, gs:// or hdfs://, or - for standard output",
        ),
      ),
      new Option("--wait", "wait for the job to end (the default)").default(true),
      flag("-d, --detach", "print the job's id and return immediately"),
      option(
        "--key <key>",
        "idempotency key: submitting again with the same key does not start a second job",
      ),
      option("--cron <times>", 'run the job at these times instead of now, e.g. "30 2 * * *"').conflicts(
        "key",
      ),
      option("--after <name>", "run the job after each success of that schedule").conflicts("key"),
      option(
        "--name <name>",
        "name of the schedule, which replaces one of that name (default: the job's name)",
      ),
      option("--time-zone <zone>", "time zone of --cron, e.g. Europe/Berlin (default: UTC)"),
      option(
        "--period <unit>",
        "make each run one for the last complete period, and publish that once",
      ).choices(["hour", "day", "month"]),
      option("--wait-for <name>", "a run is late until its folder has this file, e.g. _SUCCESS"),
      ...catchUp(),
      retryFor(),
    ],
    examples: [
      "fanfold submit word-count.ts /data/books --out /data/counts",
      'fanfold submit word-count.ts /data/books --out /data/counts --force --cron "30 2 * * *" --name nightly',
    ],
    load: async () => (await import("../commands/submit.js")).submit,
  },
  {
    name: "jobs",
    summary: "list jobs",
    group,
    options: [
      ...clusterOptions,
      json,
      flag(
        "--warned",
        "only jobs that succeeded with skipped records or files, a broken check or a doubtful result",
      ),
    ],
    examples: ["fanfold jobs --json", "fanfold jobs --warned"],
    load: async () => (await import("../commands/jobs.js")).listJobs,
  },
  {
    name: "status",
    summary: "show a job's state and progress",
    group,
    args: [id],
    options: [...clusterOptions, json, flag("-f, --follow", "keep watching until the job ends")],
    examples: ["fanfold status j1abc --follow"],
    load: async () => (await import("../commands/jobs.js")).showStatus,
  },
  {
    name: "wait",
    summary: "wait for jobs to end; fails if one of them does",
    group,
    args: [["<id...>", "ids of the jobs"]],
    options: [
      ...clusterOptions,
      json,
      option(
        "--timeout <time>",
        "give up after this long, e.g. 90s or 10m, with exit code 124",
        parseDuration,
      ),
    ],
    examples: ["fanfold wait j1abc j2def --timeout 10m"],
    load: async () => (await import("../commands/wait.js")).wait,
  },
  {
    name: "why",
    summary: "explain why a job is waiting or slow",
    group,
    args: [id],
    options: [...clusterOptions, json],
    examples: ["fanfold why j1abc"],
    load: async () => (await import("../commands/why.js")).why,
  },
  {
    name: "events",
    summary: "list events: jobs, failed tasks, workers, leaders",
    group,
    args: [["[id]", "show only this job's events"]],
    options: [
      ...clusterOptions,
      flag("--json", "print one JSON object per line"),
      flag("-f, --follow", "keep printing new events"),
    ],
    examples: ["fanfold events --follow", "fanfold events j1abc"],
    load: async () => (await import("../commands/events.js")).events,
  },
  {
    name: "logs",
    summary: "print the log output of a job's code",
    group,
    args: [id],
    options: [
      ...clusterOptions,
      flag("--json", "print one JSON object per line"),
      flag("-f, --follow", "keep printing until the job ends"),
    ],
    examples: ["fanfold logs j1abc --follow"],
    load: async () => (await import("../commands/jobs.js")).showLogs,
  },
  ...stateVerbs,
  ...scheduleVerbs,
  {
    name: "resume",
    summary: "resume a paused or failed job; job options and settings change only a failed one",
    group,
    args: [id, ["[job]", "the job file, if its code has changed"]],
    options: [
      ...clusterOptions,
      json,
      option(
        "--from <step>",
        "first step to run again (default: the one that failed, and those whose code has changed)",
      ),
      flag("--quiet", "print nothing but errors"),
      replaceNewer(),
      ...resumeFlags,
      external,
      // They are not read from the settings, because a job keeps its own files and secrets.
      fileOption(),
      secretOption(),
    ],
    examples: ["fanfold resume j1abc", 'fanfold resume j1abc top-words.ts --from "top by author"'],
    load: async () => (await import("../commands/resume.js")).resume,
  },
  {
    name: "retry",
    summary: "run a failed or cancelled job again, as a new job",
    group,
    args: [id],
    options: [...clusterOptions, json, replaceNewer()],
    examples: ["fanfold retry j1abc"],
    load: async () => (await import("../commands/retry.js")).retry,
  },
  {
    name: "show",
    summary: "print rows of a pipeline's step, while it runs or after it has failed",
    group,
    args: [id, ["<step>", "name of a step or an input"]],
    options: [...clusterOptions, option("--head <n>", "rows to print (default: 20)", parseWhole)],
    examples: ['fanfold show j1abc "top by author" --head 5'],
    load: async () => (await import("../commands/show.js")).show,
  },
  {
    name: "report",
    summary: "save a finished job's page as one HTML file",
    group,
    args: [id],
    options: [...clusterOptions, json, needed(new Option("--out <file>", "file to write"))],
    examples: ["fanfold report j1abc --out report.html"],
    load: async () => (await import("../commands/report.js")).report,
  },
  {
    name: "profile",
    summary: "take a CPU profile of a running task",
    group,
    args: [id, ["[task]", "for example map.3 (default: the job's longest-running task, and those after it)"]],
    options: [
      ...clusterOptions,
      json,
      option("--duration <time>", "how long to sample, at most 60s (default: 5s)", parseDuration),
      option("--out <file>", "also save the profile as a .cpuprofile file"),
    ],
    examples: ["fanfold profile j1abc", "fanfold profile j1abc map.3 --duration 10s --out slow.cpuprofile"],
    load: async () => (await import("../commands/profile.js")).profile,
  },
  {
    name: "replay",
    summary: "run one task of a job again on this machine, for debugging",
    group,
    args: [id, ["<task>", 'for example map.3, reduce.0, or "by country.0" in a pipeline']],
    options: [
      ...clusterOptions,
      json,
      flag("--inspect-brk", "wait for a debugger to attach first"),
      option("--lines <n>", "lines of output to show (default: 20)", parseWhole),
    ],
    examples: ["fanfold replay j1abc map.3 --inspect-brk"],
    load: async () => {
      const { replay } = await import("../commands/replay.js");
      return (jobId: string, task: string, options) => replay(jobId, parseTaskName(task), options);
    },
  },
];
