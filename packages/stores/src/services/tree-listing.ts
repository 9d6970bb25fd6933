/**
 * Lists a large tree of objects in parallel, and skips its unwanted folders.
 *
 * Each page of a flat listing waits for the one before, and a walk by folders costs a request for each folder. So a listing
 * starts flat. Once it proves long, it asks for the names of its subfolders, and goes on with a few longer prefixes, the *stems*,
 * which cover the wanted ones: `day=2026-01` stands for 31 folders. A stem may be divided in turn. If the service answers
 * anything unexpected, the flat listing continues.
 *
 * Services differ in what a prefix means. SeaweedFS may end the listing of `store=2` before `store=20/`, and R2 takes both Unicode
 * spellings of a name for the same. So a folder counts as listed only if its keys have arrived, and no answer is filtered by the
 * prefix that was asked for.
 */
import { isSwitchedOff, notePath } from "@fanfold/job";
import type { InputStore, StoredObject } from "../places/object-store.js";

export interface FolderPage {
  readonly objects: readonly StoredObject[];
  /** Keys that end in a slash. */
  readonly folders: readonly string[];
}

/** A built-in store whose service takes a delimiter. */
export interface DelimitedStore {
  /** Like `list`, but gives only the folder of a key that has a slash after the prefix. */
  delimitedPages(prefix: string): AsyncIterable<FolderPage>;
}

type Page = readonly StoredObject[];

interface Tree {
  readonly store: InputStore & DelimitedStore;
  readonly isWanted: (folder: string) => boolean;
  /** The usual number of keys in a page. */
  readonly pageKeys: number;
}

/** The rest of a flat listing. */
interface Scan {
  readonly prefix: string;
  readonly pages: AsyncIterator<Page>;
  /** Set if the pages are those of a shorter prefix, so that they go on after the keys of this one. */
  readonly isInherited?: true;
  /** The keys that were yielded already, in order. */
  readonly seen: readonly string[];
  /** The most requests in flight. */
  readonly width: number;
}

const listingsAtATime = 32;
/** A shorter listing of wanted keys is not worth a further request. A longer one is not divided, because its keys are not kept. */
const pagesSeen = { least: 3, most: 20 } as const;
/** With fewer keys for each name, the names would cost too large a share of the flat listing. */
const keysPerNameLeast = 4;

/**
 * Like `store.list`, but a key may come twice. If a page is not the first with keys of a folder, an earlier page has ended in
 * that folder.
 */
export function listTree(
  store: InputStore & Partial<DelimitedStore>,
  prefix: string,
  isWanted: (folder: string) => boolean,
  pageKeys = 1_000,
): AsyncIterable<Page> {
  if (store.delimitedPages === undefined) return store.list(prefix, isWanted);
  // A folder with two spellings may hold keys in the one that is wanted.
  const mayBeWanted = (folder: string): boolean =>
    isWanted(folder) || hasSpellings(folder.slice(prefix.length));
  const tree = { store, isWanted: mayBeWanted, pageKeys } as Tree;
  const pages = isSwitchedOff("folder-listing") ? store.list(prefix) : listed(tree, prefix, listingsAtATime);
  return /(^|\/)$/.test(prefix) ? pages : withSiblings(tree, prefix, pages);
}

function listed(tree: Tree, prefix: string, width: number): AsyncGenerator<Page> {
  return scanned(tree, { prefix, pages: tree.store.list(prefix)[Symbol.asyncIterator](), seen: [], width });
}

/** Goes on if the listing of a glob's `store=2` has ended in the folder `store=2/`, after several pages. */
async function* withSiblings(tree: Tree, prefix: string, pages: AsyncIterable<Page>): AsyncGenerator<Page> {
  const arrived = new Set<string>();
  let [count, last] = [0, ""];
  for await (const page of noting(pages, prefix, arrived)) {
    [count, last] = [count + 1, page.at(-1)?.key ?? last];
    yield page;
  }
  if (count < 2 || !last.startsWith(`${prefix}/`)) return;
  for await (const { objects, folders } of tree.store.delimitedPages(prefix)) {
    yield objects;
    const missing = folders.filter((folder) => !arrived.has(folder) && tree.isWanted(folder));
    yield* listedByName(tree, missing, listingsAtATime);
  }
}

async function* scanned(tree: Tree, scan: Scan): AsyncGenerator<Page> {
  let seen: readonly string[] | undefined = scan.seen;
  for (let next = await scan.pages.next(); next.done !== true; next = await scan.pages.next()) {
    const page = scan.isInherited ? next.value.filter(({ key }) => begins(key, scan.prefix)) : next.value;
    yield page;
    if (page.at(-1) !== next.value.at(-1)) return;
    seen =
      seen && seen.length < pagesSeen.most * tree.pageKeys
        ? [...seen, ...page.map(({ key }) => key)]
        : undefined;
    // A short page is usually the last.
    if (seen === undefined || page.length < tree.pageKeys / 2 || !isWorthDividing(tree, { ...scan, seen }))
      continue;
    // The credentials may allow only the original request.
    const rest = await divided(tree, { ...scan, seen }).catch(() => undefined);
    if (rest !== undefined) return yield* rest;
    seen = undefined;
  }
}

function isWorthDividing({ isWanted, pageKeys }: Tree, { prefix, seen, width }: Scan): boolean {
  const present = nameOf(seen.at(-1)!, prefix);
  if (!present.endsWith("/") || present === prefix) return false;
  if (isWanted(present) && (width === 1 || seen.length < pagesSeen.least * pageKeys)) return false;
  // The directory buckets of S3 list in no order.
  const isRegular = (key: string, at: number): boolean =>
    key.startsWith(prefix) && (at === 0 || Buffer.compare(Buffer.from(seen[at - 1]!), Buffer.from(key)) < 0);
  return namesOf(seen, prefix).size * keysPerNameLeast <= seen.length && seen.every(isRegular);
}

