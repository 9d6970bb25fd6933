import { expect, test } from "vitest";
import { decodeCommand, encodeCommand } from "../src/index.js";

test("a log entry keeps no more memory than its own bytes", () => {
  const command = { type: "jobDiscarded", jobId: "job-1", atMs: 7 } as const;
  const entry = encodeCommand(command);
  expect(entry.buffer.byteLength).toBe(entry.length);
  expect(decodeCommand(entry)).toEqual(command);
});
