import { expect, test } from "vitest";
import type { Metadata } from "../src/format/metadata.js";
import { forgetsNote, markIn } from "../src/write/table-marks.js";

/** A snapshot's id is its sequence number. A note has the marks before and after it. */
type Given = readonly [id: number, parent?: number | undefined, note?: string];

function tableOf(property: string | undefined, current: number, snapshots: readonly Given[], version = 2) {
  return {
    properties: { ...(property && { mark: property }) },
    "current-snapshot-id": current,
    snapshots: snapshots.map(([id, parent, note]) => ({
      "snapshot-id": id,
      "parent-snapshot-id": parent,
      ...(version > 1 && { "sequence-number": id }),
      summary: note === "force" ? { [forgetsNote]: "true" } : { ...(note && { mark: note }) },
    })),
  } as unknown as Metadata;
}

const loads: Given[] = [
  [1, undefined, "0 10"],
  [2, 1, "10 20"],
  [3, 2, "20 30"],
];

test.each<[string, Metadata, number | undefined]>([
  ["its latest commit", tableOf("30 3 3", 3, loads), 30],
  ["another writer's commit", tableOf("30 3 3", 4, [...loads, [4, 3]]), 30],
  ["the expiry of its snapshot", tableOf("30 3 3", 6, [[6, 5]]), 30],
  ["a replacement of the whole table", tableOf("30 3 3", 4, [...loads, [4]]), 30],
  ["a commit that named no snapshot", tableOf("30", 2, loads), 30],
  ["a rollback", tableOf("30 3 3", 1, loads), 10],
  ["a rollback and another writer's commit", tableOf("30 3 3", 4, [...loads, [4, 2]]), 20],
  ["the same in version 1", tableOf("30 3 0", 4, [...loads, [4, 2]], 1), 20],
  ["a rollback whose snapshots have expired", tableOf("30 3 3", 2, [loads[1]!]), 20],
  ["a return to an undone snapshot", tableOf("40 4 4", 3, [...loads, [4, 1, "10 40"]]), 30],
  ["a rollback to a snapshot without a note", tableOf("30 3 3", 1, [[1], ...loads.slice(1)]), 10],
  ["the same once the notes have expired", tableOf("30 3 3", 1, [[1]]), undefined],
])("the mark of a load after %s", (_, metadata, mark) => {
  expect(markIn(metadata, "mark", false)).toBe(mark);
});

const forced: Given[] = [[1], [2, 1, "0 8"], [3, 2, "force"]];

test.each<[string, Metadata, number]>([
  ["a rollback to it", tableOf("8 2 2", 2, forced), 8],
  ["a rollback of force to a later commit", tableOf(undefined, 4, [...forced, [4, 2]]), 8],
  ["a rollback behind it", tableOf("8 2 2", 1, forced), 0],
  ["force", tableOf(undefined, 3, forced), 0],
  ["a rollback of force", tableOf(undefined, 2, forced), 8],
])("the mark of a key after %s", (_, metadata, mark) => {
  expect(markIn(metadata, "mark", true)).toBe(mark);
});
