/** Whole jobs whose maps run in kernels, held against the same jobs run the ordinary way. */

import { createSinkFactory } from "@fanfold/formats";
import {
  type AnyJob,
  all,
  checkJob,
  count,
  countEach,
  csv,
  defineJob,
  type Emit,
  FanfoldError,
  fixedRecords,
  identity,
  jsonLines,
  type Key,
  keyBy,
  max,
  mean,
  min,
  pick,
  rangePartitioner,
  splitFields,
  sum,
  textLines,
  tsv,
} from "@fanfold/job";
import type { SinkFactory } from "@fanfold/records";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { itEach } from "../../../../test/tags.js";
import { fewerRuns, run, runs, sameEitherWay, shape, word } from "../whole-jobs.js";

const oddText = fc.oneof(
  word,
  fc.constantFrom(
    "",
    "tab\t",
    "new\nline",
    "back\\slash",
    '"quoted"',
    "\u0001",
    "\u007f",
    "한글",
    "\ud800",
    "l".repeat(40),
  ),
);
const anyScalar = fc.oneof(
  oddText,
  fc.integer({ min: -3, max: 3 }),
  fc.boolean(),
  fc.constantFrom(null, "zero\u0000inside", "\u0000", "x".repeat(40), 0.5, -(2 ** 53), 2 ** 53 - 1, 1e21),
);
const anyFoldKey = fc.oneof(
  anyScalar,
  fc.array(anyScalar, { maxLength: 4 }),
  fc.tuple(oddText, fc.integer({ min: 100, max: 102 })),
  fc.tuple(fc.tuple(oddText), fc.boolean()),
);
const anyNumber = fc.oneof(
  fc.integer({ min: -200, max: 200 }),
  fc.double(),
  fc.constantFrom(0, 2 ** 31, -(2 ** 31) - 1, 2 ** 53 - 1, 2 ** 53, 1e21, 0.1),
);

describe("a reducer by a built-in aggregator in a kernel", () => {
  test.each([
    ["sums", sum(), tsv()],
    ["minima", min(), jsonLines()],
    ["maxima", max(), tsv()],
    ["counts of whatever there is", count(), jsonLines()],
    ["sums for a writer that no kernel knows", sum(), csv()],
    ["minima of whatever there is", min(), tsv()],
  ] as const)("writes %s as the ordinary way does", async (name, reduce, output) => {
    const job: AnyJob = checkJob({
      name: "fold",
      input: textLines(),
      map(text: string, emit: Emit<Key, unknown>) {
        const [key, value] = JSON.parse(text) as [Key, unknown];
        // What JSON cannot hold.
        emit(key, value === null ? Number.NaN : value === "-0" ? -0 : value);
      },
      reduce: reduce as never,
      output,
    } as AnyJob);
    const value = fc.oneof(anyNumber, fc.constantFrom("-0", null));
    const isAny = name.endsWith("there is");
    const pair = fc.tuple(anyFoldKey, isAny ? fc.oneof(fc.integer(), fc.string()) : value);
    await fc.assert(
      fc.property(fc.array(pair, { maxLength: 150 }), shape, async (pairs, how) => {
        const content = pairs.map((each) => JSON.stringify(each)).join("\n");
        // CSV refuses what UTF-8 cannot hold.
        fc.pre(output.writer.kind !== "csv" || !content.includes("\\ud800"));
        await sameEitherWay(job, content, how);
      }),
      fewerRuns,
    );
  });

  test.each([tsv(), jsonLines()])(
    "writes sums that are not whole without a call for each: $writer.kind",
    async (output) => {
      const job = defineJob({
        name: "fractions",
        input: textLines(),
        map: (text: string, emit: Emit<string, number>) => emit(text, Number(text) / 8),
        reduce: sum(),
        output,
      });
      const content = Array.from({ length: 9000 }, (_, i) => (i < 6000 ? i : 8 * i)).join("\n");
      await sameEitherWay(job, content);
      const plain = createSinkFactory();
      let single = 0;
      const sinks: SinkFactory = {
        open(writer, fileStem) {
          const sink = plain.open(writer, fileStem);
          const writePair = sink.writePair.bind(sink);
          sink.writePair = (key, value) => {
            single += 1;
            writePair(key, value);
          };
          return sink;
        },
      };
      await run(job, content, { sinks });
      expect(single).toBe(0);
    },
  );
});

