/** Writes rows as local Parquet files of a table, one for each partition, and describes those for a manifest. */
import { dirname } from "node:path";
import { createSinkFactory, isFields, RowFolders, withStoredForms } from "@fanfold/formats";
import { FanfoldError, isMissing, type WriterSpec } from "@fanfold/job";
import type { ColumnBatch, MemoryBudget, RecordSink, SinkSummary } from "@fanfold/records";
import type { DataFile, PartitionColumn } from "../format/manifests.js";
import { partitionRecord } from "../format/partitioning.js";
import { valueAtPath } from "../format/schema.js";
import { transformOf } from "../format/transforms.js";
import { fromText, keyOfAll, type Value, valuesOfRows } from "../format/values.js";
import { inRow } from "../read/file-columns.js";
import { metricsOf } from "./file-metrics.js";
import type { TableLayout } from "./table-layout.js";

/** A row carries the number of its partition in this field, which Iceberg reserves, while it is sorted into folders. */
const numberField = "_partition";

export function writerOf({ fields, forms, compression }: TableLayout): WriterSpec {
  return withStoredForms<WriterSpec>(
    { kind: "parquet", fields, ...(compression && { compression }), table: { kind: "iceberg" } },
    forms,
  );
}

export class DataSink implements RecordSink {
  readonly columns: readonly (PartitionColumn & { valueIn(row: unknown): Value | null })[];
  readonly #layout: TableLayout;
  readonly #files: RecordSink;
  readonly #pairs: RowFolders;
  readonly #defaults: Readonly<Record<string, unknown>> | undefined;
  readonly #numbers = new Map<string, number>();
  readonly #partitions: (readonly (Value | null)[])[] = [];

  constructor(layout: TableLayout, fileStem: string, memory: MemoryBudget | undefined) {
    this.#layout = layout;
    this.columns = layout.partitions.map(({ id, name, transform: text, sourceType, path }) => {
      const [transform, stored] = [
        transformOf(text, sourceType)!,
        valuesOfRows(sourceType, path?.join(".") ?? name),
      ];
      const valueIn = (row: unknown): Value | null => {
        const value = path === undefined ? null : stored(valueAtPath(row, path));
        return value === null ? null : transform.apply(value);
      };
      return { id, name, type: transform.resultType, valueIn };
    });
    const defaults = layout.defaults?.map(({ name, type, "write-default": value }) => [
      name,
      isMissing(value) ? null : inRow(type as string, fromText(type as string, String(value))),
    ]);
    this.#defaults = defaults && Object.fromEntries(defaults);
    const own = {
      ...writerOf(layout),
      ...(this.columns.length > 0 && { folders: { names: [numberField] } }),
    };
    const declared = layout.fields.slice(0, layout.fields.length - (defaults?.length ?? 0));
    this.#pairs = new RowFolders({
      ...own,
      fields: declared,
      folders: { names: [numberField] },
    } as WriterSpec);
    this.#files = createSinkFactory().open(own, fileStem, memory);
  }

  /** Whether rows go to the file as they come. */
  get #isDirect(): boolean {
    return this.columns.length === 0 && this.#defaults === undefined;
  }

  writePair(key: unknown, value: unknown): void {
    if (this.#isDirect) this.#files.writePair(key, value);
    else this.writeValue(this.#pairs.rowOfPair(key, value));
  }

  writeValue(given: unknown): void {
    if (this.#isDirect) {
      this.#files.writeValue(given);
      return;
    }
    if (!isFields(given)) throw new FanfoldError("VALUE_UNSUPPORTED", "iceberg(): a row must be an object");
    const row: Record<string, unknown> = { ...given, ...this.#defaults };
    const values = this.columns.map(({ valueIn }) => valueIn(row));
    const key = keyOfAll(values);
    if (!this.#numbers.has(key)) this.#numbers.set(key, this.#partitions.push(values) - 1);
    row[numberField] = this.#numbers.get(key);
    this.#files.writeValue(row);
  }

  writeColumns(batch: ColumnBatch): boolean {
    return this.#isDirect && this.#files.writeColumns?.(batch) === true;
  }

  async settled(rest?: () => Promise<void> | undefined): Promise<void> {
    await this.#files.settled?.(rest);
  }

  get hasNothing(): boolean {
    return this.#files.hasNothing === true;
  }

  /** With partitions, the summary is a list of files. */
  close(): SinkSummary {
    return this.#files.close();
  }

  abort(): void {
    this.#files.abort();
  }

  /** Describes one of the written files, which will be at `location`. */
  async describe({ path, records, bytes }: SinkSummary, location: string): Promise<DataFile> {
    const values =
      this.columns.length === 0 ? [] : this.#partitions[Number(/=(\d+)$/.exec(dirname(path))![1])]!;
    return {
      content: 0,
      file_path: location,
      file_format: "PARQUET",
      partition: partitionRecord(this.columns, values),
      record_count: records,
      file_size_in_bytes: bytes,
      ...(await metricsOf(path, this.#layout)),
    };
  }
}
