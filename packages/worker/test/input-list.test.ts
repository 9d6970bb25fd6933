import { type Split, textLines } from "@fanfold/job";
import { expect, test } from "vitest";
import { listInputs } from "../src/daemon/list-inputs.js";

function listed(count: number, path: string): ReturnType<typeof listInputs> {
  const split: Split = { ranges: [{ path, start: 0, end: 1, fileBytes: 1, modifiedMs: 0 }] };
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
  return listInputs(order, async () => [new Array<Split>(count).fill(split)]);
}

test("an input may have more splits than a call can have arguments", async () => {
  expect(await listed(200_000, "/in")).toHaveProperty("splits.length", 200_000);
});

test("an input whose list does not fit in a message is refused, with advice", async () => {
  expect(await listed(17_000, "/folder".repeat(580))).toHaveProperty(
    "error",
    expect.objectContaining({
      code: "LIMIT_EXCEEDED",
      message: expect.stringMatching(/17000 files .* over 64 MiB: read fewer files/),
    }),
  );
});
