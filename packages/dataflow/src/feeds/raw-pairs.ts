/**
 * Exposes an encoded key and value as UTF-8 text or raw bytes without decoding them, for reducers that output
 * their pairs unchanged. If the encoded bytes might differ from that text or those bytes, the caller must
 * decode the pair.
 */

import type { RawKind, RawPair } from "@fanfold/records";
import {
  bufferClass,
  shortStringMax,
  tagBytes,
  tagNull,
  tagString,
  valueAscii,
  valueNull,
  valueShortString,
  valueUndefined,
  valueUtf8,
  valueView,
} from "@fanfold/records";
import type { RecordView } from "../segment/record-view.js";

/** The first byte of every lone surrogate in WTF-8, and of some valid characters. */
const surrogateLead = 0xed;
/** The index of `Uint8Array` in `viewClasses`. */
const plainBytes = 0;

export class RawPairView implements RawPair {
  bytes: Buffer = Buffer.alloc(0);
  keyKind: RawKind = "none";
  keyStart = 0;
  keyEnd = 0;
  valueKind: RawKind = "none";
  valueStart = 0;
  valueEnd = 0;

  /**
   * Points this view at the current record. Returns false unless its key and value are certainly text or
   * bytes.
   */
  show(view: RecordView): boolean {
    this.bytes = view.bytes;
    return this.#showKey(view) && this.#showValue(view);
  }

  #showKey({ bytes, keyStart, keyEnd }: RecordView): boolean {
    this.keyStart = keyStart + 1;
    this.keyEnd = keyEnd;
    switch (bytes[keyStart]) {
      case tagBytes:
        this.keyKind = "bytes";
        return true;
      case tagString:
        this.keyKind = "text";
        for (let i = keyStart + 1; i < keyEnd; i++) if (bytes[i] === surrogateLead) return false;
        return true;
      case tagNull:
        this.keyKind = "none";
        return true;
      default:
        return false;
    }
  }

  #showValue({ bytes, valueStart, valueEnd }: RecordView): boolean {
    const head = bytes[valueStart]!;
    this.valueEnd = valueEnd;
    if (head === valueAscii || head === valueUtf8) {
      this.valueKind = "text";
      this.valueStart = valueStart + 5;
      return true;
    }
    if (head >= valueShortString && head <= valueShortString + shortStringMax) {
      this.valueKind = "text";
      this.valueStart = valueStart + 1;
      // Latin-1 equals UTF-8 only for ASCII.
      for (let i = valueStart + 1; i < valueEnd; i++) if (bytes[i]! > 0x7f) return false;
      return true;
    }
    if (head === valueView && (bytes[valueStart + 1]! & ~bufferClass) === plainBytes) {
      this.valueKind = "bytes";
      this.valueStart = afterVarint(bytes, valueStart + 2);
      return true;
    }
    this.valueKind = "none";
    this.valueStart = valueEnd;
    return head === valueNull || head === valueUndefined;
  }
}

function afterVarint(bytes: Buffer, at: number): number {
  let end = at;
  while (bytes[end]! >= 0x80) end += 1;
  return end + 1;
}
