import { once } from "node:events";
import { avroContainerOf, avroLibrary } from "@fanfold/formats";
import {
  arrow,
  avro,
  csv,
  defineFormat,
  defineSource,
  fixedRecords,
  jsonLines,
  parquet,
  type Reader,
  type ReaderSpec,
  type SinkTransaction,
  type Source,
  splitFields,
  type TransactionalSink,
  textLines,
  tsv,
  type Writer,
  words,
  xlsx,
} from "@fanfold/job";
import { describe, expect, it } from "vitest";
import { workbookOf } from "../../../../scripts/sweep/zip-files.js";
import { type ContractCase, formatContract, sinkContract, sourceContract } from "../../src/testing/index.js";

/** Names of the cases that do not hold. */
async function failing(cases: readonly ContractCase[]): Promise<readonly string[]> {
  const names: string[] = [];
  for (const { name, run } of cases) {
    await run().catch((error: { readonly code?: string }) => {
      expect(error.code, String(error)).toMatch(/LAW_BROKEN|USER_CODE_FAILED/);
      names.push(name);
    });
  }
  return names;
}

describe("sourceContract", () => {
  const records = Array.from({ length: 1_000 }, (_, n) => ({ n, at: new Date(n) }));
  const parts = (): { from: number; to: number }[] => [
    { from: 0, to: 600 },
    { from: 600, to: 1_000 },
  ];
  const check = (source: Source<unknown>): Promise<readonly string[]> =>
    failing(sourceContract({ source, records }));

  it("holds for a source that gives each record once", async () => {
    const source = defineSource({
      name: "numbers",
      splits: parts,
      read: ({ from, to }) => records.slice(from, to),
    });
    expect(await check(source)).toEqual([]);
  });

  it("holds for a position with bounded runs, and finds intervals that overlap or grow", async () => {
    const failingOf = (range: (since: number, until: number, all: number) => [number, number]) => {
      const numbers = [1, 2, 3, 4, 5];
      const source = defineSource({
        name: "numbers",
        position: ({ since = 0 }: { since: number | undefined }) => Math.min(numbers.length, since + 9),
        splits: ({ since = 0, until }) => [range(since, until, numbers.length)],
        read: (split) => numbers.slice(...split),
      });
      const append = () => Array.from({ length: 20 }, () => numbers.push(numbers.length + 1));
      return failing(sourceContract({ source, records: [...numbers], append }));
    };
    expect(await failingOf((since, until) => [since, until])).toEqual([]);
    expect(await failingOf((since, until) => [Math.max(0, since - 1), until])).toEqual([
      "the next position has the records that were added, and no others",
    ]);
    expect(await failingOf((since, until, all) => [since, since === 0 ? all : until])).toContain(
      "an earlier interval keeps its records, and several can be read as one",
    );
  });

  it("finds records that are lost, come twice or are others each time", async () => {
    const lossy = defineSource({
      name: "lossy",
      splits: parts,
      read: ({ from, to }) => records.slice(from + 1, to),
    });
    expect(await check(lossy)).toContain("its splits have every record once");
    const overlapping = defineSource({
      name: "overlapping",
      splits: () => [...parts(), { from: 0, to: 1 }],
      read: ({ from, to }) => records.slice(from, to),
    });
    expect(await check(overlapping)).toContain("its splits have every record once");
    let isTurned = false;
    const turning = defineSource({
      name: "turning",
      splits: parts,
      read: ({ from, to }) => {
        isTurned = !isTurned;
        return isTurned ? records.slice(from, to) : records.slice(from, to).reverse();
      },
    });
    expect(await check(turning)).toEqual([
      "a split that is read again gives the same records in the same order",
    ]);
  });

  it("finds a source that has one reader at a time, and keeps it", async () => {
    let isOpen = false;
    const exclusive = defineSource({
      name: "exclusive",
      splits: parts,
      async *read({ from, to }) {
        if (isOpen) throw new Error("it is open already");
        isOpen = true;
        yield* records.slice(from, to);
        isOpen = false;
      },
    });
    expect(await check(exclusive)).toEqual([
      "splits can be read at the same time, and in any order",
      "a reader that stops early leaves the source as it was",
    ]);
  });

  it("says of a split that holds its records what it is for", async () => {
    const source = defineSource({ name: "heavy", splits: () => [records], read: (all) => all });
    await expect(sourceContract({ source, records })[0]!.run()).rejects.toThrow(
      "a split must describe which records to read, not contain them",
    );
  });
});

