import { chmodSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { encodeBlock } from "../src/blocks.js";
import type { EngineStage } from "../src/engine-plan.js";
import { streamingJobs } from "../src/hadoop/streaming-jobs.js";
import { hadoop } from "../src/index.js";

const dir = mkdtempSync(join(tmpdir(), "fanfold-hadoop-"));
afterAll(() => rmSync(dir, { recursive: true, force: true }));

function stage(id: number, ...from: readonly number[]): EngineStage {
  const reads = from.map((source) => ({ stage: source, first: 0, routes: 2, earlier: [], isForAll: false }));
  return { id, name: `stage ${id}`, tasks: 2, reads, isAwaited: false };
}

/** `maps > reduces`, with the stages that pass stored blocks on in brackets and `!` where blocks are stored. */
function told(stages: readonly EngineStage[]): readonly string[] {
  const numbers = (all: readonly EngineStage[]): string => all.map(({ id }) => id).join("+");
  return streamingJobs(stages).map(({ maps, passes, reduces, stores }) => {
    const before = passes.length > 0 ? `(${numbers(passes)})` : numbers(maps);
    return `${before}${reduces === undefined ? "" : ` > ${reduces.id}`}${stores === undefined ? "" : "!"}`;
  });
}

describe("Hadoop", () => {
  it("is refused before any work without its commands", () => {
    const bin = join(dir, "bin");
    mkdirSync(bin);
    expect(() => hadoop({ args: [], env: { PATH: "/nowhere" } }).check()).toThrow(
      "command mapred was not found",
    );
    for (const name of ["mapred", "hadoop"]) {
      writeFileSync(join(bin, name), "#!/bin/sh\n");
      chmodSync(join(bin, name), 0o755);
    }
    expect(() => hadoop({ args: [], env: { PATH: "/nowhere", HADOOP_HOME: dir } }).check()).not.toThrow();
    expect(() => hadoop({ args: [], env: { PATH: bin } }).check()).not.toThrow();
  });

  it("runs a stage together with those that it reads, and stores blocks only where several need them", () => {
    expect(told([stage(0), stage(1, 0)])).toEqual(["0 > 1"]);
    expect(told([stage(0), stage(1), stage(2, 0, 1)])).toEqual(["0+1 > 2"]);
    expect(told([stage(0), stage(1, 0), stage(2, 1)])).toEqual(["0 > 1!", "(1) > 2"]);
    expect(told([stage(0), stage(1, 0), stage(2, 0)])).toEqual(["0!", "(0) > 1", "(0) > 2"]);
    expect(told([stage(0), stage(1), stage(2, 0), stage(3, 1, 2)])).toEqual(["1!", "0 > 2!", "(1+2) > 3"]);
  });

  it("finds the task of a block by the hash of the key's end", () => {
    const block = { route: 7, task: 1, offset: 0, total: 0, bytes: Buffer.alloc(0) };
    for (const task of [0, 1, 30, 31, 961, 12_345, 99_998]) {
      const frame = encodeBlock(block, { read: 0, task });
      const key = frame.subarray(4, 4 + frame.readUInt32BE(0));
      // As BinaryPartitioner has it, whose bytes have signs.
      const hash = [...new Int8Array(key.subarray(-4))].reduce((sum, byte) => (31 * sum + byte) | 0, 1);
      expect(hash).toBe(task);
    }
  });
});
