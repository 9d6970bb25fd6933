/**
 * Sends the lists that grow with a job in pages. A message is decoded in one go and has a limited size, and a leader that
 * is busy for longer than an election timeout is replaced.
 *
 * Each codec declares the lists of its messages that may be long. The pages of such a list precede their message in
 * its lane, and the message follows with an empty list. The receiver puts the list back, so handlers see whole
 * messages only. If the link is lost between two pages, the message is lost, like any other that was on its way.
 */
import { FanfoldError } from "@fanfold/job";
import { pageBytesDefault, pageEnd, pagesOf } from "@fanfold/scheduler";
import * as v from "valibot";

type Items = readonly unknown[] | Uint8Array;

/** A field that holds a list, or bytes, of any length. */
export interface LongList {
  /** The message's type and the path to the field, such as `run.sources.*.entries`. `*` stands for each item of a list. */
  readonly name: string;
  /** The schema of one page's items. */
  readonly schema: v.GenericSchema<unknown, Items>;
  /** The lane of the message. Default: the default lane. */
  readonly lane?: string;
  /** Set if many links get the same list. They share its encoded pages, so even a short list is sent as a page. */
  readonly isShared?: true;
}

/** A part of a list of the next message that has this list. An empty page withdraws the earlier ones. */
export interface Page {
  readonly type: "page";
  readonly list: string;
  /** The item that `*` stands for; otherwise 0. */
  readonly index: number;
  readonly items: Items;
}

/** The most items of one list, and the most bytes of one field. They bound the receiver's memory. */
const lengthsMax = { items: 16_000_000, bytes: 512 * 1024 * 1024 } as const;
/** Bytes need no decoding, so their pages are this many times as large. */
const bytePageFactor = 16;
/** A shared list stays in its message up to this fraction of a page. */
const sharedShare = 1 / 16;

const holder = globalThis as { process?: { env: Readonly<Record<string, string | undefined>> } };

/** Returns the size of a page. Tests shrink it with `FANFOLD_TEST_PAGE_BYTES`, which only the sender needs. */
export function pageBytes(): number {
  return Number(holder.process?.env["FANFOLD_TEST_PAGE_BYTES"]) || pageBytesDefault;
}

export function isPage(message: unknown): message is Page {
  return (message as Partial<Page> | null | undefined)?.type === "page";
}

export function pageSchema(lists: readonly LongList[]): v.GenericSchema<unknown, Page> {
  const index = v.pipe(v.number(), v.safeInteger(), v.minValue(0));
  const options = lists.map(({ name, schema: items }) =>
    v.strictObject({ type: v.literal("page"), list: v.literal(name), index, items }),
  );
  return v.variant("list", options);
}

/**
 * Returns the pages of a message's long lists, and the rest of the message.
 *
 * @param lists a list within the items of another comes before that one
 * @throws `LIMIT_EXCEEDED` for a list that no receiver accepts
 */
export function splitPages<Message>(
  message: Message,
  lists: readonly LongList[],
): { readonly pages: readonly Page[]; readonly rest: Message } {
  let pages: readonly Page[] = [];
  let rest = message;
  for (const list of lists) {
    rest = replaced(rest, list, (items, index) => {
      const own = list.isShared
        ? shared.getOrInsertComputed(items, () => newPages(list, items, 0))
        : newPages(list, items, index);
      pages = pages.concat(own);
      return own.length === 0 ? items : items.slice(0, 0);
    });
  }
  return { pages, rest };
}

const shared = new WeakMap<Items, readonly Page[]>();

