/**
 * `pnpm bench scheduler`: the scheduler's core alone, with a log that decides at once and workers that do as they are
 * told. Time an event and memory a task, for jobs of 1,000 to 200,000 map tasks on 2,000 workers: the size of the
 * largest jobs in the MapReduce paper's section 3.5. Flat columns are the point; how high they are is the machine's.
 */
import { performance } from "node:perf_hooks";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import {
  type AnyJob,
  compilePlan,
  defineJob,
  type Emit,
  rangePartitioner,
  type Split,
  textLines,
} from "@fanfold/job";
import {
  type Effect,
  isSameAttempt,
  type JobSpec,
  JobTable,
  Scheduler,
  type SchedulerInput,
  type TaskAssignment,
  type TaskResult,
} from "@fanfold/scheduler";
import { flagsOf } from "@fanfold/scripts/command-line";
import { markdownTable } from "./table.js";

/** Map tasks a reduce task: 200,000 to 5,000, as in the paper. */
const mapsPerReduce = 40;
const slotsPerWorker = 2;
/** Workers that go, and come back under another id, when half of the maps are done. */
const losses = 20;
/** What a task takes, in the time of the cluster; all of them together end a thousand or two between two heartbeats. */
const taskMs = 2_000;
/** How many times longer it takes on a slow worker. */
const slowness = 10;
const beatMs = 500;

const usage = `pnpm bench scheduler [--tasks 1000,10000,50000,200000] [--workers 2000] [--slow 0] [--range-partitioned]

The scheduler's core alone: time an event and memory a task, for jobs of so many map tasks; so many of a hundred workers
are slow.`;
const values = flagsOf(usage, {
  tasks: "1000,10000,50000,200000",
  workers: "2000",
  slow: "0",
  "range-partitioned": false,
});
setFlagsFromString("--expose-gc");
const collectGarbage = runInNewContext("gc") as () => void;

interface Kind {
  count: number;
  totalMs: number;
  worstMs: number;
}

interface Size {
  readonly maps: number;
  readonly workers: number;
  readonly isRange: boolean;
  /** Of the workers, 0 to 1. */
  readonly slowShare: number;
}

interface Running {
  readonly workerId: string;
  readonly assignment: TaskAssignment;
  readonly endMs: number;
}

/** One job on one cluster. */
class Bench {
  readonly kinds = new Map<string, Kind>();
  readonly table = new JobTable();
  readonly #scheduler = new Scheduler({ table: this.table, epoch: 1 });
  /** On ordinary workers and on slow ones; each in the order in which they end. */
  readonly #running: readonly [Set<Running>, Set<Running>] = [new Set(), new Set()];
  readonly #maps: number;
  readonly #slowShare: number;
  #index = 0;
  #nowMs = 1;
  #beatenMs = 1;

  constructor({ maps, workers, isRange, slowShare }: Size) {
    this.#maps = maps;
    this.#slowShare = slowShare;
    this.#step({ type: "tick", nowMs: this.#nowMs });
    for (let n = 0; n < workers; n += 1) this.join(`w${n}`);
    const spec = specOf(Math.ceil(maps / mapsPerReduce), isRange);
    this.#step({ type: "submit", requestId: "r", jobId: "big", spec });
  }

  join(workerId: string): void {
    const worker = {
      workerId,
      name: workerId,
      slots: slotsPerWorker,
      hostId: workerId,
      shuffleUrl: "ws://w",
    };
    this.#step({ type: "workerJoined", worker, running: [], heldJobs: [] });
  }

  lose(workerId: string): void {
    this.#end((running) => running.workerId === workerId);
    this.#step({ type: "workerLost", workerId });
  }

