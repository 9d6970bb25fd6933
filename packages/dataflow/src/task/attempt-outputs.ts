/**
 * The output files of one attempt: the main output, named outputs and skipped records. For `collect`, an
 * output also gets a copy (its *twin*) that preserves the types of its records. The files of named outputs
 * and skipped records are opened on first write.
 */

import { join } from "node:path";
import {
  FanfoldError,
  isMergeOutput,
  isOutputName,
  jsonLines,
  type WriterSpec,
  writerFacts,
} from "@fanfold/job";
import type {
  ColumnBatch,
  GatheredLayout,
  InternalWriterSpec,
  KernelLines,
  MemoryBudget,
  RawPair,
  RecordSink,
  RowTaker,
  SinkFactory,
  SinkSummary,
} from "@fanfold/records";
import {
  namedOutputsMax,
  placeholderPrefix,
  recordsName,
  recordsOf,
  skippedOutputName,
} from "@fanfold/records";
import type { Pace } from "../pace.js";
import { timeCheckOf } from "../program/converted-times.js";
import type { ProgramOutputs, RowOutput } from "../program/program.js";

export interface OutputFile extends SinkSummary {
  /**
   * `part` for the main output, `_records` for its typed records, `_skipped` for bad records, or the named
   * output's name.
   */
  readonly name: string;
  readonly kind: "part" | "records" | "skipped" | "named";
  /** Set by `runParts`. */
  readonly part?: number;
}

interface OpenOutput {
  readonly name: string;
  readonly kind: OutputFile["kind"];
  readonly spec: InternalWriterSpec;
  readonly sink: RecordSink;
}

/** Checks each row as it is written, before a trial buffers it, so that a refused row makes its input record a bad one. The error has the code of any other failure of a sink. */
export function withRowChecks(
  outputs: Pick<AttemptOutputs, "named">,
  checks: ReadonlyMap<string, (row: unknown) => void> | undefined,
): Pick<AttemptOutputs, "named"> {
  if (checks === undefined) return outputs;
  return {
    named(name) {
      const [output, check] = [outputs.named(name), checks.get(name)];
      if (check === undefined) return output;
      return {
        write(row) {
          try {
            check(row);
          } catch (thrown) {
            throw new FanfoldError("USER_CODE_FAILED", (thrown as Error).message, {
              details: { retry: "once" },
            });
          }
          output.write(row);
        },
      };
    },
  };
}

/** In a tabular format, rows that are key-value pairs are written like the pairs of a job. */
function rowWriterOf<Result>(writer: InternalWriterSpec, sink: RowTaker<Result>): (row: unknown) => Result {
  const isTable = writer.kind !== "records" && writerFacts[writer.kind].isTable;
  return (row) =>
    isTable && Array.isArray(row) && row.length === 2 ? sink.writePair(row[0], row[1]) : sink.writeValue(row);
}

export class AttemptOutputs {
  /** The number of pairs and values written so far. */
  records = 0;
  readonly #outputs: ProgramOutputs;
  readonly #sinks: SinkFactory;
  readonly #outputDir: string;
  readonly #memory: MemoryBudget;
  readonly #open: OpenOutput[] = [];
  readonly #named: Map<string, RowOutput> = new Map();
  #main: RecordSink | undefined;
  #checkPair: ReturnType<typeof timeCheckOf>;
  #records: RecordSink | undefined;
  #skipped: RecordSink | undefined;

  constructor(outputs: ProgramOutputs, sinks: SinkFactory, outputDir: string, memory: MemoryBudget) {
    this.#memory = memory;
    this.#outputs = outputs;
    this.#sinks = sinks;
    this.#outputDir = outputDir;
  }

