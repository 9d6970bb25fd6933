/** A vacuum deletes what Delta's rules allow, or says why it does not. */
import {
  existsSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { delta, from, jsonLines, newFiles } from "fanfold";
import { expect, it } from "vitest";
import { logPath, newPath } from "../../packages/tables/test/delta-oracle.js";

const fields = { id: "int32", zone: "string" } as const;
const quiet = { onWarning: (): void => undefined };
const namesIn = (table: string): string[] => readdirSync(table, { recursive: true }).map(String);
const dataFiles = (table: string): string[] => namesIn(table).filter((name) => /part-.*parquet$/.test(name));

/** Makes a row the only one of a table, and returns the warnings. */
async function sync(table: string, id: number, options: object = {}): Promise<string> {
  const format = delta({ fields, sync: "id", maxDeleted: 1, ...options });
  return (await from([{ id, zone: "a" }]).save(table, format, quiet)).warnings.join();
}

function age(table: string, days: number): void {
  for (const path of namesIn(table).map((name) => join(table, name))) {
    const time = new Date(statSync(path).mtimeMs - days * 86_400_000);
    utimesSync(path, time, time);
  }
}

function edit(table: string, version: number, old: string | RegExp, text: string): void {
  writeFileSync(logPath(table, version), readFileSync(logPath(table, version), "utf8").replaceAll(old, text));
}

/** Returns a table whose second version has replaced the file of its first. */
async function replaced(properties: object = {}, options: object = {}): Promise<string> {
  const table = newPath();
  await sync(table, 1, options);
  edit(table, 0, '"configuration":{}', `"configuration":${JSON.stringify(properties)}`);
  await sync(table, 2, options);
  return table;
}

it.each([
  ["1 week 48 hours", "7d", 1, /^$/],
  ["INTERVAL 1 week 4 days", "7d", 2, /^$/],
  ["interval 1 hour", "2h", 1, /^$/],
  ["interval 1 month 1 day", "7d", 2, /deletedFileRetentionDuration is "interval 1 month/],
  [undefined, "3m", 1, /after 3 minutes/],
])("a sync without differences vacuums by the retentions %s and %s", async (own, vacuum, files, warning) => {
  const table = await replaced({ "delta.deletedFileRetentionDuration": own });
  age(table, 10);
  expect(await sync(table, 2, { vacuum })).toMatch(warning);
  expect([dataFiles(table).length, existsSync(logPath(table, 2))]).toEqual([files, false]);
  expect(await from(table).toArray()).toEqual([{ id: 2, zone: "a" }]);
});

it("a run without new files vacuums", async () => {
  const [table, input] = [await replaced(), `${newPath()}.jsonl`];
  await from([{ id: 3, zone: "a" }]).save(input);
  for (const files of [3, 2]) {
    await from(input, newFiles(jsonLines())).save(table, delta({ fields, vacuum: "7d" }), { mode: "append" });
    expect(dataFiles(table)).toHaveLength(files);
    age(table, 8);
  }
});

it("the log stays for 30 days", async () => {
  const table = await replaced({ "delta.checkpointInterval": "1" });
  for (let version = 2; version < 110; version += 1)
    writeFileSync(logPath(table, version), '{"commitInfo":{}}\n');
  for (const days of [29, 2]) {
    age(table, days);
    await sync(table, days, { vacuum: "7d" });
    expect(existsSync(logPath(table, 0))).toBe(days === 29);
  }
});

it("a log that is shorter than the retention keeps only recent and unknown files", async () => {
  const table = await replaced({ "delta.checkpointInterval": "2" });
  const [oldest] = /part-[^"]+/.exec(readFileSync(logPath(table, 0), "utf8"))!;
  edit(table, 1, /(?<="deletionTimestamp":)\d+/g, "1");
  writeFileSync(join(table, "part-other.parquet"), "x");
  age(table, 100);
  await sync(table, 3);
  const before = dataFiles(table);
  rmSync(logPath(table, 1));
  expect(await sync(table, 3, { vacuum: "60d" })).toContain("has a gap");
  expect(dataFiles(table)).toEqual(before);
  rmSync(logPath(table, 0));
  expect(await sync(table, 3, { vacuum: "60d" })).toContain("keeps files such as part-other");
  expect(dataFiles(table)).toEqual(before.filter((name) => name !== oldest));
});

it("another output in the folder of a partition stays", async () => {
  const table = await replaced({}, { partitionBy: ["zone"] });
  await sync(join(table, "zone=b"), 5);
  age(table, 10);
  await sync(table, 2, { partitionBy: ["zone"], vacuum: "7d" });
  expect(
    dataFiles(table)
      .map((name) => name.slice(0, 6))
      .sort(),
  ).toEqual(["zone=a", "zone=b"]);
});

it("a partition column may begin with an underscore", async () => {
  const table = await replaced({}, { partitionBy: ["zone"] });
  for (const version of [0, 1]) edit(table, version, "zone", "_zone");
  renameSync(join(table, "zone=a"), join(table, "_zone=a"));
  age(table, 10);
  await from([{ id: 2 }]).save(table, delta({ fields: { id: "int32" }, update: "id", vacuum: "7d" }));
  expect(dataFiles(table)).toHaveLength(1);
});
