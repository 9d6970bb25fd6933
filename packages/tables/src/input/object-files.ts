/**
 * Finds the objects of an input in a store. A key is read like a path: it names one object, everything below
 * it as in a folder, or the matches of a glob. Names that begin with `.` or `_` are left out, as on a disk.
 */

import { isSwitchedOff } from "@fanfold/job";
import type { WebFile } from "@fanfold/stores";
import {
  bufferOf,
  edgeBytes,
  type InputStore,
  inputFilesInStore,
  isMissing,
  isReplaced,
  isWithin,
  listedObjectError,
  listTree,
  manifestName,
  objectInputError,
  objectLocation,
  objectPlaceOf,
  type StoredObject,
  started,
  storeOf,
} from "@fanfold/stores";
import picomatch from "picomatch";
import { isTransactionMarker } from "./databricks-markers.js";
import { EarlyListings } from "./early-listings.js";
import {
  checkFileCount,
  type FoundFiles,
  type ListOptions,
  nothingMatches,
  possibleRoots,
  refuseExcluded,
  specialCharacters,
} from "./file-finder.js";
import { globReach } from "./glob-reach.js";
import { IgnoredNames } from "./ignored-names.js";
import { partitionFolderOf } from "./partition-folder.js";
import { beingPublished, ignoreRefusal, isManifestName, OutputWatch } from "./pending-input.js";

/** @throws the same errors as `listInputFiles` */
export async function findObjects(
  input: string,
  options: ListOptions,
  ignored: IgnoredNames,
): Promise<FoundFiles> {
  refuseExcluded(input, input, options.excludes ?? []);
  const { store, key } = await storeOf(input);
  const bucket = objectLocation({ ...objectPlaceOf(input), key: "" });
  const { objects, outputs, markers } = await search({ input, store, key, bucket }, options, ignored);
  if (objects === undefined) throw nothingMatches(input);
  const byPath = new Map(objects.map((object) => [bucket + object.key, object]));
  return {
    paths: [...byPath.keys()],
    outputs,
    markers,
    opensAtATime: 32,
    realPathOf: (path) => path,
    stateOf(path) {
      const { bytes, modifiedMs, version } = byPath.get(path)!;
      return { path, bytes, modifiedMs, version };
    },
    async open(path) {
      const { key, bytes, version, modifiedMs, warning }: WebFile = byPath.get(path)!;
      if (options.defersContent && bytes > 0 && warning === undefined)
        return { path, bytes, modifiedMs, version };
      const end = options.skipsContent ? 0 : Math.min(bytes, edgeBytes);
      try {
        const head =
          end === 0 ? Buffer.alloc(0) : bufferOf(await store.read(key, { start: 0, end, version }));
        if (warning !== undefined && /^\s*</.test(head.toString()))
          options.warn?.({ code: "FORMAT_AMBIGUOUS", text: warning });
        return { path, bytes, modifiedMs, version, head };
      } catch (error) {
        throw listedObjectError(path, error);
      }
    },
  };
}

interface Found extends Pick<Choice, "outputs" | "ignored" | "markers"> {
  readonly objects: readonly StoredObject[] | undefined;
}

const earlySearches = new EarlyListings<Found>("objects");

/** Lists an input, or chooses from its early listing. That has passed the checks of all outputs, and so of the chosen ones. */
async function search(
  { input, store, key, bucket }: Readonly<Record<"input" | "key" | "bucket", string> & { store: InputStore }>,
  { excludes = [], isChosen = () => true, isEarly, needed, selection, warn }: ListOptions,
  ignored: IgnoredNames,
): Promise<Found> {
  let hasWarned = false;
  const choice: Choice = {
    needed,
    outputs: new Set(),
    markers: new Map(),
    ignored: new IgnoredNames(),
    warn:
      warn &&
      ((warning) => {
        hasWarned = true;
        warn(warning);
      }),
    locationOf: (key) => bucket + key,
    isChosen: (path) => isChosen(path) && !excludes.some((excluded) => isWithin(path, excluded)),
  };
  const early = selection === undefined ? earlySearches.get(input) : undefined;
  const objects =
    early?.objects?.filter(({ key }) => choice.isChosen(bucket + key)) ??
    (await objectsOf(store, key, choice).catch((error: unknown) =>
      Promise.reject(objectInputError(input, error)),
    ));
  const { outputs, markers, ignored: hidden } = early ?? choice;
  const found = { objects, outputs, markers, ignored: hidden };
  ignored.addAll(found.ignored, choice.isChosen);
  // A warning of missing files depends on which files are chosen.
  if (isEarly && objects !== undefined && !hasWarned) earlySearches.keep(input, found);
  return found;
}

