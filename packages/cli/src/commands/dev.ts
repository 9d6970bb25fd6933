/** `fanfold dev`: runs a job on a sample of its input, and again whenever one of its source files changes. */

import { type FSWatcher, mkdirSync, rmSync, watch } from "node:fs";
import { basename, dirname, join } from "node:path";
import { inspect } from "node:util";
import { bytesText } from "@fanfold/history";
import { fileReaderOf, isInProgram } from "@fanfold/job";
import { makeTemporaryFolder } from "@fanfold/storage";
import {
  type BundleOptions,
  bundleJob,
  type JobRun,
  prepareRun,
  runJob,
  type SubmitOptions,
  sourcesOf,
} from "fanfold";
import { untilSignalled } from "../daemon-process.js";
import { durationText } from "../display/figures.js";
import { noDisplay } from "../display/progress-display.js";
import { pairLine } from "../display/record-lines.js";
import { terminalSafe } from "../display/terminal-safe.js";
import { errorText } from "../error-text.js";
import { ExitError, signalExitCodes } from "../exit-codes.js";
import { followRun } from "../running/follow-run.js";
import { givenInputs, type InputOptions } from "../running/given-inputs.js";
import { type InputSample, sampleInputs } from "../running/input-sample.js";

export interface DevOptions extends InputOptions {
  readonly set: Readonly<Record<string, string>>;
  readonly external?: readonly string[];
  /** In bytes. */
  readonly sample?: number;
  readonly lines?: number;
  readonly cacheDir?: string;
  readonly once: boolean;
  readonly json: boolean;
}

const sampleBytesDefault: number = 1024 * 1024;
const linesDefault = 20;
/** Editors write a file in several steps, so events within this time count as one change. */
const settleMs = 50;

export async function dev(jobFile: string, files: readonly string[], options: DevOptions): Promise<void> {
  const inputs = givenInputs(files, options);
  const dir = makeTemporaryFolder("fanfold-dev-");
  process.once("exit", () => rmSync(dir, { recursive: true, force: true }));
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
  const { cacheDir, set: params } = options;
  const submission = { ...bundling(options), ...(cacheDir && { cacheDir }), inputs, params };
  const bundle = await bundleJob(jobFile, submission);
  const prepared = await prepareRun(bundle, submission, { dir, collectRecords: true });
  const sample = await sampleOf(prepared, dir, options.sample ?? sampleBytesDefault);
  const run = await runJob(jobFile, {
    ...submission,
    inputs: sample.inputs,
    tempDir: dir,
    collectRecords: true,
  });
  const { counters } = await followRun(run, noDisplay);
  const shown = await showOutputs(run, prepared.steps?.outputs.map(({ name }) => name) ?? [], options);
  run.close();
  const named = Object.entries(counters).map(([name, n]) => `, ${name} ${n}`);
  const took = durationText(performance.now() - startedMs);
  const summary = `${bytesText(sample.bytes)} of input, ${shown}${named.join("")}, ${took}`;
  process.stderr.write(`${terminalSafe(summary)}\n`);
}

/**
 * Copies a sample of the job's input to `dir`. Each input of a pipeline gets an equal share of `bytesMax`.
 */
async function sampleOf(
  { spec, steps }: Awaited<ReturnType<typeof prepareRun>>,
  dir: string,
  bytesMax: number,
): Promise<{ readonly inputs: NonNullable<SubmitOptions["inputs"]>; readonly bytes: number }> {
  const { sources = [spec] } = spec;
  const share = Math.max(1, Math.floor(bytesMax / sources.length));
  const samples: InputSample[] = [];
  for (const [index, { inputs, reader }] of sources.entries())
    samples.push(
      isInProgram(reader)
        ? { paths: [], bytes: 0 }
        : await sampleInputs(
            { inputs, reader: fileReaderOf(reader), bytesMax: share },
            join(dir, String(index)),
          ),
    );
  const bytes = samples.reduce((sum, sample) => sum + sample.bytes, 0);
  const [first] = samples;
  if (steps === undefined) return { inputs: first?.paths ?? [], bytes };
  const named = steps.sources.map(({ name }, index) => [name, samples[index]?.paths ?? []] as const);
  return { inputs: Object.fromEntries(named), bytes };
}

/**
 * Prints a job's pairs, or a pipeline's rows under the name of each output. Returns a text with their number.
 */
async function showOutputs(
  run: JobRun,
  outputs: readonly string[],
  { lines: linesMax = linesDefault, json }: DevOptions,
): Promise<string> {
  const all: readonly (string | undefined)[] = outputs.length === 0 ? [undefined] : outputs;
  let total = 0;
  let hidden = 0;
  for (const name of all) {
    let count = 0;
    for await (const given of name === undefined ? run.output() : run.output(name)) {
      const [key, value] = name === undefined ? (given as readonly [unknown, unknown]) : [name, given];
      count += 1;
      if (count <= linesMax) process.stdout.write(lineOf(key, value, json));
    }
    total += count;
    hidden += Math.max(0, count - linesMax);
  }
  return `${total} ${outputs.length === 0 ? "pairs" : "rows"}${hidden > 0 ? `, ${hidden} more not shown` : ""}`;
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
