import { delta, keyDigestOf, type WriterSpec } from "@fanfold/job";
import type { Destination, PublishRequest } from "@fanfold/tables";
import { describe, expect, test } from "vitest";
import { TableTarget } from "../src/commit/table-target.js";
import type { Action } from "../src/log/actions.js";
import { add, fileOf, LocalLog, remove, restore, txn } from "./local-log.js";

type Options = Partial<Destination>;

const [fields, partitionBy] = [{ id: "int32", day: "string" } as const, ["day" as const]];
const plain = delta({ fields, partitionBy }).writer;
const merging = (mode?: string) =>
  ({ ...plain, table: { ...plain.table, upsert: { key: ["id"], ...(mode && { mode }) } } }) as WriterSpec;
const [digest, otherDigest] = [5, 6].map((named) => keyDigestOf({ named, content: 7, isPeriod: false }));
const basis = { tables: [], sinks: [] };
const append: Options = { mode: "append" };
const keyed = (more: object = {}): Options => ({
  ...append,
  once: { name: "job", key: "tue", knownBy: "folder" },
  basis: { ...basis, digest: digest!, ...more },
});
const loading: Options = {
  ...append,
  loading: { name: "job", reload: [] },
  basis: { ...basis, load: { from: 3, to: 4, ahead: [9], files: 1, waiting: 0 } },
};
const [keyId, loadId] = ["fanfold-once-job tue", "fanfold-load-job"];

const targetIn = (log: LocalLog, options: Options, writer: WriterSpec = plain) =>
  new TableTarget({ writer }, { out: log.root, force: false, ...options });
const requestOf = (more: Partial<PublishRequest> = {}) =>
  ({ jobId: "j1", jobName: "job", fanfoldVersion: "1", counters: {}, ...more }) as PublishRequest;
const tableWith = (...actions: Action[]) => new LocalLog().commit(actions);
const refusalOf = async (log: LocalLog, options: Options, writer?: WriterSpec) =>
  targetIn(log, options, writer)
    .check(await log.snapshot())
    .then(
      () => undefined,
      ({ code }) => code,
    );

describe("before the first task", () => {
  const others = [
    txn("fanfold-once-old tue", 8),
    txn("fanfold-once-forgotten tue", 0),
    txn("fanfold-once-old mon", 6),
    txn("fanfold-once-old last tue", 6),
    txn("fanfold-load-older", 5),
    txn("a-stream-of-spark", 7),
  ];

  test.each<[string, Action[][], Options, object]>([
    ["no table", [], keyed(), {}],
    ["its key", [[txn(keyId, 2), add("mon/1"), ...others]], keyed(), { mark: 2 }],
    ["its load", [[txn(loadId, 3), txn(keyId, 2)]], loading, { mark: 3 }],
    ["the same key of other jobs", [others], keyed(), { others: [["old", 8]] }],
    ["the loads of other jobs", [others], loading, { others: [["older", 5]] }],
    ["rows without a mark", [[add("mon/1")]], loading, { unmarked: "the-id" }],
    ["a load that was undone", [[], [txn(loadId, 3), add("mon/1")], [restore, remove("mon/1")]], loading, {}],
    [
      "a restore to an unknown version",
      [[txn(loadId, 3)], [restore, add("mon/1")]],
      loading,
      { unmarked: "the-id", isUnknown: true },
    ],
  ])("a job finds %s", async (_, versions, options, state) => {
    const log = new LocalLog().commit(...versions);
    const found = await targetIn(log, options).stateIn(await log.snapshot());
    expect(found).toEqual({ place: log.root, mark: 0, others: [], ...state });
  });

  test.each<[string, Record<string, string>, Options, WriterSpec, string | undefined]>([
    ["a job without a mode", {}, {}, plain, "OUTPUT_EXISTS"],
    ["an upsert without a mode", {}, {}, merging(), "OUTPUT_EXISTS"],
    ["a sync without a mode", {}, {}, merging("sync"), undefined],
    ["a replacement", {}, { force: true }, plain, undefined],
    [
      "a key that may expire",
      { "delta.setTransactionRetentionDuration": "1 day" },
      keyed(),
      plain,
      "OUTPUT_UNWRITABLE",
    ],
    [
      "a load that may expire",
      { "delta.setTransactionRetentionDuration": "1 day" },
      loading,
      plain,
      "OUTPUT_UNWRITABLE",
    ],
    [
      "an append beside marks that expire",
      { "delta.setTransactionRetentionDuration": "1 day" },
      append,
      plain,
      undefined,
    ],
    ["an append, if only those are allowed", { "delta.appendOnly": "true" }, append, plain, undefined],
    ["a replacement there", { "delta.appendOnly": "TRUE" }, { force: true }, plain, "OUTPUT_UNWRITABLE"],
    ["an upsert there", { "delta.appendOnly": "true" }, append, merging(), "OUTPUT_UNWRITABLE"],
    [
      "an upsert with a change feed",
      { "delta.enableChangeDataFeed": "true" },
      append,
      merging(),
      "OUTPUT_UNWRITABLE",
    ],
    ["other partitions", {}, append, delta({ fields }).writer, "OUTPUT_EXISTS"],
    [
      "another type",
      {},
      append,
      delta({ fields: { ...fields, id: "string" }, partitionBy }).writer,
      "OUTPUT_EXISTS",
    ],
    [
      "nulls",
      {},
      append,
      delta({ fields: { ...fields, id: "int32?" }, partitionBy }).writer,
      "OUTPUT_EXISTS",
    ],
    [
      "another column",
      {},
      append,
      delta({ fields: { ...fields, n: "int32?" }, partitionBy }).writer,
      "OUTPUT_EXISTS",
    ],
  ])("an existing table answers %s", async (_, properties, options, writer, code) => {
    const log = new LocalLog(properties).commit([txn(loadId, 3)]);
    expect(await refusalOf(log, options, writer)).toBe(code);
  });

  test("only an update needs its table to exist", async () => {
    const codes = ["update", "sync"].map((mode) => refusalOf(new LocalLog(), {}, merging(mode)));
    expect(await Promise.all(codes)).toEqual(["OUTPUT_UNWRITABLE", undefined]);
  });
});

