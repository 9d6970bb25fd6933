/**
 * The kernel's version of `src/merge/merged-stream.ts`. The tournament tree caches eight bytes of each key.
 * When a block is exhausted, the caller first consumes the places that point into it, and then replaces it.
 *
 * A key that many sources have would be compared in full at every level. So a record that loses against an
 * equal key gets the prefix `tied`. Its node is next visited when that key has just been returned, and then
 * it wins without a comparison. This is offset-value coding, reduced to one bit.
 */
import { commonLength, compareBytes, prefixOf } from "./bytes";
import { placeShift, putPlace, sameKey, valueLengthOf, valueOf } from "./places";

/**
 * A source is sixteen words: the key's prefix (two words); the address and length of the key and of the
 * value; the records left in the block; the widths of lengths, and the common lengths; the positions in the
 * columns of lengths; and whether it has ended.
 */
const sourceShift: u32 = 6;
/** An inner node of the tree is four words: the loser's prefix, and its number. */
const nodeShift: u32 = 4;
/** Above every prefix, which begins with a tag. */
const endedPrefix: u64 = u64.MAX_VALUE;
/** Below every prefix. */
const tied: u64 = 0;
const headBytes: usize = 12;
const nobody: u32 = 0xffffffff;

let sourcesAt: usize = 0;
let sourceCount: u32 = 0;
let nodesAt: usize = 0;
let winner: u32 = nobody;
/** Whether the winner has the key that was returned last. Not used while `arePrefixesKeys`. */
let isWinnerTied = false;
/** The source whose block is used up. */
let waiting: u32 = nobody;
/** The key of the last record returned, and the space for a copy of it when its block is replaced. */
let keptAt: usize = 0;
let lastAt: usize = 0;
let lastLength: u32 = 0;
let lastPrefix: u64 = endedPrefix;
let keys: u32 = 0;
/** Whether all keys so far have nine bytes that end in zero, as whole numbers do: then equal prefixes are equal keys. */
let arePrefixesKeys = false;
const numberKeyBytes: u32 = 9;

// @ts-ignore: decorator
@inline
function sourceAt(source: u32): usize {
  return sourcesAt + ((source as usize) << sourceShift);
}

// @ts-ignore: decorator
@inline
function nodeAt(node: u32): usize {
  return nodesAt + ((node as usize) << nodeShift);
}

/** Begins a merge; each source is to be opened or ended before `mergeSome`. `kept` has room for the longest key. */
export function useMerge(sources: usize, count: u32, nodes: usize, kept: usize): void {
  sourcesAt = sources;
  sourceCount = count;
  nodesAt = nodes;
  winner = nobody;
  waiting = nobody;
  keptAt = kept;
  lastLength = 0;
  lastPrefix = endedPrefix;
  keys = 0;
  arePrefixesKeys = true;
}

/** The source whose next block `mergeSome` waits for; all ones for none. */
export function mergeWaiting(): u32 {
  return waiting;
}

/** The number of distinct keys so far. */
export function mergeKeys(): u32 {
  return keys;
}

export function endSource(source: u32): void {
  store<u64>(sourceAt(source), endedPrefix);
}

/** Positions a source at the first of the `count` records of the payload at `payload`. */
export function openSource(source: u32, payload: usize, count: u32): void {
  const at = sourceAt(source);
  const keyWidth = load<u8>(payload) as u32;
  const valueWidth = load<u8>(payload, 1) as u32;
  const keyLength = load<u32>(payload, 4);
  const keyLengths = payload + headBytes;
  const valueLengths = keyLengths + count * keyWidth;
  const keysStart = valueLengths + count * valueWidth;
  let keyBytes = count * keyLength;
  if (keyWidth > 0) {
    keyBytes = 0;
    for (let i: u32 = 0; i < count; i++) keyBytes += lengthAt(keyLengths + i * keyWidth, keyWidth);
  }
  const werePrefixesKeys = arePrefixesKeys;
  if (keyWidth > 0 || keyLength != numberKeyBytes) arePrefixesKeys = false;
  if (arePrefixesKeys) {
    let lastBytes: u32 = 0;
    for (let p = keysStart; p < keysStart + keyBytes; p += numberKeyBytes) lastBytes |= load<u8>(p, 8);
    arePrefixesKeys = lastBytes == 0;
  }
  // Ties have not been marked so far, so all matches must be played again.
  if (werePrefixesKeys != arePrefixesKeys) winner = nobody;
  store<u32>(at, keysStart as u32, 8);
  store<u32>(at, 0, 12);
  store<u32>(at, (keysStart as u32) + keyBytes, 16);
  store<u32>(at, 0, 20);
  store<u32>(at, count, 24);
  store<u32>(at, keyWidth, 28);
  store<u32>(at, valueWidth, 32);
  store<u32>(at, keyLength, 36);
  store<u32>(at, load<u32>(payload, 8), 40);
  store<u32>(at, keyLengths as u32, 44);
  store<u32>(at, valueLengths as u32, 48);
  step(at);
}

