/**
 * Finds the values at some paths in JSON Lines, and skips the rest. Every accepted line is fully validated, and
 * its text is not changed. The caller puts a line feed and some zeros after the text.
 *
 * The paths form a tree whose nodes are in preorder, from the root on. A node has 16 bytes: the address and the
 * length of its name, and the address after its last descendant. A record has a cell of 16 bytes for each node:
 * its kind, and then the start and the end of its text, or a double at offset 8.
 */
import { nextSpecial, skipString } from "./json-strings";
import { blankEnd, skipValue } from "./json-values";
import { numberRead, readNumber } from "./numbers";

/** The kinds of cells, as in `src/scan/path-scanner.ts`. A missing value has 0. */
const kindText: u32 = 1;
const kindNumber: u32 = 2;
const kindJson: u32 = 3;
const kindObject: u32 = 4;

const nodeBytes: usize = 16;
const quote: u32 = 34;

let stoppedAt: usize = 0;

/** The end of the text, or else the start of the line at which the last scan stopped. */
export function pathsStop(): usize {
  return stoppedAt;
}

/** Scans at most `most` objects of `[from, to)`, and returns their number. The root's cell has the line's address. */
export function scanPaths(from: usize, to: usize, root: usize, cells: usize, most: u32): u32 {
  const recordBytes = (load<u32>(root, 8) as usize) - root;
  let p = from;
  let records: u32 = 0;
  while (p < to && records < most) {
    const first = blankEnd(p);
    if (load<u8>(first) == 10) {
      p = first + 1;
      continue;
    }
    if (load<u8>(first) != 123) break;
    const cell = cells + (records as usize) * recordBytes;
    const end = pickMembers(first, root, cell);
    if (end == 0 || load<u8>(blankEnd(end)) != 10) break;
    store<u32>(cell, p as u32, 4);
    records += 1;
    p = blankEnd(end) + 1;
  }
  stoppedAt = min<usize>(p, to);
  return records;
}

/** Reads the object whose `{` is at `at` into the cells of a node's children. Returns the address after it, or 0. */
function pickMembers(at: usize, node: usize, cell: usize): usize {
  const end = load<u32>(node, 8) as usize;
  // Of two members with one name the later counts, so nothing of an earlier one may stay.
  for (let each = nodeBytes; node + each < end; each += nodeBytes) store<u32>(cell + each, 0);
  store<u32>(cell, kindObject);
  let p = blankEnd(at + 1);
  if (load<u8>(p) == 125) return p + 1;
  while (true) {
    if (load<u8>(p) != quote) return 0;
    const name = p + 1;
    const nameEnd = nextSpecial(name);
    // A name with an escape might be a wanted one.
    if (load<u8>(nameEnd) != quote) return 0;
    p = blankEnd(nameEnd + 1);
    if (load<u8>(p) != 58) return 0;
    p = blankEnd(p + 1);
    let child = node + nodeBytes;
    while (child < end && !isNamed(child, name, nameEnd - name)) child = load<u32>(child, 8);
    p = child < end ? pickValue(p, child, cell + (child - node)) : skipValue(p, 0);
    if (p == 0) return 0;
    p = blankEnd(p);
    if (load<u8>(p) == 125) return p + 1;
    if (load<u8>(p) != 44) return 0;
    p = blankEnd(p + 1);
  }
}

// @ts-ignore: decorator
@inline
function isNamed(node: usize, name: usize, length: usize): bool {
  if ((load<u32>(node, 4) as usize) != length) return false;
  const own = load<u32>(node) as usize;
  for (let i: usize = 0; i < length; i++) if (load<u8>(own + i) != load<u8>(name + i)) return false;
  return true;
}

function pickValue(at: usize, node: usize, cell: usize): usize {
  const byte = load<u8>(at);
  if (byte == 123 && (load<u32>(node, 8) as usize) > node + nodeBytes) return pickMembers(at, node, cell);
  if (byte == quote) {
    const special = nextSpecial(at + 1);
    if (load<u8>(special) == quote) return putText(cell, kindText, at + 1, special) + 1;
    return putText(cell, kindJson, at, skipString(special));
  }
  const end = byte == 45 || byte - 48 < 10 ? readNumber(at, true) : 0;
  if (end == 0) return putText(cell, kindJson, at, skipValue(at, 0));
  store<u32>(cell, kindNumber);
  store<f64>(cell, numberRead, 8);
  return end;
}

// @ts-ignore: decorator
@inline
function putText(cell: usize, kind: u32, start: usize, end: usize): usize {
  store<u32>(cell, kind);
  store<u32>(cell, start as u32, 4);
  store<u32>(cell, end as u32, 8);
  return end;
}
