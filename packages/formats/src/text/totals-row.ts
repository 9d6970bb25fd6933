/**
 * Judges whether a table ends in a row of totals. There are two signs: the row holds the sums of the rows above, and its label
 * is blank or says so. Both together are proof, and the row is left out. One alone stops the run.
 */
import type { Warn } from "@fanfold/job";
import type { LineBlock } from "@fanfold/stores";
import { areOfOneRule, hasLetters, isBlank } from "../columns/table-header.js";
import { quotedStart } from "../quoted-start.js";
import { currencyIn, numberTextOf } from "../values/cell-values.js";

type Row = readonly string[];

/** Matches a label that is a sign by itself. It must be capitalized, because a word count may well end with `total`. */
const summaryLabel =
  /^\s*(?:(?:grand )?totals?|totale|totaal|totalt|total général|sum|summe|suma|somme|gesamt(?:summe|ergebnis)?|insgesamt|razem|итого|всего|[合总總][计計]|average)[:\s]*$/u;
/** Matches a label such as `Total 2026`, which counts only together with the sums, because of `Total Recall`. */
const mentionsTotals = /\b(?:total|totaal|summ?[ae]?\b|gesamt|overall)/i;
const dateStart = /^(?:\d{4}-\d\d-\d\d|\d\d?[./]\d\d?[./]\d{4})/;
/** Fewer or smaller numbers add up by chance too often. */
const addendsMin = 3;
const totalMin = 10;
/** Beyond so many rows, a weak label is followed only while the sums are plausible, so that a large file is not read twice. */
const hintedRowsMax = 10_000;

export interface TableEnd {
  /** The last rows. */
  readonly rows: readonly Row[];
  /** Returns all rows. It is `"whole"` if `rows` are all, and undefined if the table can be read only once. */
  readonly all: "whole" | (() => AsyncIterable<readonly Row[]>) | undefined;
  /** Whether a row has a word where the others have numbers or dates, which no step would notice. */
  readonly isOdd?: (row: Row) => boolean;
}

/** A quick test, for which a few rows are enough. */
export function mayEndInTotals({ rows, isOdd }: Omit<TableEnd, "all">): boolean {
  const summaries = summariesIn(rows);
  return summaries.length > 0 && new Tally(summaries, isOdd).takes(rows);
}

/** Returns those of the last rows that are left out. Call it only if they `mayEndInTotals`. */
export async function totalsOf(
  { rows, all, isOdd }: TableEnd,
  { kind, totals }: { readonly kind: string; readonly totals?: "drop" | "keep" },
  warn: Warn,
): Promise<readonly Row[]> {
  const summaries = summariesIn(rows);
  const tally = new Tally(summaries, isOdd);
  for await (const some of typeof all === "function" ? all() : [rows]) if (!tally.takes(some)) return [];
  const { isProven, reason, isHinted } = tally.verdict(all !== undefined);
  if (totals === "drop") return isProven || isHinted || reason ? summaries : [];
  const shown = `the last row, ${quotedStart(summaries[0]!.join(", "))},`;
  const [drop, keep] = ["drop", "keep"].map((choice) => `${kind}({ totals: "${choice}" })`);
  if (isProven) {
    const text = `${shown} holds the totals of the others, and is left out; to confirm that, use ${drop}; to read it, use ${keep}`;
    warn({ code: "EXTRAS_LEFT_OUT", topic: "totals", text });
  } else if (reason !== undefined) {
    const text = `${shown} may be a row of totals, because ${reason}; to leave it out, use ${drop}; if it is data, use ${keep}`;
    warn({ code: "ROW_NOT_DATA", topic: "totals", text });
  }
  return isProven ? summaries : [];
}

/** Returns the last row with a number, and the summaries just above it, as `Total` may stand above `Average`. */
function summariesIn(rows: readonly Row[]): readonly Row[] {
  const last = rows.findLastIndex(hasNumber);
  let first = last;
  while (first > 0 && areSummaries(rows[first - 1]!, rows[first]!)) first -= 1;
  return last < 0 ? [] : rows.slice(first, last + 1);
}

