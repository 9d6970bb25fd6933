import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setImmediate as nextTurn } from "node:timers/promises";
import { ClusterHistory, type StoredHistory } from "@fanfold/history";
import { afterAll, describe, expect, it } from "vitest";
import { encode, HistoryFile } from "../src/history-file.js";

const folder = mkdtempSync(join(tmpdir(), "fanfold-history-"));
const warnings: string[] = [];
const log = {
  debug: () => undefined,
  info: () => undefined,
  warn: (_: object, text: string) => void warnings.push(text),
  error: () => undefined,
};
const events = { list: () => [], restore: () => undefined };

afterAll(() => rmSync(folder, { recursive: true, force: true }));

function emptyHistory(): ClusterHistory {
  return new ClusterHistory({
    isKnown: () => true,
    stageOf: () => undefined,
    attemptEnded: () => undefined,
    attemptsChanged: () => undefined,
    eventAdded: () => undefined,
  });
}

/** A history with a term of `leader`, and its file. */
function withTerm(path: string, leader: string): { history: ClusterHistory; file: HistoryFile } {
  const history = emptyHistory();
  const file = new HistoryFile(path, { history, events, log });
  file.read();
  const command = { type: "reignBegan", atMs: 5, leader, clusterId: "c1" } as const;
  history.observe({ type: "decided", index: history.index + 1, command, events: [] }, 5);
  return { history, file };
}

function read(path: string): ClusterHistory {
  const history = emptyHistory();
  new HistoryFile(path, { history, events, log }).read();
  return history;
}

describe("the file of the history", () => {
  it("has at the next start what it was given before the last end", async () => {
    const path = join(folder, "whole");
    await withTerm(path, "a").file.close();
    await withTerm(path, "b").file.close();
    const again = read(path);
    expect(again.terms.map(({ leader }) => leader)).toEqual(["a", "b"]);
    expect(again.events(undefined).map(({ id }) => id)).toEqual(["1.1", "2.1"]);
    expect(warnings).toEqual([]);
  });

  it("keeps running and finished jobs, and lets other work run between the finished ones", async () => {
    const path = join(folder, "jobs");
    const history = emptyHistory();
    const ids = ["j1", "j2", "j3", "j4"];
    for (const [task, jobId] of ids.entries())
      history.assigned("w", { attempt: { jobId, stage: 0, task, attempt: 1, epoch: 1 } } as never, 5);
    const stored = { ...history.stored(), ended: ids.slice(0, 3) };
    const encoding = encode(stored);
    for (const _ of stored.ended) expect(await Promise.race([encoding, nextTurn("other")])).toBe("other");
    writeFileSync(path, Buffer.concat(await encoding));
    expect(ids.map((id) => read(path).job(id)?.attempts.task[0])).toEqual([0, 1, 2, 3]);
  });

  it("is complete when the process ends during a write", async () => {
    const path = join(folder, "interrupted");
    const { file } = withTerm(path, "a");
    file.beat(performance.now());
    await file.close();
    expect(read(path).terms).toMatchObject([{ leader: "a" }]);
  });

  it("is ignored when it is damaged or of another format, and written anew", async () => {
    const path = join(folder, "damaged");
    const { history, file } = withTerm(path, "a");
    await file.close();
    const bytes = readFileSync(path);
    bytes[bytes.length - 3]! ^= 1;
    const later = { ...history.stored(), format: 99 } as unknown as StoredHistory;
    for (const broken of [bytes, bytes.subarray(0, 9), Buffer.alloc(0), Buffer.concat(await encode(later))]) {
      writeFileSync(path, broken);
      expect(read(path).terms).toEqual([]);
      expect(warnings.splice(0)).toEqual([
        expect.stringContaining("is damaged or was written by another build"),
      ]);
    }
    await withTerm(path, "b").file.close();
    expect(read(path).terms).toMatchObject([{ leader: "b" }]);
  });
});
