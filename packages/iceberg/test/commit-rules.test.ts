import { keyDigestOf, type OutputTable } from "@fanfold/job";
import type { Destination, PublishRequest } from "@fanfold/tables";
import { describe, expect, it } from "vitest";
import { idOf } from "../src/format/metadata.js";
import { hasCommit, jobNote, TableTarget } from "../src/write/table-target.js";
import { LocalTable } from "./local-table.js";

const output = {
  writer: {
    kind: "parquet",
    fields: [{ name: "id", type: "bigint" }],
    table: { kind: "iceberg", name: "shop.local" },
  },
} as unknown as OutputTable;

const digest = (named: number): number => keyDigestOf({ named, content: 0, isPeriod: false });
const keyed = (key: string, named = 1, name = "sales") => ({
  once: { name, key },
  basis: { digest: digest(named) },
});
const loading = (from: number, to: number, name = "load") => ({
  loading: { name },
  basis: { load: { from, to, ahead: [] } },
});

/** Applies a job's updates as a catalog does. */
class Shop extends LocalTable {
  /** Returns a job that begins now. */
  begin({
    basis,
    isRead = false,
    ...options
  }: {
    basis?: object;
    isRead?: boolean;
    force?: boolean;
  } = {}): TableTarget {
    const destination = { out: "out", mode: "append", force: false, ...options } as Destination;
    const layout = new TableTarget(output, destination).planFor(this.table).layout;
    const tables = [
      {
        root: layout.dataFolder,
        version: 0,
        isRead,
        snapshot: this.table.current && idOf(this.table.current),
      },
    ];
    const sinks = [{ output: "part", description: JSON.stringify(layout) }];
    return new TableTarget(output, { ...destination, basis: { tables, sinks, ...basis } } as Destination);
  }

  async publish(target: TableTarget, jobId: string = crypto.randomUUID()): Promise<string> {
    let outcome = "committed before";
    if (
      target.isDone(this.table, {
        jobId,
        onAlreadyLoaded: () => (outcome = "repeat"),
      } as unknown as PublishRequest)
    )
      return outcome;
    target.checkUnchanged(this.table);
    const [next, properties] = [this.newSnapshot([crypto.randomUUID()]), { ...this.metadata.properties }];
    for (const { updates, removals = [] } of target.updatesOf(this.table, jobId, next.id) as {
      updates?: object;
      removals?: string[];
    }[]) {
      Object.assign(properties, updates);
      for (const name of removals) delete properties[name];
    }
    await this.commit({ notes: { ...target.notesOf(this.table), [jobNote]: jobId } }, next);
    this.metadata = { ...this.metadata, properties };
    return "added";
  }

  async run(...all: object[]): Promise<string> {
    const outcomes = [];
    for (const options of all)
      outcomes.push(await this.publish(this.begin(options)).catch(({ code }) => code));
    return outcomes.join();
  }
}

it("a job commits once, whether its snapshot has expired or it has left the list of jobs", async () => {
  const shop = new Shop();
  const target = shop.begin();
  expect([
    await shop.publish(target, "a"),
    await shop.publish(target, "a"),
    await shop.publish(target, "b"),
  ]).toEqual(["added", "committed before", "added"]);
  const { properties } = shop.metadata;
  shop.metadata = { ...shop.metadata, properties: {} };
  expect(["a", "c"].map((id) => hasCommit(shop.table, id))).toEqual([true, false]);
  shop.metadata = { ...shop.metadata, properties };
  shop.expire();
  expect(["a", "c"].map((id) => hasCommit(shop.table, id))).toEqual([true, false]);
  shop.metadata = {
    ...shop.metadata,
    properties: { "fanfold.jobs": Array.from({ length: 100 }, (_, n) => n).join() },
  };
  await shop.publish(target, "c");
  expect(["0", "1", "c"].map((id) => hasCommit(shop.table, id))).toEqual([false, true, true]);
});