interface Choice extends Pick<ListOptions, "needed"> {
  /** Collects the locations of the outputs that the listing finds. */
  readonly outputs: Set<string>;
  readonly markers: Map<string, Set<string>>;
  readonly ignored: IgnoredNames;
  readonly warn: ListOptions["warn"];
  locationOf(key: string): string;
  isChosen(location: string): boolean;
}

/**
 * Returns the objects that a key names and `choice` accepts; `undefined` if the key matches no object at all.
 */
async function objectsOf(
  store: InputStore,
  key: string,
  choice: Choice,
): Promise<StoredObject[] | undefined> {
  // A web server cannot list folders, and `?` in its keys is not a wildcard.
  const hasFolders = !("hasNoFolders" in store);
  const folder = key === "" ? "" : `${key}/`;
  const whole: Wanted = { folder, prefix: folder, isWanted: () => true, reaches: () => true };
  // The form of a key only decides which requests are sent beside the one for the object of that name.
  const isLikeGlob = hasFolders && /[*?]/.test(key);
  const isLikeFolder = hasFolders && !isLikeGlob && !/\.[a-z]\w*$|(^|\/)part-[^/]*$/i.test(key);
  const begun = isLikeFolder ? mayGoUnused(beginListing(store, whole, choice)) : undefined;
  const mayBeFolder = !isLikeGlob || mayGoUnused(hasObjects(store, folder));
  const single = key === "" && hasFolders ? undefined : await store.find(key);
  await choice.needed;
  const alone = single && [single].filter(() => choice.isChosen(choice.locationOf(key)));
  // Some programs mark a folder with an empty object of the same name.
  if (!hasFolders || (single !== undefined && single.bytes > 0)) return alone;
  const below = (await mayBeFolder) ? await shownBelow(store, whole, choice, begun) : undefined;
  if (below !== undefined || alone !== undefined) return below ?? alone;
  const special = key.search(specialCharacters);
  if (special < 0) return (await isEmptyOutput(store, key)) ? [] : undefined;
  const root = await globRoot(store, key);
  const pattern = key.slice(root.length);
  const literal = pattern.search(specialCharacters);
  if (literal < 0) return undefined;
  const showsHidden = /(^|[/{,(])[._]/.test(pattern);
  const matches = picomatch([pattern, `${pattern}/**`], { dot: true });
  return shownBelow(
    store,
    {
      folder: root,
      prefix: root + pattern.slice(0, literal),
      isWanted: matches,
      reaches: globReach(pattern, true),
      showsHidden,
    },
    choice,
  );
}

function mayGoUnused<T>(result: Promise<T>): Promise<T> {
  result.catch(() => undefined);
  return result;
}

/**
 * Returns whether the key is a job's output that has no files, and so consists only of its manifest. For a
 * pipeline's output, the manifest is one folder higher.
 */
async function isEmptyOutput(store: InputStore, key: string): Promise<boolean> {
  if ((await store.find(key === "" ? manifestName : `${key}/${manifestName}`)) !== undefined) return true;
  const nameAt = key.lastIndexOf("/") + 1;
  const { head } = inputFilesInStore(store, "");
  const above = await head(key.slice(0, nameAt) + manifestName).catch(ignoreRefusal);
  return above?.outputs?.includes(key.slice(nameAt)) === true;
}

/**
 * Returns the prefix at which a glob's search starts. Leading folders are taken literally as far as they
 * exist. Names with `*` or `?` are not looked up, because they are almost always patterns.
 */
async function globRoot(store: InputStore, key: string): Promise<string> {
  const [first = "", ...others] = possibleRoots(key);
  let root = first;
  for (const next of others) {
    if (/[*?]/.test(next) || !(await hasObjects(store, next))) break;
    root = next;
  }
  return root;
}

async function hasObjects(store: InputStore, prefix: string): Promise<boolean> {
  for await (const page of store.list(prefix, (folder) => !/(^|\/)[._]/.test(folder.slice(prefix.length))))
    if (page.length > 0) return true;
  return false;
}

interface Wanted {
  readonly folder: string;
  readonly prefix: string;
  readonly isWanted: (name: string) => boolean;
  readonly reaches: (folder: string) => boolean;
  readonly showsHidden?: boolean;
}

interface Tests {
  isShown(object: StoredObject): boolean;
  mayMatch(folder: string): boolean;
}

function testsOf(wanted: Wanted, { locationOf, isChosen, ignored }: Choice): Tests {
  const isVisible = (name: string): boolean => {
    if (wanted.showsHidden === true || !/(^|\/)[._]/.test(name)) return true;
    ignored.add(locationOf(wanted.folder), name, isChosen);
    return false;
  };
  return {
    isShown({ key }) {
      const name = nameBelow(wanted.folder, key);
      // Keys that end in a slash stand for empty folders.
      return name !== "" && !name.endsWith("/") && wanted.isWanted(name) && isVisible(name);
    },
    // Hidden folders may belong to other users, and listing them may be forbidden.
    mayMatch(folder) {
      const name = nameBelow(wanted.folder, folder).slice(0, -1);
      return wanted.reaches(name) && isVisible(`${name}/`);
    },
  };
}

/**
 * Returns the rest of a key that the listing of `folder` has given. A service may spell the folder in another Unicode form, or
 * without its doubled slashes. Older versions of SeaweedFS also list `10/` for `1/`, and such a key has no rest.
 */
function nameBelow(folder: string, key: string): string {
  if (key.startsWith(folder)) return key.slice(folder.length);
  if (!folder.endsWith("//") && key.startsWith(folder.slice(0, -1))) return "";
  const depth = folder.split("/").filter((name) => name !== "").length;
  return key.split("/").slice(depth).join("/");
}

interface BegunListing {
  readonly watch: OutputWatch;
  readonly pages: AsyncIterable<readonly StoredObject[]> | undefined;
}

/** Requests the first page together with the manifests around it. If there is one, that page has come too early to count. */
async function beginListing(store: InputStore, wanted: Wanted, choice: Choice): Promise<BegunListing> {
  // A custom store may hold resources until its listing ends.
  const startsAtOnce: boolean = "delimitedPages" in store && !isSwitchedOff("folder-listing");
  const pages = startsAtOnce
    ? mayGoUnused(started(listTree(store, wanted.prefix, testsOf(wanted, choice).mayMatch)))
    : undefined;
  const watch = await watchOutputs(store, wanted.folder, choice.locationOf);
  return { watch, pages: watch.published.size === 0 ? await pages : undefined };
}

/** Like `objectsOf`, for one folder. @throws `INPUT_UNREADABLE` if a job is about to publish files there */
async function shownBelow(
  store: InputStore,
  wanted: Wanted,
  choice: Choice,
  begun: Promise<BegunListing> = beginListing(store, wanted, choice),
): Promise<StoredObject[] | undefined> {
  const { locationOf, isChosen, outputs: published } = choice;
  const { isShown, mayMatch } = testsOf(wanted, choice);
  const chosen: StoredObject[] = [];
  let hasShown = false;
  let { watch, pages } = await begun;
  /** For each folder with a manifest, whether the listing showed only `_PENDING` and no `_SUCCESS`. */
  const arePending = new Map<string, boolean>();
  /** For each rejected folder with a manifest, whether it holds chosen files all the same, in deeper folders. */
  const rejected = new Map<string, boolean>();
  for (let mustList = true; mustList; pages = undefined) {
    mustList = false;
    chosen.length = 0;
    /** The folders in which a page has ended. */
    const entered = new Set<string>();
    for await (const page of pages ?? listTree(store, wanted.prefix, mayMatch)) {
      for (const { key, bytes, version } of page) {
        const name = key.slice(key.lastIndexOf("/") + 1);
        if (isTransactionMarker(name)) addMarker(choice, key.slice(0, -name.length), name);
        if (!isManifestName(name)) continue;
        const [folder, isOwn] = [key.slice(0, -name.length), name === manifestName && bytes > 0];
        if (isOwn && folder !== "") published.add(locationOf(folder.slice(0, -1)));
        if (arePending.get(folder) === false || !mayMatch(folder)) continue;
        if (rejected.get(folder) !== true && !isChosen(locationOf(folder))) {
          rejected.set(folder, false);
          continue;
        }
        arePending.set(folder, name !== manifestName);
        const isUnchanged = async (): Promise<boolean> =>
          name === manifestName && (await store.find(key).catch(ignoreRefusal))?.version === version;
        watch.addListed(locationOf(folder), { isOwn, isUnchanged });
        // List again if the output's files began on an earlier page than its manifest, because a job may have
        // replaced the output between the two pages.
        mustList ||= isOwn && entered.has(folder) && !watch.published.has(locationOf(folder));
      }
      for (const folder of page.length === 0 ? [] : foldersAbove(page.at(-1)!.key)) entered.add(folder);
      const shown = page.filter(isShown);
      hasShown ||= shown.length > 0;
      for (const object of shown) if (isChosen(locationOf(object.key))) chosen.push(object);
      checkFileCount(chosen.length);
    }
    mustList = markHolders(rejected, chosen) || mustList;
  }
  const uncounted = await checkOutputs(watch, wanted, chosen, choice);
  // A `_PENDING` that is not a valid manifest matters only if there are files next to it. List the folder
  // again to find out, because the first listing kept only the files that the job reads.
  for (const [folder, isPending] of arePending) {
    if (!isPending) continue;
    for await (const page of store.list(folder, mayMatch)) {
      if (page.some(isShown)) throw beingPublished(locationOf(folder), "a job");
    }
  }
  return hasShown ? chosen.filter(({ key }) => !uncounted.has(locationOf(key))) : undefined;
}

function addMarker({ markers, locationOf }: Choice, folder: string, name: string): void {
  markers.getOrInsert(locationOf(folder), new Set()).add(name);
}

/** Like `OutputWatch.check`, and warns of the wanted files that a manifest lists but the listing has not found. */
async function checkOutputs(
  watch: OutputWatch,
  { folder, isWanted }: Wanted,
  found: readonly StoredObject[],
  { locationOf, isChosen, warn }: Choice,
): Promise<ReadonlySet<string>> {
  const root = locationOf(folder);
  let keys: ReadonlySet<string> | undefined;
  let partitions: ReadonlySet<string | undefined> | undefined;
  const warnings = await watch.missingFiles({
    isRead: (output) =>
      warn !== undefined && (output.startsWith(root) || output === root.replace(/[^/]*\/$/, "")),
    isMissing: (path) => {
      keys ??= new Set(found.map(({ key }) => key));
      const name = path.slice(root.length);
      return path.startsWith(root) && !keys.has(folder + name) && isWanted(name) && isChosen(path);
    },
    isRemoved: (path) => {
      partitions ??= new Set(found.map(({ key }) => partitionFolderOf(key)));
      return !partitions.has(folder + path.slice(root.length));
    },
  });
  const uncounted = await watch.check();
  for (const warning of warnings) warn?.(warning);
  return uncounted;
}

function foldersAbove(key: string): readonly string[] {
  return ["", ...Array.from(key.matchAll(/\//g), ({ index }) => key.slice(0, index + 1))];
}

/** Marks the unmarked folders that hold one of the objects. Returns whether there were any. */
function markHolders(folders: Map<string, boolean>, objects: readonly StoredObject[]): boolean {
  let hasMarked = false;
  for (const { key } of folders.size === 0 ? [] : objects) {
    for (let end = key.indexOf("/") + 1; end > 0; end = key.indexOf("/", end) + 1) {
      if (folders.get(key.slice(0, end)) !== false) continue;
      folders.set(key.slice(0, end), true);
      hasMarked = true;
    }
  }
  return hasMarked;
}

/**
 * Starts watching a folder and its ancestors for jobs that publish there during the listing. The folder's key
 * is empty or ends in a slash.
 */
export async function watchOutputs(
  store: InputStore,
  folder: string,
  locationOf: (key: string) => string,
): Promise<OutputWatch> {
  const keyOf = (location: string, name: string): string => location.slice(locationOf("").length) + name;
  const { head, parts } = inputFilesInStore(store, "");
  const watch = new OutputWatch({
    pathOf: (location, name) => location + name,
    head: (location, name) => head(keyOf(location, name)),
    parts: (location, name) => parts(keyOf(location, name)),
    isChange: (error) => isMissing(error) || isReplaced(error),
  });
  await Promise.all(foldersAbove(folder).map((each) => watch.addIfComplete(locationOf(each))));
  return watch;
}
