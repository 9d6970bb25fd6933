/** What `explain` says would make a job faster: who follows the advice gets another path, and the advice is gone. */
import { recordPathOf } from "@fanfold/dataflow";
import type { AnyJob } from "@fanfold/job";
import {
  countEach,
  csv,
  defineJob,
  type Emit,
  identity,
  inFolders,
  jsonLines,
  keyBy,
  pick,
  splitFields,
  sum,
  textLines,
  words,
} from "fanfold";
import { describe, expect, it } from "vitest";
import { hintsOf } from "../src/workbench/explain-hints.js";

const name = "t";
const reduce = sum();
const fields = { page: "string", ms: "number" } as const;
const map = keyBy("page", pick("ms"));
const plain = defineJob({ name, input: csv({ fields }), map, reduce });
const counted = { name, map: countEach(), reduce };
const countedField = { name, map: countEach(0), reduce };
const own = (word: string, emit: Emit<string, number>): void => emit(word, 1);

const jobs: readonly (readonly [hint: string, slow: unknown, fast: unknown])[] = [
  [
    "map is called with each record",
    defineJob({ name, input: words(), map: own, reduce }),
    defineJob({ ...counted, input: words() }),
  ],
  [
    "the partitioner is called with each key",
    defineJob({ name, input: csv({ fields }), map, reduce, partitioner: () => 0 }),
    plain,
  ],
  [
    "groupBy is called with each key",
    defineJob({ name, input: csv({ fields }), map, combine: sum(), reduce, groupBy: (key) => key }),
    plain,
  ],
  [
    "partition columns are not stored in the files",
    defineJob({ name, input: inFolders(["day"], csv({ fields })), map, reduce }),
    plain,
  ],
  [
    "one repeated class of characters",
    defineJob({ ...counted, input: words({ pattern: /\w+-\w+/ }) }),
    defineJob({ ...counted, input: words({ pattern: /\w+/ }) }),
  ],
  [
    "splitFields() names a field twice",
    defineJob({ ...countedField, input: splitFields({ fields: [2, 2] }) }),
    defineJob({ ...countedField, input: splitFields({ fields: [2] }) }),
  ],
  [
    "fields of type bigint",
    defineJob({ name, input: csv({ fields: { page: "bigint", ms: "number" } }), map, reduce }),
    defineJob({ name, input: csv({ fields: { page: "int32", ms: "number" } }), map, reduce }),
  ],
  [
    "cannot read these cells",
    defineJob({ name, input: csv({ fields, nulls: ["0"] }), map, reduce }),
    defineJob({ name, input: csv({ fields, nulls: ["none"] }), map, reduce }),
  ],
  [
    "jsonLines() makes an object of each record",
    defineJob({ name, input: jsonLines<{ page: string; ms: number }>(), map, reduce: identity() }),
    defineJob({ name, input: jsonLines({ fields }), map, reduce: identity() }),
  ],
];

describe("what would make a job faster", () => {
  it.each(jobs)("is said, and true: %s", (hint, slow, fast) => {
    expect(hintsOf(slow as AnyJob, {})).toEqual([expect.stringContaining(hint)]);
    expect(recordPathOf(slow as AnyJob).map.kind).toBe("records");
    expect(hintsOf(fast as AnyJob, {})).toEqual([]);
    expect(recordPathOf(fast as AnyJob).map.kind).not.toBe("records");
  });

  it("is to skip no bad records, where nothing else is in the way", () => {
    const skipping = { skipBadRecords: 1 };
    expect(hintsOf(plain as unknown as AnyJob, skipping)).toEqual([
      expect.stringContaining("skipBadRecords"),
    ]);
    const written = defineJob({ name, input: textLines(), map: own });
    expect(hintsOf(written as unknown as AnyJob, skipping)).toEqual([]);
  });
});
