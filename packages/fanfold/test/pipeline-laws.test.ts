import { csv, definePipeline, sum, textLines, tsv } from "fanfold";
import { checkLaws, testJob } from "fanfold/testing";
import { expect, it } from "vitest";

const sales = definePipeline({
  name: "sales",
  inputs: {
    orders: csv({ fields: { customer: "int32", amount: "number" } }),
    customers: csv({ fields: { id: "int32", country: "string" } }),
  },
  plan({ orders, customers }, { repeat }) {
    const byCountry = orders
      .keyBy("customer", "amount")
      .join("by customer", customers.keyBy("id", "country"))
      .keyBy(
        ([, [, country]]) => country,
        ([, [amount]]) => amount,
      )
      .reduce("by country", sum());
    const all = byCountry.map(([, amount]) => amount).total("all", sum());
    const doubled = repeat("double", byCountry, 2, (last) =>
      last.mapValues((n) => 2 * n).reduce("again", sum()),
    );
    return { sales: doubled.write(tsv()), all };
  },
});

const records = {
  orders: Array.from({ length: 20 }, (_, n) => ({ customer: n % 5, amount: n })),
  customers: Array.from({ length: 4 }, (_, id) => ({ id, country: id < 2 ? "fr" : "de" })),
};

it("runs a pipeline on records, by the names of its inputs and outputs", async () => {
  const { outputs } = await testJob(sales, { records });
  const rows: readonly (readonly [string, number])[] = outputs.sales ?? [];
  expect([...rows].sort()).toEqual([
    ["de", 4 * (2 + 7 + 12 + 17 + 3 + 8 + 13 + 18)],
    ["fr", 4 * (0 + 5 + 10 + 15 + 1 + 6 + 11 + 16)],
  ]);
  expect(outputs.all).toEqual([144]);
});

it("is content with a pipeline that keeps the laws", async () => {
  await checkLaws(sales, { records });
});

it("finds a step that depends on what its task has seen before, and the records of each input that show it", async () => {
  let seen = 0;
  const numbered = definePipeline({
    name: "numbered",
    inputs: { lines: textLines(), others: textLines() },
    plan: ({ lines, others }) => ({
      numbers: lines
        .keyBy((line) => line)
        .join(
          "both",
          others.keyBy((line) => line),
        )
        .map(([line]) => {
          seen += 1;
          return `${line} ${seen}`;
        }),
    }),
  });
  const failure = checkLaws(numbered, { records: { lines: ["a", "b"], others: ["b", "c"] } });
  await expect(failure).rejects.toThrow(/^Pipeline "numbered" breaks the law "attempts"/);
  await expect(failure).rejects.toThrow(/\n {4}lines: "b"\n {4}others: "b"$/);
  await expect(failure).rejects.toThrow('the rows of step "both" are still identical');
  const unnamed = checkLaws(numbered, { records: { lines: ["a"], other: [] } as never });
  await expect(unnamed).rejects.toMatchObject({ code: "USAGE" });
});

it("names the step in which a difference begins", async () => {
  let seen = 0;
  const numbered = definePipeline({
    name: "numbered",
    inputs: { lines: textLines() },
    plan: ({ lines }) => ({
      numbers: lines
        .keyBy((line) => line)
        .groups("distinct", (line) => [line])
        .keyBy((line) => line)
        .groups("number", () => [++seen])
        .sortBy("in order", (n) => n),
    }),
  });
  await expect(checkLaws(numbered, { records: { lines: ["a"] } })).rejects.toThrow('begins in step "number"');
});

it("does not blame the reducer for a function behind it", async () => {
  const broken = definePipeline({
    name: "broken",
    inputs: { lines: textLines() },
    plan: ({ lines }) => ({
      parsed: lines
        .keyBy(
          (line) => line,
          () => 1,
        )
        .reduce("count", sum())
        .map(([line]) => BigInt(line))
        .write(tsv()),
    }),
  });
  await expect(testJob(broken, { records: { lines: ["x"] } })).rejects.toThrow(
    /a function threw SyntaxError.*at key "x"/,
  );
});
