/**
 * Buffers the rows of a hash join as columns. The fields of the probe side are decoded for each joined row.
 * The fields of the build side are not copied: the batch refers to the hash table's columns by index.
 */
import { DecodedColumn, readRow } from "../codec/decoded-column.js";
import type { Column } from "../columns.js";
import type { JoinTable, TableColumns } from "../hash/join-table.js";
import type { MatchTaker } from "../merge/table-probe.js";
import type { RecordView } from "../segment/record-view.js";
import { DecodedRows, decodedRowsMax, ViewCache } from "./decoded-rows.js";
import { sourcesOf } from "./joined-rows.js";
import type { Operator } from "./operator.js";

const missing: TableColumns[number] = { values: [], holds: "scalars" };

interface MatchedSides {
  /** The names of the fields that each side of the join sends through the shuffle. */
  readonly carried: readonly (readonly string[])[];
  /** The side whose records are added. */
  readonly side: number;
  /** The rows of the other side; `undefined` if records are added without matches. */
  readonly table: JoinTable | undefined;
}

export class MatchedColumns extends DecodedRows implements MatchTaker {
  readonly #carried: readonly (readonly string[])[];
  readonly #side: number;
  readonly #fallback: MatchTaker;
  readonly #own: readonly DecodedColumn[];
  readonly #others: TableColumns;
  readonly #entries = new Int32Array(decodedRowsMax);
  /** For each of the table's columns, the index of each row's value. */
  readonly #indices: readonly Int32Array[];
  readonly #views = new ViewCache();

  constructor({ carried, side, table }: MatchedSides, next: Operator, fallback: MatchTaker) {
    super(next);
    const names = carried[1 - side]!;
    const others = table === undefined ? names.map(() => missing) : table.columns?.(names.length);
    this.isOn = others !== undefined;
    this.#carried = carried;
    this.#side = side;
    this.#fallback = fallback;
    this.#own = carried[side]!.map(() => new DecodedColumn(decodedRowsMax));
    this.#others = others ?? [];
    this.#indices = names.map(() => new Int32Array(decodedRowsMax));
  }

  add(record: RecordView, entry: number): void {
    const { bytes, valueStart } = record;
    if (this.isOn && readRow(this.#own, this.count, bytes, this.#views.of(bytes), valueStart)) {
      this.#entries[this.count] = entry;
      this.bytes += record.valueEnd - valueStart;
      this.keepKey(bytes, record.keyStart, record.keyEnd);
      this.endRow(undefined);
      return;
    }
    this.isOn = false;
    if (this.count > 0) this.flush();
    this.#fallback.add(record, entry);
  }

  protected columns(): readonly Column[] {
    return sourcesOf(this.#carried, 0).map(({ name, from, field }) =>
      from === this.#side
        ? this.#own[field as number]!.column(name, this.count, undefined)
        : this.#matched(name, field as number),
    );
  }

  protected clear(): void {
    for (const column of this.#own) column.clear();
  }

  #matched(name: string, field: number): Column {
    const column = this.#others[field]!;
    const [entries, known, beyond] = [this.#entries, column.indices, column.values.length];
    const indices = this.#indices[field]!.subarray(0, this.count);
    for (let row = 0; row < indices.length; row++) {
      const entry = entries[row]!;
      indices[row] = entry < 0 ? beyond : known === undefined ? entry : known[entry]!;
    }
    return { ...column, name, indices };
  }
}