  /** Loads the libraries of the outputs' formats. Await it before anything is opened or written. */
  load(): Promise<void> | undefined {
    const { main = jsonLines().writer, named = {}, rows, measured = main } = this.#outputs;
    return this.#sinks.load?.([
      main,
      measured,
      ...[...Object.values(named), ...rows].map(({ writer }) => writer),
    ]);
  }

  /**
   * Opens the main output, or the outputs of a pipeline's stage. Every task writes a file for each of them,
   * even if it has no rows.
   */
  openAll(collectRecords: boolean, hasPairs: boolean): void {
    const { main, rows, sinks } = this.#outputs;
    for (const { name, writer } of rows)
      if (isMergeOutput(name)) this.#openRows(name, { kind: "records" }, false);
      else this.#openRows(name, sinks.includes(name) ? { kind: "records" } : writer, collectRecords);
    if (main === undefined || !hasPairs) return;
    this.#main = this.#openSink("part", "part", main);
    this.#checkPair = timeCheckOf(main);
    if (collectRecords) this.#records = this.#openSink(recordsName, "records", { kind: "records" });
  }

  /** Whether the rows of an output go to the user's code, which gets class instances as they are. */
  takesObjects(name: string): boolean {
    return (
      this.#sinks.takesObjects ??
      this.#outputs.rows.some((each) => each.name === name && each.writer.kind === "own")
    );
  }

  beginFile(name: string, number: string): void {
    this.#open.find((output) => output.name === name)?.sink.beginFile?.(number);
  }

  /** Returns a function that gives a row's partition folder. If no real files are written, all rows have the same. */
  folderNamer(writer: WriterSpec): (row: unknown) => string {
    const namer = this.#sinks.folderNamer?.(writer);
    return namer === undefined ? () => "" : rowWriterOf(writer, namer);
  }

  /** Writes the rows to a temporary file in `dir`, and returns its size. */
  sizeOfFile(writer: WriterSpec, rows: readonly unknown[], dir: string): number | undefined {
    return this.#sinks.measure?.(writer, join(dir, "sample"), (sink) =>
      rows.forEach(rowWriterOf(writer, sink)),
    );
  }

  /** Opens an output of a pipeline. */
  #openRows(name: string, writer: InternalWriterSpec, collectRecords: boolean): void {
    const sink = this.#openSink(name, "named", writer);
    const records = collectRecords
      ? this.#openSink(recordsOf(name), "records", { kind: "records" })
      : undefined;
    const writeRow = rowWriterOf(writer, sink);
    const write = (row: unknown): void => {
      this.records += 1;
      writeRow(row);
      records?.writeValue(row);
    };
    const writeColumns = (batch: ColumnBatch): boolean => {
      const isWritten = sink.writeColumns!(batch);
      if (isWritten) this.records += batch.count;
      return isWritten;
    };
    const takesColumns = sink.writeColumns !== undefined && records === undefined;
    this.#named.set(name, takesColumns ? { write, writeColumns } : { write });
  }

  writePair(key: unknown, value: unknown): void {
    this.#checkPair?.(key, value);
    this.records += 1;
    this.#main!.writePair(key, value);
    if (this.#records !== undefined) this.#records.writePair(key, value);
  }

  /**
   * Whether pairs may be written without decoding: the main output supports that, and no typed copy of it is
   * written.
   */
  get takesRaw(): boolean {
    return this.#main?.writeRaw !== undefined && this.#records === undefined;
  }

  /** The layout in which many undecoded pairs may be written at once; `undefined` if they may not. */
  get gathers(): GatheredLayout | undefined {
    return this.takesRaw && this.#main?.writeGathered !== undefined ? this.#main.gathers : undefined;
  }

  /**
   * Writes `records` undecoded pairs from `bytes[start, end)`, which must have the layout given by `gathers`.
   */
  writeGathered(bytes: Buffer, start: number, end: number, records: number): void {
    this.#main!.writeGathered!(bytes, start, end, records);
    this.records += records;
  }

  /**
   * The format in which a kernel may write the main output's lines, for pairs of a string and an integer;
   * `undefined` if there is none, or a typed copy is written too.
   */
  get kernelLines(): KernelLines | undefined {
    return this.#records === undefined ? this.#main?.kernelLines : undefined;
  }

  /** Writes `lines` lines from `bytes[start, end)`, which must have the format given by `kernelLines`. */
  writeLines(bytes: Buffer, start: number, end: number, lines: number): void {
    this.#main!.writeLines!(bytes, start, end, lines);
    this.records += lines;
  }

  /**
   * Writes a pair without decoding it; requires `takesRaw`. Returns false, and writes nothing, if the pair
   * must be decoded.
   */
  writeRaw(pair: RawPair): boolean {
    if (this.#main?.writeRaw?.(pair) !== true) return false;
    this.records += 1;
    return true;
  }

  /**
   * Returns a named output. Its file is opened on first write.
   *
   * @throws `OUTPUT_NAME_INVALID`, `LIMIT_EXCEEDED`
   */
  named(name: string): RowOutput {
    const known = this.#named.get(name);
    if (known !== undefined) return known;
    const spec = this.#writerOf(name);
    if (this.#named.size >= namedOutputsMax) {
      throw new FanfoldError("LIMIT_EXCEEDED", `more than ${namedOutputsMax} named outputs in one task`);
    }
    let sink: RecordSink | undefined;
    const check = spec.kind === "records" ? undefined : timeCheckOf(spec);
    const output = {
      write: (value: unknown): void => {
        check?.(value);
        sink ??= this.#openSink(name, "named", spec);
        this.records += 1;
        sink.writeValue(value);
      },
    };
    this.#named.set(name, output);
    return output;
  }

  /**
   * Saves the description of a bad record. The file is opened on first write, and does not count as an output
   * of the job.
   */
  writeSkipped(record: unknown): void {
    this.#skipped ??= this.#openSink(skippedOutputName, "skipped", jsonLines().writer);
    this.#skipped.writeValue(record);
  }

  /** Closes all files. */
  async close(pace: Pace): Promise<OutputFile[]> {
    for (const { sink } of this.#open)
      if (sink.settled !== undefined) await sink.settled(() => pace.restWhenDue());
    const files: OutputFile[] = [];
    for (const { name, kind, spec, sink } of this.#open) {
      if (sink.hasNothing !== true) {
        files.push({ ...sink.close(), name, kind });
        continue;
      }
      sink.abort();
      const { fields } = this.#outputs.rows.find((each) => each.name === name) ?? {};
      const empty = await this.#sinks.writeEmpty?.(spec, join(this.#outputDir, name), fields);
      if (empty !== undefined) files.push({ ...empty, name: placeholderPrefix + name, kind });
    }
    return files;
  }

  /** Closes and removes all files. Never throws. */
  abort(): void {
    for (const { sink } of this.#open) sink.abort();
  }

  #openSink(name: string, kind: OutputFile["kind"], spec: InternalWriterSpec): RecordSink {
    const sink = this.#sinks.open(spec, join(this.#outputDir, name), this.#memory);
    this.#open.push({ name, kind, spec, sink });
    return sink;
  }

  #writerOf(name: unknown): InternalWriterSpec {
    if (typeof name !== "string" || !isOutputName(name)) {
      throw new FanfoldError("OUTPUT_NAME_INVALID", `${JSON.stringify(name)} is not a valid output name`);
    }
    const { sinks, named: declared } = this.#outputs;
    // Records for a sink must keep their types.
    if (sinks.includes(name)) return { kind: "records" };
    if (declared === undefined) return jsonLines().writer;
    if (Object.hasOwn(declared, name)) return declared[name]!.writer;
    const names = Object.keys(declared).join(", ");
    throw new FanfoldError(
      "OUTPUT_NAME_INVALID",
      `the job declares no output "${name}"; declared outputs: ${names}`,
    );
  }
}
