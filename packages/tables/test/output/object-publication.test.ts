/** Publishing a whole output to an object store. */
import { readdirSync } from "node:fs";
import { ObjectReplaced, paced } from "@fanfold/stores";
import { describe, expect, test, vi } from "vitest";
import { ConditionalRemovalStore, ConditionalStore, MemoryStore } from "../../../stores/test/memory-store.js";
import {
  checkDestination,
  commitPublication,
  discardDestination,
  type PublishRequest,
  preparePublication,
  publish,
} from "../../src/index.js";
import { fileCommitter } from "../../src/output/file-committer.js";
import { replacedNames } from "../../src/output/objects/earlier-objects.js";
import { renewVersion } from "../../src/output/objects/object-manifest.js";
import { uploadOf } from "../../src/output/objects/object-staging.js";
import { settlePending } from "../../src/output/pending-folder.js";
import { discardAt } from "../../src/output/updates/pending-update.js";
import { publishedNames } from "../finished-job.js";
import { uploadedJob } from "../s3-jobs.js";
import {
  all,
  always,
  crashAt,
  entriesOf,
  listing,
  manifestAt,
  never,
  outInStore,
  put,
  siteWith,
  storeAt,
  textAt,
} from "./places.js";

const oldFiles = {
  _SUCCESS: { jobId: "old", files: listing("extra", "part-00000.tsv") },
  extra: "old",
  "part-00000.tsv": "old",
};
const [oldNames, newFiles] = [Object.keys(oldFiles), publishedNames.slice(1)];
const visibleIn = (out: string) =>
  Object.keys(storeAt(out).published())
    .map((key) => key.slice("out/".length))
    .sort();

async function replacingJob(out = outInStore()): Promise<PublishRequest> {
  await put(out, oldFiles);
  return uploadedJob(out, { force: true });
}

async function expectPublished({ out, jobId }: PublishRequest): Promise<void> {
  expect([entriesOf(out), await textAt(out, "part-00000.tsv"), (await manifestAt(out)).jobId]).toEqual([
    publishedNames,
    "a\t1\n",
    jobId,
  ]);
}

/** Runs `meanwhile` once, after a request about `key` is sent and before it arrives. */
function delay(store: MemoryStore, methods: string[], key: string, meanwhile: () => unknown) {
  const once = vi.fn().mockImplementationOnce(meanwhile);
  for (const method of methods.filter((name) => name in store)) {
    const perform = Reflect.get(store, method).bind(store);
    Reflect.set(store, method, async (first: string | { key: string }, ...rest: unknown[]) => {
      if ((typeof first === "string" ? first : first.key) === key) await once();
      return perform(first, ...rest);
    });
  }
  return once;
}
const writes = ["writeIf", "completeUpload"];

