/** Limits and counts the calls of a user's store, and adds them to `openCalls`, because it may have no timeouts. */
import { openCalls } from "../open-calls.js";
import type { InputStore, ObjectStore } from "../places/object-store.js";
import type { RequestClass, RequestLimit } from "../requests/request-limit.js";
import { RequestTurn } from "../requests/request-turn.js";
import { currentStoreRun } from "../store-run.js";

/** Only these methods are passed on. Others are the store's own, even if a built-in store has one of the same name. */
const classes: Readonly<Record<string | symbol, RequestClass>> = {
  list: "read",
  find: "read",
  read: "read",
  partsOf: "read",
  beginUpload: "upload",
  uploadPart: "upload",
  dropUpload: "upload",
  completeUpload: "change",
  write: "change",
  writeIf: "change",
  remove: "change",
} satisfies Record<keyof ObjectStore, RequestClass>;

/** Marks the stores with which tests stand in for a built-in one. All their members are passed on. */
export const actsAsBuiltIn: unique symbol = Symbol.for("fanfold.actsAsBuiltIn");

/** Each run has its own limits, because a call that never returns would keep its place for good. */
const newLimits = (): Map<string, RequestLimit> => new Map();

export function watchedStore<Store extends InputStore>(store: Store, scheme: string): Store {
  const [queue, outsideRuns] = [openCalls.queue(), newLimits()];
  const isStandIn = Object.hasOwn(store, actsAsBuiltIn);
  async function watched<T>(name: string | symbol, call: () => T | Promise<T>): Promise<T> {
    const run = currentStoreRun();
    const kind = classes[name] ?? "change";
    const turn = new RequestTurn(kind, run?.state(newLimits) ?? outsideRuns);
    // A change gets no place, because it may check its lease with further calls.
    const waiting = kind === "change" ? undefined : turn.take("custom", scheme);
    if (waiting !== undefined) await waiting;
    const end = openCalls.begin(`${String(name)} in the store for ${scheme}://`, queue);
    run?.meter.beginWait();
    try {
      return await call();
    } finally {
      run?.meter.endWait();
      end();
      turn.end();
    }
  }
  const isPassedOn = (name: string | symbol): boolean => Object.hasOwn(classes, name) || isStandIn;
  // The target is not the store, because a proxy cannot replace the methods of a frozen object.
  return new Proxy({} as Store, {
    has: (_, name) => isPassedOn(name) && name in store,
    get(_, name) {
      if (!isPassedOn(name)) return undefined;
      const member: unknown = Reflect.get(store, name);
      if (typeof member !== "function") return member;
      return name === "list"
        ? (...args: unknown[]) => watchedPages((next) => watched(name, next), member.apply(store, args))
        : (...args: unknown[]) => watched(name, () => counted(args, member.apply(store, args)));
    },
  });
}

async function counted(args: readonly unknown[], call: unknown): Promise<unknown> {
  const meter = currentStoreRun()?.meter;
  if (meter === undefined) return call;
  meter.requests += 1;
  meter.bytesWritten += args.find(ArrayBuffer.isView)?.byteLength ?? 0;
  const result = await call;
  if (ArrayBuffer.isView(result)) meter.bytesRead += result.byteLength;
  return result;
}

async function* watchedPages<Page>(
  watched: <T>(next: () => Promise<T>) => Promise<T>,
  given: AsyncIterable<Page>,
): AsyncGenerator<Page> {
  const pages = countedPages(given);
  try {
    for (;;) {
      const { done, value } = await watched(() => pages.next());
      if (done) return;
      yield value;
    }
  } finally {
    await pages.return(undefined);
  }
}

/** A listing without pages counts as one request. */
async function* countedPages<Page>(pages: AsyncIterable<Page>): AsyncGenerator<Page, undefined> {
  const meter = currentStoreRun()?.meter ?? { requests: 0 };
  meter.requests += 1;
  let isFirst = true;
  for await (const page of pages) {
    if (!isFirst) meter.requests += 1;
    isFirst = false;
    yield page;
  }
}
