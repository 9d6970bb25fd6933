/** One or more paths or globs, as the caller gives them. */
import { FanfoldError } from "@fanfold/job";

export type GivenFiles = string | readonly string[];
/** The files of a job or, for a pipeline with several inputs, the files of each input by name. */
export type GivenInputs = GivenFiles | Readonly<Record<string, GivenFiles>>;

/** Returns the files as a list. @throws `USAGE` unless all are non-empty strings */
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
