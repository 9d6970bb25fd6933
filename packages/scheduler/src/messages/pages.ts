/** Divides long lists among messages or log entries, by their size. */

/** The approximate bytes of a number, or of the header of a text or a list. */
const valueBytes = 4;

/** Estimates the encoded size of plain data, without encoding it. */
export function plainBytes(value: unknown): number {
  if (typeof value === "string" || value instanceof Uint8Array) return valueBytes + value.length;
  if (typeof value !== "object" || value === null) return valueBytes;
  let bytes = valueBytes;
  if (Array.isArray(value)) for (const item of value) bytes += plainBytes(item);
  else for (const key in value) bytes += key.length + plainBytes((value as Record<string, unknown>)[key]);
  return bytes;
}

/** Returns where the page that starts at `from` ends. It has at least one item, if any is left. */
export function pageEnd(items: readonly unknown[], from: number, bytesMax: number): number {
  let bytes = 0;
  for (let end = from; end < items.length; end += 1) {
    bytes += plainBytes(items[end]);
    if (bytes > bytesMax && end > from) return end;
  }
  return items.length;
}

/** Returns the items in pages of about `bytesMax` bytes at most. There is at least one page. */
export function pagesOf<T>(items: readonly T[], bytesMax: number): T[][] {
  const pages: T[][] = [];
  let from = 0;
  do {
    const end = pageEnd(items, from, bytesMax);
    pages.push(items.slice(from, end));
    from = end;
  } while (from < items.length);
  return pages;
}