/** Rows in memory, which take whole transactions. */
class Rows implements TransactionalSink<string> {
  visible: string[] = [];
  readonly prepared = new Map<string, readonly string[]>();
  readonly committed = new Set<string>();

  prepare({ jobId }: SinkTransaction, values: Iterable<string>): void {
    if (!this.committed.has(jobId)) this.prepared.set(jobId, [...values]);
  }

  commit({ jobId }: SinkTransaction): void {
    this.visible.push(...(this.prepared.get(jobId) ?? []));
    this.prepared.delete(jobId);
    this.committed.add(jobId);
  }

  abort({ jobId }: SinkTransaction): void {
    this.prepared.delete(jobId);
  }
}

describe("sinkContract", () => {
  const check = (sink: Rows): Promise<readonly string[]> =>
    failing(
      sinkContract({
        sink,
        values: ["one", "two", "three"],
        visible: () => sink.visible,
        clear: () => {
          sink.visible = [];
        },
      }),
    );

  it("holds for a sink that takes all or nothing", async () => {
    expect(await check(new Rows())).toEqual([]);
  });

  it("finds one whose abort does nothing", async () => {
    class Keeping extends Rows {
      override abort(): void {}
    }
    expect(await check(new Keeping())).toEqual([
      "an abort discards prepared values, and works when nothing was prepared",
    ]);
  });

  it("finds one that commits twice, forgets what it has committed, or shows what is only prepared", async () => {
    class Twice extends Rows {
      override commit({ jobId }: SinkTransaction): void {
        this.visible.push(...(this.prepared.get(jobId) ?? []));
        this.committed.add(jobId);
      }
    }
    expect(await check(new Twice())).toContain("every step is idempotent");
    class Forgetful extends Rows {
      override prepare({ jobId }: SinkTransaction, values: Iterable<string>): void {
        this.prepared.set(jobId, [...values]);
      }
    }
    expect(await check(new Forgetful())).toEqual(["committed values are not prepared again"]);
    class Hasty extends Rows {
      override prepare(transaction: SinkTransaction, values: Iterable<string>): void {
        for (const value of values) this.visible.push(value);
        this.committed.add(transaction.jobId);
      }
    }
    expect(await check(new Hasty())).toContain(
      "prepared values are invisible before the commit, and visible after it",
    );
  });
});

