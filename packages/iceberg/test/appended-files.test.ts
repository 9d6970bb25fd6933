import { basename } from "node:path";
import { describe, expect, it } from "vitest";
import { appendedSplits } from "../src/read/appended-files.js";
import type { IcebergInput } from "../src/read/table-version.js";
import { type Commit, LocalTable } from "./local-table.js";

class Load {
  positions: Record<string, string> = {};
  found: number | undefined;
  readonly warnings: string[] = [];
  readonly table = new LocalTable(2, { "commit.manifest.min-count-to-merge": "3" });

  /** Returns the names of the new files. */
  async run(skipsChanges = false, until?: Record<string, string>): Promise<string[]> {
    const reader = { kind: "parquet", table: { kind: "iceberg" }, newRows: { skipsChanges } };
    const moved = { ...this.positions };
    const splits = await appendedSplits(
      { inputs: [this.table.save()], reader } as IcebergInput,
      {
        since: this.positions,
        until,
        move: ({ key, position, found }) => {
          if (position) moved[key] = position;
          this.found = found;
        },
      },
      { warn: ({ text }) => this.warnings.push(text) },
    );
    this.positions = moved;
    return splits.flatMap(({ ranges }) => ranges.map(({ path }) => basename(path))).sort();
  }

  /** Makes the position one that release 0.10.0 has stored. */
  forgetRows(): void {
    for (const [key, text] of Object.entries(this.positions))
      this.positions[key] = JSON.stringify({ ...JSON.parse(text), rows: undefined });
  }
}

async function loaded(...commits: Commit[]): Promise<Load> {
  const load = new Load();
  for (const commit of commits) await load.table.commit(commit);
  await load.run();
  return load;
}

describe.each([
  { hasExpired: false, isOld: false },
  { hasExpired: true, isOld: false },
  { hasExpired: false, isOld: true },
  { hasExpired: true, isOld: true },
])(
  "newRows() with expired snapshots: $hasExpired, and a position without rows: $isOld,",
  ({ hasExpired, isOld }) => {
    async function after(commit: Commit): Promise<Load> {
      const load = await loaded({ added: ["a"] }, { added: ["b"] });
      if (isOld) load.forgetRows();
      await load.table.commit(commit);
      if (hasExpired) load.table.expire();
      return load;
    }

    it.each<[string, Commit]>([
      ["a replaced table", { added: ["x", "y", "z"], replacesTable: true }],
      ["an append with delete files", { added: ["x"], deletes: ["deletes"] }],
      ["an append that removes a file", { added: ["x"], removed: ["a"], label: "append" }],
      ["an overwrite", { added: ["x"], removed: ["a"] }],
    ])("refuses %s, and goes on with skipChanges", async (_, commit) => {
      const load = await after(commit);
      await expect(load.run()).rejects.toMatchObject({
        code: "INPUT_CHANGED",
        message: expect.stringContaining("skipChanges"),
      });
      expect([await load.run(true), load.warnings.length]).toEqual([[], 1]);
      await load.table.commit({ added: ["later"] });
      expect(await load.run()).toEqual(["later"]);
    });

    it.each<[string, Commit, string[]]>([
      ["an append that merges manifests", { added: ["x"] }, ["x"]],
      ["an overwrite that only adds", { added: ["x"], label: "overwrite" }, ["x"]],
      ["an empty append", {}, []],
      ["a compaction", { added: ["x"], removed: ["a", "b"], label: "replace" }, []],
    ])("follows %s", async (_, commit, names) => {
      const load = await after(commit);
      expect(await load.run()).toEqual(names);
      await load.table.commit({ added: ["later"] });
      expect(await load.run()).toEqual(["later"]);
    });
  },
);

describe("newRows()", () => {
  it("reads each append once, also across a compaction and merged manifests, and counts its rows", async () => {
    const load = await loaded({ added: ["a"] }, { added: ["b"] });
    expect([load.found, await load.run(), load.found]).toEqual([4, [], 0]);
    for (const commit of [
      { added: ["c"] },
      { added: ["ac"], removed: ["a", "c"], label: "replace" },
      { added: ["d"] },
      { added: ["e"] },
    ])
      await load.table.commit(commit);
    expect([await load.run(), load.found, load.warnings]).toEqual([["c", "d", "e"], 6, []]);
  });

  it("keeps the table's rows in each position, by which it notices a replacement", async () => {
    const load = await loaded({ added: ["a"] });
    await load.table.commit({ added: ["b"] });
    await load.run();
    expect(Object.values(load.positions).map((text) => JSON.parse(text).rows)).toEqual([4]);
  });

  it("brings an output that is behind only as far as the others", async () => {
    const load = await loaded({ added: ["a"] });
    const behind = load.positions;
    await load.table.commit({ added: ["b"] });
    await load.run();
    const until = load.positions;
    await load.table.commit({ added: ["c"] });
    load.positions = behind;
    expect([await load.run(false, until), await load.run(false, until), await load.run()]).toEqual([
      ["b"],
      [],
      ["c"],
    ]);
    expect(await load.run(false, { ...load.positions })).toEqual([]);
    load.positions = {};
    expect(await load.run(false, {})).toEqual([]);
  });

  it.each<[string, RegExp, (table: LocalTable) => unknown]>([
    [
      "made anew",
      /dropped and made anew/,
      (table) => Object.assign(table.metadata, { "table-uuid": "other" }),
    ],
    ["rolled back", /no longer has all snapshots/, (table) => table.rollBack()],
    [
      "rolled back and written",
      /no longer has all snapshots/,
      (table) => table.rollBack().commit({ added: ["x"] }),
    ],
    [
      "expired beyond the position",
      /no longer has all snapshots/,
      async (table) => {
        for (const name of ["x", "y"]) await table.commit({ added: [name] });
        table.expire();
      },
    ],
  ])("refuses a table that was %s, even with skipChanges", async (_, words, change) => {
    const load = await loaded({ added: ["a"] }, { added: ["b"] });
    await change(load.table);
    await expect(load.run(true)).rejects.toThrow(words);
  });

  it("knows a table by its id after it has moved, and keeps the positions of others", async () => {
    const load = await loaded({ added: ["a"] });
    const other = JSON.stringify({ uuid: "other", name: "other", id: "1" });
    load.positions = { "delta x": "5", "iceberg other (other)": other, ...load.positions };
    await load.table.commit({ added: ["b"] });
    load.table.metadata = { ...load.table.metadata, location: `${load.table.dir}/moved` };
    expect([await load.run(), Object.keys(load.positions).length]).toEqual([["b"], 3]);
  });

  it("follows the first rows of a table whose empty snapshot has expired", async () => {
    const load = await loaded({});
    await load.table.commit({ added: ["a"] });
    load.table.expire();
    expect(await load.run()).toEqual(["a"]);
  });

  it("follows an append that drops delete files", async () => {
    const load = await loaded({ deletes: ["deletes"] }, { added: ["a"] });
    await load.table.commit({ added: ["b"], removed: ["deletes"], label: "append" });
    expect(await load.run()).toEqual(["b"]);
  });

  it("catches up to the very position that an earlier release has stored", async () => {
    const load = await loaded({ added: ["a"] });
    load.forgetRows();
    const until = load.positions;
    load.positions = {};
    expect([await load.run(false, until), load.positions]).toEqual([["a"], until]);
  });
});
