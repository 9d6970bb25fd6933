/**
 * Which objects of a store an input means. Keys are read like paths: one object, all that lies below a name as in a
 * folder, or what a pattern matches. Names that begin with `.` or `_` are left out, as in folders on disk.
 */
import { FanfoldError } from "@fanfold/job";
import picomatch from "picomatch";
import { edgeBytes } from "../bytes/input-change.js";
import { checkIsText, packingOf } from "../formats/input-content.js";
import { manifestName } from "../manifest.js";
import { inParallel } from "../stores/in-parallel.js";
import { storeOf } from "../stores/known-stores.js";
import { manifestHeadAt } from "../stores/manifest-head.js";
import { isWithin, objectLocation, objectPlaceOf } from "../stores/object-place.js";
import { bufferOf, type InputStore, type StoredObject } from "../stores/object-store.js";
import { listedObjectError, objectInputError } from "../stores/store-errors.js";
import { sortByBytes } from "./byte-order.js";
import { globReach } from "./glob-reach.js";
import {
  checkFileCount,
  type ListOptions,
  nothingMatches,
  type PlannedFile,
  possibleRoots,
  specialCharacters,
} from "./input-files.js";
import { mixedOutputWarning } from "./mixed-outputs.js";
import { beingPublished } from "./pending-input.js";
import { ignoreRefusal, ListedOutputs, watchOutputs } from "./pending-objects.js";

/** Files whose beginnings are asked for at a time. */
const looksAtATime = 32;

/** @throws as `listInputFiles` */
export async function listObjects(input: string, options: ListOptions): Promise<PlannedFile[]> {
  const { excludes = [], isText = false, isChosen = () => true } = options;
  const around = excludes.find((excluded) => isWithin(input, excluded));
  if (around !== undefined) {
    const message = `the input ${input} is in the output folder ${around}, and would be replaced by the output`;
    throw new FanfoldError("USAGE", message, { details: { path: input } });
  }
  const place = objectPlaceOf(input);
  const { store, key } = await storeOf(input);
  const pathOf = (object: StoredObject): string => objectLocation({ ...place, key: object.key });
  try {
    const outputs = new Set<string>();
    const objects = await objectsOf(store, key, {
      outputs,
      locationOf: (key) => objectLocation({ ...place, key }),
      isChosen: (path) => isChosen(path) && !excludes.some((excluded) => isWithin(path, excluded)),
    });
    if (objects === undefined) throw nothingMatches(input);
    const mixed = outputs.size === 0 ? undefined : mixedOutputWarning(input, objects.map(pathOf), outputs);
    if (mixed !== undefined) options.warn?.(mixed);
    // Services list in orders of their own.
    sortByBytes(objects, (object) => object.key);
    return await inParallel(objects, looksAtATime, (object) =>
      lookInto(store, object, pathOf(object), isText).catch((error: unknown) => {
        throw listedObjectError(pathOf(object), error);
      }),
    );
  } catch (error) {
    throw objectInputError(input, error);
  }
}

interface Choice {
  /** Takes the locations of the outputs that the listing comes across. */
  readonly outputs: Set<string>;
  locationOf(key: string): string;
  isChosen(location: string): boolean;
}

