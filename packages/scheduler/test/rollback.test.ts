import type { Plan, Stage, StageRead } from "@fanfold/job";
import { describe, expect, it } from "vitest";
import { seeds } from "../../../test/sweeps.js";
import {
  describeJob,
  formatAttemptId,
  JobTable,
  stepAfterFailure,
  type TaskAssignment,
  upgradeCommand,
} from "../src/index.js";
import { Driver } from "./driver.js";
import { digest, from, joining, reader, specOf } from "./plans.js";
import { randomFrom } from "./random.js";
import { spec, stepsOf, withStage } from "./specs.js";
import { type Finish, finished, jobId, planned, tableOf, theJob, warningsOf } from "./table-commands.js";

/** Logs a result with the current version of its inputs. */
function finish(table: JobTable, stage: number, task: number, more: Finish = {}) {
  const job = theJob(table);
  const command = finished(stage, task, { inputsVersion: job.inputsVersionOf(job.stages[stage]!), ...more });
  return table.apply(command);
}

function loseMap(table: JobTable): void {
  table.apply({ type: "outputsLost", jobId, stage: 0, tasks: [0], workerId: "w1", atMs: 30 });
}

function changeMap(table: JobTable, attempt = 2, result: Finish["result"] = {}): void {
  loseMap(table);
  finish(table, 0, 0, { attempt, digest: `version ${attempt}`, result });
}

describe("a lost output that is recomputed with other rows", () => {
  it("takes back the results, counters, skips and warnings of its readers, and keeps the other maps", () => {
    const before = tableOf(2, 2, { skipBadRecords: 5 });
    const warning = (topic: string) => ({ topic, text: topic });
    finish(before, 0, 0);
    finish(before, 0, 1, { result: { counters: { n: 1 }, warnings: [warning("both")] } });
    const skipped = { count: 1, first: ["bad"] };
    finish(before, 1, 0, {
      result: { counters: { n: 10 }, skipped, warnings: ["both", "verdict"].map(warning) },
    });
    const table = JobTable.fromSnapshot(before.toSnapshot());
    changeMap(table);
    const job = theJob(table);
    expect([job.state, job.stages.map(({ done }) => done)]).toEqual(["running", [2, 0]]);
    expect([job.counters.get("n"), job.skips.size, job.warnings.shown.map(({ text }) => text)]).toEqual([
      1,
      0,
      ["both"],
    ]);
    expect(finish(table, 1, 1, { inputsVersion: 0 })[0]).toMatchObject({ reason: "inputsChanged" });
  });

  it("is ignored if all readers have finished meanwhile", () => {
    const table = tableOf(1, 1);
    finish(table, 0, 0);
    loseMap(table);
    finish(table, 1, 0);
    expect(finish(table, 0, 0, { attempt: 2, digest: "other" }).at(-1)).toMatchObject({
      reason: "alreadyWon",
    });
    expect(theJob(table)).toMatchObject({ areSinksDone: true, rollbacks: [] });
  });

  it("fails the job the ninth time, and a resume goes on", () => {
    const table = tableOf(1, 2, { keepMs: 1_000 });
    finish(table, 0, 0);
    for (let time = 1; time <= 9; time++) {
      expect(theJob(table).state).toBe("running");
      finish(table, 1, 0, { attempt: time });
      changeMap(table, time + 1);
    }
    expect(theJob(table).error?.message).toContain("rolled back to this stage 8 times");
    table.apply({ type: "jobResumed", jobId, atMs: 40 });
    changeMap(table, 11);
    expect(theJob(table)).toMatchObject({ state: "running", rollbacks: [0] });
  });

  it("fails the job if an earlier release has not recorded the counters of a reader", () => {
    const table = tableOf(1, 2);
    for (const stage of [0, 1]) table.apply(upgradeCommand(finished(stage, 0)));
    changeMap(table);
    expect(theJob(table).error?.message).toContain("an earlier version");
  });

  it.each([
    { writingSteps: [], isRead: true, state: "running", warnings: 0 },
    { writingSteps: [5], isRead: true, state: "failed", warnings: 0 },
    { writingSteps: [5], isRead: false, state: "running", warnings: 1 },
  ])("before an async step: %o", ({ writingSteps, isRead, state, warnings }) => {
    const steps = { head: 5, exchanges: [], outputs: [], values: [] };
    const calls = reader(1, [from(0)], { makesCalls: true, steps, output: { type: "sink" } });
    const table = planned(specOf({ digest, stages: [joining.stages[0]!, calls] }), 1, 2);
    finish(table, 0, 0);
    if (isRead) finish(table, 1, 0);
    changeMap(table, 2, { writingSteps });
    expect([theJob(table).state, theJob(table).warnings.shown.length]).toEqual([state, warnings]);
  });
});

