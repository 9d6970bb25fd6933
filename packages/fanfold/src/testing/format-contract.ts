/** The contract that every file format must satisfy, whether built-in or custom. */

import { mkdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { createSinkFactory } from "@fanfold/formats";
import { loggedReader, type Reader, readerFacts, type Split, type Writer } from "@fanfold/job";
import { createRecordSource, planSplits, temporaryFolder } from "@fanfold/tables";
import { printWarning } from "../process-warnings.js";
import { broken, type ContractCase, expectEqual } from "./contract.js";

export interface FormatContractOptions<T> {
  /** The format to test, such as `csv()` or the result of `defineFormat()`. */
  readonly format: Reader<T> & Partial<Writer>;
  /** At least two records that a file of this format can contain. */
  readonly records: readonly T[];
  /** The values that a job must write to produce those records. Default: the records themselves. */
  readonly values?: readonly unknown[];
  /** A file with the records. Required if the format cannot write. */
  readonly file?: string | Uint8Array;
}

/**
 * Returns the test cases that every format must pass, for use with any test runner. The cases for writing are omitted if
 * the format has no writer.
 *
 * @example
 * for (const { name, run } of formatContract({ format: jsonLines(), records: [{ a: 1 }, { a: 2 }] })) {
 *   await run().catch((error) => console.error(name, error));
 * }
 */
export function formatContract<T>(options: FormatContractOptions<T>): readonly ContractCase[] {
  const { format, file } = options;
  if (format.writer === undefined && file === undefined)
    printWarning({
      code: "SETUP_PROBLEM",
      text: "formatContract() has nothing to test, because the format cannot write. Give it a `file` with the records.",
    });
  const canRun = ({ needs }: FormatCase): boolean => {
    // Skip the compression test for formats with row groups, which compress their data themselves.
    if (needs === "compression" && readerFacts[format.reader.kind].unit === "group") return false;
    return format.writer !== undefined || (needs !== "writer" && file !== undefined);
  };
  return cases.filter(canRun).map(({ name, run }) => ({
    name,
    run: async () => {
      using temporary = temporaryFolder("fanfold-format-");
      const folder = temporary.path;
      await run(new TriedFormat(options, folder));
    },
  }));
}

interface FormatCase {
  readonly name: string;
  readonly needs?: "writer" | "compression";
  run(tried: TriedFormat<unknown>): Promise<void>;
}

const cases: readonly FormatCase[] = [
  {
    name: "a file yields the same records for every block size",
    run: async (tried) => {
      const path = await tried.file();
      for (const blockBytes of [undefined, 1, 7, 64])
        tried.expectRecords(
          await tried.read(path, { blockBytes }),
          `in blocks of ${blockBytes ?? "the usual"} bytes`,
        );
    },
  },
  {
    name: "the parts of a file have every record once",
    run: async (tried) => {
      const path = await tried.file();
      const { size } = statSync(path);
      for (const splitBytes of [Math.ceil(size / 2), Math.ceil(size / 5), 1])
        tried.expectRecords(await tried.read(path, { splitBytes }), `in splits of ${splitBytes} bytes`);
    },
  },
  {
    name: "a compressed file has the same records",
    needs: "compression",
    run: async (tried) => {
      const path = await tried.file();
      writeFileSync(`${path}.gz`, gzipSync(readFileSync(path)));
      tried.expectRecords(await tried.read(`${path}.gz`), "compressed with gzip");
    },
  },
  {
    name: "a task that stops early does not affect the records of the next task",
    run: async (tried) => {
      const path = await tried.file();
      await tried.readFirst(path);
      tried.expectRecords(await tried.read(path), "after a task that stopped");
    },
  },
  {
    name: "a file without values has no records",
    needs: "writer",
    run: async (tried) => {
      const [path] = await tried.write([[]]);
      // Some formats write no file if there are no values.
      if (path !== undefined) expectEqual("the records of a file without values", await tried.read(path), []);
    },
  },
  {
    name: "files that are written at the same time do not interfere with each other",
    needs: "writer",
    run: async (tried) => {
      const { values } = tried;
      const paths = await tried.write([values, values]);
      for (const path of paths) tried.expectRecords(await tried.read(path), "in one of two files");
    },
  },
];

class TriedFormat<T> {
  readonly values: readonly unknown[];
  readonly #options: FormatContractOptions<T>;
  readonly #folder: string;
  #files = 0;

  constructor(options: FormatContractOptions<T>, folder: string) {
    this.#options = options;
    this.#folder = folder;
    this.values = options.values ?? options.records;
  }

  /** A file with the records. */
  async file(): Promise<string> {
    const { file } = this.#options;
    if (file === undefined) return (await this.write([this.values]))[0]!;
    const path = join(this.#newFolder(), "file");
    writeFileSync(path, file);
    return path;
  }

  /**
   * Writes one file per list, interleaving their values. Returns the paths of the files that are not empty.
   */
  async write(lists: readonly (readonly unknown[])[]): Promise<readonly string[]> {
    const { writer } = this.#options.format;
    if (writer === undefined) throw broken("the format has no writer");
    const factory = createSinkFactory();
    await factory.load?.([writer]);
    const sinks = lists.map(() => factory.open(writer, join(this.#newFolder(), "part-00000")));
    const longest = Math.max(...lists.map(({ length }) => length));
    for (let index = 0; index < longest; index += 1) {
      for (const [at, sink] of sinks.entries()) {
        if (index < lists[at]!.length) sink.writeValue(lists[at]![index]);
      }
    }
    for (const sink of sinks) await sink.settled?.();
    return sinks.flatMap((sink) => {
      if (sink.hasNothing !== true) return sink.close().path;
      sink.abort();
      return [];
    });
  }

  async read(
    path: string,
    {
      splitBytes,
      blockBytes,
    }: { readonly splitBytes?: number; readonly blockBytes?: number | undefined } = {},
  ): Promise<unknown[]> {
    const records: unknown[] = [];
    const source = createRecordSource(
      this.#options.format.reader,
      blockBytes === undefined ? {} : { blockBytes },
    );
    for (const split of await this.#splits(path, splitBytes))
      for await (const batch of source.batches(split)) records.push(...batch.records);
    return records;
  }

  async readFirst(path: string): Promise<void> {
    const source = createRecordSource(this.#options.format.reader);
    for (const split of await this.#splits(path)) for await (const _first of source.batches(split)) break;
  }

  expectRecords(found: readonly unknown[], how: string): void {
    const { records } = this.#options;
    for (const [index, record] of records.entries())
      expectEqual(`record ${index} ${how}`, plain(found[index]), plain(record));
    expectEqual(`the number of records ${how}`, found.length, records.length);
  }

  #splits(path: string, splitBytes?: number): Promise<readonly Split[]> {
    const reader = loggedReader(this.#options.format.reader);
    return planSplits({ inputs: [path], reader, splitBytes, warn: () => undefined });
  }

  #newFolder(): string {
    this.#files += 1;
    const folder = join(this.#folder, String(this.#files));
    mkdirSync(folder);
    return folder;
  }
}

/** Copies a row to a plain object, because rows of `csv()` have a special prototype. */
function plain(record: unknown): unknown {
  const isRow = typeof record === "object" && record !== null && Object.keys(record).length > 0;
  return isRow && !Array.isArray(record) && !ArrayBuffer.isView(record) ? { ...record } : record;
}
