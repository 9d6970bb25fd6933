import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { csv, jsonLines, optional, type Reader, struct } from "@fanfold/job";
import { expect, it } from "vitest";
import { rowsIn, temporaryFolder } from "./files.js";

const folder = temporaryFolder();

async function read(reader: Reader<unknown>, lines: readonly string[]): Promise<unknown> {
  writeFileSync(join(folder, "input"), `${lines.join("\n")}\n`);
  const rows = await rowsIn(reader.reader, join(folder, "input"));
  return JSON.parse(JSON.stringify(rows, (_, value) => (typeof value === "bigint" ? `${value}n` : value)));
}

it("reads Debezium's days and microseconds, also in an envelope and beside ISO 8601", async () => {
  const row = { born: "date", seen: "timestamp" } as const;
  const reader = jsonLines({
    fields: { ...row, after: optional(struct(row)) },
    dateFormat: "epoch_micros",
    timeZone: "Asia/Tokyo",
  });
  const lines = [
    '{"born":-1,"seen":-1000,"after":{"born":20454,"seen":1767225600123456}}',
    '{"born":0,"seen":"2026-01-01T00:00:00Z"}',
  ];
  expect(await read(reader, lines)).toEqual([
    {
      born: "1969-12-31T00:00:00.000Z",
      seen: "1969-12-31T23:59:59.999Z",
      after: { born: "2026-01-01T00:00:00.000Z", seen: "2026-01-01T00:00:00.123456Z" },
    },
    { born: "1970-01-01T00:00:00.000Z", seen: "2026-01-01T00:00:00.000Z" },
  ]);
});

it("takes a unit for each field, also for exact times and in CSV", async () => {
  const options = {
    fields: { a: "timestamp", b: "timestamp_us", c: "timestamp", d: "date" },
    dateFormat: { a: "epoch_seconds", b: "epoch_millis", c: "epoch_nanos", d: "d.M.yyyy" },
  } as const;
  const row = {
    a: "1970-01-01T00:01:00.000Z",
    b: "5000n",
    c: "2026-01-01T00:00:00.000000001Z",
    d: "2026-02-01T00:00:00.000Z",
  };
  const json = Array(3000).fill('{"a":60,"b":5,"c":1767225600000000001,"d":"1.2.2026"}');
  expect(await read(jsonLines(options), json)).toEqual(json.map(() => row));
  const cells = Array(3000).fill("60,5,1767225600000000001,1.2.2026");
  expect(await read(csv(options), ["a,b,c,d", ...cells])).toEqual(cells.map(() => row));
  const nested = jsonLines({
    fields: { after: struct({ at: "timestamp" }) },
    dateFormat: { "after.at": "epoch_millis" },
  });
  expect(await read(nested, ['{"after":{"at":1}}'])).toEqual([{ after: { at: "1970-01-01T00:00:00.001Z" } }]);
});

it("refuses a count that is out of range, a fraction, and a unit for no field", async () => {
  const reader = jsonLines({ fields: { day: "date" }, dateFormat: "epoch_millis" });
  await expect(read(reader, ['{"day":1767225600000}'])).rejects.toThrow("as a count of epoch_days");
  await expect(read(reader, ['{"day":1.5}'])).rejects.toThrow("does not match");
  expect(() => jsonLines({ dateFormat: "epoch_millis" })).toThrow("applies to no field");
  expect(() => jsonLines({ fields: { a: "date" }, dateFormat: { b: "epoch_days" } })).toThrow('names "b"');
  expect(() => jsonLines({ fields: { a: "date" }, dateFormat: "epoch" })).toThrow(
    "epoch_days, epoch_seconds",
  );
});
