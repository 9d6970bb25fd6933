import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type InputRange, inputBytesOf, type Split, textLines } from "@fanfold/job";
import { encodePlain } from "@fanfold/protocol";
import { assert, expect, onTestFinished, test, vi } from "vitest";
import { JobWork } from "../src/daemon/job-work.js";
import { expandedSplit } from "../src/storage/compressed-split.js";
import { listInputs } from "../src/storage/list-inputs.js";
import { storageInThisThread } from "../src/storage/storage-calls.js";
import { checkStorage } from "../src/storage/storage-view.js";

const order = {
  type: "listInputs",
  jobId: "j1",
  sources: [{ inputs: [], reader: textLines().reader }],
  splitBytes: undefined,
  keepsNumbers: false,
  out: null,
  folders: [],
  force: false,
} as const;
const longPath = "/folder".repeat(580);

function splitOf(path: string, files = 1): Split {
  const rangeOf = (_: unknown, at: number): InputRange => ({
    path: `${path}/é${at}`,
    start: 0,
    end: 2 ** 33,
    fileBytes: 2 ** 33,
    modifiedMs: 1.7e12 + at / 8,
    version: `"${at}"`,
  });
  return { ranges: Array.from({ length: files }, rangeOf) };
}

function listed(count: number, split: Split): ReturnType<typeof listInputs> {
  return listInputs(order, async () => ({ splits: [new Array<Split>(count).fill(split)], sinks: {} }));
}

test("an input may have more splits than a call can have arguments", async () => {
  expect(await listed(200_000, splitOf("/in"))).toHaveProperty("splits.length", 200_000);
});

test("an input whose list is too long is refused, with advice", async () => {
  expect(await listed(17_000, splitOf(longPath))).toHaveProperty(
    "error",
    expect.objectContaining({
      code: "LIMIT_EXCEEDED",
      message: expect.stringMatching(/over 64 MiB after 16\d{3} splits: read fewer files/),
    }),
  );
});

test("as many files fit if they share splits, and each comes back as it was", async () => {
  const split = splitOf(longPath, 1_000);
  const message = await listed(17, split);
  assert(message.type === "inputsListed");
  expect(encodePlain(message).length).toBeLessThan(2 ** 20);
  expect(message.splits?.map(inputBytesOf)).toEqual(new Array(17).fill(1_000 * 2 ** 33));
  expect(expandedSplit(message.splits![16]!)).toEqual(split);
});

test("the answer names a mark that other workers find in the staging folder", async () => {
  const dir = mkdtempSync(join(tmpdir(), "fanfold-listing-"));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  const places = { ...order, out: join(dir, "out") };
  const answer = await listInputs({ ...places, mark: "1-1" }, async () => ({
    splits: [[splitOf("/in")]],
    sinks: {},
  }));
  assert(answer.type === "inputsListed" && answer.mark !== undefined);
  const check = { ...places, type: "checkStorage", sources: [], check: 1 } as const;
  expect(await checkStorage({ ...check, mark: answer.mark })).not.toHaveProperty("view.unshared");
  expect(await checkStorage({ ...check, mark: "2-1" })).toHaveProperty("view.unshared", places.out);
});

test("an order that is repeated during a listing gets its answer, and a later one a new listing", async () => {
  const outputs = { listInputs: vi.fn(() => listed(1, splitOf("/in"))) };
  const answers: Promise<unknown>[] = [];
  const track = (_what: string, answer: Promise<unknown>): number => answers.push(answer);
  const code = { maskAnswer: (_jobId: string, answer: unknown) => answer };
  const work = new JobWork(
    { clock: { every: () => () => undefined } } as never,
    { storage: storageInThisThread(outputs as never), folders: {}, track, code } as never,
  );
  // The order of a new leader has another epoch and mark.
  for (const each of [
    { epoch: 1, mark: "1-1" },
    { epoch: 2, mark: "2-1" },
  ])
    work.obey({ ...order, ...each });
  expect(answers[1]).toBe(answers[0]);
  await answers[0];
  for (const each of [order, { ...order, splitBytes: 5 }]) work.obey(each);
  expect(outputs.listInputs).toHaveBeenCalledTimes(3);
});
