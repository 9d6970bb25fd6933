/** Which of the files beside the data stop a run. */
import { mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it, vi } from "vitest";
import { from, jsonLines, parquet } from "../../packages/fanfold/dist/index.js";
import { folderOf, read, refusal } from "../formats/guessed-files.js";

const table = "shop,n\nUlm,1\n";

it("a hidden file stops a run only if it has the extension of the data", async () => {
  const dir = folderOf({ "a.csv": table, ".a.csv.swp": "x", ".~lock.a.csv#": "x", "_notes.txt": "x" });
  expect(await read(dir)).toEqual({ rows: [{ shop: "Ulm", n: 1 }], warnings: [] });
  mkdirSync(join(dir, "_old"));
  expect((await read(dir)).warnings).toEqual([expect.stringContaining("_old is not read")]);
  writeFileSync(join(dir, "_b.csv"), table);
  expect(await refusal(dir)).toContain("_b.csv is not read");
});

it.each([jsonLines, parquet])(
  "an unread partition column stops only a run that may use it: %o",
  async (format) => {
    const dir = folderOf({});
    mkdirSync(join(dir, "year=2024"));
    await from([{ n: 1 }, { n: 2 }]).save(join(dir, "year=2024", "a"), format());
    const rows = from(dir, format<{ n: number; year?: string }>());
    expect(await rows.count()).toBe(2);
    expect(await rows.map(({ n }) => String(n)).toArray()).toEqual(["1", "2"]);
    for (const using of [rows, rows.filter(({ n }) => n > 1), rows.map(({ year }) => year ?? "none")])
      await expect(using.toArray()).rejects.toThrow('lack "year", which is in the names of its folders');
  },
);

it("a glob leaves out the run's own output, unless that alone has the earlier rows", async () => {
  const dir = folderOf({ "a.csv": table, "b.csv": table });
  const all = join(dir, "all.csv");
  const merge = () => from(join(dir, "*.csv")).save(all, { force: true });
  for (let run = 0; run < 2; run += 1) expect((await merge()).rows).toBe(2);
  for (const name of ["a.csv", "b.csv"]) rmSync(join(dir, name));
  // A file system may give the same time to changes that are milliseconds apart.
  await vi.waitFor(() => {
    writeFileSync(join(dir, "c.csv"), table);
    expect(statSync(join(dir, "c.csv")).ctimeMs).toBeGreaterThan(statSync(all).ctimeMs);
  });
  await expect(merge()).rejects.toThrow("which this run replaces");
  expect(await from(all).count()).toBe(2);
});

it("names of files are rows if a function takes them as texts", async () => {
  const paths = [join(folderOf({ "a.csv": table }), "a.csv")];
  expect(
    await from(paths)
      .map((path) => readFileSync(path, "utf8"))
      .toArray(),
  ).toEqual([table]);
  for (const rows of [from(paths), from(paths as never as { n: number }[]).filter((row) => row.n > 0)])
    await expect(rows.count()).rejects.toThrow("these rows are names of files");
});
