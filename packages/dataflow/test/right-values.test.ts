/** Values, orders and messages that went wrong in a release. */
import { count, definePipeline, jsonLines, max, mean, sum } from "@fanfold/job";
import type { StepOf } from "@fanfold/planner";
import { encodeForHash, encodeValue } from "@fanfold/records";
import { describe, expect, it } from "vitest";
import { digestOf, digestOfCode } from "../src/calls/call-keys.js";
import { compile } from "../src/index.js";
import { runPipeline } from "./pipeline-runs.js";
import { folder, type Plan, pipelineOf, range, run } from "./small-runs.js";

it("a Buffer stays one through an async step and a sort, and has the cache key of its bytes", async () => {
  const { outputs } = await run(["6869"], (rows) => ({
    text: rows
      .mapAsync("decode", async (hex) => ({ hex, body: Buffer.from(hex, "hex"), plain: Uint8Array.of(1) }))
      .orderBy("hex")
      .map(({ body, plain }) => [body.toString("utf8"), Buffer.isBuffer(plain)]),
  }));
  expect(outputs["text"]).toEqual([["hi", false]]);
  expect(digestOf(encodeForHash([Buffer.of(1, 2)]))).toBe(digestOf(encodeValue([Uint8Array.of(1, 2)])));
});

describe("a batch", () => {
  const batched = (f: (batch: number[]) => number[]) =>
    run([3, 1, 2, 5, 4], (rows) => ({ r: rows.mapBatches("f", f, { size: 9 }) }), { partitions: 1 });

  it("that is sorted in place gives each row its own result", async () => {
    expect(await batched((batch) => batch.sort((a, b) => a - b).map((n) => -n))).toMatchObject({
      outputs: { r: [-3, -1, -2, -5, -4] },
      warnings: [],
    });
  });

  it("whose original order was noted before it was sorted gives its results, with a warning", async () => {
    const { outputs, warnings } = await batched((batch) => {
      const given = [...batch];
      const [least] = batch.sort((a, b) => a - b);
      return given.map((n) => n - least!);
    });
    expect([outputs["r"], warnings]).toEqual([
      [2, 0, 1, 4, 3],
      [expect.stringContaining("order of its batch")],
    ]);
  });

  it("whose results are by chance its own values gives a warning", async () => {
    const { outputs, warnings } = await batched((batch) =>
      Object.assign(
        batch,
        batch.map((n) => 6 - n),
      ),
    );
    expect([outputs["r"], warnings]).toEqual([
      [3, 5, 4, 1, 2],
      [expect.stringContaining("order of its batch")],
    ]);
  });

  it("may be emptied, or overwritten with its results", async () => {
    const expected = { outputs: { r: [-3, -1, -2, -5, -4] } };
    expect(await batched((batch) => batch.splice(0).map((n) => -n))).toMatchObject(expected);
    expect(
      await batched((batch) =>
        Object.assign(
          batch,
          batch.map((n) => -n),
        ),
      ),
    ).toMatchObject(expected);
  });
});

describe("the digest of a cached function", () => {
  const made = (source: string) => new Function(`return ${source}`)() as () => unknown;
  const digest = (run: () => unknown, params = {}) =>
    digestOfCode({ run, policy: {} } as unknown as StepOf<"mapAsync">, params).current;

  it("does not depend on the names of its variables, but on those of its fields and callees", () => {
    const digests = [
      "async (text) => ask({ text })",
      "async (text2) =>\n ask({ text: text2 })",
      "async (body) => ask({ body })",
      "async (text) => tell({ text })",
    ].map((source) => digest(made(source)));
    expect(digests.map((each) => digests.indexOf(each))).toEqual([0, 0, 2, 3]);
  });

  it.each(["model.name", "größe", "model"])("covers the parameter %s", (name) => {
    const f = made(`() => params[${JSON.stringify(name).replace("ö", "\\xF6")}]`);
    expect(digest(f, { [name]: 1 })).not.toBe(digest(f, { [name]: 2 }));
    expect(digest(f, { [name]: 1, other: 1 })).toBe(digest(f, { [name]: 1, other: 2 }));
  });

  it("covers the source of a bound function", () => {
    const [one, same, other] = [1, 1, 2].map((n) => digest(made(`() => ${n}`).bind(null)));
    expect([one === same, one === other]).toEqual([true, false]);
  });
});