describe("at its commit", () => {
  test.each<[string, Action, Options, "due" | "committed" | "loaded" | "conflict"]>([
    ["its own commit", txn("fanfold-j1", 0), append, "committed"],
    ["the commit of another job", txn("fanfold-j2", 0), append, "due"],
    ["its key", txn(keyId, digest!), keyed(), "loaded"],
    ["its key without a digest", txn(keyId, 1), keyed(), "loaded"],
    ["its key, forgotten", txn(keyId, 0), keyed(), "due"],
    ["another key", txn("fanfold-once-job mon", digest!), keyed(), "due"],
    ["its key for other inputs", txn(keyId, otherDigest!), keyed(), "conflict"],
    ["no key, but an answer", add("mon/1"), keyed({ adopted: [{ output: "part", mark: 1 }] }), "loaded"],
    ["the mark from which it began", txn(loadId, 3), loading, "due"],
    ["the mark that it brings", txn(loadId, 4), loading, "loaded"],
    ["a mark that is ahead", txn(loadId, 9), loading, "loaded"],
    ["the mark of another run", txn(loadId, 5), loading, "conflict"],
    ["no mark any more", add("mon/1"), loading, "conflict"],
  ])("a job finds %s", async (_, action, options, outcome) => {
    const [log, loaded] = [tableWith(action), [] as string[]];
    const request = requestOf({ onAlreadyLoaded: (output) => loaded.push(output) });
    expect([await targetIn(log, options).isDone(await log.snapshot(), request), loaded]).toEqual([
      outcome === "committed" || outcome === "loaded",
      outcome === "loaded" ? ["part"] : [],
    ]);
    expect(await refusalOf(log, options)).toBe(outcome === "conflict" ? "OUTPUT_CONFLICT" : undefined);
  });

  test("a job that has lost a race sees the mark of the winner", async () => {
    const log = tableWith(txn(loadId, 3));
    const [target, snapshot] = [targetIn(log, loading), await log.snapshot()];
    expect(await target.isDone(snapshot, requestOf())).toBe(false);
    log.commit([txn(loadId, 4)]);
    await snapshot.update();
    expect(await target.isDone(snapshot, requestOf())).toBe(true);
  });

  test.each<[string, Action[][], object, string | undefined]>([
    ["nothing has changed", [], {}, undefined],
    ["rows were added", [[add("mon/2")]], {}, "OUTPUT_CONFLICT"],
    ["rows were removed", [[remove("mon/1")], []], {}, "OUTPUT_CONFLICT"],
    ["files were only joined", [[{ add: { ...fileOf("mon/2"), dataChange: false } }]], {}, undefined],
    ["the table was made anew", [], { version: 1 }, "OUTPUT_CONFLICT"],
    ["it has only merged into the table", [[add("mon/2")]], { isRead: false }, undefined],
    ["that was another table", [[add("mon/2")]], { root: "/other" }, undefined],
  ])("a job that has read version 0 checks it, if %s", async (_, later, read, code) => {
    const log = tableWith(add("mon/1")).commit(...later);
    const tables = [{ root: log.root, version: 0, isRead: true, ...read }];
    expect(await refusalOf(log, { ...append, basis: { ...basis, tables } })).toBe(code);
  });

  test.each<[string, WriterSpec, Options, object, boolean]>([
    ["changes no row", merging("sync"), append, {}, true],
    ["inserts", merging("sync"), append, { inserted: 1 }, false],
    ["updates", merging("sync"), append, { updated: 1 }, false],
    ["deletes", merging("sync"), append, { deleted: 1 }, false],
    ["has a mark to store", merging("sync"), loading, {}, false],
    ["is an upsert", merging(), append, {}, false],
  ])("a merge that %s knows whether to skip it", async (_, writer, options, counted, isSkipped) => {
    const request = requestOf({ counters: { inserted: 0, updated: 0, deleted: 0, ...counted } });
    const skips = async (log: LocalLog) =>
      targetIn(log, options, writer).needsNoCommit(await log.snapshot(), request);
    expect([await skips(tableWith()), await skips(new LocalLog())]).toEqual([isSkipped, false]);
  });
});

