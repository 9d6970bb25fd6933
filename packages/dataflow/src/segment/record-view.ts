/**
 * The current record of a stream. All streams use this one class with plain fields, so V8 sees a single shape
 * in the code that reads records.
 */
export class RecordView {
  /** Holds both the key and the value. Valid until the stream's next step. */
  bytes: Buffer = Buffer.alloc(0);
  keyStart = 0;
  keyEnd = 0;
  valueStart = 0;
  valueEnd = 0;
  /** At least this many following records have the same key, so their keys need not be compared. */
  repeats = 0;
}

/** Records in order of their keys. */
export interface RecordStream {
  readonly view: RecordView;
  /** Advances to the next record. Returns false at the end, where the view is invalid. */
  next(): boolean;
}
