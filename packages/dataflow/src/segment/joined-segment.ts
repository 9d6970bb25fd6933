/**
 * Concatenates the segments that a task wrote for several exchanges into one file. The partitions of each
 * segment follow those of the previous one. A task thus has a single output file, however many steps read it,
 * and that file is served, copied or lost as a whole.
 */

import { createHash } from "node:crypto";
import { openSync, readSync } from "node:fs";
import { descriptor } from "@fanfold/records";
import { readError } from "./disk-error.js";
import { FileOutput } from "./file-output.js";
import { readSegmentIndex, segmentFooter } from "./segment-index.js";
import type { SegmentSummary } from "./segment-writer.js";
import { heldSegment, removeSegment } from "./work-area.js";

const chunkBytes = 1024 * 1024;

/** Writes the file and removes the parts. @throws `OUTPUT_UNWRITABLE`, `DISK_FULL`, `SEGMENT_UNAVAILABLE` */
export function joinSegments(parts: readonly SegmentSummary[], path: string): SegmentSummary {
  const output = new FileOutput(path);
  try {
    const ends: number[] = [];
    const records: number[] = [];
    const digest = createHash("sha256");
    for (const part of parts) {
      const index = readSegmentIndex(part.path);
      const start = output.bytes;
      const ranges = Array.from({ length: index.partitions }, (_, partition) => index.partition(partition));
      for (const range of ranges) {
        ends.push(start + range.offset + range.bytes);
        records.push(range.records);
      }
      const last = ranges.at(-1);
      const [held, bytes] = [heldSegment(part.path), last === undefined ? 0 : last.offset + last.bytes];
      if (held === undefined) appendFile(output, part.path, bytes);
      else output.append(held, 0, bytes);
      digest.update(part.digest);
      removeSegment(part.path);
    }
    const sum = digest.digest();
    const footer = segmentFooter({ ends, records, dataBytes: output.bytes, digest: sum });
    output.append(footer, 0, footer.length);
    output.close();
    return {
      path,
      bytes: output.bytes,
      records: parts.reduce((total, part) => total + part.records, 0),
      partitions: ends.length,
      digest: sum.toString("hex"),
    };
  } catch (thrown) {
    output.abort();
    throw thrown;
  }
}

function appendFile(output: FileOutput, path: string, bytes: number): void {
  const chunk = Buffer.allocUnsafe(Math.min(bytes, chunkBytes));
  using file = descriptor(openSync(path, "r"));
  try {
    for (let done = 0; done < bytes;) {
      const read = readSync(file.fd, chunk, 0, Math.min(chunk.length, bytes - done), done);
      if (read === 0) throw new Error("the file ended early");
      output.append(chunk, 0, read);
      done += read;
    }
  } catch (thrown) {
    throw readError(thrown, path);
  }
}
