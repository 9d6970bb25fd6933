/** Gives a run in the calling process a temporary folder and warnings of its own, and removes both when it ends. */

import { WorkArea } from "@fanfold/dataflow";
import {
  type ChainOptions,
  checkOptions,
  collectWarnings,
  FanfoldError,
  type OptionNames,
  type SaveOptions,
  separateWarnings,
  type Warn,
} from "@fanfold/job";
import type { ChainInput } from "@fanfold/planner";
import { copiedVariables, currentRunToken, forgetDownloads, inStoreRun, urlLikeHint } from "@fanfold/stores";
import { RunFolder } from "@fanfold/tables";
import { registerTableKinds } from "@fanfold/worker";
import { fullDiskAdvice } from "./full-disk-advice.js";
import { RunWarnings } from "./run-warnings.js";
import { type TakenInput, takeInputs } from "./taken-input.js";

registerTableKinds();

export const chainOptions: OptionNames<ChainOptions> = {
  signal: ["abortSignal"],
  memoryBytes: ["memory"],
  skipBadRecords: [],
  skipBadFiles: [],
  cacheDir: [],
  progress: [],
  onWarning: [],
  failOnWarnings: [],
  ignoreWarnings: [],
  onSkipped: [],
  log: [],
  params: ["parameters"],
};

export interface RunScope {
  readonly options: SaveOptions;
  readonly inputs: ReadonlyMap<ChainInput, TakenInput>;
  /** These are called when the run has ended. */
  readonly closers: (() => void)[];
  /** These are removed when the run has ended, or its process exits. */
  readonly folders: RunFolder[];
  /** Exists only after `area.makeFolder`. */
  readonly dir: string;
  readonly area: WorkArea;
  readonly signal: AbortSignal;
  /** Ends the run with this error, wherever it waits. */
  readonly fail: (error: unknown) => void;
  readonly warnings: RunWarnings;
  readonly warn: Warn;
}

interface Call {
  readonly method: string;
  /** The chains, by name. */
  readonly outputs: object;
  readonly options: SaveOptions;
  readonly names: typeof chainOptions;
  /** Lets the caller end the run too. */
  readonly stop?: AbortController;
}

/** The outputs of stages stay in memory up to this size, or a quarter of a smaller budget. */
const heldBytesMax = 64 * 2 ** 20;
const advised = new WeakSet<FanfoldError>();
const running = new Set<readonly RunFolder[]>();

/** A program may exit in the middle of a `for await`. */
function removeFolders(): void {
  for (const folders of running) for (const folder of folders) folder.removeNow();
}

/** @throws `USAGE` for an unknown option, the reason of the signal, and what `run` throws */
export async function inRunScope<T>(call: Call, run: (scope: RunScope) => Promise<T>): Promise<T> {
  // Nothing may be awaited before this, or a stream could lose rows, or fail without a listener.
  const inputs = takeInputs(call.outputs);
  const [{ stop = new AbortController() }, closers] = [call, [] as (() => void)[]];
  let isRefused = false;
  const close = (): Promise<unknown> =>
    Promise.all([...inputs.values()].map((input) => input.close(isRefused)));
  stop.signal.addEventListener("abort", close);
  try {
    return await inFolder({ ...call, stop }, { inputs, closers }, run);
  } catch (error) {
    isRefused =
      error instanceof FanfoldError &&
      ["USAGE", "JOB_INVALID", "OUTPUT_EXISTS", "OUTPUT_UNWRITABLE", "INPUT_NOT_FOUND"].includes(error.code);
    const hint = error instanceof FanfoldError && urlLikeHint(error);
    if (hint) error.message += `\n${hint}`;
    throw error;
  } finally {
    await close();
    for (const closer of closers) closer();
  }
}

async function inFolder<T>(
  { method, options, names, stop }: Required<Call>,
  held: Pick<RunScope, "inputs" | "closers">,
  run: (scope: RunScope) => Promise<T>,
): Promise<T> {
  checkOptions(method, options, names, "USAGE");
  const warnings = new RunWarnings(options, (error) => stop.abort(error));
  const given = options.signal as AbortSignal | undefined;
  given?.throwIfAborted();
  stop.signal.throwIfAborted();
  const abort = (): void => stop.abort(given!.reason);
  given?.addEventListener("abort", abort);
  const folder = new RunFolder();
  const heldBytes = Math.min(heldBytesMax, Number(options.memoryBytes ?? Infinity) / 4);
  const area = new WorkArea(folder.path, heldBytes, () => folder.make());
  const scope = {
    area,
    ...held,
    options,
    folders: [folder],
    dir: folder.path,
    signal: stop.signal,
    fail: (error: unknown) => stop.abort(error),
    warnings,
    warn: warnings.add,
  };
  if (running.add(scope.folders).size === 1) process.on("exit", removeFolders);
  separateWarnings(currentRunToken);
  try {
    const own = { signal: stop.signal, token: {}, variables: copiedVariables() };
    return await inStoreRun(() => withWarnings(scope, run), own);
  } catch (error) {
    // The run that feeds this one may have given its advice.
    if (error instanceof FanfoldError && error.code === "DISK_FULL" && !advised.has(error)) {
      advised.add(error);
      error.message = error.message.replace(/\.?$/, ".") + fullDiskAdvice(error, folder.path);
    }
    throw stop.signal.aborted ? stop.signal.reason : error;
  } finally {
    given?.removeEventListener("abort", abort);
    area.close();
    for (const each of scope.folders) await each.remove();
    running.delete(scope.folders);
    if (running.size === 0) {
      process.off("exit", removeFolders);
      forgetDownloads();
    }
  }
}

async function withWarnings<T>(scope: RunScope, run: (scope: RunScope) => Promise<T>): Promise<T> {
  const take = collectWarnings(scope.warn);
  try {
    return await run(scope);
  } finally {
    take().forEach(scope.warn);
    scope.warnings.end();
  }
}

/** Stops waiting for work that only reads, such as a request to a silent server. */
export function untilAborted<T>(work: Promise<T>, signal: AbortSignal): Promise<T> {
  return new Promise((resolve, reject) => {
    const abort = (): void => reject(signal.reason);
    if (signal.aborted) abort();
    signal.addEventListener("abort", abort);
    void work.then(resolve, reject).finally(() => signal.removeEventListener("abort", abort));
  });
}