describe.each([
  ["with conditions", () => outInStore(new ConditionalRemovalStore())],
  ["without conditions", () => outInStore(new MemoryStore())],
])("in a store %s", (_, newOut) => {
  test("the winners' files appear at the commit, with their manifest and nothing else", async () => {
    const job = await uploadedJob(newOut(), { outputNames: ["errors"], others: [] });
    const prepared = await preparePublication(job);
    expect([visibleIn(job.out), readdirSync(job.recordsDir!)]).toEqual([[], ["records-00000.records"]]);
    const sha256 = expect.stringMatching(/^[\da-f]{64}$/);
    const file = { bytes: 4, records: 1, sha256, stage: "reduce", task: 0, attempt: 1 };
    expect(prepared).toEqual({
      fanfold: "0.1.0",
      jobId: job.jobId,
      jobName: "a job",
      createdAt: job.createdAt,
      outputs: ["errors"],
      counters: {},
      totals: { records: 3 },
      files: [
        { ...file, name: "errors-map-00000.jsonl", stage: "map" },
        { ...file, name: "part-00000.tsv", attempt: 2 },
        { ...file, name: "part-00001.tsv", task: 1, bytes: 0, records: 0 },
        { ...file, name: "errors-00001.jsonl", task: 1 },
      ],
    });
    expect([await commitPublication(job), await manifestAt(job.out), await publish(job)]).toEqual([
      prepared,
      prepared,
      prepared,
    ]);
    await expectPublished(job);
  });

  test.each([
    ["keep records", oldNames, oldNames],
    ["write plan", oldNames, oldNames],
    ["announce", ["_PENDING", ...oldNames], oldNames],
    ["withdraw the old manifest", ["_PENDING", ...oldNames.slice(1)], ["_PENDING", ...oldNames.slice(1)]],
    ["remove the old files", ["_PENDING", "part-00000.tsv"], ["_PENDING", "part-00000.tsv"]],
    ["complete uploads", ["_PENDING", ...newFiles], ["_PENDING"]],
    ["write manifest", ["_PENDING", ...publishedNames], publishedNames],
    ["remove the pending manifest", publishedNames, publishedNames],
    ["remove staging", publishedNames, publishedNames],
  ])(
    "a replacement that stops after %j shows no mixture as complete, and can be finished or discarded",
    async (step, visible, left) => {
      const job = await replacingJob(newOut());
      await expect(publish(job, crashAt(step))).rejects.toThrow("crashed");
      expect(visibleIn(job.out)).toEqual(visible);
      const restore = storeAt(job.out).save();
      await publish(job);
      await expectPublished(job);
      restore();
      await discardDestination(job.out, job.jobId);
      expect(entriesOf(job.out)).toEqual(left);
      await checkDestination(job.out, { force: true });
    },
  );

  test("a first output that is discarded halfway leaves nothing, and cannot be committed", async () => {
    const job = await uploadedJob(newOut());
    await expect(publish(job, crashAt("complete uploads"))).rejects.toThrow("crashed");
    await discardDestination(job.out, job.jobId);
    await expect(commitPublication(job)).rejects.toThrow("was replaced while it was published, or removed");
    expect(entriesOf(job.out)).toEqual([]);
  });

  test("a further folder stays pending until the main one is committed", async () => {
    const [main, further] = [newOut(), newOut()];
    const jobs = [
      await uploadedJob(further, { jobId: "a", main }),
      await uploadedJob(main, { jobId: "a", others: [further] }),
    ];
    const manifest = await publish(jobs[0]!);
    await settlePending(further, "another");
    expect(entriesOf(further)).toEqual(["_PENDING", ...newFiles]);
    await expect(publish(jobs[1]!, crashAt("settle further folders"))).rejects.toThrow("crashed");
    await publish(jobs[1]!);
    for (const job of jobs) await expectPublished(job);
    expect(await manifestAt(further)).toEqual(manifest);
  });

  test("a delayed _PENDING is not settled over the manifest of a later job", async () => {
    const out = newOut();
    await put(out, { _PENDING: { jobId: "a" }, _SUCCESS: { jobId: "later" } });
    await settlePending(out, "a");
    expect([entriesOf(out), (await manifestAt(out)).jobId]).toEqual([["_SUCCESS"], "later"]);
  });

  test.each([
    ["check of an upload", ["partsOf"], "part-00000.tsv"],
    ["announcement", writes, "_PENDING"],
    ["removal of the old manifest", ["remove", "removeIf"], "_SUCCESS"],
    ["removal of an old file", ["remove", "removeIf"], "extra"],
    ["new file", writes, "part-00000.tsv"],
    ["new manifest", writes, "_SUCCESS"],
  ])(
    "a worker whose %s arrives after another has finished the job succeeds too",
    async (_, methods, name) => {
      const job = await replacingJob(newOut());
      const other = delay(storeAt(job.out), methods, `out/${name}`, () => publish(job));
      expect(await publish(job)).toEqual(await other.mock.results[0]!.value);
      await expectPublished(job);
    },
  );

  test.each(["announce", "withdraw the old manifest", "complete uploads"])(
    "a replacement ends whole if its _PENDING is removed after %j",
    async (at) => {
      const job = await replacingJob(newOut());
      const remove = vi.fn().mockImplementationOnce(() => storeAt(job.out).remove("out/_PENDING"));
      await publish(job, (step) => step === at && remove());
      await expectPublished(job);
    },
  );

  test.each([
    ["an existing table", oldFiles],
    ["a new table", {}],
  ])("the delayed commit of a discarded update does not reach %s", async (_, files) => {
    const site = await siteWith(newOut(), "a");
    await put(site.out, { ...files, _PENDING: { jobId: "a", mode: "append" } });
    delay(storeAt(site.out), writes, "out/_SUCCESS", () => discardAt(site, "a"));
    await site.writeManifest("a", "_SUCCESS", paced(["late"]), always);
    expect(await textAt(site.out, "_SUCCESS")).not.toBe("late");
    expect(entriesOf(site.out)).toEqual(Object.keys(files));
  });

  test.each([
    ["is stopped by the job whose turn it now is", always, "b"],
    ["is not disturbed by a job whose turn is over", never, "a"],
  ])("a manifest on its way %s", async (_, holds, winner) => {
    const site = await siteWith(newOut());
    delay(storeAt(site.out), writes, "out/_PENDING", () =>
      site.writeManifest("b", "_PENDING", paced(["b"]), holds),
    );
    await site.writeManifest("a", "_PENDING", paced(["a"]), always);
    expect([await textAt(site.out, "_PENDING"), entriesOf(site.out)]).toEqual([winner, ["_PENDING"]]);
  });
});