// @ts-ignore: decorator
@inline
function lengthAt(at: usize, width: u32): u32 {
  if (width == 1) return load<u8>(at);
  return width == 2 ? (load<u16>(at) as u32) : load<u32>(at);
}

/** Advances a source to the next record of its block. Returns false if there is none. */
// @ts-ignore: decorator
@inline
function step(at: usize): bool {
  const left = load<u32>(at, 24);
  if (left == 0) return false;
  store<u32>(at, left - 1, 24);
  const key = load<u32>(at, 8) + load<u32>(at, 12);
  store<u32>(at, key, 8);
  store<u32>(at, load<u32>(at, 16) + load<u32>(at, 20), 16);
  const keyWidth = load<u32>(at, 28);
  let keyLength = load<u32>(at, 36);
  if (keyWidth > 0) {
    keyLength = lengthAt(load<u32>(at, 44) as usize, keyWidth);
    store<u32>(at, load<u32>(at, 44) + keyWidth, 44);
  }
  const valueWidth = load<u32>(at, 32);
  let valueLength = load<u32>(at, 40);
  if (valueWidth > 0) {
    valueLength = lengthAt(load<u32>(at, 48) as usize, valueWidth);
    store<u32>(at, load<u32>(at, 48) + valueWidth, 48);
  }
  store<u32>(at, keyLength, 12);
  store<u32>(at, valueLength, 20);
  store<u64>(at, max<u64>(tied + 1, prefixOf(key as usize, keyLength)));
  return true;
}

/** Plays a match between two sources with the same prefix. Stores the loser in the node at `at`, and returns the winner. */
function playInFull(at: usize, prefix: u64, a: u32, b: u32): u32 {
  const atA = sourceAt(a);
  const atB = sourceAt(b);
  const order = inline.always(compareBytes(load<u32>(atA, 8), load<u32>(atA, 12), load<u32>(atB, 8), load<u32>(atB, 12)));
  const aWins = ((order < 0) as u32) | (((order == 0) as u32) & ((a < b) as u32));
  store<u64>(at, select<u64>(tied, prefix, order == 0));
  store<u32>(at, select<u32>(b, a, aWins), 8);
  return select<u32>(a, b, aWins);
}

/** Whether the prefixes of two records leave their order open. */
// @ts-ignore: decorator
@inline
function needsKeys(a: u64, b: u64): bool {
  return !arePrefixesKeys && (((a == b) as u32) & ((a != tied) as u32) & ((a != endedPrefix) as u32)) != 0;
}

// @ts-ignore: decorator
@inline
function beats(prefixA: u64, a: u32, prefixB: u64, b: u32): u32 {
  return ((prefixA < prefixB) as u32) | (((prefixA == prefixB) as u32) & ((a < b) as u32));
}

/** Whether the current key of the source at `at` is the one that was returned last. */
// @ts-ignore: decorator
@inline
function repeatsKey(at: usize): bool {
  return load<u64>(at) == lastPrefix && load<u32>(at, 12) == lastLength && areEqual(lastAt, load<u32>(at, 8), lastLength);
}

/** Keys with equal prefixes are mostly equal, and short. */
// @ts-ignore: decorator
@inline
function areEqual(a: usize, b: usize, length: u32): bool {
  if (length > 16) return commonLength(a, b, length) == length;
  return ctz<u32>(i8x16.bitmask(i8x16.ne(v128.load(a), v128.load(b)))) >= length;
}

