/**
 * The options of the functions that programs call, by name. Types hold programs in TypeScript to them; others, and
 * objects that are put together on the way, are looked at here.
 */
import type { AnyJob, AnyOptionNames, JobOptions, OptionNames } from "@fanfold/job";
import { checkOptions, jobOptions, settingName } from "@fanfold/job";
import type { ClientHandlers, ClientOptions } from "./client/coordinator-client.js";
import type { LocalClusterOptions } from "./client/local-cluster.js";
import type { ResumeOptions } from "./client/resume-job.js";
import type { RemoteOptions, RunOptions } from "./client/run-job.js";
import type { LawOptions } from "./laws/check-laws.js";
import type { BundleOptions } from "./submission/bundle-job.js";
import type { SubmitOptions } from "./submission/submission.js";
import type { TestOptions } from "./testing/test-job.js";

const bundleOptions: OptionNames<BundleOptions> = { external: ["externals"] };

const howToRun = Object.fromEntries<readonly string[]>(
  Object.entries(jobOptions).map(([name, { alias }]) => [name, [settingName(name), alias ?? name]]),
) as OptionNames<JobOptions>;

const submitOptions: OptionNames<SubmitOptions> = {
  ...bundleOptions,
  ...howToRun,
  inputs: ["files"],
  out: ["output", "outputs", "outDir"],
  force: ["overwrite"],
  mode: [],
  folders: [],
  params: ["parameters", "set"],
};

const clientOptions: OptionNames<ClientOptions> = {
  coordinators: ["urls"],
  token: [],
  surroundings: [],
};

const runOptions: OptionNames<RunOptions> = {
  ...submitOptions,
  cluster: [],
  workers: ["slots"],
  signal: ["abortSignal"],
  collectRecords: [],
  tempDir: [],
  inline: ["isInline"],
};

const remoteOptions: OptionNames<RemoteOptions> = {
  ...submitOptions,
  ...clientOptions,
  key: [],
  collectRecords: [],
};

const { reducers: _reducers, splitBytes: _splitBytes, ...howToGoOn } = howToRun;

const resumeOptions: OptionNames<ResumeOptions> = {
  ...bundleOptions,
  ...howToGoOn,
  ...clientOptions,
  module: ["job", "jobFile"],
  from: ["step"],
};

const localClusterOptions: OptionNames<LocalClusterOptions> = {
  workers: ["slots"],
  workersAhead: [],
  tempDir: [],
  log: ["logger"],
  isInline: ["inline"],
};

const clientHandlers: OptionNames<ClientHandlers> = {
  onJobChanged: [],
  onJobLog: [],
  onClusterEvents: [],
  onLost: [],
};

const testOptions: OptionNames<TestOptions<AnyJob>> = { records: ["input"], params: ["parameters"] };

const lawOptions: OptionNames<LawOptions<AnyJob>> = { ...testOptions, except: [], tolerance: [] };

type Call =
  | "runJob"
  | "submitJob"
  | "resumeJob"
  | "explainJob"
  | "testJob"
  | "checkLaws"
  | "LocalCluster.start"
  | "CoordinatorClient.connect"
  | "handlers of CoordinatorClient.connect";

const callOptions: Readonly<Record<Call, AnyOptionNames>> = {
  runJob: runOptions,
  submitJob: remoteOptions,
  resumeJob: resumeOptions,
  // May be given what `runJob` is to be given next.
  explainJob: runOptions,
  testJob: testOptions,
  checkLaws: lawOptions,
  "LocalCluster.start": localClusterOptions,
  "CoordinatorClient.connect": clientOptions,
  "handlers of CoordinatorClient.connect": clientHandlers,
};

/** Refuses misspelled options of a call, and warns of other properties that are not options. @throws `USAGE` */
export function checkCall(call: Call, given: object): void {
  checkOptions(call, given, callOptions[call], "USAGE").forEach(warnOnce);
}

const told = new Set<string>();
/** Whoever has more to be told has been told enough. */
const toldMax = 100;

export function wasWarned(text: string): boolean {
  return told.has(text);
}

/** Tells of something odd, once in the life of the process: a program may run thousands of jobs. */
export function warnOnce(text: string): void {
  if (told.has(text) || told.size >= toldMax) return;
  told.add(text);
  process.emitWarning(text, "FanfoldWarning");
}