function newPages({ name, isShared }: LongList, items: Items, index: number): readonly Page[] {
  if (items.length === 0) return [];
  if (items.length > lengthMaxOf(items))
    throw new FanfoldError("LIMIT_EXCEEDED", `the list ${name} is too long to send: ${items.length} items`);
  const page = (part: Items): Page => ({ type: "page", list: name, index, items: part });
  const bytesMax = pageBytes();
  if (items instanceof Uint8Array) {
    const step = bytePageFactor * bytesMax;
    const length = items.length > step ? Math.ceil(items.length / step) : 0;
    return Array.from({ length }, (_, at) => page(items.subarray(at * step, (at + 1) * step)));
  }
  const isShort = pageEnd(items, 0, isShared ? sharedShare * bytesMax : bytesMax) === items.length;
  return isShort ? [] : pagesOf(items, bytesMax).map(page);
}

function lengthMaxOf(items: Items): number {
  return items instanceof Uint8Array ? lengthsMax.bytes : lengthsMax.items;
}

/** Joins the pages that arrive over one link. */
export class PageJoiner {
  readonly #lists: readonly LongList[];
  readonly #open = new Map<string, Items[]>();
  /** The share of the limits that the open lists take together. */
  #load = 0;

  constructor(lists: readonly LongList[]) {
    this.#lists = lists.toReversed();
  }

  /** Returns `undefined` for a page, and any other message with its lists. @throws `MESSAGE_INVALID` for too many items */
  add<Message>(message: Message | Page): Message | undefined {
    if (!isPage(message)) return this.#open.size === 0 ? message : this.#joined(message);
    const { list, index, items } = message;
    const key = `${list} ${index}`;
    if (items.length === 0) return void this.#take(key);
    this.#load += loadOf(items);
    if (this.#load > this.#lists.length)
      throw new FanfoldError("MESSAGE_INVALID", `The list ${list} is too long.`);
    this.#open.getOrInsert(key, []).push(items);
    return undefined;
  }

  #take(key: string): readonly Items[] | undefined {
    const parts = this.#open.get(key);
    this.#open.delete(key);
    for (const part of parts ?? []) this.#load -= loadOf(part);
    return parts;
  }

  #joined<Message>(message: Message): Message {
    let whole = message;
    for (const list of this.#lists) {
      whole = replaced(whole, list, (own, index) => {
        // A message with items of its own has overtaken the pages in another lane.
        const parts = own.length === 0 ? this.#take(`${list.name} ${index}`) : undefined;
        if (parts === undefined) return own;
        return own instanceof Uint8Array ? joinedBytes(parts as Uint8Array[]) : joinedItems(parts);
      });
    }
    return whole;
  }
}

function loadOf(items: Items): number {
  return items.length / lengthMaxOf(items);
}

function joinedItems(parts: readonly Items[]): unknown[] {
  const whole: unknown[] = [];
  for (const part of parts) for (const item of part) whole.push(item);
  return whole;
}

function joinedBytes(parts: readonly Uint8Array[]): Uint8Array {
  const whole = new Uint8Array(parts.reduce((bytes, part) => bytes + part.length, 0));
  let at = 0;
  for (const part of parts) {
    whole.set(part, at);
    at += part.length;
  }
  return whole;
}

type Replace = (items: Items, index: number) => Items;

const paths = new WeakMap<LongList, readonly string[]>();

/** Returns the message with each occurrence of the list replaced. It is the same object if nothing has changed. */
function replaced<Message>(message: Message, list: LongList, replace: Replace): Message {
  const path = paths.getOrInsertComputed(list, ({ name }) => name.split("."));
  if ((message as { readonly type?: string }).type !== path[0]) return message;
  const visit = (value: unknown, depth: number, index: number): unknown => {
    if (value === undefined || value === null) return value;
    const field = path[depth];
    if (field === undefined) return replace(value as Items, index);
    if (field === "*") {
      const items = value as readonly unknown[];
      const visited = items.map((item, at) => visit(item, depth + 1, at));
      return visited.every((item, at) => item === items[at]) ? items : visited;
    }
    const before = (value as Readonly<Record<string, unknown>>)[field];
    const after = visit(before, depth + 1, index);
    return after === before ? value : { ...value, [field]: after };
  };
  return visit(message, 1, 0) as Message;
}
