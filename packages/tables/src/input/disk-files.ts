/**
 * Finds the files of an input on a disk. Links are followed. Entries that vanish during the listing are left out, and so are broken
 * links, with a warning, because folders of logs often have both. A broken link that is itself named as an input is an error.
 */
import { isUtf8 } from "node:buffer";
import {
  closeSync,
  existsSync,
  lstatSync,
  readdirSync,
  readlinkSync,
  realpathSync,
  type Stats,
  statSync,
} from "node:fs";
import { readdir } from "node:fs/promises";
import { basename, dirname, join, resolve, sep } from "node:path";
import { setImmediate } from "node:timers/promises";
import { FanfoldError } from "@fanfold/job";
import {
  edgesCrcOf,
  headOf,
  inputError,
  isFolderRemoved,
  isWithin,
  manifestHead,
  manifestIfAny,
  manifestName,
  manifestParts,
  openInput,
  osCodeOf,
  paced,
  pendingName,
  readManifest,
  statOf,
  unsupportedInput,
} from "@fanfold/stores";
import { sortByBytes } from "./byte-order.js";
import { chosenWithin, largeFolderBytes, quietly } from "./chosen-within.js";
import { type GlobTests, globRoot, type Ignore, matchesOf } from "./disk-globs.js";
import {
  checkFileCount,
  type FoundFile,
  type FoundFiles,
  type ListOptions,
  nothingMatches,
  type PlannedFile,
  refuseExcluded,
  specialCharacters,
} from "./file-finder.js";
import type { GlobVisitor } from "./glob-files.js";
import { type IgnoredNames, isHidden } from "./ignored-names.js";
import { checkNotMoved, isStagingName, namesIfAny, outputNameOf } from "./moved-output.js";
import { isManifestName, type Manifests, OutputWatch } from "./pending-input.js";

/** The number of files that are examined between two turns of the event loop. */
const filesPerTurn = 200;

const manifests: Manifests = {
  pathOf: join,
  head: async (folder, name) => (existsSync(join(folder, name)) ? manifestHead(folder, name) : undefined),
  parts: (folder, name) => paced(manifestParts(join(folder, name))),
  isChange: () => true,
  // A job may write several output folders. Each of the others counts as committed as soon as the job's main
  // folder is published.
  isCommitted: (folder, { main, jobId }) =>
    existsSync(join(folder, manifestName)) || (main !== undefined && manifestIfAny(main)?.jobId === jobId),
};

/**
 * Lists the input files on a disk. One instance serves all inputs of a job, because several of them may lie
 * in the same output of another job.
 */
export class DiskFiles {
  readonly #options: ListOptions;
  readonly #isChosen: ListOptions["isChosen"];
  readonly #ignore: Ignore;
  readonly #excluded: ReadonlySet<string>;
  readonly #outputs = new OutputWatch(manifests);
  /** The folders that are read with all their files. */
  readonly #walked = new Set<string>();
  /**
   * Caches the names of the staging folders in each folder, because many missing paths may share a large
   * parent.
   */
  readonly #stagings = new Map<string, string[]>();
  /** The first broken link that the current input's glob matches. */
  #brokenMatch: string | undefined;
  #looked = 0;

  constructor(options: ListOptions, ignored: IgnoredNames) {
    this.#ignore = (root, below) =>
      ignored.add(
        root,
        below,
        (path) => this.#isChosen?.(path) !== false && !this.#isExcluded(realPathIfAny(path)),
      );
    this.#options = options;
    this.#isChosen = options.isChosen;
    this.#excluded = new Set(options.excludes?.map((path) => realPathIfAny(path)));
  }

