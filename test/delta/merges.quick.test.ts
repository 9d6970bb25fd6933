/** A merge into a Delta table deletes and erases only what the job's rows ask for. */
import { cpSync, mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { delta, from, jsonLines, newFiles, optional, struct } from "fanfold";
import { describe, expect, it } from "vitest";
import { Project } from "../loading/project.js";

const fields = { id: "int32", shelf: "string", note: "string?" } as const;
const append = { mode: "append", onWarning: (): void => undefined } as const;
const books = (...ids: number[]): object[] => ids.map((id) => ({ id, shelf: "a", note: `n${id}` }));
const columnOf = async (table: string, name: keyof typeof fields): Promise<unknown[]> =>
  (await from(table, delta({ fields })).orderBy("id").toArray()).map((row) => row[name] ?? null);

async function stocked(): Promise<Project> {
  const project = new Project();
  await from(books(1, 2, 3)).save(project.table, delta({ fields }));
  return project;
}

/** Returns a step during which another writer appends the book 8. */
function overtaking(table: string): <T>(row: T) => Promise<T> {
  let other: Promise<unknown> | undefined;
  return async (row) => {
    other ??= from(books(8)).save(table, delta({ fields }), append);
    await other;
    return row;
  };
}

describe("combine", () => {
  const totals = {
    page: "string",
    hits: "int32?",
    spent: "decimal(20,2)?",
    first: "date?",
    note: "string",
  } as const;
  const output = delta({
    fields: totals,
    upsert: "page",
    combine: { hits: "sum", spent: "sum", first: "min" },
  });
  const day = (text: string): Date => new Date(`2026-03-${text}`);

  it("adds the rows of each key once, exactly, and without their missing values", async () => {
    const { table } = new Project();
    const add = (once: string, ...rows: object[]) =>
      from(rows).save(table, output, { ...append, name: "add", once });
    await add(
      "a",
      { page: "/", hits: 1, spent: "900719925474099.93", first: day("02"), note: "a" },
      { page: "/b", note: "a" },
    );
    for (const _ of ["run", "repeat"])
      await add(
        "b",
        { page: "/", hits: 2, spent: "-0.94", first: day("01"), note: "b" },
        { page: "/b", hits: 5, note: "b" },
      );
    await add("c", { page: "/", note: "c" });
    await expect(add("d", { page: "/", hits: 2 ** 31 - 2, note: "d" })).rejects.toThrow("hits");
    expect(
      await from(table, delta({ fields: totals }))
        .orderBy("page")
        .toArray(),
    ).toEqual([
      { page: "/", hits: 3, spent: "900719925474098.99", first: day("01"), note: "c" },
      { page: "/b", hits: 5, note: "b" },
    ]);
  });

  it("is refused for a run whose repeat would add again", async () => {
    await expect(from([{ page: "/", note: "" }]).save(new Project().table, output, append)).rejects.toThrow(
      "would add the rows again",
    );
  });
});

it("force gives a table other columns and partitions, and keeps its earlier version", async () => {
  const { table } = await stocked();
  const [wider, row] = [{ id: "bigint", floor: "int32" } as const, { id: 2n ** 60n, floor: 3 }];
  await from([row]).save(table, delta({ fields: wider, partitionBy: ["floor"] }), { force: true });
  await from([{ id: 1n, floor: 3 }]).save(
    table,
    delta({ fields: wider, partitionBy: ["floor"], upsert: "id" }),
    append,
  );
  expect(await from(table).orderBy("id").toArray()).toEqual([{ id: 1n, floor: 3 }, row]);
  expect(await from(table, delta({ fields, version: 0 })).toArray()).toEqual(books(1, 2, 3));
});

describe("a sync", () => {
  it.each([{}, { within: "shelf" }] as const)(
    "deletes nothing after a skipped file, also if it merges again: %o",
    async (more) => {
      const { table, dir } = await stocked();
      const feed = join(dir, "feed");
      mkdirSync(feed);
      await from(books(1, 2, 4)).save(join(feed, "good.jsonl"));
      writeFileSync(join(feed, "bad.jsonl"), "{cut\n");
      const { warnings, counters } = await from(feed, jsonLines({ fields }))
        .mapAsync("overtake", overtaking(table))
        .save(table, delta({ fields, sync: "id", ...more }), { ...append, skipBadFiles: 1 });
      expect(await columnOf(table, "id")).toEqual([1, 2, 3, 4, 8]);
      expect(counters).toMatchObject({ inserted: 1, deleted: 0 });
      expect(warnings.join()).toContain("sync deletes nothing");
    },
  );

  it.each([
    [undefined, [1, 2, 3]],
    [true, [1, 2, 3]],
    [false, [1, 2]],
  ])(
    "in a job keeps the row of a skipped record, unless keepIfSkipped is false: %s",
    async (keepIfSkipped, ids) => {
      const project = await stocked();
      project.define(
        "jsonLines()",
        `t: rows.write(delta(${JSON.stringify({ fields, sync: "id", keepIfSkipped })}))`,
      );
      const { warnings } = await project.runOn([...books(1, 2), { id: 3 }], { skipBadRecords: 1 });
      expect(await columnOf(project.table, "id")).toEqual(ids);
      expect(warnings.join().includes("keepIfSkipped: false")).toBe(keepIfSkipped !== false);
    },
  );

  it.each([
    [{}, [1, 2, 3, 9]],
    [{ keepIfSkipped: false }, [1, 2, 9]],
  ])("deletes beside a skipped new file only with keepIfSkipped: false: %o", async (more, ids) => {
    const project = await stocked();
    const format = delta({ fields, sync: "id", within: "shelf", ...more });
    const load = () =>
      from(project.input, newFiles(jsonLines({ fields }))).save(project.table, format, {
        ...append,
        skipBadFiles: 1,
      });
    project.put("a.jsonl", books(1, 2));
    project.put("b.jsonl", ["{cut"]);
    await load();
    project.put("b.jsonl", [{ id: 9, shelf: "b" }]);
    await load();
    expect(await columnOf(project.table, "id")).toEqual(ids);
  });

  it("stops at a compressed file without any bytes", async () => {
    const project = await stocked();
    project.put("a.jsonl", books(1, 2));
    project.put("b.jsonl.gz", []);
    await expect(
      from(project.input, jsonLines()).save(project.table, delta({ fields, sync: "id" }), append),
    ).rejects.toThrow(/b\.jsonl\.gz has no bytes/);
    expect(await columnOf(project.table, "id")).toEqual([1, 2, 3]);
  });

  it("recognizes its own table behind a link, but not in a copy", async () => {
    const { table, dir } = await stocked();
    symlinkSync(table, join(dir, "link"));
    cpSync(table, join(dir, "copy"), { recursive: true, preserveTimestamps: true });
    const syncFrom = (name: string): Promise<unknown> =>
      from(join(dir, name), delta({ fields }))
        .mapAsync("overtake", overtaking(table))
        .save(table, delta({ fields, sync: "id" }), append);
    await syncFrom("copy");
    expect(await columnOf(table, "id")).toEqual([1, 2, 3]);
    await expect(syncFrom("link")).rejects.toMatchObject({ code: "OUTPUT_CONFLICT" });
    expect(await columnOf(table, "id")).toEqual([1, 2, 3, 8]);
  });

  it("names within to those who try to limit it in another way", async () => {
    const options = { fields, sync: "id" } as const;
    for (const limit of [{ predicate: "id > 1" }, { dry_run: true }, { deleteMissing: false }])
      expect(() => delta({ ...options, ...limit })).toThrow(/is not an option.*within/);
    await expect(
      from(books(1)).save(new Project().table, delta(options), { mode: "replace-partitions" }),
    ).rejects.toThrow("within");
  });
});

describe("a field that no row has", () => {
  const moved = (more: object = {}): object[] => [1, 2, 3].map((id) => ({ id, shelf: "b", ...more }));

  it("keeps its values in an update, unlike one that some row has", async () => {
    const { table } = await stocked();
    const format = delta({ fields, update: "id" });
    expect((await from(moved()).save(table, format, append)).warnings.join()).toMatch(/"note".*unchanged/);
    expect([await columnOf(table, "shelf"), await columnOf(table, "note")]).toEqual([
      ["b", "b", "b"],
      ["n1", "n2", "n3"],
    ]);
    const rows = [
      { id: 1, shelf: "b" },
      { id: 2, shelf: "b", note: null },
    ];
    expect((await from(rows).save(table, format)).warnings).toEqual([]);
    expect(await columnOf(table, "note")).toEqual([null, null, "n3"]);
  });

  it.each(["update", "sync", "upsert"])("is refused by %s if it is always undefined", async (mode) => {
    const { table } = await stocked();
    const save = (more: object = {}) =>
      from(moved({ note: undefined })).save(table, delta({ fields, [mode]: "id", ...more }), append);
    await expect(save()).rejects.toThrow(/a value in the field "note".*eraseMissing: true/);
    expect(await columnOf(table, "note")).toEqual(["n1", "n2", "n3"]);
    expect((await save({ eraseMissing: true })).warnings).toEqual([]);
    expect(await columnOf(table, "note")).toEqual([null, null, null]);
    expect((await save()).warnings).toEqual([]);
  });

  it("is not a column of nulls that was read from a table", async () => {
    const { table, dir } = await stocked();
    await from(moved({ note: null })).save(join(dir, "nulls"), delta({ fields }));
    await from(join(dir, "nulls"), delta({ fields }))
      .orderBy("id")
      .save(table, delta({ fields, update: "id", eraseMissing: true }));
    expect(await columnOf(table, "note")).toEqual([null, null, null]);
  });

  it.each([{ upsert: "id" }, { sync: "id" }] as const)(
    "is refused if it would erase values: %o",
    async (key) => {
      const { table } = await stocked();
      const warningsOf = async (rows: object[]): Promise<string> =>
        (await from(rows).save(table, delta({ fields, ...key }), append)).warnings.join();
      await expect(warningsOf(moved({ Note: "x" }))).rejects.toThrow('"note" (found "Note")');
      await expect(warningsOf(moved())).rejects.toThrow(/"note".*would erase.*use update/);
      expect(await columnOf(table, "note")).toEqual(["n1", "n2", "n3"]);
      expect(await warningsOf([...books(1, 2, 3), ...moved({ id: 4 }).slice(0, 1)])).toBe("");
      expect(await warningsOf(moved({ note: null }))).toBe("");
      expect(await warningsOf(moved({ shelf: "c" }))).toBe("");
    },
  );

  it("is found in a struct, unless that is null", async () => {
    const { table } = new Project();
    const format = delta({
      fields: { id: "int32", home: optional(struct({ zip_code: "string?" })) },
      upsert: "id",
    });
    const warningsOf = async (home: object | null): Promise<readonly string[]> =>
      (await from([{ id: 1, home }]).save(table, format, append)).warnings;
    await warningsOf({ zip_code: "1" });
    await expect(warningsOf({ zipCode: "2" })).rejects.toThrow('"home.zip_code"');
    expect(await warningsOf(null)).toEqual([]);
  });
});
