/**
 * Two jobs append to one table, while the storage call with the seed's number hangs. Successive seeds therefore hold each call in turn.
 * Nothing else fails, so both jobs must succeed.
 */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { JobSpec, JobSummary } from "@fanfold/scheduler";
import { manifestName } from "@fanfold/stores";
import { CoordinatorClient } from "fanfold/internal";
import { runRival } from "./actors/rival.js";
import { type Cluster, clusterToken } from "./machines/cluster.js";
import type { HangKind } from "./machines/held-calls.js";
import type { UserCode } from "./machines/user-code.js";

const startMs = 3_000;
/** By when the jobs must have ended, after the call was made. */
const limitsMs: Readonly<Record<HangKind, number>> = {
  forever: 60_000,
  late: 120_000,
  slow: 3_600_000,
  busy: 3_600_000,
};
const namedAfterMs = 25_000;
const afterwardsMs = 3_000;

interface HangingJob {
  readonly code: UserCode;
  readonly spec: JobSpec;
  readonly expectedDir: string;
  readonly kind: HangKind;
}

export class HangLife {
  readonly snapshots = 0;
  readonly #job: HangingJob;
  readonly #cluster: Cluster;

  constructor(job: HangingJob, cluster: Cluster) {
    this.#job = job;
    this.#cluster = cluster;
  }

  async run(): Promise<{ summary: JobSummary | undefined; failure: string | undefined }> {
    const [{ code, spec, kind }, { world }, calls] = [this.#job, this.#cluster, this.#cluster.heldCalls!];
    this.#cluster.start();
    await world.run(() => false, startMs);
    calls.choose(world.seed);
    const ended: JobSummary[] = [];
    for (const user of ["first", "second"])
      runRival(this.#cluster, code, { ...spec, options: { ...spec.options, mode: "append" } }, user).then(
        (summary) => ended.push(summary),
        (error: unknown) => world.fail(error as Error),
      );
    const isOver = (): boolean => ended.length === 2;
    await world.run(() => isOver() || calls.held !== undefined, startMs + limitsMs[kind]);
    const { held } = calls;
    const unnamed = held && (await this.#unnamed(held.host, held.atMs));
    const isInTime = await world.run(isOver, (held?.atMs ?? startMs) + limitsMs[kind]);
    held?.release();
    await world.run(() => false, world.nowMs + afterwardsMs);
    const failure = isInTime ? (this.#judge(ended) ?? unnamed) : "the jobs did not end in time";
    return {
      summary: ended[0],
      failure: failure && (held ? `${failure}, while ${held.host} hung in ${held.call}` : failure),
    };
  }

  async #unnamed(host: string, sinceMs: number): Promise<string | undefined> {
    const { world, urls: coordinators, heldCalls } = this.#cluster;
    await world.run(() => false, sinceMs + namedAfterMs);
    const { surroundings } = this.#cluster.process("operator");
    let named: readonly string[] | undefined;
    CoordinatorClient.describe({ coordinators, token: clusterToken, surroundings }).then(
      ({ workers }) => {
        named = workers.flatMap(({ name, problem }) => (problem === undefined ? [] : name));
      },
      (error: unknown) => world.fail(error as Error),
    );
    await world.run(() => named !== undefined, world.nowMs + afterwardsMs);
    // An ordinary backup may have ended a task before its call counted as hanging.
    const isRight = String(named) === host || (named?.length === 0 && heldCalls!.held!.call === "task");
    return isRight ? undefined : `the workers with a problem are [${named}]`;
  }

  #judge(ended: readonly JobSummary[]): string | undefined {
    const failed = ended.find(({ state }) => state !== "succeeded");
    if (failed !== undefined) return `a job ${failed.state}: ${failed.error?.message ?? ""}`;
    const once = contentsIn(this.#job.expectedDir);
    const found = contentsIn(this.#job.spec.out!);
    if (String(found.sort()) === String([...once, ...once].sort())) return undefined;
    return `the table's ${found.length} files are not twice the ${once.length} of one job`;
  }
}

function contentsIn(dir: string): string[] {
  return readdirSync(dir, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile() && entry.name !== manifestName)
    .map((entry) => readFileSync(join(entry.parentPath, entry.name), "base64"))
    .filter((content) => content !== "");
}
