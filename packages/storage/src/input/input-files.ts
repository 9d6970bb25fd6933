/**
 * Which files a job's inputs mean: files, folders and globs become one list of regular files.
 *
 * The list is the same whoever makes it: inputs in the order they were given, the files of one input by path in byte
 * order. A file that several inputs lead to (also by another name of a symbolic link) is read once, at its first place.
 * Inside folders, entries starting with `.` or `_` are left out, as Hadoop does, so that the output of one job, with
 * its `_SUCCESS`, is input of the next. So are entries that vanish meanwhile and, with a warning, links that lead
 * nowhere: folders of logs have them all the time. Named as an input, such a link is refused.
 */
import { isUtf8 } from "node:buffer";
import { closeSync, lstatSync, readdirSync, readlinkSync, realpathSync, type Stats, statSync } from "node:fs";
import { readdir } from "node:fs/promises";
import { dirname, join, relative, resolve, sep } from "node:path";
import { setImmediate } from "node:timers/promises";
import { FanfoldError } from "@fanfold/job";
import picomatch from "picomatch";
import { edgesCrcOf, headOf } from "../bytes/input-change.js";
import { openInput, statOf, unsupportedInput } from "../bytes/local-file.js";
import { checkIsText, type Packing, packingOf } from "../formats/input-content.js";
import { inputError, osCodeOf } from "../os-error.js";
import { inTurns, paced } from "../steps.js";
import { isInStore, isWithin } from "../stores/object-place.js";
import { sortByBytes } from "./byte-order.js";
import { type GlobVisitor, globFiles } from "./glob-files.js";
import { globReach } from "./glob-reach.js";
import { mixedOutputWarning } from "./mixed-outputs.js";
import { namesIfAny } from "./moved-output.js";
import { isManifestName, isSignOfOutput, OutputWatch } from "./pending-input.js";

/** More files than that are better put together first: the list itself is held in memory and in the job's log. */
export const inputFilesMax = 2_000_000;
/** Files looked at between two turns of the event loop. */
const filesPerTurn = 200;
/** Reading the names of a larger folder synchronously would delay heartbeats. */
const largeFolderBytes = 100_000;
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

/**
 * Lists the files that `inputs` mean; a path that exists literally wins over its reading as a glob.
 *
 * @throws `INPUT_NOT_FOUND` naming the input that matches nothing, `INPUT_UNREADABLE`, `INPUT_UNSUPPORTED`,
 * `INPUT_CORRUPT`, `LIMIT_EXCEEDED`; `USAGE` for an input at or below one of `excludes`: it would be read, and then
 * replaced by the job's output.
 */
export async function listInputFiles(
  inputs: readonly string[],
  options: ListOptions = {},
): Promise<PlannedFile[]> {
  const walk = new InputWalk(options);
  for (const input of inputs) {
    if (isInStore(input)) await walk.addObjects(input);
    else await walk.addInput(input);
  }
  return walk.end();
}

class InputWalk {
  readonly files: PlannedFile[] = [];
  readonly #options: ListOptions;
  readonly #isText: boolean;
  readonly #isChosen: ListOptions["isChosen"];
  readonly #excluded: ReadonlySet<string>;
  readonly #seen = new Set<string>();
  readonly #outputs = new OutputWatch();
  /** The first link that leads nowhere, of those that the present input's glob matches. */
  #brokenMatch: string | undefined;
  #looked = 0;

  constructor(options: ListOptions) {
    const { excludes = [], isText = false, isChosen } = options;
    this.#options = options;
    this.#isText = isText;
    this.#isChosen = isChosen;
    this.#excluded = new Set(excludes.map((path) => realPathIfAny(path)));
  }

