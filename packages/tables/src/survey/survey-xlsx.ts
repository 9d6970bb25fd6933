/** Finds the fields of workbooks. A sheet has at most a million rows, so all its cells decide the types. */

import {
  ColumnNames,
  DatePattern,
  fileRecords,
  isMissingCell,
  isNumberCell,
  lookIntoFile,
  msPerDay,
  quotedStart,
} from "@fanfold/formats";
import {
  columnTimeOf,
  dayAt,
  fieldCall,
  guessCall,
  type InputRange,
  isDateObject,
  isDayObject,
  type XlsxOptions,
} from "@fanfold/job";
import { fieldOf } from "./cell-types.js";
import { noted, repeated, textOf, warning } from "./notes.js";
import {
  type FieldGuess,
  type Findings,
  fieldNamesOf,
  noValueNote,
  type ReaderCall,
  readerOf,
} from "./survey.js";

export async function surveyXlsx(
  files: readonly InputRange[],
  given: ReaderCall["options"],
): Promise<Findings> {
  const { options, notes, hasRival } = await layoutOf(files[0]!, given);
  const call = { format: "xlsx", options, fields: [] } as const;
  const reader = readerOf(call);
  const { dateFormat, timeZone } = given as XlsxOptions;
  const patternOf = (name: string): string | undefined =>
    typeof dateFormat === "string" ? dateFormat : new Map(Object.entries(dateFormat ?? {})).get(name);
  const tables: { readonly columns: ColumnNames; readonly tallies: readonly Tally[] }[] = [];
  const sheets = new Set<string>();
  let count = 0;
  for (const file of files) {
    const { columns, sheet } = await lookIntoFile(reader, file);
    const { names } = columns!;
    sheets.add(sheet!.name);
    const tallies = new Map(names.map((name) => [name, new Tally(patternOf(name), timeZone !== undefined)]));
    for await (const { records } of fileRecords(reader).batches({ ranges: [file] })) {
      count += records.length;
      for (const record of records as readonly Record<string, unknown>[])
        for (const name of Object.keys(record)) {
          const value = record[name];
          if (!tallies.has(name)) tallies.set(name, new Tally(patternOf(name), timeZone !== undefined));
          if (value !== undefined) tallies.get(name)!.add(value);
        }
    }
    tables.push({ columns: new ColumnNames([...tallies.keys()]), tallies: [...tallies.values()] });
  }
  const fields = fieldNamesOf(tables.map(({ columns }) => columns)).map((name) =>
    guessOf(
      name,
      tables.flatMap(({ columns, tallies }) => tallies[columns.indexOf(name)] ?? []),
      count,
    ),
  );
  // A second row of names makes every column text, and the warning about the header says so once.
  const quiet = (field: FieldGuess): FieldGuess =>
    field.note === undefined ? field : { ...field, ...noted(textOf(field), warning("READ_AS_TEXT", "")) };
  return {
    ...call,
    fields: hasRival ? fields.map(quiet) : fields,
    notes,
    headers: tables.map(({ columns }) => columns),
    ...(given["sheet"] === undefined && { sheets: [...sheets] }),
    sample: { count, isWhole: true, malformed: [] },
  };
}

async function layoutOf(
  file: InputRange,
  options: ReaderCall["options"],
): Promise<Pick<Findings, "options" | "notes"> & { readonly hasRival: boolean }> {
  const { name, others, isContinued, unnamed, hasRival } = (
    await lookIntoFile(readerOf({ format: "xlsx", options, fields: [] }), file)
  ).sheet!;
  const notes = others.length === 0 ? [] : [noteOfSheets(name, others, isContinued)];
  if (unnamed === undefined) return { options, notes, hasRival };
  const note = warning(
    "HEADER_ABSENT",
    `the first row seems to be data, so the columns are numbered. If it is the header, use ${guessCall({ header: true })}`,
  );
  return { options: { ...options, header: unnamed }, notes: [...notes, note], hasRival };
}

/** `digits` is a number that is stored as text, and `mark` a text that may stand for a missing value. */
type Kind = "int32" | "number" | "boolean" | "date" | "timestamp" | "digits" | "mark" | "text";

/** A column with more distinct texts than this does not use them for missing values. */
const marksMax = 3;

/** Counts the kinds of cells in one column of one file. */
class Tally {
  readonly counts = new Map<Kind, number>();
  /** The first distinct cells of the kind `text`. */
  readonly texts = new Set<string>();
  /** Whether one of those cells is no number in any notation. */
  hasWords = false;
  /** Set once a text has matched the user's pattern. */
  dateFormat: string | undefined;
  readonly #pattern: string | undefined;
  /** In a zone, a time at midnight is no day, because only times are shifted. */
  readonly #isZoned: boolean;

