/** Holds the stream of `save(stream, writer)` for one run. Only a run that succeeds ends it. */
import { finished, Writable } from "node:stream";
import { describeThrown, FanfoldError } from "@fanfold/job";
import { untilAborted } from "./run-scope.js";

export type OutputStream = "-" | Writable | WritableStream;

export function isOutputStream(to: unknown): to is OutputStream {
  const has = (method: string): boolean => typeof Object(to)[method] === "function";
  return to === "-" || has("getWriter") || ["write", "end", "on"].every(has);
}

const ignore = (): void => undefined;

export class TakenOutput {
  /** The name for messages. */
  readonly path: string;
  /** Ends the run if the stream fails or is closed. */
  readonly stop: AbortController = new AbortController();
  /** Whether the reader of standard output has left, as `head` does. */
  isPipeClosed = false;
  readonly #stream: Writable;
  /** Standard output and standard error stay open for the rest of the program. */
  readonly #isStandard: boolean;
  #backlog: Promise<void> | undefined;
  #resume: () => void = ignore;
  #onFinished: (() => void) | undefined;

  constructor(to: OutputStream) {
    const stream = to === "-" ? process.stdout : "getWriter" in to ? writableOf(to) : to;
    this.#stream = stream;
    this.#isStandard = stream === process.stdout || stream === process.stderr;
    this.path = stream === process.stdout ? "standard output" : "the output stream";
    stream.on("error", this.#fail);
    stream.on("drain", this.#drained);
    this.stop.signal.addEventListener("abort", this.#drained);
    if (this.#isStandard) return;
    const closed = (): void => this.#fail(stream.errored ?? new Error("it was closed before the last row"));
    if (stream.destroyed || stream.writableEnded) closed();
    finished(stream, { readable: false }, (error) =>
      error ? this.#fail(error) : (this.#onFinished ?? closed)(),
    );
  }

  /** The caller may reuse `bytes` at once. */
  write(bytes: Uint8Array): void {
    if (bytes.length === 0 || this.stop.signal.aborted) return;
    try {
      if (this.#stream.write(Buffer.from(bytes)) || this.stop.signal.aborted) return;
      this.#backlog ??= new Promise((resolve) => {
        this.#resume = resolve;
      });
    } catch (error) {
      this.#fail(error);
    }
  }

  /** Returns a promise while the stream is full. */
  readonly backlog = (): Promise<void> | undefined => this.#backlog;

  /** Resolves when the stream has taken all bytes. */
  async end(): Promise<void> {
    this.stop.signal.throwIfAborted();
    const ending = new Promise<void>((resolve) => {
      this.#onFinished = resolve;
      if (this.#isStandard) this.#stream.write("", (error) => (error ? this.#fail(error) : resolve()));
      else this.#stream.end();
    });
    await untilAborted(ending, this.stop.signal);
    if (this.#isStandard) this.#release();
  }

  destroy(error: unknown): void {
    this.stop.abort(error);
    if (!this.#isStandard) this.#stream.destroy(error as Error);
    // Writes that are under way may still fail.
    else this.#stream.write("", () => setImmediate(() => this.#release()));
  }

  #release(): void {
    this.#stream.off("error", this.#fail).off("drain", this.#drained);
  }

  readonly #drained = (): void => {
    this.#backlog = undefined;
    this.#resume();
  };

  readonly #fail = (cause: unknown): void => {
    if (this.stop.signal.aborted) return;
    // The pipes of Node's child processes are sockets, and Windows reports EOF.
    this.isPipeClosed = this.#isStandard && ["EPIPE", "ECONNRESET", "EOF"].includes(Object(cause).code);
    const message = `cannot write to ${this.path}: ${describeThrown(cause)}`;
    this.stop.abort(new FanfoldError("OUTPUT_UNWRITABLE", message, { cause, details: { path: this.path } }));
  };
}

/** Unlike `Writable.fromWeb`, it takes streams of other implementations, and releases its lock. */
function writableOf(stream: WritableStream): Writable {
  const writer = stream.getWriter();
  const errorOf = (reason: unknown): Error => (reason as Error) || new Error("it was cancelled");
  const report = (work: Promise<void>, done: (error?: Error) => void): void =>
    void work.then(
      () => done(),
      (reason) => done(errorOf(reason)),
    );
  const writable = new Writable({
    write: (chunk, _encoding, done) => report(writer.write(chunk), done),
    final: (done) => report(writer.close(), done),
    destroy(error, done) {
      if (!this.writableFinished) writer.abort(error).catch(ignore);
      writer.releaseLock();
      done(error);
    },
  });
  writer.closed.catch((reason) => writable.destroy(errorOf(reason)));
  return writable;
}
