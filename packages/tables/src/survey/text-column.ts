import { isNumberType, nullText, numberTextOf, patternsFitting } from "@fanfold/formats";
import { fieldCall } from "@fanfold/job";
import { type CellStyle, typeOfTexts } from "./cell-types.js";
import { timeOf } from "./date-types.js";
import { asText, noted, warning } from "./notes.js";
import { type NumberStyle, numberTypeOf, shortFraction, smallInteger } from "./number-types.js";
import type { TypeGuess } from "./survey.js";

/** With more distinct words than this, a column is text. */
const wordsMax = 3;

/** The sampled cells of one column, sorted into values and missing ones. */
export class TextColumn {
  readonly name: string;
  /** The trimmed texts, excluding empty ones and marks. Within a file, only plain numbers are repeated. */
  present: string[] = [];
  /** The texts that may stand for a missing value. */
  readonly marks: Set<string> = new Set();
  hasBlanks = false;
  /** Whether all values are integers that every style reads alike. */
  isPlain = true;
  #isPercent = false;
  readonly #files: { readonly rows: readonly (readonly string[])[]; readonly index: number }[] = [];
  readonly #nulls: readonly string[];
  readonly #fileEnds: number[] = [];
  readonly #guessesNulls: boolean;
  readonly #numberTypes = new Map<string, TypeGuess | undefined>();

  /**
   * @param nulls the user's marks
   * @param guessesNulls whether the usual marks count too
   */
  constructor(name: string, nulls: readonly string[], guessesNulls: boolean) {
    this.name = name;
    this.#nulls = nulls;
    this.#guessesNulls = guessesNulls;
  }

  /** Adds the cells of one file. @param index -1 if the file lacks the column */
  add(rows: readonly (readonly string[])[], index: number): void {
    const seen = new Set<string>();
    for (const row of rows) {
      const cell = row[index] ?? "";
      // Testing a number costs less than remembering it.
      const isNumber = (this.isPlain ? smallInteger : shortFraction).test(cell);
      if (isNumber && !this.#nulls.includes(cell)) this.present.push(cell);
      else if (seen.size < seen.add(cell).size) this.#addText(cell.trim());
    }
    this.#files.push({ rows, index });
    this.#fileEnds.push(this.present.length);
  }

  #addText(text: string): void {
    if (text === "") this.hasBlanks = true;
    else if (this.#nulls.includes(text) || (this.#guessesNulls && nullText.test(text))) this.marks.add(text);
    else {
      this.isPlain &&= smallInteger.test(text);
      this.present.push(text);
    }
  }

  /** Call it after the last file. If all values are percentages, it removes their signs. */
  finish(): void {
    this.#isPercent =
      this.present.length > 0 && this.present.every((text) => /^[+-]?[\d.,]+\s?%$/.test(text));
    if (this.#isPercent)
      this.present = this.present.map((text) => text.slice(0, -1).trimEnd().replace("+", ""));
  }

  get byFile(): readonly (readonly string[])[] {
    return this.#fileEnds.map((end, file) => this.present.slice(this.#fileEnds[file - 1] ?? 0, end));
  }

  numberType(style: NumberStyle): TypeGuess | undefined {
    if (this.isPlain) return this.present.length === 0 ? undefined : { type: "int32" };
    const key = `${style.decimal} ${style.currency}`;
    return this.#numberTypes.getOrInsertComputed(key, () => numberTypeOf(this.present, style, this.name));
  }

  type(style: CellStyle): TypeGuess {
    if (!this.#isPercent) return typeOfTexts(this.present, style, this.name, () => this.numberType(style));
    const guess = this.numberType(style);
    if (!isNumberType(guess?.type)) return { type: "string" };
    const advice = `percentages are read as fractions, so 45% is 0.45; to confirm that, use ${fieldCall(this.name, "number?")}; to keep the texts, ${asText(this.name)}`;
    return { type: "number", isPercent: true, ...noted(guess, warning("DATA_UNUSUAL", advice)) };
  }

  /** Returns the few words without which a column of text would have numbers or dates. */
  strayWords(style: CellStyle): { readonly words: readonly string[]; readonly among: string } | undefined {
    const { present } = this;
    const probe = present.find((text) => /\d/.test(text));
    if (probe === undefined) return undefined;
    const patterns = [undefined, ...(/\d\D+\d/.test(probe) ? patternsFitting(probe) : [])];
    const words =
      this.#misfits((text) => numberTextOf(text, style) !== undefined) ??
      this.#misfits((text) => patterns.some((pattern) => Number.isFinite(timeOf(text, pattern))));
    if (words === undefined) return undefined;
    const { type } = typeOfTexts(
      present.filter((text) => !words.includes(text)),
      style,
      this.name,
    );
    return type === "string" ? undefined : { words, among: isNumberType(type) ? "numbers" : "dates" };
  }

  #misfits(fits: (text: string) => boolean): readonly string[] | undefined {
    const [words, values] = [new Set<string>(), new Set<string>()];
    for (const text of this.present) {
      if (fits(text)) values.add(text);
      else if (words.add(text).size > wordsMax) return undefined;
    }
    const cells = this.#files.flatMap(({ rows, index }) => rows.map((row) => row[index]?.trim() ?? ""));
    const [strays, others] = [words, values].map(
      (texts) => cells.filter((cell) => texts.has(cell)).length,
    ) as [number, number];
    // A frequent word beside a few numbers is one of several categories, as in 1, 2, "more".
    const isRare = strays === 1 ? others > 1 : strays * 10 <= others;
    return words.size > 0 && (isRare || values.size > 5 * words.size) ? [...words] : undefined;
  }
}
