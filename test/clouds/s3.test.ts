/** Jobs whose data is on S3: a real service, real processes, and some that are killed. */
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { Readable } from "node:stream";
import { storeContract } from "fanfold/testing";
import { beforeAll, describe, expect, it } from "vitest";
import { hasPython, pythonAnswers } from "../../packages/formats/test/python.js";
import { useS3Access } from "../../packages/stores/src/index.js";
import { elementsOf } from "../../packages/stores/src/places/s3-xml.js";
import { askS3 } from "../../packages/stores/src/services/s3-requests.js";
import { S3Store, s3 } from "../../packages/stores/src/services/s3-store.js";
import { keys, type SharedS3, s3Problem, sharedS3 } from "../../packages/stores/test/s3-server.js";
import { sorted } from "../engines/engine-jobs.js";
import { standIn } from "../engines/engine-runs.js";
import { S3Runs } from "../engines/s3-runs.js";
import {
  FanfoldProcess,
  fanfold,
  jobs,
  outputLines,
  startCoordinator,
  tempFolder,
} from "../harness/fanfold-process.js";
import { checkShards, writePages } from "../harness/shards-read.js";

const bucket = "jobs";
const store = new S3Store(bucket);
const { accessKeyId, secretAccessKey } = keys.writer;
const credentials = { AWS_ACCESS_KEY_ID: accessKeyId, AWS_SECRET_ACCESS_KEY: secretAccessKey };
/** Nothing but what the test says may be found, nor anybody asked. */
const env = { ...credentials, HOME: "/nowhere", AWS_EC2_METADATA_DISABLED: "true" };
const lines = Array.from({ length: 4_000 }, (_, index) => `word ${index} all\n`);

async function namesBelow(prefix: string): Promise<string[]> {
  const names: string[] = [];
  for await (const page of store.list(prefix)) names.push(...page.map(({ key }) => key.slice(prefix.length)));
  return names;
}

async function textBelow(prefix: string): Promise<string> {
  let text = "";
  for await (const page of store.list(prefix)) {
    for (const { key, bytes: end, version } of page)
      if (end > 0) text += (await store.read(key, { start: 0, end, version })).toString();
  }
  return text;
}

/** Returns a new folder with the objects below `prefix`. */
async function downloaded(prefix: string): Promise<string> {
  const dir = tempFolder();
  for await (const page of store.list(prefix)) {
    for (const { key, bytes: end, version } of page) {
      const path = join(dir, key.slice(prefix.length));
      mkdirSync(dirname(path), { recursive: true });
      writeFileSync(path, await store.read(key, { start: 0, end, version }));
    }
  }
  return dir;
}

/** Checks an output against its manifest, and returns the rows of each table. */
const tablesIn = pythonAnswers<string, Record<string, unknown[]>>(`
import glob, hashlib, json, os, re, pyarrow as pa, pyarrow.feather as feather, pyarrow.parquet as pq
def answer(out):
    manifest, tables = json.load(open(f"{out}/_SUCCESS")), {}
    for file in manifest["files"]:
        path = f"{out}/{file['name']}"
        assert hashlib.sha256(open(path, "rb").read()).hexdigest() == file["sha256"], path
        table = pq.ParquetFile(path).read() if path.endswith(".parquet") else feather.read_table(path)
        tables.setdefault(re.split("[/-]", file["name"])[0], []).append(table)
    sizes = [os.path.getsize(path) for path in glob.glob(f"{out}/**/*.*", recursive=True)]
    assert (len(sizes), sum(sizes)) == (len(manifest["files"]), manifest["totals"]["bytes"]), (sum(sizes), manifest["totals"])
    # Refuses tables of different schemas.
    joined = {name: pa.concat_tables(each).sort_by("id") for name, each in tables.items()}
    return {name: table.select([each for each in table.column_names if each != "hour"]).to_pylist() for name, table in joined.items()}`);

async function openUploads(): Promise<number> {
  const { body } = await askS3(bucket, { method: "GET", query: { uploads: "" } });
  return [...elementsOf(body.toString(), "Upload")].length;
}

