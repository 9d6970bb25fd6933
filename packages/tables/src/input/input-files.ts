/**
 * Turns a job's inputs, which are files, folders and globs on a disk or in a store, into one list of files.
 *
 * Every machine makes the same list: inputs in the given order, and the files of one input by path in byte order. A file that several
 * inputs or links lead to is read once, at its first position. Inside folders, entries that begin with `.` or `_` are left out, as in
 * Hadoop, so that a job's output with its `_SUCCESS` can be the input of the next job. A warning names those that may hold data.
 */

import { checkIsText, compressionOf } from "@fanfold/formats";
import { FanfoldError, type Warn, type Warning } from "@fanfold/job";
import { inTurns, isInStore, mapInParallel, paced, type Steps } from "@fanfold/stores";
import { sortByBytes } from "./byte-order.js";
import { DiskFiles, isNotFound } from "./disk-files.js";
import { isDocumentation } from "./documentation.js";
import { forgetEarlyListings } from "./early-listings.js";
import {
  checkFileCount,
  type FoundFile,
  type FoundFiles,
  type ListOptions,
  type PlannedFile,
} from "./file-finder.js";
import { IgnoredNames } from "./ignored-names.js";
import { checkMayBeEmpty } from "./late-inputs.js";
import { mixedOutputWarning } from "./mixed-outputs.js";
import { UpdatedWhileListed } from "./pending-input.js";
import { startedAhead, turnsAheadOf } from "./started-ahead.js";
import { CommittedFiles } from "./uncommitted-files.js";

/** A table may be updated more often than it can be listed, so the tries need an end. */
const listingsMax = 10;

/**
 * Lists the files of `inputs`. A path that exists is taken literally, even if it looks like a glob.
 *
 * @throws `INPUT_NOT_FOUND` naming the input that matches nothing, `INPUT_UNREADABLE`, `INPUT_UNSUPPORTED`,
 * `INPUT_CORRUPT`, `LIMIT_EXCEEDED`; `USAGE` for an input at or below one of `excludes`, because the job's
 * output would replace it.
 */
export async function listInputFiles(
  inputs: readonly string[],
  options: ListOptions = {},
): Promise<PlannedFile[]> {
  const commits = new CommittedFiles();
  for (let listings = 1; ; listings += 1) {
    const warnings: Warning[] = [];
    try {
      const warn: Warn | undefined = options.warn && ((each) => warnings.push(each));
      return await listOnce(inputs, { ...options, warn }, commits);
    } catch (error) {
      if (!(error instanceof UpdatedWhileListed) || listings === listingsMax) throw error;
      warnings.length = 0;
      forgetEarlyListings();
    } finally {
      for (const warning of warnings) options.warn?.(warning);
    }
  }
}

async function listOnce(
  inputs: readonly string[],
  options: ListOptions,
  commits: CommittedFiles,
): Promise<PlannedFile[]> {
  const ignored = new IgnoredNames();
  const disk = new DiskFiles(options, ignored);
  const files: PlannedFile[] = [];
  const seen = new Set<string>();
  const steps = inputs.map((input) => ({
    turnsAhead: turnsAheadOf(input),
    run: async (warn: Warn): Promise<FoundFiles> =>
      isInStore(input)
        ? (await import("./object-files.js")).findObjects(
            input,
            { ...options, warn: options.warn && warn },
            ignored,
          )
        : Promise.resolve(options.needed).then(() => disk.find(input)),
  }));
  const find = startedAhead(steps, (warning) => options.warn?.(warning));
  async function* findAll(): AsyncGenerator<FoundInput> {
    for (const [index, input] of inputs.entries()) {
      try {
        const found = await find(index);
        const all = sortByBytes(found.paths, String);
        const isFile = all.length === 1 && all[0] === input;
        const paths = isFile ? all : await commits.among({ ...found, paths: all }, ignored.streams, options);
        yield { input, found, paths };
      } catch (error) {
        if (!options.selection?.mayBeEmpty || !isNotFound(error))
          throw withHint(error, ignored.warning([])?.text);
        options.warn?.({ code: "INPUT_EMPTY", text: error.message });
      }
    }
  }
  for await (const { input, found, paths } of options.selection ? selected(findAll(), options) : findAll()) {
    for (const warning of commits.warningsAbout(paths)) options.warn?.(warning);
    const added: string[] = [];
    // Each file on a disk is opened now, so that an unreadable one is reported before any task runs.
    const plan = async (path: string): Promise<PlannedFile | undefined> => {
      const real = found.realPathOf(path);
      if (real === undefined || seen.has(real) || (options.omitsDocs && isDocumentation(path)))
        return undefined;
      // Most paths have no link in them, and then one copy of the text is enough.
      added.push(real === path ? path : real);
      seen.add(added.at(-1)!);
      const opened = await found.open(path);
      if (opened === undefined) return undefined;
      if (options.acceptsAll) return plannedFile(opened, undefined);
      if (opened.head === undefined) return plannedFile(opened, "unknown");
      if (options.isText) checkIsText(path, opened.head);
      return plannedFile(opened, compressionOf(path, opened.head));
    };
    for await (const file of mapInParallel(paced(paths), found.opensAtATime, plan))
      if (file !== undefined) checkFileCount(files.push(file));
    // A share that is not mounted looks like this, and the job would replace its output with nothing.
    if (
      paths.length === 0 &&
      options.needsFiles &&
      options.selection === undefined &&
      options.isChosen === undefined
    )
      await checkMayBeEmpty(input);
    const mixed = mixedOutputWarning(input, added, found.outputs);
    if (mixed !== undefined) options.warn?.({ code: "INPUT_REPEATED", text: mixed });
  }
  const unread = ignored.warning(files, options.selection !== undefined);
  if (unread !== undefined) options.warn?.(unread);
  return disk.withoutUncounted(files);
}

