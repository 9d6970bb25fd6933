/** Nested columns that are kept as trees of buffers give the files of those that are kept as objects. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { arrow, parquet, type Writer } from "@fanfold/job";
import { MemoryBudget } from "@fanfold/records";
import { afterEach, expect, it, vi } from "vitest";
import { seeds } from "../../../../test/sweeps.js";
import { createSinkFactory } from "../../src/index.js";
import { temporaryFolder } from "../files.js";
import { hasPython, pythonAnswers } from "../python.js";
import { type Below, seeded } from "../random-tables.js";

const folder = temporaryFolder();
afterEach(() => void vi.unstubAllEnvs());

type Maker = (row: number) => unknown;
const leaves: readonly Maker[] = [(n) => n / 4, (n) => `жук ${n % 9}`, (n) => n % 2 === 0];
const otherLeaves: readonly Maker[] = [
  (n) => BigInt(n) << 40n,
  (n) => (n % 7 === 0 ? BigInt(n) : n),
  (n) => new Date(n),
  (n) => Uint8Array.of(n),
  (n) => Float32Array.of(n / 3, Number.NaN, -0).subarray(n % 4),
  (n) => [Float64Array.of(n / 3), Int32Array.of(-n), [n / 7], Float32Array.of(n / 3)][n % 4],
  (n) => (n === 150 ? "a conflict" : n),
];

/** Any part may be null, absent, or come late. */
function makerOf(below: Below, depth: number, kinds: readonly Maker[]): Maker {
  const [gaps, first] = [[2, 10, 1e6][below(3)]!, below(4) === 0 ? below(120) : 0];
  const inner = (): Maker => makerOf(below, depth + 1, kinds);
  const shapes: readonly (() => Maker)[] = [
    () => {
      const item = inner();
      return (row) => Array.from({ length: below(3) }, () => item(row));
    },
    () => {
      const fields = ["a", "b", "7", "constructor"]
        .slice(0, 1 + below(4))
        .map((name) => [name, inner()] as const);
      return (row) =>
        Object.fromEntries(
          fields
            .map(([name, make]) => [name, make(row)])
            .filter(([, value], n) => n === 0 || value !== undefined),
        );
    },
    () => kinds[below(kinds.length)]!,
  ];
  const make = shapes[depth === 3 ? 2 : below(depth === 0 ? 2 : 3)]!();
  return (row) => (row < first ? undefined : below(gaps) === 0 ? null : make(row));
}

function rowsOf(seed: number, kinds: readonly Maker[]): object[] {
  const below = seeded(seed);
  const [x, y] = [makerOf(below, 0, kinds), makerOf(below, 0, kinds)];
  return Array.from({ length: 200 }, (_, n) => ({ x: x(n) ?? null, y: y(n) ?? null }));
}

async function written({ writer }: Writer, rows: readonly object[], memory?: MemoryBudget): Promise<string> {
  const sinks = createSinkFactory();
  await sinks.load?.([writer]);
  const sink = sinks.open(writer, join(folder, `part-${files++}`), memory);
  for (const row of rows) sink.writeValue(row);
  await sink.settled?.();
  return sink.close().path;
}
let files = 0;

it.each(seeds({ sample: 30, full: 300 }))(
  "gives the same file or error with and without the switch, with seed %i",
  async (seed) => {
    const rows = rowsOf(seed, [...leaves, ...otherLeaves]);
    const format = seed % 3 === 0 ? arrow() : parquet();
    const outcome = (memory?: MemoryBudget) =>
      written(format, rows, memory).then(
        (path) => readFileSync(path, "base64"),
        (error: Error) => error.message.replace(/part-\d+/, ""),
      );
    const outcomes = [await outcome(), await outcome(new MemoryBudget(1))];
    vi.stubEnv("FANFOLD_OFF", "nested-columns");
    const expected = await outcome();
    expect(outcomes).toEqual([expected, expected]);
  },
);

const isEqualInPyarrow = pythonAnswers<{ path: string; expected: string }, boolean>(`
import json, pyarrow.parquet as pq
def bare(value):
    if isinstance(value, list): return [bare(item) for item in value]
    if isinstance(value, dict): return {name: bare(item) for name, item in value.items() if item is not None}
    return value
def answer(request):
    return bare(pq.read_table(request["path"]).to_pylist()) == bare(json.load(open(request["expected"])))
`);

it.skipIf(!hasPython(["pyarrow"], "nested columns")).each(seeds({ sample: 15, full: 150 }))(
  "pyarrow reads the rows back, with seed %i",
  async (seed) => {
    const [rows, expected] = [rowsOf(seed, leaves), join(folder, "expected.json")];
    writeFileSync(expected, JSON.stringify(rows));
    expect(await isEqualInPyarrow({ path: await written(parquet(), rows), expected })).toBe(true);
  },
);

const listsInPyarrow = pythonAnswers<string, unknown>(`
import pyarrow.feather, pyarrow.parquet
def answer(path):
    table = (pyarrow.parquet if path.endswith(".parquet") else pyarrow.feather).read_table(path)
    table.validate(full=True)
    return [[str(type.value_type) for type in table.schema.types], table.to_pylist()]
`);

it.skipIf(!hasPython(["pyarrow"], "typed arrays")).each([parquet(), arrow()])(
  "pyarrow reads typed arrays from $writer.kind, in two groups",
  async (format) => {
    const lists = Array.from({ length: 66_000 }, (_, n) => [n / 3, -n - 1, 0.5].slice(n % 4));
    const rows = lists.map((list, n) => ({
      a: Float32Array.from(list),
      b: n % 9 ? Float64Array.from(list) : null,
    }));
    const expected = lists.map((list, n) => ({ a: list.map(Math.fround), b: n % 9 ? list : null }));
    expect(await listsInPyarrow(await written(format, rows))).toEqual([["float", "double"], expected]);
  },
);