  async addObjects(input: string): Promise<void> {
    const { listObjects } = await import("./object-files.js");
    for (const file of await listObjects(input, this.#options)) {
      await this.#takeTurn();
      if (this.#seen.has(file.path)) continue;
      this.#seen.add(file.path);
      checkFileCount(this.files.push(file));
    }
  }

  async addInput(input: string): Promise<void> {
    const stats = statIfAny(input);
    if (stats === undefined) this.#outputs.addWithParents(realPathIfAny(globRoot(input)));
    this.#brokenMatch = undefined;
    const matches =
      stats === undefined ? await matchesOf(input, (tests) => this.#globVisitor(tests)) : [input];
    for (const match of matches) {
      await this.#takeTurn();
      const real = realPathIfAny(match);
      this.#refuseExcluded(match, real);
      if (this.#isChosen?.(match) === false) continue;
      this.#outputs.addWithParents(stats?.isDirectory() === true ? real : dirname(real));
    }
    const found = new FoundFiles();
    for (const match of matches) {
      await this.#takeTurn();
      if (this.#isChosen?.(match) === false) continue;
      const matched = stats ?? statInFolder(match, found);
      if (stats === undefined && this.#isSkipped(matched)) continue;
      if (this.#note(match, matched, found)) await this.#walk(match, found);
    }
    found.folders.clear();
    const brokenLink = found.brokenLink ?? this.#brokenMatch;
    if (brokenLink !== undefined && found.paths.length === 0) throw leadsNowhere(brokenLink);
    if (brokenLink !== undefined) this.#options.warn?.(leftOut(brokenLink));
    const hasNone = found.paths.length === 0 && stats === undefined;
    if (hasNone && (matches.length === 0 || this.#isChosen === undefined)) throw nothingMatches(input);
    const added: string[] = [];
    for (const path of sortByBytes(found.paths, String)) {
      if (path === input) await this.#addFile(path, added);
      else await unlessVanished(() => this.#addFile(path, added));
    }
    const mixed = mixedOutputWarning(input, added, this.#outputs.published);
    if (mixed !== undefined) this.#options.warn?.(mixed);
  }

  async end(): Promise<PlannedFile[]> {
    const uncounted = await inTurns(this.#outputs.check());
    return uncounted.size === 0
      ? this.files
      : this.files.filter(({ path }) => !uncounted.has(realPathIfAny(path)));
  }

  /** Watches the outputs that a glob reaches, because their matches may be yet to appear. */
  #globVisitor({ reaches, matches }: GlobTests): GlobVisitor {
    const isWanted = (path: string): boolean => reaches(path) && this.#isChosen?.(path) !== false;
    const watch = (path: string, names: readonly string[]): boolean => {
      if (!names.some(isSignOfOutput) || !isWanted(path)) return false;
      const real = realPathIfAny(path);
      if (this.#isExcluded(real)) return false;
      this.#outputs.addWithParents(real);
      this.#outputs.addStaged(
        real,
        names,
        (name) => isWanted(join(path, name)) && !this.#isExcluded(join(real, name)),
      );
      return true;
    };
    return {
      folder: (path, entries) =>
        watch(
          path,
          entries.map(({ name }) => name),
        ),
      link: (path) => {
        if (!isWanted(path)) return;
        const stats = quietly(() => statSync(path));
        // A file is watched if it matches.
        if (stats?.isFile() === true) return;
        if (stats === undefined && matches(path)) this.#brokenMatch ??= path;
        this.#watchLink(path, stats);
        watch(path, namesIfAny(path));
      },
    };
  }

  /** A link may lead into an output past its manifest. `stats` are those of its target. */
  #watchLink(path: string, stats: Stats | undefined): void {
    const target = quietly(() =>
      stats === undefined ? resolve(realPathOf(dirname(path)), readlinkSync(path)) : realPathOf(path),
    );
    if (target === undefined || this.#isExcluded(target)) return;
    if (stats === undefined) this.#outputs.addMissing(target);
    else this.#outputs.addWithParents(stats.isDirectory() ? target : dirname(target));
  }

  #statEntry(path: string, found: FoundFiles): Stats | undefined {
    const own = quietly(() => lstatSync(path));
    if (own?.isSymbolicLink() === false) return own;
    const stats = statInFolder(path, found);
    this.#watchLink(path, stats);
    return stats;
  }

  #isSkipped(stats: Stats | undefined): boolean {
    return this.#options.skipsSpecialFiles === true && stats?.isFile() === false && !stats.isDirectory();
  }

  /** Notes a file, or returns true for a folder. */
  #note(path: string, stats: Stats | undefined, found: FoundFiles): boolean {
    if (stats === undefined) return false;
    if (stats.isDirectory() && stats.size > largeFolderBytes) found.large.add(path);
    if (stats.isDirectory()) return true;
    if (!stats.isFile()) throw unsupportedInput(path, stats);
    checkFileCount(found.paths.push(path));
    return false;
  }

  /** Goes through a folder, once however many links lead there. */
  async #walk(path: string, found: FoundFiles): Promise<void> {
    const real = realPathOf(path);
    if (this.#excluded.has(real) || found.folders.has(real)) return;
    found.folders.add(real);
    let names = await namesIn(path, found.large.has(path));
    const isWanted = (name: string): boolean =>
      !name.startsWith(".") && !name.startsWith("_") && this.#isChosen?.(join(path, name)) !== false;
    if (names.some(isSignOfOutput)) {
      if (names.some(isManifestName)) this.#outputs.add(real);
      this.#outputs.addStaged(real, names, (name) => isWanted(name) && !this.#isExcluded(join(real, name)));
      names = await namesIn(path, found.large.has(path));
    }
    const folders: string[] = [];
    for (const name of names) {
      await this.#takeTurn();
      if (!isWanted(name)) continue;
      const entry = join(path, name);
      const stats = this.#statEntry(entry, found);
      if (!this.#isSkipped(stats) && this.#note(entry, stats, found)) folders.push(`${name}${sep}`);
    }
    // In this order, a folder that several links lead to is entered by the path that comes first.
    for (const name of sortByBytes(folders, String)) {
      await this.#takeTurn();
      await unlessVanished(
        () => this.#walk(join(path, name.slice(0, -1)), found),
        () => this.#outputs.addMissing(resolve(real, name)),
      );
    }
  }

  /** Appends its real path to `added`. */
  async #addFile(path: string, added: string[]): Promise<void> {
    await this.#takeTurn();
    const real = realPathOf(path);
    if (this.#seen.has(real) || this.#excluded.has(real)) return;
    this.#refuseExcluded(path, real);
    this.#seen.add(real);
    added.push(real);
    checkFileCount(this.files.push(this.#lookInto(path)));
  }

  /** Opens the file, so that one that cannot be read is found before any work. */
  #lookInto(path: string): PlannedFile {
    const descriptor = openInput(path);
    try {
      const { size: bytes, mtimeMs: modifiedMs, ino: inode } = statOf(descriptor, path);
      const found = headOf(descriptor);
      if (this.#isText && bytes === 0 && found.length > 0 && statOf(descriptor, path).size === 0) {
        throw withoutSize(path);
      }
      const head = found.subarray(0, bytes);
      if (this.#isText) checkIsText(path, head);
      const edgesCrc = edgesCrcOf(descriptor, bytes, head);
      return { path, bytes, modifiedMs, inode, edgesCrc, packing: packingOf(path, head) };
    } catch (error) {
      throw inputError(path, error);
    } finally {
      closeSync(descriptor);
    }
  }

  #isExcluded(real: string): boolean {
    return [...this.#excluded].some((excluded) => isWithin(real, excluded));
  }

  #refuseExcluded(path: string, real: string): void {
    for (const excluded of this.#excluded) {
      if (real !== excluded && !real.startsWith(`${excluded}${sep}`)) continue;
      const message = `the input ${path} is in the output folder ${excluded}, and would be replaced by the output`;
      throw new FanfoldError("USAGE", message, { details: { path } });
    }
  }

  async #takeTurn(): Promise<void> {
    this.#looked += 1;
    if (this.#looked % filesPerTurn === 0) await setImmediate();
  }
}

/** What one input has led to. */
class FoundFiles {
  readonly paths: string[] = [];
  /** Real paths of the folders gone through. */
  readonly folders: Set<string> = new Set();
  readonly large: Set<string> = new Set();
  brokenLink: string | undefined;
}

interface GlobTests {
  /** Whether a folder may hold a match. */
  reaches(path: string): boolean;
  matches(path: string): boolean;
}

/**
 * The files that a glob matches, and those in folders that it matches. Its leading folders are taken literally as far as
 * they exist. Hidden entries are left out as in folders, unless the pattern itself names one. Links are followed;
 * a loop of them is gone through once, and gives no file twice.
 */
async function matchesOf(pattern: string, visitorOf: (tests: GlobTests) => GlobVisitor): Promise<string[]> {
  if (!specialCharacters.test(pattern)) throw nothingMatches(pattern);
  const root = globRoot(pattern);
  const rest = pattern.slice(root.length).replace(/\/+$/, "");
  if (rest === "" || statIfAny(root) === undefined) throw nothingMatches(pattern);
  const namesHidden = /(^|[/{,(])_/.test(rest);
  const isShown = (name: string): boolean => namesHidden || !/(^|\/)_/.test(name);
  try {
    const reaches = globReach(rest, false);
    const matches = picomatch([rest, `${rest}/**`]);
    const visitor = visitorOf({
      reaches: (path) => isShown(relative(root, path)) && reaches(relative(root, path)),
      matches: (path) => matches(relative(root, path)),
    });
    // What a folder holds is asked for by a pattern too, since links to folders do not match by themselves.
    const shown: string[] = [];
    for await (const match of paced(await globFiles(root, [rest, `${rest}/**`], visitor)))
      if (isShown(match)) shown.push(join(root, match));
    return shown;
  } catch (error) {
    throw inputError(pattern, error);
  }
}

/** The folder before the first name with a special character that is not a folder as it stands; without one, the path's parent. */
function globRoot(pattern: string): string {
  const isFolder = (path: string): boolean => quietly(() => statSync(path))?.isDirectory() === true;
  const roots = possibleRoots(pattern);
  return roots.find((_, index) => index === roots.length - 1 || !isFolder(roots[index + 1]!))!;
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

/** The system makes up such files as they are read, as in /proc: they cannot be cut, and would pass for empty ones. */
function withoutSize(path: string): FanfoldError {
  const message = `${path} has content but no size, like files in /proc; copy it first, with cp, or pipe it to standard input`;
  return new FanfoldError("INPUT_UNSUPPORTED", message, { details: { path } });
}

function leftOut(link: string): string {
  const target = quietly(() => readlinkSync(link)) ?? "a file";
  return `${link} is a link to ${target}, which does not exist, so it is skipped; restore that file, or delete the link`;
}

function leadsNowhere(path: string): FanfoldError {
  const target = readlinkSync(path);
  const message = `There is nothing to read at ${path}: it is a link to ${target}, which does not exist.`;
  return new FanfoldError("INPUT_NOT_FOUND", message, { details: { path } });
}

/** Does `act` on something that was found in a folder, and ignores that it is no longer there. */
async function unlessVanished(act: () => Promise<void>, onVanished?: () => void): Promise<void> {
  try {
    await act();
  } catch (error) {
    if (!(error instanceof FanfoldError) || error.code !== "INPUT_NOT_FOUND") throw error;
    onVanished?.();
  }
}

function statIfAny(path: string): Stats | undefined {
  try {
    return statSync(path);
  } catch (error) {
    const osCode = osCodeOf(error);
    const isAbsent = osCode === "ENOENT" || osCode === "ENOTDIR";
    if (isAbsent && isLink(path)) throw leadsNowhere(path);
    if (isAbsent) return undefined;
    throw inputError(path, error);
  }
}

function isLink(path: string): boolean {
  return quietly(() => lstatSync(path))?.isSymbolicLink() === true;
}

function quietly<T>(look: () => T): T | undefined {
  try {
    return look();
  } catch {
    return undefined;
  }
}

/** `undefined` for a link that leads nowhere, or in circles, and for what has vanished since the folder was read. */
function statInFolder(path: string, found: FoundFiles): Stats | undefined {
  try {
    return statSync(path);
  } catch (error) {
    const osCode = osCodeOf(error);
    if (osCode !== "ENOENT" && osCode !== "ELOOP") throw inputError(path, error);
    if (isLink(path)) found.brokenLink ??= path;
    return undefined;
  }
}

/** @throws `INPUT_UNSUPPORTED` for a name that is not UTF-8: paths are text, and no text would lead to that file. */
async function namesIn(path: string, isLarge: boolean): Promise<string[]> {
  try {
    const names = isLarge ? await readdir(path) : readdirSync(path);
    // Node puts U+FFFD for bytes that are not UTF-8.
    if (names.some((name) => name.includes("\uFFFD"))) checkNames(path);
    return names;
  } catch (error) {
    throw inputError(path, error);
  }
}

function checkNames(folder: string): void {
  const names = readdirSync(folder, { encoding: "buffer" });
  const odd = names.find((name) => !isUtf8(name) && !/^[._]/.test(name.toString("latin1", 0, 1)));
  if (odd === undefined) return;
  const escaped = odd
    .toString("latin1")
    .replaceAll(/[^ -~]/g, (each) => `\\x${each.charCodeAt(0).toString(16)}`);
  const path = join(folder, escaped);
  const message = `the name of a file is not UTF-8: ${path}; rename it, or list the other files as inputs`;
  throw new FanfoldError("INPUT_UNSUPPORTED", message, { details: { path } });
}

function realPathOf(path: string): string {
  try {
    return realpathSync.native(path);
  } catch (error) {
    throw inputError(path, error);
  }
}

function realPathIfAny(path: string): string {
  try {
    return realpathSync.native(path);
  } catch {
    return path;
  }
}
