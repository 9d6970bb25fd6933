/** Concatenates the part files of an output into one stream. */
import { createReadStream } from "node:fs";
import { FanfoldError } from "@fanfold/job";

/**
 * Yields the content of all files in order, with the CSV header only once.
 * @throws `USAGE` before any content if the headers differ
 */
export async function* joinedParts(paths: readonly string[]): AsyncGenerator<Buffer> {
  const [first, ...others] = paths;
  if (first === undefined) return;
  const start = first.endsWith(".csv") && others.length > 0 ? (await sharedHeader(first, others)).length : 0;
  yield* bytesOf(first, 0);
  for (const path of others) yield* bytesOf(path, start);
}

function bytesOf(path: string, start: number): AsyncIterable<Buffer> {
  return createReadStream(path, { start }) as AsyncIterable<Buffer>;
}

async function sharedHeader(first: string, others: readonly string[]): Promise<Buffer> {
  const header = await headerOf(first);
  for (const path of others) {
    const other = await headerOf(path);
    if (other.equals(header)) continue;
    const shown = [header, other].map((bytes) => JSON.stringify(bytes.toString().trim())).join(" and ");
    const message = `The CSV files have different headers, ${shown}: declare the columns with csv({ columns }), or give --out a folder.`;
    throw new FanfoldError("USAGE", message);
  }
  return header;
}

/** Returns the header row of a CSV file. A newline inside quotes is part of a column name. */
async function headerOf(path: string): Promise<Buffer> {
  const bytes: number[] = [];
  let isQuoted = false;
  for await (const chunk of bytesOf(path, 0)) {
    for (const byte of chunk) {
      bytes.push(byte);
      if (byte === quote) isQuoted = !isQuoted;
      if (byte === lineFeed && !isQuoted) return Buffer.from(bytes);
    }
  }
  return Buffer.from(bytes);
}

const quote = 34;
const lineFeed = 10;
