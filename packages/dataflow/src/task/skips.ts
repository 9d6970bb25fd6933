/**
 * Counts, saves and limits the bad records that an attempt skips. As with all output, only those of the
 * winning attempt count.
 */
import { createHash } from "node:crypto";
import {
  FanfoldError,
  hashOf,
  type SkipDigest,
  type Skipped,
  userStack,
  withoutQuery,
  withSkipDigests,
} from "@fanfold/job";
import type { LineNumbers } from "@fanfold/records";
import { skipMessageMax, skipsNamedMax } from "@fanfold/records";
import type { AttemptOutputs } from "./attempt-outputs.js";

/** Summary of a task's skipped records. */
export interface SkipSummary {
  readonly count: number;
  /** How many of them are whole files. */
  readonly files?: number;
  /** The paths of the first few of those files. */
  readonly paths?: readonly string[];
  /** Descriptions of the first few. */
  readonly first: readonly string[];
}

/** Takes the skipped records of a run in the calling process. */
export interface SkipListener {
  /** Set if the input is an array or an iterable, whose offsets count rows. */
  readonly countsRows: boolean;
  /** Returns the error with the number of a line or a row in place of its offset. */
  placed(error: FanfoldError, unit: "line" | "row", number: number): FanfoldError;
  take(skipped: Skipped, unit: "record" | "file"): void;
}

export interface SkipOptions {
  readonly listener?: SkipListener | undefined;
  /** The limit for the whole job, which one attempt must not exceed either. */
  readonly max: number;
  /** The same for files. */
  readonly filesMax?: number | undefined;
  readonly stage: "sample" | "map" | "reduce";
  readonly task: number;
  /** The first step of a pipeline's stage. Stages with the same one read the same rows. */
  readonly head?: number | undefined;
  /** Whether offsets count rows instead of bytes, as in Parquet. */
  readonly countsRows?: boolean;
}

interface FilePlace {
  readonly path: string;
  readonly offset: number;
}

/** The position of a record: an offset in a file, or a key of a partition. Only a listener gets `row`. */
export type SkipPlace = Pick<Skipped, "row"> &
  (FilePlace | { readonly partition: number; readonly key: unknown; readonly isShortened?: true });

/** A record beyond the limit is named in the error, but is not skipped. */
type Untold = FilePlace & Skipped & { readonly isSkipped: boolean };

export class Skips {
  /** The sum of the hashes of the skipped places. */
  hash = 0;
  readonly #options: SkipOptions;
  /**
   * The outputs that save skipped records. Absent in a sample task, which saves and counts nothing because
   * its records are read again.
   */
  readonly #outputs: AttemptOutputs | undefined;
  readonly #first: string[] = [];
  /**
   * Skipped records from input files that are not saved yet, because their line numbers must be looked up
   * first.
   */
  #unsaved: (FilePlace & { readonly code: string })[] = [];
  /** The same records for the listener. */
  readonly #untold: Untold[] = [];
  readonly #digests = new Map<string, SkipDigest>();
  readonly #paths: string[] = [];
  #count = 0;
  #files = 0;

  constructor(options: SkipOptions, outputs: AttemptOutputs | undefined) {
    this.#options = options;
    this.#outputs = outputs;
  }

