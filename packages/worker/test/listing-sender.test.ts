import { ListingJoiner, type WorkerToCoordinator } from "@fanfold/protocol";
import { expect, it } from "vitest";
import { ListingSender } from "../src/daemon/listing-sender.js";

it("sends one part per turn, and does not mix the parts of two listings", () => {
  const sent: WorkerToCoordinator[] = [];
  const turns: (() => void)[] = [];
  const clock = { after: (_ms: number, call: () => void) => turns.push(call) };
  const sender = new ListingSender({ isOpen: true, send: (part) => void sent.push(part) }, clock as never);
  for (const length of [50_000, 3])
    sender.send({
      type: "inputsListed",
      jobId: `j${length}`,
      splits: new Array(length).fill({ ranges: [] }),
    });
  for (const [index, turn] of turns.entries()) {
    expect(sent).toHaveLength(index + 1);
    turn();
  }
  expect(sent.length).toBeGreaterThan(3);
  const joiner = new ListingJoiner();
  const joined = sent.flatMap((part) => joiner.add(part) ?? []);
  expect(joined.map((each) => each.type === "inputsListed" && each.splits?.length)).toEqual([50_000, 3]);
});
