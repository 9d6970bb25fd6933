/** Jobs on a real Spark: a standalone cluster on loopback, with two executors. Needs Java, and the commands of the package `pyspark`. */
import { spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { s3Problem } from "../../packages/stores/test/s3-server.js";
import { FanfoldProcess, fanfold, jobs, parentOf, processesWith } from "../harness/fanfold-process.js";
import { notTested } from "../oracles.js";
import { expectDeltaUpdate } from "../tables/delta-runs.js";
import { drawnKeys, longLoop, shares } from "./engine-jobs.js";
import {
  type EngineCommand,
  expectEndWithCommand,
  expectErrorOfUserCode,
  expectFileSent,
  expectHarmfulRowsSkipped,
  expectSameLoops,
  expectSameThoughKilled,
  expectTotalOrder,
  expectUnseenRefused,
  JobPlace,
  pipelineCases,
  resultOf,
} from "./engine-runs.js";
import { S3Runs } from "./s3-runs.js";
import { sparkEnv as env, type SparkCluster, startSparkCluster } from "./spark-cluster.js";

const hasSpark = spawnSync("which", ["spark-submit"]).status === 0;
if (!hasSpark) notTested("jobs on Spark, as there is no spark-submit. Install pyspark and Java.");

describe.skipIf(!hasSpark)("a job on Spark", { timeout: 600_000 }, () => {
  let dir: string;
  let cluster: SparkCluster;

  const spark = (...more: readonly string[]): EngineCommand => ({
    args: ["--runner", "spark", "--", ...cluster.options(...more)],
    env,
  });

  beforeAll(async () => {
    dir = mkdtempSync(join(tmpdir(), "fanfold-spark-"));
    cluster = await startSparkCluster(dir);
  });

  afterAll(async () => {
    await cluster?.stop();
    rmSync(dir, { recursive: true, force: true });
  });

  it("names the signal of a task that has only one attempt, and does not blame the machines", async () => {
    writeFileSync(join(dir, "fatal.txt"), "crash\n");
    const job = [
      join(jobs, "fatal-rows.ts"),
      join(dir, "fatal.txt"),
      "--set",
      `dir=${dir}`,
      "--set",
      "step=flatMap",
    ];
    const { args } = spark("spark.task.maxFailures=1");
    const { stderr } = await fanfold(["run", ...job, "--out", join(dir, "fatal"), ...args], { env });
    expect(stderr).toContain("its process was killed by SIGKILL");
    expect(stderr).not.toContain("Does each machine");
  });

  it(
    "gives the same partitions, named outputs, counters and skipped records, though an executor is killed",
    { tags: "smoke" },
    () =>
      expectSameThoughKilled(spark(), (task) => {
        // Python's worker and its daemon are between the two.
        const executor = parentOf(parentOf(parentOf(task)!)!)!;
        expect(processesWith("CoarseGrainedExecutorBackend")).toContain(executor);
        return executor;
      }),
  );

  it("fails clearly if it has random keys, and loses a map output that some tasks have read", async () => {
    const place = new JobPlace(drawnKeys);
    const options = ["in", "--out", "out", "--reducers", "4", "--set", `meet=${place.dir}`];
    const run = place.start(options, spark("spark.cores.max=1"));
    const executor = parentOf(parentOf(parentOf(await place.waitingTask(run))!)!)!;
    expect(processesWith("CoarseGrainedExecutorBackend")).toContain(executor);
    process.kill(executor, "SIGKILL");
    expect(JSON.parse((await run.finished).stdout).error.details).toMatchObject({
      reason: "notDeterministic",
    });
    expect(existsSync(join(place.dir, "out"))).toBe(false);
  });

  it("sorts in total order", () => expectTotalOrder(spark()));

  it("brings its files", () => expectFileSent(spark()));

  it("skips rows that crash or block their process", () => expectHarmfulRowsSkipped(spark()));

  it.each(pipelineCases)("runs %s", (_, expectRun) => expectRun(spark()));

  it("updates a Delta table from another and a URL", () => expectDeltaUpdate(spark()));

  it("runs a loop that is too long for Java's stack, whose tasks start programs that print", async () => {
    const { args, ...how } = spark();
    const place = new JobPlace(longLoop);
    const smallStack = { ...how, args: [...args, "--driver-java-options", "-Xss256k"] };
    await resultOf(place.start(["in", "--out", "out", "--reducers", "1"], smallStack));
    expect(Object.values(place.contentOf("out")).join("")).toBe("rounds\t100\n");
  });

  it("runs loops, one of which ends early", () => expectSameLoops(spark()));

  it("names the line of code and the record of an error", () => expectErrorOfUserCode(spark()));

  it.each(["input", "output"] as const)(
    "is refused before any task if the machines cannot see its %s",
    (unseen) => expectUnseenRefused(spark(), unseen),
  );

  it("is refused if the machines have no Node", async () => {
    const engine = spark("spark.executorEnv.FANFOLD_NODE=/nowhere/node");
    const { exitCode, stderr } = await new JobPlace(shares).start(["in", "--out", "out"], engine).finished;
    expect(stderr).toContain("has no /nowhere/node. Install Node 26");
    expect(exitCode).toBe(2);
  });

  it("names the setting that leaves Node too little address space", async () => {
    const engine = spark("spark.executor.pyspark.memory=600m");
    const { stderr } = await new JobPlace(shares).start(["in", "--out", "out"], engine).finished;
    expect(stderr).toContain("Unset spark.executor.pyspark.memory");
    expect(stderr).not.toContain("Does each machine");
  });

  it("names its application, and says when it waits for an executor", async () => {
    const { args, ...how } = spark("spark.executor.memory=8g");
    const cwd = new JobPlace(shares).dir;
    const run = new FanfoldProcess(["run", "job.ts", "in", "--out", "out", ...args], { ...how, cwd });
    const [, id] = await run.printed(/Spark's application is (app-\d+-\d+)/);
    await run.printed(new RegExp(`warning: ${id} has waited 30 s for an executor`));
    run.child.kill("SIGINT");
    expect((await run.finished).exitCode).toBe(130);
  });

  it("ends when the command is killed", () => expectEndWithCommand(spark(), "SIGKILL"));

  it.skipIf(s3Problem !== undefined)("reads and writes S3", async () => {
    const s3 = await S3Runs.start();
    await s3.expectSame(shares, spark(`spark.executorEnv.${s3.taskVariable}`));
  });
});