/** Returns the chosen objects; `undefined` if the key matches none, chosen or not. */
async function objectsOf(
  store: InputStore,
  key: string,
  choice: Choice,
): Promise<StoredObject[] | undefined> {
  // A web server has no folders to list, and `?` in a key is no pattern there.
  const hasFolders = !("hasNoFolders" in store);
  const single = key === "" && hasFolders ? undefined : await store.find(key);
  const alone = single && [single].filter(() => choice.isChosen(choice.locationOf(key)));
  // Some programs mark a folder by an empty object of its name.
  if (!hasFolders || (single !== undefined && single.bytes > 0)) return alone;
  const folder = key === "" ? "" : `${key}/`;
  const below = await shownBelow(
    store,
    { folder, prefix: folder, isWanted: () => true, reaches: () => true },
    choice,
  );
  if (below !== undefined || alone !== undefined) return below ?? alone;
  const special = key.search(specialCharacters);
  if (special < 0) return (await isEmptyOutput(store, key)) ? [] : undefined;
  const root = await globRoot(store, key);
  const pattern = key.slice(root.length);
  const literal = pattern.search(specialCharacters);
  if (literal < 0) return undefined;
  const showsHidden = /(^|[/{,(])[._]/.test(pattern);
  const matches = picomatch([pattern, `${pattern}/**`], { dot: showsHidden });
  return shownBelow(
    store,
    {
      folder: root,
      prefix: root + pattern.slice(0, literal),
      isWanted: matches,
      reaches: globReach(pattern, showsHidden),
      showsHidden,
    },
    choice,
  );
}

/** An output without files has only its manifest. That of a pipeline lies one folder above. */
async function isEmptyOutput(store: InputStore, key: string): Promise<boolean> {
  if ((await store.find(key === "" ? manifestName : `${key}/${manifestName}`)) !== undefined) return true;
  const nameAt = key.lastIndexOf("/") + 1;
  const above = await manifestHeadAt(store, key.slice(0, nameAt) + manifestName).catch(ignoreRefusal);
  return above?.outputs?.includes(key.slice(nameAt)) === true;
}

/** Leading folders are taken literally as far as they exist. Names with `*` or `?` are not asked for: they are patterns nearly always. */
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

/** Like `objectsOf`, for one folder. @throws `INPUT_UNREADABLE` for what a job is about to publish */
async function shownBelow(
  store: InputStore,
  wanted: {
    readonly folder: string;
    readonly prefix: string;
    readonly isWanted: (name: string) => boolean;
    readonly reaches: (folder: string) => boolean;
    readonly showsHidden?: boolean;
  },
  { locationOf, isChosen, outputs: published }: Choice,
): Promise<StoredObject[] | undefined> {
  const isVisible = (name: string): boolean => wanted.showsHidden === true || !/(^|\/)[._]/.test(name);
  const isShown = ({ key }: StoredObject): boolean => {
    const name = key.slice(wanted.folder.length);
    // Keys that end in a slash stand for empty folders.
    if (name === "" || name.endsWith("/")) return false;
    return isVisible(name) && wanted.isWanted(name);
  };
  const chosen: StoredObject[] = [];
  let hasShown = false;
  // Hidden folders may belong to other users, who do not let this one list them.
  const mayMatch = (folder: string): boolean => {
    const name = folder.slice(wanted.folder.length, -1);
    return isVisible(name) && wanted.reaches(name);
  };
  const outputs = new ListedOutputs((folder) => mayMatch(folder) && isChosen(locationOf(folder)));
  const checkUnchanged = await watchOutputs(store, wanted.folder, locationOf);
  for (let mustList = true; mustList; ) {
    mustList = false;
    chosen.length = 0;
    let previousKey: string | undefined;
    for await (const page of store.list(wanted.prefix, mayMatch)) {
      mustList = outputs.add(page, previousKey) || mustList;
      previousKey = page.at(-1)?.key ?? previousKey;
      // The `_SUCCESS` of other programs is empty.
      for (const { key, bytes } of page)
        if (bytes > 0 && key.endsWith(`/${manifestName}`))
          published.add(locationOf(key.slice(0, -manifestName.length - 1)));
      const shown = page.filter(isShown);
      hasShown ||= shown.length > 0;
      for (const object of shown) if (isChosen(locationOf(object.key))) chosen.push(object);
      checkFileCount(chosen.length);
    }
  }
  const uncounted = new Set([...(await checkUnchanged()), ...(await outputs.check(store, locationOf))]);
  // A `_PENDING` that cannot be read as a manifest counts only beside files. Unchosen ones were not kept, so list again.
  for (const folder of outputs.pending) {
    for await (const page of store.list(folder, mayMatch)) {
      if (page.some(isShown)) throw beingPublished(locationOf(folder), "a job");
    }
  }
  return hasShown ? chosen.filter(({ key }) => !uncounted.has(key)) : undefined;
}

async function lookInto(
  store: InputStore,
  { key, bytes, version, modifiedMs }: StoredObject,
  path: string,
  isText: boolean,
): Promise<PlannedFile> {
  const end = Math.min(bytes, edgeBytes);
  const head = end === 0 ? Buffer.alloc(0) : bufferOf(await store.read(key, { start: 0, end, version }));
  if (isText) checkIsText(path, head);
  return { path, bytes, modifiedMs, version, packing: packingOf(path, head) };
}
