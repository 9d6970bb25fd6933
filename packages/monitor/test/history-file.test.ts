import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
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
  it("has at the next start what it was given before the last end", () => {
    const path = join(folder, "whole");
    withTerm(path, "a").file.close();
    withTerm(path, "b").file.close();
    const again = read(path);
    expect(again.terms.map(({ leader }) => leader)).toEqual(["a", "b"]);
    expect(again.events(undefined).map(({ id }) => id)).toEqual(["1.1", "2.1"]);
    expect(warnings).toEqual([]);
  });

  it("is complete when the process ends during a write", () => {
    const path = join(folder, "interrupted");
    const { file } = withTerm(path, "a");
    file.beat(performance.now());
    file.close();
    expect(read(path).terms).toMatchObject([{ leader: "a" }]);
  });

  it("is ignored when it is damaged or of another format, and written anew", () => {
    const path = join(folder, "damaged");
    const { history, file } = withTerm(path, "a");
    file.close();
    const bytes = readFileSync(path);
    bytes[bytes.length - 3]! ^= 1;
    const later = { ...history.stored(), format: 99 } as unknown as StoredHistory;
    for (const broken of [bytes, bytes.subarray(0, 9), Buffer.alloc(0), encode(later)]) {
      writeFileSync(path, broken);
      expect(read(path).terms).toEqual([]);
      expect(warnings.splice(0)).toEqual([
        expect.stringContaining("is damaged or was written by another build"),
      ]);
    }
    withTerm(path, "b").file.close();
    expect(read(path).terms).toMatchObject([{ leader: "b" }]);
  });
});