describe.skipIf(s3Problem !== undefined)("a job with its data on S3", () => {
  let server: SharedS3;

  beforeAll(async () => {
    server = await sharedS3();
    useS3Access({ endpoint: server.url, region: "us-east-1", accessKeyId, secretAccessKey });
    await askS3(bucket, { method: "PUT" });
    await store.write("in/lines.txt", Buffer.from(lines.join("")));
  });

  async function startWorkers(dir: string, url: string): Promise<FanfoldProcess[]> {
    const workers = ["w1", "w2"].map((name) => {
      const args = ["--slots", "1", "--data-dir", join(dir, name), "--s3-endpoint", server.url];
      return new FanfoldProcess(["worker", "--name", name, "--coordinators", url, ...args], { env });
    });
    await Promise.all(workers.map((worker) => worker.printed(/worker is up/)));
    return workers;
  }

  describe("is in a store", () => {
    for (const { name, run } of storeContract({ store: s3, bucket })) it(name, run);
  });

  it.runIf(hasPython(["pyarrow"], "shards on S3"))(
    "reads archives and listed files there, and writes shards",
    { tags: "breadth" },
    async () => {
      const dir = tempFolder();
      await store.write("shards/in/pages.tar", readFileSync(writePages(dir)));
      await store.write("shards/photos/a.jpg", Buffer.from("one"));
      const { url } = await startCoordinator(join(dir, "coordinator"));
      await startWorkers(dir, url);
      const submit = async (job: string, input: string, ...more: string[]): Promise<void> => {
        const args = [
          join(jobs, job),
          `s3://${bucket}/shards/${input}`,
          "--coordinators",
          url,
          "--reducers",
          "2",
        ];
        const { exitCode, stderr } = await fanfold(["submit", ...args, ...more]);
        expect(exitCode, stderr).toBe(0);
      };
      await submit("shards.ts", "in", "--out", `s3://${bucket}/shards/out`, "--split-size", "400K");
      await checkShards(await downloaded("shards/out/"));
      // Only the input is on S3, so the task that reads the file has no other reason to get credentials.
      await submit(
        "listed-files.ts",
        "photos",
        "--out",
        join(dir, "out"),
        "--set",
        `calls=${join(dir, "calls")}`,
      );
      expect(outputLines(join(dir, "out/texts"))).toEqual(["a.jpg 3 one"]);
    },
  );

  it("lists the files and folders of one level", async () => {
    for (const name of ["a b/1", "a b/2", "a+&ж/x/1", "ab", "ac/1", "b/1"])
      await store.write(`level/${name}`, Buffer.from("x"));
    const pages = await Readable.from(new S3Store(bucket, 2).delimitedPages("level/a")).toArray();
    expect(new Set(pages.flatMap(({ folders }) => folders))).toEqual(
      new Set(["level/a b/", "level/a+&ж/", "level/ac/"]),
    );
    expect(pages.flatMap(({ objects }) => objects)).toMatchObject([{ key: "level/ab", bytes: 1 }]);
  });

  it("keeps the cache of an incremental run there, also results that need several parts", {
    tags: "breadth",
  }, async () => {
    const dir = tempFolder();
    const job = `
      import { definePipeline, textLines } from "fanfold";
      export default definePipeline({
        name: "long",
        inputs: { lines: textLines() },
        plan: ({ lines }) => ({ rows: lines.map((line) => line.padEnd(line === "long" ? 9e6 : 0, "-")) }),
      });`;
    writeFileSync(join(dir, "job.ts"), job);
    const places = [
      `s3://${bucket}/again/in`,
      "--out",
      `s3://${bucket}/again/out`,
      "--s3-endpoint",
      server.url,
    ];
    const reuseAfter = async (text: string, verb = "run"): Promise<unknown> => {
      await store.write(`again/in/b`, Buffer.from(text));
      const { stdout } = await fanfold([verb, "job.ts", ...places, "--incremental", "--json"], {
        cwd: dir,
        env,
      });
      return JSON.parse(stdout).stages[0].incremental;
    };
    await store.write("again/in/a", Buffer.from("long\n"));
    expect(await reuseAfter("one\n")).toEqual({ reused: 0, ran: { "first run": 2 } });
    for (const [text, verb] of [
      ["two", "explain"],
      ["two", "run"],
      ["six", "run"],
      ["ten", "run"],
    ])
      expect(await reuseAfter(`${text}\n`, verb)).toEqual({ reused: 1, ran: { "file changed": 1 } });
    const rows = (await textBelow("again/out/rows/")).split("\n");
    expect([rows[0]?.length, rows[1]]).toEqual([9e6 + 2, '"ten"']);
    expect(await namesBelow("again/.fanfold-cache/tasks/long/entries/")).toHaveLength(4);
  });

  it("keeps the merged groups of many files there, and reads only a changed file again", {
    tags: "breadth",
  }, async () => {
    const dir = tempFolder();
    const job = `
      import { defineJob, sum, textLines, tsv } from "fanfold";
      export default defineJob({ name: "total", input: textLines(), reduce: sum(), output: tsv(),
        map(line, emit) { emit("total", Number(line)); } });`;
    writeFileSync(join(dir, "job.ts"), job);
    for (let n = 1; n <= 30; n += 1) await store.write(`many/in/${n}`, Buffer.from(`${n}\n`));
    const places = [
      `s3://${bucket}/many/in`,
      "--out",
      `s3://${bucket}/many/out`,
      "--s3-endpoint",
      server.url,
    ];
    const run = async (): Promise<unknown> => {
      const args = ["run", "job.ts", ...places, "--workers", "1", "--incremental", "--json"];
      const [{ tasks, incremental }] = JSON.parse((await fanfold(args, { cwd: dir, env })).stdout).stages;
      return [tasks < 30, incremental, await textBelow("many/out/part-")];
    };
    expect(await run()).toEqual([true, { reused: 0, ran: { "first run": 30 } }, "total\t465\n"]);
    await store.write("many/in/7", Buffer.from("1007\n"));
    expect(await run()).toEqual([true, { reused: 29, ran: { "file changed": 1 } }, "total\t1465\n"]);
  });

  it("replaces its own Delta table there, and reads only the new files of one", {
    tags: "breadth",
  }, async () => {
    const dir = tempFolder();
    const table = 'delta({ fields: { text: "string" } })';
    const run = async (input: string, steps: string, ...args: readonly string[]): Promise<unknown> => {
      const job = `
        import { definePipeline, delta, textLines } from "fanfold";
        export default definePipeline({ name: "table", inputs: { rows: ${input} }, plan: ({ rows }) => ({ rows: ${steps} }) });`;
      writeFileSync(join(dir, "job.ts"), job);
      const { stdout } = await fanfold(
        ["run", "job.ts", ...args, "--s3-endpoint", server.url, "--workers", "1", "--json"],
        { cwd: dir, env },
      );
      const { stages, recordsOut } = JSON.parse(stdout);
      return [recordsOut, stages?.[0].incremental ?? stdout];
    };
    writeFileSync(join(dir, "in"), "one\n");
    const write = (...flags: readonly string[]): Promise<unknown> =>
      run(
        "textLines()",
        `rows.map((text) => ({ text })).write(${table})`,
        "in",
        "--out",
        `s3://${bucket}/lake/out`,
        ...flags,
      );
    const read = (): Promise<unknown> =>
      run(table, "rows", `s3://${bucket}/lake/out/rows`, "--out", "out", "--incremental");
    await write("--incremental");
    expect(await write("--incremental")).toEqual([1, { reused: 1, ran: {} }]);
    await read();
    await write("--mode", "append");
    expect(await read()).toEqual([2, { reused: 1, ran: { "new file": 1 } }]);
  });

  it("runs on another engine, whose tasks need credentials of their own", { tags: "breadth" }, async () => {
    const runs = new S3Runs(server.url);
    await runs.expectSame(sorted, standIn("-D", "stand-in.loses=r1", "-cmdenv", runs.taskVariable));
    const { run, prefix } = await runs.run(sorted, standIn("-cmdenv", "AWS_EC2_METADATA_DISABLED=true"));
    expect((await run.finished).stderr).toMatch(/USAGE: .* cannot read the input s3:.*credentials/);
    expect(await runs.objectsBelow(prefix)).toEqual({});
  });

  it("gives its whole output when a worker is killed, and nobody is told the credentials", async () => {
    const dir = tempFolder();
    const { url, process: coordinator } = await startCoordinator(join(dir, "c"));
    const workers = await startWorkers(dir, url);
    const submitted = new FanfoldProcess([
      ...["submit", join(jobs, "slow-count.ts"), `s3://${bucket}/in`, "--out", `s3://${bucket}/counts`],
      ...["--split-size", "8K", "--json", "--coordinators", url],
    ]);
    const victim = workers[0]!;
    await submitted.executorOf(victim);
    victim.child.kill("SIGKILL");
    const { stdout, stderr, exitCode } = await submitted.finished;
    expect(exitCode, stderr).toBe(0);
    const counted = (await textBelow("counts/part-")).trim().split("\n").sort();
    // The job takes letters alone for words.
    expect(counted).toEqual(["all\t4000", "word\t4000"]);
    expect(await namesBelow("counts/")).toContain("_SUCCESS");
    await expect.poll(openUploads, { timeout: 60_000 }).toBe(0);
    const { id } = JSON.parse(stdout) as { readonly id: string };
    const told = await fanfold(["status", id, "--json", "--coordinators", url]);
    for (const started of [coordinator, ...workers]) started.child.kill("SIGKILL");
    const ended = await Promise.all([coordinator, ...workers].map(({ finished }) => finished));
    const printed = [stdout, stderr, told.stdout, ...ended.flatMap((end) => [end.stdout, end.stderr])].join(
      "\n",
    );
    for (const secret of [accessKeyId, secretAccessKey]) expect(printed).not.toContain(secret);
  });

  describe("and a sink", () => {
    const ledgerJob = (dir: string, out: string): string[] => [
      ...[join(jobs, "ledger.ts"), `s3://${bucket}/in`, "--out", `s3://${bucket}/${out}`, "--reducers", "2"],
      ...["store", "trace", "hold"].flatMap((name) => ["--set", `${name}=${join(dir, name)}`]),
    ];

    it.each(["s3", "disk"])("publishes a further folder on S3 with an output on %s", async (on) => {
      const dir = tempFolder();
      const input = join(dir, "in.txt");
      writeFileSync(input, "a word\n");
      const { url } = await startCoordinator(join(dir, "c"));
      await startWorkers(dir, url);
      const { exitCode, stderr } = await fanfold([
        ...["submit", join(jobs, "ledger.ts"), input, "--coordinators", url],
        ...[
          "--out",
          on === "s3" ? `s3://${bucket}/main` : join(dir, "out"),
          "--folder",
          `long=s3://${bucket}/long-${on}`,
        ],
        ...["store", "trace", "hold"].flatMap((name) => ["--set", `${name}=${join(dir, name)}`]),
      ]);
      expect(exitCode, stderr).toBe(0);
      expect(await namesBelow(`long-${on}/`)).toEqual(["_SUCCESS", "long-map-00000.jsonl"]);
      expect(await textBelow(`long-${on}/long`)).toBe('"word"\n');
    });

    it("commits both, though the worker that prepares the sink is lost with its disk", async () => {
      const dir = tempFolder();
      writeFileSync(join(dir, "hold"), "prepare");
      const { url } = await startCoordinator(join(dir, "c"));
      const workers = await startWorkers(dir, url);
      const submitted = fanfold(["submit", ...ledgerJob(dir, "both"), "--coordinators", url]);
      const trace = (): string => readFileSync(join(dir, "trace"), "utf8");
      await expect.poll(trace, { timeout: 120_000 }).toMatch(/^prepare .*\n/);
      expect((await namesBelow("both/")).filter((name) => !name.startsWith("."))).toEqual([]);
      const victim = workers.findIndex(({ child }) => trace().startsWith(`prepare ${child.pid} `));
      workers[victim]!.child.kill("SIGKILL");
      await workers[victim]!.finished;
      rmSync(join(dir, `w${victim + 1}`), { recursive: true });
      rmSync(join(dir, "hold"));
      const { exitCode, stderr } = await submitted;
      expect(exitCode, stderr).toBe(0);
      const counts = { ...lines.map(() => 1), word: lines.length, all: lines.length };
      expect(JSON.parse(readFileSync(join(dir, "store", "ledger.json"), "utf8"))).toEqual(counts);
      await expect
        .poll(() => namesBelow("both/"), { timeout: 60_000 })
        .toEqual(["_SUCCESS", "long-map-00000.jsonl", "part-00000.tsv", "part-00001.tsv"]);
    });

    it("leaves nothing when the sink votes against the commit", async () => {
      const dir = tempFolder();
      const args = [...ledgerJob(dir, "vetoed"), "--set", "veto=yes", "--s3-endpoint", server.url];
      const { exitCode, stderr } = await fanfold(["run", ...args], { env });
      expect(stderr).toContain("the ledger is closed");
      expect(exitCode).toBe(1);
      expect(await namesBelow("vetoed/")).toEqual([]);
      expect(await openUploads()).toBe(0);
    });
  });

  describe.skipIf(!hasPython(["pyarrow"], "shared schemas on S3"))(
    "and without declared columns",
    { tags: "breadth" },
    () => {
      // More folders than are uploaded at a time.
      const ids = Array.from({ length: 40 }, (_, id) => id);
      const tasks = [
        ids.map((id) => ({ hour: id * 3_600_000, id, note: null, place: { town: `town ${id}` } })),
        [{ hour: 0, note: "gift", id: 40, place: { zip: 7 } }],
      ];
      const rows = [
        ...ids.map((id) => ({ id, note: null, place: { town: `town ${id}`, zip: null } })),
        { id: 40, note: "gift", place: { town: null, zip: 7 } },
      ];

      async function run(job: string, out: string, ...options: string[]): Promise<void> {
        const dir = tempFolder();
        for (const [index, own] of tasks.entries())
          writeFileSync(join(dir, `${index}.jsonl`), own.map((row) => JSON.stringify(row)).join("\n"));
        const args = [join(jobs, job), dir, "--out", `s3://${bucket}/${out}`, "--quiet", ...options];
        const { exitCode, stderr } = await fanfold(["run", ...args, "--s3-endpoint", server.url], { env });
        expect({ exitCode, stderr }).toEqual({ exitCode: 0, stderr: "" });
        expect((await namesBelow(`${out}/`)).filter((name) => name.startsWith("."))).toEqual([]);
        expect(await openUploads()).toBe(0);
      }

      it("gives all files of a table one schema, also when it replaces partitions or appends", async () => {
        await run("sparse-rows.ts", "sparse");
        expect(await tablesIn(await downloaded("sparse/"))).toEqual({
          flat: rows,
          hours: rows,
          feather: rows,
        });
        await run("sparse-rows.ts", "sparse", "--mode", "replace-partitions", "--max-deleted", "1");
        await run("sparse-rows.ts", "sparse", "--mode", "append");
        const twice = rows.flatMap((row) => [row, row]);
        expect(await tablesIn(await downloaded("sparse/"))).toEqual({
          flat: twice,
          hours: twice,
          feather: twice,
        });
      });

      it("does so in a table that an update begins, and in a further folder on a disk", async () => {
        await run("sparse-rows.ts", "begun", "--mode", "append");
        expect(await tablesIn(await downloaded("begun/"))).toEqual({
          flat: rows,
          hours: rows,
          feather: rows,
        });
        const further = join(tempFolder(), "copy");
        await run("sparse-output.ts", "beside", "--folder", `copy=${further}`);
        expect(await tablesIn(further)).toEqual({ copy: rows });
      });
    },
  );

  it("keeps the cache of an async step there, and calls only for new rows", { tags: "breadth" }, async () => {
    const numbers = Array.from({ length: 1_100 }, (_, n) => n);
    const numbersIn = (text: string): number[] => text.split("\n").slice(0, -1).map(Number);
    // The step reads this parameter, so it must not change.
    const calls = join(tempFolder(), "calls");
    async function callsFor(rows: number): Promise<number[]> {
      const [cwd, given] = [tempFolder(), numbers.slice(0, rows)];
      writeFileSync(join(cwd, "in.jsonl"), given.join("\n"));
      writeFileSync(calls, "");
      const args = [
        join(cwd, "in.jsonl"),
        "--out",
        `s3://${bucket}/async/out`,
        "--force",
        "--set",
        `calls=${calls}`,
      ];
      const { exitCode, stderr } = await fanfold(
        ["run", join(jobs, "noted-calls.ts"), ...args, "--s3-endpoint", server.url],
        { env, cwd },
      );
      expect(exitCode, stderr).toBe(0);
      expect(numbersIn(await textBelow("async/out/squares/"))).toEqual(given.map((n) => n * n));
      return numbersIn(readFileSync(calls, "utf8")).sort((a, b) => a - b);
    }
    expect(await callsFor(1_000)).toEqual(numbers.slice(0, 1_000));
    expect(await namesBelow("async/.fanfold-cache/")).not.toEqual([]);
    expect(await callsFor(1_000)).toEqual([]);
    expect(await callsFor(1_100)).toEqual(numbers.slice(1_000));
  });

  it("leaves nothing when it is interrupted", async () => {
    const run = new FanfoldProcess(
      [
        ...["run", join(jobs, "slow-stages.ts"), `s3://${bucket}/in`, "--out", `s3://${bucket}/interrupted`],
        ...["--s3-endpoint", server.url, "--reducers", "1"],
      ],
      { env },
    );
    await run.printed(/map \d/);
    run.child.kill("SIGINT");
    expect((await run.finished).exitCode).toBe(130);
    expect(await namesBelow("interrupted/")).toEqual([]);
    expect(await openUploads()).toBe(0);
  });
});
