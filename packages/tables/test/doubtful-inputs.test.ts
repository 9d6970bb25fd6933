/** Folders and globs that may not mean what the user thinks. */
import { mkdirSync, symlinkSync } from "node:fs";
import { dirname, join } from "node:path";
import { csv, inFolders, jsonLines, type Reader, textLines } from "@fanfold/job";
import { expect, test } from "vitest";
import { fileOf, recordsOf, temporaryFolder } from "../../formats/test/files.js";
import { withWarnings } from "../../formats/test/warnings.js";
import { planSplits } from "../src/index.js";

const folder = temporaryFolder();
const manifest = JSON.stringify({ jobId: "earlier", files: [] });

function tree(name: string, files: Readonly<Record<string, string>>): string {
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name, path)), { recursive: true });
    fileOf(join(folder, name), path, text);
  }
  return join(folder, name);
}

function read({ reader }: Reader<unknown>, input: string): Promise<{ result: unknown[]; warnings: string }> {
  return withWarnings(async () => {
    const ranges = (await planSplits({ inputs: [input], reader, splitBytes: undefined })).flatMap(
      (split) => split.ranges,
    );
    return (await recordsOf(reader, ranges)).map(({ record }) => record);
  });
}

test("an earlier output beside plain files is named, but not a folder of nothing but outputs", async () => {
  const root = tree("mixed", {
    "new.txt": "n",
    "runs/a/_SUCCESS": manifest,
    "runs/a/part": "a",
    "runs/b/_SUCCESS": manifest,
    "runs/b/part": "b",
  });
  for (const input of [root, `${root}/*`])
    expect((await read(textLines(), input)).warnings).toMatch(/earlier job in \S+\/runs\/a beside/);
  expect(await read(textLines(), `${root}/runs`)).toEqual({ result: ["a", "b"], warnings: "" });
});

test("leading folders of a glob are taken literally if they exist, and as patterns otherwise", async () => {
  const root = tree("globs", { "d[1]/(x)/a.txt": "literal", "d1/(x)/a.txt": "other", "d2/b.txt": "pattern" });
  expect((await read(textLines(), `${root}/d[1]/(x)/*.txt`)).result).toEqual(["literal"]);
  expect((await read(textLines(), `${root}/d[23]/*.txt`)).result).toEqual(["pattern"]);
});

test("a link that leads nowhere is left out with a warning, if the input would have read it", async () => {
  const root = tree("links", { "a.log": "a" });
  symlinkSync("deleted.log", join(root, "b.lnk"));
  for (const input of [root, `${root}/*`])
    expect((await read(textLines(), input)).warnings).toContain("b.lnk is a link to deleted.log");
  expect((await read(textLines(), `${root}/*.log`)).warnings).toBe("");
});

test("a partitioned table that is read without inFolders gets a warning, unless its files have the column", async () => {
  const root = tree("parts", { "isle=Als/a.csv": "n\n1\n" });
  expect((await read(csv(), root)).warnings).toContain('inFolders(["isle"], csv(…))');
  expect((await read(csv(), `${root}/isle=Als`)).warnings).toBe("");
  expect((await read(csv({ fields: { n: "int32" } }), root)).warnings).toBe("");
  expect((await read(jsonLines(), tree("both", { "isle=Als/a": '{"isle":"Als"}' }))).warnings).toBe("");
});

test("DuckDB's folder NULL is null, unless the option says otherwise", async () => {
  const root = tree("nulls", { "size=7/a": '{"n":1}', "size=NULL/a": '{"n":2}' });
  const typed = jsonLines({ fields: { n: "int32", size: "int32?" } });
  expect(await read(inFolders(["size"], typed, { only: { size: [null] } }), root)).toEqual({
    result: [{ n: 2 }],
    warnings: "",
  });
  expect((await read(inFolders(["size"], jsonLines()), root)).result).toContainEqual({ n: 2 });
  for (const [nulls, size] of [
    [["NULL"], undefined],
    [[], "NULL"],
  ] as const)
    expect(await read(inFolders(["size"], jsonLines(), { nulls }), root)).toEqual({
      result: [
        { n: 1, size: "7" },
        { n: 2, size },
      ],
      warnings: "",
    });
});
