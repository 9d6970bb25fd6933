/** Makes the leader silent in the middle of a job. Measures the time until a task's result is decided again, and counts repeated tasks. */
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { type JobSummary, submitJob } from "fanfold";
import { CoordinatorClient, isPassing, whileLeadersChange } from "fanfold/internal";
import { type Fleet, root, type Silence } from "./fleet.js";

const job = join(root, "bench/chaos/jobs/noted-maps.ts");
const tasks = 16;
const pollMs = 10;
/** A trial that takes longer has failed. */
const limitMs = 60_000;

export interface SilenceResult {
  /** From the fault until the next leader has logged the result of a task that was running. */
  readonly pauseMs: number;
  /** Runs of tasks beyond the first of each. */
  readonly repeated: number;
}

/** `slots` is the sum over all workers. Resolves when the coordinator is back. @throws if the job fails, hangs or has a wrong output */
export async function silenceTrial(
  fleet: Fleet,
  way: Silence,
  dir: string,
  slots: number,
): Promise<SilenceResult> {
  const [inputs, out] = [join(dir, "in"), join(dir, "out")];
  mkdirSync(inputs, { recursive: true });
  writeFileSync(join(dir, "notes"), "");
  for (let task = 0; task < tasks; task += 1) writeFileSync(join(inputs, `${task}.txt`), `${task}\n`);
  const notes = (): string[] => readFileSync(join(dir, "notes"), "utf8").split("\n").slice(0, -1);
  await until("all coordinators are up", () => isWhole(fleet));
  const run = await submitJob(job, {
    ...fleet.target,
    inputs,
    out,
    params: { dir },
    backups: false,
    reducers: 1,
  });
  await until("all slots wait", () => notes().filter((note) => note.endsWith("waits")).length >= slots);
  const done = notes().filter((note) => !note.endsWith("waits")).length;
  const leader = await fleet.leader(performance.now() + limitMs);
  if (leader === undefined) throw new Error("no coordinator leads");
  const { coordinators, token } = fleet.target;
  const urls = coordinators.filter((_, index) => fleet.coordinators[index] !== leader);
  // The leader may still count a coordinator that is starting again after the last trial.
  const others = await Promise.all(
    urls.map((url) => whileLeadersChange(() => CoordinatorClient.dial(url, token, {}))),
  );

  const beganMs = performance.now();
  const heal = fleet.silence(leader, way);
  writeFileSync(join(dir, "go"), "");
  await until("a result is decided", async () =>
    (await Promise.all(others.map((other) => mapsDone(other, run.id)))).some((count) => count > done),
  );
  const pauseMs = performance.now() - beganMs;
  await until("the job has ended", async () =>
    (await Promise.all(others.map((other) => hasEnded(other, run.id)))).includes(true),
  );
  for (const other of others) other.close();
  const silentMs = performance.now() - beganMs;
  await heal();
  // TCP resends at doubling intervals, so links resume up to this much later. The next trial would have two faults at once.
  await sleep(silentMs);
  const { files } = await run.result();
  const output = readFileSync(join(out, files[0]?.name ?? ""), "utf8");
  if (output !== `tasks\t${tasks}\n`)
    throw new Error(`wrong output after a silent leader (${way}): ${output}`);
  const repeated = notes().length - tasks;
  rmSync(dir, { recursive: true });
  return { pauseMs, repeated };
}

export async function isWhole({ target, coordinators }: Fleet): Promise<boolean> {
  const view = await CoordinatorClient.describe(target);
  return view.isLeader && view.toleratedFailures === Math.floor((coordinators.length - 1) / 2);
}

/** Returns `undefined` while this coordinator does not lead. */
async function jobAt(client: CoordinatorClient, jobId: string): Promise<JobSummary | undefined> {
  const answer = await client.request({ type: "getJob", jobId }).catch((error: unknown) => {
    if (!isPassing(error)) throw error;
  });
  return answer?.type === "job" ? answer.job : undefined;
}

async function mapsDone(client: CoordinatorClient, jobId: string): Promise<number> {
  return (await jobAt(client, jobId))?.stages[0]?.done ?? 0;
}

async function hasEnded(client: CoordinatorClient, jobId: string): Promise<boolean> {
  return typeof (await jobAt(client, jobId))?.times.finishedMs === "number";
}

export async function until(
  what: string,
  isSo: () => boolean | Promise<boolean>,
  withinMs: number = limitMs,
): Promise<void> {
  for (const endMs = performance.now() + withinMs; !(await isSo()); await sleep(pollMs))
    if (performance.now() > endMs) throw new Error(`waited ${withinMs / 1_000} s until ${what}`);
}