describe("a publication to a store", () => {
  const firstUpload = ({ tasks }: PublishRequest) => uploadOf("out", tasks[0]!.outputs[0]!);

  test("may fill a whole bucket", async () => {
    const out = outInStore().replace(/\/out$/, "");
    await checkDestination(out, { force: false });
    await publish(await uploadedJob(out));
    expect(storeAt(out).entries().sort()).toEqual(publishedNames);
  });

  test("explains in either phase that an upload has expired", async () => {
    const job = await uploadedJob(outInStore());
    await preparePublication(job);
    await storeAt(job.out).dropUpload(firstUpload(job));
    for (const phase of [preparePublication, commitPublication])
      await expect(phase(job)).rejects.toMatchObject({
        code: "OUTPUT_UNWRITABLE",
        message: expect.stringMatching(
          /^the output file out\/errors-map-00000.jsonl of a finished attempt is gone.*stale_uploads_expiry.*run the job again/,
        ),
        details: { path: job.out },
      });
  });

  test("refuses an upload of another size", async () => {
    const job = await uploadedJob(outInStore());
    await storeAt(job.out).uploadPart(firstUpload(job), 1, Buffer.from("ab"));
    await expect(preparePublication(job)).rejects.toThrow("has 2 bytes instead of 4");
  });

  test("refuses in either phase an output that has appeared meanwhile", async () => {
    const job = await uploadedJob(outInStore());
    await preparePublication(job);
    await put(job.out, oldFiles);
    for (const phase of [preparePublication, commitPublication])
      await expect(phase(job)).rejects.toThrow("already exists");
    expect(visibleIn(job.out)).toEqual(oldNames);
  });

  test("fails if its plan cannot be read, or an old file cannot be removed", async () => {
    const job = await replacingJob();
    await preparePublication(job);
    for (const [method, name] of [
      ["read", `.fanfold-${job.jobId}/plan`],
      ["removeIf", "extra"],
    ] as const) {
      delay(storeAt(job.out), [method], `out/${name}`, () => Promise.reject(new Error("denied")));
      await expect(commitPublication(job)).rejects.toThrow("denied");
    }
  });

  test("succeeds if only its cleanup fails, which the job's end repeats", async () => {
    const job = await uploadedJob(outInStore());
    const remove = vi.spyOn(storeAt(job.out), "remove");
    await publish(job, (step) => step === "write manifest" && remove.mockRejectedValue(new Error("denied")));
    remove.mockRestore();
    await discardDestination(job.out, job.jobId);
    await expectPublished(job);
  });

  test("gives up if its announcement never stays, and keeps the old output", async () => {
    const job = await replacingJob();
    await expect(publish(job, () => storeAt(job.out).remove("out/_PENDING"))).rejects.toThrow(
      "other jobs keep changing its manifest",
    );
    expect(visibleIn(job.out)).toEqual(oldNames);
  });

  test("leaves no upload of a manifest that it could not record", async () => {
    const site = await siteWith(outInStore(new MemoryStore()));
    vi.spyOn(storeAt(site.out), "write").mockRejectedValue(new Error("denied"));
    await expect(site.writeManifest("a", "_PENDING", paced(["a"]), always)).rejects.toThrow("denied");
    expect(entriesOf(site.out)).toEqual([]);
  });

  test("keeps the _PENDING of a further folder whose manifest was not written", async () => {
    const out = outInStore(Object.assign(new ConditionalStore(), { async writeIf() {} }));
    await put(out, { _PENDING: { jobId: "a" } });
    await expect(settlePending(out, "a")).rejects.toThrow("out/_SUCCESS");
    expect(entriesOf(out)).toEqual(["_PENDING"]);
  });
});

test("a manifest gets a new version in spite of one refusal, or of another writer, but not of lasting refusals", async () => {
  const store = new ConditionalStore();
  const [out, writeIf] = [outInStore(store), vi.spyOn(store, "writeIf").mockResolvedValueOnce()];
  await put(out, { _SUCCESS: "{}" });
  await renewVersion(store, "out");
  vi.spyOn(store, "read").mockRejectedValueOnce(new ObjectReplaced());
  await renewVersion(store, "out");
  expect(await textAt(out, "_SUCCESS")).toBe("{}\n");
  writeIf.mockResolvedValue();
  await expect(renewVersion(store, "out")).rejects.toThrow(
    "the store refuses conditional writes of out/_SUCCESS",
  );
  await put(out, { _SUCCESS: "" });
  await expect(renewVersion(store, "out"), "another program's marker").resolves.toBeUndefined();
});