  async find(input: string): Promise<FoundFiles> {
    const stats = statIfAny(input);
    if (stats === undefined) await this.#watch(realPathIfAny(globRoot(input)));
    // This also reports a root that cannot be read, which the search would take for an empty folder.
    if (stats === undefined && specialCharacters.test(input) && statIfAny(globRoot(input)) === undefined)
      throw nothingMatches(input);
    this.#brokenMatch = undefined;
    const matches =
      stats === undefined
        ? await matchesOf(input, (tests) => this.#globVisitor(tests), this.#ignore)
        : [input];
    const folders = new Map<string, string>();
    const realOf = (path: string): string | undefined =>
      path === input ? undefined : realEntryOf(path, folders);
    for (const match of matches) {
      await this.#takeTurn();
      const real = realOf(match) ?? realPathIfAny(match);
      refuseExcluded(match, real, this.#excluded);
      if (!this.#isChosenFolder(match)) continue;
      await this.#watch(stats?.isDirectory() === true ? real : dirname(real));
    }
    const found = new Search();
    for (const match of matches) {
      await this.#takeTurn();
      if (!this.#isChosenFolder(match)) {
        await this.#searchRejected(match, found);
        continue;
      }
      const matched = stats ?? statInFolder(match, found);
      if (stats === undefined && this.#isSkipped(matched)) continue;
      if (!this.#note(match, matched, found)) continue;
      this.#walked.add(realPathIfAny(match));
      await this.#walk(match, found);
    }
    found.folders.clear();
    const brokenLink = found.brokenLink ?? this.#brokenMatch;
    if (brokenLink !== undefined && found.paths.length === 0) throw leadsNowhere(brokenLink);
    if (brokenLink !== undefined) this.#options.warn?.({ code: "DATA_LEFT_OUT", text: leftOut(brokenLink) });
    const hasNone = found.paths.length === 0 && stats === undefined;
    if (hasNone && (matches.length === 0 || this.#isChosen === undefined)) throw nothingMatches(input);
    const unlessGone = <T>(path: string, look: () => T): T | undefined => {
      try {
        return look();
      } catch (error) {
        if (path === input || !isNotFound(error)) throw error;
        return undefined;
      }
    };
    return {
      paths: found.paths,
      outputs: this.#outputs.published,
      opensAtATime: 1,
      realPathOf: (path) => {
        const real = realOf(path) ?? unlessGone(path, () => realPathOf(path));
        if (real === undefined || this.#excluded.has(real)) return undefined;
        refuseExcluded(path, real, this.#excluded);
        return real;
      },
      stateOf: (path) => found.states.get(path) ?? foundFileOf(path, statSync(path)),
      open: (path) => this.#takeTurn().then(() => unlessGone(path, () => opened(path, this.#options))),
    };
  }

  /**
   * Removes the files that an unfinished update of a table has added or replaced. Call it after all inputs
   * are listed. @throws the same errors as `OutputWatch.check`
   */
  async withoutUncounted(files: PlannedFile[]): Promise<PlannedFile[]> {
    const isWalked = (path: string): boolean =>
      this.#walked.has(path) || (dirname(path) !== path && isWalked(dirname(path)));
    const parents = new Set([...this.#walked].map((folder) => dirname(folder)));
    // A pipeline's table has its manifest one folder higher. Reading one partition does not pay for the manifest of all.
    const warnings = await this.#outputs.missingFiles({
      isRead: (folder) => isWalked(folder) || parents.has(folder),
      isMissing: (path) => isWalked(path) && this.#isChosen?.(path) !== false && !existsSync(path),
      isRemoved: isFolderRemoved,
    });
    const uncounted = await this.#outputs.check();
    for (const warning of warnings) this.#options.warn?.(warning);
    return uncounted.size === 0 ? files : files.filter(({ path }) => !uncounted.has(realPathIfAny(path)));
  }

  /**
   * Watches a folder and its ancestors, to detect a job that publishes there during the listing. The
   * ancestors matter because an input may be one table of a larger output.
   */
  async #watch(folder: string): Promise<void> {
    for (let at = folder; !this.#outputs.has(at); at = dirname(at)) await this.#outputs.add(at);
  }

  /**
   * Watches the outputs that jobs are preparing in `folder`, if `isWanted` accepts their names. They are
   * recognized by their staging folders among `names`.
   */
  async #watchStaged(
    folder: string,
    names: readonly string[],
    isWanted: (name: string) => boolean,
  ): Promise<void> {
    for (const staging of names.filter(isStagingName)) {
      const name = outputNameOf(staging, names);
      if (!isWanted(name)) continue;
      if (existsSync(join(folder, name, manifestName))) await this.#watch(join(folder, name));
      checkNotMoved(join(folder, name), staging);
    }
  }

  /**
   * Watches a folder that has vanished, or the missing target of a link, because a job may be replacing the
   * output there.
   */
  async #watchMissing(path: string): Promise<void> {
    await this.#watch(path);
    let top = path;
    while (!existsSync(dirname(top)) && dirname(top) !== top) top = dirname(top);
    const [folder, name] = [dirname(top), basename(top)];
    const stagings = this.#stagings.get(folder) ?? namesIfAny(folder).filter(isStagingName);
    this.#stagings.set(folder, stagings);
    await this.#watchStaged(folder, [name, ...stagings], (each) => each === name);
  }

  /** Watches the outputs that a glob reaches, because a job may be about to publish matching files there. */
  #globVisitor({ reaches, matches }: GlobTests): GlobVisitor {
    const isWanted = (path: string): boolean => reaches(path) && this.#isChosenFolder(path);
    const watch = async (path: string, names: readonly string[]): Promise<boolean> => {
      if (!names.some(isSignOfOutput) || !isWanted(path)) return false;
      const real = realPathIfAny(path);
      if (this.#isExcluded(real)) return false;
      await this.#watch(real);
      await this.#watchStaged(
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
      link: async (path) => {
        if (!isWanted(path)) return;
        const stats = quietly(() => statSync(path));
        // Skip a link to a file. It is watched later, if the glob matches it.
        if (stats?.isFile() === true) return;
        if (stats === undefined && matches(path)) this.#brokenMatch ??= path;
        await this.#watchLink(path, stats);
        await watch(path, namesIfAny(path));
      },
    };
  }

  /**
   * Watches the target of a link, which may point into an output and bypass its manifest. `stats` are those
   * of the target.
   */
  async #watchLink(path: string, stats: Stats | undefined): Promise<void> {
    const target = quietly(() =>
      stats === undefined ? resolve(realPathOf(dirname(path)), readlinkSync(path)) : realPathOf(path),
    );
    if (target === undefined || this.#isExcluded(target)) return;
    if (stats === undefined) await this.#watchMissing(target);
    else await this.#watch(stats.isDirectory() ? target : dirname(target));
  }

  async #statEntry(path: string, found: Search): Promise<Stats | undefined> {
    const own = quietly(() => lstatSync(path));
    if (own?.isSymbolicLink() === false) return own;
    const stats = statInFolder(path, found);
    await this.#watchLink(path, stats);
    return stats;
  }

  #isSkipped(stats: Stats | undefined): boolean {
    return this.#options.skipsSpecialFiles === true && stats?.isFile() === false && !stats.isDirectory();
  }

  /** Adds a file to the search result. Returns true for a folder, which the caller must walk. */
  #note(path: string, stats: Stats | undefined, found: Search): boolean {
    if (stats === undefined) return false;
    if (stats.isDirectory() && stats.size > largeFolderBytes) found.large.add(path);
    if (stats.isDirectory()) return true;
    if (!stats.isFile()) throw unsupportedInput(path, stats);
    checkFileCount(found.paths.push(path));
    if (this.#options.selection !== undefined) found.states.set(path, foundFileOf(path, stats));
    return false;
  }

  /** Walks a folder once, even if several links point to it. */
  async #walk(path: string, found: Search): Promise<void> {
    const real = realPathOf(path);
    if (this.#excluded.has(real) || found.folders.has(real)) return;
    found.folders.add(real);
    let names = await namesIn(path, found.large.has(path));
    const isWanted = (name: string): boolean => !isHidden(name) && this.#isChosenFolder(join(path, name));
    if (names.some(isSignOfOutput)) {
      if (names.some(isManifestName)) {
        // Report a damaged `_PENDING` manifest here, inside the input. In a folder above the input it is
        // ignored, because it may be another program's file.
        const isPending = existsSync(join(real, pendingName)) && !existsSync(join(real, manifestName));
        if (isPending && manifestHead(real, pendingName) === undefined) readManifest(real, pendingName);
        await this.#watch(real);
      }
      await this.#watchStaged(real, names, (name) => isWanted(name) && !this.#isExcluded(join(real, name)));
      names = await namesIn(path, found.large.has(path));
    }
    const folders: string[] = [];
    for (const name of names) {
      await this.#takeTurn();
      const entry = join(path, name);
      if (!isWanted(name)) {
        if (isHidden(name)) this.#ignore(join(path, sep), name);
        else await this.#searchRejected(entry, found);
        continue;
      }
      const stats = await this.#statEntry(entry, found);
      if (!this.#isSkipped(stats) && this.#note(entry, stats, found)) folders.push(`${name}${sep}`);
    }
    // Sorted, so that a folder with several links is always entered by the first of their paths.
    for (const name of sortByBytes(folders, String)) {
      await this.#takeTurn();
      await this.#walk(join(path, name.slice(0, -1)), found).catch((error: unknown) =>
        isNotFound(error) ? this.#watchMissing(resolve(real, name)) : Promise.reject(error),
      );
    }
  }

  #isChosenFolder(path: string): boolean {
    return this.#isChosen?.(path + sep) !== false;
  }

  async #searchRejected(rejected: string, found: Search): Promise<void> {
    for await (const path of chosenWithin(rejected, this.#isChosen!)) {
      const real = realPathIfAny(path);
      if (this.#isExcluded(real)) continue;
      await this.#watch(dirname(real));
      if (this.#note(path, statInFolder(path, found), found)) await this.#walk(path, found);
    }
  }

  #isExcluded(real: string): boolean {
    return [...this.#excluded].some((excluded) => isWithin(real, excluded));
  }

  async #takeTurn(): Promise<void> {
    this.#looked += 1;
    if (this.#looked % filesPerTurn === 0) await setImmediate();
  }
}

/** The state of the search for one input. */
class Search {
  readonly paths: string[] = [];
  /** Filled only for a selection. */
  readonly states: Map<string, FoundFile> = new Map();
  /** The real paths of the visited folders. */
  readonly folders: Set<string> = new Set();
  readonly large: Set<string> = new Set();
  brokenLink: string | undefined;
}

function foundFileOf(path: string, { size, mtimeMs, dev, ino, nlink, birthtimeMs }: Stats): FoundFile {
  // The time of birth tells a file from an earlier one with the same inode number.
  const file = { path, bytes: size, modifiedMs: mtimeMs, identity: `${ino}-${birthtimeMs}` };
  return nlink > 1 ? { ...file, linkKey: `${dev} ${file.identity} ${size} ${mtimeMs}` } : file;
}

function opened(path: string, { isText }: ListOptions): Awaited<ReturnType<FoundFiles["open"]>> {
  const descriptor = openInput(path);
  try {
    const { size: bytes, mtimeMs: modifiedMs, ino: inode } = statOf(descriptor, path);
    const found = headOf(descriptor);
    if (isText && bytes === 0 && found.length > 0 && statOf(descriptor, path).size === 0)
      throw withoutSize(path);
    const head = found.subarray(0, bytes);
    return { path, bytes, modifiedMs, inode, edgesCrc: edgesCrcOf(descriptor, bytes, head), head };
  } catch (error) {
    throw inputError(path, error);
  } finally {
    closeSync(descriptor);
  }
}

function isSignOfOutput(name: string): boolean {
  return isManifestName(name) || isStagingName(name);
}

/**
 * Returns the error for a file that has content but reports no size, as in /proc. Such files cannot be split,
 * and would be mistaken for empty ones.
 */
function withoutSize(path: string): FanfoldError {
  const message = `${path} has content but no size, like files in /proc; copy it first, with cp, or pipe it to standard input`;
  return new FanfoldError("INPUT_UNSUPPORTED", message, { details: { path } });
}

function leftOut(link: string): string {
  const target = quietly(() => readlinkSync(link)) ?? "a file";
  return `${link} is a link to ${target}, which does not exist; restore that file, or delete the link`;
}

function leadsNowhere(path: string): FanfoldError {
  const target = readlinkSync(path);
  const message = `There is nothing to read at ${path}: it is a link to ${target}, which does not exist.`;
  return new FanfoldError("INPUT_NOT_FOUND", message, { details: { path } });
}

export function isNotFound(error: unknown): error is FanfoldError {
  return error instanceof FanfoldError && error.code === "INPUT_NOT_FOUND";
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

/**
 * Returns the stats of a folder's entry; `undefined` for a broken or cyclic link, and for an entry that has
 * vanished since the folder was read.
 */
function statInFolder(path: string, found: Search): Stats | undefined {
  try {
    return statSync(path);
  } catch (error) {
    const osCode = osCodeOf(error);
    if (osCode !== "ENOENT" && osCode !== "ELOOP") throw inputError(path, error);
    if (isLink(path)) found.brokenLink ??= path;
    return undefined;
  }
}

/**
 * @throws `INPUT_UNSUPPORTED` for a name that is not UTF-8, because no JavaScript string can name that file
 */
async function namesIn(path: string, isLarge: boolean): Promise<string[]> {
  try {
    const names = isLarge ? await readdir(path) : readdirSync(path);
    // Node replaces invalid UTF-8 with U+FFFD.
    if (names.some((name) => name.includes("\uFFFD"))) checkNames(path);
    return names;
  } catch (error) {
    throw inputError(path, error);
  }
}

function checkNames(folder: string): void {
  const names = readdirSync(folder, { encoding: "buffer" });
  const odd = names.find((name) => !isUtf8(name) && !isHidden(name.toString("latin1", 0, 1)));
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

/**
 * Returns the real path of a regular file that a folder has listed; `undefined` for anything else. Resolving a path takes a
 * call for each of its names, so `folders` keeps the real paths of the parents.
 */
function realEntryOf(path: string, folders: Map<string, string>): string | undefined {
  if (quietly(() => lstatSync(path))?.isFile() !== true) return undefined;
  const parent = dirname(path);
  const real = folders.get(parent) ?? quietly(() => realPathOf(parent));
  if (real === undefined) return undefined;
  folders.set(parent, real);
  return join(real, basename(path));
}

function realPathIfAny(path: string): string {
  try {
    return realpathSync.native(path);
  } catch {
    return path;
  }
}
