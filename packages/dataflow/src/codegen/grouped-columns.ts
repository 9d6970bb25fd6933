/** Buffers the result rows of `groupBy` as columns: first the parts of each key, and then the results. */

import type { Column, ColumnBatch } from "@fanfold/records";
import { DecodedColumn } from "@fanfold/records";
import type { KeyCheck } from "../checks/key-check.js";
import type { GroupStream } from "../group/group-stream.js";
import type { PendingGroups } from "../program/program.js";
import { DecodedRows, decodedRowsMax, ViewCache } from "./decoded-rows.js";
import type { Operator } from "./row-code.js";

export interface GroupedColumnsOptions {
  readonly fields: readonly string[];
  readonly results: readonly string[];
  /** Whether each key's aggregate is a list of results. If not, it is the step's only result. */
  readonly isList: boolean;
  readonly keys: KeyCheck;
  /** Converts a part of a group's key back to the value of its field in the result row. */
  restored(part: unknown, index: number, aggregate: unknown): unknown;
}

export class GroupedColumns extends DecodedRows implements PendingGroups {
  readonly #options: GroupedColumnsOptions;
  readonly #keys: readonly DecodedColumn[];
  readonly #results: readonly DecodedColumn[];
  readonly #views = new ViewCache();

  constructor(options: GroupedColumnsOptions, next: Operator) {
    super(next);
    this.#options = options;
    this.#keys = options.fields.map(() => new DecodedColumn(decodedRowsMax));
    this.#results = options.results.map(() => new DecodedColumn(decodedRowsMax));
  }

  add(groups: GroupStream, aggregate: unknown): boolean {
    if (!this.isOn) return false;
    this.isOn = this.#setResults(aggregate) && (this.#readKey(groups) || this.#setKey(groups, aggregate));
    this.bytes += groups.keyLength;
    if (this.isOn) this.endRow(undefined);
    else this.flush();
    return this.isOn;
  }

  protected columns(): readonly Column[] {
    const { fields, results, keys } = this.#options;
    if (fields.length > 1) keys.seePart([], -1);
    for (const [index, column] of this.#keys.entries())
      for (const part of column.examples(this.count)) keys.seePart(part, fields.length > 1 ? index : -1);
    const names = [...fields, ...results];
    return [...this.#keys, ...this.#results].map((column, n) =>
      column.column(names[n]!, this.count, undefined),
    );
  }

  protected clear(): void {
    for (const column of [...this.#keys, ...this.#results]) column.clear();
  }

  protected override placeOf(_batch: ColumnBatch, row: number): PendingGroups["failed"] {
    const parts = this.#keys.map((column) => column.get(row) ?? null);
    return { key: parts.length === 1 ? parts[0] : parts };
  }

  #setResults(aggregate: unknown): boolean {
    const [results, { isList }] = [this.#results, this.#options];
    for (let n = 0; n < results.length; n++) {
      const value = isList ? (aggregate as readonly unknown[])[n] : aggregate;
      if ((typeof value === "object" && value !== null) || !results[n]!.set(this.count, value)) return false;
      if (typeof value === "string") this.bytes += value.length;
    }
    return true;
  }

  #readKey({ keyBytes, keyLength }: GroupStream): boolean {
    const [keys, view] = [this.#keys, this.#views.of(keyBytes)];
    if (keys.length === 1) return keys[0]!.readKeyPart(this.count, keyBytes, view, 0, keyLength) > 0;
    let at = 1;
    for (let n = 0; n < keys.length && at > 0; n++)
      at = keys[n]!.readKeyPart(this.count, keyBytes, view, at, 0);
    return at > 0;
  }

  #setKey(groups: GroupStream, aggregate: unknown): boolean {
    const key = groups.keyOfGroup();
    const parts = this.#keys.length === 1 ? [key] : (key as readonly unknown[]);
    // A missing part is `null` in the key, which the column's examples do not show.
    for (let n = 0; n < parts.length; n++)
      if (parts[n] === null) this.#options.keys.seePart(null, parts.length > 1 ? n : -1);
    return this.#keys.every((column, n) =>
      column.set(this.count, this.#options.restored(parts[n], n, aggregate)),
    );
  }
}
