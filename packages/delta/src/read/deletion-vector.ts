/** Reads the set of a file's deleted rows ("Deletion Vector Format", and the portable format of Roaring bitmaps). */

import { crc32 } from "node:zlib";
import { uuidText } from "@fanfold/formats";
import { FanfoldError } from "@fanfold/job";
import { bytesOf, wholeFile } from "@fanfold/stores";
import { RowSet } from "@fanfold/tables";
import type { DeletionVector } from "../log/actions.js";
import { damaged, locationOf } from "../log/snapshot.js";

/** A deletion vector that can be read without knowing its table. */
export type LocatedVector = Pick<DeletionVector, "sizeInBytes" | "cardinality"> &
  ({ readonly inline: string } | { readonly path: string; readonly offset: number });

const uuidChars = 20;

export function located(
  root: string,
  { storageType, pathOrInlineDv: text, offset, sizeInBytes, cardinality }: DeletionVector,
): LocatedVector {
  const sizes = { sizeInBytes, cardinality };
  if (storageType === "i") return { inline: text, ...sizes };
  if (storageType === "p") return { path: locationOf(root, text), offset: offset ?? 1, ...sizes };
  if (storageType !== "u")
    throw new Error(`a deletion vector has the storage type ${JSON.stringify(storageType)}`);
  const [prefix, uuid] = [text.slice(0, -uuidChars), uuidText(fromZ85(text.slice(-uuidChars)))];
  return {
    path: `${root}/${prefix === "" ? "" : `${prefix}/`}deletion_vector_${uuid}.bin`,
    offset: offset ?? 1,
    ...sizes,
  };
}

/** Returns a test of whether a row of the file at `path` is deleted. @throws `INPUT_CORRUPT`, `INPUT_NOT_FOUND` */
export async function deletedRows(vector: LocatedVector, path: string): Promise<(row: number) => boolean> {
  try {
    const rows = new RowSet("inline" in vector ? fromZ85(vector.inline) : await storedBytes(vector));
    if (rows.count !== vector.cardinality)
      throw new Error(`it has ${rows.count} rows instead of ${vector.cardinality}`);
    return (row) => rows.has(row);
  } catch (error) {
    throw error instanceof FanfoldError
      ? error
      : damaged(path, `its deletion vector is damaged (${(error as Error).message})`);
  }
}

/** Reads a deletion vector from its file, where it is preceded by its size and followed by its checksum. */
async function storedBytes({
  path,
  offset,
  sizeInBytes,
}: Extract<LocatedVector, { path: string }>): Promise<Buffer> {
  const file = await wholeFile(path);
  const framed = await bytesOf({
    ...file,
    start: offset,
    end: Math.min(file.end, offset + 4 + sizeInBytes + 4),
  });
  const bytes = framed.subarray(4, -4);
  if (framed.readUInt32BE(0) !== sizeInBytes || framed.readUInt32BE(framed.length - 4) !== crc32(bytes))
    throw new Error(`the size or checksum in ${path} is wrong`);
  return bytes;
}

const z85 = "0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ.-:+=^!/*?&<>()[]{}@%$#";

function fromZ85(text: string): Buffer {
  const bytes = Buffer.alloc(Math.floor(text.length / 5) * 4);
  for (let at = 0; at < bytes.length / 4; at += 1) {
    const digits = [...text.slice(at * 5, at * 5 + 5)].map((digit) => z85.indexOf(digit));
    if (digits.includes(-1)) throw new Error("a deletion vector is not in Z85");
    bytes.writeUInt32BE(
      digits.reduce((value, digit) => value * 85 + digit),
      at * 4,
    );
  }
  return bytes;
}
