/** The records that a program gives to `runJob`. They are kept in temporary files, so that tasks can read them again. */
import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { fileRecords } from "@fanfold/formats";
import { FanfoldError, type FileBytes, type ReaderSpec } from "@fanfold/job";
import { decodeValue, encodeValue, type RecordSource } from "@fanfold/records";
import { outputError } from "@fanfold/stores";

/** The reader in the job's spec. Each file is a split, whatever the input's own format is. */
export const givenRecordsReader: ReaderSpec = { kind: "own", name: "records" };

const extension = ".fanfold-given";
/** The first bytes of a file, so that it is never mistaken for a compressed one. */
const magic = "given records\n";
/** Files start small, so that few records still use several slots, and double up to the usual size of a split. */
const fileBytes = { least: 64 * 1024, most: 16 * 1024 * 1024, filesPerSize: 4 } as const;

/** Writes the records to files in the new folder `dir`. @throws `VALUE_UNSUPPORTED`, `DISK_FULL`, what the iterable throws */
export async function writeGivenRecords(
  records: Iterable<unknown> | AsyncIterable<unknown>,
  {
    dir,
    name,
    signal,
  }: { readonly dir: string; readonly name: string; readonly signal?: AbortSignal | undefined },
): Promise<void> {
  let [frames, bytes, files, count]: [Uint8Array[], number, number, number] = [[], 0, 0, 0];
  const flush = async (): Promise<void> => {
    const path = join(dir, `${String(files++).padStart(8, "0")}${extension}`);
    await mkdir(dir, { recursive: true })
      .then(() => writeFile(path, Buffer.concat([Buffer.from(magic), ...frames])))
      .catch((error: unknown) => Promise.reject(outputError(path, error, "temporary files")));
    [frames, bytes] = [[], 0];
  };
  for await (const record of records) {
    signal?.throwIfAborted();
    const frame = frameOf(record, `record ${count++} of ${name}`);
    frames.push(frame);
    bytes += frame.length;
    const size = fileBytes.least * 2 ** Math.floor(files / fileBytes.filesPerSize);
    if (bytes >= Math.min(size, fileBytes.most)) await flush();
  }
  if (bytes > 0 || files === 0) await flush();
}

function frameOf(record: unknown, what: string): Buffer {
  try {
    const encoded = encodeValue(record);
    const frame = Buffer.allocUnsafe(4 + encoded.length);
    frame.set(encoded, frame.writeUInt32LE(encoded.length));
    return frame;
  } catch (error) {
    const { code, message } = FanfoldError.from(error, "VALUE_UNSUPPORTED");
    throw new FanfoldError(code, `The ${what} is not plain data: ${message}`);
  }
}

async function* read(file: FileBytes): AsyncGenerator<unknown> {
  const chunks: Uint8Array[] = [];
  for await (const chunk of file.chunks()) chunks.push(chunk);
  const bytes = Buffer.concat(chunks);
  for (let at = magic.length; at < bytes.length;) {
    const start = at + 4;
    at = start + bytes.readUInt32LE(at);
    yield decodeValue(bytes.subarray(start, at));
  }
}

/** Returns the reader of a task whose split has given records; `undefined` for any other task. */
export function givenRecordsAt(path: string | undefined): RecordSource | undefined {
  if (path?.endsWith(extension) !== true) return undefined;
  const source = fileRecords({ kind: "own", name: "records", read });
  return { batches: (split, memory) => source.batches(split, memory) };
}
