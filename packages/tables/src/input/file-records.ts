/** Finds the lines of a list (`loaded-files.ts`) that stand for the files of a listing, and tells whether the files have changed. */
import { createHash } from "node:crypto";
import { closeSync, existsSync, openSync, readSync } from "node:fs";
import { posix } from "node:path";
import { inTurns, type Steps } from "@fanfold/stores";
import type { FoundFile } from "./file-finder.js";
import type { LoadedFile } from "./loaded-files.js";

export interface FileRecord {
  readonly line: LoadedFile;
  /** `copy`: a file with its name and content was loaded from another place, so it may or may not be new. */
  readonly state: "same" | "changed" | "copy";
}

export interface Places {
  readonly out: string;
  /** The paths and globs of the input. */
  readonly inputs: readonly string[];
}

/** Limits the comparisons for one line, because an archive may give all its files one size and time. */
const alikeMax = 100;

/** Finds the latest line of each file: by its path, by its identity, or as a part of a project that has moved. */
export async function recordsOf(
  files: readonly FoundFile[],
  lines: () => AsyncIterable<readonly LoadedFile[]>,
  places: Places,
): Promise<ReadonlyMap<FoundFile, FileRecord>> {
  const byPath = new Map(files.map((file) => [file.path, file]));
  const found = new Map<FoundFile, LoadedFile>();
  const note = (file: FoundFile, line: LoadedFile): void => {
    const known = found.get(file);
    // A rotated log takes the path of another loaded file.
    const isVery = (each: LoadedFile): number =>
      Number(each[3] === file.identity && each[2] === versionOf(file));
    if (known === undefined || ((file.identity && isVery(line) - isVery(known)) || line[0] - known[0]) > 0)
      found.set(file, line);
  };
  for await (const batch of lines())
    for (const line of batch) if (byPath.has(line[1])) note(byPath.get(line[1])!, line);
  const unknown = files.filter((file) => found.get(file)?.[2] !== versionOf(file));
  const byIdentity = Map.groupBy(
    unknown,
    (file) => file.identity && renameKey(file.identity, versionOf(file)),
  );
  const byName = Map.groupBy(unknown, ({ path }) => posix.basename(path));
  const byVersion = Map.groupBy(unknown, (file) => file.identity && versionOf(file));
  const alike = new Map<FoundFile, LoadedFile>();
  const [elsewhere, endings] = [new Map<FoundFile, LoadedFile[]>(), new Endings(places)];
  const namesakes = new Map<string, ReadonlyMap<string, FoundFile[]>>();
  for await (const batch of unknown.length === 0 ? [] : lines())
    for (const line of batch) {
      for (const file of (line[3] && byIdentity.get(renameKey(line[3], line[2]))) || []) note(file, line);
      const name = posix.basename(line[1]);
      if (byPath.has(line[1])) continue;
      const ofVersion = (line[4] && byVersion.get(line[2])) || [];
      for (const file of ofVersion.length <= alikeMax ? ofVersion : [])
        if (!alike.has(file) || file.path.endsWith(`/${name}`)) alike.set(file, line);
      if (!byName.has(name)) continue;
      // A table of many folders may have the same name in each.
      const byEnding =
        namesakes.get(name) ?? Map.groupBy(byName.get(name)!, ({ path }) => endings.shorterOf(path));
      namesakes.set(name, byEnding);
      for (let at = line[1].indexOf("/"); at >= 0; at = line[1].indexOf("/", at + 1))
        for (const file of byEnding.get(line[1].slice(at)) ?? []) elsewhere.getOrInsert(file, []).push(line);
    }
  const records = new Map<FoundFile, FileRecord>();
  for (const [file, line] of found)
    records.set(file, {
      line,
      state: line[2] === versionOf(file) || (await hasContentOf(line, file)) ? "same" : "changed",
    });
  for (const [file, all] of elsewhere) {
    if (records.has(file)) continue;
    const line = all.reduce((one, other) => (other[0] > one[0] ? other : one));
    const isSame = line[4] === undefined ? line[2] === versionOf(file) : await hasContentOf(line, file);
    // A line without a digest cannot tell a copy from another file of that size.
    const mayBeSame =
      isSame || (line[4] === undefined && file.identity !== undefined && bytesOf(line) === file.bytes);
    if (line[1].endsWith(endings.inProject(file.path)))
      records.set(file, { line, state: isSame ? "same" : mayBeSame ? "copy" : "changed" });
    else if (mayBeSame) records.set(file, { line, state: "copy" });
  }
  // A move to another disk keeps the time and the content of a file, but not its identity.
  for (const [file, line] of alike)
    if (!records.has(file) && !existsSync(line[1]) && (await hasContentOf(line, file)))
      records.set(file, { line, state: "copy" });
  return records;
}

/** The ends of paths that stay the same if a folder above them moves. Each begins with a slash. */
class Endings {
  readonly #out: string;
  /** The folders that the inputs name. */
  readonly #roots: ReadonlySet<string>;

  constructor({ out, inputs }: Places) {
    this.#out = `${out}/`;
    this.#roots = new Set(inputs.map((input) => input.replace(/\/(?:[^/]*[*?[{].*)?$/s, "")));
  }

  /** Returns the part below the folder that also holds the output. */
  inProject(path: string): string {
    let common = 0;
    while (common < path.length && path[common] === this.#out[common]) common += 1;
    return path.slice(Math.max(0, path.lastIndexOf("/", common - 1)));
  }

  /** Returns that part, or the one that begins with the name of the input's folder. */
  shorterOf(path: string): string {
    let root = posix.dirname(path);
    while (!this.#roots.has(root) && posix.dirname(root) !== root) root = posix.dirname(root);
    const inInput = path.slice((this.#roots.has(root) ? root : posix.dirname(path)).lastIndexOf("/"));
    const inProject = this.inProject(path);
    return inInput.length < inProject.length ? inInput : inProject;
  }
}

async function hasContentOf(line: LoadedFile, file: FoundFile): Promise<boolean> {
  return (
    line[4] !== undefined &&
    file.identity !== undefined &&
    bytesOf(line) === file.bytes &&
    line[4] === (await digestOf(file.path))
  );
}

function bytesOf([, , version]: LoadedFile): number {
  return Number.parseInt(version, 10);
}

const block = Buffer.allocUnsafeSlow(256 * 1024);

/** Reads a whole file on a disk. A sample would not prove that an export of the same size has the same rows. */
export async function digestOf(path: string): Promise<string> {
  const [descriptor, hash] = [openSync(path, "r"), createHash("sha256")];
  function* read(): Steps {
    for (let bytes = readSync(descriptor, block); bytes > 0; bytes = readSync(descriptor, block)) {
      hash.update(block.subarray(0, bytes));
      yield;
    }
  }
  await inTurns(read()).finally(() => closeSync(descriptor));
  return hash.digest("base64url").slice(0, 22);
}

/** Returns the load and the path from which the rows of a line's file are. */
export function firstOf(line: LoadedFile): readonly [load: number, path: string] {
  return line[5] ?? [line[0], line[1]];
}

/** An object's time is left out, because it changes if the same bytes are uploaded again. */
export function versionOf({
  bytes,
  modifiedMs,
  version,
}: Pick<FoundFile, "bytes" | "modifiedMs" | "version">): string {
  return `${bytes} ${version ?? modifiedMs}`;
}

/** An inode is used again for other files. Without the time of its birth, only an unchanged file is recognised by it. */
export function renameKey(identity: string, version: string): string {
  return identity.endsWith("-0") ? `${identity} ${version}` : identity;
}
