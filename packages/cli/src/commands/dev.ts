/** `fanfold dev`: runs a job on a sample of its input, and again whenever one of its source files changes. */

import { type FSWatcher, mkdirSync, rmSync, watch } from "node:fs";
import { basename, dirname, join } from "node:path";
import { inspect } from "node:util";
import { bytesText, inputTotals } from "@fanfold/history";
import { FanfoldError } from "@fanfold/job";
import { cacheDirOf } from "@fanfold/reuse";
import { makeTemporaryFolder } from "@fanfold/tables";
import { type BundleOptions, type SubmitOptions, startTrial } from "fanfold";
import { sourcesOf } from "fanfold/internal";
import { untilSignalled } from "../daemon-process.js";
import { counted, countText, durationText } from "../display/figures.js";
import { noDisplay } from "../display/progress-display.js";
import { pairLine } from "../display/record-lines.js";
import { terminalSafe } from "../display/terminal-safe.js";
import { errorText } from "../error-text.js";
import { ExitError, signalExitCodes } from "../exit-codes.js";
import { followRun } from "../running/follow-run.js";
import { givenInputs } from "../running/given-inputs.js";
import { inputsOf, type RunCommandOptions, submitOptions } from "./run.js";

export interface DevOptions extends Omit<RunCommandOptions, "runner" | "once"> {
  /** In bytes. */
  readonly sample?: number;
  readonly lines?: number;
  readonly once: boolean;
}

const sampleBytesDefault: number = 1024 * 1024;
const linesDefault = 20;
/** Editors write a file in several steps, so events within this time count as one change. */
const settleMs = 50;

export async function dev(jobFile: string, files: readonly string[], options: DevOptions): Promise<void> {
  const named = givenInputs(files, options);
  const dir = makeTemporaryFolder("fanfold-dev-", options.tempDir);
  process.once("exit", () => rmSync(dir, { recursive: true, force: true }));
  const inputs = await inputsOf(named, dir);
  const stopped = untilSignalled().then((signal): never => {
    throw new ExitError(signalExitCodes[signal], "stopped", { isTold: true });
  });
  stopped.catch(() => undefined);
  const watched = new WatchedFiles();
  for (let round = 1; ; round += 1) {
    const place = join(dir, String(round));
    mkdirSync(place);
    // Start watching before the run, so that a change during the run triggers the next one.
    const changed = watched.nextChange(
      options.once ? [] : [jobFile, ...(await sourcesOf(jobFile, bundling(options)))],
    );
    try {
      await Promise.race([runOnce(jobFile, inputs, place, options), stopped]);
    } catch (error) {
      if (options.once || error instanceof ExitError) throw error;
      process.stderr.write(`${errorText(error)}\n`);
    }
    rmSync(place, { recursive: true, force: true });
    if (options.once) return;
    process.stderr.write("Waiting for a change …\n");
    const file = await Promise.race([changed, stopped]);
    process.stderr.write(`\n${basename(file)} has changed\n`);
  }
}

function bundling({ external }: DevOptions): BundleOptions {
  return external === undefined ? {} : { external };
}

