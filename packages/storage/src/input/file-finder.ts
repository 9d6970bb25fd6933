/** The part of listing that depends on where the files are stored. `input-files.ts` does the rest. */
import { sep } from "node:path";
import { FanfoldError } from "@fanfold/job";
import type { Packing } from "../formats/input-content.js";
import { isWithin } from "../stores/object-place.js";

/** The list of files is held in memory and in the job's log. A larger input should be compacted first. */
export const inputFilesMax = 2_000_000;
export const specialCharacters: RegExp = /[*?[\]{}()\\]/;

export interface PlannedFile {
  readonly path: string;
  readonly bytes: number;
  readonly modifiedMs: number;
  /** Of a file on disk. */
  readonly inode?: number;
  readonly edgesCrc?: number;
  /** Of an object. */
  readonly version?: string;
  readonly details?: string;
  /** How it is compressed, and hence not to be split. */
  readonly packing: Packing | undefined;
}

export interface ListOptions {
  /** Absolute paths of folders, such as the job's own output, to leave out where an input is around them. */
  readonly excludes?: readonly string[];
  /** Refuse files that are known to be something else than text. */
  readonly isText?: boolean;
  /** Leave out sockets, pipes and devices below an input, instead of refusing them. */
  readonly skipsSpecialFiles?: boolean;
  /** Whether a file or folder below an input may be read; others are not looked into. */
  readonly isChosen?: ((path: string) => boolean) | undefined;
  /** Takes warnings about files that are left out, or read though they may not be meant. */
  readonly warn?: ((message: string) => void) | undefined;
}

/** The files that one input names, in no order. */
export interface FoundFiles {
  readonly paths: string[];
  /** The folders in which a job's manifest was seen. */
  readonly outputs: ReadonlySet<string>;
  readonly opensAtATime: number;
  /** Returns the path that identifies a file whichever links lead to it; undefined if the file is to be left out. */
  realPathOf(path: string): string | undefined;
  /** Returns a file's state and first bytes; undefined if it has vanished, and that is no error. */
  open(path: string): Promise<(Omit<PlannedFile, "packing"> & { readonly head: Buffer }) | undefined>;
}

/** @throws `USAGE` if `real`, the real path of the input at `path`, is at or below one of the `excludes` */
export function refuseExcluded(path: string, real: string, excludes: Iterable<string>): void {
  for (const excluded of excludes) {
    if (!isWithin(real, excluded) && !real.startsWith(excluded + sep)) continue;
    const message = `the input ${path} is in the output folder ${excluded}, and would be replaced by the output`;
    throw new FanfoldError("USAGE", message, { details: { path } });
  }
}

/** Returns the beginnings of a pattern that end before a name with a special character, or before its last name. */
export function possibleRoots(pattern: string): string[] {
  const names = pattern.split("/");
  const isRoot = (name: string, index: number): boolean =>
    specialCharacters.test(name) || index === names.length - 1;
  return names.flatMap((name, index) =>
    isRoot(name, index)
      ? names
          .slice(0, index)
          .map((each) => `${each}/`)
          .join("")
      : [],
  );
}

export function checkFileCount(count: number): void {
  if (count <= inputFilesMax) return;
  const message = `the input has more than ${inputFilesMax} files: read fewer per job (for example with the "only" option of inFolders)`;
  throw new FanfoldError("LIMIT_EXCEEDED", message);
}

export function nothingMatches(input: string): FanfoldError {
  const advice = /[([{]/.test(input)
    ? " If brackets in it are part of a name, escape each with a backslash."
    : "";
  return new FanfoldError("INPUT_NOT_FOUND", `No file matches the input ${input}.${advice}`, {
    details: { path: input },
  });
}