function areSummaries(one: Row, other: Row): boolean {
  return isSummary(other) && isSummary(one) && hasNumber(one) && labelOf(one) !== labelOf(other);
}

function labelOf(row: Row): string | undefined {
  return row.find(hasLetters);
}

function isSummary(row: Row): boolean {
  const label = labelOf(row) ?? "";
  return /^\s*\P{Ll}/u.test(label) && summaryLabel.test(label.toLowerCase());
}

function hasNumber(row: Row): boolean {
  return row.some((cell) => valuesOf(cell) !== undefined);
}

/** Returns the value of a cell with a decimal point, and with a decimal comma. One of them may be NaN. */
function valuesOf(cell: string): readonly [number, number] | undefined {
  if (!/\d/.test(cell) || /\p{Ll}{2}|\d[-/:]\d/u.test(cell)) return undefined;
  if (/^-?\d+$/.test(cell)) return [Number(cell), Number(cell)];
  if (/^-?\d+\.\d\d?$/.test(cell)) return [Number(cell), Number.NaN];
  const text = cell.replace("%", "").trim();
  const currency = currencyIn(text);
  const point = Number(numberTextOf(text, { decimal: ".", currency }));
  const comma = Number(numberTextOf(text, { decimal: ",", currency }));
  return Number.isNaN(point) && Number.isNaN(comma) ? undefined : [point, comma];
}

export function isSameRow(one: Row, other: Row): boolean {
  return one.every((cell, n) => cell === (other[n] ?? "")) && other.slice(one.length).every(isBlank);
}

/** One number of the last row, and the sum of the cells above it, in one notation. */
interface Sum {
  readonly column: number;
  readonly notation: number;
  readonly total: number;
  sum: number;
  size: number;
  addends: number;
}

/** Adds up the rows above a row that may hold their totals. */
class Tally {
  readonly #row: Row;
  readonly #labelAt: number;
  readonly #says: boolean;
  readonly #mentions: boolean;
  readonly #isOdd: boolean;
  readonly #sums: readonly Sum[];
  readonly #columns: number;
  /** The blank cells of a row without a label, below a column that has had a label in every row. */
  #gaps: readonly number[];
  #rows = 0;
  #isPast = false;
  /** Set if the label stands above too, as a category or as that of subtotals. */
  #recurs = false;

