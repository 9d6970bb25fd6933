/**
 * Scans JSON Lines: declared fields go to their columns, and the others are skipped. Every accepted line is
 * fully validated. A line that is deeply nested, or has a lone surrogate or a wrong type, is left to the
 * caller. The caller puts a line feed and some zeros after the text. Escapes are replaced in place.
 */
import { fieldCount, isOptional, putMissing } from "./columns";
import { beginLines, beginObject, hasEnded, readExpected, readMember, seenFields } from "./json-members";
import { blankEnd } from "./json-values";

let stoppedAt: usize = 0;
let needsFallback: bool = false;

export function jsonStop(): usize {
  return stoppedAt;
}

/** Whether the last call stopped at a line that it cannot read. */
export function jsonNeedsFallback(): bool {
  return needsFallback;
}

/** Scans at most `most` records of `[from, to)`, and returns their number. Their addresses go to `starts`. */
export function scanJson(from: usize, to: usize, starts: usize, most: u32): u32 {
  let p = from;
  let records: u32 = 0;
  needsFallback = false;
  beginLines();
  while (p < to && records < most) {
    const first = load<u8>(p) == 123 ? p : blankEnd(p);
    const byte = load<u8>(first);
    if (byte == 10) {
      p = first + 1;
      continue;
    }
    const next = byte == 123 ? readObject(first, records) : 0;
    if (next == 0) {
      needsFallback = true;
      break;
    }
    store<u32>(starts + ((records as usize) << 2), p as u32);
    records += 1;
    p = next;
  }
  stoppedAt = min<usize>(p, to);
  return records;
}

/** Reads the object whose `{` is at `at`. Returns the address after the line, or 0. */
function readObject(at: usize, record: u32): usize {
  let p = at;
  beginObject();
  while (true) {
    p = readExpected(p, record);
    if (load<u8>(p) == 125 && p != at) break;
    p = readMember(p, p == at, record);
    if (p == 0) return 0;
    if (hasEnded) break;
  }
  p += 1;
  if (load<u8>(p) != 10) p = blankEnd(p);
  if (load<u8>(p) != 10) return 0;
  if ((popcnt<u64>(seenFields) as u32) < fieldCount && !fillMissing(seenFields, record)) return 0;
  return p + 1;
}

function fillMissing(seen: u64, record: u32): bool {
  for (let field: u32 = 0; field < fieldCount; field++) {
    if ((seen >> (field as u64)) & 1) continue;
    if (!isOptional(field)) return false;
    putMissing(field, record);
  }
  return true;
}
