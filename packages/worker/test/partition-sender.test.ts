import { closeSync, mkdtempSync, openSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { SegmentSlice } from "@fanfold/dataflow";
import type { ShuffleReply } from "@fanfold/protocol";
import { afterEach, beforeEach, expect, it } from "vitest";
import { segmentFooter } from "../../dataflow/src/segment/segment-index.js";
import { createCopyPath, segmentIn } from "../src/disk/data-folder.js";
import { DiskCalls } from "../src/disk/disk-calls.js";
import { SegmentCache } from "../src/disk/segment-cache.js";
import { JobFolders } from "../src/job-folders.js";
import { inThisThread } from "../src/remote-calls.js";
import { sendPartition } from "../src/shuffle/partition-sender.js";
import { SegmentReceiver, type Unfetched } from "../src/shuffle/segment-receiver.js";

let dir: string;
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), "fanfold-sender-"));
});
afterEach(() => rmSync(dir, { recursive: true, force: true }));

const attemptOf = (task: number) => ({ jobId: "j", stage: 0, task, attempt: 1, epoch: 1 });
const partOf = (task: number, bytes: number): Buffer => Buffer.alloc(bytes, `part of ${task}`);

/** Writes one segment per size, with that many bytes in its second partition. `undefined` leaves the segment out. */
function write(sizes: readonly (number | undefined)[]): void {
  for (const [task, bytes] of sizes.entries()) {
    if (bytes === undefined) continue;
    const footer = segmentFooter({
      ends: [3, 3 + bytes],
      records: [1, 1],
      dataBytes: 3 + bytes,
      digest: Buffer.alloc(32),
    });
    writeFileSync(
      createCopyPath(dir, attemptOf(task)),
      Buffer.concat([Buffer.from("abc"), partOf(task, bytes), footer]),
    );
  }
}

async function fetchAll(tasks: number, cache: SegmentCache) {
  const entries = Array.from({ length: tasks }, (_, task) => ({
    ...attemptOf(task),
    holder: 0,
    path: "",
    bytes: 0,
  }));
  const path = join(dir, "fetched");
  const target = {
    path,
    file: openSync(path, "w"),
    slices: [] as SegmentSlice[],
    failures: [] as Unfetched[],
    memory: { freeBytes: 1 << 20 },
  };
  const receiver = new SegmentReceiver(entries, target, (error) => expect(error).toBeUndefined());
  const counts = { messages: 0, turns: 0 };
  const send = (reply: ShuffleReply): void => {
    counts.messages += 1;
    receiver.take(reply);
  };
  const nextTurn = async (): Promise<void> => void counts.turns++;
  const outputs = entries.map(({ task }) => [task, 1, 1] as const);
  await sendPartition(
    { type: "fetch", link: "l", node: "n", jobId: "j", stage: 0, partition: 1, outputs },
    { send, drained: () => Promise.resolve(), isOpen: true },
    { folders: new JobFolders(dir, inThisThread(new DiskCalls(dir, cache))), nextTurn },
  );
  closeSync(target.file);
  const file = readFileSync(path);
  const parts = new Map(
    target.slices.map(({ start, end, order, cached }) => {
      const part = file.subarray(start, end);
      if (cached !== undefined)
        expect(cached.bytes.subarray(start - cached.start, end - cached.start).equals(part)).toBe(true);
      return [order, part];
    }),
  );
  return { ...counts, parts, missing: target.failures.map(({ entry }) => entry.task) };
}

it.each([0, 4_000, 1 << 26])(
  "sends parts of all sizes whole and in order, with a cache of %i bytes",
  async (bytesMax) => {
    const sizes = [5, 0, 700_000, undefined, 700_000, 9, 2_500_000, 0, 1 << 20, 17];
    write(sizes);
    const cache = new SegmentCache(bytesMax);
    for (const _time of ["cold", "warm"]) {
      const { parts, missing } = await fetchAll(sizes.length, cache);
      expect(missing).toEqual([3]);
      for (const [task, bytes] of sizes.entries())
        if (bytes !== undefined)
          expect(parts.get(task)?.equals(partOf(task, bytes)), `task ${task}`).toBe(true);
    }
  },
);

it("gives the daemon turns while it reads many files, and later answers from memory in three messages", async () => {
  write(new Array(320).fill(20));
  const cache = new SegmentCache();
  expect((await fetchAll(320, cache)).turns).toBe(10);
  rmSync(join(dir, "jobs"), { recursive: true });
  expect(await fetchAll(320, cache)).toMatchObject({ messages: 3, missing: [] });
  cache.forget("j", 0);
  expect((await fetchAll(320, cache)).missing).toHaveLength(320);
});

it("does not follow a link that has replaced a segment since its index was read", async () => {
  write([100_000]);
  const cache = new SegmentCache();
  await fetchAll(1, cache);
  const path = segmentIn(dir, attemptOf(0));
  writeFileSync(join(dir, "secret"), Buffer.alloc(200_000));
  rmSync(path);
  symlinkSync(join(dir, "secret"), path);
  expect((await fetchAll(1, cache)).missing).toEqual([0]);
});
