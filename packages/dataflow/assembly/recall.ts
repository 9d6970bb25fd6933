/**
 * A direct-mapped cache of recent texts, so that JavaScript can reuse their strings. A slot holds the hash,
 * the length and the first bytes of its latest text. The rest of a longer text is stored elsewhere, which
 * keeps the slots compact.
 */
const slotBytes: usize = 64;
const headBytes: usize = 16;
const nearBytes: u32 = 48;
const farBytes: usize = 192;
const textBytesMax: u32 = nearBytes + (farBytes as u32);

/** Set in a slot number if the text is new in that slot. */
const isNew: u32 = 0x8000;
/** The slot number of a text that is too long or missing. */
const none: u32 = 0xffff;

/**
 * Writes the slot of each text of a column to `found`, in two bytes, and returns the number of hits.
 * `slotCount` is a power of two. `rests` holds the rests of long texts.
 */
export function recallTexts(column: usize, count: u32, found: usize, slots: usize, rests: usize, slotCount: u32): u32 {
  let recalled: u32 = 0;
  for (let i: u32 = 0; i < count; i++) {
    const cell = column + ((i as usize) << 3);
    const text = load<u32>(cell) as usize;
    const length = load<u32>(cell, 4);
    const foundAt = found + ((i as usize) << 1);
    if (text == 0 || length > textBytesMax) {
      store<u16>(foundAt, none);
      continue;
    }
    const hash = hashOf(text, length);
    const index = hash & (slotCount - 1);
    const slot = slots + (index as usize) * slotBytes;
    const rest = rests + (index as usize) * farBytes;
    if (load<u32>(slot) == hash && load<u32>(slot, 4) == length && isSame(text, length, slot, rest)) {
      store<u16>(foundAt, index);
      recalled += 1;
      continue;
    }
    store<u32>(slot, hash);
    store<u32>(slot, length, 4);
    keep(text, length, slot, rest);
    store<u16>(foundAt, index | isNew);
  }
  return recalled;
}

/** Never zero, which marks an empty slot. May read the bytes before the text. */
// @ts-ignore: decorator
@inline
function hashOf(text: usize, length: u32): u32 {
  let hash: u64 = length;
  const end = text + length;
  for (let p = text; p + 8 < end; p += 8) hash = mixed(hash ^ load<u64>(p));
  if (length > 8) hash ^= load<u64>(end - 8);
  else if (length > 0) hash ^= load<u64>(end - 8) >> ((8 - length) << 3);
  return ((mixed(hash) >> 32) as u32) | 0x80000000;
}

/**
 * Folds the high half, which has the last bytes of a text, into the low one first. The product's high half
 * then depends on all bits.
 */
// @ts-ignore: decorator
@inline
function mixed(hash: u64): u64 {
  return (hash ^ (hash >> 32)) * 0x9e3779b97f4a7c15;
}

/** Returns the address of a cached text's sixteen bytes from offset `at`. */
// @ts-ignore: decorator
@inline
function partAt(at: u32, slot: usize, rest: usize): usize {
  return at < nearBytes ? slot + headBytes + at : rest + (at - nearBytes);
}

// @ts-ignore: decorator
@inline
function isSame(text: usize, length: u32, slot: usize, rest: usize): bool {
  for (let at: u32 = 0; at < length; at += 16) {
    let wrong = i8x16.bitmask(i8x16.ne(v128.load(text + at), v128.load(partAt(at, slot, rest))));
    if (length - at < 16) wrong &= (1 << (length - at)) - 1;
    if (wrong != 0) return false;
  }
  return true;
}

// @ts-ignore: decorator
@inline
function keep(text: usize, length: u32, slot: usize, rest: usize): void {
  for (let at: u32 = 0; at < length; at += 16) v128.store(partAt(at, slot, rest), v128.load(text + at));
}