describe("a rollback", () => {
  const writing = withStage(spec(1, 3, { options: { keepMs: 1 } }), 1, {
    makesCalls: true,
    steps: stepsOf(),
  });
  function afterReaders(readers: number): JobTable {
    const table = planned(writing, 1, 3);
    finish(table, 0, 0);
    for (let task = 0; task < readers; task++) finish(table, 1, task);
    loseMap(table);
    return table;
  }

  it("says how many results it discards", () => {
    expect(finish(afterReaders(2), 0, 0, { attempt: 2, digest: "other" })[0]).toEqual({
      type: "jobRolledBack",
      jobId,
      stage: 0,
      tasks: 2,
    });
  });

  it("is not caused by the same rows, or by a stale result", () => {
    expect(finish(afterReaders(2), 0, 0, { attempt: 2 })[0]!.type).toBe("attemptWon");
    expect(finish(afterReaders(2), 0, 0, { attempt: 2, digest: "other", inputsVersion: 9 })[0]!.type).toBe(
      "attemptRefused",
    );
  });

  it("cannot take back the rows of writeBatches(), and the job says what to do", () => {
    const [begun, written] = [afterReaders(0), afterReaders(1)];
    for (const table of [begun, written]) changeMap(table, 2, { writingSteps: [0] });
    expect(warningsOf(begun)).toEqual([
      expect.stringMatching(
        /^NOT_DETERMINISTIC: .* so reduce may have written two versions of its rows. With --shuffle-replicas 2/,
      ),
    ]);
    const summary = describeJob(theJob(written));
    expect(summary.error?.message).toContain(
      "reduce has begun to write rows. writeBatches() cannot take them back",
    );
    expect(stepAfterFailure(summary)).toBe(
      "check the rows that it has written, and run it again: fanfold retry job-1",
    );
  });
});

/** Draws a plan with branches, joins, side values and loops, in which every stage leads to an output. */
function drawPlan(below: (limit: number) => number): Plan {
  const stages: Stage[] = [0, 1].map((id) => ({ ...joining.stages[0]!, id }));
  const readable = [from(0), from(1)];
  const any = () => readable[below(readable.length)]!;
  const add = (reads: StageRead[], more: Partial<Stage> = {}) =>
    stages.push(reader(stages.length, reads, more)) - 1;
  for (let steps = below(5); steps > 0; steps--) {
    if (below(3) > 0) {
      readable.push(from(add([any()], below(2) === 0 ? { values: [any()] } : {})));
      continue;
    }
    let [last, round] = [any(), {}];
    const ends = [1, 2, 3].map(() => {
      const next = add([last, any()], round);
      const reads = [below(2) === 0 ? from(next) : any()];
      const unless = add(reads, {
        ...round,
        name: "done",
        input: { type: "exchanges", reads, tasks: "one" },
      });
      [last, round] = [from(next), { unless }];
      return { next, unless };
    });
    for (const kind of ["next", "unless"] as const)
      readable.push({ from: ends.map((end) => ({ stage: end[kind], exchange: 0 })) });
  }
  for (const read of readable) {
    const isRead = stages.some(({ after }) => read.from.every(({ stage }) => after.includes(stage)));
    if (!isRead || read.from.length > 1 || below(4) === 0) add([read], { output: { type: "sink" } });
  }
  return { digest, stages };
}