  /** Ends tasks until the job has this many done, or is over. */
  run(untilDone: number): void {
    while (this.state !== "succeeded" && this.doneMaps < untilDone) {
      const [next, slow] = this.#running.map(([first]) => first);
      const first = next === undefined || (slow !== undefined && slow.endMs < next.endMs) ? slow : next;
      if (first === undefined || first.endMs >= this.#beatenMs + beatMs) {
        this.#beat();
        continue;
      }
      for (const each of this.#running) each.delete(first);
      this.#nowMs = first.endMs;
      const { workerId, assignment } = first;
      const { attempt, inputsVersion } = assignment;
      const result = resultOf(assignment);
      const report = { type: "finished", attempt, inputsVersion, result } as const;
      this.#step({ type: "attemptReported", workerId, report });
    }
  }

  get doneMaps(): number {
    return this.table.job("big")?.stages.find(({ stage }) => stage.kind === "map")?.done ?? 0;
  }

  get state(): string | undefined {
    return this.table.job("big")?.state;
  }

  /** All busy workers' heartbeats, each with what it runs, and a tick. */
  #beat(): void {
    this.#beatenMs += beatMs;
    this.#nowMs = this.#beatenMs;
    const byWorker = new Map<string, TaskAssignment[]>();
    for (const { workerId, assignment } of this.#running.flatMap((each) => [...each])) {
      byWorker.set(workerId, [...(byWorker.get(workerId) ?? []), assignment]);
    }
    for (const [workerId, assignments] of byWorker) {
      const metrics = { recordsIn: 1, bytesIn: 1, bytesTotal: 2, recordsOut: 1 };
      const progress = assignments.map(({ attempt }) => ({ attempt, metrics }));
      this.#step({ type: "heartbeat", workerId, progress });
    }
    this.#step({ type: "tick", nowMs: this.#nowMs });
  }

  #isSlow(workerId: string): boolean {
    return Number(/\d+/.exec(workerId)?.[0]) % 100 < 100 * this.#slowShare;
  }

  #end(isMeant: (running: Running) => boolean): void {
    for (const each of this.#running) for (const running of each) if (isMeant(running)) each.delete(running);
  }

  /** What the log decides at once is part of the event that proposed it. */
  #step(input: SchedulerInput): void {
    const began = performance.now();
    const later: SchedulerInput[] = [];
    this.#carryOut(this.#scheduler.step(input), later);
    const elapsedMs = performance.now() - began;
    const kind = this.kinds.get(input.type) ?? { count: 0, totalMs: 0, worstMs: 0 };
    kind.count += 1;
    kind.totalMs += elapsedMs;
    kind.worstMs = Math.max(kind.worstMs, elapsedMs);
    this.kinds.set(input.type, kind);
    for (const next of later) this.#step(next);
  }

  #carryOut(effects: readonly Effect[], later: SchedulerInput[]): void {
    for (const effect of effects) {
      if (effect.type === "propose") {
        this.#index += 1;
        const { command } = effect;
        const events = this.table.apply(command);
        this.#carryOut(this.#scheduler.step({ type: "decided", index: this.#index, command, events }), later);
      } else if (effect.type === "assignTask") {
        const { workerId, assignment } = effect;
        const isSlow = this.#isSlow(workerId);
        const endMs = this.#nowMs + taskMs * (isSlow ? slowness : 1);
        this.#running[isSlow ? 1 : 0].add({ workerId, assignment, endMs });
      } else if (effect.type === "stopAttempt") {
        const { workerId, attempt } = effect;
        this.#end(({ assignment }) => isSameAttempt(assignment.attempt, attempt));
        later.push({ type: "attemptReported", workerId, report: { type: "stopped", attempt } });
      } else if (effect.type === "listInputs") {
        const outcome = { splits: splitsOf(this.#maps) };
        later.push({ type: "inputsListed", workerId: effect.workerId, jobId: effect.jobId, outcome });
      } else if (effect.type === "publishOutput") {
        const outcome = { manifest: { out: null, files: [] } };
        const { workerId, jobId, step, participant } = effect;
        later.push({ type: "outputPublished", workerId, jobId, step, participant, outcome });
      }
    }
  }
}