it("a field that only later rows have is not taken for a misspelling", async () => {
  const rows = range(3_300).map((n) => (n < 3_000 ? { cost: 1 } : { cost: 1, costs: 2 }));
  const { outputs, warnings } = await run(rows, (rows) => ({ r: rows.groupBy([], { all: sum("costs") }) }));
  expect(outputs["r"]).toEqual([{ all: 600 }]);
  expect(warnings).toEqual([expect.stringContaining('has the field "cost", but not "costs"')]);
});

it.each([
  ["m", ["low", "high", "none"]],
  ["-m", ["high", "low", "none"]],
] as const)("a mean of no values comes last in the order by %s", async (order, expected) => {
  const rows = [{ k: "none" }, { k: "low", v: 1 }, { k: "high", v: 2 }];
  const { outputs } = await run(rows, (rows) => ({
    r: rows
      .groupBy("k", { m: mean("v") })
      .orderBy(order)
      .map(({ k }) => k),
  }));
  expect(outputs["r"]).toEqual(expected);
});

it("a join of signed 64-bit hashes gives no warning", async () => {
  const { outputs, warnings } = await run([{ id: -(2n ** 62n) - 1n }, { id: 3n }], (rows) => ({
    r: rows.joinOn(rows, "id"),
  }));
  expect([outputs["r"]!.length, warnings]).toEqual([2, []]);
});

it.each<[string, Plan<Record<string, number>>]>([
  ['"by bad"', (rows) => ({ r: rows.groupBy("bad", { n: count() }) })],
  ['"order by ok, -bad"', (rows) => ({ r: rows.orderBy(["ok", "-bad"]) })],
  ['"join on bad" (left side)', (rows) => ({ r: rows.joinOn(rows, "bad", "semi") })],
])("a value that cannot be a key is refused with the step %s and the field", async (step, plan) => {
  for (const bad of [{}, new Date(Number.NaN)])
    await expect(run([{ ok: 1, bad } as never], plan)).rejects.toMatchObject({
      code: "KEY_UNSUPPORTED",
      message: expect.stringContaining(`${step} cannot use the field "bad": a key cannot be`),
    });
});

describe("a program of release 0f7a39b", () => {
  it("may add a field in a filter, and a misspelled one still fails", async () => {
    const planned = (field: string) =>
      definePipeline({
        name: "p",
        inputs: { rows: jsonLines({ fields: { a: "number" } }) },
        plan: ({ rows }) => ({
          r: rows
            .filter((row) => Boolean(Object.assign(row, { twice: 2 * row.a })))
            .groupBy([], { n: sum(field as "a") }),
        }),
      });
    const outputsOf = (field: string) =>
      runPipeline(planned(field), { rows: [["/in/a", { a: 4 }]] }, `${folder.path}/${field}`, {
        partitions: 1,
        splitRecords: 1,
      });
    expect(await outputsOf("twice")).toEqual({ r: [{ n: 8 }] });
    await expect(outputsOf("twise")).rejects.toThrow('no field "twise"; did you mean "twice"?');
  });

  it("may take the greatest pair of a rank and a row", async () => {
    const { outputs } = await run([2, 9, 4], (rows) => ({
      r: rows.map((n) => [n % 5, { n }] as never as number).total("latest", max()),
    }));
    expect(outputs["r"]).toEqual([[4, { n: 9 }]]);
  });

  it("gets a warning if the round's number replaces a default", () => {
    const warningsOf = (round: (last: never, more?: number) => never) =>
      compile(
        pipelineOf((rows, { repeat }) => ({ r: repeat("loop", rows as never, 2, round) })),
        {},
      ).pipeline!.warnings!.map(({ text }) => text);
    expect(warningsOf((last, _step = 1) => last)).toEqual([expect.stringMatching(/"loop".*default value/)]);
    expect(warningsOf((last, _round) => last)).toEqual([]);
  });
});
