/** Finds the state of a job's outputs (`Basis` in `job`) while its inputs are listed, and adjusts those inputs to it. */
import {
  type Basis,
  FanfoldError,
  isLoadedOnce,
  loaderOf,
  type SinkState,
  type Split,
  warnJob,
} from "@fanfold/job";
import { forgetEarlyListings } from "../input/early-listings.js";
import type { RunLoad } from "../input/run-load.js";
import type { NamedMark } from "../input/unmarked-outputs.js";
import type { Destination, OutputState } from "../output/committer.js";
import { publicationError } from "../output/destination.js";
import { finishCommittedJob } from "../output/updates/stopped-job.js";
import { type KeyState, keyStateOf, type RunKey } from "./key-state.js";
import { committerOf } from "./publish.js";
import type { TableInput } from "./table.js";

export interface BasisRequest extends Omit<Destination, "out"> {
  readonly out: string | null;
  readonly sources: readonly TableInput[];
  readonly sinks?: Readonly<Record<string, SinkState>>;
  /** Unlike `once`, it is also set if only sinks keep the key. */
  readonly key?: RunKey | undefined;
  readonly recover?: readonly string[] | undefined;
  /** Set to only look, as `explain` does. */
  readonly isDry?: boolean;
}

export interface JobBasis {
  /** Whether all outputs have the run's key. */
  readonly isRepeat: boolean;
  /** The inputs to list. */
  readonly sources: readonly TableInput[];
  /** Takes the splits of the input with this index. */
  see(source: number, splits: readonly Split[]): void;
  /**
   * Call it after all inputs are listed. Returns undefined if the job does not depend on the state of its outputs.
   *
   * @param listed the run's key, whose digest now also has the content of the files
   */
  end(listed?: RunKey): Promise<Basis | undefined>;
  /** The files that the inputs of `newFiles()` read. */
  newFiles(): readonly string[];
}

/** @throws `USAGE`, `OUTPUT_UNWRITABLE` if the job could not load each new file or row exactly once */
export async function openBasis(request: BasisRequest): Promise<JobBasis> {
  const { out, loading, sinks = {}, isDry = false } = request;
  if (loading !== undefined && !isDry && (out === null || request.mode !== "append"))
    throw new FanfoldError(
      "USAGE",
      `A job with ${loaderOf(request.sources)} adds to its earlier output, so it needs --out and --mode append (in a program, out and mode).`,
    );
  if (loading !== undefined && !request.sources.some(({ reader }) => isLoadedOnce(reader)))
    throw new FanfoldError(
      "USAGE",
      "An input of newFiles() needs files, and cannot be given as records. Nor can one of newRows().",
    );
  const asOutputError = (error: unknown): Promise<never> => Promise.reject(publicationError(out!, error));
  const state = await stateOf(request).catch(asOutputError);
  const load = await loadOf(request, state).catch(asOutputError);
  const sources = request.sources.map((given): TableInput => {
    const { reader } = given;
    const source = reader.newRows && load ? { ...given, cursor: load.positions.cursor() } : given;
    if (reader.kind === "source") return source;
    if (reader.newFiles) source.inputs.forEach(checkHasNoQuery);
    // A new file is recorded even if a filter drops all its rows, so the filter must not hide it from the listing.
    if (reader.newFiles && load)
      return {
        inputs: source.inputs,
        reader,
        selection: load.files.selection({ inputs: source.inputs, reader }),
      };
    const own = state.tables.find(({ root }) => root === tableRootOf(source));
    return own === undefined || own.version < 0
      ? source
      : { ...source, reader: { ...reader, table: { version: own.version, ...reader.table! } } };
  });
  const descriptions = Object.entries(sinks).flatMap(([output, { description }]) =>
    description === undefined ? [] : { output, description },
  );
  const writesTables = out !== null && request.tables !== undefined && !isDry;
  const committer = writesTables ? await committerOf({ ...request, out }) : undefined;
  const hasBasis = load !== undefined || state.tables.length + descriptions.length > 0;
  // Inputs must be at least as new as the basis, and as the files that the code of a source has written.
  if (hasBasis || sources.some(({ reader }) => reader.kind === "source")) forgetEarlyListings();
  const decide = async (key: RunKey | undefined): Promise<KeyState> => {
    const decided = key ? keyStateOf(key, marksOf(request, state), request.recover) : { isRepeat: false };
    if (decided.isRepeat && request.once) await finishCommittedJob(out!).catch(asOutputError);
    return decided;
  };
  const { isRepeat } = await decide(request.key);
  return {
    isRepeat,
    sources,
    see: (index, splits) => sources[index]!.selection && load!.files.see(splits),
    newFiles: () => load?.files.paths ?? [],
    async end(listed = request.key) {
      const { isRepeat, ...key } = await decide(listed);
      if (isRepeat && !isDry) return { tables: [], sinks: [], isRepeat };
      const step = await load?.end(isDry).catch(asOutputError);
      if (step !== undefined && step.load.from === step.load.to) await committer?.maintain?.();
      const opened = await committer?.open?.(readRootsOf(request)).catch(asOutputError);
      const created = opened?.tables.filter(({ root }) => !state.tables.some((each) => each.root === root));
      const tables = [...state.tables, ...(created ?? [])];
      const described = [...descriptions, ...(opened?.sinks ?? [])];
      if ((step ?? request.key) === undefined && tables.length + described.length === 0) return undefined;
      return { tables, sinks: described, ...key, ...step };
    },
  };
}

function checkHasNoQuery(input: string): void {
  const [, address] = /^(https?:\/\/[^?]*)\?/i.exec(input) ?? [];
  if (address === undefined) return;
  const message = `newFiles() cannot read ${address} with a query: a signature may differ in each run, so the file could be loaded twice. Download it into a folder first.`;
  throw new FanfoldError("USAGE", message);
}

/** Returns the folder of an input that is a table with a log. */
export function tableRootOf({ inputs, reader }: TableInput): string | undefined {
  return reader.kind !== "source" && reader.table !== undefined ? inputs[0]?.replace(/\/$/, "") : undefined;
}

async function stateOf(request: BasisRequest): Promise<OutputState> {
  const { out, tables, loading, once } = request;
  if (out === null || (tables ?? loading ?? once) === undefined) return { tables: [], marks: [] };
  return (await committerOf({ ...request, out })).state(readRootsOf(request));
}

function readRootsOf({ sources }: BasisRequest): readonly string[] {
  return sources.flatMap((each) => tableRootOf(each) ?? []);
}

async function loadOf(request: BasisRequest, state: OutputState): Promise<RunLoad | undefined> {
  const { out, loading, warn = warnJob } = request;
  if (out === null || loading === undefined) return undefined;
  const marks = marksOf(request, state);
  return (await import("../input/run-load.js")).openLoad({
    ...loading,
    out,
    marks,
    recover: request.recover ?? [],
    warn,
  });
}

function marksOf({ loading, sources, sinks = {} }: BasisRequest, state: OutputState): readonly NamedMark[] {
  const ofSinks = Object.entries(sinks).flatMap(([output, { loaded }]) =>
    loaded ? { ...loaded, output } : [],
  );
  const marks = [...ofSinks, ...state.marks];
  const shared = marks.find(({ place }, index) => marks.findIndex((each) => each.place === place) < index);
  if (shared !== undefined)
    throw new FanfoldError(
      "JOB_INVALID",
      `Two outputs write to ${shared.place}, which can record ${loading ? `only one load of ${loaderOf(sources)}` : "a key only once"}. Join them with union().`,
    );
  return marks;
}
