import { createHash } from "node:crypto";
import {
  closeSync,
  existsSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
  writeSync,
} from "node:fs";
import { basename, dirname, join } from "node:path";
import { type Manifest, readManifest } from "@fanfold/stores";
import { describe, expect, test } from "vitest";
import { temporaryFolder } from "../../formats/test/files.js";
import {
  commitPublication,
  discardStaging,
  type PublishRequest,
  prepareAttemptOutputDir,
  preparePublication,
  publish,
  stagingDirOf,
  type WinningFile,
} from "../src/index.js";
import { fastDisk } from "./fast-disk.js";
import {
  crashAfter,
  expectPublished,
  finishedJob,
  linkedOut,
  oldNames,
  oldOutput,
  outputOf,
  publishedNames,
  stepsOf,
} from "./finished-job.js";

const folder = temporaryFolder();

describe("publishing", () => {
  test("makes the winners' files and a manifest of them appear, and removes everything else", async () => {
    const request = finishedJob();
    const manifest = await publish(request);
    expectPublished(request);
    expect(manifest).toEqual(readManifest(request.out));
    const { files, ...rest } = manifest;
    expect(rest).toEqual({
      fanfold: "0.1.0",
      jobId: "job-1",
      jobName: "a job",
      createdAt: "2026-01-02T03:04:05.000Z",
      counters: { seen: 3 },
      totals: { records: 2 },
    });
    expect(files[1]).toMatchObject({
      name: "part-00000.tsv",
      stage: "reduce",
      task: 0,
      attempt: 2,
      records: 1,
    });
  });

  test.each([
    ["a folder", () => undefined],
    ["a link", linkedOut],
  ])("keeps folders that are named by values, in %s, after a crash at any step", async (_, outOf) => {
    const place = "date=2026-12-21/country=a%2Fb";
    const names = [
      `${place}/part-00000.tsv`,
      `${place}/part-00001.tsv`,
      `errors/${place}/part-00001.jsonl`,
      `errors/${place}/part-map-00000.jsonl`,
    ];
    const finished = (options: Partial<PublishRequest>): PublishRequest => {
      const request = finishedJob(options);
      const moved = (file: WinningFile): WinningFile => {
        const path = join(dirname(file.path), place, basename(file.path));
        if (path.endsWith(".records")) return file;
        mkdirSync(dirname(path), { recursive: true });
        renameSync(file.path, path);
        return { ...file, path };
      };
      return {
        ...request,
        tasks: request.tasks.map((task) => ({ ...task, outputs: task.outputs.map(moved) })),
      };
    };
    const optionsOf = (): Partial<PublishRequest> => {
      const out = outOf();
      return out === undefined ? {} : { out };
    };
    const steps = await stepsOf(finished(optionsOf()));
    for (let step = 1; step <= steps.length; step += 3) {
      const request = finished(optionsOf());
      await crashAfter(request, step);
      const { files } = await publish(request);
      expect(files.map(({ name }) => name).sort()).toEqual(names);
      for (const name of names) expect(existsSync(join(request.out, name)), name).toBe(true);
      await publish(finished({ out: request.out, jobId: "job-2", force: true }));
      expect(readManifest(request.out).jobId).toBe("job-2");
    }
  });

  test("makes one file of those of tasks that shared a partition, after a crash at any step", async () => {
    const finished = (): PublishRequest => {
      const request = finishedJob();
      const [map, first, second] = request.tasks;
      const dir = prepareAttemptOutputDir(stagingDirOf(request.out, request.jobId), 1, 2, 1);
      const third = { ...second!, index: 2, outputs: [outputOf(dir, "part", ".tsv", "b\t2\nc\t3\n")] };
      const tasks = [first!, second!, third].map((task) => ({ ...task, partition: 0 }));
      return { ...request, tasks: [map!, ...tasks, { ...third, index: 3, partition: 1, outputs: [] }] };
    };
    const steps = await stepsOf(finished());
    expect(steps).toContain("join part-00000.tsv");
    for (let step = 1; step <= steps.length; step += 1) {
      const request = finished();
      await crashAfter(request, step);
      const { files } = await publish(request);
      const text = readFileSync(join(request.out, "part-00000.tsv"), "utf8");
      expect(text).toBe("a\t1\nb\t2\nc\t3\n");
      const sha256 = createHash("sha256").update(text).digest("hex");
      expect(files.find(({ name }) => name === "part-00000.tsv")).toEqual({
        ...{ name: "part-00000.tsv", bytes: 12, records: 3, sha256 },
        ...{ stage: "reduce", task: 0, attempt: 2 },
      });
      // Typed records are read in the order of tasks.
      expect(readdirSync(request.recordsDir!).sort()).toEqual(
        [0, 1].map((task) => `records-0000${task}.records`),
      );
    }
  });

  test("without a place for them, records files go with the staging folder", async () => {
    const { recordsDir, ...request } = finishedJob();
    await publish(request);
    expect(readdirSync(request.out).sort()).toEqual(publishedNames);
    expect(existsSync(recordsDir!)).toBe(false);
  });

  test("takes nothing through a link, of a winner or of its folder", async () => {
    for (const isFolder of [false, true]) {
      const request = finishedJob();
      const [, task] = request.tasks;
      const [winner] = task?.outputs ?? [];
      const path = winner?.path ?? "";
      const elsewhere = join(request.out, "..", "elsewhere");
      mkdirSync(elsewhere);
      const moved = isFolder ? dirname(path) : path;
      renameSync(moved, join(elsewhere, basename(moved)));
      symlinkSync(join(elsewhere, basename(moved)), moved);
      const error = await publish(request).catch((thrown: unknown) => thrown);
      expect(error).toMatchObject({ code: "PATH_ESCAPES" });
      expect(existsSync(request.out)).toBe(false);
      expect(existsSync(join(elsewhere, basename(moved)))).toBe(true);
    }
  });

  test("leaves out whatever else lies in the folder that is to be published", async () => {
    const request = finishedJob();
    const prepared = join(stagingDirOf(request.out, request.jobId), "publish");
    mkdirSync(join(prepared, "folder"), { recursive: true });
    writeFileSync(join(prepared, "part-00007.tsv"), "stray\n");
    await publish(request);
    expectPublished(request);
  });

  test("never takes a records file of an earlier job for its own", async () => {
    const request = finishedJob();
    mkdirSync(request.recordsDir!, { recursive: true });
    writeFileSync(join(request.recordsDir!, "records-00000.records"), "Z");
    await publish(request);
    expect(readFileSync(join(request.recordsDir!, "records-00000.records"), "utf8")).toBe("A");
  });

  test.runIf(fastDisk)("keeps records files on another filesystem too", async () => {
    const request = finishedJob({ recordsDir: join(folder, "records") });
    await publish(request);
    expectPublished(request);
  });

  test("again, after it was done, changes nothing", async () => {
    const request = finishedJob();
    const manifest = await publish(request);
    expect(await publish(request)).toEqual(manifest);
    expectPublished(request);
  });

  test.each([false, true])(
    "that crashes after any step is finished by a repetition (replacing: %s)",
    async (force) => {
      const rehearsal = finishedJob({ force });
      if (force) oldOutput(rehearsal);
      const steps = await stepsOf(rehearsal);
      expect(steps.length).toBeGreaterThan(12);
      for (let step = 1; step <= steps.length; step += 1) {
        const request = finishedJob({ force });
        if (force) oldOutput(request);
        await crashAfter(request, step);
        const isDecided = step >= steps.indexOf("rename") + 1;
        const names = existsSync(request.out) ? readdirSync(request.out).sort() : [];
        const isMovedAside = force && step === steps.indexOf("move the old output aside") + 1;
        const before = force && !isMovedAside ? oldNames : [];
        expect(names, `readers after "${steps[step - 1]}"`).toEqual(isDecided ? publishedNames : before);
        await publish(request);
        expectPublished(request);
      }
    },
  );

  test("begun for an attempt that died, and repeated for its successor, shows the files of one alone", async () => {
    const died = ({ out, jobId, tasks, ...rest }: PublishRequest): PublishRequest => {
      const dir = join(stagingDirOf(out, jobId), "attempts", "1-0-1");
      const task = { ...tasks[1]!, attempt: 1, outputs: [outputOf(dir, "other", ".tsv", "b\n")] };
      return { ...rest, out, jobId, tasks: [tasks[0]!, task, tasks[2]!] };
    };
    const steps = await stepsOf(died(finishedJob()));
    const shown = new Set<string>();
    for (let step = 1; step <= steps.length; step += 1) {
      const successor = finishedJob();
      await crashAfter(died(successor), step);
      const files = (await publish(successor)).files.map(({ name }) => name).sort();
      expect(readdirSync(successor.out).sort()).toEqual(["_SUCCESS", ...files]);
      shown.add(files.filter((name) => name.endsWith("-00000.tsv")).join());
    }
    expect([...shown].sort()).toEqual(["other-00000.tsv", "part-00000.tsv"]);
  });

  test("that crashes again and again, a step later each time, is finished in the end", async () => {
    const request = finishedJob({ force: true });
    oldOutput(request);
    let step = 1;
    let isDone = false;
    while (!isDone) {
      let done = 0;
      isDone = await publish(request, () => {
        done += 1;
        if (done === step) throw new Error("crashed");
      }).then(
        () => true,
        () => false,
      );
      step += 1;
    }
    expectPublished(request);
  });

  test("by two leaders at the same time gives one whole output", async () => {
    for (const force of [false, true]) {
      const request = finishedJob({ force });
      if (force) oldOutput(request);
      const results = await Promise.allSettled([publish(request), publish(request)]);
      expect(results.some((result) => result.status === "fulfilled")).toBe(true);
      await publish(request);
      expectPublished(request);
    }
  });

  test("whose last rename fails keeps what it has prepared, for whoever tries again", async () => {
    const request = finishedJob({ force: true });
    oldOutput(request);
    const failing = publish(request, (step) => {
      if (step === "move the old output aside") writeFileSync(request.out, "somebody's file");
    });
    await expect(failing).rejects.toMatchObject({ code: "OUTPUT_UNWRITABLE" });
    rmSync(request.out);
    await publish(request);
    expectPublished(request);
  });

  test("with force, repeated after a later job has replaced the output, leaves that one alone", async () => {
    const early = finishedJob({ force: true, jobId: "early" });
    await crashAfter(early, (await stepsOf(finishedJob())).indexOf("rename") + 1);
    await publish(finishedJob({ force: true, jobId: "late", out: early.out }));
    await expect(commitPublication(early)).rejects.toMatchObject({ code: "OUTPUT_UNWRITABLE" });
    expect(readManifest(early.out).jobId).toBe("late");
    expect(readdirSync(early.out).sort()).toEqual(publishedNames);
  });

  test("refuses an existing output without force, and leaves it as it is", async () => {
    const request = finishedJob();
    oldOutput(request);
    await expect(publish(request)).rejects.toMatchObject({
      code: "OUTPUT_EXISTS",
      details: { path: request.out },
    });
    expect(readdirSync(request.out).sort()).toEqual(oldNames);
    // Already as its vote: after the decision it would be too late to say so.
    await expect(preparePublication(request)).rejects.toMatchObject({ code: "OUTPUT_EXISTS" });
    const inTheWay = finishedJob({ force: true });
    writeFileSync(inTheWay.out, "a file");
    await expect(preparePublication(inTheWay)).rejects.toMatchObject({ code: "OUTPUT_UNWRITABLE" });
    const late = finishedJob();
    const crashing = publish(late, (step) => {
      if (step === "sync folder") oldOutput(late);
    });
    await expect(crashing).rejects.toMatchObject({ code: "OUTPUT_EXISTS" });
    expect(readFileSync(join(late.out, "part-00000.tsv"), "utf8")).toBe("old\n");
  });

  test("of two jobs to the same target lets one win, whole", async () => {
    const first = finishedJob({ jobId: "first" });
    const second = finishedJob({ jobId: "second", out: first.out });
    const results = await Promise.allSettled([publish(first), publish(second)]);
    const won = results.filter((result) => result.status === "fulfilled");
    expect(won).toHaveLength(1);
    expect(
      results.filter((result) => result.status === "rejected").map((result) => result.reason.code),
    ).toEqual(["OUTPUT_EXISTS"]);
    expect(readManifest(first.out)).toEqual((won[0] as PromiseFulfilledResult<Manifest>).value);
    expect(readdirSync(first.out).sort()).toEqual(publishedNames);
  });

  test("refuses files that are gone, of another size, links, or outside of the staging folder", async () => {
    const change = async (edit: (file: WinningFile) => WinningFile): Promise<unknown> => {
      const request = finishedJob();
      const tasks = request.tasks.map((task) => ({
        ...task,
        outputs: task.outputs.map((file) => edit(file)),
      }));
      const code = await publish({ ...request, tasks }).catch((error) => error.code);
      expect(existsSync(request.out)).toBe(false);
      return code;
    };
    const secret = join(folder, "secret");
    writeFileSync(secret, "s");
    expect(await change((file) => ({ ...file, bytes: file.bytes + 1 }))).toBe("OUTPUT_UNWRITABLE");
    expect(await change((file) => ({ ...file, path: `${file.path}x` }))).toBe("OUTPUT_UNWRITABLE");
    expect(await change((file) => ({ ...file, path: secret, bytes: 1 }))).toBe("MESSAGE_INVALID");
    expect(await change((file) => ({ ...file, path: `${file.path}/../../../../secret` }))).toBe(
      "MESSAGE_INVALID",
    );
    expect(await change((file) => ({ ...file, name: "../up" }))).toBe("OUTPUT_NAME_INVALID");
    const request = finishedJob();
    const linked = request.tasks[1]!.outputs[0]!;
    rmSync(linked.path);
    writeFileSync(secret, "x".repeat(linked.bytes));
    symlinkSync(secret, linked.path);
    await expect(publish(request)).rejects.toMatchObject({ code: "PATH_ESCAPES" });
  });
});