describe("the commit", () => {
  const stored = () => tableWith(add("mon/1"), add("tue/1"), txn("fanfold-once-old mon", 6), txn(loadId, 3));
  const marks = { "fanfold-once-old mon": 6, [loadId]: 3, "fanfold-j1": 0 };

  test.each<[string, Options, WriterSpec, string[], object]>([
    ["an append", append, plain, ["mon/1", "tue/1"], {}],
    ["a key", keyed(), plain, ["mon/1", "tue/1"], { [keyId]: digest }],
    ["a key without rows", keyed({ isEmpty: true }), plain, ["mon/1", "tue/1"], {}],
    ["a load", loading, plain, ["mon/1", "tue/1"], { [loadId]: 4 }],
    ["its partitions", { mode: "replace-partitions" }, plain, ["mon/1"], {}],
    ["a stated partition", { mode: "replace-partitions", partition: { day: "mon" } }, plain, ["tue/1"], {}],
    ["a replacement", { force: true }, plain, [], { "fanfold-once-old mon": 0 }],
    ["a sync with force", { force: true }, merging("sync"), ["mon/1", "tue/1"], {}],
  ])("of %s keeps the right files and marks", async (_, options, writer, kept, changed) => {
    const [log, replaced] = [stored(), [] as number[]];
    const request = requestOf({ onReplaced: (_place, rows) => replaced.push(rows) });
    const files = { added: [fileOf("tue/new")], removed: [] };
    log.commit(targetIn(log, options, writer).actions(await log.snapshot(), files, request));
    const after = await log.snapshot();
    expect([[...after.files.keys()], replaced]).toEqual([[...kept, "tue/new"], [20 - 10 * kept.length]]);
    expect(Object.fromEntries(after.transactions().map(({ appId, version }) => [appId, version]))).toEqual({
      ...marks,
      ...changed,
    });
    expect(after.metadata!.id).toBe("the-id");
  });

  test("of a merge removes the files that it has rewritten", async () => {
    const [log, files] = [stored(), { added: [fileOf("tue/new")], removed: [fileOf("tue/1")] }];
    log.commit(targetIn(log, append, merging()).actions(await log.snapshot(), files, requestOf()));
    expect([...(await log.snapshot()).files.keys()]).toEqual(["mon/1", "tue/new"]);
  });

  test("tells other programs that it is a blind append only if its rows do not depend on the table", async () => {
    const log = stored();
    const reading = {
      ...append,
      basis: { ...basis, tables: [{ root: log.root, version: 0, isRead: true }] },
    };
    const targets = [
      targetIn(log, append),
      targetIn(log, reading),
      targetIn(log, append, merging()),
      targetIn(log, { force: true }),
    ];
    const snapshot = await log.snapshot();
    const infos = targets.map(
      (each) => each.actions(snapshot, { added: [], removed: [] }, requestOf())[0]!.commitInfo!,
    );
    expect(infos.map((info) => info["isBlindAppend"])).toEqual([true, false, false, false]);
  });

  test("may not put one row in place of a partition, unless the run says so", async () => {
    const [log, mode] = [stored(), "replace-partitions" as const];
    const check = async (options: Options, rows: number) =>
      targetIn(log, options).checkLosses(await log.snapshot(), [{ partitionValues: { day: "tue" }, rows }]);
    await expect(check({ mode }, 1)).rejects.toThrow("day=tue");
    await check({ mode }, 10);
    for (const options of [append, { mode, force: true }, { mode, partition: { day: "tue" } }])
      await check(options, 1);
  });

  test("may not have files outside the partition that the run has stated", () => {
    const target = targetIn(stored(), { mode: "replace-partitions", partition: { day: "tue" } });
    target.checkPartition(["day=tue/part-0.parquet"]);
    expect(() => target.checkPartition(["day=tue/part-0.parquet", "day=wed/part-0.parquet"])).toThrow(
      "rows for day=wed.",
    );
  });
});
