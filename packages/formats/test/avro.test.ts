import { readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { avro, Decimal, decimal, list, mapOf, optional, struct } from "@fanfold/job";
import { describe, expect, it } from "vitest";
import { type AvroRequest, fastavro, hasFastavro, recordSchema } from "./fastavro.js";
import { fileOf, rangeOf, recordsOf, rowsIn, temporaryFolder } from "./files.js";

const [folder, write] = [temporaryFolder(), fastavro()];
let files = 0;

async function written(
  fields: Record<string, unknown>,
  records: string,
  more: Partial<AvroRequest> = {},
): Promise<string> {
  const path = join(folder, `${++files}.avro`);
  await write({ schema: recordSchema("shop.Order", fields), records, path, ...more });
  return path;
}

/** Shows all digits of times and decimals, and the types of bigints and bytes. */
function shown(value: unknown): unknown {
  const replace = (_: string, each: unknown): unknown =>
    typeof each === "bigint" ? `${each}n` : each instanceof Uint8Array ? [...each] : each;
  return JSON.parse(JSON.stringify(value, replace));
}

const logical = (type: string, logicalType: string, more = {}): object => ({ type, logicalType, ...more });
const moment = "datetime(1969, 12, 31, 23, 59, 59, 123456, timezone.utc)";
const uuid = "123e4567-e89b-12d3-a456-426614174000";

/** Each has a schema, a value in Python, and the value that is read without a declaration. */
const types: Record<string, readonly [unknown, string, unknown]> = {
  nothing: ["null", "None", null],
  flag: ["boolean", "True", true],
  int: ["int", "-2**31", -(2 ** 31)],
  small: ["long", "2**53 - 1", 2 ** 53 - 1],
  least: ["long", "-2**63", "-9223372036854775808n"],
  most: [["null", "long"], "2**63 - 1", "9223372036854775807n"],
  float: ["float", "1.5", 1.5],
  double: ["double", "0.1", 0.1],
  text: [{ type: "string", "avro.java.string": "String" }, '"zwölf"', "zwölf"],
  bytes: ["bytes", "bytes([0, 255])", [0, 255]],
  state: [{ type: "enum", name: "State", symbols: ["NEW", "PAID"] }, '"PAID"', "PAID"],
  again: [["null", "shop.State"], '"NEW"', "NEW"],
  price: [
    logical("bytes", "decimal", { precision: 38, scale: 2 }),
    'Decimal("-123456789012345678901234.05")',
    "-123456789012345678901234.05",
  ],
  fee: [
    logical("fixed", "decimal", { name: "Fee", size: 5, precision: 9, scale: 3 }),
    'Decimal("-0.001")',
    "-0.001",
  ],
  fees: [{ type: "array", items: "Fee" }, '[Decimal("1.500")]', ["1.500"]],
  big: [
    logical("bytes", "big-decimal"),
    'encoded("bytes", (-1234).to_bytes(2, signed=True)) + encoded("int", 70)',
    `-0.${"1234".padStart(70, "0")}`,
  ],
  uuid: [logical("string", "uuid"), `UUID("${uuid}")`, uuid],
  packed: [logical("fixed", "uuid", { name: "Id", size: 16 }), `UUID("${uuid}").bytes`, uuid],
  day: [logical("int", "date"), "date(1969, 7, 20)", "1969-07-20T00:00:00.000Z"],
  timeMs: [logical("int", "time-millis"), "time(23, 59, 1, 5000)", "23:59:01.005"],
  timeUs: [logical("long", "time-micros"), "time(0, 0, 1, 7)", "00:00:01.000007"],
  ms: [
    logical("long", "timestamp-millis"),
    "datetime(2026, 1, 2, 3, 4, 5, 6000, timezone.utc)",
    "2026-01-02T03:04:05.006Z",
  ],
  us: [logical("long", "timestamp-micros"), moment, "1969-12-31T23:59:59.123456Z"],
  ns: [logical("long", "timestamp-nanos"), "1767225600000000001", "2026-01-01T00:00:00.000000001Z"],
  localMs: [logical("long", "local-timestamp-millis"), "datetime(2026, 1, 2)", "2026-01-02T00:00:00.000Z"],
  localUs: [
    logical("long", "local-timestamp-micros"),
    "datetime(2026, 1, 2, 0, 0, 0, 1)",
    "2026-01-02T00:00:00.000001Z",
  ],
  localNs: [logical("long", "local-timestamp-nanos"), "-1", "1969-12-31T23:59:59.999999999Z"],
  span: [
    logical("fixed", "duration", { name: "Span", size: 12 }),
    'b"".join(n.to_bytes(4, "little") for n in [1, 2, 3500])',
    "P1M2DT3.5S",
  ],
  unknown: [logical("int", "colour"), "7", 7],
  counts: [
    { type: "map", values: ["null", "long"] },
    '{"a": 1, "__proto__": 2, "b": None}',
    JSON.parse('{"a":1,"__proto__":2,"b":null}'),
  ],
  mixed: [
    { type: "array", items: ["null", "string", "double", logical("int", "date"), "State"] },
    '[None, "a", 1.5, date(1970, 1, 2), ("shop.State", "NEW")]',
    [null, "a", 1.5, "1970-01-02T00:00:00.000Z", "NEW"],
  ],
  chain: [
    recordSchema("Link", { n: "long", next: ["null", "Link"] }),
    '{"n": 1, "next": {"n": 2, "next": None}}',
    { n: 1, next: { n: 2, next: null } },
  ],
};

const allTypes = (): Promise<string> =>
  written(
    Object.fromEntries(Object.entries(types).map(([name, [type]]) => [name, type])),
    `[{${Object.entries(types).map(([name, [, code]]) => `"${name}": ${code}`)}}]`,
  );
const numbered = (more: Partial<AvroRequest>): Promise<string> =>
  written({ id: "long", text: "string" }, '[{"id": n, "text": "x" * (n % 7)} for n in range(300)]', more);
const numberedRows = Array.from({ length: 300 }, (_, id) => ({ id, text: "x".repeat(id % 7) }));

describe.skipIf(!hasFastavro)("avro()", () => {
  it("reads every type and logical type", async () => {
    const expected = Object.fromEntries(Object.entries(types).map(([name, [, , value]]) => [name, value]));
    expect(shown(await rowsIn(avro().reader, await allTypes()))).toEqual([expected]);
  });

  it("gives the declared columns their types", async () => {
    const fields = {
      small: "bigint",
      price: decimal(38, 2),
      fees: list(decimal(9, 3)),
      day: "string",
      us: "timestamp_us",
      ns: "timestamp_ns",
      ms: "bigint",
      counts: mapOf("bigint?"),
      chain: struct({ next: optional(struct({ n: "bigint" })) }),
    } as const;
    const [row] = await rowsIn(avro({ fields }).reader, await allTypes());
    expect(shown(row)).toEqual({
      small: "9007199254740991n",
      price: "-123456789012345678901234.05",
      fees: ["1.500"],
      day: "1969-07-20",
      us: "-876544n",
      ns: "1767225600000000001n",
      ms: `${Date.parse("2026-01-02T03:04:05.006Z")}n`,
      counts: JSON.parse('{"a":"1n","__proto__":"2n"}'),
      chain: { next: { n: "2n" } },
    });
    expect(row).toMatchObject({ price: expect.any(Decimal) });
  });

  it("reads the longs around each power of two", async () => {
    const records =
      '[{"n": sign * (2**bits + step)} for bits in range(63) for step in [-1, 0, 1] for sign in [1, -1]]';
    const expected = Array.from({ length: 63 }, (_, bits) => 2n ** BigInt(bits))
      .flatMap((power) => [power - 1n, power, power + 1n])
      .flatMap((n) => [{ n }, { n: -n }]);
    expect(
      await rowsIn(avro({ fields: { n: "bigint" } }).reader, await written({ n: "long" }, records)),
    ).toEqual(expected);
  });

  it("refuses a long that a number would round, or skips its row", async () => {
    const path = await written({ id: "long" }, '[{"id": n} for n in [1, 2**53 + 1, 3]]');
    const { reader } = avro({ fields: { id: "number" } });
    await expect(rowsIn(reader, path)).rejects.toThrow(
      /row near .* byte \d+: the column "id" has 9007199254740993/,
    );
    expect(await rowsIn(reader, path, { skipsMalformed: true })).toEqual([{ id: 1 }, { id: 3 }]);
  });

  it.each(["null", "deflate", "snappy", "zstandard", "bzip2"])("reads the codec %s", async (codec) => {
    expect(
      await rowsIn(avro().reader, await numbered({ codec, blockBytes: 500 }), { splitBytes: 700 }),
    ).toEqual(numberedRows);
  });

  it("reads each row once and with the same offset, wherever the file is cut", async () => {
    const path = await written({ id: "long" }, '[{"id": n} for n in range(12)]', { blockBytes: 3 });
    const whole = await recordsOf(avro().reader, [rangeOf(path)]);
    expect(new Set(whole.map(({ offset }) => offset)).size).toBe(12);
    for (let cut = 1; cut < statSync(path).size; cut += 1)
      expect(await recordsOf(avro().reader, [rangeOf(path, 0, cut), rangeOf(path, cut)])).toEqual(whole);
  });

  it("finds a marker behind a block that is longer than several reads", async () => {
    const path = await written({ text: "string" }, '[{"text": "x" * n} for n in [400_000, 131_000, 5]]');
    const rows = await rowsIn(avro({ fields: { text: "string" } }).reader, path, { splitBytes: 140_000 });
    expect(rows.map((row) => (row as { text: string }).text.length)).toEqual([400_000, 131_000, 5]);
  });

  it("reads a file that is compressed as a whole, and one without rows", async () => {
    const path = fileOf(folder, "all.avro.gz", gzipSync(readFileSync(await numbered({ blockBytes: 50 }))));
    expect(await rowsIn(avro().reader, path, { splitBytes: 300 })).toEqual(numberedRows);
    expect(await rowsIn(avro().reader, await written({ id: "long" }, "[]"))).toEqual([]);
  });

  it("names what is wrong with a file", async () => {
    const read = (bytes: Uint8Array | string) =>
      rowsIn(avro().reader, fileOf(folder, `${++files}.avro`, bytes));
    const bytes = readFileSync(await numbered({ codec: "snappy", blockBytes: 500 }));
    const flipped = (at: number): Uint8Array => bytes.with(at, bytes.at(at)! ^ 1);
    await expect(read(bytes.subarray(0, -3))).rejects.toThrow(/is damaged.*truncated/);
    await expect(read(flipped(-1))).rejects.toThrow("does not end in the file's marker");
    await expect(read(flipped(-17))).rejects.toThrow("wrong checksum");
    await expect(read("PAR1\x15\x04")).rejects.toThrow(
      "is a Parquet file, not an Avro file; read it with parquet()",
    );
    await expect(rowsIn(avro().reader, await numbered({ codec: "xz" }))).rejects.toThrow(
      "compressed with xz",
    );
    // The bytes of this long become the length of an array.
    const long = readFileSync(
      await written({ id: { type: "long", padding: "a" } }, '[{"id": 2**31}]'),
      "latin1",
    );
    const array = long.replace(/"padding": "a"|"type": "long"/g, (part) =>
      part[1] === "p" ? '"items": "int"' : '"type":"array"',
    );
    await expect(read(Buffer.from(array, "latin1"))).rejects.toThrow("truncated");
  });
});
