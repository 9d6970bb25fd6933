/** Formats tables as kubectl and docker do: without borders, so that `cut` and `grep` work on them. */

const gap = "   ";

/** Returns a header line and one line per row. Each column is as wide as its widest cell. */
export function columns(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const lines = [head, ...rows];
  const widths = head.map((_, i) => Math.max(...lines.map((cells) => cells[i]?.length ?? 0)));
  const padded = (cells: readonly string[]): string =>
    cells.map((cell, i) => cell.padEnd(widths[i] ?? 0)).join(gap);
  return lines.map((cells) => padded(cells).trimEnd()).join("\n");
}
