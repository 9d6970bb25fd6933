/** A Delta table is the same whatever its `_last_checkpoint` says, and however much of its log is skipped. */
import { cpSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { filesAt, inStoreRun } from "@fanfold/stores";
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from "vitest";
import { countsByKind, SimulatedS3, totalsOf } from "../../../scripts/s3/simulated-s3.js";
import { versionName } from "../../delta/src/log/actions.js";
import { Snapshot } from "../../delta/src/log/snapshot.js";
import { isCheckpointLate, writeCheckpoint } from "../../delta/src/upkeep/checkpoint.js";
import { hasPython } from "../../formats/test/python.js";
import { logPath, newPath, python } from "./delta-oracle.js";
import "./table-kinds.js";

const s3 = await SimulatedS3.start();
beforeAll(() => {
  for (const [name, value] of Object.entries(s3.variables)) vi.stubEnv(name, value);
});
afterEach(() => void vi.stubEnv("FANFOLD_OFF", ""));
afterAll(async () => {
  vi.unstubAllEnvs();
  await s3.close();
});

const column = { name: "id", type: "long", nullable: true, metadata: {} };
const definition = [
  { protocol: { minReaderVersion: 1, minWriterVersion: 2 } },
  {
    metaData: {
      id: "table",
      format: { provider: "parquet", options: {} },
      schemaString: JSON.stringify({ type: "struct", fields: [column] }),
      partitionColumns: [],
      configuration: {},
    },
  },
];
const add = (path: string): object => ({
  add: { path, partitionValues: {}, size: 1, modificationTime: 1, dataChange: true },
});
const remove = (path: string): object => ({
  remove: { path, deletionTimestamp: Date.now(), dataChange: true },
});
const fileIn = (table: string, name: string): string => join(table, "_delta_log", name);
const checkpointOf = (version: number): string => `${versionName(version)}.checkpoint.parquet`;
const namesUpTo = (last: number): string[] => Array.from({ length: last + 1 }, (_, n) => `f${n}`);
const namesIn = ({ files }: Snapshot): string[] => [...files.keys()];

function commit(table: string, version: number, ...actions: object[]): void {
  writeFileSync(logPath(table, version), actions.map((action) => JSON.stringify(action)).join("\n"));
}

async function checkpoint(table: string): Promise<void> {
  await writeCheckpoint(await Snapshot.of(table), await filesAt(fileIn(table, "")));
}

/** Each version adds a file, and every third has a checkpoint. */
async function tableUpTo(last: number): Promise<string> {
  const table = newPath();
  mkdirSync(fileIn(table, ""), { recursive: true });
  for (let version = 0; version <= last; version += 1) {
    commit(table, version, ...(version === 0 ? definition : []), add(`f${version}`));
    if (version > 0 && version % 3 === 0) await checkpoint(table);
  }
  return table;
}

function inS3(table: string): string {
  const path = `lake/${crypto.randomUUID()}`;
  s3.load(table, path);
  s3.takeLog();
  return `s3://${path}`;
}

const point = (table: string, text: string): void => writeFileSync(fileIn(table, "_last_checkpoint"), text);
function clean(table: string, first: number, end: number): void {
  for (const name of readdirSync(fileIn(table, "")))
    if (name >= versionName(first) && name < versionName(end)) rmSync(fileIn(table, name));
}

describe.each(["a disk", "S3"])("on %s, a table", (place) => {
  const placed = (table: string): string => (place === "S3" ? inS3(table) : table);
  const pointers = [
    '{"version":9}',
    '{"version":3}',
    '{"version":7}',
    '{"version":10}',
    '{"version":99}',
    '{"version":"9"}',
    '{"vers',
    "null",
    "",
    undefined,
  ];

  it.each<[string, (table: string) => void]>([
    ["a whole log", () => undefined],
    ["a cleaned log", (table) => clean(table, 0, 9)],
    ["a gap after an early checkpoint", (table) => clean(table, 4, 9)],
    ["a lost checkpoint", (table) => rmSync(fileIn(table, checkpointOf(9)))],
    ["a damaged checkpoint", (table) => writeFileSync(fileIn(table, checkpointOf(9)), "PAR1")],
  ])("with %s has the same files for every _last_checkpoint", async (_, change) => {
    const table = await tableUpTo(10);
    change(table);
    for (const pointer of pointers) {
      if (pointer === undefined) rmSync(fileIn(table, "_last_checkpoint"));
      else point(table, pointer);
      const root = placed(table);
      await inStoreRun(async () => {
        for (const _time of [1, 2]) expect(namesIn(await Snapshot.of(root)), pointer).toEqual(namesUpTo(10));
      });
    }
  });

  it("has the versions before its last checkpoint", async () => {
    const root = placed(await tableUpTo(10));
    await inStoreRun(async () => {
      for (const version of [10, 1, 7])
        expect(namesIn(await Snapshot.of(root, version))).toEqual(namesUpTo(version));
    });
  });

  it("with a gap after its last checkpoint is refused, and not taken for an earlier version", async () => {
    const table = await tableUpTo(11);
    rmSync(logPath(table, 10));
    await expect(Snapshot.of(placed(table))).rejects.toMatchObject({ code: "INPUT_NOT_FOUND" });
  });
});

it.each<[string, number, (table: string, other: string) => void]>([
  ["has grown", 10, (table, other) => cpSync(other, table, { recursive: true, force: false })],
  [
    "has grown and was cleaned up",
    10,
    (table, other) => {
      cpSync(other, table, { recursive: true, force: false });
      clean(table, 0, 9);
    },
  ],
  [
    "was replaced by a younger one",
    2,
    (table, other) => {
      rmSync(table, { recursive: true });
      cpSync(other, table, { recursive: true });
    },
  ],
])("a run sees that a table on a disk %s", async (_, last, change) => {
  const [table, other] = [await tableUpTo(4), await tableUpTo(last)];
  await inStoreRun(async () => {
    await Snapshot.of(table);
    change(table, other);
    expect(namesIn(await Snapshot.of(table))).toEqual(namesUpTo(last));
  });
});

it("a log of 3,000 versions takes one listing for each look, and one read of _last_checkpoint", async () => {
  const table = await tableUpTo(3);
  for (let version = 4; version <= 3_000; version += 1) commit(table, version, { commitInfo: {} });
  cpSync(fileIn(table, checkpointOf(3)), fileIn(table, checkpointOf(3_000)));
  point(table, '{"version":3000}');
  const root = inS3(table);
  await inStoreRun(async () => {
    const snapshot = await Snapshot.of(root);
    s3.put(`${root.slice("s3://".length)}/_delta_log/${versionName(3_001)}.json`, JSON.stringify(add("f4")));
    await snapshot.update();
    expect([namesIn(snapshot), namesIn(await Snapshot.of(root))]).toEqual([namesUpTo(4), namesUpTo(4)]);
  });
  const log = s3.takeLog();
  expect([
    countsByKind(log).LIST,
    log.filter(({ path }) => path.endsWith("_last_checkpoint")).length,
  ]).toEqual([3, 1]);
});

describe("a checkpoint with many tombstones", () => {
  const tombstones = 12_000;
  let table: string;
  beforeAll(async () => {
    table = await tableUpTo(2);
    const removals = Array.from({ length: tombstones }, () => remove(crypto.randomUUID()));
    commit(table, 3, ...removals, add("f3"), { txn: { appId: "app", version: 7 } });
    await checkpoint(table);
    clean(table, 0, 3);
  });

  it("is read without them, and has the same files and transactions", async () => {
    for (const off of ["", "listing-reuse"]) {
      vi.stubEnv("FANFOLD_OFF", off);
      const snapshot = await Snapshot.of(inS3(table));
      expect([namesIn(snapshot), snapshot.transactionVersion("app")]).toEqual([namesUpTo(3), 7]);
      const share = totalsOf(s3.takeLog()).bytesDown / readFileSync(fileIn(table, checkpointOf(3))).length;
      if (off === "") expect(share).toBeLessThan(0.25);
    }
  });

  it("is followed by the next after 100 commits, not 20", async () => {
    const snapshot = await Snapshot.of(table);
    const isLateAt = (version: number): boolean => isCheckpointLate(Object.assign(snapshot, { version }));
    expect([isLateAt(102), isLateAt(103)]).toEqual([false, true]);
  });

  it.skipIf(!hasPython(["deltalake", "pyarrow"], "checkpoints with deltalake"))(
    "hands them on to the next, which deltalake reads",
    async () => {
      commit(table, 4, add("f4"));
      await checkpoint(table);
      clean(table, 0, 4);
      const code = `table = DeltaTable(path)
result = [sorted(pa.table(table.get_add_actions())["path"].to_pylist()), len(table.vacuum(0, dry_run=True, enforce_retention_duration=False))]`;
      expect(await python(table, code)).toEqual([namesUpTo(4), tombstones]);
    },
  );
});