function specOf(reducers: number, isRange: boolean): JobSpec {
  const map = (_line: string, _emit: Emit<string, number>): void => undefined;
  const partitioner = isRange ? { partitioner: rangePartitioner() } : {};
  const job = defineJob({ name: "big", input: textLines(), map, reduce: () => undefined, ...partitioner });
  return {
    name: "big",
    bundle: "b".repeat(64),
    plan: compilePlan(job as unknown as AnyJob),
    inputs: ["/in"],
    reader: { kind: "textLines", encoding: "utf-8", invalid: "error" },
    out: null,
    params: {},
    options: { memoryBytes: 1 << 26, force: false, collectRecords: false, reducers },
  };
}

function splitsOf(count: number): Split[] {
  return Array.from({ length: count }, (_, n) => {
    const start = (n & 1_023) * 65_536;
    const path = `/in/part-${n >> 10}`;
    return { ranges: [{ path, start, end: start + 65_536, fileBytes: 2 ** 26, modifiedMs: 1 }] };
  });
}

function resultOf({ attempt, kind }: TaskAssignment): TaskResult {
  const { stage, task } = attempt;
  const path = `/data/w/jobs/big/big-${stage}-${task}-${attempt.attempt}-1/segment`;
  const metrics = { recordsIn: 10, bytesIn: 1000, recordsOut: 5, bytesOut: 500 };
  const segment = { path, bytes: 1000, digest: `digest-of-task-${task}` };
  const keys = [Buffer.from(`key ${String(task).padStart(8, "0")}`)];
  return {
    outputs: [],
    counters: { lines: 10 },
    metrics,
    ...(kind === "map" ? { segment } : {}),
    ...(kind === "sample" ? { keys } : {}),
  };
}

function heapBytes(): number {
  collectGarbage();
  const { heapUsed, arrayBuffers } = process.memoryUsage();
  return heapUsed + arrayBuffers;
}

function measure(size: Size): string[] {
  const { maps } = size;
  const before = heapBytes();
  const bench = new Bench(size);
  bench.run(Math.floor(maps / 2));
  const bytes = heapBytes() - before;
  for (let n = 0; n < losses; n += 1) {
    bench.lose(`w${n}`);
    bench.join(`w${n}-again`);
  }
  const began = performance.now();
  bench.run(Number.POSITIVE_INFINITY);
  process.stderr.write(
    `  ${maps} maps: ${bench.state}, second half in ${(performance.now() - began).toFixed(0)} ms\n`,
  );
  if (bench.state !== "succeeded") throw new Error(`the job of ${maps} maps is ${bench.state}`);
  const mean = (name: string): string => {
    const { count = 0, totalMs = 0 } = bench.kinds.get(name) ?? {};
    return ((1_000 * totalMs) / count).toFixed(1);
  };
  const worst = Math.max(
    ...[...bench.kinds].filter(([name]) => name !== "inputsListed").map(([, kind]) => kind.worstMs),
  );
  const tasks = maps + Math.ceil(maps / mapsPerReduce);
  return [
    maps.toLocaleString("en-US"),
    Math.ceil(maps / mapsPerReduce).toLocaleString("en-US"),
    ...["attemptReported", "heartbeat", "tick", "workerLost"].map(mean),
    worst.toFixed(0),
    (bytes / 1e6).toFixed(0),
    (bytes / tasks).toFixed(0),
  ];
}

const workers = Number(values.workers);
const isRange = values["range-partitioned"];
const slowShare = Number(values.slow) / 100;
// Once for the compiler's sake.
measure({ maps: 2_000, workers, isRange, slowShare });
const rows = values.tasks
  .split(",")
  .map((count) => measure({ maps: Number(count), workers, isRange, slowShare }));
const head = [
  "maps",
  "reduces",
  "result µs",
  "heartbeat µs",
  "tick µs",
  "worker lost µs",
  "worst ms",
  "MB",
  "bytes/task",
];
console.log(
  `${workers} workers of ${slotsPerWorker} slots, ${values.slow} % of them ${slowness} times slower${isRange ? ", range-partitioned" : ""}; Node ${process.versions.node}\n`,
);
console.log(markdownTable(head, rows));
