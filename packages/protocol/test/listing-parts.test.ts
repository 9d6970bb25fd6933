import { expect, test } from "vitest";
import { encodePlain, ListingJoiner, listingParts, type WorkerToCoordinator } from "../src/index.js";

function listing(count: number): WorkerToCoordinator {
  const splits = Array.from({ length: count }, (_, start) => ({
    ranges: [{ path: "/in", start, end: start + 1, fileBytes: count, modifiedMs: 0 }],
  }));
  return { type: "inputsListed", jobId: `j${count}`, splits };
}

test("listings travel in small messages, and each arrives whole", () => {
  const listings = [25_000, 0, 3].map(listing);
  const parts = listings.flatMap(listingParts);
  for (const part of parts) expect(encodePlain(part).length).toBeLessThan(2 ** 20);
  const joiner = new ListingJoiner();
  expect(parts.flatMap((part) => joiner.add(part) ?? [])).toEqual(listings);
});