async function runOnce(
  jobFile: string,
  inputs: NonNullable<SubmitOptions["inputs"]>,
  dir: string,
  options: DevOptions,
): Promise<void> {
  const startedMs = performance.now();
  const { once: _once, ...ofRun } = options;
  const { mode: _mode, folders: _folders, ...submission } = submitOptions(ofRun);
  const { cacheDir, out, workers, inline, sample = sampleBytesDefault } = options;
  const print = printingOnce();
  const { run, written } = await startTrial(jobFile, {
    // A sample may lack what the whole input has.
    failOnWarnings: false,
    ...submission,
    inputs,
    cacheDir: cacheDirOf(cacheDir, out === "-" ? undefined : out),
    ...(workers === undefined ? {} : { workers }),
    inline,
    tempDir: dir,
    sampleBytes: sample,
    warn: ({ code, text }) => print(terminalSafe(`[planning warning] ${text} [${code}]`)),
  });
  try {
    const { counters, stages, skippedRecords, warningCodes } = await followRun(run, { ...noDisplay, print });
    if (warningCodes?.includes("CHECK_WARNED")) print(sampleNote(sample));
    const parts = [
      `${counted(inputTotals(stages).records, "record")} of input`,
      ...(skippedRecords > 0 ? [`${skippedRecords} skipped`] : []),
      ...show(written(), options),
      ...Object.entries(counters).map(([name, n]) => `${name} ${n}`),
      durationText(performance.now() - startedMs),
    ];
    if (!options.quiet || skippedRecords > 0) process.stderr.write(`${terminalSafe(parts.join(", "))}\n`);
  } catch (error) {
    if (!(error instanceof FanfoldError && error.code === "CHECK_FAILED")) throw error;
    throw FanfoldError.fromReport({
      ...error.toReport(),
      message: `${error.message}\n${sampleNote(sample)}`,
    });
  } finally {
    run.close();
  }
}

/** A number of rows, a share, or a match in another input can hold for all rows and fail for the first ones. */
function sampleNote(bytes: number): string {
  return `The check saw only the sample of fanfold dev, about the first ${bytesText(bytes)} of the input. If the input is larger, the result may differ for all rows: raise --sample, or use fanfold run.`;
}

/** The input is listed for the sample and again by the job, so a warning about it can come twice. */
function printingOnce(): (line: string) => void {
  const warnings = new Set<string>();
  return (line) => {
    if (!warnings.has(line)) noDisplay.print(line);
    if (line.startsWith("[planning ")) warnings.add(line);
  };
}

/** Prints the first lines of each output, and returns their numbers for the summary. */
function show(
  written: ReturnType<Awaited<ReturnType<typeof startTrial>>["written"]>,
  { lines: linesMax = linesDefault, json }: DevOptions,
): string[] {
  const outputs = new Map<string | undefined, { count: number; readonly lines: string[] }>();
  for (const { output, key, value } of written) {
    const own = outputs.getOrInsert(output, { count: 0, lines: [] });
    own.count += 1;
    if (own.count <= linesMax) own.lines.push(lineOf(key, value, json));
  }
  for (const { lines } of outputs.values()) process.stdout.write(lines.join(""));
  if (outputs.size === 0) return ["no output"];
  return [...outputs].map(([name, { count }]) => {
    const all = name === undefined ? counted(count, "pair") : `${counted(count, "row")} in ${name}`;
    return count > linesMax ? `${all} (${countText(count - linesMax)} not shown)` : all;
  });
}

function lineOf(key: unknown, value: unknown, isJson: boolean): string {
  if (isJson) return pairLine(key, value);
  return `${terminalSafe(`${inspect(key, shown)}\t${inspect(value, shown)}`)}\n`;
}

/** Options for `inspect` that print a value like source code, on one line. */
const shown = { breakLength: Number.POSITIVE_INFINITY, depth: 6, maxArrayLength: 50, maxStringLength: 500 };

/**
 * Waits for changes to files. It watches their folders, because editors replace files, which would end a
 * watch on the file itself.
 */
class WatchedFiles {
  #watchers: FSWatcher[] = [];

  nextChange(files: readonly string[]): Promise<string> {
    for (const watcher of this.#watchers) watcher.close();
    const names = new Set(files.map((file) => basename(file)));
    const folders = [...new Set(files.map((file) => dirname(file)))];
    return new Promise((resolve) => {
      let timer: NodeJS.Timeout | undefined;
      this.#watchers = folders.map((folder) =>
        watch(folder, (_event, name) => {
          if (name === null || !names.has(name)) return;
          clearTimeout(timer);
          timer = setTimeout(() => resolve(name), settleMs);
        }),
      );
    });
  }
}
