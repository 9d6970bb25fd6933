/**
 * Jobs on a real Hadoop, with HDFS and YARN. `bash .ci/all hadoop` gets its programs by Maven, and the tests start it. Needs Java 17 and the
 * right to use network namespaces.
 */
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { buildSync } from "esbuild";
import { afterAll, afterEach, beforeAll, describe, expect, it } from "vitest";
import { hasPython, pythonAnswers } from "../../packages/formats/test/python.js";
import { s3Problem } from "../../packages/stores/test/s3-server.js";
import { parentOf } from "../harness/fanfold-process.js";
import { hostsProblem } from "../hosts/host-network.js";
import { notTested } from "../oracles.js";
import { sorted, type TestJob, words } from "./engine-jobs.js";
import {
  type EngineCommand,
  expectEndWithCommand,
  expectErrorOfUserCode,
  expectHarmfulRowsSkipped,
  expectSameThoughKilled,
  expectUnseenRefused,
  JobPlace,
  ownWorkers,
  pipelineCases,
  resultOf,
} from "./engine-runs.js";
import { HadoopCluster } from "./hadoop/hadoop-cluster.js";
import { S3Runs } from "./s3-runs.js";

const jars = fileURLToPath(new URL("../../.fanfold/hadoop", import.meta.url));
const problem = existsSync(jars) ? hostsProblem : "its programs are not here: run bash .ci/all hadoop";
if (problem !== undefined) notTested(`jobs on Hadoop. ${problem}`);

/** `concat_tables` refuses tables of different schemas. */
const rowsOfOneSchema = pythonAnswers<string, unknown>(`
import glob, pyarrow as pa, pyarrow.parquet as pq
def answer(out):
    return pa.concat_tables([pq.ParquetFile(path).read() for path in glob.glob(f"{out}/t/*/*.parquet")]).sort_by("id").to_pylist()`);

/** Hadoop starts Java for each task. */
const minutes = 60_000;

