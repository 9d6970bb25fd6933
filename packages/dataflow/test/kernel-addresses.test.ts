/** Kernels of attempts with gigabytes of memory: addresses that are negative where they are taken for signed numbers. */

import { ColumnReader, Kernel, KeyEncoder, NumericTable, SortedEntries } from "@fanfold/records";
import { expect, test } from "vitest";
import { PartitionChooser } from "../src/group/partition-chooser.js";

/** What is allocated next lies beyond 2 GiB; what is before is never touched, and so costs nothing. */
function crowdedKernel(): Kernel {
  const kernel = new Kernel();
  kernel.allocate(2 ** 31);
  return kernel;
}

test("a table beyond 2 GiB is filled, sorted and written", () => {
  const kernel = crowdedKernel();
  const chooser = new PartitionChooser({}, 1, undefined);
  const table = new NumericTable({ fold: "sum", chooser, bytesMax: 2 ** 20, memory: kernel });
  const keys = new KeyEncoder();
  for (const key of ["b", "a long key, kept apart", "b", "a long key, kept apart"]) {
    keys.encode(key);
    expect(table.add(key, keys, 1)).toBe(true);
  }
  expect(table.count).toBe(2);
  const sorted = new SortedEntries(kernel, table, { partitions: 1, chooser });
  const { bytes, start, end, next } = sorted.linesFrom(0, "tsv");
  expect(next).toBe(2);
  expect(bytes.toString("latin1", start, end)).toBe("a long key, kept apart\t2\nb\t2\n");
});

test("lines beyond 2 GiB are scanned to their end", () => {
  const kernel = crowdedKernel();
  const fields = [{ name: "n", type: "number", isOptional: false }] as const;
  const delimited = {
    kind: "delimited",
    fields,
    delimiter: ",",
    columns: [0],
    rowFields: 1,
    rowFieldsMin: 1,
    isMultiline: true,
  } as const;
  for (const [layout, text] of [
    [{ kind: "json", fields }, '{"n":1}\n{"n":2}\n'],
    [delimited, "1\n2\n"],
  ] as const) {
    const scanner = new ColumnReader(kernel, layout);
    const at = kernel.allocate(256);
    kernel.bytes.fill(0, at, at + 256);
    kernel.bytes.write(text, at);
    const to = at + text.length;
    expect(scanner.scan(at, to)).toEqual({ records: 2, end: to, needsFallback: false });
    expect([...scanner.numbers(0, 2)]).toEqual([1, 2]);
  }
});
