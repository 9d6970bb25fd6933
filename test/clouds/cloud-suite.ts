/** The tests that Azure and Google Cloud Storage share. The client of each cloud's maker says what the store holds. */

import { spawn } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { Readable } from "node:stream";
import { fileURLToPath } from "node:url";
import { gzipSync } from "node:zlib";
import { delta } from "fanfold";
import { storeContract } from "fanfold/testing";
import { afterEach, describe, expect, it, onTestFinished } from "vitest";
import type { ObjectStore, StoreDefinition } from "../../packages/stores/dist/index.js";
import { type ProbedStore, removeObjects } from "../../packages/stores/src/index.js";
import type { DelimitedStore } from "../../packages/stores/src/services/tree-listing.js";
import { type Fault, startProxy } from "../../packages/stores/test/s3-server.js";
import { publish } from "../../packages/tables/dist/index.js";
import { storeSite } from "../../packages/tables/dist/output/objects/store-site.js";
import { readTable, stagedJob } from "../../packages/tables/test/delta-jobs.js";
import { testUpdates } from "../../packages/tables/test/table-updates.js";
import {
  FanfoldProcess,
  fanfold,
  jobs,
  startCoordinator,
  startWorker,
  tempFolder,
} from "../harness/fanfold-process.js";
import { isSample, sweep } from "../sweeps.js";

export const bucket = "lake";

export interface Cloud {
  readonly definition: StoreDefinition;
  /** A store whose listings have two objects per page. */
  readonly paged: ObjectStore & DelimitedStore;
  /** The credential that this process has in its environment. */
  readonly secret: string;
  url(): string;
  /** Sends this process's requests to another address. */
  reachAt(url: string): void;
  /** Returns all objects with a prefix as text, also the parts of uploads. */
  objects(prefix: string): Promise<Record<string, string>>;
  put(key: string, bytes: Uint8Array, encoding?: string): Promise<unknown>;
}

export function testCloud(cloud: Cloud): void {
  const at = (key: string): string => `${cloud.definition.scheme}://${bucket}/${key}`;
  afterEach(() => cloud.reachAt(cloud.url()));
  describe("the store", () => testStore(cloud));
  describe("an update", () => {
    let cases = 0;
    const entriesOf = async (out: string): Promise<string[]> => {
      const prefix = `${out.slice(at("").length)}/`;
      return Object.keys(await cloud.objects(prefix)).map((key) => key.slice(prefix.length));
    };
    testUpdates({ newOut: () => at(`update-${cases++}/out`), entriesOf, isFurther: true }, !isSample);
  });
  testDelta(at);
  describe("a job", () => testJobs(cloud, at));
}

async function keysOf(store: ObjectStore, prefix: string): Promise<string[]> {
  const keys: string[] = [];
  for await (const page of store.list(prefix)) keys.push(...page.map(({ key }) => key));
  return keys.sort();
}

