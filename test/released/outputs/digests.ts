import { createHash } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import { join, relative } from "node:path";

export type Digests = Readonly<Record<string, string>>;

/** What is told of a skipped record. Its message may be put better, and more may be told. */
const skippedFields = ["stage", "task", "path", "offset", "code", "at"];

function contentOf(file: string, dir: string): string | Uint8Array {
  if (!file.includes("/_skipped/")) return readFileSync(file);
  const records = readFileSync(file, "utf8").replaceAll(dir, "").trimEnd().split("\n");
  return records.map((record) => JSON.stringify(JSON.parse(record), skippedFields)).join("\n");
}

/** Hashes the files of an output, except the manifest, which has a time and a job id. `dir` is removed from paths in them. */
export function digestsOf(out: string, dir: string): Digests {
  const files = readdirSync(out, { recursive: true, withFileTypes: true }).filter((file) => file.isFile());
  const paths = files.map((file) => join(file.parentPath, file.name)).sort();
  const digests = paths
    .filter((path) => !path.endsWith("/_SUCCESS"))
    .map((path) => [relative(out, path), createHash("sha256").update(contentOf(path, dir)).digest("hex")]);
  return Object.fromEntries(digests) as Digests;
}