describe("a key", () => {
  it("is taken once for each job, and conflicts with other inputs", async () => {
    const runs = [keyed("a"), keyed("b"), keyed("a"), keyed("a", 2), keyed("a", 2, "other")];
    expect(await new Shop().run(...runs)).toBe("added,added,repeat,OUTPUT_CONFLICT,added");
  });

  it("is not stored by a run without rows", async () => {
    const empty = { ...keyed("a"), basis: { digest: digest(1), isEmpty: true } };
    expect(await new Shop().run(empty, keyed("a"), empty)).toBe("added,added,repeat");
  });

  it("is free again after a rollback or --force, which keeps its own key and the marks of loads", async () => {
    const shop = new Shop();
    await shop.run(loading(0, 5), keyed("a"), keyed("b"));
    expect(await shop.rollBack().run(keyed("a"), keyed("b"))).toBe("repeat,added");
    await shop.run({ ...keyed("c"), force: true });
    expect(await shop.run(keyed("c"), keyed("a"), loading(0, 5))).toBe("repeat,added,repeat");
  });

  it("shows the other jobs that have it", async () => {
    const shop = new Shop();
    await shop.run(keyed("a", 1, "old"), keyed("b a", 2, "old"), keyed("b", 3), loading(0, 5));
    expect(shop.begin(keyed("a")).stateIn(shop.table)).toMatchObject({
      mark: 0,
      others: [["old", digest(1)]],
    });
    expect(shop.begin(keyed("b")).stateIn(shop.table)).toEqual({
      place: "shop.local",
      mark: digest(3),
      others: [],
    });
  });
});

describe("a load", () => {
  it("commits only on the mark from which it began", async () => {
    const runs = [loading(0, 5), loading(0, 5), loading(0, 6), loading(5, 6), loading(0, 7, "other")];
    expect(await new Shop().run(...runs)).toBe("added,repeat,OUTPUT_CONFLICT,added,added");
  });

  it("has the mark of the snapshot to which the table was rolled back, also behind its first commit", async () => {
    const shop = new Shop();
    await shop.run({}, loading(0, 5), loading(5, 6));
    const mark = () => shop.begin(loading(0, 0)).stateIn(shop.table)!.mark;
    expect([mark(), shop.rollBack() && mark(), shop.rollBack() && mark()]).toEqual([6, 5, 0]);
  });

  it("has an unknown mark if the snapshots that would tell have expired after a rollback", async () => {
    const shop = new Shop();
    await shop.run({}, loading(0, 5));
    shop.rollBack().expire();
    expect(shop.begin(loading(0, 0)).stateIn(shop.table)).toMatchObject({ mark: 0, isUnknown: true });
  });

  it("tells a table with rows and no mark from an empty one", async () => {
    const shop = new Shop();
    const state = () => shop.begin(loading(0, 0)).stateIn(shop.table);
    const empty = { place: "shop.local", mark: 0, others: [] };
    expect([state(), shop.begin().stateIn(shop.table)]).toEqual([empty, undefined]);
    await shop.commit({});
    expect(state()).toEqual(empty);
    await shop.commit({ added: ["a"] });
    expect(state()).toEqual({ ...empty, unmarked: shop.metadata["table-uuid"] });
  });
});

it.each<[string, boolean, (shop: Shop) => unknown, string]>([
  ["an append", false, (shop) => shop.commit({ added: ["b"] }), "added"],
  ["an append", true, (shop) => shop.commit({ added: ["b"] }), "has changed since the job read it"],
  ["a compaction", true, (shop) => shop.commit({ added: ["b"], removed: ["a"], label: "replace" }), "added"],
  ["a rollback", true, (shop) => shop.rollBack(), "has changed since the job read it"],
  [
    "a new table",
    false,
    (shop) => Object.assign(shop.metadata, { "table-uuid": "other" }),
    "dropped and made anew",
  ],
  [
    "a new column id",
    false,
    (shop) => Object.assign(shop.metadata.schemas[0]!.fields[0]!, { id: 2 }),
    "other columns or partitions",
  ],
])(
  "after %s, a job that has read the table (%s) commits only if its rows still hold",
  async (_, isRead, change, outcome) => {
    const shop = new Shop();
    for (const name of ["first", "a"]) await shop.commit({ added: [name] });
    const target = shop.begin({ isRead });
    await change(shop);
    expect(await shop.publish(target).catch(String)).toContain(outcome);
  },
);

it("a job without a mode writes only to a table without snapshots", async () => {
  const [shop, options] = [new Shop(), { mode: undefined } as object];
  await shop.run(options);
  expect(() => shop.begin(options)).toThrow("already exists");
  expect(await shop.run({ ...options, force: true })).toBe("added");
});

it("a job's partitionBy must be that of the table", () => {
  const shop = new Shop();
  const fields = [{ name: "id", transform: "identity", "source-id": 1, "field-id": 1000 }];
  shop.metadata = { ...shop.metadata, "partition-specs": [{ "spec-id": 0, fields }] };
  const layoutWith = (partitionBy: string[]) => () => {
    const writer = { ...output.writer, table: { ...output.writer.table, partitionBy } };
    return new TableTarget({ writer } as OutputTable, { out: "out" } as Destination).planFor(shop.table)
      .layout;
  };
  expect(layoutWith(["id"])).not.toThrow();
  expect(layoutWith([])).toThrow("is partitioned by id, but");
});
