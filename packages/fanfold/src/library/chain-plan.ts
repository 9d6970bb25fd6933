/** Plans chains for a run in the calling process. */

import { type Compiled, compileOnce } from "@fanfold/dataflow";
import {
  checkedJobOptions,
  FanfoldError,
  hasLateFields,
  isPortableName,
  type Readers,
  type Source,
  type Split,
  shownOption,
} from "@fanfold/job";
import {
  ancestorsOf,
  arrayInputs,
  Chain,
  type ChainInput,
  ChainPipeline,
  codeOf,
  findHelpersWith,
  lineOf,
  planWarnings,
  WritingChain,
} from "@fanfold/planner";
import { memoryBytesDefault } from "@fanfold/records";
import type { JobSpec } from "@fanfold/scheduler";
import { keepingRun, resolveLocation, urlLikeWarnings } from "@fanfold/stores";
import { guessReader, type SkipLimits, withTableFields } from "@fanfold/tables";
import { checkBatchWrites } from "../submission/batch-writes.js";
import { scanOfInput, sourceBytesOf, withScans } from "../submission/pipeline-spec.js";
import { outputPart, withInputMarks } from "../submission/submission.js";
import { ByteInput } from "./byte-input.js";
import { namesFile } from "./file-formats.js";
import { type RunScope, untilAborted } from "./run-scope.js";
import { helpersOf } from "./script-helpers.js";

findHelpersWith(helpersOf);

export interface PlannedChains {
  readonly code: Compiled;
  /** It has no bundle and no encoded parameters, and its readers keep their functions. */
  readonly spec: JobSpec;
  readonly params: unknown;
  readonly inputs: readonly ChainInput[];
  /** For each input that is parsed as it arrives, its split. */
  readonly streams: readonly (readonly Split[] | undefined)[];
}

/** @throws `JOB_INVALID`, `USAGE`, and the errors of an input whose reader is guessed */
export async function planChains(
  outputs: object,
  out: string | null,
  scope: RunScope,
  isSaved: boolean = out !== null,
): Promise<PlannedChains> {
  const { options, signal, warn } = scope;
  const { params = {}, memoryBytes = memoryBytesDefault } = options;
  const settings = { ...checkedJobOptions(options), memoryBytes, collectRecords: false };
  const chains = new ChainPipeline(checkedChains(outputs), true);
  const { name = chains.nameOr("chain") } = options;
  if (options.once !== undefined && options.name === undefined)
    throw new FanfoldError(
      "USAGE",
      "once needs the option name, so that two scripts cannot take each other's keys.",
    );
  if (!isPortableName(name))
    throw new FanfoldError("USAGE", 'name must be 1 to 100 letters, digits, ".", "_" or "-".');
  const inputs = [...chains.inputs.values()];
  if (inputs.some((input) => isListOfFiles(input) && !isTakenAsTexts(input, outputs)))
    warn({
      code: "ARGUMENT_MISREAD",
      text: "from() takes an array as rows, so these rows are names of files. To read the files, pass a glob, or a reader as in from(paths, csv()). If the names are meant, pass paths.values().",
    });
  const bytes = inputs.map((input) => (input.type === "bytes" ? new ByteInput(input, scope) : undefined));
  const paths = inputs.map((input, n) =>
    input.type === "files" ? input.paths.map(resolveLocation) : (bytes[n]?.paths ?? []),
  );
  const readers: Record<string, Readers[string]> = {};
  for (const [n, own] of [...chains.inputs.keys()].entries()) {
    const format = await untilAborted(
      bytes[n]?.reader() ?? keepingRun(readerOf(inputs[n]!, paths[n]!, options)),
      signal,
    );
    readers[own] = isSaved ? format : unsaved(format);
  }
  urlLikeWarnings([out, options.cacheDir, ...paths.flat()]).forEach(warn);
  const code = compileOnce({ name, inputs: readers, plan: chains.plan }, params);
  const given = code.sources.map(({ reader }, n) => ({ inputs: paths[n]!, reader }));
  const skipsRecords = Boolean(options.skipBadRecords || options.skipBadFiles);
  const measured = given.map((source, n) => (bytes[n]?.splits ? { ...source, ...ownRows } : source));
  const sourceBytes = (
    await untilAborted(keepingRun(sourceBytesOf(code, measured, () => true)), signal)
  )?.map((size, n) => size ?? bytesOfArray(inputs[n]!));
  // A broadcast join runs while one record is processed, so one bad match would skip all its matches.
  const plan = code.plan({ sourceBytes, skipsRecords, shufflesAll: Boolean(options.skipBadRecords) });
  planWarnings(code.pipeline!, (source) => scanOfInput(plan, source).columns).forEach(warn);
  for (const [n, each] of bytes.entries())
    if (each !== undefined && isReadTwice(plan, n)) await untilAborted(each.store(), signal);
  const sources = withScans(given, plan, Boolean(options.skipBadRecords));
  const spec = withInputMarks({
    name,
    plan,
    out,
    sources,
    ...(sources[0] ?? { inputs: [], ...ownRows }),
    sinks: Object.keys(code.sinks),
    options: { ...settings, ...outputPart(code, options) },
    bundle: "",
    params: new Uint8Array(0),
  });
  checkBatchWrites(code.pipeline!, spec);
  return { code, spec, params, inputs, streams: bytes.map((each) => each?.splits) };
}

