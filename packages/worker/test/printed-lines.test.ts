import { describe, expect, it } from "vitest";
import { PrintedLines } from "../src/printed-lines.js";

function printed(): { readonly lines: string[]; readonly printed: PrintedLines } {
  const lines: string[] = [];
  return { lines, printed: new PrintedLines((stream, line) => lines.push(`${stream} ${line}`)) };
}

describe("what a process prints", () => {
  it("is told by lines, wherever its chunks are cut", () => {
    const bytes = Buffer.from("grün\r\nzwei\rdrei\n\nvier\n");
    for (let size = 1; size <= bytes.length; size += 1) {
      const { lines, printed: all } = printed();
      for (let at = 0; at < bytes.length; at += size) all.add("stdout", bytes.subarray(at, at + size));
      expect(lines, `chunks of ${size}`).toEqual(
        ["grün", "zwei", "drei", "", "vier"].map((l) => `stdout ${l}`),
      );
    }
  });

  it("has come when all bytes of both streams have, and then also what has no newline", () => {
    const { lines, printed: all } = printed();
    all.add("stdout", Buffer.from("one\ntw"));
    all.await({ stdout: 7, stderr: 3 }, () => lines.push("over"));
    all.add("stderr", Buffer.from("bad"));
    expect(lines).toEqual(["stdout one"]);
    all.add("stdout", Buffer.from("o"));
    expect(lines).toEqual(["stdout one", "stdout two", "stderr bad", "over"]);
    all.add("stdout", Buffer.from("three\n"));
    expect(lines.at(-1)).toBe("stdout three");
  });

  it("has come when the process has died", () => {
    const { lines, printed: all } = printed();
    all.add("stdout", Buffer.from("almo"));
    all.await({ stdout: 100, stderr: 0 }, () => lines.push("over"));
    all.end();
    expect(lines).toEqual(["stdout almo", "over"]);
  });

  it("is cut where a line has no end", () => {
    const { lines, printed: all } = printed();
    for (let n = 0; n < 100; n += 1) all.add("stdout", Buffer.alloc(1_000, "x"));
    all.end();
    expect(lines[0]).toMatch(/^stdout x{16384}…$/);
  });
});
