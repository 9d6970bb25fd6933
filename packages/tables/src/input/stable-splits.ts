/**
 * Splits for incremental runs, in which adding, changing or deleting a file leaves the splits of the other files as they are.
 *
 * A large file is split according to its own size only. A pack of small files ends at a file chosen by the
 * hash of its path, as in content-defined chunking, so a change to one file affects only its own pack and the
 * next.
 */
import { createHash } from "node:crypto";
import type { InputRange, Split } from "@fanfold/job";
import type { Steps } from "@fanfold/stores";

const mebibyte = 1024 * 1024;
/**
 * The smallest split size of an incremental run. It is larger than that of a plain run, so that files of a
 * few megabytes are not split further.
 */
const splitBytesLeast = 16 * mebibyte;
const splitBytesMost = 33 * mebibyte;
const splitsPerFile = 16;
/**
 * The maximum size of a split that combines small files, regardless of their hashes. The average one is much
 * smaller, so this limit is rarely reached.
 */
const packBytesMost = 64 * mebibyte;
const meanPackShare = 1 / 8;

interface SizedFile {
  readonly path: string;
  readonly bytes: number;
}

export interface StableSplits {
  splitBytesOf(fileBytes: number): number;
  pack<F extends SizedFile>(files: readonly F[], rangesOf: (file: F) => Iterable<InputRange>): Steps<Split[]>;
}

/** @param askedBytes the split size that the user has set */
export function stableSplits(fileCount: number, askedBytes: number | undefined): StableSplits {
  const bytesMax = askedBytes ?? packBytesMost;
  const meanFiles = meanFilesPerPack(fileCount);
  const endsPack = ({ path, bytes }: SizedFile): boolean =>
    meanFiles === 1 || drawOf(path) < 1 / meanFiles + bytes / (bytesMax * meanPackShare);
  return {
    splitBytesOf: (bytes) =>
      askedBytes ?? Math.min(Math.max(bytes / splitsPerFile, splitBytesLeast), splitBytesMost),
    *pack(files, rangesOf) {
      const splits: Split[] = [];
      let open: InputRange[] | undefined;
      let openBytes = 0;
      for (const file of files) {
        for (const range of rangesOf(file)) {
          const bytes = range.end - range.start;
          if (open === undefined || openBytes + bytes > bytesMax) {
            [open, openBytes] = [[], 0];
            splits.push({ ranges: open });
            yield;
          }
          open.push(range);
          openBytes += bytes;
          if (bytes < file.bytes || endsPack(file)) open = undefined;
        }
      }
      return splits;
    },
  };
}

/**
 * Returns how many small files share a split on average. There are only a few thresholds, because all
 * combined splits change when an input grows past one.
 */
function meanFilesPerPack(fileCount: number): number {
  if (fileCount <= 1_024) return 1;
  return fileCount <= 65_536 ? 32 : 512;
}

/** Hashes a path to a number from 0 to 1. */
export function drawOf(path: string): number {
  return createHash("sha1").update(path).digest().readUInt32LE() / 2 ** 32;
}
