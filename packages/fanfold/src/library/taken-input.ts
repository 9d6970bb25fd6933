/** Holds a stream or iterable of the program for one run: from its first moment, as a `for await` would, until it is closed. */
import type { Readable } from "node:stream";
import { setTimeout } from "node:timers/promises";
import { isThenable } from "@fanfold/dataflow";
import { FanfoldError } from "@fanfold/job";
import { Chain, type ChainInput, neededBy } from "@fanfold/planner";

/** How long a run that ends early waits for a read in progress, after which that read closes its input by itself. */
const closingMs = 1_000;

/** The generators and streams that a run has taken. A second run would silently get no rows. */
const usedUp = new WeakSet<object>();

type State = "unread" | "waiting" | "paused" | "ended";

interface Hold {
  readonly values: AsyncIterable<unknown> | Iterable<unknown>;
  close(state: State): unknown;
}

const ignore = (): void => undefined;
const has = (given: object, method: string): boolean => typeof Reflect.get(given, method) === "function";

export function takeInputs(outputs: object): ReadonlyMap<ChainInput, TakenInput> {
  const taken = new Map<ChainInput, TakenInput>();
  for (const { link } of neededBy(Object.values(outputs ?? {}).filter((each) => each instanceof Chain))) {
    if (link.type === "rows" && !Array.isArray(link.rows)) taken.set(link, new TakenInput(link.rows));
    if (link.type === "bytes") taken.set(link, new TakenInput(chunksOf(link.bytes)));
  }
  return taken;
}

function chunksOf(bytes: object | "-"): object {
  if (bytes === "-") return process.stdin;
  if (Symbol.asyncIterator in bytes || has(bytes, "getReader")) return bytes;
  return has(bytes, "stream") ? (bytes as Blob).stream() : [bytes];
}

export class TakenInput {
  readonly #given: object;
  #hold: Hold | undefined;
  #failure: { readonly error: unknown } | undefined;
  #state: State = "unread";
  #closing: Promise<void> | undefined;

  constructor(given: object) {
    this.#given = given;
    try {
      this.#hold = this.#take();
    } catch (error) {
      this.#failure = { error };
    }
  }

