/** Defines the order in which files are read. */

const surrogate = /[\uD800-\uDFFF]/;

/** Sorts in place by UTF-8 bytes. JavaScript compares UTF-16 units, whose order differs only for characters beyond U+FFFF. */
export function sortByBytes<T>(items: T[], textOf: (item: T) => string): T[] {
  return items.sort((one, other) => {
    const [a, b] = [textOf(one), textOf(other)];
    if (surrogate.test(a) || surrogate.test(b)) return Buffer.compare(Buffer.from(a), Buffer.from(b));
    return a < b ? -1 : Number(a > b);
  });
}
