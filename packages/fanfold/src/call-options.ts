/**
 * Checks the option names of the public functions at run time. The compiler cannot do that for plain
 * JavaScript, or for objects that are built dynamically.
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

const { reducers: _reducers, splitBytes: _splitBytes, incremental: _incremental, ...howToResume } = howToRun;

const resumeOptions: OptionNames<ResumeOptions> = {
  ...bundleOptions,
  ...howToResume,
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
  // Accepts all options of `runJob`, so that one object serves both calls.
  explainJob: runOptions,
  testJob: testOptions,
  checkLaws: lawOptions,
  "LocalCluster.start": localClusterOptions,
  "CoordinatorClient.connect": clientOptions,
  "handlers of CoordinatorClient.connect": clientHandlers,
};

/** Throws for misspelled options of a call, and warns about other unknown properties. @throws `USAGE` */
export function checkCall(call: Call, given: object): void {
  checkOptions(call, given, callOptions[call], "USAGE").forEach(warnOnce);
}

const told = new Set<string>();
/** The maximum number of distinct warnings that one process prints. */
const toldMax = 100;

export function wasWarned(text: string): boolean {
  return told.has(text);
}

/** Prints a warning once per process, because a program may run thousands of jobs. */
export function warnOnce(text: string): void {
  if (told.has(text) || told.size >= toldMax) return;
  told.add(text);
  process.emitWarning(text, "FanfoldWarning");
}
