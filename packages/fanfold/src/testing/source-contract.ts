/** The contract that every source must satisfy, whether built-in or custom. */
import { isDeepStrictEqual } from "node:util";
import type { Source, SourceSpec, Split } from "@fanfold/job";
import { createRecordSource, splitsOfSource } from "@fanfold/tables";
import { broken, type ContractCase, expectEqual } from "./contract.js";

export interface SourceContractOptions<T> {
  /** Made by `defineSource()`, or by a function such as `postgres()`. */
  readonly source: Source<T>;
  /** All records of the source, in any order. */
  readonly records: readonly T[];
  /** Parameters of the run. */
  readonly params?: unknown;
}

/**
 * Returns the test cases that every source must pass, for use with any test runner. The source must not change while they
 * run.
 *
 * @example
 * const letters = defineSource({ name: "letters", splits: () => ["ab", "c"], read: (split) => split });
 * for (const { name, run } of sourceContract({ source: letters, records: ["a", "b", "c"] })) {
 *   await run().catch((error) => console.error(name, error));
 * }
 */
export function sourceContract<T>(options: SourceContractOptions<T>): readonly ContractCase[] {
  const source = new TriedSource(options.source.reader, options.params);
  return [
    {
      name: "its splits have every record once",
      run: async () => expectSame(await source.all(), options.records),
    },
    {
      name: "a split that is read again gives the same records in the same order",
      run: async () => {
        for (const split of await source.splits())
          expectEqual("the second reading", await source.read(split), await source.read(split));
      },
    },
    {
      name: "splits can be read at the same time, and in any order",
      run: async () => {
        const splits = await source.splits();
        const together = await Promise.all([...splits].reverse().map((split) => source.read(split)));
        expectSame(together.flat(), options.records);
      },
    },
    {
      name: "a reader that stops early leaves the source as it was",
      run: async () => {
        const splits = await source.splits();
        for (const split of splits) await source.readFirst(split);
        expectSame(await source.all(), options.records);
      },
    },
  ];
}

class TriedSource {
  readonly #source: SourceSpec;
  readonly #params: unknown;

  constructor(source: SourceSpec, params: unknown) {
    this.#source = source;
    this.#params = params;
  }

  splits(): Promise<readonly Split[]> {
    return splitsOfSource(this.#source, { params: this.#params });
  }

  async read(split: Split): Promise<unknown[]> {
    const records: unknown[] = [];
    for await (const batch of this.#batches(split)) records.push(...batch.records);
    return records;
  }

  async readFirst(split: Split): Promise<void> {
    for await (const _first of this.#batches(split)) return;
  }

  async all(): Promise<unknown[]> {
    const records: unknown[] = [];
    for (const split of await this.splits()) records.push(...(await this.read(split)));
    return records;
  }

  #batches(split: Split): ReturnType<ReturnType<typeof createRecordSource>["batches"]> {
    return createRecordSource(this.#source, { params: this.#params }).batches(split);
  }
}

/** Compares two lists as multisets. */
function expectSame(seen: readonly unknown[], expected: readonly unknown[]): void {
  const missing = [...expected];
  const extra = seen.filter((record) => {
    const index = missing.findIndex((each) => isDeepStrictEqual(each, record));
    if (index >= 0) missing.splice(index, 1);
    return index < 0;
  });
  if (missing.length > 0)
    expectEqual(`${missing.length} records are missing, the first`, extra[0], missing[0]);
  if (extra.length > 0) throw broken(`${extra.length} records are unexpected or duplicated`);
}
