/** Files as callers name them. */
import { FanfoldError } from "@fanfold/job";

export type GivenFiles = string | readonly string[];
/** Of a pipeline with several inputs: by their names. */
export type GivenInputs = GivenFiles | Readonly<Record<string, GivenFiles>>;

/** @throws `USAGE` for what cannot be the name of a file */
export function fileList(files: unknown): readonly string[] {
  const list: readonly unknown[] = Array.isArray(files) ? files : [files];
  if (list.every((file) => typeof file === "string" && file !== "")) return list as string[];
  throw new FanfoldError("USAGE", "Inputs must be paths of files or folders, or globs.");
}

/** @throws `USAGE` for files that are given to an input that reads none */
export function refuseFiles(source: string, files: readonly string[]): void {
  if (files.length === 0) return;
  throw new FanfoldError(
    "USAGE",
    `The input is the source ${source}, which reads no files: remove ${files[0]}.`,
  );
}
