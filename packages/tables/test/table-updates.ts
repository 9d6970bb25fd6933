/** Tests of `append` and `replace-partitions` that hold wherever the output is. */
import { spawnSync } from "node:child_process";
import { mkdtempSync } from "node:fs";
import { join } from "node:path";
import { createSinkFactory } from "@fanfold/formats";
import { csv, inFolders, type Writer } from "@fanfold/job";
import { isInStore } from "@fanfold/stores";
import { expect, test } from "vitest";
import { breadthIf } from "../../../test/tags.js";
import { recordsOf, temporaryFolder } from "../../formats/test/files.js";
import {
  checkDestination,
  commitPublication,
  deliverOutputs,
  discardDestination,
  type PublishRequest,
  planSplits,
  prepareAttemptOutputDir,
  prepareDestination,
  preparePublication,
  publish,
  stagingDirOf,
} from "../src/index.js";
import { siteOf } from "../src/output/destination.js";
import { fixtureDisk } from "./fast-disk.js";

const scratch = temporaryFolder(fixtureDisk);
const table = inFolders(["day"], csv());
const deadPid = spawnSync(process.execPath, ["--version"]).pid;
let jobs = 0;

export interface Place {
  newOut(): string;
  /** Everything that the output and its staging take up, also uploads. Files of the output are named relative to it. */
  entriesOf(out: string): Promise<string[]>;
  /** Set for a further store, whose costly tests get the tag `breadth`. */
  readonly isFurther?: boolean;
}

/** Returns what the listing tells of an append without a key, if its input is known by its rows. */
export function originOf(
  rows: readonly unknown[],
  { mode, once, loading }: Partial<PublishRequest>,
): Pick<PublishRequest, "basis"> {
  const origin = { asked: JSON.stringify(rows), names: [], found: "files" };
  return mode === "append" && (once ?? loading) === undefined
    ? { basis: { tables: [], sinks: [], origin } }
    : {};
}

/** A pipeline whose one task has written rows such as "mon a" to the table `sales`. With `keepsNames`, its files have no job id, as those of `wholeFiles()`. */
export async function nightlyJob(
  out: string,
  rows: string[],
  { keepsNames, ...options }: Partial<PublishRequest> & { keepsNames?: boolean } = {},
  writer = table as Writer,
  hasOwner = true,
): Promise<PublishRequest> {
  const jobId = `night${jobs++}`;
  await checkDestination(out, { force: false, ...options });
  await prepareDestination(out, jobId, hasOwner);
  const dir = isInStore(out)
    ? mkdtempSync(join(scratch, "task-"))
    : prepareAttemptOutputDir(stagingDirOf(out, jobId), 0, 0, 1);
  const sink = createSinkFactory().open(writer.writer, join(dir, "sales"));
  for (const [day, item] of rows.map((row) => row.split(/ (?=\w+$)/))) sink.writeValue({ day, item });
  await sink.settled?.();
  const task = { stage: "map", index: 0 } as const;
  const attempt = { attempt: "a", jobId, out, task, inFolders: true, isShared: false, onProgress() {} };
  const outputs = await deliverOutputs(
    { ...attempt, isUpdate: options.mode !== undefined || (options.force === true && !keepsNames) },
    [{ ...sink.close(), name: "sales" }],
  );
  const about = { jobName: "nightly", fanfoldVersion: "0.1.0", createdAt: "2026-01-02T03:04:05.000Z" };
  const totals = { records: rows.length, bytes: outputs[0]!.bytes };
  return {
    ...about,
    out,
    jobId,
    force: false,
    tasks: [{ ...task, attempt: 1, outputs }],
    counters: {},
    totals,
    inFolders: true,
    outputNames: ["sales"],
    ...originOf(rows, options),
    ...options,
  };
}

export async function rowsIn(input: string): Promise<string[]> {
  const splits = await planSplits({ inputs: [input], reader: table.reader, splitBytes: undefined });
  const found = await recordsOf(
    table.reader,
    splits.flatMap(({ ranges }) => ranges),
  );
  return found
    .map(({ record }) => record as Record<string, string>)
    .map(({ day, item }) => `${day} ${item}`)
    .sort();
}

/** Returns false if the publication has fewer steps. If `isKilled`, the job belongs to a process that is gone. */
export async function crashes(request: PublishRequest, step: number, isKilled: boolean): Promise<boolean> {
  const { staging } = await siteOf(request.out);
  const { text } = (await staging.owner(request.jobId))!;
  if (isKilled) await staging.setOwner(request.jobId, text.replace(/^\d+/, String(deadPid)));
  let steps = 0;
  await publish(request, () => {
    steps += 1;
    if (steps >= step) throw new Error("crashed");
  }).catch(() => undefined);
  return steps >= step;
}

