/** Rows that are encoded from columns, or decoded into them, must equal those of the plain codec, which handles one object at a time. */
import { dayAt, timeOfNanos } from "@fanfold/job";
import * as fc from "fast-check";
import { describe, expect, it, vi } from "vitest";
import { encodeValue } from "../src/codec/codec.js";
import { Utf8Texts, viewOf } from "../src/codec/utf8-texts.js";
import { type Column, rowsOf } from "../src/columns.js";
import { BatchEncoder } from "../src/rows/batch-encoder.js";
import { RowColumns } from "../src/rows/row-columns.js";
import { RowEncoder } from "../src/rows/row-encoder.js";

const hex = (bytes: Uint8Array) => Buffer.from(bytes).toString("hex");
const plain = (row: unknown) => hex(encodeValue(row));
const wide = (fields: number) => Object.fromEntries(Array.from({ length: fields }, (_, n) => [`f${n}`, n]));

function textsOf(strings: string[]): Utf8Texts {
  const end = (count: number) => Buffer.byteLength(strings.slice(0, count).join(""));
  return new Utf8Texts(
    Buffer.from(`${strings.join("")}    `),
    Int32Array.from(strings.flatMap((_, n) => [end(n), end(n + 1)])),
  );
}

/** Writes after some other bytes, into exactly the room that the encoder asks for. */
function put(encoder: RowEncoder): string | undefined {
  const bytes = Buffer.alloc(3 + encoder.bytesMax, 0xee);
  const end = encoder.put(bytes, viewOf(bytes), 3);
  expect(hex(bytes.subarray(0, 3))).toBe("eeeeee");
  return end === -1 ? undefined : hex(bytes.subarray(3, end));
}

const integers = [0, 1, -1, 127, 128, 2 ** 31 - 1, -(2 ** 31)];
const doubles = [...integers, -0, 0.5, 2 ** 31, 1e300, Number.NaN, Number.NEGATIVE_INFINITY];
const times = [0, -0, 5, -1.5, 1.5, 1.7e12, 8.64e15, -8.64e15];
const strings = ["", "a", "Zürich", "東京", "x".repeat(70), "é".repeat(70), "ab"];
const mixed = ["a", 7, 0.5, true, null, 5n];
const dates = (values: number[]) => values.map((time) => timeOfNanos((BigInt(2 * time) * 1_000_000n) / 2n));
const kinds: [string, Omit<Column, "name">, unknown[]][] = [
  ["integers", { holds: "scalars", values: Int32Array.from(integers) }, integers],
  ["doubles", { holds: "scalars", values: Float64Array.from(doubles) }, doubles],
  [
    "a NaN with a payload",
    { holds: "scalars", values: new Float64Array(BigInt64Array.of(-1n).buffer) },
    [Number.NaN],
  ],
  ["bigints", { holds: "scalars", values: BigInt64Array.of(0n, -5n) }, [0n, -5n]],
  ["times as doubles", { holds: "times", values: Float64Array.from(times) }, dates(times)],
  ["times as integers", { holds: "times", values: Int32Array.from(integers) }, dates(integers)],
  ["a dictionary of times", { holds: "times", values: times, isDictionary: true }, dates(times)],
  ["days", { holds: "days", values: Float64Array.of(0, -86_400_000) }, [dayAt(0), dayAt(-86_400_000)]],
  ["texts", { holds: "texts", values: textsOf(strings) }, strings],
  ["strings", { holds: "scalars", values: strings }, strings],
  ["a dictionary of strings", { holds: "scalars", values: [...strings], isDictionary: true }, strings],
  ["a dictionary of mixed values", { holds: "scalars", values: mixed, isDictionary: true }, mixed],
];