describe.skipIf(problem !== undefined)("a job on Hadoop", { timeout: 15 * minutes }, () => {
  let dir: string;
  let cluster: HadoopCluster;
  let command: EngineCommand;

  beforeAll(async () => {
    dir = mkdtempSync(join(tmpdir(), "fanfold-hadoop-"));
    cluster = await HadoopCluster.start(join(dir, "hadoop"), jars);
    await cluster.fs("-D", "fs.permissions.umask-mode=000", "-mkdir", "/tmp");
    const light = ["map", "reduce"].flatMap((kind) => [
      "-D",
      `mapreduce.${kind}.java.opts=-Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1`,
    ]);
    command = {
      args: ["--runner", "hadoop", "--", ...light],
      env: { HADOOP_HOME: cluster.home, HADOOP_CONF_DIR: join(cluster.home, "conf") },
      through: cluster.through,
    };
  }, 5 * minutes);

  afterAll(async () => {
    await cluster?.stop();
    rmSync(dir, { recursive: true, force: true });
  }, minutes);

  afterEach(async () => expect(await cluster.fs("-ls", "/tmp")).not.toContain("fanfold-"), minutes);

  /** Hadoop's own command puts the input there and gets the output. Each command replaces the output of the one before. */
  async function expectSameOnHdfs(
    job: TestJob,
    folder: string,
    commands: readonly EngineCommand[],
  ): Promise<void> {
    const place = new JobPlace(job);
    const options = ["--reducers", "2", "--force"];
    await resultOf(place.start(["in", "--out", "own", ...options], ownWorkers));
    await cluster.fs("-put", join(place.dir, "in"), folder);
    for (const each of commands)
      await resultOf(
        place.start([`hdfs://${folder}/*.txt`, "--out", `hdfs://${folder}-out`, ...options], each),
      );
    await cluster.fs("-get", `${folder}-out`, join(place.dir, "there"));
    // In a store, the named outputs of map tasks always have the stage in their names, and forced outputs the job's id.
    const names = readdirSync(join(place.dir, "there")).map((name) =>
      name.replace("-map-", "-").replace(/-j[a-z\d]{18,19}-/, "-"),
    );
    expect(names).toEqual(readdirSync(join(place.dir, "own")));
    expect(Object.values(place.contentOf("there"))).toEqual(Object.values(place.contentOf("own")));
  }

  // First, because the contract lists all files of HDFS.
  it("has a store for HDFS that keeps the contract", async () => {
    const source = fileURLToPath(new URL("hadoop/hdfs-contract-main.ts", import.meta.url));
    const outfile = join(dir, "contract.mjs");
    buildSync({ entryPoints: [source], outfile, bundle: true, platform: "node", format: "esm" });
    expect(await cluster.run(process.execPath, outfile, "127.0.0.1:9870")).toContain("an upload");
  });

  it("reads HDFS, and writes it in total order", () => expectSameOnHdfs(sorted, "/sorted", [command]));

  it("reads and replaces large files of HDFS on Fanfold's own workers, as the user that is named", () => {
    const lines = Array.from({ length: 20_000 }, (_, index) => String(index).padEnd(1_000, "x"));
    const own = { ...command, args: [], env: { ...command.env, HADOOP_USER_NAME: "ada" } };
    return expectSameOnHdfs({ ...words, inputs: { "a.txt": lines.join("\n") } }, "/tmp/large", [own, own]);
  });

  it("replaces one partition of a table on HDFS, also after a run that was killed at its commit", async () => {
    const code = `import { csv, definePipeline, inFolders } from "fanfold";
export default definePipeline({ name: "days", inputs: { rows: csv() }, plan: ({ rows }) => ({ t: rows.write(inFolders(["day"], csv())) }) });`;
    const place = new JobPlace({
      code,
      inputs: { "old.csv": "day,item\nmon,a\ntue,b\n", "new.csv": "day,item\ntue,c\n" },
    });
    const killer = join(place.dir, "killer.cjs");
    writeFileSync(
      killer,
      `const http = require("node:http");
const { request } = http;
http.request = (url, ...rest) => /destination=[^&]*_SUCCESS/.test(url) ? process.kill(process.pid, "SIGKILL") : request(url, ...rest);`,
    );
    const night = (input: string, env = {}) =>
      place.start([input, "--out", "hdfs:///lake", "--mode", "replace-partitions", "--max-deleted", "1"], {
        ...command,
        args: [],
        env: { ...command.env, ...env },
      });
    await resultOf(night("in/old.csv"));
    expect(await night("in/new.csv", { NODE_OPTIONS: `--require ${killer}` }).finished).toMatchObject({
      exitCode: null,
    });
    await resultOf(night("in/new.csv"));
    await cluster.fs("-get", "/lake", join(place.dir, "there"));
    expect(Object.values(place.contentOf("there"))).toEqual(["item\na\n", "item\nc\n"]);
  });

  it.skipIf(!hasPython(["pyarrow"], "one schema on HDFS"))(
    "gives all Parquet files on HDFS one schema, behind an async step whose cache is there",
    async () => {
      const code = `import { appendFileSync } from "node:fs";
import { definePipeline, inFolders, jsonLines, parquet } from "fanfold";
const noted = (row) => (appendFileSync("calls", "."), row);
export default definePipeline({ name: "sparse", inputs: { rows: jsonLines() }, plan: ({ rows }) => ({
  t: rows.mapAsync("note", noted, { cache: { version: "1" } }).write(inFolders(["day"], parquet())) }) });`;
      const inputs = {
        "a.jsonl": '{"day":"mon","id":1}\n',
        "b.jsonl": '{"day":"tue","id":2,"note":"gift"}\n',
      };
      const place = new JobPlace({ code, inputs });
      for (const mode of [["append"], ["replace-partitions", "--max-deleted", "1"]])
        await resultOf(
          place.start(["in", "--out", "hdfs:///sparse/out", "--mode", ...mode], { ...command, args: [] }),
        );
      await cluster.fs("-get", "/sparse/out", join(place.dir, "there"));
      expect(await rowsOfOneSchema(join(place.dir, "there"))).toEqual([
        { id: 1, note: null },
        { id: 2, note: "gift" },
      ]);
      expect(readFileSync(join(place.dir, "calls"), "utf8")).toBe("..");
    },
  );

  it.each([
    ["a missing input", ["hdfs:///nothing", "--out", "out"], "INPUT_NOT_FOUND"],
    ["a forbidden output", ["in", "--out", "hdfs:///forbidden"], "Permission denied: user=ada"],
    ["the port for RPC", ["webhdfs://127.0.0.1:9000/in", "--out", "out"], "usually port 9870"],
  ])("is refused for %s of HDFS", async (_, options, message) => {
    const env = { ...command.env, HADOOP_USER_NAME: "ada" };
    const { exitCode, stderr } = await new JobPlace(words).start(options, { ...command, env }).finished;
    expect(stderr).toContain(message);
    expect(exitCode).toBe(2);
  });

  it("gives the same files as on Fanfold's workers, though a container is killed", () =>
    expectSameThoughKilled(command, (task) => parentOf(task)!));

  it("skips rows that crash or block their process", () => expectHarmfulRowsSkipped(command));

  it.each(pipelineCases)("runs %s", (_, expectRun) => expectRun(command));

  it("names the line of code and the record of an error", () => expectErrorOfUserCode(command));

  it("is refused before any task if the machines cannot see its output", () =>
    expectUnseenRefused(command, "output"));

  it("is refused if the machines see HDFS, but not the folder of a named output", async () => {
    await cluster.fs("-touchz", "/blank.txt");
    const folder = "/proc/self/cwd/results/lengths";
    const options = ["hdfs:///blank.txt", "--out", "hdfs:///unused", "--folder", `lengths=${folder}`];
    const { exitCode, stderr } = await new JobPlace(words).start(options, command).finished;
    expect(stderr).toContain(`cannot write the output ${folder}: the path does not exist there`);
    expect(exitCode).toBe(2);
    expect(await cluster.fs("-ls", "/unused")).toBe("");
  });

  it("ends when the command is killed", () => expectEndWithCommand(command, "SIGKILL"));

  it.skipIf(s3Problem !== undefined)("reads S3, and writes it in total order", async () => {
    const s3 = await S3Runs.start();
    await cluster.forward(new URL(s3.url));
    await s3.expectSame(sorted, { ...command, args: [...command.args, "-cmdenv", s3.taskVariable] });
  });
});