  /**
   * Yields what `made` returns for each value, unless `offer` takes it. The input is not read ahead, so it may be slow,
   * endless, or reuse its object.
   */
  async *read<T>(
    made: (value: unknown) => T,
    failed: (thrown: unknown) => Error,
    offer?: (item: T) => boolean,
  ): AsyncGenerator<T> {
    try {
      if (this.#failure !== undefined) throw this.#failure.error;
      if (this.#state !== "unread") this.#hold = this.#take();
      this.#state = "waiting";
      try {
        const { values } = this.#hold!;
        if (offer === undefined || Symbol.asyncIterator in values)
          for await (const value of values) {
            this.#state = "paused";
            const item = made(value);
            if (!offer?.(item)) yield item;
            this.#state = "waiting";
          }
        // `for await` would make several promises for each value.
        else
          for (const value of values) {
            const item = made(isThenable(value) ? await value : value);
            this.#state = "paused";
            if (!offer(item)) yield item;
            this.#state = "waiting";
          }
      } finally {
        this.#state = "ended";
      }
      if (this.#closing !== undefined) throw new FanfoldError("JOB_CANCELLED", "The run has ended.");
    } catch (thrown) {
      throw failed(thrown);
    }
  }

  /** Never rejects. @param isRefused whether the run could not begin, in which case a generator can serve the next one */
  close(isRefused = false): Promise<void> {
    this.#closing ??= this.#close(isRefused).catch(ignore);
    return this.#closing;
  }

  async #close(isRefused: boolean): Promise<void> {
    if (this.#hold === undefined) return;
    const isPassive = /(?:Generator| Iterator)\]$/.test(Object.prototype.toString.call(this.#given));
    if (isRefused && isPassive && this.#state === "unread") usedUp.delete(this.#given);
    else await briefly(this.#hold.close(this.#state));
  }

  #take(): Hold {
    const given = this.#given;
    if (usedUp.has(given))
      throw new FanfoldError(
        "USAGE",
        "The generator or stream of from() has already been read. Make a new one for each run, keep its rows with toArray(), or write several outputs in one run with saveAll().",
      );
    if (["next", "pipe", "getReader", "close"].some((name) => name in given)) usedUp.add(given);
    if (has(given, "getReader")) return webHold(given as ReadableStream);
    if (!(Symbol.asyncIterator in given)) return syncHold(given as Iterable<unknown>);
    // The listener stays, because closing can cause an error too.
    if (usedUp.has(given) && has(given, "on"))
      (given as Readable).on("error", (error) => {
        this.#failure ??= { error };
      });
    const isStream = ["pipe", "on", "destroy"].every((method) => has(given, method));
    return isStream ? nodeHold(given as Readable) : iteratorHold(given as AsyncIterable<unknown>);
  }
}

/** Waits for something to close, but not for ever: a generator cannot end while it awaits. */
export async function briefly(closing: unknown): Promise<void> {
  const closed = new AbortController();
  await Promise.race([closing, setTimeout(closingMs, undefined, closed)]).finally(() => closed.abort());
}

/** `end` is called once, whether the loop or the run ends first. */
function holdOf(next: AsyncIterator<unknown>["next"], end: () => unknown): Hold {
  let ending: Promise<IteratorResult<unknown>> | undefined;
  const close = (): Promise<IteratorResult<unknown>> => {
    ending ??= (async () => ({ done: true, value: await end() }))();
    return ending;
  };
  return { values: { [Symbol.asyncIterator]: () => ({ next, return: close }) }, close };
}

/** Unlike its iterator, the reader of a web stream can cancel a read in progress. */
function webHold(stream: ReadableStream): Hold {
  const reader = stream.getReader();
  return holdOf(
    () => reader.read() as Promise<IteratorResult<unknown>>,
    () => {
      const cancelling = reader.cancel();
      reader.releaseLock();
      return cancelling;
    },
  );
}

function nodeHold(stream: Readable): Hold {
  // The iterator listens only from its first `next()`. Until then, a flowing stream would lose its data.
  stream.on("readable", ignore);
  // Only the stream of an HTTP/2 server can `respond`.
  const isRequest =
    has(stream, "respond") || ("httpVersion" in stream && typeof Reflect.get(stream, "method") === "string");
  // These may also be the output, so they must outlive the end of their input.
  const isDuplex = "remoteAddress" in stream || has(stream, "respond");
  const iterator = isDuplex ? stream.iterator({ destroyOnReturn: false }) : stream[Symbol.asyncIterator]();
  const discard = async (): Promise<void> => {
    while (!(await iterator.next()).done);
  };
  return holdOf(
    () => iterator.next(),
    () => {
      // Destroying a request would close the connection before the server has answered.
      if (isRequest) return void discard().catch(ignore);
      stream.destroy();
      return iterator.return?.();
    },
  );
}

function iteratorHold(given: AsyncIterable<unknown>): Hold {
  const iterator = given[Symbol.asyncIterator]();
  const { values, close } = holdOf(
    () => iterator.next(),
    () => iterator.return?.(),
  );
  return {
    values,
    close(state) {
      // A generator runs its `finally` only from a `yield`, and the iterator of readline only removes its listeners.
      const staysOpen =
        state === "unread" || state === "waiting" || !iterator.return || has(given, "question");
      return Promise.allSettled([state !== "ended" && close(state), staysOpen && call(given, "close")]);
    },
  };
}

function syncHold(given: Iterable<unknown>): Hold {
  return {
    values: given,
    close: (state) => state !== "ended" && call(given, has(given, "return") ? "return" : "close"),
  };
}

async function call(given: object, method: string): Promise<void> {
  if (has(given, method)) await Reflect.get(given, method).call(given);
}
