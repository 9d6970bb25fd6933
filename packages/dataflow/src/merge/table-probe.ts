/** One pass of a hash join: reads the records of one side, and looks up their keys in the join table. */
import type { KeyCheck } from "../checks/key-check.js";
import { decodeKeyAt } from "../codec/key-decoder.js";
import type { JoinTable } from "../hash/join-table.js";
import { stagedKeysMax } from "../hash/key-table.js";
import type { RecordBatches } from "../segment/record-batches.js";
import { RecordView } from "../segment/record-view.js";

/** Specifies which rows a pass of a hash join outputs for each record that it looks up. */
export interface Pass {
  readonly side: number;
  /** Whether a record is output once with each matching row of the table. */
  readonly givesPairs: boolean;
  /**
   * Whether a record is output alone, without a row of the table: `givesMatched` applies if it has a match,
   * and `givesUnmatched` if it has none.
   */
  readonly givesMatched: boolean;
  readonly givesUnmatched: boolean;
  /**
   * If set, the pass marks each key that it finds, by storing 1 here at the index of the key's first table
   * entry.
   */
  readonly marks?: Uint8Array | undefined;
  /** The `marks` of an earlier pass. If set, a record counts as matched only if its key is marked there. */
  readonly marked?: Uint8Array | undefined;
}

/** Receives each output row as a record and its matching table entry, or -1 if the record is output alone. */
export interface MatchTaker {
  add(record: RecordView, entry: number): void;
}

export class TableProbe {
  readonly #table: JoinTable;
  readonly #keys: KeyCheck;
  readonly #pass: Pass;
  readonly #entries = new Int32Array(stagedKeysMax);
  #record = new RecordView();

  constructor(table: JoinTable, keys: KeyCheck, pass: Pass) {
    this.#table = table;
    this.#keys = keys;
    this.#pass = pass;
  }

  /** Returns the key of the record that was processed last. */
  key(): unknown {
    const { bytes, keyStart, keyEnd } = this.#record;
    return decodeKeyAt(bytes, keyStart, keyEnd);
  }

  /** Looks up a batch of at most `stagedKeysMax` records, and passes the resulting rows to `taker`. */
  give(batch: RecordBatches, taker: MatchTaker): void {
    const [table, keys, entries] = [this.#table, this.#keys, this.#entries];
    const { side, givesPairs, givesMatched, givesUnmatched, marks, marked } = this.#pass;
    const { isInMemory, isUnique } = table;
    this.#record = batch.record(0);
    table.firstOfEach?.(batch, entries);
    for (let index = 0; index < batch.count; index++) {
      const record = batch.record(index);
      keys.seeEncoded(record.bytes, record.keyStart, record.keyEnd, side);
      let entry = isInMemory ? entries[index]! : table.first(this.key());
      const isMatched = entry >= 0 && (marked === undefined || marked[entry] === 1);
      if (isMatched && marks !== undefined) marks[entry] = 1;
      if (!isMatched || !givesPairs) {
        if (isMatched ? givesMatched : givesUnmatched) taker.add(record, -1);
        continue;
      }
      for (; entry >= 0; entry = isUnique ? -1 : table.next(entry)) taker.add(record, entry);
    }
  }
}
