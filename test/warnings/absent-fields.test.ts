/** Whether a field is absent is judged by all files of a run, and by whether the code allows for it. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import * as fanfold from "../../packages/fanfold/dist/index.js";
import { tempFolder } from "../harness/fanfold-process.js";
import { savedRows } from "./saved-rows.js";

const { arrow, csv, from, jsonLines, parquet, struct, sum } = fanfold;
// biome-ignore lint/suspicious/noExplicitAny: these functions read fields that their rows lack
type Any = any;

const warningsOf = async (chain: Any) => (await savedRows(chain)).warnings;

async function folderOf(extension: string, ...files: readonly object[][]): Promise<string> {
  const dir = join(tempFolder(), "in");
  mkdirSync(dir);
  for (const [n, rows] of files.entries()) await from(rows).save(join(dir, `${n}.${extension}`));
  return dir;
}

describe.each([
  ["jsonl", jsonLines],
  ["csv", csv],
  ["parquet", parquet],
  ["arrow", arrow],
] as const)("an optional field of %s files", (extension, format) => {
  const read = async (...files: object[][]) =>
    await warningsOf(
      from(
        await folderOf(extension, ...files),
        (format as Any)({ fields: { id: "number", voucher: "string?" } }),
      ),
    );

  it("may be absent from some of them", async () => {
    expect(
      await read(
        [{ id: 1, town: "Ulm" }],
        [{ id: 2, town: "Linz", voucher: "A" }],
        [{ id: 3, town: "Graz" }],
      ),
    ).toEqual([]);
  });

  it("seems renamed if another column takes its place, but fields of JSON come and go", async () => {
    const warnings = await read([{ id: 1, voucher: "A" }], [{ id: 2, rebate: "B" }]);
    expect(warnings).toEqual(
      extension === "jsonl" ? [] : [expect.stringMatching(/^COLUMN_MISSING .*"voucher".*"rebate"/)],
    );
    expect(await read([{ id: 1, voucher: "A" }], [{ id: 2, voucherCode: "B" }])).toHaveLength(1);
  });

  it("gets only advice, once, if none has it", async () => {
    expect(await read([{ id: 1, town: "Ulm" }], [{ id: 2, rebate: "A" }])).toEqual([
      expect.stringMatching(/^COLUMN_ADDED .*"voucher".*"town"/),
    ]);
  });

  it("gets a warning if one of them has a similar name", async () => {
    expect(await read([{ id: 1, voucher: "A" }], [{ id: 2, vouchers: "B" }])).toEqual([
      expect.stringMatching(/^COLUMN_MISSING .*"voucher"/),
    ]);
  });
});

it.each([
  ["jsonl", jsonLines],
  ["parquet", parquet],
] as const)(
  "an optional field of a struct in %s files is judged in the same way",
  async (extension, format) => {
    const fields = { buyer: struct({ id: "number", phone: "string?" }) } as const;
    const read = async (...buyers: object[]) =>
      await warningsOf(
        from(await folderOf(extension, ...buyers.map((buyer) => [{ buyer }])), (format as Any)({ fields })),
      );
    expect(await read({ id: 1, town: "Ulm" }, { id: 2, phone: "110" })).toEqual([]);
    expect(await read({ id: 1, town: "Ulm" }, { id: 2 })).toEqual([expect.stringContaining('"buyer.phone"')]);
  },
);

describe.each([
  ["the header of a CSV file", "csv", (): unknown => undefined],
  ["the rows of csv()", "csv", (): unknown => csv()],
  ["the footers of Parquet files", "parquet", (): unknown => parquet()],
] as const)("a function's field is looked up in %s", (_name, extension, format) => {
  const rows = async () =>
    from(
      await folderOf(extension, [{ nation: "Chile", n: 1 }], [{ nation: "Peru", n: 2 }]),
      format() as Any,
    ) as Any;
  const tidy = (text?: string) => text?.trim();
  const defaults = { country: 1 };
  const locate = (row: object) => Object.assign(row, defaults);

  it.each<(rows: Any) => Any>([
    (own) => own.map((row: Any) => ({ land: row.country })),
    (own) => own.withFields({ one: () => 1 }).filter(({ country, one }: Any) => country + one > 0),
    (own) =>
      own.groupBy({ land: (row: Any) => String(row.country) }, { n: sum((row: Any) => Number(row.n)) }),
    (own) => own.map((row: Any) => [row.nation, row.country].join("|")),
    (own) => own.filter((row: Any) => /^C/.test(row.country)),
    (own) => own.map((row: Any) => JSON.stringify({ land: row.country })),
    (own) => own.map((row: Any) => `${row.n} from ${row.country}`),
    (own) => own.map((row: Any) => ({ ...row, country: Math.round(row.country) })),
    (own) => own.filter((row: Any) => new Date(row.country) > new Date(0)),
  ])("and reported if it is absent: %s", async (plan) => {
    expect(await warningsOf(plan(await rows()))).toEqual([
      expect.stringMatching(/^FIELD_MISSING .*"country".*(They have|the columns are) "nation", "n"/),
    ]);
  });

  it.each<(row: Any) => unknown>([
    (row) => row.country ?? row.nation,
    (row) => row.nation ?? row.country ?? "",
    (row) => row.nation || row.country,
    (row) => Number(row.country) || 0,
    (row) => (Array.isArray(row.country) ? row.country : Boolean(row.deleted)),
    (row) => row.country?.trim(),
    (row) => (row.country ? 1 : 0),
    (row) => ("country" in row ? tidy(row.country) : ""),
    (row) => (Object.hasOwn(row, "country") ? tidy(row.country) : ""),
    ({ country: _, ...rest }) => rest,
    (row) => [row.nation, row.country].filter(Boolean),
    (row) => row.country instanceof Date,
    (row) => ({ country: 1, ...row }).country * 2,
    (row) => Object.assign({}, defaults, row).country * 2,
    (row) => {
      const copy = { ...row };
      copy.country ??= copy.nation;
      return { land: copy.country };
    },
    (row) => {
      const copy = { ...row };
      locate(copy);
      return copy.country + copy.n;
    },
  ])("unless the function allows for that: %s", async (f) => {
    expect(await warningsOf((await rows()).map(f))).toEqual([]);
  });

  it("unless a helper has a default, but unknown code gets advice", async () => {
    const codesOf = async (f: (row: Any) => unknown) => (await savedRows((await rows()).map(f))).codes;
    const unknown = tidy.bind(undefined);
    expect(await codesOf((row) => [tidy(row.country)])).toEqual([]);
    expect(await codesOf((row) => [unknown(row.country)])).toEqual(["FIELD_UNCHECKED"]);
  });

  it("unless what it looks up has a default, and the name resembles no other", async () => {
    const codesOf = async (f: (row: Any) => unknown) => (await savedRows((await rows()).map(f))).codes;
    expect(await codesOf((row) => (defaults as Any)[row.country] ?? 0)).toEqual([]);
    expect(await codesOf((row) => row.n * (defaults as Any)[row.country])).toEqual(["FIELD_MISSING"]);
    expect(await codesOf((row) => (defaults as Any)[row.natoin] ?? 0)).toEqual(["FIELD_MISSING"]);
  });

  it("unless the function also serves an input that has it", async () => {
    const others = from(await folderOf(extension, [{ country: "Cuba", n: 3 }]), format() as Any) as Any;
    const pick = ({ country, n }: Any) => ({ country, n });
    expect(await warningsOf((await rows()).map(pick).union(others.map(pick)))).toEqual([]);
  });
});

it("a function may read a column that only later Parquet files have", async () => {
  const dir = await folderOf("parquet", [{ n: 1 }], [{ n: 2, country: "Cuba" }]);
  expect(await warningsOf(from(dir, parquet()).map((row) => ({ land: row["country"] })))).toEqual([]);
});

describe("the fields of a left join", () => {
  const towns = [{ id: 7, town: "Bern", size: 3 }];
  const joined = (id: number, others: object[] = towns): Any =>
    (from([{ id, buyer: "Ann" }]) as Any).joinOn(from(others), "id", "left");

  it("are not missing because nothing has matched", async () => {
    expect(await warningsOf(joined(1).select("id", "town"))).toEqual([]);
    expect(
      await warningsOf(
        joined(1, [])
          .orderBy("id")
          .groupBy("town", { size: sum("size") }),
      ),
    ).toEqual([]);
  });

  it("are missing if a match lacks them, or if the name resembles another", async () => {
    expect(await warningsOf(joined(7).select("id", "city"))).toEqual([
      expect.stringContaining('no field "city"'),
    ]);
    expect(await warningsOf(joined(1).select("Buyer"))).toEqual([
      expect.stringContaining('did you mean "buyer"'),
    ]);
  });
});

it("a file that is split among tasks is judged with the other files", async () => {
  const dir = await folderOf(
    "csv",
    Array.from({ length: 3000 }, (_, id) => ({ id, town: "Ulm" })),
    [{ id: 1, town: "Ulm", voucher: "A" }],
  );
  const job = join(dir, "../job.mjs");
  const outcomes = [];
  for (const name of ["voucher", "rebate"]) {
    writeFileSync(
      job,
      `import { csv, from } from "fanfold"; export default from(${JSON.stringify(dir)}, csv({ fields: { id: "int32", ${name}: "string?" } }));`,
    );
    const run = await fanfold.runJob(job, { out: join(dir, `../${name}`), workers: 1, splitBytes: 4096 });
    outcomes.push((await run.result().finally(() => run.close())).warningCodes ?? []);
  }
  expect(outcomes).toEqual([[], ["COLUMN_ADDED"]]);
});

it("a misspelled rank fails a grouping by a computed key, but a getter is found", async () => {
  class Sale {
    cents = 250;
    get price(): number {
      return this.cents / 100;
    }
  }
  const bestBy = (field: string): Any =>
    (from([new Sale()]) as Any).groupBy({ all: () => 1 }, { best: (fanfold as Any).maxBy(field) });
  await expect(bestBy("cent").toArray()).rejects.toThrow('did you mean "cents"');
  expect(await bestBy("price").toArray({ onWarning() {} })).toMatchObject([{ best: { cents: 250 } }]);
});
