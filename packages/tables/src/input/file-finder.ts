/** The part of listing that depends on where the files are stored. `input-files.ts` does the rest. */
import { sep } from "node:path";
import type { Compression } from "@fanfold/formats";
import { FanfoldError, type Warn } from "@fanfold/job";
import { isWithin } from "@fanfold/stores";

/** The list of files is held in memory and in the job's log. A larger input should be compacted first. */
export const inputFilesMax = 2_000_000;
export const specialCharacters: RegExp = /[*?[\]{}()\\]/;

export interface PlannedFile {
  readonly path: string;
  readonly bytes: number;
  readonly modifiedMs: number;
  /** Set only for a file on a disk. */
  readonly inode?: number;
  readonly edgesCrc?: number;
  /** Set only for an object in a store. */
  readonly version?: string;
  readonly details?: string;
  /** The file's compression, if any; `unknown` for an object that was not opened. A compressed file cannot be split. */
  readonly compression: Compression | "unknown" | undefined;
}

/** A file as a listing shows it, before it is opened. */
export interface FoundFile extends Pick<PlannedFile, "path" | "bytes" | "modifiedMs" | "version"> {
  /** Set on a disk. It is the same under each path of a file, and after a rename. */
  readonly identity?: string;
  /** Set for a file with several hard links, and equal for all of them. */
  readonly linkKey?: string;
}

/** Chooses among all files of the inputs. The others are never opened. */
export interface FileSelection {
  /** Whether an input that matches nothing is only worth a warning. */
  readonly mayBeEmpty: boolean;
  /** Returns the paths to read. If the inputs are listed again, the new choice replaces the earlier one. */
  choose(files: readonly FoundFile[]): Promise<ReadonlySet<string>>;
}

export interface ListOptions {
  /** Refuses an input without files, unless it is marked as complete. */
  readonly needsFiles?: boolean | undefined;
  /** Whether files such as a README are left out. */
  readonly omitsDocs?: true | undefined;
  /** Absolute paths of folders, such as the job's own output, that are left out if an input contains them. */
  readonly excludes?: readonly string[];
  /** Refuse files that are known not to be text. */
  readonly isText?: boolean;
  /** Accept a file whose content does not fit its name. Its task reports that, or has no use for the content. */
  readonly acceptsAll?: boolean;
  /** Set if only names, sizes and versions are needed, so that no object of a store is requested. */
  readonly skipsContent?: boolean;
  /** Set if the objects of a store are going to be read, so that their readers can check them without a further request. */
  readonly defersContent?: boolean;
  /** Set by a guess or an estimate, which rejects no files, so that the plan of its run need not list a store again. */
  readonly isEarly?: boolean;
  /** Until it resolves, the listing only sends its first requests to a store. If it rejects, so does the listing. */
  readonly needed?: Promise<void> | undefined;
  /** Leave out sockets, pipes and devices below an input, instead of refusing them. */
  readonly skipsSpecialFiles?: boolean;
  /**
   * Whether a file may be read, or, for a path that ends with a separator, the files directly in that folder. A rejected
   * folder is only searched for other folders.
   */
  readonly isChosen?: ((path: string) => boolean) | undefined;
  readonly selection?: FileSelection | undefined;
  /** Receives warnings about files that are left out, or that are read but may not be intended. */
  readonly warn?: Warn | undefined;
}

/** The files that one input names, in no order. */
export interface FoundFiles {
  readonly paths: string[];
  /** The folders in which a job's manifest was seen. */
  readonly outputs: ReadonlySet<string>;
  /** The markers of Databricks that a store has listed with the files, by folder. */
  readonly markers?: ReadonlyMap<string, ReadonlySet<string>>;
  readonly opensAtATime: number;
  /**
   * Returns the file's path with links resolved, which identifies it; undefined if the file is to be left
   * out.
   */
  realPathOf(path: string): string | undefined;
  /** Returns a file as the search saw it. Unless the options have a `selection`, a disk is asked again. */
  stateOf(path: string): FoundFile;
  /** Returns a file's state and, unless they are deferred, its first bytes; undefined if the file has vanished and may be skipped. */
  open(path: string): Promise<(Omit<PlannedFile, "compression"> & { readonly head?: Buffer }) | undefined>;
}

/** @throws `USAGE` if `real`, the real path of the input at `path`, is at or below one of the `excludes` */
export function refuseExcluded(path: string, real: string, excludes: Iterable<string>): void {
  for (const excluded of excludes) {
    if (!isWithin(real, excluded) && !real.startsWith(excluded + sep)) continue;
    const message = `the input ${path} is in the output folder ${excluded}, and would be replaced by the output`;
    throw new FanfoldError("USAGE", message, { details: { path } });
  }
}

/**
 * Returns the prefixes of a pattern that end before a name with a special character, or before the last name.
 */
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
