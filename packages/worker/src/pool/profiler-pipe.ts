/** The daemon's end of the pipe to an executor's profiler; `executor/profiler-thread.ts` describes the messages. */
import type { Duplex } from "node:stream";
import { FanfoldError } from "@fanfold/job";
import { type CpuProfile, profileBytesMax } from "@fanfold/protocol";

export class ProfilerPipe {
  readonly #pipe: Duplex;
  #chunks: Buffer[] = [];
  #bytes = 0;
  /** Set while a profile is being taken. */
  #settle: ((result: CpuProfile | FanfoldError) => void) | undefined;
  readonly #onEnded: (() => void)[] = [];

  constructor(pipe: Duplex) {
    this.#pipe = pipe;
    pipe.on("data", (chunk: Buffer) => this.#take(chunk));
    pipe.on("error", () => pipe.destroy());
    pipe.on("close", () => this.#end(executorGone()));
  }

  /**
   * Takes a CPU profile. The result is not checked against its schema yet. @throws `LIMIT_EXCEEDED`,
   * `EXECUTOR_EXITED`, `INTERNAL`
   */
  record(durationMs: number): Promise<CpuProfile> {
    return new Promise((resolve, reject) => {
      if (this.#pipe.destroyed) throw executorGone();
      if (this.#settle !== undefined)
        throw new FanfoldError(
          "LIMIT_EXCEEDED",
          "This task is already being profiled. Try again afterwards.",
        );
      this.#settle = (result) => (result instanceof FanfoldError ? reject(result) : resolve(result));
      this.#pipe.write(`${durationMs}\n`);
    });
  }

  /** Ends the profile early; `record` resolves with the samples so far. */
  stop(): void {
    if (this.#settle !== undefined) this.#pipe.write("stop\n");
  }

  /** Ends the profile early, and resolves when it has arrived. Returns `undefined` if none is being taken. */
  finish(): Promise<void> | undefined {
    if (this.#settle === undefined) return undefined;
    this.stop();
    return new Promise((resolve) => this.#onEnded.push(resolve));
  }

  #take(chunk: Buffer): void {
    if (this.#settle === undefined) return;
    this.#bytes += chunk.length;
    if (this.#bytes <= profileBytesMax) this.#chunks.push(chunk);
    if (chunk.at(-1) === newline) this.#end(this.#parsed());
  }

  #parsed(): CpuProfile | FanfoldError {
    if (this.#bytes > profileBytesMax)
      return new FanfoldError("LIMIT_EXCEEDED", "The profile is too large. Take a shorter one.");
    try {
      const { profile, error } = JSON.parse(Buffer.concat(this.#chunks).toString());
      return profile ?? new FanfoldError("INTERNAL", `The profiler failed: ${String(error).slice(0, 500)}`);
    } catch (cause) {
      return new FanfoldError("INTERNAL", "The profiler's answer is not JSON.", { cause });
    }
  }

  #end(result: CpuProfile | FanfoldError): void {
    this.#settle?.(result);
    this.#settle = undefined;
    this.#chunks = [];
    this.#bytes = 0;
    for (const then of this.#onEnded.splice(0)) then();
  }
}

const newline = 0x0a;

function executorGone(): FanfoldError {
  return new FanfoldError(
    "EXECUTOR_EXITED",
    "The task's process or its profiler ended before the profile did.",
  );
}
