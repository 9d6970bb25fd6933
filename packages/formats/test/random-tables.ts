/** Random tables for the writers, as column batches, and the ways in which a sink can get their rows. */

import type { Writer } from "@fanfold/job";
import { type Column, type ColumnBatch, type RecordSink, rowsOf, Utf8Texts } from "@fanfold/records";
import { vi } from "vitest";
import { createSinkFactory } from "../src/index.js";

export type Below = (limit: number) => number;

export function seeded(seed: number): Below {
  let state = Math.imul(seed + 1, 0x9e3779b1) >>> 1 || 1;
  return (limit) => {
    state = (state * 48271) % 2147483647;
    return Math.floor((state / 2147483647) * limit);
  };
}

const oddTexts = [
  "",
  " a ",
  "é",
  "\uffff",
  "😀",
  'a"b',
  "a,b;c",
  "a\nb",
  "\\",
  "#",
  "=1",
  "\u0000",
  "\u007f",
  "\u2028",
];
const oddNumbers = [0, -0, 0.1, -1e21, 1e-7, 2 ** 31, -(2 ** 31), 2 ** 53, 5e-324, Infinity, -Infinity];

/** The `n`-th distinct value of each declared type. Dates are milliseconds. */
const makers = {
  string: (n: number) =>
    oddTexts[n] ??
    (n % 997 === 20
      ? `${n}ü`.repeat(1500)
      : n % 7 === 0
        ? `${n} is in a somewhat longer text than most`
        : `id${n}`),
  number: (n: number) => oddNumbers[n] ?? (n === 900 ? Number.NaN : n % 2 === 0 ? -n : n / 7),
  int32: (n: number) => (n % 3 === 0 ? n : Math.imul(n, 0x9e3779b1)),
  float32: (n: number) => Math.fround(-n / 3),
  bigint: (n: number) => (n % 2 === 0 ? BigInt(-n) : BigInt.asIntN(64, BigInt(n) * 0x9e3779b97f4a7c15n)),
  boolean: (n: number) => n % 2 === 0,
  date: (n: number) => ((n % 90_000) - 100) * 86_400_000,
  timestamp: (n: number) => (n - 5) * 1_234_567,
  bytes: (n: number) => new Uint8Array(n % 60).map((_, at) => (n % 5 === 0 ? 255 : n >> (at % 16))),
};

export type Kind = keyof typeof makers;
export const kinds = Object.keys(makers) as Kind[];

export interface RandomTable {
  readonly fields: Readonly<Record<string, `${Kind}?`>>;
  readonly batches: readonly ColumnBatch[];
}

/** Columns differ in their distinct values, nulls and runs, and each batch lays them out in its own way. */
export function randomTable(below: Below, rows: number, types: readonly Kind[]): RandomTable {
  const pick = <T>(choices: readonly T[]): T => choices[below(choices.length)]!;
  const names = types.map((kind, n) => (n === 1 ? "__proto__" : n === 2 ? 'a "b", c' : `${kind}${n}`));
  const columns = types.map((kind, n) => {
    const [distinct, nullsPerMille, run] = [
      pick([1, 3, 300, 9_000, 19_000, 1e6]),
      pick([0, 0, 2, 500]),
      pick([1, 1, 9, 70]),
    ];
    let current: number | undefined;
    const next = () => {
      if (below(run) === 0 || current === undefined)
        current = below(1000) < nullsPerMille ? -1 : below(distinct);
      return current;
    };
    return (count: number): Column => {
      const numbers = Array.from({ length: count }, next);
      const head = {
        name: names[n]!,
        hasNulls: below(2) === 0,
        holds: kind === "date" || kind === "timestamp" ? "times" : kind === "bytes" ? "any" : "scalars",
      } as const;
      if (below(4) === 0)
        return { ...head, values: numbers.map((each) => (each < 0 ? undefined : makers[kind](each))) };
      const used = [...new Set(numbers)].filter((each) => each >= 0);
      const places = new Map(used.map((each, place) => [each, place]));
      const values = used.map((each) => makers[kind](each));
      const indices = Int32Array.from(numbers, (each) => places.get(each) ?? used.length);
      const texts = kind === "string" && below(2) === 0 ? utf8Of(values as string[]) : undefined;
      if (texts !== undefined)
        return { ...head, holds: "texts", values: texts, indices, isDictionary: below(2) === 0 };
      const typed =
        below(4) === 0 || typeof values[0] !== "number"
          ? values
          : (kind === "int32" && below(2) === 0 ? Int32Array : Float64Array).from(values as number[]);
      return { ...head, values: typed, indices, isDictionary: below(2) === 0 };
    };
  });
  const batches: ColumnBatch[] = [];
  for (let left = rows; left > 0;) {
    const count = Math.min(left, pick([1, 100, 4096, 5000]));
    batches.push({ count, columns: columns.map((column) => column(count)) });
    left -= count;
  }
  return { fields: Object.fromEntries(types.map((kind, n) => [names[n]!, `${kind}?` as const])), batches };
}

export const ways = {
  plainly(sink: RecordSink, batch: ColumnBatch): void {
    vi.stubEnv("FANFOLD_OFF", "kernels,generated-code");
    try {
      ways.objects(sink, batch);
    } finally {
      vi.unstubAllEnvs();
    }
  },
  objects(sink: RecordSink, batch: ColumnBatch): void {
    for (const row of rowsOf(batch)) sink.writeValue(row);
  },
  batches(sink: RecordSink, batch: ColumnBatch): void {
    if (!sink.writeColumns!(batch)) ways.objects(sink, batch);
  },
};

export async function openedSink({ writer }: Writer, fileStem: string): Promise<RecordSink> {
  const sinks = createSinkFactory();
  await sinks.load?.([writer]);
  return sinks.open(writer, fileStem);
}

/** Writes the batches in each of the `ways`, and returns the files. */
export async function writtenEachWay(format: Writer, batches: readonly ColumnBatch[], fileStem: string) {
  const files = [];
  for (const [name, write] of Object.entries(ways)) {
    const sink = await openedSink(format, `${fileStem}-${name}`);
    for (const batch of batches) write(sink, batch);
    await sink.settled?.();
    files.push(sink.close());
  }
  return files;
}

function utf8Of(texts: readonly string[]): Utf8Texts | undefined {
  const bytes = Buffer.from(`${texts.join("")}    `);
  if (bytes.includes(0)) return undefined;
  let end = 0;
  const bounds = texts.flatMap((text) => {
    const start = end;
    end += Buffer.byteLength(text);
    return [start, end];
  });
  return new Utf8Texts(bytes, Int32Array.from(bounds), { isAscii: bytes.every((byte) => byte < 0x80) });
}
