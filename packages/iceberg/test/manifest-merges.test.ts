import { rmSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { hasPython, pythonAnswers } from "../../formats/test/python.js";
import type { Manifest } from "../src/format/manifests.js";
import { manifestMerges } from "../src/write/manifest-merges.js";
import { LocalTable } from "./local-table.js";

const fromFour = { "commit.manifest.min-count-to-merge": "4" };

/** The deletes name the first row of `a`. */
const python = pythonAnswers<{ dir: string } | { path: string }, unknown>(`
import pyarrow as pa, pyarrow.parquet as pq
from pyiceberg.table import StaticTable
def write(path, *columns):
    fields = [pa.field(name, pa.array(values).type, metadata={"PARQUET:field_id": str(id)}) for name, id, values in columns]
    pq.write_table(pa.table([values for _, _, values in columns], schema=pa.schema(fields)), path)
def answer(request):
    if "dir" in request:
        for at, name in enumerate("abcde"):
            write(f"{request['dir']}/{name}", ("id", 1, [10 * at, 10 * at + 1]))
        paths = [f"{request['dir']}/a"]
        return write(f"{request['dir']}/deletes", ("file_path", 2147483546, paths), ("pos", 2147483545, [0]))
    table = StaticTable.from_metadata(request["path"])
    entries = [entry for each in table.current_snapshot().manifests(table.io) for entry in each.fetch_manifest_entry(table.io)]
    return {
        "ids": sorted(table.scan().to_arrow()["id"].to_pylist()),
        "withDeletes": sorted(task.file.file_path[-1] for task in table.scan().plan_files() if task.delete_files),
        "sequences": {entry.data_file.file_path.split("/")[-1]: entry.sequence_number for entry in entries},
    }
`);

describe("merged manifests", () => {
  it.skipIf(!hasPython(["pyiceberg", "pyarrow"], "merged manifests with pyiceberg"))(
    "let pyiceberg apply deletes to earlier files, and not to later ones",
    async () => {
      const table = new LocalTable(2, fromFour);
      await python({ dir: table.dir });
      for (const name of "ab") await table.commit({ added: [name] });
      await table.commit({ deletes: ["deletes"] });
      for (const name of "cde") await table.commit({ added: [name] });
      expect(await table.manifests()).toMatchObject([
        { added_files_count: 1 },
        { added_files_count: 1 },
        { existing_files_count: 3, sequence_number: 5, min_sequence_number: 1 },
        { content: 1, sequence_number: 3 },
      ]);
      expect(await python({ path: table.save() })).toEqual({
        ids: [1, 10, 11, 20, 21, 30, 31, 40, 41],
        withDeletes: ["a", "b"],
        sequences: { a: 1, b: 2, deletes: 3, c: 4, d: 5, e: 6 },
      });
    },
  );

  it.each([1, 2, 3])(
    "of version %i keep each file once, with its snapshot, numbers and row ids",
    async (version) => {
      const [merging, plain] = [fromFour, { ...fromFour, "commit.manifest-merge.enabled": "false" }].map(
        (properties) => new LocalTable(version, properties),
      );
      const first = new Map<string, object>();
      for (let n = 0; n < 12; n += 1) {
        const commit = { added: [`${n}a`, `${n}b`], ...(n % 4 === 3 && { removed: [`${n - 1}a`] }) };
        for (const table of [merging!, plain!]) await table.commit(commit);
        const entries = await merging!.entries();
        expect(Object.keys(entries)).toEqual(Object.keys(await plain!.entries()));
        for (const [name, { status: _, ...entry }] of Object.entries(entries)) {
          expect(entry).toEqual(first.get(name) ?? entry);
          first.set(name, entry);
        }
        expect((await merging!.manifests()).length).toBeLessThan(4);
      }
      expect(await plain!.manifests()).toHaveLength(12);
    },
  );

  it.each([
    ["appends", { added: ["x"], removed: [] }, ["d", "x", "c", "b", "a"], 3],
    ["removes a file of them", { removed: ["b"] }, ["d", "c", "a"], 3],
  ])("of a commit's first try are right after another writer %s", async (_, other, names, count) => {
    const table = new LocalTable(2, fromFour);
    for (const name of "abc") await table.commit({ added: [name] });
    const [before, next] = [table.metadata, table.newSnapshot(["d"])];
    await table.commit({}, next);
    table.metadata = { ...before, properties: {} };
    await table.commit(other);
    await table.commit({}, next);
    expect(Object.keys(await table.entries())).toEqual(names);
    expect(await table.manifests()).toHaveLength(count);
  });

  it("are left out if a manifest cannot be read", async () => {
    const table = new LocalTable(2, fromFour);
    for (const name of "abc") await table.commit({ added: [name] });
    const before = await table.manifests();
    rmSync(before[1]!.manifest_path);
    await table.commit({ added: ["d"] });
    expect((await table.manifests()).slice(1)).toEqual(before);
  });

  const many = (count: number, more: Partial<Manifest> = {}): Manifest[] =>
    Array.from({ length: count }, () => ({
      manifest_path: "m",
      manifest_length: 1_000,
      partition_spec_id: 0,
      added_snapshot_id: 1n,
      added_files_count: 1,
      existing_files_count: 0,
      ...more,
    }));
  it.each([
    ["98 small ones", {}, many(98), []],
    ["99 small ones", {}, many(99), [99]],
    ["a backlog", {}, many(5_000), [1_000]],
    ["small and full ones", {}, [...many(99), ...many(200, { existing_files_count: 4_000 })], [99]],
    ["large ones", {}, many(99, { added_files_count: 100 }), [40, 40, 19]],
    ["a target size", { "commit.manifest.target-size-bytes": "100000" }, many(99), [50, 49]],
    ["deletes and other specs", {}, [...many(99, { content: 1 }), ...many(99, { partition_spec_id: 1 })], []],
    ["no counts", {}, many(99, { added_files_count: null }), []],
  ])("are chosen for %s", (_, properties, manifests, sizes) => {
    const groups = manifestMerges(new LocalTable(2, properties).metadata, manifests, 1);
    expect(groups.map(({ length }) => length)).toEqual(sizes);
  });
});
