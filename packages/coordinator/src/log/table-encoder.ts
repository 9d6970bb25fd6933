/**
 * Encodes the job table for snapshots of the log. Splits are most of a large job and never change, so they are encoded as
 * they arrive, and a snapshot only copies their bytes. The result is the msgpack of `toSnapshot()`.
 */
import type { Split } from "@fanfold/job";
import { encodePlain } from "@fanfold/protocol";
import type { JobTable } from "@fanfold/scheduler";

const splitsPerBlock = 1_000;
/** The length of msgpack's header for a list of 16 to 65,535 items. */
const blockHeaderBytes = 3;
const [array32, map32] = [0xdd, 0xdf];

const known = new WeakMap<readonly Split[], Uint8Array[]>();

/** Encodes the full blocks that were appended to a job's splits since the last call, and returns all blocks. */
export function encodeSplitBlocks(splits: readonly Split[]): readonly Uint8Array[] {
  const blocks = known.getOrInsert(splits, []);
  for (let end = (blocks.length + 1) * splitsPerBlock; end <= splits.length; end += splitsPerBlock)
    blocks.push(encodePlain(splits.slice(end - splitsPerBlock, end)).subarray(blockHeaderBytes));
  return blocks;
}

export function encodeTable(table: JobTable): Uint8Array {
  const snapshot = table.toSnapshot();
  if (snapshot.jobs.every(({ splits }) => splits.length < splitsPerBlock)) return encodePlain(snapshot);
  const jobs = snapshot.jobs.flatMap((job) => {
    const blocks = encodeSplitBlocks(table.job(job.id)!.splits);
    if (blocks.length === 0) return [encodePlain(job)];
    const rest = job.splits.slice(blocks.length * splitsPerBlock).map(encodePlain);
    return recordWith(job, "splits", [header(array32, job.splits.length), ...blocks, ...rest]);
  });
  return Buffer.concat(recordWith(snapshot, "jobs", [header(array32, snapshot.jobs.length), ...jobs]));
}

/** Encodes a record, one of whose fields is encoded already. */
function recordWith<R extends object>(
  record: R,
  field: keyof R,
  encoded: readonly Uint8Array[],
): Uint8Array[] {
  const entries = Object.entries(record);
  return [
    header(map32, entries.length),
    ...entries.flatMap(([name, value]) => [
      encodePlain(name),
      ...(name === field ? encoded : [encodePlain(value)]),
    ]),
  ];
}

function header(type: number, count: number): Uint8Array {
  return Uint8Array.of(type, count >>> 24, count >>> 16, count >>> 8, count);
}