describe("a published output", () => {
  test("stays as its manifest says when a zombie goes on writing to what it had open", async () => {
    const request = finishedJob();
    const loser = join(stagingDirOf(request.out, request.jobId), "attempts", "1-0-1", "part.tsv");
    const zombie = openSync(loser, "r+");
    try {
      await publish(request);
      writeSync(zombie, "what a zombie writes\n");
    } finally {
      closeSync(zombie);
    }
    expectPublished(request);
    const [first] = readManifest(request.out).files.filter(({ name }) => name === "part-00000.tsv");
    expect(first).toMatchObject({ task: 0, attempt: 2 });
  });
});

describe("discarding", () => {
  test("removes what was prepared, may be repeated, and leaves an existing output alone", () => {
    const request = finishedJob();
    oldOutput(request);
    discardStaging(request.out, request.jobId);
    discardStaging(request.out, request.jobId);
    expect(existsSync(stagingDirOf(request.out, request.jobId))).toBe(false);
    expect(readdirSync(request.out).sort()).toEqual(oldNames);
  });

  test("puts back an output that was moved aside", async () => {
    const request = finishedJob({ force: true });
    oldOutput(request);
    const steps = await stepsOf(finishedJob({ force: false }));
    await crashAfter(request, steps.indexOf("sync folder") + 2);
    expect(existsSync(request.out)).toBe(false);
    discardStaging(request.out, request.jobId);
    expect(readFileSync(join(request.out, "extra"), "utf8")).toBe("old\n");
  });

  test("leaves no folder for a zombie attempt to write to", () => {
    const request = finishedJob();
    const staging = stagingDirOf(request.out, request.jobId);
    discardStaging(request.out, request.jobId);
    expect(() => prepareAttemptOutputDir(staging, 1, 0, 7)).toThrow(
      expect.objectContaining({ code: "OUTPUT_UNWRITABLE" }),
    );
    expect(existsSync(staging)).toBe(false);
  });
});