/** Runs a job whose attempts record what they have read, while workers and leaders die. Returns its rollbacks. */
function runWithFaults(seed: number): number {
  const random = randomFrom(seed);
  const below = (limit: number) => Math.floor(random() * limit);
  const plan = drawPlan(below);
  const draws = plan.stages.map(({ name }) => name === "done" || below(2) === 0);
  const driver = new Driver({ isLogManual: true, ticksAhead: () => below(3) === 0 });
  const made = new Map<string, { rows: string; read: [task: string, rows: string][]; endsLoop: boolean }>();
  const names = new Map<string, string>();
  const end = (assignment: TaskAssignment) => {
    const { attempt, reads = [] } = assignment;
    const id = formatAttemptId(attempt);
    const { outputs } = driver.workers.get(driver.workerOf(attempt))!;
    const read = reads.flatMap(({ stage }) =>
      [...outputs.get(`${jobId}/${stage}`)!].map(([task, at]): [string, string] => [
        `${stage}/${task}`,
        made.get(formatAttemptId({ ...at, jobId, stage, task }))!.rows,
      ]),
    );
    const content = draws[attempt.stage] ? id : `${attempt.stage}/${attempt.task} ${read.toSorted()}`;
    if (!names.has(content)) names.set(content, id);
    const rows = names.get(content)!;
    const endsLoop = plan.stages[attempt.stage]!.name === "done" && below(3) === 0;
    expect(made.has(id)).toBe(false);
    made.set(id, { rows, read, endsLoop });
    driver.finish(assignment, {
      segment: { path: id, bytes: 1, digest: rows },
      outputs: [{ name: "part", path: id, bytes: 1, records: 1, sha256: "" }],
      counters: { tasks: 1 },
      ...(endsLoop && { endsLoop }),
    });
  };
  const spec = specOf(plan);
  const options = { ...spec.options, keepMs: below(2) * 1e9, ...(below(2) === 0 && { shuffleReplicas: 1 }) };
  for (const name of ["a", "b", "c"]) driver.join(name, 1 + below(2));
  driver.submit({ ...spec, options });
  for (let [step, kills] = [0, 0]; driver.table.job(jobId)?.isFinished !== true; step++) {
    if (step > 20_000) throw new Error("the job hangs");
    const [roll, workers] = [below(100), [...driver.workers.keys()]];
    const ready = driver.running().filter((each) => driver.canEnd(each));
    if (roll < 3 && kills++ < 6) {
      driver.kill(workers[below(3)]!);
      driver.join(`w${step}`, 1 + below(2));
    } else if (roll === 3 && driver.table.job(jobId) !== undefined) {
      driver.table = JobTable.fromSnapshot(driver.table.toSnapshot());
      driver.changeLeader(below(3));
      for (const workerId of workers) driver.join(workerId);
    } else if (roll < 50 && ready.length > 0) end(ready[below(ready.length)]!);
    else if (!driver.decide()) {
      for (const workerId of workers) driver.deliver(workerId);
      driver.tick(500);
    }
  }
  expect(driver.job().error).toBeUndefined();

  const { winners, counters } = driver.publications.at(-1)!;
  const published = new Map(
    winners.map(({ attempt }) => [`${attempt.stage}/${attempt.task}`, made.get(formatAttemptId(attempt))!]),
  );
  for (const { read } of published.values())
    expect(read).toEqual(read.map(([task]) => [task, published.get(task)?.rows]));
  const needed = new Set<number>();
  for (const { stage, tasks } of driver.job().stages.toReversed()) {
    const runs = stage.unless === undefined || published.get(`${stage.unless}/0`)?.endsLoop === false;
    // The job does not wait for a stage that only skipped rounds would read.
    if (runs && stage.output.type !== "sink" && !needed.has(stage.id)) continue;
    expect(winners.filter(({ attempt }) => attempt.stage === stage.id)).toHaveLength(runs ? tasks : 0);
    if (runs) for (const id of stage.after) needed.add(id);
  }
  expect(counters).toEqual({ tasks: winners.length });
  const replayed = new JobTable();
  for (const command of driver.log) replayed.apply(command);
  expect(replayed.checksum()).toBe(driver.table.checksum());
  return driver.job().rollbacks.length;
}

it("publishes only results that were computed from each other, whatever is drawn and lost", () => {
  let rollbacks = 0;
  for (const seed of seeds({ sample: 150, full: 5_000 })) {
    try {
      rollbacks += runWithFaults(seed);
    } catch (error) {
      throw new Error(`seed ${seed}: ${(error as Error).message}`, { cause: error });
    }
  }
  expect(rollbacks).toBeGreaterThan(40);
});

it("publishes while a stage is running whose readers were all skipped", () => {
  expect(runWithFaults(254_943_627)).toBe(0);
});
