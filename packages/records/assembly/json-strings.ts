/** Skips or reads JSON strings. Escapes are replaced in place. */

const quote: u32 = 34;
const backslash: u32 = 92;

/**
 * The end of the last string's unescaped text. It lies before the closing quote if the string had escapes.
 */
export let stringEnd: usize = 0;

/** The first quote, backslash or control character from `at` on. */
// @ts-ignore: decorator
@inline
export function nextSpecial(at: usize): usize {
  let p = at;
  while (true) {
    const bytes = v128.load(p);
    const special = i8x16.bitmask(
      v128.or(
        v128.or(i8x16.eq(bytes, i8x16.splat(34)), i8x16.eq(bytes, i8x16.splat(92))),
        i8x16.lt_u(bytes, i8x16.splat(32)),
      ),
    );
    if (special != 0) return p + ctz<i32>(special);
    p += 16;
  }
}

/**
 * Returns the address after the string that starts at `at`; 0 if it is not valid JSON. Escapes are checked
 * but not replaced.
 */
// @ts-ignore: decorator
@inline
export function skipString(at: usize): usize {
  let p = nextSpecial(at);
  while (load<u8>(p) == backslash) {
    p = escapeEnd(p + 1);
    if (p == 0) return 0;
    p = nextSpecial(p);
  }
  return load<u8>(p) == quote ? p + 1 : 0;
}

/** Returns the address after the escape whose backslash was read; 0 if it is invalid. */
function escapeEnd(at: usize): usize {
  const byte = load<u8>(at);
  if (byte == 117) return codeAt(at + 1) < 0 ? 0 : at + 5;
  return byteOf(byte) == 0 ? 0 : at + 1;
}

/** Returns the byte for a one-letter escape; 0 if there is no such escape. */
function byteOf(letter: u32): u32 {
  if (letter == quote || letter == backslash || letter == 47) return letter;
  if (letter == 98) return 8;
  if (letter == 102) return 12;
  if (letter == 110) return 10;
  if (letter == 114) return 13;
  return letter == 116 ? 9 : 0;
}

/** Parses four hexadecimal digits; -1 if they are invalid. */
function codeAt(at: usize): i32 {
  let code: i32 = 0;
  for (let i: usize = 0; i < 4; i++) {
    const byte: u32 = load<u8>(at + i);
    const letter = (byte | 32) - 97;
    if (byte - 48 >= 10 && letter >= 6) return -1;
    code = (code << 4) | (byte - 48 < 10 ? byte - 48 : letter + 10);
  }
  return code;
}

/**
 * Reads the string that starts at `at` into `[at, stringEnd)`, and returns the address after it; 0 if it is
 * not valid JSON or has a lone surrogate.
 */
// @ts-ignore: decorator
@inline
export function readString(at: usize): usize {
  const p = nextSpecial(at);
  stringEnd = p;
  if (load<u8>(p) == quote) return p + 1;
  return load<u8>(p) == backslash ? readEscaped(p) : 0;
}

/** Continues `readString` from the first backslash. Unescaped text is never longer than its source. */
function readEscaped(from: usize): usize {
  let p = from;
  let target = from;
  while (load<u8>(p) == backslash) {
    const letter = load<u8>(p, 1);
    if (letter == 117) {
      const code = codeAt(p + 2);
      const isPair = code >> 10 == 0x36;
      const low = isPair && load<u16>(p, 6) == 0x755c ? codeAt(p + 8) : 0;
      if (code < 0 || code >> 10 == 0x37 || (isPair && low >> 10 != 0x37)) return 0;
      target = putCharacter(target, isPair ? 0x10000 + ((code & 0x3ff) << 10) + (low & 0x3ff) : code);
      p += isPair ? 12 : 6;
    } else {
      const byte = byteOf(letter);
      if (byte == 0) return 0;
      store<u8>(target, byte);
      target += 1;
      p += 2;
    }
    const next = nextSpecial(p);
    memory.copy(target, p, next - p);
    target += next - p;
    p = next;
  }
  stringEnd = target;
  return load<u8>(p) == quote ? p + 1 : 0;
}

/** Writes a character as UTF-8, and returns the address after it. */
function putCharacter(at: usize, code: u32): usize {
  if (code < 0x80) {
    store<u8>(at, code);
    return at + 1;
  }
  // From the last byte back.
  const more: u32 = code < 0x800 ? 1 : code < 0x10000 ? 2 : 3;
  let rest = code;
  for (let i = more; i > 0; i--) {
    store<u8>(at + i, 0x80 | (rest & 0x3f));
    rest >>= 6;
  }
  store<u8>(at, ((0xff00 >> (more + 1)) & 0xff) | rest);
  return at + more + 1;
}
