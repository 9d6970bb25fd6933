import { mkdirSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { type InputRange, textLines } from "@fanfold/job";
import { inParallel, isInStore, useS3Access } from "@fanfold/stores";
import { beforeAll, beforeEach, describe, expect, test } from "vitest";
import { recordsOf, temporaryFolder } from "../../../formats/test/files.js";
import { elementsOf } from "../../../stores/src/places/s3-xml.js";
import { askS3 } from "../../../stores/src/services/s3-requests.js";
import { S3Store } from "../../../stores/src/services/s3-store.js";
import {
  type Fault,
  keys,
  type SharedS3,
  s3Problem,
  sharedS3,
  startProxy,
} from "../../../stores/test/s3-server.js";
import {
  checkDestination,
  commitPublication,
  deliverOutputs,
  discardDestination,
  localValues,
  type PublishRequest,
  planSplits,
  prepareDestination,
  preparePublication,
  publish,
  stagingDirOf,
  uploadOutputs,
} from "../../src/index.js";
import { ObjectPublication } from "../../src/output/objects/object-publication.js";
import { outputInFolders, outputOf } from "../finished-job.js";
import { applyPrefixPolicy, uploadedJob } from "../s3-jobs.js";

const { reader } = textLines();
const scratch = temporaryFolder();
const bucket = "inputs";

describe.skipIf(s3Problem !== undefined)("S3", () => {
  let server: SharedS3;
  const store = new S3Store(bucket);
  const use = (endpoint: string, key: keyof typeof keys = "writer"): void =>
    useS3Access({ endpoint, region: "us-east-1", ...keys[key] });
  const put = (key: string, text: string | Buffer): Promise<void> => store.write(key, Buffer.from(text));
  const plan = (input: string, splitBytes?: number): ReturnType<typeof planSplits> =>
    planSplits({ inputs: [`s3://${bucket}/${input}`], reader, splitBytes });
  const namesOf = async (input: string): Promise<string[]> =>
    (await plan(input)).flatMap(({ ranges }) =>
      ranges.map(({ path }) => path.slice(`s3://${bucket}/`.length)),
    );
  const readAll = async (ranges: readonly InputRange[]): Promise<unknown[]> =>
    (await recordsOf(reader, ranges)).map(({ record }) => record);

  beforeAll(async () => {
    server = await sharedS3();
    use(server.url);
    await askS3(bucket, { method: "PUT" });
  });

  describe.each([
    ["s3", "s3"],
    ["s3", "disk"],
    ["disk", "s3"],
  ])("an output on %s with a further folder on %s", (mainOn, furtherOn) => {
    /** Returns the requests of the further folder, which has folders named by values, and of the job's own. */
    async function finished(name: string): Promise<[PublishRequest, PublishRequest]> {
      const jobId = `${mainOn}-${furtherOn}-${name}`;
      const rootOf = (on: string): string => `${on === "s3" ? `s3://${bucket}` : scratch}/${jobId}`;
      const [out, further] = [`${rootOf(mainOn)}/out`, `${rootOf(furtherOn)}/ids`];
      for (const each of [out, further]) await prepareDestination(each, jobId);
      const dir = join(isInStore(out) ? scratch : stagingDirOf(out, jobId), "attempts", jobId);
      mkdirSync(dir, { recursive: true });
      const task = { stage: "reduce", index: 0, attempt: 1 } as const;
      const attempt = {
        attempt: "a",
        jobId,
        out,
        task,
        inFolders: false,
        isShared: false,
        onProgress: () => undefined,
      };
      const written = [
        outputOf(dir, "part", ".tsv", "a\n"),
        { ...(await outputInFolders(dir, 2)), name: "ids" },
      ];
      const [part, ids] = await deliverOutputs(attempt, written, [{ output: "ids", out: further }]);
      const job = {
        jobId,
        jobName: "two",
        force: false,
        counters: {},
        totals: {},
        fanfoldVersion: "0",
        createdAt: "",
      };
      return [
        { ...job, out: further, main: out, tasks: [{ ...task, outputs: [ids!] }] },
        { ...job, out, others: [further], tasks: [{ ...task, outputs: [part!] }] },
      ];
    }
    const linesOf = async ({ out }: PublishRequest): Promise<unknown[]> =>
      readAll(
        (await planSplits({ inputs: [out], reader, splitBytes: undefined })).flatMap(({ ranges }) => ranges),
      );

    /** Crashes once after each step, and repeats the whole when it is done. */
    async function withCrashes(act: typeof publish, request: PublishRequest): Promise<void> {
      const seen = new Set<string>();
      const crash = (step: string): void => {
        if (seen.size < seen.add(step).size) throw new Error("crashed");
      };
      for (let before = -1; before < seen.size;) {
        before = seen.size;
        await act(request, crash).catch((error: Error) => expect(error.message).toContain("crashed"));
      }
      await act(request);
    }

    test("counts only when both are there, though each step is cut short", async () => {
      const [further, own] = await finished("cut");
      for (const request of [further, own]) await withCrashes(preparePublication, request);
      await withCrashes(commitPublication, further);
      for (const out of [further.out, `${further.out}/ids`, `${further.out}/ids/*`])
        await expect(linesOf({ ...further, out })).rejects.toThrow("it is not committed yet");
      await withCrashes(commitPublication, own);
      await commitPublication(further);
      expect([await linesOf(own), await linesOf(further)]).toEqual([["a"], ["n", "0", "n", "1"]]);
      for await (const page of store.list(own.jobId))
        for (const { key } of page) expect(key).toMatch(/\/(part-00000\.\w+|_SUCCESS)$/);
    });

    test("leaves no objects or uploads when the job fails", async () => {
      const requests = await finished("failed");
      for (const { out, jobId } of requests) await discardDestination(out, jobId);
      const [{ jobId }] = requests;
      for await (const page of store.list(jobId)) expect(page).toEqual([]);
      const { body } = await askS3(bucket, { method: "GET", query: { uploads: "" } });
      expect(body.toString()).not.toContain(jobId);
    });
  });

  test("is an object, all below a name, or what a pattern matches, without hidden names", async () => {
    const names = [
      "a/1.csv",
      "a/2.txt",
      "a/_hidden",
      "a/.hidden",
      "a/_no/3.csv",
      "a/deep/4.csv",
      "ab/5.csv",
      "a.csv",
      "a/ü +&.csv",
    ];
    for (const name of names) await put(`list/${name}`, "x\n");
    await put("list/a/folder/", "");
    expect(await namesOf("list/a")).toEqual([
      "list/a/1.csv",
      "list/a/2.txt",
      "list/a/deep/4.csv",
      "list/a/ü +&.csv",
    ]);
    expect(await namesOf("list/a/")).toEqual(await namesOf("list/a"));
    expect(await namesOf("list/a.csv")).toEqual(["list/a.csv"]);
    expect(await namesOf("list/a*/*.csv")).toEqual(["list/a/1.csv", "list/a/ü +&.csv", "list/ab/5.csv"]);
    expect(await namesOf("list/{a,ab}/[15].csv")).toEqual(["list/a/1.csv", "list/ab/5.csv"]);
    await expect(plan("list/nothing")).rejects.toMatchObject({ code: "INPUT_NOT_FOUND" });
    await expect(plan("list/*.json")).rejects.toMatchObject({ code: "INPUT_NOT_FOUND" });
  });

  test("is listed to the end, however many pages that takes", async () => {
    const keys = Array.from({ length: 23 }, (_, index) => `many/${10 + index} é&+`);
    await inParallel(keys, 8, (key) => put(key, "x\n"));
    const pages: string[][] = [];
    for await (const page of new S3Store(bucket, 5).list("many/")) pages.push(page.map(({ key }) => key));
    expect(pages.map(({ length }) => length)).toEqual([5, 5, 5, 5, 3]);
    expect(pages.flat()).toEqual(keys);
  });

  test("does not count while a job publishes it", async () => {
    await put("pending/part-00000.txt", "x\n");
    await put("pending/_PENDING", "{}");
    await expect(plan("pending")).rejects.toMatchObject({ code: "INPUT_UNREADABLE" });
    await put("pending/_SUCCESS", "{}");
    expect(await namesOf("pending")).toEqual(["pending/part-00000.txt"]);
  });

  test("gives each line once, wherever it is cut, and compressed data as what it is", async () => {
    const lines = Array.from({ length: 60_000 }, (_, index) => `line ${index} ${"ü".repeat(index % 200)}`);
    const text = Buffer.from(`${lines.join("\n")}\n`);
    await put("long.txt", text);
    await put("long.txt.gz", gzipSync(text));
    for (const splitBytes of [undefined, 1_000_003]) {
      const splits = await plan("long.txt", splitBytes);
      const read = await inParallel(splits, 1, ({ ranges }) => readAll(ranges));
      expect(read.flat()).toEqual(lines);
    }
    const [packed, ...rest] = await plan("long.txt.gz", 1_000_003);
    expect(rest).toEqual([]);
    expect(await readAll(packed!.ranges)).toEqual(lines);
  });

  test("that was replaced since the job was planned fails it at the first attempt", async () => {
    await put("changing.txt", "one\n");
    const [split] = await plan("changing.txt");
    await put("changing.txt", "two\n");
    const failed = { code: "INPUT_CHANGED", details: { retry: "never" } };
    await expect(readAll(split!.ranges)).rejects.toMatchObject(failed);
  });

  test("is read in spite of refusals, failures and broken connections that pass", async () => {
    const text = Array.from({ length: 1_000_000 }, (_, index) => `${index}\n`).join("");
    await put("faulty.txt", text);
    const faults: Fault[] = [
      { status: 503, code: "SlowDown" },
      { status: 500, code: "InternalError" },
      "cut",
      { status: 503, code: "ServiceUnavailable" },
    ];
    let asked = 0;
    const proxy = await startProxy(server.url, ({ method }) => {
      if (method !== "GET") return undefined;
      asked += 1;
      return asked % 2 === 0 ? faults.shift() : undefined;
    });
    use(proxy.url);
    try {
      const splits = await plan("faulty.txt");
      const read = await inParallel(splits, 1, ({ ranges }) => readAll(ranges));
      expect(read.flat().length).toBe(1_000_000);
      expect(faults).toEqual([]);
    } finally {
      use(server.url);
      await proxy.stop();
    }
  });

  test("that cannot be read is refused in words, which have no credentials", async () => {
    const messageOf = async (input: string): Promise<string> => {
      const planned = planSplits({ inputs: [input], reader, splitBytes: undefined });
      const error = await planned.catch((thrown: Error) => thrown);
      const text = `${(error as Error).message} ${JSON.stringify((error as Error & { details: unknown }).details)}`;
      for (const secret of Object.values(keys).flatMap(Object.values)) expect(text).not.toContain(secret);
      return text;
    };
    expect(await messageOf("s3://no-such-bucket/a")).toMatch(/s3:\/\/no-such-bucket\/a.*no such bucket/);
    use(server.url, "stranger");
    expect(await messageOf(`s3://${bucket}/a`)).toMatch(
      /credentials of the workers are wrong, or do not allow it/,
    );
    useS3Access({ endpoint: server.url, region: "us-east-1", ...keys.writer, secretAccessKey: "wrong" });
    expect(await messageOf(`s3://${bucket}/`)).toMatch(/secret key is wrong/);
    useS3Access({ endpoint: server.url, region: "us-east-1", ...keys.writer, accessKeyId: "unknown" });
    expect(await messageOf(`s3://${bucket}/`)).toMatch(/does not know the workers' access key/);
    const closed = await startProxy(server.url, () => undefined);
    await closed.stop();
    use(closed.url);
    expect(await messageOf(`s3://${bucket}/a`)).toMatch(/cannot be reached at http:\/\/127/);
    use(server.url);
  });

  describe("output", () => {
    const namesBelow = async (prefix: string): Promise<string[]> => {
      const names: string[] = [];
      for await (const page of store.list(`${prefix}/`))
        names.push(...page.map(({ key }) => key.slice(prefix.length + 1)));
      return names.sort();
    };
    const textOf = async (key: string): Promise<string> => {
      const found = await store.find(key);
      const { bytes: end = 0, version = "" } = found ?? {};
      return end === 0 ? "" : (await store.read(key, { start: 0, end, version })).toString();
    };
    const openUploads = async (): Promise<number> => {
      const { body } = await askS3(bucket, { method: "GET", query: { uploads: "" } });
      return [...elementsOf(body.toString(), "Upload")].length;
    };
    const published = [
      "_SUCCESS",
      "errors-00001.jsonl",
      "errors-map-00000.jsonl",
      "part-00000.tsv",
      "part-00001.tsv",
    ];
    const expectPublished = async (prefix: string, { jobId, recordsDir }: PublishRequest): Promise<void> => {
      expect(await namesBelow(prefix)).toEqual(published);
      expect(await textOf(`${prefix}/part-00000.tsv`)).toBe("a\t1\n");
      const manifest = JSON.parse(await textOf(`${prefix}/_SUCCESS`));
      expect(manifest).toMatchObject({ jobId, totals: { records: 3 } });
      expect(manifest.files.map(({ name }: { name: string }) => name).sort()).toEqual(published.slice(1));
      expect(readdirSync(recordsDir!)).toEqual(["records-00000.records"]);
      expect(await openUploads()).toBe(0);
    };
    /** What an earlier job has published. */
    const putOld = async (prefix: string): Promise<void> => {
      const names = ["part-00000.tsv", "part-00009.tsv"];
      for (const name of names) await put(`${prefix}/${name}`, "old\n");
      const files = names.map((name) => ({ name }));
      await put(`${prefix}/_SUCCESS`, JSON.stringify({ jobId: "earlier", files }));
    };

    describe("with the documented policy for a prefix", () => {
      beforeAll(async () => {
        await applyPrefixPolicy(bucket);
        for (const key of ["team/a/in/one", "team/a/_denied", "team/b/one"]) await put(key, "row\n");
      });
      beforeEach(() => {
        use(server.url, "stranger");
        return () => use(server.url);
      });

      test.each(["team/a", "team/a/in", "team/a/i*/o*"])("%s is read", async (input) => {
        expect(await namesOf(input)).toEqual(["team/a/in/one"]);
      });

      test("a missing object differs from a forbidden one", async () => {
        await expect(plan("team/a/none")).rejects.toMatchObject({ code: "INPUT_NOT_FOUND" });
        const read = store.read("team/a/none", { start: 0, end: 1, version: "1" });
        await expect(read).rejects.toMatchObject({ name: "ObjectMissing" });
        for (const input of ["team/b", "team/a/_denied"])
          await expect(plan(input)).rejects.toThrow("do not allow it");
      });

      test.each([false, true])("a publication is resumed and finished (force: %s)", async (force) => {
        const key = `team/a/_out-${force}`;
        if (force) await putOld(key);
        const request = await uploadedJob(`s3://${bucket}/${key}`, { force });
        const interrupted = publish(request, (step) => {
          if (step === "complete uploads") throw new Error("interrupted");
        });
        await expect(interrupted).rejects.toThrow("interrupted");
        await publish(request);
        use(server.url);
        await expectPublished(key, request);
      });

      test("an upload may be dropped twice", async () => {
        const upload = await store.beginUpload("team/a/_dropped", "job");
        const part = await store.uploadPart(upload, 1, Buffer.from("row"));
        await store.dropUpload(upload);
        await store.dropUpload(upload);
        expect(await store.completeUpload(upload, [part])).toBe(false);
      });
    });

    test("is not seen before the job is decided, and complete with _SUCCESS", async () => {
      const request = await uploadedJob(`s3://${bucket}/out/new`);
      await preparePublication(request);
      expect((await namesBelow("out/new")).filter((name) => !name.startsWith(".fanfold-"))).toEqual([]);
      await commitPublication(request);
      await expectPublished("out/new", request);
      expect((await publish(request)).jobId).toBe(request.jobId);
      await expectPublished("out/new", request);
    });

    test.each([false, true])(
      "whose publication ends after any step is finished by another worker (replacing: %s)",
      async (force) => {
        const steps: string[] = [];
        const prefixOf = (step: number): string => `out/crash-${force}-${step}`;
        const jobAt = async (step: number): Promise<PublishRequest> => {
          if (force) await putOld(prefixOf(step));
          return uploadedJob(`s3://${bucket}/${prefixOf(step)}`, { force });
        };
        await publish(await jobAt(0), (step) => steps.push(step));
        expect(steps.length).toBeGreaterThan(7);
        for (let crash = 1; crash <= steps.length; crash += 1) {
          const request = await jobAt(crash);
          let done = 0;
          const crashing = publish(request, () => {
            done += 1;
            if (done === crash) throw new Error("crashed");
          });
          await expect(crashing).rejects.toThrow("crashed");
          const names = await namesBelow(prefixOf(crash));
          const { jobId } = JSON.parse((await textOf(`${prefixOf(crash)}/_SUCCESS`)) || "{}");
          const isWhole = published.every((name) => names.includes(name));
          expect(jobId === request.jobId ? isWhole : true, `readers after "${steps[crash - 1]}"`).toBe(true);
          await publish(request);
          await expectPublished(prefixOf(crash), request);
        }
      },
    );

    test("keeps its manifest if a slow worker withdraws the old one after another has finished", async () => {
      await putOld("out/slow");
      const request = await uploadedJob(`s3://${bucket}/out/slow`, { force: true });
      class SlowStore extends S3Store {
        override async remove(key: string): Promise<void> {
          if (key.endsWith("_SUCCESS")) await publish(request);
          await super.remove(key);
        }
      }
      const slow = new ObjectPublication(new SlowStore(bucket), "out/slow", request, () => undefined);
      await slow.prepare();
      await slow.commit();
      await expectPublished("out/slow", request);
    });

    test("that a failed job has half replaced is not read, and can be replaced", async () => {
      await putOld("out/half");
      const failing = await uploadedJob(`s3://${bucket}/out/half`, { force: true });
      const crashing = publish(failing, (step) => {
        if (step === "withdraw the old manifest") throw new Error("crashed");
      });
      await expect(crashing).rejects.toThrow("crashed");
      await discardDestination(failing.out, failing.jobId);
      await expect(plan("out/half")).rejects.toThrow("is not committed yet");
      const request = await uploadedJob(failing.out, { force: true });
      await publish(request);
      await expectPublished("out/half", request);
    });

    test("of a job that comes to nothing leaves nothing, wherever it ended", async () => {
      const steps: string[] = [];
      await publish(await uploadedJob(`s3://${bucket}/out/whole`), (step) => steps.push(step));
      const decided = steps.indexOf("write manifest") + 1;
      for (let crash = 0; crash < decided; crash += 1) {
        const out = `s3://${bucket}/out/fail-${crash}`;
        const request = await uploadedJob(out);
        let done = 0;
        const failing = publish(request, () => {
          done += 1;
          if (done >= crash) throw new Error("crashed");
        });
        await expect(failing).rejects.toThrow("crashed");
        for (let time = 0; time < 2; time += 1) await discardDestination(out, request.jobId);
        expect(await namesBelow(`out/fail-${crash}`)).toEqual([]);
        expect(await openUploads()).toBe(0);
      }
    });

    test("takes the place of an earlier output only when told to, and never that of other files", async () => {
      const out = `s3://${bucket}/out/there`;
      await putOld("out/there");
      await expect(checkDestination(out, { force: false })).rejects.toMatchObject({ code: "OUTPUT_EXISTS" });
      await checkDestination(out, { force: true });
      await put("out/there/mine.txt", "mine\n");
      for (const force of [false, true]) {
        const refused = checkDestination(out, { force });
        await expect(refused).rejects.toThrow(/did not write \(mine.txt\)/);
        await expect(publish(await uploadedJob(out, { force }))).rejects.toMatchObject({
          code: "OUTPUT_EXISTS",
        });
      }
      expect(await textOf("out/there/part-00000.tsv")).toBe("old\n");
    });

    test("keeps the values for sinks, whatever their size, until the job ends", async () => {
      const dir = temporaryFolder();
      const job = { out: `s3://${bucket}/out/values`, jobId: "values" };
      await prepareDestination(job.out, job.jobId);
      const texts = { large: "0123456".repeat(1_300_000), small: "x" };
      const task = { stage: "reduce", index: 0 } as const;
      const finished = { ...job, attempt: "a", task, inFolders: false, isShared: false };
      const files = await uploadOutputs(
        { ...finished, sinks: Object.keys(texts), onProgress: () => undefined },
        Object.entries(texts).map(([name, text]) => outputOf(dir, name, ".records", text)),
      );
      const download = { ...job, files, dir, signal: new AbortController().signal };
      const read = (await localValues(download)).map((path) => readFileSync(path, "utf8"));
      expect(read.join() === Object.values(texts).join()).toBe(true);
      await discardDestination(job.out, job.jobId);
      expect(await namesBelow("out/values")).toEqual([]);
      await expect(localValues(download)).rejects.toThrow(/for "\w+" is missing/);
    });

    test("is uploaded in parts, in spite of failures that pass", async () => {
      const dir = temporaryFolder();
      const text = "0123456789abcdef".repeat(1_300_000);
      let asked = 0;
      const proxy = await startProxy(server.url, ({ method }) => {
        asked += 1;
        return method !== "GET" && asked % 4 === 0 ? { status: 503, code: "SlowDown" } : undefined;
      });
      use(proxy.url);
      try {
        const out = `s3://${bucket}/out/large`;
        await prepareDestination(out, "large");
        const task = { stage: "reduce", index: 0, attempt: 1 } as const;
        const finished = { attempt: "a", jobId: "large", out, task, inFolders: false, isShared: false };
        const onProgress = (): void => undefined;
        const outputs = await uploadOutputs({ ...finished, onProgress }, [
          outputOf(dir, "part", ".txt", text),
        ]);
        expect(readdirSync(dir)).toEqual([]);
        const { recordsDir, ...request } = await uploadedJob(`s3://${bucket}/out/other`);
        await publish({ ...request, out, jobId: "large", tasks: [{ ...task, outputs }] });
        expect((await textOf("out/large/part-00000.txt")) === text).toBe(true);
        await discardDestination(request.out, request.jobId);
      } finally {
        use(server.url);
        await proxy.stop();
      }
    });
  });
});
