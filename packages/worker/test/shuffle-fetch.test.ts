/** What a reader makes of what holders send, and of errors that come from it. */
import { existsSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type ErrorCode, FanfoldError } from "@fanfold/job";
import { frameBytesMax, holderCodec, type ShuffleReply, type ShuffleRequest } from "@fanfold/protocol";
import type { AttemptId } from "@fanfold/scheduler";
import { type Listener, listen, type Route, systemSurroundings } from "@fanfold/transport";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { segmentFooter } from "../../dataflow/src/segment/segment-index.js";
import { SegmentCache } from "../src/disk/segment-cache.js";
import { FetchSnapshot } from "../src/shuffle/fetch-snapshot.js";
import { KnownSegments } from "../src/shuffle/known-segments.js";
import { asFetchFailure, type FetchRequest, fetchSegments } from "../src/shuffle/shuffle-fetch.js";
import { shufflePath } from "../src/shuffle/shuffle-holder.js";

const token = "a-token-for-tests-only";
const attempt: AttemptId = { jobId: "job-1", stage: 0, task: 3, attempt: 1, epoch: 7 };
const entry = { task: 3, attempt: 1, epoch: 7, holder: 0, path: "/nowhere", bytes: 5 };

const read = { stage: 0, tasks: 1, partition: 0 };

let workDir: string;
let request: Omit<FetchRequest, "known">;

beforeEach(() => {
  workDir = mkdtempSync(join(tmpdir(), "fanfold-fetch-"));
  const snapshot = new FetchSnapshot({ id: "w1/r", worker: "w1", bornAfter: [] }, attempt, () => undefined);
  const { signal } = new AbortController();
  const { network } = systemSurroundings;
  request = { jobId: "job-1", cache: new SegmentCache(), read, workDir, signal, network, snapshot };
});

afterEach(() => rmSync(workDir, { recursive: true, force: true }));

/** Answers every fetch with this. */
async function playedHolder(replies: readonly ShuffleReply[]): Promise<Listener> {
  const route: Route = {
    path: shufflePath,
    token,
    access: "fetch",
    accept: (upgrade) =>
      upgrade<ShuffleRequest, ShuffleReply>(holderCodec, (link) => {
        link.send({ type: "holderHello", snapshots: [] });
        return {
          onMessage: ({ type }) => {
            if (type === "fetch") for (const reply of replies) link.send(reply);
          },
          onClose: () => undefined,
        };
      }),
  };
  return await listen({ frameBytesMax }, [route]);
}

describe("segments that one holder sends", () => {
  const segment = (bytes: number): ShuffleReply => ({ type: "segments", sizes: [bytes], records: 1 });
  const chunk = (text: string): ShuffleReply => ({ type: "chunk", data: Buffer.from(text) });

  test("are told apart by the order they were asked for, empty ones too", async () => {
    const holder = await playedHolder([segment(0), segment(5), chunk("ab"), chunk("cde"), { type: "done" }]);
    const holders = [{ shuffleUrl: holder.url, isLocal: false, token }];
    const entries = [entry, { ...entry, task: 4 }];
    const slices = await fetchSegments({ ...request, known: new KnownSegments(2, { holders, entries }) });
    expect(slices).toMatchObject([
      { order: 3, start: 0, end: 0 },
      { order: 4, start: 0, end: 5 },
    ]);
    expect(readFileSync(slices[1]?.path ?? "", "utf8")).toBe("abcde");
    await holder.close();
  });

  test("have failed where the holder says that it is done, and has not sent them", async () => {
    const holder = await playedHolder([segment(1_000), chunk("ab"), { type: "done" }]);
    const holders = [{ shuffleUrl: holder.url, isLocal: false, token }];
    const fetching = fetchSegments({
      ...request,
      known: new KnownSegments(1, { holders, entries: [entry] }),
    });
    await expect(fetching).rejects.toMatchObject({ missing: [{ task: 3 }] });
    await holder.close();
  });

  test.runIf(existsSync("/dev/full"))("are not blamed for the reader's full disk", async () => {
    const holder = await playedHolder([segment(2), chunk("ab"), { type: "done" }]);
    const holders = [{ shuffleUrl: holder.url, isLocal: false, token }];
    symlinkSync("/dev/full", join(workDir, "fetched-1-0"));
    const fetching = fetchSegments({
      ...request,
      known: new KnownSegments(1, { holders, entries: [entry] }),
    });
    await expect(fetching).rejects.toMatchObject({ code: "DISK_FULL" });
    await holder.close();
  });

  test("fail alone when others of the same holder could be had", async () => {
    const error = { code: "SEGMENT_UNAVAILABLE", message: "gone" } as const;
    const missing = { type: "missing", attempt, error } as const;
    const holder = await playedHolder([segment(2), chunk("ab"), missing, { type: "done" }]);
    const holders = [{ shuffleUrl: holder.url, isLocal: false, token }];
    const entries = [entry, { ...entry, task: 4 }];
    const fetching = fetchSegments({ ...request, known: new KnownSegments(2, { holders, entries }) });
    await expect(fetching).rejects.toMatchObject({
      missing: [{ task: 4 }],
      report: { message: expect.stringContaining("gone") },
    });
    await holder.close();
  });
});

test.each([
  ["is cached", new SegmentCache()],
  ["does not fit the cache", new SegmentCache(0)],
])("a small part of a local segment that %s is given to the merge in memory", async (_how, cache) => {
  const path = join(workDir, "segment");
  const footer = segmentFooter({ ends: [2, 5], records: [1, 1], dataBytes: 5, digest: Buffer.alloc(32) });
  writeFileSync(path, Buffer.concat([Buffer.from("abcde"), footer]));
  const holders = [{ shuffleUrl: undefined, isLocal: true, token }];
  const known = new KnownSegments(1, { holders, entries: [{ ...entry, path }] });
  const [slice] = await fetchSegments({ ...request, cache, read: { ...read, partition: 1 }, known });
  expect(slice).toMatchObject({ path, start: 2, end: 5 });
  expect(slice?.cached?.bytes.toString("utf8", 2 - slice.cached.start)).toBe("cde");
});

describe("an error of a reduce attempt", () => {
  const slice = { path: "/fetched", start: 0, end: 5, order: 3 };
  const known = new KnownSegments(1, { holders: [], entries: [entry] });
  known.take(new Map());
  const damaged = (path: string, mapTask: number, code: ErrorCode = "SEGMENT_CORRUPT"): FanfoldError =>
    new FanfoldError(code, "a block is damaged", { details: { path, mapTask } });

  test("is a failed fetch when it comes from a segment that was fetched, and names which", () => {
    const failure = asFetchFailure(damaged("/fetched", 3), [slice], { read, known });
    expect(failure?.missing).toEqual([{ stage: 0, task: 3, attempt: 1, epoch: 7 }]);
  });

  test("is the task's own when it comes from elsewhere: its code, its spills", () => {
    const own = [
      new Error("thrown by user code"),
      damaged("/fetched", 3, "USER_CODE_FAILED"),
      damaged("/spilled", 3),
      damaged("/fetched", 4),
    ];
    for (const error of own) expect(asFetchFailure(error, [slice], { read, known })).toBeUndefined();
  });
});
