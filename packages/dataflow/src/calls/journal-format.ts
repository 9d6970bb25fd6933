/**
 * The file names and the binary format of journals, version 1.
 *
 * A journal is a sequence of frames: the length and the CRC-32 of the body, then the body. A body is a row's key, the length of a note, the
 * note as JSON, and the result in the value codec. Numbers are 32 bits, little-endian. Reading ends at the first frame that is incomplete
 * or damaged.
 */
import { crc32 } from "node:zlib";
import type { ErrorReport } from "@fanfold/job";
import { valueBytesMax } from "@fanfold/records";
import { type KeyRange, keyBytes } from "./call-keys.js";

/** The outcome of one row. */
export interface Entry {
  readonly key: string;
  readonly result: Uint8Array;
  readonly note?: Note | undefined;
  /** Set for a frame whose note lacks `exact`. Its row may have had times that were cut to milliseconds. */
  readonly mayBeCut?: true;
}

export interface Note {
  /** The counters that the call has added to. */
  readonly counters?: Readonly<Record<string, number>> | undefined;
  /**
   * Set if the row was skipped because of this error, or got its result from `onError`. Such an entry counts only
   * for the attempt that wrote it, and for attempts that must reproduce its output.
   */
  readonly error?: ErrorReport | undefined;
}

const headBytes = 8;
const bodyBytesMin: number = keyBytes + 4;
const bodyBytesMax: number = 2 * valueBytesMax;

export function frameOf({ key, result, note, mayBeCut }: Entry): Buffer {
  const stored = mayBeCut ? note : { ...note, exact: 1 };
  const text = stored === undefined ? "" : JSON.stringify(stored);
  const noteBytes = Buffer.byteLength(text);
  const frame = Buffer.allocUnsafe(headBytes + bodyBytesMin + noteBytes + result.length);
  const body = frame.subarray(headBytes);
  body.write(key, "hex");
  body.writeUInt32LE(noteBytes, keyBytes);
  body.write(text, bodyBytesMin);
  body.set(result, bodyBytesMin + noteBytes);
  frame.writeUInt32LE(body.length, 0);
  frame.writeUInt32LE(crc32(body), 4);
  return frame;
}

function entryOf(body: Buffer): Entry {
  const end = bodyBytesMin + body.readUInt32LE(keyBytes);
  const { exact, ...rest } = JSON.parse(body.toString("utf8", bodyBytesMin, end) || "{}") as Note & {
    exact?: 1;
  };
  const note = Object.keys(rest).length === 0 ? undefined : rest;
  const result = new Uint8Array(body.buffer, body.byteOffset + end, body.length - end);
  return {
    key: body.toString("hex", 0, keyBytes),
    note,
    result,
    ...(exact === undefined && { mayBeCut: true }),
  };
}

/** Yields the intact entries at the start of a journal, some at a time. */
export async function* entriesOf(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<readonly Entry[]> {
  let held: Uint8Array[] = [];
  let [heldBytes, neededBytes] = [0, headBytes];
  for await (const chunk of chunks) {
    held.push(chunk);
    heldBytes += chunk.length;
    if (heldBytes < neededBytes) continue;
    const bytes = Buffer.concat(held);
    const entries: Entry[] = [];
    let [at, isDamaged] = [0, false];
    for (neededBytes = headBytes; at + headBytes <= bytes.length; neededBytes = headBytes) {
      const length = bytes.readUInt32LE(at);
      neededBytes = headBytes + length;
      isDamaged = length < bodyBytesMin || length > bodyBytesMax;
      if (isDamaged || at + neededBytes > bytes.length) break;
      const body = bytes.subarray(at + headBytes, at + neededBytes);
      isDamaged = crc32(body) !== bytes.readUInt32LE(at + 4);
      if (isDamaged) break;
      entries.push(entryOf(body));
      at += neededBytes;
    }
    yield entries;
    if (isDamaged) return;
    [held, heldBytes] = [[bytes.subarray(at)], bytes.length - at];
  }
}

/** The fields that are encoded in a journal's file name. File names sort by age. */
export interface JournalName extends KeyRange {
  readonly createdMs: number;
  /** The digest of the side values. The next three fields are digests of the code (`cached-code.ts`), the job's id and the attempt's name. */
  readonly sides: string;
  readonly code: string;
  readonly job: string;
  readonly attempt: string;
}

export function formatJournalName({
  createdMs,
  sides,
  first,
  last,
  code,
  job,
  attempt,
}: JournalName): string {
  const range = [first, last].map((prefix) => prefix.toString(16).padStart(8, "0")).join("-");
  return `${createdMs}-${sides}-${range}-${code}-${job}-${attempt}.journal`;
}

/** Parses a journal's file name; `undefined` if the file is not a journal. */
export function parseJournalName(name: string): JournalName | undefined {
  if (!/^\d+(?:-[\da-f]+){6}\.journal$/.test(name)) return undefined;
  const [created, sides = "", first = "", last = "", code = "", job = "", attempt = ""] = name.split(/[-.]/);
  const range = { first: Number.parseInt(first, 16), last: Number.parseInt(last, 16) };
  return { createdMs: Number(created), sides, ...range, code, job, attempt };
}

/** The name of the file in each cache folder that records which step and version the folder belongs to. */
export const labelName = "step.json";