describe("checking a location in a store", () => {
  async function check(files: Parameters<typeof put>[1], options: { force?: boolean; owner?: string } = {}) {
    const out = outInStore();
    await put(out.replace(/\/out$/, ""), files);
    return checkDestination(out, { force: false, ...options }).then(
      () => "accepted",
      ({ code, message, details }) => `${code} ${details.path}: ${message}`.replaceAll(out, "OUT"),
    );
  }

  test("accepts folder markers, staging and neighbours, but not an object of the same name", async () => {
    expect(await check({ out: "", "out/": "", "out/.fanfold-a/job": "", "out2/file": "x" })).toBe("accepted");
    expect(await check({ out: "x" })).toBe(
      "OUTPUT_UNWRITABLE OUT: OUT is an object, but the output must be a folder; remove it, or choose another name",
    );
  });

  test.each(["out/_SUCCESS", "out/_PENDING"])(
    "needs force for the files that %s lists, and respects an owner",
    async (name) => {
      const files = {
        [name]: { jobId: "old", jobName: "mine", files: listing("a"), replaces: ["b"] },
        "out/a": "",
        "out/b": "",
      };
      expect(await check(files)).toContain("OUTPUT_EXISTS OUT: The output folder OUT already exists.");
      expect(await check(files, { force: true, owner: "mine" })).toBe("accepted");
      expect(await check(files, { force: true, owner: "other" })).toContain(
        'OUTPUT_EXISTS OUT: OUT already exists, and may hold rows that the last run of "other"',
      );
    },
  );

  test.each([false, true])(
    "names three of the files that Fanfold did not write; force: %s",
    async (force) => {
      const files = { "out/a": "", "out/b": "", "out/c": "", "out/d": "" };
      expect(await check({ ...files, "out/_SUCCESS": "done" }, { force })).toContain(
        "did not write (_SUCCESS, a, b). Choose another",
      );
      expect(
        await check({ ...files, "out/_SUCCESS": { jobId: "old", files: listing("lost") } }, { force }),
      ).toContain("(a, b, c)");
    },
  );

  test("does not search an output with a manifest over 1 MiB, unless it is to be replaced", async () => {
    const files = (bytes: number) => ({
      "out/_SUCCESS": '{"jobId":"old","files":[]}'.padEnd(bytes),
      "out/mine": "",
    });
    expect(await check(files(2 ** 20 + 1))).toContain("already exists");
    expect(await check(files(2 ** 20))).toContain("(mine)");
    expect(await check(files(2 ** 20 + 1), { force: true })).toContain("(mine)");
  });

  test("does not take a manifest that it cannot read for another program's", async () => {
    const out = outInStore();
    await put(out, oldFiles);
    vi.spyOn(storeAt(out), "read").mockRejectedValue(new Error("denied"));
    await expect(checkDestination(out, { force: true, mode: "append" })).rejects.toMatchObject({
      code: "OUTPUT_UNWRITABLE",
      message: expect.stringContaining("denied"),
    });
  });
});

test("a replacement removes neither the names that it writes again, nor any outside the output", async () => {
  const out = outInStore();
  await put(out, {
    _SUCCESS: { jobId: "old", files: listing("again", "../a", "a/../../b", "a/..", "..a", "a..") },
  });
  expect(await all(replacedNames(storeAt(out), "out", paced(listing("again"))))).toEqual(["..a", "a.."]);
});

describe("a late worker in a store", () => {
  test("accepts the output that it finds if that is its own job's", async () => {
    const job = await uploadedJob(outInStore());
    const manifest = await preparePublication(job);
    const checkUnderLock = async () => void (await commitPublication(job));
    expect(await fileCommitter(job).commit({ ...job, checkUnderLock }, () => {})).toEqual(manifest);
    await expectPublished(job);
  });

  test("restores the manifest that it has removed from an output without files", async () => {
    const job = { ...(await replacingJob(outInStore(new MemoryStore()))), tasks: [] };
    delay(storeAt(job.out), ["remove"], "out/_SUCCESS", () => publish(job));
    await publish(job);
    expect([entriesOf(job.out), (await manifestAt(job.out)).jobId]).toEqual([["_SUCCESS"], job.jobId]);
  });

  test.each([
    ["announce", oldNames],
    ["withdraw the old manifest", oldNames.slice(1)],
    ["remove the old files", ["part-00000.tsv"]],
  ])("changes nothing more if its job begins to be discarded after %j", async (at, left) => {
    const job = await replacingJob();
    await preparePublication(job);
    const end = (step: string) => step === at && storeAt(job.out).remove(`out/.fanfold-${job.jobId}/job`);
    await expect(commitPublication(job, end)).rejects.toThrow("was replaced while it was published");
    expect(visibleIn(job.out).filter((name) => name !== "_PENDING")).toEqual(left);
  });
});
