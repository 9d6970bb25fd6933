import {
  type AnyPipeline,
  count,
  definePipeline,
  jsonLines,
  max,
  min,
  type StepContext,
  textLines,
  tsv,
} from "@fanfold/job";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { makeFolder } from "./memory-ports.js";
import { runPipeline } from "./pipeline-runs.js";
import { joined, kMeans, pageRank, tfIdf, topWords } from "./pipelines.js";
import { interpret, type ModelInputs } from "./plain-interpreter.js";

let folder: ReturnType<typeof makeFolder>;
beforeEach(() => {
  folder = makeFolder();
});
afterEach(() => {
  folder.remove();
});

const rows = (records: readonly unknown[], path = "/in/a"): ModelInputs[string] =>
  records.map((record) => [path, record]);

/** Apart from the order of rows, which is that of partitions. */
const sorted = (all: readonly unknown[]): readonly string[] => all.map((row) => JSON.stringify(row)).sort();

describe("a pipeline", () => {
  it("joins rows of two inputs, and keeps what only one of them has", async () => {
    const orders = Array.from({ length: 50 }, (_, order) => ({
      order,
      customer: (order * 7) % 13,
      amount: order,
    }));
    const customers = [3, 1, 4, 5, 9, 2, 6, 20].map((id) => ({ id, name: `c${id}`, country: "x" }));
    const inputs = { orders: rows(orders), customers: rows(customers) };
    const { joined: got } = await runPipeline(joined, inputs, folder.path, {
      partitions: 3,
      splitRecords: 8,
    });
    expect(sorted(got!)).toEqual(sorted(interpret(joined, inputs)["joined"]!));
    expect(got).toHaveLength(50 + 1);
  });

  it("counts words by author, and the best of all", async () => {
    const books = ["a b a c a", "b b a d", "c c d a a"].flatMap((line, i) =>
      rows([line], `/in/author${i % 2}.txt`),
    );
    const got = await runPipeline(topWords, { books }, folder.path, { partitions: 2, splitRecords: 1 });
    const model = interpret(topWords, { books });
    expect(sorted(got["byAuthor"]!)).toEqual(sorted(model["byAuthor"]!));
    expect(got["overall"]).toHaveLength(1);
    const ranks = (all: unknown): unknown => (all as { n: number }[]).map(({ n }) => n);
    expect(ranks(got["overall"]![0])).toEqual(ranks(model["overall"]![0]));
  });

  it("gives values to functions, and sorts from the largest to the smallest", async () => {
    const texts = ["to be or not to be", "to do is to be", "do be do be do"];
    const books = texts.flatMap((text, i) => rows([text], `/in/${i}`));
    const { scores } = await runPipeline(tfIdf, { books }, folder.path, { partitions: 3, splitRecords: 1 });
    const model = interpret(tfIdf, { books })["scores"]!;
    expect(sorted(scores!)).toEqual(sorted(model));
    const order = (all: readonly unknown[]): unknown => all.map((row) => (row as { score: number }).score);
    expect(order(scores!)).toEqual(order(model));
  });

  it("writes each output in its own format", async () => {
    const formats = new Set<string>();
    const twice = definePipeline({
      name: "twice",
      inputs: { lines: textLines() },
      plan: ({ lines }) => {
        const pairs = lines.keyBy((line) => line.length).reduce("lengths", count());
        return { table: pairs.write(tsv()), lines: lines.write(textLines()), objects: pairs };
      },
    });
    await runPipeline(twice, { lines: rows(["a", "b", "cd"]) }, folder.path, {
      partitions: 1,
      splitRecords: 3,
      onOpen: (name, format) => formats.add(`${name}: ${format}`),
    });
    expect([...formats].sort()).toEqual(["lines: textLines", "objects: jsonLines", "table: tsv"]);
  });

  it("repeats steps", async () => {
    const links = [[1, 2], [2], [0], []];
    const pages = rows(links.map((to, page) => ({ page, links: to })));
    const { ranks } = await runPipeline(pageRank, { pages }, folder.path, { partitions: 2, splitRecords: 3 });
    const got = new Map(ranks as [number, number][]);
    for (const [page, rank] of interpret(pageRank, { pages })["ranks"] as [number, number][])
      expect(got.get(page)).toBeCloseTo(rank, 12);
    expect([...got.values()].reduce((sum, rank) => sum + rank, 0)).toBeCloseTo(1, 12);
  });

  it("ends a loop when a round says so", async () => {
    const points = rows(
      Array.from({ length: 40 }, (_, i) => ({
        x: (i % 4) * 10 + (i % 7) / 10,
        y: (i % 2) * 10 + (i % 5) / 10,
      })),
    );
    const { centres } = await runPipeline(kMeans, { points }, folder.path, {
      partitions: 2,
      splitRecords: 15,
    });
    expect(centres).toEqual(interpret(kMeans, { points })["centres"]);
  });
});