describe("formatContract", async () => {
  const fields = { id: "int32", name: "string", price: "number" } as const;
  const items = Array.from({ length: 40 }, (_, id) => ({
    id,
    name: `"Tea", ${"ü\n".repeat(id % 3)}`,
    price: id / 8,
  }));
  const texts = ["one", "", "zwölf 12", "a,b;c"];
  const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);
  const typed = { ...fields, day: "date" } as const;
  const dated = items.map((item) => ({ ...item, day: new Date(Date.UTC(2024, 1, item.id)) }));
  const avroFields = Object.entries({ id: "int", name: "string", price: "double" }).map(([name, type]) => ({
    name,
    type,
  }));
  const schema = { type: "record", name: "Item", fields: avroFields };
  const type = (await avroLibrary()).compile(schema);
  const avroFile = await avroContainerOf(items, { schema: JSON.stringify(schema), type, notes: {} });
  // A new kind of reader does not compile until it is listed here. Formats of users follow below, and `files` reads no content.
  const byKind: Record<
    Exclude<ReaderSpec["kind"], "own" | "files">,
    Record<string, readonly ContractCase[]>
  > = {
    csv: {
      "{ fields }": formatContract({ format: csv({ fields }), records: items }),
      "{ fields, dateFormat }": formatContract({
        format: csv({ fields: typed, dateFormat: "d.M.yyyy" }),
        records: dated,
      }),
      "": formatContract({
        format: csv(),
        values: items,
        records: items.map((item) => ({ id: `${item.id}`, name: item.name, price: `${item.price}` })),
      }),
    },
    jsonLines: {
      "": formatContract({ format: jsonLines(), records: items }),
      "{ fields }": formatContract({ format: jsonLines({ fields: typed }), records: dated }),
    },
    parquet: {
      "": formatContract({ format: parquet(), records: items }),
      "{ fields }": formatContract({ format: parquet({ fields: typed }), records: dated }),
    },
    arrow: {
      "": formatContract({ format: arrow(), records: items }),
      "{ fields, compression }": formatContract({
        format: arrow({ fields: typed, compression: "zstd" }),
        records: dated,
      }),
      "{ stream }": formatContract({ format: arrow({ stream: true, compression: "lz4" }), records: items }),
    },
    avro: { "{ fields }": formatContract({ format: avro({ fields }), file: avroFile, records: items }) },
    xlsx: {
      "{ fields }": formatContract({
        format: xlsx({ fields: typed }),
        file: workbookOf([Object.keys(dated[0]!), ...dated.map(Object.values)]),
        records: dated,
      }),
    },
    textLines: { "": formatContract({ format: textLines(), records: texts }) },
    words: {
      "": formatContract({ format: words(), file: "one two\n\n zwölf", records: ["one", "two", "zwölf"] }),
    },
    splitFields: {
      "": formatContract({
        format: splitFields({ fields: [1] }),
        file: "a\tb\nc\td\n",
        records: [["b"], ["d"]],
      }),
      "{ escapes }, written by tsv": formatContract({
        format: { ...splitFields({ fields: [0, 1], escapes: true }), ...tsv() },
        records: [
          ["a", "b\tc"],
          ["d\n", "e"],
        ],
      }),
    },
    // Its only record has the path of the file, which the contract chooses.
    wholeFiles: {},
    fixedRecords: {
      "": formatContract({
        format: fixedRecords({ bytes: 4, keyBytes: 1 }),
        values: ["aone", "btwo"],
        records: ["one", "two"].map((text, index) => ({ key: bytes("ab"[index]!), value: bytes(text) })),
      }),
    },
  };
  const formats = Object.fromEntries(
    Object.entries(byKind).flatMap(([kind, uses]) =>
      Object.entries(uses).map(([options, cases]) => [`${kind}(${options})`, cases] as const),
    ),
  );

  for (const [format, cases] of Object.entries(formats))
    describe(`holds for ${format}`, () => {
      for (const { name, run } of cases) it(name, run);
    });

  const check = (format: Reader<string> & Writer): Promise<readonly string[]> =>
    failing(formatContract({ format, records: texts }));
  const lines = { name: "lines", write: (value: unknown): string => `${value}\n` };

  it("warns that a format without a writer needs a file", async () => {
    const warned = once(process, "warning");
    expect(formatContract({ format: words(), records: ["one", "two"] })).toEqual([]);
    expect((await warned)[0].message).toContain("has nothing to test");
  });

  it("finds a format that takes what arrives at a time for a record, or loses the last one", async () => {
    const hasty = defineFormat({
      ...lines,
      async *read({ chunks }) {
        for await (const chunk of chunks()) yield* Buffer.from(chunk).toString().split("\n").slice(0, -1);
      },
    });
    expect(await check(hasty)).toEqual(["a file yields the same records for every block size"]);
    const lossy = defineFormat({
      ...lines,
      read: async function* ({ text }) {
        yield* (await text()).split("\n").slice(0, -2);
      },
    });
    expect((await check(lossy)).length).toBeGreaterThan(3);
  });

  it("finds a format that keeps something from file to file", async () => {
    let begun = "";
    const mixing = defineFormat({
      name: "mixing",
      async *read({ text }) {
        yield* (await text()).split("\n").slice(0, -1);
      },
      write: (value) => {
        const text = `${begun}${value}\n`;
        begun = begun === "" ? "+" : "";
        return text;
      },
    });
    expect(await check(mixing)).toContain(
      "files that are written at the same time do not interfere with each other",
    );
  });
});