describe("a RowEncoder", () => {
  it.each(kinds)("writes %s itself, and a missing value after them", (_, kind, expected) => {
    for (const nulls of [{}, { hasNulls: true }]) {
      const encoder = new RowEncoder(["v"]);
      encoder.use(0, { ...kind, ...nulls }, kind.values);
      for (const [index, v] of [...expected, "hasNulls" in nulls ? null : undefined].entries()) {
        encoder.indices[0] = index;
        expect([put(encoder), encoder.row()]).toEqual([plain({ v }), { v }]);
      }
    }
  });

  it.each(["", "generated-code"])(
    "takes computed values, in the order of an object, with FANFOLD_OFF=%s",
    (off) => {
      vi.stubEnv("FANFOLD_OFF", off);
      const encoder = new RowEncoder(["b", "10", "__proto__", "2", "b", '"]);']);
      expect(encoder.names).toEqual(["2", "10", "b", "__proto__", '"]);']);
      encoder.values.splice(0, 5, ...mixed);
      const row = Object.fromEntries(encoder.names.map((name, n) => [name, mixed[n]]));
      expect([put(encoder), plain(encoder.row())]).toEqual([plain(row), plain(row)]);
      vi.unstubAllEnvs();
    },
  );

  it.each<[string, Omit<Column, "name">]>([
    ["a long text", { holds: "texts", values: textsOf(["x".repeat(1001)]) }],
    ["a long entry", { holds: "scalars", values: ["x".repeat(1001)], isDictionary: true }],
    ["a time beyond the last date", { holds: "times", values: Float64Array.of(-8.64e15 - 1) }],
  ])("leaves a row with %s to its caller", (_, kind) => {
    const encoder = new RowEncoder(["v", "after"]);
    encoder.use(0, kind, kind.values);
    encoder.indices[0] = 0;
    expect(put(encoder)).toBeUndefined();
  });

  it("has room for the longest text in every field, behind long names", () => {
    const [names, text] = [["a".repeat(300), "b".repeat(301)], "x".repeat(1000)];
    const encoder = new RowEncoder(names);
    for (const n of [0, 1]) encoder.use(n, { holds: "texts" }, textsOf([text]));
    encoder.indices.fill(0);
    expect(put(encoder)).toBe(plain(Object.fromEntries(names.map((name) => [name, text]))));
  });

  it.each([
    [1025, 4, 2],
    [1024, 59, 0],
    [1024, 60, 2],
  ])(
    "keeps a dictionary of %i entries with %i characters only if it is small: %i further reads",
    (length, chars, expected) => {
      const entries = Array.from({ length }, (_, n) => String(n).padStart(chars, "x"));
      let reads = 0;
      const values = new Proxy(entries, {
        get(target, key) {
          if (key === "1023") reads += 1;
          return Reflect.get(target, key);
        },
      });
      const encoder = new RowEncoder(["v"]);
      const use = () => encoder.use(0, { holds: "scalars", isDictionary: true }, values);
      use();
      reads = 0;
      encoder.indices[0] = 1023;
      for (let batch = 0; batch < 2; batch++) {
        use();
        expect(put(encoder)).toBe(plain({ v: entries[1023] }));
      }
      expect(reads).toBe(expected);
    },
  );

  it("writes the entries of each new dictionary, also of one with the same size", () => {
    const encoder = new RowEncoder(["v"]);
    const large = Array.from({ length: 1025 }, (_, n) => `shop ${n}`);
    for (const values of [["tea", "rum"], ["gin", "ale"], ["oil", "ink", "salt"], large, ["rum"]]) {
      encoder.use(0, { holds: "scalars", isDictionary: true }, values);
      for (const [index, v] of values.slice(0, 3).entries()) {
        encoder.indices[0] = index;
        expect(put(encoder)).toBe(plain({ v }));
      }
    }
  });

  it("sees the changes of an array that is no dictionary, and reads its gaps as missing", () => {
    const [encoder, values] = [new RowEncoder(["v"]), [] as unknown[]];
    encoder.indices[0] = 0;
    for (const value of ["old", "new", undefined]) {
      values[0] = value;
      encoder.use(0, { holds: "scalars", hasNulls: true }, values);
      expect(put(encoder)).toBe(plain({ v: value ?? null }));
    }
  });
});