/** All files are in memory at once. V8 makes an object from a literal a third of the size of one from a spread. */
function plannedFile(
  { path, bytes, modifiedMs, inode, edgesCrc, version }: Omit<PlannedFile, "compression">,
  compression: PlannedFile["compression"],
): PlannedFile {
  return version === undefined
    ? { path, bytes, modifiedMs, inode: inode!, edgesCrc: edgesCrc!, compression }
    : { path, bytes, modifiedMs, version, compression };
}

interface FoundInput {
  readonly input: string;
  readonly found: FoundFiles;
  readonly paths: readonly string[];
}

async function* selected(
  inputs: AsyncIterable<FoundInput>,
  { selection, isChosen }: ListOptions,
): AsyncGenerator<FoundInput> {
  const all: FoundInput[] = [];
  const states = new Map<string, FoundFile>();
  function* add({ found, paths }: FoundInput): Steps<void> {
    for (const path of paths) {
      if (isChosen?.(path) !== false) states.set(path, found.stateOf(path));
      yield;
    }
  }
  for await (const each of inputs) {
    all.push(each);
    await inTurns(add(each));
  }
  const chosen = await selection!.choose([...states.values()]);
  for (const each of all) yield { ...each, paths: each.paths.filter((path) => chosen.has(path)) };
}

/** An input may match nothing only because all its names are ignored. */
function withHint(error: unknown, hint: string | undefined): unknown {
  if (hint === undefined || !isNotFound(error)) return error;
  return new FanfoldError(error.code, `${error.message} ${hint}`, { details: error.details });
}

/**
 * The number of folder entries after which the estimate of an input's size stops. It must be quick, because a
 * worker lists the inputs again.
 */
const entriesMax = 2_000;
/**
 * The assumed size of an input that has more entries, or that is in a store that the client may be unable
 * to reach.
 */
const largeBytes = 2 ** 32;

export async function sizeOfFiles(
  inputs: readonly string[],
  asksStores = false,
): Promise<{ readonly bytes?: number }> {
  const isRemote = inputs.some(isInStore);
  // A web server may send a whole file before its size is known.
  if (isRemote && (!asksStores || inputs.some((each) => /^https?:/i.test(each))))
    return { bytes: largeBytes };
  let entries = 0;
  const isChosen = (): boolean => {
    if (++entries > entriesMax) throw new Error("too many entries");
    return true;
  };
  const files = await listInputFiles(inputs, {
    isChosen,
    warn: () => undefined,
    defersContent: true,
    isEarly: true,
  }).catch(() => []);
  if (entries > entriesMax || (isRemote && files.length === 0)) return { bytes: largeBytes };
  return files.length === 0 ? {} : { bytes: files.reduce((total, { bytes }) => total + bytes, 0) };
}