export function isReadTwice({ stages }: JobSpec["plan"], source: number): boolean {
  return stages.filter(({ input }) => input.type === "splits" && (input.source ?? 0) === source).length > 1;
}

function unsaved(format: Readers[string]): Readers[string] {
  const { reader } = format;
  return hasLateFields(reader)
    ? { ...format, reader: { ...reader, guessed: { ...reader.guessed, isUnsaved: true } } }
    : format;
}

function isListOfFiles(input: ChainInput): boolean {
  const rows: readonly unknown[] = input.type === "rows" && Array.isArray(input.rows) ? input.rows : [];
  return rows.length > 0 && rows.every((row) => typeof row === "string" && namesFile(row));
}

/** Whether the first function that gets an input's rows reads no field that a text lacks, so that it may open the files itself. */
function isTakenAsTexts(input: ChainInput, outputs: object): boolean {
  const [first] = [...ancestorsOf(Object.values(outputs))]
    .filter((chain) => lineOf(chain).at(-1)!.link === input)
    .sort((a, b) => a.number - b.number)
    .flatMap(({ link }) =>
      link.type === "step" ? link.given.filter((each) => typeof each === "function") : [],
    );
  const reads = first && (codeOf(input).usesOf(first as never)?.reads ?? []);
  return reads !== undefined && [...reads].every((name) => name in String.prototype);
}

/** The assumed size of a row in an array, by which a join chooses the side to keep in memory. */
const rowBytes = 100;

function bytesOfArray(input: ChainInput): number | null {
  return input.type === "rows" && Array.isArray(input.rows) ? input.rows.length * rowBytes : null;
}

/** The reader of `from(rows)`. Its task gets the program's own objects from `input-batches.ts`. */
const ownRows: Source<unknown> = { reader: { kind: "source", name: "rows", splits: () => [] } };

async function readerOf(
  input: ChainInput,
  paths: readonly string[],
  limits: SkipLimits,
): Promise<Readers[string]> {
  if (input.type === "rows" && Array.isArray(input.rows)) {
    const reader = { ...ownRows.reader };
    arrayInputs.set(reader, input.rows);
    return { reader };
  }
  if (input.type !== "files") return input.type === "source" ? input.format : ownRows;
  if (input.format === undefined) return await guessReader(paths, limits, input.corrected);
  const reader = await withTableFields(paths, input.format.reader);
  return reader === undefined ? input.format : { ...input.format, reader };
}

/** @throws `USAGE` */
export function checkedChains(outputs: object): Readonly<Record<string, Chain>> {
  const entries = outputs instanceof Chain ? [] : Object.entries(outputs ?? {});
  if (entries.length === 0)
    throw new FanfoldError("USAGE", 'saveAll takes chains by name, as in saveAll("report", { good, bad }).');
  for (const [name, each] of entries)
    if (!(each instanceof Chain))
      throw new FanfoldError("USAGE", `The output ${name} must be a chain, not ${shownOption(each)}.`);
  return Object.fromEntries(entries);
}

/** @throws `USAGE` */
export function checkHasRows(chain: Chain): void {
  if (chain instanceof WritingChain)
    throw new FanfoldError(
      "USAGE",
      "writeBatches() ends a chain, and gives no rows. Await it, call run(), or pass it to saveAll().",
    );
}
