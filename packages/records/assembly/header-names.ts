/** Finds rows that may repeat the header of a table: those with the name of a column in one of their text fields. */
import { cellAt } from "./columns";

/** The length of each name, in four bytes, and its bytes. None is empty. */
let namesAt: usize = 0;
export let nameCount: u32 = 0;
const caseBit: u8 = 0x20;
let field: u32 = 0;
/** By the signature of a text, whether a name has it. */
const signatures: usize = memory.data(256, 16);

export function useHeader(names: usize, count: u32, textField: u32): void {
  namesAt = names;
  nameCount = count;
  field = textField;
  memory.fill(signatures, 0, 256);
  for (let i: u32 = 0, p = names; i < count; i++, p += 4 + load<u32>(p)) store<u8>(signatureAt(p + 4, load<u32>(p)), 1);
}

// @ts-ignore: decorator
@inline
function signatureAt(text: usize, length: u32): usize {
  return signatures + ((length * 37 + (load<u8>(text + length - 1) | caseBit)) & 255);
}

/** Returns the first of the records `[from, to)` that has a name, or `to`. */
export function firstNamed(from: u32, to: u32): u32 {
  for (let record = from, cell = cellAt(field, from); record < to; record++, cell += 8) {
    const text = load<u32>(cell) as usize;
    const length = load<u32>(cell, 4);
    if (length == 0) continue;
    // The byte-order mark of an appended file.
    if ((load<u32>(text) & 0xffffff) == 0xbfbbef) return record;
    if (load<u8>(signatureAt(text, length)) != 0 && isName(text, length)) return record;
  }
  return to;
}

function isName(text: usize, length: u32): bool {
  for (let i: u32 = 0, p = namesAt; i < nameCount; i++, p += 4 + load<u32>(p)) {
    if (load<u32>(p) != length) continue;
    let same: u32 = 0;
    while (same < length && (load<u8>(p + 4 + same) | caseBit) == (load<u8>(text + same) | caseBit)) same++;
    if (same == length) return true;
  }
  return false;
}
