/** Runs `from()` on files, and the calls that its messages print. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { onTestFinished } from "vitest";
import * as fanfold from "../../packages/fanfold/dist/index.js";
import { readerLines, surveyInput } from "../../packages/tables/dist/index.js";

type Row = Readonly<Record<string, unknown>>;

export function folderOf(files: Readonly<Record<string, string | Buffer>>): string {
  const dir = mkdtempSync(join(tmpdir(), "fanfold-test-"));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  for (const [name, content] of Object.entries(files)) writeFileSync(join(dir, name), content);
  return dir;
}

/** @param code the source text of the second argument of `from()` */
export async function read(
  path: string,
  code = "guess()",
  failOnWarnings = true,
): Promise<{ rows: Row[]; warnings: string[] }> {
  const reader: fanfold.Reader<Row> = new Function(...Object.keys(fanfold), `return ${code}`)(
    ...Object.values(fanfold),
  );
  const warnings: string[] = [];
  const rows = await fanfold
    .from(path, reader)
    .toArray({ failOnWarnings, onWarning: (text) => warnings.push(text) });
  return { rows, warnings };
}

export function refusal(path: string, code?: string): Promise<string> {
  return read(path, code).then(
    () => "it was read",
    (error: Error) => error.message,
  );
}

export function callIn(message: string | undefined): string {
  return /guess\(\{.*?\}\)/.exec(message!)![0];
}

/** Returns the reader that `fanfold schema` prints. */
export async function schemaOf(path: string): Promise<string> {
  return readerLines(await surveyInput([path])).join("\n");
}