describe("a BatchEncoder", () => {
  function encoded(count: number, columns: Column[], encoder = new BatchEncoder()): string[] | undefined {
    const starts = encoder.encode({ count, columns });
    return (
      starts && Array.from(starts.subarray(1), (end, row) => hex(encoder.bytes.subarray(starts[row], end)))
    );
  }

  it("encodes any series of batches, with changing kinds and repeated names", async () => {
    const large = ["x".repeat(20_000), "short", 5];
    const column = fc.record({
      name: fc.constantFrom("a", "bcd", "7", "größe"),
      kind: fc.constantFrom(...kinds, [
        "large",
        { holds: "any", values: large },
        large,
      ] as (typeof kinds)[number]),
      picks: fc.option(fc.array(fc.nat(), { minLength: 2, maxLength: 2 })),
    });
    await fc.assert(
      fc.property(fc.array(fc.array(column, { minLength: 1, maxLength: 3 })), (batches) => {
        const encoder = new BatchEncoder();
        for (const batch of batches) {
          const columns = batch.map(({ name, kind: [, kind, all], picks }) => ({
            ...kind,
            name,
            all,
            indices: picks ? Int32Array.from(picks, (pick) => pick % (all.length + 1)) : undefined,
          }));
          const rows = [0, 1].map((row) =>
            Object.fromEntries(columns.map(({ name, all, indices }) => [name, all[indices?.[row] ?? row]])),
          );
          expect(encoded(2, columns, encoder)).toEqual(rows.map(plain));
        }
      }),
    );
  });

  it.each([0, 1, 127, 128, 200, 201])("encodes from 1 to 200 fields: %i", (fields) => {
    const columns = Object.entries(wide(fields)).map(
      ([name, n]): Column => ({ name, holds: "scalars", values: [n] }),
    );
    expect(encoded(1, columns)).toEqual([0, 201].includes(fields) ? undefined : [plain(wide(fields))]);
  });

  it("declines a batch that grows beyond 16 MiB, and keeps its buffer for the next one", () => {
    const overhead = encodeValue({ v: "x".repeat(2000) }).length - 2000;
    const columns: Column[] = [
      { name: "v", holds: "scalars", values: ["x".repeat(2 ** 20 - overhead)], indices: new Int32Array(18) },
    ];
    const encoder = new BatchEncoder();
    expect(encoder.encode({ count: 18, columns })).toBeUndefined();
    const { bytes } = encoder;
    expect(encoder.encode({ count: 17, columns })?.at(-1)).toBe(17 * 2 ** 20);
    expect(encoder.bytes === bytes).toBe(true);
  });
});

describe("RowColumns", () => {
  function read(columns: RowColumns, row: number, value: unknown, padding = 0): boolean {
    const bytes = Buffer.concat([Buffer.alloc(5), encodeValue(value), Buffer.alloc(padding, 0xff)]);
    return columns.read(row, bytes, 5, bytes.length - padding);
  }

  it.each([0, 1, 3, 4, 9])("gives back the rows of each batch, with %i bytes after each", (padding) => {
    const columns = new RowColumns(3);
    for (const values of [
      [1, undefined, 2.5],
      [3, 4, 5],
      ["a", null, { nested: [1] }],
    ]) {
      const rows = values.map((v, n) => ({ v, at: new Date(n), "a long name": n, text: "x".repeat(n) }));
      expect(rows.map((row, n) => read(columns, n, row, padding))).toEqual([true, true, true]);
      expect(rowsOf({ count: 3, columns: columns.columns(3) })).toEqual(rows);
      columns.clear();
    }
  });

  it("declines any other fields, down to one character of a name", () => {
    for (let length = 1; length <= 13; length++) {
      const name = "n".repeat(length);
      const renamed = [...name].map((_, at) => ({ a: 1, [[...name].with(at, "m").join("")]: 2 }));
      for (const other of [
        ...renamed,
        { a: 1, "": 2 },
        { [name]: 2, a: 1 },
        { a: 1 },
        { a: 1, [name]: 2, c: 3 },
        {},
      ]) {
        const columns = new RowColumns(2);
        expect([read(columns, 0, { a: 7, [name]: 8 }), read(columns, 1, other)]).toEqual([true, false]);
        expect(rowsOf({ count: 1, columns: columns.columns(1) })).toEqual([{ a: 7, [name]: 8 }]);
      }
    }
  });

  it("takes its fields from the first object, which may have up to 200", () => {
    const columns = new RowColumns(1);
    expect([null, [1], "text"].map((value) => read(columns, 0, value))).toEqual([false, false, false]);
    expect(columns.columns(0)).toEqual([]);
    expect(read(columns, 0, wide(200))).toBe(true);
    for (const fields of [0, 201]) {
      const declining = new RowColumns(1);
      expect([read(declining, 0, wide(fields)), declining.columns(0)]).toEqual([false, []]);
    }
  });
});