  get summary(): SkipSummary {
    return {
      count: this.#count + this.#files,
      ...(this.#files > 0 && { files: this.#files, paths: [...this.#paths] }),
      first: this.#first.map((text, n) =>
        n === 0 ? withSkipDigests(text, [...this.#digests.values()]) : text,
      ),
    };
  }

  /**
   * Skips one record. An async step passes its own name as `stage`.
   * @throws `SKIP_LIMIT_EXCEEDED` if this exceeds the job's limit
   */
  add({ row, ...place }: SkipPlace, error: FanfoldError, stage: string = this.#options.stage): void {
    if (this.#outputs === undefined) return;
    this.#count += 1;
    this.hash = (this.hash + hashOf(place, 0)) | 0;
    const message = this.#messageOf(place, error).slice(0, skipMessageMax);
    const { max, task, listener, head } = this.#options;
    const [told, isSkipped] = [{ error, ...(row !== undefined && { row }) }, this.#count <= max];
    if (listener !== undefined && "path" in place) this.#untold.push({ ...place, ...told, isSkipped });
    else this.#name(error.code, message);
    if (!isSkipped) throw this.#tooMany(stage, { what: "records", count: this.#count, max });
    if (!("path" in place)) listener?.take(told, "record");
    const at = this.#userLine(error);
    if ("path" in place) this.#addToDigest("records", error.code, `${place.path} ${place.offset} ${message}`);
    // Two stages that read one shuffle may share only some of their steps, so each line of code has its own digest.
    else if (head !== undefined)
      this.#addToDigest("records", `${error.code} ${at}`, `${head} ${hashOf(place, 0)} ${message}`);
    const reason = { code: error.code, message, ...(at === undefined ? {} : { at }) };
    if ("path" in place) this.#unsaved.push({ ...place, ...reason });
    else this.#outputs.writeSkipped({ stage, task, ...place, ...reason });
  }

  /** Skips a whole file. @throws `SKIP_LIMIT_EXCEEDED` */
  addFile(path: string, error: FanfoldError): void {
    if (this.#outputs === undefined) return;
    const { code, message: text } = error;
    this.#files += 1;
    if (this.#paths.length < skipsNamedMax) this.#paths.push(withoutQuery(path).slice(0, skipMessageMax));
    this.#addToDigest("files", "", path);
    const message = withoutQuery(path, text).slice(0, skipMessageMax);
    this.#name(code, message);
    const { filesMax: max = 0, stage, task } = this.#options;
    if (this.#files > max) throw this.#tooMany(stage, { what: "files", count: this.#files, max });
    this.#outputs.writeSkipped({ stage, task, path: withoutQuery(path), isWholeFile: true, code, message });
    this.#options.listener?.take({ path: withoutQuery(path), error }, "file");
  }

  /**
   * Saves the records from input files that were skipped since the last call, with line numbers if available.
   */
  async save(lines: LineNumbers | undefined): Promise<void> {
    if (this.#unsaved.length === 0) return;
    const records = this.#unsaved.sort((a, b) => a.offset - b.offset);
    this.#unsaved = [];
    const { stage, task } = this.#options;
    const untold = this.#takeUntold();
    for (const [n, { path, offset, ...reason }] of records.entries()) {
      const line = await lines?.at(path, offset);
      const place = { path: withoutQuery(path), offset, ...(line === undefined ? {} : { line }) };
      this.#outputs!.writeSkipped({ stage, task, ...place, ...reason });
      if (n < untold.length) this.#tell(untold[n]!, line);
    }
  }

  /** Gives the listener the records that were skipped before a failure, and returns the error to throw. */
  async failure(thrown: unknown, lines: LineNumbers | undefined): Promise<unknown> {
    const untold = this.#takeUntold();
    for (const record of untold) this.#tell(record, await lines?.at(record.path, record.offset));
    if (untold.every(({ isSkipped }) => isSkipped)) return thrown;
    const { stage, max } = this.#options;
    return this.#tooMany(stage, { what: "records", count: this.#count, max });
  }

  #takeUntold(): readonly Untold[] {
    return this.#untold.splice(0).sort((a, b) => a.offset - b.offset);
  }

  #tell({ path, offset, isSkipped, ...told }: Untold, lineInText: number | undefined): void {
    const listener = this.#options.listener!;
    const countsRows = listener.countsRows || this.#options.countsRows;
    const line = countsRows ? offset + 1 : lineInText;
    const error =
      line === undefined ? told.error : listener.placed(told.error, countsRows ? "row" : "line", line);
    this.#name(error.code, error.message);
    const file = listener.countsRows ? {} : { path: withoutQuery(path) };
    if (isSkipped) listener.take({ ...file, ...(line !== undefined && { line }), ...told, error }, "record");
  }

  #name(code: string, message: string): void {
    if (this.#first.length < skipsNamedMax) this.#first.push(`${code}: ${message.slice(0, skipMessageMax)}`);
  }

  #addToDigest(unit: SkipDigest["unit"], code: string, place: string): void {
    const { count = 0, hash = "" } = this.#digests.get(code) ?? {};
    const next = createHash("sha256")
      .update(hash + place)
      .digest("hex")
      .slice(0, 16);
    this.#digests.set(code, { unit, count: count + 1, hash: next });
  }

  #messageOf(place: SkipPlace, { message }: FanfoldError): string {
    if (!("path" in place)) return message;
    const { path, offset } = place;
    const inRows = (): string =>
      message.replace(`record ${path} byte ${offset}`, () => `row ${offset + 1} of ${path}`);
    return withoutQuery(path, this.#options.countsRows === true ? inRows() : message);
  }

  /** Returns the stack frame of user code that threw. */
  #userLine(error: FanfoldError): string | undefined {
    if (error.code !== "USER_CODE_FAILED" || error.causeStack === undefined) return undefined;
    const frame = /^\s+at (.*)$/m.exec(userStack(error.causeStack));
    return frame?.[1];
  }

  #tooMany(
    stage: string,
    { what, count, max }: { readonly what: string; readonly count: number; readonly max: number },
  ): FanfoldError {
    const { task } = this.#options;
    const message =
      `more than ${max} bad ${what}: ${count} in ${stage} task ${task} alone; the first ones are\n` +
      this.#first.map((text) => `  ${text}`).join("\n");
    return new FanfoldError("SKIP_LIMIT_EXCEEDED", message, {
      details: { max, count, stage, task },
    });
  }
}
