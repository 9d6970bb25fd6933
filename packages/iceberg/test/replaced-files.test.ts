import { basename, join } from "node:path";
import type { Destination } from "@fanfold/tables";
import { describe, expect, it } from "vitest";
import { type DataFile, statuses } from "../src/format/manifests.js";
import { NewSnapshot } from "../src/write/new-snapshot.js";
import {
  checkInPartition,
  checkLosses,
  checkOneSpec,
  filesReplacedBy,
  replacementOf,
} from "../src/write/replaced-files.js";
import { LocalTable } from "./local-table.js";

/** A table by shop and day. A file's name is its shop, its day and a letter; `-` is null. */
class Sales extends LocalTable {
  #id = 0n;

  constructor() {
    super();
    const names = ["id", "shop", "day"];
    const fields = names.map((name, at) => ({ id: at + 1, name, required: false, type: "int" }));
    const by = [2, 3].map((id) => ({
      name: names[id - 1]!,
      transform: "identity",
      "source-id": id,
      "field-id": 998 + id,
    }));
    const specs = [by, by.slice(1)].map((own, id) => ({ "spec-id": id, fields: own }));
    this.metadata = { ...this.metadata, schemas: [{ "schema-id": 0, fields }], "partition-specs": specs };
  }

  filesOf(names: string, more: Partial<DataFile> = {}): DataFile[] {
    return (names.match(/\S+/g) ?? []).map((name) => {
      const [p1000, p1001] = [...name].map((digit) => (digit === "-" ? null : Number(digit)));
      const file = { file_path: join(this.dir, name), file_format: "PARQUET", file_size_in_bytes: 9 };
      return { ...file, content: 0, partition: { p1000, p1001 }, record_count: 10, ...more };
    });
  }

  /** Returns the names of the files that the table has afterwards. */
  async write(names: string, options: Partial<Destination> = { mode: "append" }): Promise<string> {
    const added = this.filesOf(names);
    const replacement = replacementOf(this.table, options as Destination, added);
    const foreseen = replacement ? await filesReplacedBy(this.table, replacement) : [];
    const before = Object.keys(await this.entries());
    const next = new NewSnapshot(++this.#id, added, this.dir);
    await this.commit({ replacement }, next);
    const after = Object.keys(await this.entries()).sort();
    expect(foreseen.map(({ file_path: path }) => basename(path))).toEqual(
      before.filter((name) => !after.includes(name)),
    );
    expect(this.table.current!.summary).toMatchObject({
      "total-records": `${10 * after.length}`,
      "total-data-files": `${after.length}`,
    });
    return after.join(" ");
  }
}

const mode = "replace-partitions";

async function stocked(): Promise<Sales> {
  const sales = new Sales();
  for (const names of ["11a 12a", "21a 22a 32a", "-1a 1-a", "33a"]) await sales.write(names);
  return sales;
}

it.each<[Partial<Destination>, string, string, string]>([
  [{ mode: "append" }, "11b", "-1a 1-a 11a 11b 12a 21a 22a 32a 33a", "append"],
  [{}, "11b", "-1a 1-a 11a 11b 12a 21a 22a 32a 33a", "append"],
  [{ force: true }, "11b", "11b", "overwrite"],
  [{ mode }, "11b 22b", "-1a 1-a 11b 12a 21a 22b 32a 33a", "overwrite"],
  [{ mode }, "32b 99b", "-1a 1-a 11a 12a 21a 22a 32b 33a 99b", "overwrite"],
  [{ mode }, "-1b", "-1b 1-a 11a 12a 21a 22a 32a 33a", "overwrite"],
  [{ mode }, "", "-1a 1-a 11a 12a 21a 22a 32a 33a", "append"],
  [{ mode, partition: { day: "1" } }, "91b", "1-a 12a 22a 32a 33a 91b", "overwrite"],
  [{ mode, partition: { shop: "3" } }, "", "-1a 1-a 11a 12a 21a 22a", "delete"],
  [{ mode, partition: { shop: "2", day: "2" } }, "22b", "-1a 1-a 11a 12a 21a 22b 32a 33a", "overwrite"],
])("a commit with %j and the files %j leaves the others", async (options, added, left, operation) => {
  const sales = await stocked();
  expect([await sales.write(added, options), sales.table.current!.summary!["operation"]]).toEqual([
    left,
    operation,
  ]);
  expect(await sales.write("", { mode, partition: { day: "7" } })).toBe(left);
});

it("keeps the commit of each remaining file, and lists a removed one only once", async () => {
  const sales = await stocked();
  for (const added of ["21b", "32b"]) await sales.write(added, { mode });
  const entries = await sales.entries();
  expect(
    ["22a", "21b", "32b"].map((name) => [entries[name]!.sequence_number, entries[name]!.snapshot_id]),
  ).toEqual([
    [2, 2n],
    [5, 5n],
    [6, 6n],
  ]);
  const rewritten = (await sales.manifests()).find((each) => each.deleted_files_count !== 0)!;
  expect(rewritten).toMatchObject({
    sequence_number: 6,
    min_sequence_number: 2,
    existing_files_count: 1,
    deleted_files_count: 1,
  });
  const listed = (await Array.fromAsync(sales.table.entriesOf(rewritten))).flat();
  expect(listed.map((each) => [each.status, each.snapshot_id])).toEqual([
    [statuses.existing, 2n],
    [statuses.deleted, 6n],
  ]);
  expect(sales.table.current).toMatchObject({ "parent-snapshot-id": 5n, "sequence-number": 6 });
});

describe("a replacement is refused", () => {
  it("for files outside the stated partition, or a partition that the table lacks", () => {
    const sales = new Sales();
    const check = (partition: object, names: string) => () =>
      checkInPartition(sales.table, { partition } as Destination, sales.filesOf(names));
    expect(check({ day: "1" }, "11a 21a")).not.toThrow();
    expect(check({ day: "1" }, "11a 12a")).toThrow("shop=1/day=2");
    expect(check({ day: "0" }, "1-a")).toThrow("shop=1/day=null");
    expect(check({ id: "1" }, "")).toThrow("not partitioned by id, but by shop, day");
    expect(check({ day: "x" }, "")).toThrow("is invalid");
  });

  it("while live data files have an earlier partitioning", async () => {
    const sales = await stocked();
    const manifests = await sales.manifests();
    checkOneSpec(sales.table, manifests);
    sales.metadata = { ...sales.metadata, "default-spec-id": 1 };
    expect(() => checkOneSpec(sales.table, manifests)).toThrow("an earlier partitioning");
    checkOneSpec(sales.table, [
      { ...manifests[0]!, content: 1 },
      { ...manifests[0]!, added_files_count: 0 },
    ]);
  });

  it("if a partition loses most of the rows that no position delete hides", () => {
    const sales = new Sales();
    const check =
      (added: DataFile[], ...deletes: DataFile[][]) =>
      () =>
        checkLosses(sales.table, { mode } as Destination, {
          added,
          removed: [sales.filesOf("11a", { record_count: 1000 }), ...deletes].flat(),
        });
    const [few, hiding] = [
      sales.filesOf("11b"),
      (content: number) => sales.filesOf("11d", { content, record_count: 990 }),
    ];
    expect(check([...few, ...sales.filesOf("12b", { record_count: 1000 })])).toThrow("shop=1/day=1");
    expect(check(sales.filesOf("11b", { record_count: 600 }))).not.toThrow();
    expect(check(few, hiding(1))).not.toThrow();
    expect(check(few, hiding(2))).toThrow("shop=1/day=1");
  });
});
