/** The rows and cells of a table are read as its content decides, or the run stops with a call that reads them. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { describe, expect, it } from "vitest";
import { csv, from, inFolders, sum } from "../../packages/fanfold/dist/index.js";
import { rangeOf, recordsOf } from "../../packages/formats/test/files.js";
import { withWarnings } from "../../packages/formats/test/warnings.js";
import { workbookOf } from "../../scripts/sweep/zip-files.js";
import { callIn, folderOf, read, refusal, schemaOf } from "./guessed-files.js";

const file = (content: string | Buffer, name = "a.csv"): string => join(folderOf({ [name]: content }), name);
const valuesOf = async (path: string, field: string, code?: string): Promise<unknown[]> =>
  (await read(path, code)).rows.map((row) => row[field]);

describe("a last row", () => {
  const shops = "shop,units,amount\nnorth,4,10.5\nsouth,9,20\neast,2,15.25\n";

  it.each([
    `${shops}Total,15,45.75\n`,
    `${shops},15,45.75\n,,\n,,\n`,
    `${shops}Totaal 2026,15,15.25`,
    `${shops}TOTAL,15,45.75\nAverage,5,15.25\n`,
    "Ort;Betrag\nUlm;1.200,50 €\nAu;-200,25 €\nHof;3,00 €\nSumme;1.003,25 €\n",
    "shop,share\na,33.3\nb,33.3\nc,33.3\nTotal,100.0\n",
  ])("is left out with proof: %j", async (text) => {
    const path = file(text);
    for (const reader of ["guess()", "csv()"])
      expect(await read(path, reader)).toMatchObject({
        rows: { length: 3 },
        warnings: [expect.stringContaining("is left out")],
      });
    expect((await read(path, 'csv({ totals: "keep" })')).rows.length).toBeGreaterThan(3);
  });

  it.each([`${shops}Total,1,2\n`, `${shops}Yhteensä,15,45.75\n`, "n\n5\n20\n7\n32\n"])(
    "stops the run with one sign: %j",
    async (text) => {
      const path = file(text);
      const message = await refusal(path);
      expect(message).toContain("ROW_NOT_DATA");
      expect(await read(path, callIn(message))).toMatchObject({ rows: { length: 3 }, warnings: [] });
      expect(await read(path, 'guess({ totals: "keep" })')).toMatchObject({
        rows: { length: 4 },
        warnings: [],
      });
    },
  );

  it.each([
    `${shops},7,31\n`,
    `${shops}Total Recall,7,31\n`,
    `${shops}north,15,45.75\n`,
    "brand,opened,pumps\nAral,2019-06-15,4\nEsso,2021-07-15,5\nTotal,2020-08-15,12\n",
    "id,amount\n1,10\n2,20\n3,30\n4,60\n",
    "day,n\n2026-01-01,10\n2026-01-02,20\n2026-01-03,30\n2026-01-04,60\n",
    "sex,n\nmen,4\nwomen,5\nTotal,9\nmen,6\nwomen,7\nTotal,13\n",
  ])("is data without one: %j", async (text) => {
    const length = text.trim().split("\n").length - 1;
    expect(await read(file(text))).toMatchObject({ rows: { length }, warnings: [] });
  });

  it("is kept in the files that have no totals, if the option drops those of others", async () => {
    const path = folderOf({ "1.csv": `${shops}Total,1,2\n`, "2.csv": shops });
    expect((await read(path, 'guess({ totals: "drop" })')).rows).toHaveLength(6);
  });

  const days = `day,n\n${"2026-03-01,3\n".repeat(30_000)}`;

  it("is left out of a long file, wherever that is split", async () => {
    const text = `${days}Total,90000\n,\n`;
    const [path, { reader }] = [file(text), csv({ fields: { n: "int32" } })];
    for (const cut of [days.length - 13, days.length, days.length + 12]) {
      const { result } = await withWarnings(() =>
        recordsOf(reader, [rangeOf(path, 0, cut), rangeOf(path, cut)]),
      );
      expect(result).toHaveLength(30_000);
    }
    for (const each of [path, file(gzipSync(text), "a.csv.gz")])
      expect(
        await from(each)
          .groupBy([], { n: sum("n") })
          .toArray({ onWarning() {} }),
      ).toEqual([{ n: 90_000 }]);
  });

  it("is not the last row of a split", async () => {
    const head = `${days}Total,90000\n`;
    const path = file(`${head}2026-03-02,1\n`);
    const ranges = [rangeOf(path, 0, head.length), rangeOf(path, head.length)];
    expect(await withWarnings(async () => (await recordsOf(csv().reader, ranges)).length)).toEqual({
      result: 30_002,
      warnings: "",
    });
  });

  it("stops a loop before its first row", async () => {
    const rows = from(file(`${days}All days,90000\n`)).select("n");
    await expect(rows[Symbol.asyncIterator]().next()).rejects.toThrow("ROW_NOT_DATA");
  });

  it.each([5, 300])("of a sheet with %d rows is judged alike", async (length) => {
    const rows = [["day", "n"], ...Array.from({ length }, (_, n) => [new Date(n * 86_400_000), 2.5])];
    const sheet = (total: number): string => file(workbookOf([...rows, ["Total", total]]), "a.xlsx");
    expect(await valuesOf(sheet(2.5 * length), "day")).toEqual(rows.slice(1).map(([day]) => day));
    expect((await read(sheet(1), callIn(await refusal(sheet(1))))).rows).toHaveLength(length);
  });
});

it("reads percentages as fractions, and refuses a later number without the sign", async () => {
  const path = file("shop;share\na;9 %\nb;1,1%\nc;-100%\nd;\n");
  for (const reader of ["guess()", await schemaOf(path)])
    expect(await valuesOf(path, "share", reader)).toEqual([0.09, 0.011, -1, undefined]);
  expect(await valuesOf(file("id,v\n1,9%\n2,9\n"), "v")).toEqual(["9%", "9"]);
  for (const [usual, odd] of [
    ["9%", "9"],
    ["9", "9%"],
  ])
    expect(await refusal(file(`id,v\n${`1,${usual}\n`.repeat(30_000)}2,${odd}\n`))).toContain(
      `"v" is "${odd}"`,
    );
});

it.each([0, 30_000])("has marks of missing values per column, after %d rows", async (count) => {
  const path = file(`country,rate\nFR,NA\n${"DE,1.5\n".repeat(count)}NA,2.5\nZA,#DIV/0!\n`);
  const last = [{ country: "NA", rate: 2.5 }, { country: "ZA" }];
  for (const reader of ["guess()", ...(count === 0 ? [await schemaOf(path)] : [])])
    expect((await read(path, reader)).rows.slice(-2)).toEqual(last);
  expect((await valuesOf(path, "country", 'guess({ nulls: ["NA"] })')).slice(-2)).toEqual([undefined, "ZA"]);
});

it.each(["", "NA"])("takes the type of a column from later rows, if the first have only %j", async (mark) => {
  const path = file(`id,refund\n${`1,${mark}\n`.repeat(30_000)}7,980\n`);
  expect((await valuesOf(path, "refund")).slice(-2)).toEqual([undefined, 980]);
});

it("skips the empty rows of two columns, and writes a row without values so that it stays", async () => {
  expect((await read(file("shop,n\nUlm,5\n,\n,\n"))).rows).toHaveLength(1);
  expect((await read(file("shop,n\nUlm,5\n,\n", "part-00000.csv"))).rows).toHaveLength(2);
  const path = join(folderOf({}), "a.csv");
  await from([
    { shop: "Ulm", n: 5 },
    { shop: null, n: null },
  ]).save(path);
  expect((await read(path)).rows).toHaveLength(2);
});

it("tells an added column from a renamed one", async () => {
  const added = await read(
    folderOf({ "1.csv": "shop,amount\na,1\n", "2.csv": "shop,amount,coupon\nb,2,X\n" }),
  );
  expect(added).toMatchObject({ rows: { length: 2 }, warnings: [expect.stringMatching(/1\.csv.*"coupon"/)] });
  const renamed = folderOf({ "1.csv": "shop,amount\na,1\n", "2.csv": "shop,paid\nb,2\n" });
  expect(await refusal(renamed)).toMatch(/1\.csv: there is no column "paid", but "amount"/);
  expect((await read(renamed, 'guess({ fields: { amount: "number?", paid: "number?" } })')).rows).toEqual([
    { shop: "a", amount: 1 },
    { shop: "b", paid: 2 },
  ]);
});

it("reads the marks of a file outside the sample", async () => {
  const files = Array.from({ length: 9 }, (_, n) => [`${n}.csv`, `id,n\n1,NA\n2,${n}\n`]);
  expect(await read(folderOf(Object.fromEntries(files)))).toMatchObject({
    rows: { length: 18 },
    warnings: [],
  });
});

it("says that a file is cut off", async () => {
  expect(await refusal(file("id,n,shop\n1,300,north\n2,300,south\n3,3"))).toContain("seems to be cut off");
});

it("reads the folder NULL as missing, except in its own outputs", async () => {
  const [theirs, own] = [folderOf({}), join(folderOf({}), "out")];
  mkdirSync(join(theirs, "land=NULL"));
  writeFileSync(join(theirs, "land=NULL", "data_0.csv"), "n\n1\n");
  expect((await read(theirs)).rows).toEqual([{ n: 1 }]);
  await from([{ land: "NULL", n: 1 }]).save(own, inFolders(["land"], csv()));
  expect((await read(own)).rows).toEqual([{ land: "NULL", n: 1 }]);
});
