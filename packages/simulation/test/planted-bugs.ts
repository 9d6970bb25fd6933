/**
 * Known mistakes of such systems, planted in the code of production one at a time: a line of a compiled file is
 * replaced while the simulation is bundled. A simulator that does not find them finds nothing.
 */
import { mkdirSync, readFileSync, rmSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { build } from "esbuild";
import type { Simulation as SimulationClass, SimulationOptions } from "../src/index.js";

/** Two where the system has two defences. */
export interface Edit {
  /** Below `packages/`. */
  readonly file: string;
  readonly find: string;
  readonly replace: string;
}

export interface PlantedBug {
  readonly name: string;
  /** In words. */
  readonly mistake: string;
  readonly edits: readonly Edit[];
  /** Takes too many seeds for a test; searched for only when the seeds are regenerated. */
  readonly isRare?: boolean;
  /** Set if its test gets the tag `breadth`. */
  readonly isBreadth?: boolean;
  /** The options that find it best. Default: all faults. */
  readonly options?: Partial<SimulationOptions>;
}

/** Workers die and come back while nothing else holds a job up. */
const mortalWorkers: Partial<SimulationOptions> = {
  faults: { killWorkers: true, killLeader: false, partition: false, slow: false, lossRate: 0.02 },
  workers: 4,
};

const fewCalls: Partial<SimulationOptions> = { coordinators: 1, reducers: 1, splitBytes: 1_000 };

export const plantedBugs: readonly PlantedBug[] = [
  {
    name: "heartbeat-is-progress",
    mistake: "a listing or a commit stays with its worker for as long as that sends heartbeats",
    options: { ...fewCalls, hangs: "forever", workers: 2 },
    edits: [
      {
        file: "scheduler/dist/attempts/worker-pool.js",
        find: "asked.size >= hangingWorkersMax",
        replace: "true",
      },
    ],
  },
  {
    name: "decided-commit-undone",
    mistake: "a job that takes over a lock discards the commit of its holder",
    options: { ...fewCalls, hangs: "late", workers: 1 },
    edits: [
      {
        file: "tables/dist/output/updates/output-lock.js",
        find: 'fate === "finish"',
        replace: "false",
      },
    ],
  },
  {
    name: "superseded-result-counts",
    isRare: true,
    mistake: "the result of a second attempt is taken although the task is done",
    options: mortalWorkers,
    edits: [
      {
        file: "scheduler/dist/table/result-rules.js",
        find: "else if (stage.columns.state[attempt.task] === taskDone) {",
        replace:
          "else if (stage.columns.state[attempt.task] === taskDone && stage.columns.isWinner(attempt)) {",
      },
      {
        file: "scheduler/dist/leader/worker-events.js",
        find: "if (stage.isDone(id.task) || run.dropped.has(formatAttemptId(id)))",
        replace: "if (run.dropped.has(formatAttemptId(id)))",
      },
    ],
  },
  {
    name: "remade-result-adds-up",
    mistake: "a map output that is made again adds its counters to those of the first",
    edits: [
      {
        file: "scheduler/dist/table/result-rules.js",
        find: "        takeOut(job, stage, task);\n",
        replace: "",
      },
    ],
  },
  {
    name: "partial-map-set",
    isBreadth: true,
    mistake: "a reducer goes on with the map outputs that it could get",
    options: mortalWorkers,
    edits: [
      {
        file: "worker/dist/shuffle/shuffle-fetch.js",
        find: "    const [first] = lost;\n",
        replace: "    known.tasks -= lost.length;\n    const [first] = [];\n",
      },
    ],
  },
  {
    name: "both-copies-read",
    isBreadth: true,
    mistake: "a map output that two workers hold is fetched from both: its pairs are combined twice",
    edits: [
      {
        file: "worker/dist/shuffle/shuffle-fetch.js",
        find: "const second = unfetched.flatMap(({ entry: { replica, ...entry } }) =>",
        replace:
          "const second = request.sources.entries.map((entry) => ({ entry })).flatMap(({ entry: { replica, ...entry } }) =>",
      },
      {
        file: "worker/dist/shuffle/shuffle-fetch.js",
        find: "        had.set(slice.order, slice);\n",
        replace: "        had.set(slice.path + slice.order, slice);\n",
      },
    ],
  },
  {
    name: "lost-output-kept",
    isBreadth: true,
    mistake: "map outputs are not made again when their worker is gone and nobody may ask it",
    edits: [
      {
        file: "scheduler/dist/leader/lost-outputs.js",
        find: "    #note(run, stage, workerId, task) {\n",
        replace: "    #note(run, stage, workerId, task) {\n        return;\n",
      },
      {
        file: "scheduler/dist/table/failure-rules.js",
        find: '    if (kind === "fetchFailed")\n        countFetchFailures(job, failure, atMs, events);\n',
        replace: "",
      },
    ],
  },
  {
    name: "winner-dropped",
    isBreadth: true,
    mistake: "a worker removes the segment of an attempt that has won",
    edits: [
      {
        file: "worker/dist/daemon/attempt-runner.js",
        find: "        if (!hasWon)\n",
        replace: "        if (hasWon)\n",
      },
    ],
  },
  {
    name: "prefetch-untold",
    isBreadth: true,
    mistake:
      "the table is believed to be heard of: a reducer that began early is not told of the last map output",
    edits: [
      {
        file: "scheduler/dist/attempts/job-run.js",
        find: "return this.doneHeard === this.table.tasks;",
        replace: "return this.table.isDone;",
      },
    ],
  },
  {
    name: "prefetch-forgotten",
    isRare: true,
    mistake: "a new leader takes a reducer that waits for map outputs for one that has them all",
    edits: [
      {
        file: "worker/dist/daemon/attempt-states.js",
        find: "...(isWaiting(name) && { isWaiting: true })",
        replace: "",
      },
    ],
  },
  {
    name: "publication-not-repeatable",
    isRare: true,
    mistake: "a publication that is repeated does not look whether it has been done",
    edits: [
      {
        file: "tables/dist/output/disk/publication.js",
        find: "return includesJob(manifestIfAny(this.#request.out), this.#request.jobId);",
        replace: "return this.isRenamed === true;",
      },
      {
        file: "tables/dist/output/disk/publication.js",
        find: 'this.#afterStep("rename");',
        replace: 'this.isRenamed = true; this.#afterStep("rename");',
      },
    ],
  },
  {
    name: "files-not-named",
    mistake: "a worker that comes back does not say of which jobs it keeps files",
    edits: [
      {
        file: "worker/dist/job-folders.js",
        find: "            heldJobs,\n",
        replace: "heldJobs: [],",
      },
    ],
  },
  {
    name: "submit-not-idempotent",
    isBreadth: true,
    mistake: "a submit that is repeated with its key is another job",
    edits: [
      {
        file: "scheduler/dist/table/job-table.js",
        find: "const known = (key === undefined ? undefined : this.jobOfKey(key)) ?? this.#jobs.get(requestedJobId);",
        replace: "const known = this.#jobs.get(requestedJobId);",
      },
      {
        file: "scheduler/dist/leader/requests.js",
        find: "const known = key === undefined ? undefined : this.#table.jobOfKey(key);",
        replace: "const known = undefined;",
      },
    ],
  },
  {
    name: "report-said-once",
    isRare: true,
    mistake: "a worker does not repeat to a new leader what it had reported to the last",
    edits: [
      {
        file: "worker/dist/daemon/daemon.js",
        find: "        for (const report of states.reportsDue(this.#announced, this.#attempts.live, this.#attempts.unsettled))\n",
        replace: "        for (const report of [])\n",
      },
    ],
  },
  {
    name: "due-time-rewound",
    mistake: "a schedule follows a clock that has gone back a little, and runs a due time again",
    options: {
      isScheduled: true,
      faults: { killWorkers: false, killLeader: false, partition: false, slow: false, lossRate: 0 },
      coordinators: 1,
      workers: 1,
      reducers: 1,
      splitBytes: 1_000,
    },
    edits: [
      {
        file: "coordinator/dist/schedules/schedule-service.js",
        find: "computedMs > nowMs + clockStepMsMax",
        replace: "computedMs > nowMs",
      },
    ],
  },
  {
    name: "segments-kept",
    mistake: "a worker keeps the segments of a job that is over",
    edits: [
      {
        file: "worker/dist/daemon/job-discards.js",
        find: "            folders.removeJob(jobId),\n",
        replace: "",
      },
    ],
  },
];

/** Resolves what has native parts, as the package does that uses it. */
const native: NodeJS.Require = createRequire(new URL("../../dataflow/package.json", import.meta.url));
const packages: string = fileURLToPath(new URL("../../", import.meta.url));

export class PlantedSimulation {
  readonly #file: string;
  readonly Simulation: typeof SimulationClass;

  private constructor(file: string, simulation: typeof SimulationClass) {
    this.#file = file;
    this.Simulation = simulation;
  }

  /** The simulation with one mistake in it; without a bug, bundled the same way. */
  static async build(bug: PlantedBug): Promise<PlantedSimulation> {
    // Where it finds what it resolves when it runs, and vitest leaves it as it is.
    const dir = join(packages, "simulation", "node_modules", ".planted");
    mkdirSync(dir, { recursive: true });
    const outfile = join(dir, `${bug.name}-${process.pid}.mjs`);
    const planted = plantedFiles(bug);
    await build({
      entryPoints: [join(packages, "simulation", "dist", "index.js")],
      outfile,
      bundle: true,
      platform: "node",
      format: "esm",
      target: "node26",
      external: ["esbuild", "bufferutil", "utf-8-validate", "msgpackr-extract"],
      logLevel: "error",
      banner: {
        js: 'import { createRequire as bundleRequire } from "node:module"; const require = bundleRequire(import.meta.url);',
      },
      plugins: [
        {
          name: "planted-bug",
          setup(builder) {
            builder.onResolve({ filter: /^lz4-napi$/ }, ({ path }) => ({
              path: native.resolve(path),
              external: true,
            }));
            builder.onLoad({ filter: /\.js$/ }, ({ path }) => {
              const contents = planted.get(path);
              return contents === undefined ? undefined : { contents };
            });
          },
        },
      ],
    });
    const module = (await import(pathToFileURL(outfile).href)) as { Simulation: typeof SimulationClass };
    return new PlantedSimulation(outfile, module.Simulation);
  }

  remove(): void {
    rmSync(this.#file, { force: true });
  }
}

function plantedFiles({ name, edits }: PlantedBug): Map<string, string> {
  const files = new Map<string, string>();
  for (const { file, find, replace } of edits) {
    const path = join(packages, file);
    const source = files.get(path) ?? readFileSync(path, "utf8");
    if (source.split(find).length !== 2) {
      throw new Error(`${file} has changed: the line to plant "${name}" in is not there once`);
    }
    files.set(
      path,
      source.replace(find, () => replace),
    );
  }
  return files;
}

export interface Find {
  readonly seed: number;
  readonly failure: string;
}

/** The first seed from `first` on that fails. */
export async function findBug(
  simulation: SimulationClass,
  first: number,
  seedsMax: number,
): Promise<Find | undefined> {
  for (let seed = first; seed < first + seedsMax; seed += 1) {
    const { failure } = await simulation.run(seed);
    if (failure !== undefined) return { seed, failure };
  }
  return undefined;
}
