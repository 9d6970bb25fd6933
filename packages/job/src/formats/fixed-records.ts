import { checkOptions, type OptionNames } from "../errors/option-names.js";
import type { Reader, Writer } from "./format.js";
import { formatInvalid } from "./format-invalid.js";

/** The record of `fixedRecords()`. */
export interface FixedRecord {
  /** The first `keyBytes` bytes of the record. */
  readonly key: Uint8Array;
  /** The remaining bytes. */
  readonly value: Uint8Array;
}

export interface FixedRecordsOptions {
  /** The size of a record in bytes, from 1 byte to 1 MiB. */
  readonly bytes: number;
  /** The size of the key at the start of each record, in bytes. Default 0. */
  readonly keyBytes?: number;
}

/**
 * Reads or writes binary records of a fixed size. Each record read has a `key` and a `value`. When writing,
 * key and value together must fill one record. They may be bytes or strings (written as UTF-8); `null` and
 * `undefined` take no bytes.
 *
 * @throws `RECORD_MALFORMED` for a file that ends within a record, `VALUE_UNSUPPORTED` for a pair that is not
 * a record; `JOB_INVALID` for invalid sizes.
 *
 * @example
 * fixedRecords({ bytes: 100, keyBytes: 10 })
 */
export function fixedRecords(options: FixedRecordsOptions): Reader<FixedRecord> & Writer {
  checkOptions("fixedRecords", options, fixedRecordsOptions);
  const { bytes, keyBytes = 0 } = options;
  if (!Number.isSafeInteger(bytes) || bytes < 1 || bytes > fixedRecordBytesMax) {
    throw formatInvalid(`fixedRecords: bytes must be a whole number from 1 to ${fixedRecordBytesMax}`);
  }
  if (!Number.isSafeInteger(keyBytes) || keyBytes < 0 || keyBytes > bytes) {
    throw formatInvalid("fixedRecords: keyBytes must be a whole number from 0 to bytes");
  }
  return {
    reader: { kind: "fixedRecords", bytes, keyBytes },
    writer: { kind: "fixedRecords", bytes },
  };
}

const fixedRecordsOptions: OptionNames<FixedRecordsOptions> = { bytes: ["size"], keyBytes: ["keySize"] };

/**
 * The maximum size of a fixed record. Larger records are better read with `wholeFiles()` or `textLines()`.
 */
const fixedRecordBytesMax = 1024 * 1024;
