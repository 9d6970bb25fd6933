/** Reads and writes files with the functions of a custom format. */

import {
  describeThrown,
  FanfoldError,
  type FileBytes,
  isByteArray,
  type OwnReaderSpec,
  type OwnWriterSpec,
} from "@fanfold/job";
import type { RecordBatch, RecordSink, SinkSummary } from "@fanfold/records";
import type { ByteReader, InputFile } from "@fanfold/stores";
import { OutputFile, recordTooLarge } from "@fanfold/stores";
import type { FormatReader, FormatWriter } from "../format.js";
import { textOutput } from "../output-compression.js";

export const ownReader: FormatReader<OwnReaderSpec> = {
  read: (spec, input, { recordBytesMax, blockBytes }) =>
    ownRecordBatches(spec, { ...input, wholeBytesMax: recordBytesMax, chunkBytes: blockBytes }),
};

export const ownWriter: FormatWriter<OwnWriterSpec> = {
  // Only the last part of an extension is published, and `.a.gz` must not pass for a compressed `.a` file.
  open: (spec, fileStem) =>
    new OwnSink(fileStem + spec.extension.slice(spec.extension.lastIndexOf(".")), spec),
};

const chunkBytesDefault = 256 * 1024;
/** The records per batch. Larger batches would only keep garbage alive longer. */
const batchRecords = 256;

interface OwnInput {
  readonly file: InputFile;
  readonly bytes: ByteReader;
  /** The size limit for a file that the format reads whole. */
  readonly wholeBytesMax: number;
  readonly chunkBytes?: number | undefined;
}

/** @throws `USER_CODE_FAILED` for what the format's `read` throws, `RECORD_TOO_LARGE` */
async function* ownRecordBatches(
  { name, read }: OwnReaderSpec,
  input: OwnInput,
): AsyncGenerator<RecordBatch, void, undefined> {
  const { path } = input.file.range;
  if (read === undefined) throw new FanfoldError("INTERNAL", `the format ${name} is missing its functions`);
  const bytes = fileBytesOf(input);
  const batchOf = (records: readonly unknown[]): RecordBatch => {
    const offset = bytes.position;
    return { path, records, offsetOf: () => offset, inputBytes: input.file.takeBytesRead() };
  };
  let records: unknown[] = [];
  const given = userCall(`read of the format ${name}`, path, () => read(bytes));
  const iterator = Symbol.asyncIterator in given ? given[Symbol.asyncIterator]() : given[Symbol.iterator]();
  for (;;) {
    const next = await Promise.resolve()
      .then(() => iterator.next())
      .catch((thrown: unknown) => {
        throw failed(`read of the format ${name}`, path, thrown);
      });
    if (next.done === true) break;
    records.push(next.value);
    if (records.length < batchRecords) continue;
    yield batchOf(records);
    records = [];
  }
  yield batchOf(records);
}

/**
 * Returns the `FileBytes` that a custom format reads. Its functions do not use `this`, because users often
 * destructure them.
 */
function fileBytesOf({
  file,
  bytes,
  wholeBytesMax,
  chunkBytes = chunkBytesDefault,
}: OwnInput): FileBytes & { position: number } {
  const { path } = file.range;
  async function* chunks(): AsyncGenerator<Uint8Array, void, undefined> {
    for (;;) {
      const chunk = Buffer.allocUnsafeSlow(chunkBytes);
      const count = await bytes.read(chunk, 0, chunk.length);
      if (count === 0) return;
      read.position += count;
      yield chunk.subarray(0, count);
    }
  }
  async function text(): Promise<string> {
    const all: Uint8Array[] = [];
    for await (const chunk of chunks()) {
      if (read.position > wholeBytesMax) throw recordTooLarge(path, 0, wholeBytesMax);
      all.push(chunk);
    }
    return new TextDecoder("utf-8").decode(Buffer.concat(all));
  }
  const read = { path, chunks, text, position: 0 };
  return read;
}

class OwnSink implements RecordSink {
  readonly #writer: OwnWriterSpec;
  readonly #file: OutputFile;

  constructor(path: string, writer: OwnWriterSpec) {
    this.#writer = writer;
    this.#file = new OutputFile(...textOutput(path, writer));
    this.#file.writeText(writer.head);
  }

  writePair(key: unknown, value: unknown): void {
    const { name, write } = this.#writer;
    const written = userCall(`write of the format ${name}`, this.#file.path, () => write(value, key));
    if (typeof written === "string") this.#file.writeRecord(written);
    else if (isByteArray(written)) {
      const bytes = Buffer.from(written.buffer, written.byteOffset, written.byteLength);
      this.#file.writeRange(bytes, 0, bytes.length, 1);
    } else {
      const message = `write of the format ${name} must return a string or bytes, not ${typeof written}`;
      throw new FanfoldError("USER_CODE_FAILED", message);
    }
  }

  writeValue(value: unknown): void {
    this.writePair(undefined, value);
  }

  flush(): void {
    this.#file.flush();
  }

  settled(): Promise<void> {
    return this.#file.settled();
  }

  close(): SinkSummary {
    this.#file.writeText(this.#writer.tail);
    return this.#file.close();
  }

  abort(): void {
    this.#file.abort();
  }
}

function userCall<T>(what: string, path: string, call: () => T): T {
  try {
    return call();
  } catch (thrown) {
    throw failed(what, path, thrown);
  }
}

function failed(what: string, path: string, thrown: unknown): FanfoldError {
  if (thrown instanceof FanfoldError) return thrown;
  const message = `${what} threw ${describeThrown(thrown)}, in ${path}`;
  return new FanfoldError("USER_CODE_FAILED", message, { details: { path, retry: "once" }, cause: thrown });
}