function testStore(cloud: Cloud): void {
  const store = cloud.definition.open(bucket) as ObjectStore;
  for (const { name, run } of storeContract({ store: cloud.definition as never, bucket })) it(name, run);

  it("keeps odd names, and lists them in pages", async () => {
    const keys = ["a b", "a+b", "a%20b", "a?b#c", "a&<b>", "ж/😀", "a=1;b", "it's (1)*"]
      .map((name) => `odd/${name}`)
      .sort();
    for (const key of keys) await store.write(key, Buffer.from(key));
    expect(await cloud.objects("odd/")).toEqual(Object.fromEntries(keys.map((key) => [key, key])));
    expect(await keysOf(cloud.paged, "odd/")).toEqual(keys);
    expect(await keysOf(store, "odd/a+")).toEqual(["odd/a+b"]);
  });

  it("lists the files and folders of one level", async () => {
    for (const name of ["a b/1", "a b/2", "a+&ж/x/1", "ab", "ac/1", "b/1"])
      await store.write(`level/${name}`, Buffer.from("x"));
    const pages = await Readable.from(cloud.paged.delimitedPages("level/a")).toArray();
    expect(new Set(pages.flatMap(({ folders }) => folders))).toEqual(
      new Set(["level/a b/", "level/a+&ж/", "level/ac/"]),
    );
    expect(pages.flatMap(({ objects }) => objects)).toMatchObject([{ key: "level/ab", bytes: 1 }]);
  });

  it("writes on a condition", async () => {
    const write = (text: string, version?: string) => store.writeIf!("if/a", Buffer.from(text), version);
    await write("first");
    await write("not created");
    const { version } = (await store.find("if/a"))!;
    expect(await cloud.objects("if/")).toEqual({ "if/a": "first" });
    await write("second", version);
    await write("outdated", version);
    expect(await cloud.objects("if/")).toEqual({ "if/a": "second" });
  });

  it("removes an object by its version", async () => {
    await store.write("gone/a", Buffer.from("first"));
    const { version } = (await store.find("gone/a"))!;
    expect(await (store as ProbedStore).removeIf!("gone/a", version, async () => undefined)).toBe(true);
    expect(await cloud.objects("gone/")).toEqual({});
  });

  it("spares an object that was replaced after the check for its removal", async () => {
    await store.write("spared/a", Buffer.from("first"));
    const { version } = (await store.find("spared/a"))!;
    // fake-gcs-server ignores the conditions of a delete (its issue 1282), so the proxy refuses the outdated one.
    const proxy = await startProxy(cloud.url(), ({ method, url }) =>
      method === "DELETE" && url!.includes(`ifGenerationMatch=${version}`)
        ? { status: 412, code: "conditionNotMet" }
        : undefined,
    );
    onTestFinished(() => proxy.stop());
    cloud.reachAt(proxy.url);
    await removeObjects(store, ["spared/a"], () =>
      store.write("spared/a", Buffer.from("later")).then(() => true),
    );
    expect(await cloud.objects("spared/")).toEqual({ "spared/a": "later" });
  });

  it("keeps the manifest that a later job has written while a worker's lease lasted", async () => {
    await store.write("late/_SUCCESS", Buffer.from("first"));
    const site = storeSite(`${cloud.definition.scheme}://${bucket}/late`, store, "late");
    await site.writeManifest("job-2", "_SUCCESS", Readable.from(["second"]), async () => {
      await store.write("late/_SUCCESS", Buffer.from("third"));
      return true;
    });
    expect(await cloud.objects("late/")).toEqual({ "late/_SUCCESS": "third" });
  });

  it.each([0, 1, 70])(
    "completes an upload of %i parts once, by two workers, beside another one to the same key",
    async (count) => {
      const [key, texts] = [
        `parts-${count}/a`,
        count === 0 ? [""] : Array.from({ length: count }, (_, n) => `${n},`),
      ];
      const [upload, other] = [await store.beginUpload(key, "job-1"), await store.beginUpload(key, "job-2")];
      await store.uploadPart(other, 1, Buffer.from("other"));
      for (const [n, text] of texts.entries()) await store.uploadPart(upload, n + 1, Buffer.from(text));
      await store.completeUpload(other, (await store.partsOf(other))!);
      const parts = (await store.partsOf(upload))!;
      expect(await Promise.all([0, 1].map(() => store.completeUpload(upload, parts)))).toContain(true);
      const found = await store.find(key);
      await store.completeUpload(upload, parts);
      expect([found?.owner, await store.find(key)]).toEqual(["job-1", found]);
      expect(await cloud.objects(`parts-${count}/`)).toEqual({ [key]: texts.join("") });
    },
  );

  it("loses nothing to throttling, server errors and cut responses", async () => {
    const faults: Fault[] = [
      { status: 503, code: "ServerBusy" },
      "cut",
      { status: 429, code: "" },
      { status: 500, code: "" },
    ];
    let requests = 0;
    // Only these requests have a response with a body, which can be cut.
    const proxy = await startProxy(cloud.url(), ({ method }) => {
      const fault = requests++ % 2 === 0 ? faults[(requests >> 1) % faults.length] : undefined;
      return fault === "cut" && method !== "GET" ? undefined : fault;
    });
    try {
      cloud.reachAt(proxy.url);
      const bytes = randomBytes(300_000);
      const upload = await store.beginUpload("faults/a", "job");
      await store.completeUpload(upload, [await store.uploadPart(upload, 1, bytes)]);
      const { version } = (await store.find("faults/a"))!;
      for (const _ of faults) {
        expect(bytes.equals(await store.read("faults/a", { start: 0, end: bytes.length, version }))).toBe(
          true,
        );
        expect(await keysOf(store, "faults/")).toEqual(["faults/a"]);
      }
    } finally {
      await proxy.stop();
    }
  });
}

function testDelta(at: (key: string) => string): void {
  const table = delta({ fields: { id: "int32", shop: "string" }, partitionBy: ["shop"] });
  const publisher = fileURLToPath(new URL("../../packages/tables/test/delta-publisher.mjs", import.meta.url));

  it("a Delta table has each row once when three writers race, and one of them is killed after each step", async () => {
    const [out, ids] = [at("raced"), [] as number[]];
    const job = () =>
      stagedJob(out, table as never, [{ id: ids.push(ids.length) - 1, shop: "a:b" }], { mode: "append" });
    const steps = sweep<readonly (string | number)[]>({
      sample: ["add the files", "write version"],
      full: Array.from({ length: 100 }, (_, index) => index + 1),
    });
    for (const step of steps) {
      const [request, ...others] = await Promise.all([job(), job(), job()]);
      const child = spawn(process.execPath, [publisher, JSON.stringify({ request, step })], {
        stdio: "inherit",
      });
      const [[code, signal]] = await Promise.all([
        once(child, "exit"),
        ...others.map((each) => publish(each as never)),
      ]);
      expect(signal ?? code).toBeOneOf(typeof step === "string" ? ["SIGKILL"] : ["SIGKILL", 0]);
      await Promise.all([publish(request as never), publish(request as never)]);
      const rows = (await readTable(out, table as never)) as { id: number }[];
      expect(rows.map(({ id }) => id).sort((a, b) => a - b)).toEqual(ids);
      if (signal === null) break;
    }
  });
}