export function testUpdates({ newOut, entriesOf, isFurther = false }: Place, isThorough = true): void {
  const thorough = test.runIf(isThorough);
  const costly = breadthIf(isFurther);
  const before = ["mon a", "tue b"];
  const night = ["tue c", "wed d"];
  const after = {
    append: ["mon a", "tue b", "tue c", "wed d"],
    "replace-partitions": ["mon a", "tue c", "wed d"],
  };
  const modes = ["append", "replace-partitions"] as const;

  async function oldTable(): Promise<string> {
    const out = newOut();
    await publish(await nightlyJob(out, before));
    return out;
  }

  /** The manifest names exactly what is there, and nothing else is left. */
  async function expectTable(out: string, rows: string[]): Promise<void> {
    expect(await rowsIn(`${out}/sales`)).toEqual(rows);
    const names = ["_SUCCESS"];
    let totals: unknown;
    for await (const part of (await siteOf(out)).files.parts("_SUCCESS")) {
      names.push(...(part.files ?? []).map(({ name }) => name));
      totals = part.totals;
    }
    expect((await entriesOf(out)).sort()).toEqual(names.sort());
    expect(totals).toMatchObject({ records: rows.length });
  }

  test.each(isThorough ? modes : modes.slice(1))(
    "%s: a job that is killed after any step shows the old or the new table, and the next run completes it",
    costly,
    async (mode) => {
      const seen = new Set<string>();
      for (let step = 1; ; step += 1) {
        const out = await oldTable();
        if (!(await crashes(await nightlyJob(out, night, { mode }), step, true))) break;
        const rows = await rowsIn(`${out}/sales`);
        expect([before, after[mode]], `step ${step}`).toContainEqual(rows);
        for (const input of [out, `${out}/*/day=*/*.csv`, out.replace(/\/[^/]*$/, "")])
          expect(await rowsIn(input), input).toEqual(rows);
        seen.add(String(rows));
        await publish(await nightlyJob(out, night, { mode }));
        await expectTable(out, after[mode]);
      }
      expect(seen.size).toBe(2);
    },
  );

  thorough(
    "another worker finishes an update from any step, and a discarded one is undone unless it has committed",
    async () => {
      const mode = "replace-partitions";
      for (let step = 1; ; step += 1) {
        const [finished, discarded] = [
          await nightlyJob(await oldTable(), night, { mode }),
          await nightlyJob(await oldTable(), night, { mode }),
        ];
        if (!(await crashes(finished, step, false))) break;
        expect((await publish(finished)).files).toHaveLength(2);
        await expectTable(finished.out, after[mode]);
        await crashes(discarded, step, false);
        const rows = await rowsIn(discarded.out);
        await discardDestination(discarded.out, discarded.jobId);
        await expectTable(discarded.out, rows);
      }
    },
  );

  test(
    "jobs that update one new table at once all arrive, also if two workers publish each",
    costly,
    async () => {
      const out = newOut();
      const rows = ["fri a", "mon a", "thu a", "tue a"];
      const requests = await Promise.all(rows.map((row) => nightlyJob(out, [row], { mode: "append" })));
      await Promise.all([...requests, ...requests].map((request) => publish(request)));
      await expectTable(out, rows);
    },
  );

  thorough(
    "an append that is finished is not taken for an interrupted one, nor is one with other rows",
    async () => {
      const out = newOut();
      for (const _ of [1, 2]) await publish(await nightlyJob(out, ["mon a"], { mode: "append" }));
      const killed = await nightlyJob(out, ["mon b"], { mode: "append" });
      await crashes(killed, 1, true);
      await publish(killed, (step) => {
        if (step === "remove staging") throw new Error("crashed");
      }).catch(() => undefined);
      await publish(await nightlyJob(out, ["mon c"], { mode: "append" }));
      await expectTable(out, ["mon a", "mon a", "mon b", "mon c"]);
    },
  );

  thorough(
    "force replaces a table whose update, or replacement, was killed after any step",
    costly,
    async () => {
      for (const killed of [
        { mode: "replace-partitions" },
        { force: true },
        { force: true, keepsNames: true },
      ] as const) {
        for (let step = 1; ; step += 1) {
          const out = await oldTable();
          if (!(await crashes(await nightlyJob(out, night, killed), step, true))) break;
          await publish(await nightlyJob(out, ["sun z"], { force: true }));
          await expectTable(out, ["sun z"]);
        }
      }
    },
  );

  test("a failed replacement leaves the old rows or the new ones after any step", costly, async () => {
    const seen = new Set<string>();
    for (let step = 1; ; step += 1) {
      const failed = await nightlyJob(await oldTable(), night, { force: true });
      if (!(await crashes(failed, step, false))) break;
      // On a disk, the old folder is aside for a moment, and the discard puts it back.
      if (isInStore(failed.out))
        expect([before, night], `step ${step}`).toContainEqual(await rowsIn(failed.out));
      await discardDestination(failed.out, failed.jobId);
      const rows = await rowsIn(failed.out);
      await expectTable(failed.out, rows);
      seen.add(String(rows));
    }
    expect([...seen]).toEqual([String(before), String(night)]);
  });

  test.each([
    ["replaced it", { jobName: "weekly", force: true }, ["sun z"]],
    ["appended to it", { mode: "append" }, [...before, "sun z"].sort()],
  ] as const)(
    "a job that replaces only its own output leaves it if another has %s meanwhile",
    async (_, how, rows) => {
      const out = await oldTable();
      const own = { force: true, owner: "nightly" };
      await publish(await nightlyJob(out, before, own));
      const late = await nightlyJob(out, night, own);
      await preparePublication(late);
      await publish(await nightlyJob(out, ["sun z"], how));
      await expect(commitPublication(late)).rejects.toMatchObject({ code: "OUTPUT_EXISTS" });
      await discardDestination(out, late.jobId);
      await expectTable(out, [...rows]);
    },
  );

  test("files in other folders or of another format are refused, and the table stays", async () => {
    const out = await oldTable();
    const request = await nightlyJob(out, night, { mode: "append" }, inFolders(["item"], csv()));
    await expect(publish(request)).rejects.toThrow(
      /has \.csv files partitioned by day.*writes \.csv files partitioned by item/,
    );
    await discardDestination(out, request.jobId);
    await expectTable(out, before);
  });

  test("a reader warns of a listed file that is missing, if it would have read that file", async () => {
    const out = await oldTable();
    const warningsOf = async (input: string) => {
      const warnings: string[] = [];
      await planSplits({
        inputs: [input],
        reader: table.reader,
        splitBytes: undefined,
        warn: ({ text }) => warnings.push(text),
      });
      return warnings;
    };
    expect(await warningsOf(out)).toEqual([]);
    await (await siteOf(out)).removeFiles(["sales/day=tue/part-00000.csv"], async () => true);
    for (const input of [out, `${out}/sales`])
      expect(await warningsOf(input)).toEqual([
        expect.stringContaining("lists sales/day=tue/part-00000.csv, which is missing"),
      ]);
    expect(await warningsOf(`${out}/sales/day=mon`)).toEqual([]);
  });

  test("a run without rows replaces nothing, also in a table without partitions", async () => {
    const out = newOut();
    const options = { mode: "replace-partitions" } as const;
    await publish(await nightlyJob(out, ["mon a"], options, csv()));
    const empty = await nightlyJob(out, [], options, csv());
    await publish(empty);
    await publish({ ...(await nightlyJob(out, [], options, csv())), tasks: [] });
    const splits = await planSplits({
      inputs: [`${out}/sales`],
      reader: csv().reader,
      splitBytes: undefined,
    });
    const found = await recordsOf(
      csv().reader,
      splits.flatMap(({ ranges }) => ranges),
    );
    expect(found.map(({ record }) => ({ ...(record as object) }))).toEqual([{ day: "mon", item: "a" }]);
  });

  test("a table without partitions is not replaced by one partition", async () => {
    const out = newOut();
    await publish(await nightlyJob(out, before, {}, csv()));
    await expect(publish(await nightlyJob(out, night, { mode: "replace-partitions" }))).rejects.toThrow(
      "files without folders",
    );
  });

  thorough(
    "a first publication that was killed after any step is removed or found complete by the next run",
    costly,
    async () => {
      for (let step = 1; ; step += 1) {
        const out = newOut();
        if (!(await crashes(await nightlyJob(out, before), step, true))) break;
        const again = await nightlyJob(out, before).catch((error) => {
          expect(error.code).toBe("OUTPUT_EXISTS");
        });
        if (again) await publish(again);
        await expectTable(out, before);
      }
    },
  );

  thorough("a partition does not replace others of the same millisecond", async () => {
    const out = newOut();
    const at = (rest: string): string => `2026-12-21 10:00:00.${rest}`;
    await publish(await nightlyJob(out, ["123 a", "123450 b", "123450001 c"].map(at)));
    await publish(await nightlyJob(out, [at("12345 d")], { mode: "replace-partitions" }));
    await expectTable(out, ["123 a", "12345 d", "123450001 c"].map(at));
  });

  thorough("a partition is replaced under the name that an earlier release gave its time", async () => {
    const out = newOut();
    await publish(await nightlyJob(out, ["2026-12-21T10:00:00.000Z a", "2026-12-21 b", "2026-12-22 c"]));
    const rows = ["2026-12-21 00:00:00 d", "2026-12-21 10:00:00 e"];
    await publish(await nightlyJob(out, rows, { mode: "replace-partitions" }));
    await expectTable(out, [...rows, "2026-12-22 c"]);
  });
}