describe("a pipeline that may skip bad records", () => {
  const numbers = rows(Array.from({ length: 90 }, (_, i) => i));
  /** Each step has a function behind it that cannot take some rows. */
  const touchy = (isBad: (step: string, value: number) => boolean): AnyPipeline =>
    definePipeline({
      name: "touchy",
      inputs: { numbers: jsonLines<number>() },
      plan({ numbers }) {
        const checked =
          (step: string) =>
          (value: number, _side: unknown, { counters }: StepContext): number => {
            counters.add(step);
            if (isBad(step, value)) throw new Error(`${step} cannot take ${value}`);
            return value;
          };
        const keyed = numbers.keyBy(
          (n) => n % 9,
          (n) => n,
        );
        const most = keyed.reduce("most", max()).mapValues(checked("reduced"));
        const joined = keyed
          .join("joined", most, "left")
          .mapValues(([n]) => n)
          .mapValues(checked("joined"));
        const folded = keyed
          .join("folded", keyed.reduce("least", min()).mapValues(checked("folded")))
          .mapValues(([, least]) => least);
        const sorted = numbers.sortBy("sorted", (n) => n % 5).map(checked("sorted"));
        return { most, joined, folded, sorted };
      },
    });

  it("leaves out rows that functions behind a reduce, a join or a sort fail at, and nothing else", async () => {
    const bad = new Set(["reduced 84", "joined 7", "joined 16", "folded 4", "sorted 11", "sorted 80"]);
    const skipped: string[] = [];
    const counters: Record<string, number> = {};
    const got = await runPipeline(
      touchy((step, value) => bad.has(`${step} ${value}`)),
      { numbers },
      folder.path,
      {
        ...{ partitions: 2, splitRecords: 20, skipBadRecords: 10 },
        onOutcome: (outcome) => {
          skipped.push(...(outcome.skipped?.first ?? []));
          for (const [name, n] of Object.entries(outcome.counters))
            counters[name] = (counters[name] ?? 0) + n;
        },
      },
    );
    const whole = interpret(
      touchy(() => false),
      { numbers },
    );
    const expected = {
      most: whole["most"]!.filter((row) => !isPair(row, 84)),
      joined: whole["joined"]!.filter((row) => !isPair(row, 7) && !isPair(row, 16)),
      // One value for the whole key.
      folded: whole["folded"]!.filter((row) => !isPair(row, 4)),
      sorted: whole["sorted"]!.filter((n) => n !== 11 && n !== 80),
    };
    for (const [name, all] of Object.entries(expected)) expect(sorted(got[name]!), name).toEqual(sorted(all));
    expect(skipped).toHaveLength(bad.size);
    for (const each of bad) {
      const [step, value] = each.split(" ");
      expect(skipped.join("\n")).toContain(`Error: ${step} cannot take ${value}`);
    }
    expect(counters).toEqual({ reduced: 8, joined: 88, folded: 8, sorted: 88 });
  });

  it("fails where there are too many", async () => {
    const options = { partitions: 1, splitRecords: 50, skipBadRecords: 3 };
    const run = runPipeline(
      touchy((step, value) => step === "joined" && value < 4),
      { numbers },
      folder.path,
      options,
    );
    await expect(run).rejects.toMatchObject({ code: "SKIP_LIMIT_EXCEEDED" });
  });
});

const isPair = (row: unknown, value: number): boolean => (row as readonly unknown[])[1] === value;
