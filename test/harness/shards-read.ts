/** The input of `jobs/shards.ts`, and a check of its outputs by gzip, zstd, GNU tar and pyarrow. */
import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { pythonAnswers } from "../../packages/formats/test/python.js";

const pages = Array.from({ length: 4_000 }, (_, id) => {
  const hash = createHash("sha512").update(String(id)).digest("hex");
  return { id, text: `${hash} ${"word ".repeat(id % 40)}${hash.slice(0, 30)}` };
});
const ids = pages.map(({ id }) => id);
const run = (program: string, ...args: string[]): string =>
  execFileSync(program, args, {
    encoding: "utf8",
    maxBuffer: 2 ** 26,
    env: { ...process.env, LC_ALL: "C.UTF-8" },
  });
const linesOf = (text: string): string[] => text.split(/\r?\n/).slice(0, -1);

const tablesIn = pythonAnswers<string[], { codecs: string[]; sizes: number[]; rows: unknown[] }>(`
import pyarrow as pa, pyarrow.parquet as pq
def answer(paths):
    files = [pq.ParquetFile(path) for path in paths]
    codecs = {file.metadata.row_group(0).column(0).compression for file in files}
    # Refuses tables of different schemas.
    rows = pa.concat_tables(file.read() for file in files).to_pylist()
    return {"codecs": sorted(codecs), "sizes": [file.metadata.num_rows for file in files], "rows": rows}`);

/** Writes a tar file of many small members into `dir`, and returns its path. */
export function writePages(dir: string): string {
  mkdirSync(join(dir, "pages"));
  for (let at = 0; at < pages.length; at += 50) {
    const lines = pages.slice(at, at + 50).map((page) => `${JSON.stringify(page)}\n`);
    writeFileSync(join(dir, "pages", `${String(at).padStart(5, "0")}.jsonl`), lines.join(""));
  }
  run("tar", "--sort=name", "-cf", join(dir, "pages.tar"), "-C", dir, "pages");
  return join(dir, "pages.tar");
}

export async function checkShards(out: string): Promise<void> {
  const filesOf = (output: string, extension: string, bytes?: number): string[] => {
    const names = readdirSync(join(out, output)).sort();
    expect(names).toEqual(names.map((_, n) => `part-${String(n).padStart(5, "0")}${extension}`));
    const paths = names.map((name) => join(out, output, name));
    for (const path of bytes === undefined ? [] : paths) {
      expect(statSync(path).size / bytes!, path).toBeGreaterThan(0.65);
      expect(statSync(path).size / bytes!, path).toBeLessThan(1.2);
    }
    return paths;
  };
  expect(
    linesOf(run("zstd", "-dc", ...filesOf("zstd", ".jsonl.zst", 100 * 1024))).map((line) => JSON.parse(line)),
  ).toEqual(pages);
  const tables = filesOf("gzip", ".csv.gz").map((path) => linesOf(run("gzip", "-dc", path)));
  expect(tables.map((lines) => [lines[0], lines.length - 1])).toEqual(
    [1_300, 1_300, 1_300, 100].map((rows) => ["id,text", rows]),
  );
  expect(tables.flatMap((lines) => lines.slice(1))).toEqual(pages.map(({ id, text }) => `${id},${text}`));
  expect(await tablesIn(filesOf("table", ".parquet", 100 * 1024))).toMatchObject({
    codecs: ["ZSTD"],
    rows: pages,
  });
  expect(await tablesIn(filesOf("uneven", ".parquet"))).toEqual({
    codecs: ["ZSTD"],
    sizes: [1_000, 1_000, 1_000, 1_000],
    rows: ids.map((id) => ({ id, late: id < 2_500 ? null : "x" })),
  });
  const textsOf = (paths: string[]): string[][] => paths.map((path) => linesOf(readFileSync(path, "utf8")));
  expect(textsOf(filesOf("one", ".csv"))).toEqual([["id", ...ids.map(String)]]);
  const shuffled = textsOf(filesOf("shuffled", ".txt"));
  expect(shuffled.map(({ length }) => length)).toEqual([1_334, 1_333, 1_333]);
  expect(
    shuffled
      .flat()
      .map(Number)
      .sort((a, b) => a - b),
  ).toEqual(ids);
  const shards = filesOf("shards", ".tar", 2 ** 20);
  const members = shards.map((path) => linesOf(run("tar", "-tf", path)));
  expect(members.flat()).toEqual(ids.flatMap((id) => [`ä/${id}.txt`, `ä/${id}.meta.json`]));
  expect(members.filter(({ length }) => length % 2 === 1)).toEqual([]);
  expect(shards.map((path) => run("tar", "-xOf", path)).join("")).toBe(
    pages.map(({ id, text }) => text + id).join(""),
  );
  expect(run("zstd", "-dc", ...filesOf("unsized", ".tsv.zst"))).toBe("");
  expect(linesOf(run("gzip", "-dc", ...filesOf("empty", ".csv.gz")))).toEqual(["id,text"]);
}