/** 1 + 2^-53. */
const halfway = "1.00000000000000011102230246251565404236316680908203125";
/** A member that no kernel goes into. */
const deep = `"deep":${"[".repeat(40)}${"]".repeat(40)},`;
/** Of which a sum depends on the order. */
const fractions = [0.1, 0.2, 0.7, 1.1, 1e-9, 123456789.5, 1e16, -0.3, 0, -0];
const line = fc
  .tuple(
    fc.record({
      k: fc.oneof(
        word,
        fc.constantFrom("key-longer-than-sixteen-bytes", "é", "x".repeat(24), "y".repeat(25)),
      ),
      i: fc.integer({ min: -5, max: 5 }),
      n: fc.constantFrom(...fractions, -7, 127, 128, -129, 2 ** 31 - 1, -(2 ** 31), 2 ** 31, 1e300),
      b: fc.boolean(),
    }),
    fc.constantFrom("", "", deep),
  )
  .map(([record, odd]) => `{${odd}${JSON.stringify(record).slice(1)}\n`);
const fields = { k: "string", i: "int32", n: "number", b: "boolean" } as const;

type Row = { k: string; i: number; n: number; b: boolean };
type AnyEmit = Emit<Key, unknown>;

describe("keys and values of declared fields in a kernel", () => {
  test.each([
    ["a sum by one field", keyBy("k", pick("n")), sum()],
    ["a sum by a tuple", keyBy(["k", "i", "b", "n"], pick("i")), sum()],
    ["a minimum by a tuple of one", keyBy(["n"], pick("i")), min()],
    ["a maximum by a number", keyBy("i", pick("n")), max()],
    ["a count by a field", countEach("b"), sum()],
    ["a count by two", countEach("i", "k"), sum()],
    ["several of a field", keyBy("k", pick("n")), all({ min: min(), mean: mean(), max: max() })],
    ["several of a record's field", keyBy(["k", "b"]), all([count(), sum("n"), max("n")])],
    ["several of a field that was picked", keyBy("i", pick("i", "n")), all([max("n"), min("n")])],
    ["ones by a field", countEach("b"), undefined],
    ["pairs of a text and a number", keyBy("k", pick("n")), undefined],
    ["pairs of a tuple and a text", keyBy(["b", "i"], pick("k")), undefined],
    ["pairs of a number and a truth value", keyBy("n", pick("b")), undefined],
    [
      "a sum by a function that emits fields",
      (row: Row, emit: AnyEmit) => emit([row.k, row.i], row.n),
      sum(),
    ],
    ["a count by such a function", ({ b: flag }: Row, emit: AnyEmit) => emit(flag, 1), sum()],
    ["pairs by such a function", ({ k, n }: Row, emit: AnyEmit) => emit([n], k), undefined],
    ["what no kernel does", keyBy("k", pick("i", "n")), undefined],
  ] as const)("give %s as the ordinary way does", async (_, map, combine) => {
    const job: AnyJob = checkJob({
      name: "fields",
      input: jsonLines({ fields }),
      map: map as never,
      ...(combine === undefined || combine.kind === "all" ? {} : { combine }),
      reduce: (combine ?? identity()) as never,
      output: tsv(),
    } as AnyJob);
    await fc.assert(
      fc.property(fc.array(line, { maxLength: 40 }), shape, async (lines, how) => {
        await sameEitherWay(job, lines.join(""), how);
        const reduce = (key: Key, values: Iterable<unknown>, emit: AnyEmit) => emit(key, [...values]);
        if (combine === undefined) await sameEitherWay({ ...job, reduce } as AnyJob, lines.join(""), how);
      }),
      fewerRuns,
    );
  });

  itEach(
    [
      ["sums", sum()],
      ["minima", min()],
      ["maxima", max()],
    ] as const,
    (_, { kind }) => kind !== "sum",
  )("give %s of the values in their order, whatever lines kernels leave", async (_, combine) => {
    const rows = fc.array(
      fc.tuple(fc.constantFrom("a", "b"), fc.constantFrom(...fractions), fc.constantFrom(true, false, false)),
      { minLength: 3, maxLength: 40 },
    );
    const written = (value: number): string => (Object.is(value, -0) ? "-0" : String(value));
    const formats = [
      {
        input: jsonLines({ fields: { k: "string", n: "number" } }),
        header: "",
        line: (k: string, n: string, needsFallback: boolean) =>
          `{${needsFallback ? deep : ""}"k":"${k}","n":${n}}`,
      },
      {
        input: csv({ fields: { k: "string", n: "number", x: "number" } }),
        header: "k,n,x\n",
        // Of x, only all of its digits say which double is nearest.
        line: (k: string, n: string, needsFallback: boolean) => `${k},${n},${needsFallback ? halfway : 1}`,
      },
    ] as const;
    for (const { input, header, line: lineOf } of formats) {
      const job = checkJob({
        name: "order",
        input,
        map: keyBy("k", pick("n")),
        combine,
        reduce: combine,
        output: jsonLines(),
      } as unknown as AnyJob);
      await fc.assert(
        fc.property(rows, fc.constantFrom(64, 4096), async (parts, blockBytes) => {
          const content = parts
            .map(([k, n, needsFallback]) => `${lineOf(k, written(n), needsFallback)}\n`)
            .join("");
          await sameEitherWay(job, header + content, { splits: 1, blockBytes });
        }),
        runs,
      );
    }
  });

  test("may be missing where they are declared so, and sums skip them, but not from keys", async () => {
    const job = (map: unknown, combine: unknown): AnyJob =>
      checkJob({
        name: "optional",
        input: jsonLines({ fields: { k: "string?", n: "number?", b: "boolean?" } }),
        map,
        combine,
        reduce: combine,
      } as AnyJob);
    const whole = '{"k":"","n":0.1,"b":false}\n{"b":true,"n":0.2,"k":"a"}\n'.repeat(20);
    const { pairs } = await sameEitherWay(job(keyBy(["k", "b"], pick("n")), sum()), whole);
    expect(pairs).toBe(40);
    await sameEitherWay(job(countEach("b"), sum()), `${whole}{"b":true}\n${whole}`);
    await sameEitherWay(job(keyBy("k", pick("n")), min()), `${whole}{"k":"a"}\n${whole}`);
    for (const kernels of ["on", "off"] as const) {
      const without = run(job(countEach("k"), sum()), `${whole}{"b":true}\n`, { kernels, splits: 1 });
      await expect(without).rejects.toMatchObject({
        code: "KEY_UNSUPPORTED",
        details: { offset: whole.length },
      });
    }
    await sameEitherWay(job(keyBy("k", pick("n")), sum()), `${whole}{"k":"a"}\n`);
  });

  test("empty the table when it is full of long keys, and leave a key that is too long", async () => {
    const job = defineJob({
      name: "long",
      input: splitFields({ delimiter: ",", fields: [1, 0] }),
      map: countEach(0, 1),
      combine: sum(),
      reduce: sum(),
      output: tsv(),
    });
    const many = Array.from({ length: 24_000 }, (_, i) => `${i % 3},${"k".repeat(120)}${i}`);
    // Both are longer than a kernel puts together; the second than all that it has beside that.
    const tooLong = [30_000, 200_000].map((length) => `1,${"L".repeat(length)}`);
    const content = [...many, ...tooLong, ...many.slice(0, 99)].join("\n");
    const { spills } = await sameEitherWay(job, content, { splits: 1, blockBytes: 65536 });
    expect(spills).toBeGreaterThan(0);
  });

  // Found by trying: their hashes agree in all that the kernel's memo of keys looks at.
  test.each([
    ["k", ["/a/path/1zcpm", "/a/path/1zcsr", "/a/path/1"]],
    ["i", [18, 1525]],
    [
      ["i", "b"],
      [
        [2258973, false],
        [2258973, true],
      ],
    ],
  ] as const)("are told apart though they are looked for in one place: by %j", async (by, keys) => {
    const names = [by].flat() as string[];
    const job: AnyJob = checkJob({
      name: "alike",
      input: jsonLines({ fields: { k: "string?", i: "int32?", b: "boolean?" } }),
      map: countEach(...(names as ["k"])),
      combine: sum(),
      reduce: sum(),
      output: tsv(),
    } as unknown as AnyJob);
    const lines = keys.map((key) => {
      const values = [key].flat();
      return `${JSON.stringify(Object.fromEntries(names.map((name, index) => [name, values[index]])))}\n`;
    });
    const content = lines.map((line) => line.repeat(200)).join("");
    const { files } = await sameEitherWay(job, content, { boundaries: [], splits: 1 });
    const expected = keys.map((key) => `${[key, 200].flat().join("\t")}`).sort();
    expect(String(files[0]).trimEnd().split("\n").sort()).toEqual(expected);
  });

  test("of CSV go on after rows with quotes", async () => {
    const job = defineJob({
      name: "csv",
      input: csv({ fields: { n: "number", k: "string" } }),
      map: keyBy("k", pick("n")),
      combine: sum(),
      reduce: sum(),
      output: tsv(),
    });
    const rows = Array.from({ length: 500 }, (_, i) =>
      i % 50 === 7 ? `"q,\n${i}",1,2` : `k${i % 9},x,${i}`,
    );
    await sameEitherWay(job, `k,x,n\n${rows.join("\n")}`, { splits: 1, blockBytes: 256 });
  });

  test("that are not as declared fail the task, naming the line", async () => {
    const job = defineJob({
      name: "wrong",
      input: jsonLines({ fields }),
      map: keyBy("k", pick("n")),
      combine: sum(),
      reduce: sum(),
    });
    const content = '{"k":"a","i":1,"n":1,"b":true}\n{"k":"a","i":1,"n":"1","b":true}\n';
    for (const kernels of ["on", "off"] as const) {
      await expect(run(job, content, { kernels, splits: 1 })).rejects.toMatchObject({
        code: "RECORD_MALFORMED",
        details: { offset: 31 },
      });
    }
  });
});