  constructor([row = []]: readonly Row[], isOdd: TableEnd["isOdd"]) {
    const values = row.map(valuesOf);
    const isText = (cell: string, n: number): boolean => !isBlank(cell) && values[n] === undefined;
    const word = row.findIndex((cell, n) => isText(cell, n) && hasLetters(cell));
    this.#row = row;
    this.#labelAt = word < 0 ? row.findIndex(isText) : word;
    this.#says = isSummary(row);
    this.#mentions = this.#says || mentionsTotals.test(row[this.#labelAt] ?? "");
    this.#isOdd = isOdd?.(row) === true;
    this.#gaps = this.#labelAt >= 0 ? [] : row.flatMap((cell, n) => (isBlank(cell) ? n : []));
    this.#sums = values.flatMap((both = [0, 0], column) =>
      both.flatMap((total, notation) =>
        total ? { column, notation, total, sum: 0, size: 0, addends: 0 } : [],
      ),
    );
    this.#columns = columnsOf(this.#sums);
  }

  /** Takes the next rows. Returns false once the row is known to be data, which usually takes two or three. */
  takes(rows: readonly Row[]): boolean {
    return rows.every((row) => this.#takes(row));
  }

  #takes(row: Row): boolean {
    if (this.#isPast) return !hasNumber(row) || areSummaries(this.#row, row);
    this.#isPast = isSameRow(row, this.#row);
    if (this.#isPast) return !this.#recurs || this.#matches().length > 0;
    if (!hasNumber(row)) return true;
    const [label, other = ""] = [this.#row[this.#labelAt], row[this.#labelAt]];
    if (label === other && this.#says) return this.#restart();
    if (label === other || (label !== undefined && !this.#mentions && areOfOneRule(label, other)))
      return false;
    const first = this.#sums[0]?.column ?? 0;
    this.#gaps = this.#gaps.filter((n) => !isBlank(row[n] ?? "") && (n < first || !valuesOf(row[n]!)));
    this.#rows += 1;
    for (const each of this.#sums) {
      const value = valuesOf(row[each.column] ?? "")?.[each.notation] ?? 0;
      each.sum += value;
      each.size += Math.abs(value);
      if (value !== 0) each.addends += 1;
    }
    if (this.#says || this.#isOdd) return true;
    if (this.#mentions || this.#gaps.length > 0)
      return this.#rows < hintedRowsMax || this.#sums.some(({ sum, total }) => Math.abs(sum / total) < 2);
    // Without a label, only amounts of one sign are followed, so that an ordinary table is not read twice.
    return this.#areMost(this.#sums.filter(({ size, total }) => size <= Math.abs(total) * (1 + 1e-9)));
  }

  #restart(): true {
    this.#recurs = true;
    for (const each of this.#sums) Object.assign(each, { sum: 0, size: 0, addends: 0 });
    return true;
  }

  #areMost(sums: readonly Sum[]): boolean {
    return columnsOf(sums) > Math.min(1, this.#columns / 2);
  }

  #matches(addends = addendsMin): readonly Sum[] {
    const isLabelled = this.#mentions || this.#gaps.length > 0;
    return this.#sums.filter((each) => {
      // A sheet shows rounded cells, but adds up the exact ones.
      const decimals = (each.notation ? /,(\d+)/ : /\.(\d+)/).exec(this.#row[each.column]!)?.[1]?.length;
      const rounding = isLabelled && decimals ? (Math.sqrt(each.addends) * 10 ** -decimals) / 1.5 : 0;
      return each.addends >= addends && Math.abs(each.sum - each.total) <= rounding + each.size * 1e-9;
    });
  }

  /** @param hasAll whether the tally has had all rows of the table */
  verdict(hasAll: boolean): { isProven?: boolean; reason?: string | undefined; isHinted?: boolean } {
    if (!this.#isPast) return {};
    const isBlankLabel = this.#gaps.length > 0 && this.#rows > 1;
    const matches = hasAll ? this.#matches(this.#says && this.#rows >= addendsMin ? 1 : addendsMin) : [];
    const isLabelled = this.#mentions ? matches.length > 0 : isBlankLabel && this.#areMost(matches);
    const large = (hasAll ? this.#matches(isBlankLabel ? 2 : addendsMin) : []).filter(
      ({ total }) => Math.abs(total) >= totalMin,
    );
    const hasSums = large.length > 0 && (isBlankLabel || this.#isOdd || this.#areMost(matches));
    // "Total" is also a brand. A row with a date of its own is data, unless it holds sums.
    const isData = hasAll && this.#row.some((cell) => dateStart.test(cell)) && matches.length === 0;
    const reason = hasSums
      ? "it holds the sums of rows above"
      : this.#says && !isData
        ? "its label says so, although it does not hold the sums of three or more rows"
        : this.#isOdd
          ? "it has a word below numbers or dates"
          : undefined;
    return {
      isProven: isLabelled && !this.#recurs,
      reason,
      isHinted: (this.#mentions || isBlankLabel) && !isData,
    };
  }
}

function columnsOf(sums: readonly Sum[]): number {
  return sums.filter(({ column }, n) => column !== sums[n - 1]?.column).length;
}

/** Returns a warning for a reader that knows no columns, if the last line is labelled as a total and the one above it is not. */
export function totalsRow({ bytes, length }: LineBlock, delimiter: string): string | undefined {
  const lines = bytes.toString("utf8", Math.max(0, length - 1024), length).split(/\r?\n/);
  const rows = lines
    .filter((line) => /\w/.test(line))
    .map((line) => line.replaceAll('"', "").split(delimiter));
  const [last = [], above = []] = rows.reverse();
  if (!isSummary(last) || !hasNumber(last) || isSummary(above)) return undefined;
  return `the last row, ${quotedStart(last.join(", "))}, may be a row of totals; read the file with csv(), which has the option totals`;
}
