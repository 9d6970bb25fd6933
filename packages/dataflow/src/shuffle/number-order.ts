/** A stable LSD radix sort of rows by columns of numbers. */

const digitBits = 11;
const digitMask = 2 ** digitBits - 1;

/** Returns the indices of the rows in ascending order, by the first column first. No number may be `NaN` or -0. */
export function numberOrder(columns: readonly Float64Array[]): Int32Array {
  const count = columns[0]!.length;
  let [order, otherOrder] = [new Int32Array(count), new Int32Array(count)];
  let [keys, otherKeys] = [new Int32Array(count), new Int32Array(count)];
  for (let i = 0; i < count; i++) order[i] = i;
  // The sort is stable, so the last columns decide nothing if the rows came in their order.
  const deciding = columns.slice(0, columns.findLastIndex((column) => !ascends(column)) + 1);
  for (const column of deciding.reverse())
    for (const half of [0, 1]) {
      const words = new Int32Array(column.buffer, column.byteOffset, 2 * count);
      const differing = differingBits(words, half);
      if (differing !== 0) gather(words, half, order, keys);
      for (let rest = differing; rest !== 0;) {
        const shift = 31 - Math.clz32(rest & -rest);
        moveByDigit(shift, [keys, order], [otherKeys, otherOrder]);
        [keys, otherKeys, order, otherOrder] = [otherKeys, keys, otherOrder, order];
        rest &= ~(digitMask << shift);
      }
    }
  return order;
}

function ascends(column: Float64Array): boolean {
  for (let i = 1; i < column.length; i++) if (column[i]! < column[i - 1]!) return false;
  return true;
}

/** Returns the low or the high word of a double, changed so that doubles sort as their unsigned words do. */
function wordAt(words: Int32Array, index: number, half: number): number {
  return words[2 * index + half]! ^ ((words[2 * index + 1]! >> 31) | (half << 31));
}

function differingBits(words: Int32Array, half: number): number {
  const first = wordAt(words, 0, half);
  let bits = 0;
  for (let i = 1; 2 * i < words.length; i++) bits |= wordAt(words, i, half) ^ first;
  return bits;
}

function gather(words: Int32Array, half: number, order: Int32Array, keys: Int32Array): void {
  for (let i = 0; i < order.length; i++) keys[i] = wordAt(words, order[i]!, half);
}

type Pairs = readonly [keys: Int32Array, order: Int32Array];

function moveByDigit(shift: number, [keys, order]: Pairs, [toKeys, toOrder]: Pairs): void {
  const starts = new Int32Array(digitMask + 2);
  for (let i = 0; i < keys.length; i++) starts[((keys[i]! >>> shift) & digitMask) + 1]! += 1;
  for (let digit = 1; digit <= digitMask; digit++) starts[digit]! += starts[digit - 1]!;
  for (let i = 0; i < keys.length; i++) {
    const at = starts[(keys[i]! >>> shift) & digitMask]!++;
    toKeys[at] = keys[i]!;
    toOrder[at] = order[i]!;
  }
}
