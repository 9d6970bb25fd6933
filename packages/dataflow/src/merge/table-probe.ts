/** One pass of a hash join: reads the records of a side, and finds the entries of a table that have their keys. */
import type { KeyCheck } from "../checks/key-check.js";
import { decodeKeyAt } from "../codec/key-decoder.js";
import type { JoinTable } from "../group/join-table.js";
import { stagedKeysMax } from "../group/key-table.js";
import type { RecordBatches } from "../segment/record-batches.js";
import { RecordView } from "../segment/record-view.js";

/** Describes the rows that a pass gives for each record. */
export interface Pass {
  readonly side: number;
  /** Whether a record is given with each of its matches. */
  readonly givesPairs: boolean;
  /** Whether a record is given by itself if it has a match, and if it has none. */
  readonly givesMatched: boolean;
  readonly givesUnmatched: boolean;
  /** If set, the pass marks the first entry of each key that it finds. */
  readonly marks?: Uint8Array | undefined;
  /** If set, a record has a match only if an earlier pass has marked its key. */
  readonly marked?: Uint8Array | undefined;
}

/** Takes a record with an entry of the table, or with -1 for none. */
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

  /** Returns the key of the record that was given last. */
  key(): unknown {
    const { bytes, keyStart, keyEnd } = this.#record;
    return decodeKeyAt(bytes, keyStart, keyEnd);
  }

  /** Gives the rows of a batch of at most `stagedKeysMax` records. */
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