const sortFixed = defineJob({
  name: "sort",
  input: fixedRecords({ bytes: 8, keyBytes: 3 }),
  map: keyBy("key", pick("value")),
  partitioner: rangePartitioner(),
  reduce: identity(),
  output: fixedRecords({ bytes: 8 }),
});

describe("a sort that nobody looks into", () => {
  test("of binary records is that of a stable sort by key", async () => {
    const bytes = fc.uint8Array({ minLength: 0, maxLength: 400 }).map((data) => data.map((byte) => byte % 7));
    await fc.assert(
      fc.property(bytes, shape, async (data, how) => {
        const whole = Buffer.from(data.subarray(0, data.length & ~7));
        const records = Array.from({ length: whole.length / 8 }, (_, i) => whole.subarray(i * 8, i * 8 + 8));
        records.sort((a, b) => Buffer.compare(a.subarray(0, 3), b.subarray(0, 3)));
        const boundaries = [Uint8Array.of(9, 2, 2), Uint8Array.of(9, 4)];
        const { files } = await sameEitherWay(sortFixed, whole, { ...how, boundaries });
        expect(Buffer.concat(files)).toEqual(Buffer.concat(records));
      }),
      runs,
    );
  });

  test("spills when it must", async () => {
    const data = Buffer.alloc(8 * 100_000);
    for (let i = 0; i < data.length; i += 8) data.writeDoubleBE(Math.sin(i), i);
    const { files, spills } = await sameEitherWay(sortFixed, data, { boundaries: [], splits: 1 });
    expect(spills).toBeGreaterThan(0);
    expect(Buffer.concat(files)).toHaveLength(data.length);
  });

  const sortLines = defineJob({
    name: "sort-lines",
    input: textLines(),
    map(text, emit: Emit<string, unknown>) {
      emit(text.slice(0, 2), text === "bytes" ? Uint8Array.of(1, 10, 255) : text === "none" ? null : text);
    },
    reduce: identity(),
    output: textLines(),
  });

  test("of lines writes them as they were, whatever they are made of", async () => {
    const text = fc.oneof(
      fc.constantFrom("", "bytes", "none", "é", "tab\there", "𝒳𝒳", "a".repeat(31), "é".repeat(31), "\u0000"),
      fc.string({ unit: "binary", maxLength: 50 }),
    );
    await fc.assert(
      fc.property(fc.array(text, { maxLength: 30 }), shape, async (lines, how) => {
        const content = lines.map((part) => `${part.replaceAll(/[\r\n]/g, "")}\n`).join("");
        const { files } = await sameEitherWay(sortLines, Buffer.from(content), how);
        const reference = { ...sortLines, reduce: byHand } as AnyJob;
        const expected = await run(reference, Buffer.from(content), how);
        expect(files).toEqual(expected.files);
      }),
      fewerRuns,
    );
  });

  test("of lines longer than what is written at once goes on after them", async () => {
    const lines = ["b", "a".repeat(262_143), "c", "a".repeat(300_000), "a", "d".repeat(600_000), "b"];
    const { files, reduced } = await sameEitherWay(sortLines, Buffer.from(`${lines.join("\n")}\n`), {
      boundaries: [],
      splits: 1,
    });
    expect(String(files[0])).toBe(`${[...lines].sort().join("\n")}\n`);
    expect(reduced).toEqual([[7, 7, 7, 5]]);
  });

  function byHand(key: unknown, values: Iterable<unknown>, emit: Emit<unknown, unknown>): void {
    for (const value of values) emit(key, value);
  }

  test("of text in records of one size writes what is UTF-8, and refuses lone surrogates", async () => {
    const jobOf = (key: string): AnyJob =>
      defineJob({
        ...sortLines,
        map: (text: string, emit: Emit<string, string>) => emit(text === "odd" ? key : text, "value 1"),
        output: fixedRecords({ bytes: 10 }),
      });
    // No key twice: kernels merge only where keys hardly repeat.
    const content = "aaa\nbbb\nodd\nccc\n";
    // Both begin with the same byte.
    const { files } = await sameEitherWay(jobOf("\ud7ff"), content, { boundaries: [] });
    expect(String(files[0])).toBe("aaavalue 1bbbvalue 1cccvalue 1\ud7ffvalue 1");
    for (const kernels of ["on", "off"] as const) {
      const refused = run(jobOf("\ud800"), content, { kernels, boundaries: [] });
      await expect(refused).rejects.toMatchObject({ code: "VALUE_UNSUPPORTED" });
    }
  });

  test("refuses what its writer refuses", async () => {
    const job = defineJob({ ...sortFixed, output: fixedRecords({ bytes: 9 }) });
    const failure = await run(job, Buffer.alloc(8), { boundaries: [] }).catch((error: unknown) => error);
    expect(failure).toBeInstanceOf(FanfoldError);
    expect(failure).toMatchObject({ code: "VALUE_UNSUPPORTED" });
  });

  test.each(["\r", "a\r", "\n", "a\nb", "sixteen letters \n", "seventeen letters\n", "sixteen letters \r"])(
    "refuses a line that would read back as another: %j",
    async (text) => {
      const map = (_: string, emit: Emit<string, unknown>): void => emit("key", text);
      for (const kernels of ["on", "off"] as const) {
        const refused = run(defineJob({ ...sortLines, map }), "a\nb\n", { kernels });
        await expect(refused).rejects.toMatchObject({ code: "VALUE_UNSUPPORTED" });
      }
    },
  );

  test("keeps typed pairs as well when they are asked for", async () => {
    const data = Buffer.from("key1valukey0valu");
    const { files } = await sameEitherWay(sortFixed, data, { boundaries: [], collectRecords: true });
    expect(files).toHaveLength(2);
  });
});

test("each file of a split is mapped by its own columns and decimal separator", async () => {
  const job = defineJob({
    name: "fares",
    input: csv({ fields: { from: "string", fare: "number" } }),
    map: keyBy("from", pick("fare")),
    combine: sum(),
    reduce: sum(),
    output: tsv(),
  });
  const first = "from;to;fare\nAls;Ven;0.5\n";
  const others = ["to;from;fare\nVen;Als;20\n", "from;to;fare\nAls;Ven;1.000\nAls;Ven;0,25\n", first];
  const { files } = await sameEitherWay(job, first, { others, splits: 1, partitions: 1 });
  expect(files.map(String)).toEqual(["Als\t1021.25\n"]);
});
