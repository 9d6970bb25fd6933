/** Tables as kubectl and docker print them: no lines, so that they can be read, cut and searched. */

const gap = "   ";

/** A line for the head and for each row, in columns as wide as their widest cell. */
export function columns(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const lines = [head, ...rows];
  const widths = head.map((_, i) => Math.max(...lines.map((cells) => cells[i]?.length ?? 0)));
  const padded = (cells: readonly string[]): string =>
    cells.map((cell, i) => cell.padEnd(widths[i] ?? 0)).join(gap);
  return lines.map((cells) => padded(cells).trimEnd()).join("\n");
}
