/** Readers and updates of a table live with retention, and with appends during a listing. */
import { mkdirSync, renameSync, rmSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { csv, inFolders, newFiles, type ReaderSpec, type Warning } from "@fanfold/job";
import { filesAt, listAll } from "@fanfold/stores";
import { describe, expect, test, vi } from "vitest";
import { withWarnings } from "../../formats/test/warnings.js";
import { publish } from "../src/index.js";
import { listInputFiles } from "../src/input/input-files.js";
import { openLoad } from "../src/input/run-load.js";
import { storedTable } from "../src/output/updates/stored-table.js";
import { entriesOf, outInStore, outOnDisk, put, storeAt } from "./output/places.js";
import { nightlyJob, rowsIn } from "./table-updates.js";

async function update(
  out: string,
  rows: string[],
  mode: "append" | "replace-partitions" = "append",
): Promise<Warning[]> {
  const warnings: Warning[] = [];
  await publish(await nightlyJob(out, rows, { mode, warn: (each) => warnings.push(each) }));
  return warnings;
}

async function readerCodes(out: string): Promise<string[]> {
  const codes: string[] = [];
  await listInputFiles([`${out}/sales`], { warn: ({ code }) => codes.push(code) });
  return codes;
}

async function remove(out: string, day: string, count?: number): Promise<string[]> {
  const files = await filesAt(out);
  const names = (await listAll(files, `sales/day=${day}`)).slice(0, count).map(({ name }) => name);
  await files.remove(names);
  return names;
}

const report = (text: RegExp) => [{ code: "COMMIT_REPORT", text: expect.stringMatching(text) }];
const manifestAt = async (out: string) => JSON.parse((await (await filesAt(out)).note("_SUCCESS"))!.text);
const look = (out: string, wanted?: string[]) =>
  storedTable({ out, jobId: "next" }, "sales", csv().writer, wanted);

describe.each([
  ["on a disk", outOnDisk],
  ["in a store", outInStore],
])("%s", (_, newOut) => {
  async function table(): Promise<string> {
    const out = newOut();
    await update(out, ["d1 a", "d2 b"]);
    await update(out, ["d1 c", "d2 d"]);
    return out;
  }

  test.each([
    ["append", "d3 e"],
    ["append", "d1 late"],
    ["replace-partitions", "d3 e"],
  ] as const)("an expired partition is only advice, and %s of %s ends that", async (mode, row) => {
    const out = await table();
    await remove(out, "d1");
    expect(await readerCodes(out)).toEqual(["EXTRAS_LEFT_OUT"]);
    expect(await update(out, [row], mode)).toEqual(report(/sales\/day=d1 were deleted.*files: 2, rows: 2/));
    expect(await readerCodes(out)).toEqual([]);
    expect(await rowsIn(out)).toEqual(["d2 b", "d2 d", row].sort());
    expect(await manifestAt(out)).toMatchObject({ files: { length: 3 }, totals: { records: 3 } });
    expect(await update(out, ["d2 f"], mode)).toEqual([]);
  });

  test("a lost file beside an expired partition keeps warning", async () => {
    const out = await table();
    await remove(out, "d1");
    await remove(out, "d2", 1);
    expect(await readerCodes(out)).toEqual(["DATA_LEFT_OUT"]);
    await update(out, ["d3 e"]);
    expect(await readerCodes(out)).toEqual(["DATA_LEFT_OUT"]);
  });

  test("an output that was written at once must have all its partitions", async () => {
    const out = newOut();
    await publish(await nightlyJob(out, ["d1 a", "d2 b"]));
    await remove(out, "d1");
    expect(await readerCodes(out)).toEqual(["DATA_LEFT_OUT"]);
  });

  test.each([{ mode: "replace-partitions" }, { force: true }] as const)(
    "a restored partition is read, and replaced by %j",
    async (how) => {
      const out = await table();
      const [name] = await remove(out, "d1");
      await update(out, ["d3 e"]);
      await update(out, ["d3 e"], "replace-partitions");
      await put(out, { [name!]: "item\nrestored\n" });
      expect(await rowsIn(out)).toContain("d1 restored");
      await publish(await nightlyJob(out, ["d1 f"], how));
      expect((await rowsIn(out)).filter((row) => row.startsWith("d1"))).toEqual(["d1 f"]);
    },
  );

  test("new files follow a table whose first files have expired", async () => {
    const out = newOut();
    await publish(
      await nightlyJob(out, ["d1 a", "d2 b"], {}, inFolders(["day"], csv({ compression: "gzip" }))),
    );
    await remove(out, "d1");
    expect(await look(out)).toMatchObject({ extension: ".csv.gz", header: "item" });
  });
});

test.each<[string, (folder: string, away: string) => void]>([
  ["a link", (folder, away) => symlinkSync(away, folder)],
  ["a broken link", (folder, away) => symlinkSync(`${away}-unmounted`, folder)],
  ["an empty folder", (folder) => mkdirSync(folder)],
])("a partition that is %s stays in the manifest", async (_, replace) => {
  const out = outOnDisk();
  await update(out, ["d1 a"]);
  renameSync(`${out}/sales/day=d1`, `${out}-cold`);
  replace(`${out}/sales/day=d1`, `${out}-cold`);
  expect(await update(out, ["d2 b"])).toEqual([]);
  expect((await manifestAt(out)).files).toHaveLength(2);
});

/** Calls `act` after each listing of the table `sales` in a store, except those that `act` makes. */
function afterListings(out: string, act: () => Promise<unknown>): void {
  const store = storeAt(out);
  const list = store.list.bind(store);
  let isActing = false;
  store.list = async function* (prefix) {
    yield* list(prefix);
    if (isActing || !prefix.includes("out/sales/")) return;
    isActing = true;
    await act().finally(() => {
      isActing = false;
    });
  };
}

test("expired partitions cost an update one listing, and stay listed if that fails", async () => {
  const out = outInStore();
  await update(out, ["new a", ...Array.from({ length: 40 }, (_, n) => `d${n} a`)]);
  await remove(out, "d");
  const listed = vi.fn(async () => {}).mockRejectedValueOnce(new Error("forbidden"));
  afterListings(out, listed);
  const find = vi.spyOn(storeAt(out), "find");
  expect(await update(out, ["new b"])).toEqual([]);
  expect(await update(out, ["new c"])).toEqual(report(/files: 40/));
  expect(listed).toHaveBeenCalledTimes(2);
  expect(find.mock.calls.filter(([key]) => key.includes("day=d"))).toEqual([]);
});

test("a reader lists again after each append, warns once, and gives up in the end", async () => {
  const out = outInStore();
  await update(out, ["d1 a"]);
  let left = 2;
  afterListings(out, async () => left-- > 0 && update(out, ["d2 b"]));
  const [warn, lacking] = [vi.fn(), outOnDisk()];
  await update(lacking, ["d1 a"]);
  rmSync(join(lacking, entriesOf(lacking).at(-1)!));
  expect(await listInputFiles([lacking, `${out}/sales`], { warn })).toHaveLength(3);
  expect(warn.mock.calls).toMatchObject([[{ code: "DATA_LEFT_OUT" }]]);
  left = 10;
  await expect(listInputFiles([`${out}/sales`])).rejects.toMatchObject({ code: "INPUT_CHANGED" });
});

test("newFiles() on a disk chooses again after an append, and counts each file once", async () => {
  const [out, target] = [outOnDisk(), outOnDisk()];
  await update(out, ["d1 a", "d2 b"]);
  const load = await openLoad({
    out: target,
    name: "copy",
    reload: [],
    marks: [{ output: "part", place: target, mark: 0 }],
    recover: [],
    warn() {},
  });
  const reader = newFiles(csv(), { minAge: "0s", maxFiles: 1 }).reader as ReaderSpec;
  const selection = load.files.selection({ inputs: [out], reader });
  const choose = vi.fn(selection.choose).mockImplementationOnce(async (files) => {
    await update(out, ["d3 c"]);
    return selection.choose(files);
  });
  expect(await listInputFiles([out], { selection: { ...selection, choose } })).toHaveLength(1);
  expect(await load.end(true)).toMatchObject({ load: { waiting: 2 } });
});

test("looking for a column that an old CSV file lacks gives no warning", async () => {
  const out = outOnDisk();
  await update(out, ["d1 a"]);
  expect((await withWarnings(() => look(out, ["added"]))).warnings).toBe("");
});