/** Plays all matches below `node` and returns the winner. Leaves are nodes k to 2k - 1. */
function play(node: u32): u32 {
  if (node >= sourceCount) return node - sourceCount;
  const left = play(2 * node);
  const right = play(2 * node + 1);
  const leftPrefix = load<u64>(sourceAt(left));
  const rightPrefix = load<u64>(sourceAt(right));
  if (needsKeys(leftPrefix, rightPrefix)) return playInFull(nodeAt(node), leftPrefix, left, right);
  const leftWins = beats(leftPrefix, left, rightPrefix, right);
  store<u64>(nodeAt(node), leftWins ? rightPrefix : leftPrefix);
  store<u32>(nodeAt(node), leftWins ? right : left, 8);
  return leftWins ? left : right;
}

// @ts-ignore: decorator
@inline
function replay(source: u32): void {
  // A source stays the winner while its key repeats.
  isWinnerTied = !arePrefixesKeys && repeatsKey(sourceAt(source));
  if (isWinnerTied) return;
  let best = source;
  let bestPrefix = load<u64>(sourceAt(source));
  for (let node = (source + sourceCount) >> 1; node > 0; node >>= 1) {
    const at = nodeAt(node);
    const loserPrefix = load<u64>(at);
    const loser = load<u32>(at, 8);
    if (needsKeys(loserPrefix, bestPrefix)) {
      best = playInFull(at, bestPrefix, loser, best);
      continue;
    }
    const isBeaten = beats(loserPrefix, loser, bestPrefix, best);
    // Without a branch, because the winner cannot be predicted.
    store<u64>(at, select<u64>(bestPrefix, loserPrefix, isBeaten != 0));
    store<u32>(at, select<u32>(best, loser, isBeaten != 0), 8);
    best = select<u32>(loser, best, isBeaten != 0);
    bestPrefix = select<u64>(loserPrefix, bestPrefix, isBeaten != 0);
  }
  winner = best;
  isWinnerTied = bestPrefix == tied;
}

/**
 * Writes the places of at most `most` further records, and returns their number. It is less if a source waits
 * for its next block, or at the end, where none waits.
 */
export function mergeSome(places: usize, most: u32): u32 {
  if (sourceCount == 0) return 0;
  if (winner == nobody) {
    winner = play(1);
    isWinnerTied = repeatsKey(sourceAt(winner));
  } else if (waiting != nobody) replay(waiting);
  waiting = nobody;
  let count: u32 = 0;
  while (count < most) {
    const at = sourceAt(winner);
    const prefix = load<u64>(at);
    if (prefix == endedPrefix) break;
    give(at, prefix, places + ((count as usize) << placeShift));
    count += 1;
    if (step(at)) {
      replay(winner);
      continue;
    }
    if (lastLength > 0) memory.copy(keptAt, lastAt, lastLength);
    lastAt = keptAt;
    waiting = winner;
    break;
  }
  touchValues(places, count);
  return count;
}

/** Stored so that the compiler does not remove the loads. */
let touched: u32 = 0;
const cacheLineBytes: u32 = 64;

/** With many sources each value is a cache miss. Prefetching lets the CPU wait for many at once. */
function touchValues(places: usize, count: u32): void {
  let sum: u32 = 0;
  const end = places + ((count as usize) << placeShift);
  for (let place = places; place < end; place += 1 << placeShift) {
    const value = valueOf(place);
    sum += load<u8>(value);
    if (valueLengthOf(place) > cacheLineBytes) sum += load<u8>(value, cacheLineBytes);
  }
  touched = sum;
}

// @ts-ignore: decorator
@inline
function give(at: usize, prefix: u64, place: usize): void {
  const key = load<u32>(at, 8) as usize;
  const length = load<u32>(at, 12);
  const same = (arePrefixesKeys ? prefix == lastPrefix : isWinnerTied) as u32;
  keys += 1 - same;
  putPlace(place, key, length | (sameKey & -same), load<u32>(at, 16) as usize, load<u32>(at, 20));
  lastAt = key;
  lastLength = length;
  lastPrefix = prefix;
}