const load = `import { definePipeline, delta, jsonLines, newFiles } from "fanfold";
const fields = { id: "int32", n: "int32" } as const;
export default definePipeline({
  name: "load",
  inputs: { rows: newFiles(jsonLines({ fields })) },
  plan: ({ rows }) => ({ table: rows.write(delta({ fields, upsert: "id" })) }),
});`;
const read = `import { definePipeline, delta } from "fanfold";
export default definePipeline({ name: "read", inputs: { rows: delta() }, plan: ({ rows }) => ({ all: rows.orderBy("id") }) });`;

function testJobs(cloud: Cloud, at: (key: string) => string): void {
  const run = async (...args: string[]): Promise<string> => {
    const { exitCode, stderr, stdout } = await fanfold(["run", ...args, "--workers", "1"]);
    expect(exitCode, stderr).toBe(0);
    return stdout + stderr;
  };
  const linesBelow = async (prefix: string) =>
    Object.values(await cloud.objects(prefix))
      .join("")
      .trim()
      .split("\n")
      .sort();
  const count = join(jobs, "word-count.ts");

  it("reads a glob, with an object that is stored compressed, and reuses its tasks from a cache in the store", async () => {
    await cloud.put("in/a.txt", Buffer.from("one two\n"));
    await cloud.put("in/b.txt", gzipSync("two\n"), "gzip");
    await cloud.put("in/c.log", Buffer.from("other\n"));
    const args = [count, at("in/*.txt"), "--out", at("counted/out"), "--incremental"];
    await run(...args);
    expect(await run(...args)).toMatch(/reused/);
    expect(await linesBelow("counted/out/part-")).toEqual(["one\t1", "two\t2"]);
    expect(Object.keys(await cloud.objects("counted/out/."))).toEqual([]);
  });

  it("loads each new file once into a Delta table", async () => {
    const [loader, reader] = Object.entries({ load, read }).map(([name, code]) => {
      const path = join(tempFolder(), `${name}.ts`);
      writeFileSync(path, code);
      return path;
    });
    await cloud.put("arrived/b.jsonl", Buffer.from('{"id":1,"n":1}\n{"id":2,"n":1}\n'));
    await run(loader!, at("arrived"), "--out", at("loaded"), "--mode", "append");
    // If the first file were read again, its rows would come last, and win.
    await cloud.put("arrived/a.jsonl", Buffer.from('{"id":2,"n":2}\n'));
    await run(loader!, at("arrived"), "--out", at("loaded"), "--mode", "append");
    expect(await run(reader!, at("loaded/table"), "--out", "-", "--quiet")).toBe(
      '{"id":1,"n":1}\n{"id":2,"n":2}\n',
    );
  });

  it("on a cluster gives its whole output when a worker is killed, and never shows the credentials", async () => {
    await cloud.put("long/a.txt", Buffer.from("all word\n".repeat(4000)));
    const dir = tempFolder();
    const { url, process: coordinator } = await startCoordinator(join(dir, "c"));
    const workers = await Promise.all(
      ["a", "b"].map((name) => startWorker(name, url, join(dir, name), ["--slots", "1"])),
    );
    const submitted = new FanfoldProcess([
      ...["submit", join(jobs, "slow-count.ts"), at("long"), "--out", at("counts")],
      ...["--split-size", "8K", "--json", "--coordinators", url],
    ]);
    await submitted.executorOf(workers[0]!);
    workers[0]!.child.kill("SIGKILL");
    const { stdout, stderr, exitCode } = await submitted.finished;
    expect(exitCode, stderr).toBe(0);
    expect(await linesBelow("counts/part-")).toEqual(["all\t4000", "word\t4000"]);
    await expect.poll(() => cloud.objects("counts/."), { timeout: 60_000 }).toEqual({});
    for (const started of [coordinator, ...workers]) started.child.kill("SIGKILL");
    const ended = await Promise.all([coordinator, ...workers].map(({ finished }) => finished));
    expect([stdout, stderr, ...ended.flatMap((end) => [end.stdout, end.stderr])].join()).not.toContain(
      cloud.secret,
    );
  });

  it("is refused for a missing bucket", async () => {
    const { stderr } = await fanfold([
      "run",
      count,
      at("in").replace(bucket, "absent"),
      "--out",
      join(tempFolder(), "out"),
    ]);
    expect(stderr).toMatch(/INPUT_NOT_FOUND.*absent\/in.*there is no such (bucket|container)/);
  });
}