  constructor(pattern: string | undefined, isZoned: boolean) {
    this.#pattern = pattern;
    this.#isZoned = isZoned;
  }

  add(value: unknown): void {
    const kind = this.#kindOf(value);
    this.counts.set(kind, (this.counts.get(kind) ?? 0) + 1);
    this.hasWords ||= kind === "text" && !/^[\s\p{Sc}+-]*(?!0\d)\d[\d,.]*[\s\p{Sc}%]*$/u.test(String(value));
    if (kind === "text" && this.texts.size <= marksMax) this.texts.add(String(value).trim());
  }

  #kindOf(value: unknown): Kind {
    if (typeof value === "number") return value === (value | 0) ? "int32" : "number";
    if (isDateObject(value))
      return (this.#isZoned ? isDayObject(value) : columnTimeOf(value) % msPerDay === 0)
        ? "date"
        : "timestamp";
    if (typeof value !== "string") return "boolean";
    if (isMissingCell(value)) return "mark";
    const time = this.#pattern === undefined ? undefined : DatePattern.of(this.#pattern).read(value.trim());
    if (time === undefined || Number.isNaN(time)) return isNumberCell(value) ? "digits" : "text";
    this.dateFormat = this.#pattern;
    return this.#kindOf(DatePattern.of(this.#pattern!).hasTime ? new Date(time) : dayAt(time));
  }
}

/** The types from narrow to wide, each with the kinds of cells that it holds. */
const types: readonly (readonly [Kind, ...Kind[]])[] = [
  ["int32"],
  ["number", "int32", "digits"],
  ["boolean"],
  ["date"],
  ["timestamp", "date"],
];

function guessOf(name: string, tallies: readonly Tally[], rows: number): FieldGuess {
  const counts = tallies.flatMap((tally) => [...tally.counts]);
  const countOf = (kinds?: readonly Kind[]): number =>
    counts.reduce((sum, [kind, count]) => (kinds?.includes(kind) === false ? sum : sum + count), 0);
  const [cells, values] = [countOf(), countOf() - countOf(["mark"])];
  if (cells === 0) return fieldOf(name, { type: "string", note: noValueNote }, true);
  const asText = fieldOf(name, { type: "string" }, cells < rows);
  const areNumbers = tallies.every(({ hasWords }) => !hasWords);
  // A column that is text throughout probably has codes, so only a step that computes with it gets a warning.
  if (countOf(["text", "digits"]) === values)
    return areNumbers && values > 0 ? { ...asText, ...noted(warning("READ_AS_TEXT", "")) } : asText;
  const type = types.find((kinds) => countOf(kinds) === values)?.[0];
  const dateFormat = tallies.find((tally) => tally.dateFormat !== undefined)?.dateFormat;
  if (type !== undefined) return fieldOf(name, { type, ...(dateFormat && { dateFormat }) }, values < rows);
  if (areNumbers && countOf(["int32", "number", "digits", "text"]) === values) {
    const [example = ""] = tallies.flatMap(({ texts }) => [...texts]);
    const text = `it is read as text, because numbers such as ${quotedStart(example)} are stored as text. To convert them, use ${fieldCall(name, "number?")}`;
    return { ...asText, ...noted(warning("READ_AS_TEXT", text)) };
  }
  if (countOf(["text"]) * 2 > values) return asText;
  const nulls = [...new Set(tallies.flatMap(({ texts }) => [...texts]))];
  const mayBeMarks =
    nulls.length <= marksMax &&
    !nulls.some((text) => /\d/.test(text)) &&
    types.some((kinds) => countOf([...kinds, "text"]) === values);
  const reason = nulls.length === 0 ? "its cells have different types" : `it has ${quotedStart(nulls[0]!)}`;
  const advice = mayBeMarks
    ? `If that is a missing value, use ${guessCall({ nulls })}`
    : `To confirm that, use ${fieldCall(name, asText.type)}`;
  return { ...asText, ...noted(warning("READ_AS_TEXT", `it is read as text, because ${reason}. ${advice}`)) };
}

function noteOfSheets(
  name: string,
  others: readonly string[],
  isContinued: boolean,
): Findings["notes"][number] {
  const text = `only the sheet ${JSON.stringify(name)} is read, and there is also data in ${new ColumnNames(others)}. To choose a sheet, use ${guessCall({ sheet: others[0] })}`;
  // The reader compares the sheets of every workbook, and not only those of the sample.
  return isContinued ? repeated(warning("DATA_LEFT_OUT", text)) : warning("EXTRAS_LEFT_OUT", text);
}