/** Returns the pages of the rest of a scan; undefined if it cannot be divided. */
async function divided(tree: Tree, scan: Scan): Promise<AsyncIterable<Page> | undefined> {
  const { prefix, seen } = scan;
  const [names, present] = [namesOf(seen, prefix), nameOf(seen.at(-1)!, prefix)];
  const level = await levelAt(tree, prefix);
  if (!level?.folders.includes(present)) return undefined;
  const ahead = level.folders.filter((folder) => folder === present || !names.has(folder));
  const pagesAhead = Math.ceil((ahead.length * seen.length) / names.size / tree.pageKeys);
  const wanted = ahead.filter(tree.isWanted);
  const stems = stemsOf(wanted, Math.min(scan.width, pagesAhead));
  if (stems.includes(prefix)) return undefined;
  const width = Math.floor(scan.width / stems.length);
  const scans = await Promise.all(
    stems.map(async (stem): Promise<Scan> => {
      if (!present.startsWith(stem))
        return { prefix: stem, width, pages: await started(tree.store.list(stem)), seen: [] };
      const own = seen.filter((key) => key.startsWith(stem));
      return { prefix: stem, width, pages: scan.pages, isInherited: true, seen: own };
    }),
  );
  notePath("folder-listing");
  const known = new Set(seen);
  async function* rest({ objects }: FolderPage): AsyncGenerator<Page> {
    yield objects.filter(({ key }) => !known.has(key));
    for (const { key } of objects) known.add(key);
    const arrived = new Set([present]);
    // The stem of a folder that has just been created may cover earlier keys.
    for await (const page of merged(scans.map((each) => noting(scanned(tree, each), each.prefix, arrived))))
      yield page.filter(({ key }) => !known.has(key));
    const missing = wanted.filter((folder) => !arrived.has(folder));
    yield* listedByName(tree, missing, scan.width);
  }
  return rest(level);
}

/** Adds to `folders` those that begin with `prefix`, and from which a key arrives. */
async function* noting(
  pages: AsyncIterable<Page>,
  prefix: string,
  folders: Set<string>,
): AsyncGenerator<Page> {
  for await (const page of pages) {
    for (const { key } of page) {
      const end = key.indexOf("/", prefix.length - 1);
      if (end >= 0 && key.startsWith(prefix)) folders.add(key.slice(0, end + 1));
    }
    yield page;
  }
}

function listedByName(tree: Tree, folders: readonly string[], width: number): AsyncGenerator<Page> {
  const waiting = folders.toReversed();
  async function* inTurn(): AsyncGenerator<Page> {
    while (waiting.length > 0) yield* listed(tree, waiting.pop()!, 1);
  }
  return merged(Array.from({ length: Math.min(width, folders.length) }, inTurn));
}

function begins(key: string, prefix: string): boolean {
  return key.startsWith(prefix) || key.normalize("NFD").startsWith(prefix.normalize("NFD"));
}

function hasSpellings(name: string): boolean {
  return name.normalize("NFC") !== name.normalize("NFD");
}

/** Returns undefined if there are very many names, or if the service ignores the delimiter. */
async function levelAt({ store, pageKeys }: Tree, prefix: string): Promise<FolderPage | undefined> {
  const [objects, folders] = [[] as StoredObject[], new Set<string>()];
  for await (const page of store.delimitedPages(prefix)) {
    if (page.objects.some(({ key }) => key.includes("/", prefix.length))) return undefined;
    for (const object of page.objects) objects.push(object);
    for (const folder of page.folders) folders.add(folder);
    if (objects.length + folders.size > pagesSeen.most * pageKeys) return undefined;
  }
  return { objects, folders: [...folders] };
}

/** Returns the longest beginnings of the folders of which there are at most `countMax`. None begins with another. */
function stemsOf(folders: readonly string[], countMax: number): readonly string[] {
  if (folders.length <= countMax) return folders;
  for (let [stems, length] = [[""], 1]; ; length += 1) {
    const longer = [...new Set(folders.map((folder) => folder.slice(0, length)))];
    if (longer.length > countMax) return stems;
    // A request cannot hold half of a surrogate pair.
    if (!longer.some((stem) => /[\ud800-\udbff]$/.test(stem))) stems = longer;
  }
}

/** Returns a key up to the first slash after the prefix. */
function nameOf(key: string, prefix: string): string {
  return key.slice(0, key.indexOf("/", prefix.length) + 1 || undefined);
}

function namesOf(keys: readonly string[], prefix: string): ReadonlySet<string> {
  return new Set(keys.map((key) => nameOf(key, prefix)));
}

/** Resolves when the first page has arrived. */
export async function started(listing: AsyncIterable<Page>): Promise<AsyncIterableIterator<Page>> {
  const pages = listing[Symbol.asyncIterator]();
  const first = await pages.next();
  async function* all(): AsyncGenerator<Page> {
    for (let next = first; next.done !== true; next = await pages.next()) yield next.value;
  }
  return all();
}

/** Yields the pages of several listings, which each have one request in flight. */
async function* merged(listings: readonly AsyncIterator<Page>[]): AsyncGenerator<Page> {
  const advance = async (pages: AsyncIterator<Page>) => ({ pages, next: await pages.next() });
  const waiting = new Map(listings.map((pages) => [pages, advance(pages)]));
  while (waiting.size > 0) {
    const { pages, next } = await Promise.race(waiting.values());
    waiting.delete(pages);
    if (next.done === true) continue;
    yield next.value;
    waiting.set(pages, advance(pages));
  }
}
