/** Formats rows of user data as an aligned table. */
import { jsonTextOf } from "@fanfold/formats";
import { Decimal, isDateObject, isTemporal, visibleText } from "@fanfold/job";

const cellWidthMax = 40;
const cellWidthLeast = 10;
const gap = "   ";
/** Characters that take two cells of a terminal. */
const widePattern =
  /\p{Emoji_Presentation}|\ufe0f|[\u1100-\u115f\u2e80-\ua4cf\uac00-\ud7a3\uf900-\ufaff\ufe30-\ufe6f\uff00-\uff60\uffe0-\uffe6\u{20000}-\u{3fffd}]/u;

interface Column {
  readonly width: number;
  /** Padded to the width, the name first. */
  readonly cells: readonly string[];
}

/**
 * Returns the lines of a table. Records that are not objects get a line each.
 * @param known the columns to show even if there are no rows
 * @param widthMax the columns that exceed it go into further tables, each of which repeats the first column
 */
export function rowTable(
  rows: readonly unknown[],
  known: readonly string[],
  widthMax: number = Number.POSITIVE_INFINITY,
): readonly string[] {
  const objects = rows.filter(
    (row): row is Readonly<Record<string, unknown>> => typeof row === "object" && row !== null,
  );
  if (objects.length < rows.length) return rows.map((row) => visibleText(textOf(row)));
  const names = [...new Set([...known, ...objects.flatMap((row) => Object.keys(row))])];
  // Any column must fit beside the first.
  const most = Math.max(cellWidthLeast, Math.min(cellWidthMax, Math.floor((widthMax - gap.length) / 2)));
  const columns = names.map((name): Column => {
    const values = objects.map((row) => (Object.hasOwn(row, name) ? row[name] : undefined));
    const cells = [name, ...values].map((value) => cellOf(textOf(value), most));
    const width = cells.reduce((widest, cell) => Math.max(widest, cell.width), 0);
    const isNumeric = values.every(
      (value) => value instanceof Decimal || ["number", "bigint"].includes(typeof (value ?? 0)),
    );
    const padded = cells.map((cell) => {
      const padding = " ".repeat(width - cell.width);
      return isNumeric ? padding + cell.text : cell.text + padding;
    });
    return { width, cells: padded };
  });
  return tablesOf(columns, widthMax).flatMap((table, n) => [...(n === 0 ? [] : [""]), ...linesOf(table)]);
}

function tablesOf([first, ...others]: readonly Column[], widthMax: number): readonly (readonly Column[])[] {
  if (first === undefined) return [];
  const tables = [[first]];
  let used = first.width;
  for (const column of others) {
    if (used + gap.length + column.width > widthMax && tables.at(-1)!.length > 1) {
      tables.push([first]);
      used = first.width;
    }
    tables.at(-1)!.push(column);
    used += gap.length + column.width;
  }
  return tables;
}

function linesOf(columns: readonly Column[]): readonly string[] {
  return columns[0]!.cells.map((_, line) =>
    columns
      .map(({ cells }) => cells[line])
      .join(gap)
      .trimEnd(),
  );
}

function textOf(value: unknown): string {
  if (value instanceof Decimal || isTemporal(value)) return String(value);
  if (isDateObject(value)) return value.toJSON()?.replace("T00:00:00.000Z", "") ?? String(value);
  return typeof value === "object" && value !== null ? jsonTextOf(value) : String(value ?? "");
}

let segmenter: Intl.Segmenter | undefined;

function cellOf(whole: string, widthMax: number): { readonly text: string; readonly width: number } {
  const visible = visibleText(whole.slice(0, 16 * cellWidthMax));
  if (/^[ -~]*$/.test(visible) && visible.length <= widthMax) return { text: visible, width: visible.length };
  segmenter ??= new Intl.Segmenter();
  let [text, width] = ["", 0];
  for (const { segment } of segmenter.segment(visible)) {
    const isLast = text.length + segment.length === visible.length;
    const own = widePattern.test(segment) ? 2 : Number(!/^\p{Cf}+$/u.test(segment));
    if (width + own > widthMax - (isLast ? 0 : 1)) return { text: `${text}…`, width: width + 1 };
    text += segment;
    width += own;
  }
  return { text, width };
}
