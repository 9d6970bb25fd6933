/**
 * Converts JSON values whose types were guessed from a sample. A value that does not fit its type is kept as it is, as it
 * would be within the sample. It is an error only if the other rows of its field would then have had other values.
 */
import {
  type ColumnSpec,
  type FanfoldError,
  type FieldSpec,
  fieldCall,
  type GuessedSpec,
  guessCall,
  isDateType,
  leavesOf,
  nestingOf,
  ownField,
  setField,
  type WarningCode,
  warnJob,
  withGuessCalls,
} from "@fanfold/job";
import { quotedStart } from "../quoted-start.js";
import { isFirstWarning } from "../reader-warning.js";
import { readIso } from "../values/date-pattern.js";
import { guessedDateValue, patternsFitting } from "../values/date-values.js";
import { isFields, jsonTextOf } from "../values/json-text.js";
import { isWrittenAsDouble } from "../values/whole-numbers.js";
import { jsonField, nonFinite, wholeNumberOf } from "./json-field.js";

type Problem = (reason: string) => FanfoldError;
type Fields = Record<string, unknown>;

/** The limits for guessing the parts of a value. An object with more keys is more likely a map than a record. */
export const guessedNesting = { depthMax: 6, keysMax: 100 } as const;

export class GuessedValues {
  readonly #guessed: GuessedSpec;
  readonly #sampled: ReadonlyMap<string, ColumnSpec>;
  readonly #names: ReadonlySet<string>;
  readonly #empty: ReadonlySet<string>;
  /** Whether a field is in a row just if it is in the record. A JSON output writes `undefined` as `null`. */
  readonly #keepsAbsence: boolean;
  /** The late fields whose first text has been examined. If that is no date, the field would not have had Dates. */
  readonly #examined = new Set<string>();

  constructor(guessed: GuessedSpec) {
    this.#guessed = guessed;
    this.#sampled = new Map(guessed.sampled!.map((field) => [field.name, field]));
    this.#names = new Set(guessed.names);
    this.#empty = new Set(guessed.empty);
    this.#keepsAbsence = guessed.copied?.keepsAbsence === true;
  }

  /** Returns the type of a field in the sample; undefined if the user has declared it. */
  sampled(name: string): ColumnSpec | undefined {
    return this.#sampled.get(name);
  }

  /** @throws the error that `problem` creates */
  convert(value: unknown, field: ColumnSpec, problem: Problem): unknown {
    if (value === undefined || value === null) return undefined;
    return field.type === "string" && this.#empty.has(field.name)
      ? this.#late(value, field.name, field.name)
      : this.#part(value, field, field.name, problem);
  }

  /** @throws as `convert` does for any field of the record */
  check(record: Readonly<Fields>, problem: Problem): void {
    for (const name in record) {
      const field = this.#sampled.get(name);
      if (field !== undefined) this.convert(record[name], field, problem);
    }
  }

  /** Copies the fields that the sample did not have from a parsed record to its row. */
  addLateFields(record: Readonly<Fields>, row: Fields): void {
    for (const name in record)
      if (!this.#names.has(name) && (record[name] !== null || this.#keepsAbsence))
        setField(row, name, this.#late(record[name], name, name));
  }

  /** @param field the name of the row's field that the part belongs to */
  #part(value: unknown, part: ColumnSpec, field: string, problem: Problem): unknown {
    const { type } = part;
    if (typeof value === type || (type === "int32" && typeof value === "number")) return value;
    const nested = nestingOf(part);
    if (nested?.kind === "json" && !part.isOptional) return value;
    if (value === undefined || value === null) return undefined;
    if (nested === undefined) return this.#scalar(value, part as FieldSpec, field, problem);
    if (nested.kind === "list" && Array.isArray(value))
      return value.map((item) => this.#part(item, nested.item, field, problem));
    if (nested.kind === "struct" && isFields(value)) {
      const struct: Fields = {};
      for (const [key, inner] of nested.fields)
        if (!this.#keepsAbsence || Object.hasOwn(value, key))
          setField(struct, key, this.#part(ownField(value, key), inner, field, problem));
      for (const key in value)
        if (!Object.hasOwn(struct, key) && (value[key] !== null || this.#keepsAbsence))
          setField(struct, key, this.#late(value[key], `${part.name}.${key}`, field));
      return struct;
    }
    if (!leavesOf(part).some((leaf) => isDateType(leaf.type) || leaf.type === "bigint")) return value;
    throw problem(
      misfit(value, part.name, `${nested.kind}s with Dates or bigints`, fieldCall(field, "json?")),
    );
  }

  #scalar(value: unknown, part: FieldSpec, field: string, problem: Problem): unknown {
    const { name, type } = part;
    if (isDateType(type)) {
      const date = typeof value === "string" && guessedDateValue(value, part);
      if (!date) throw problem(misfit(value, name, "Dates", dateCalls(value, part, field)));
      this.#guessed.copied?.onTime(date, value, field);
      return date;
    }
    if (type === "bigint" && wholeNumberOf(value) === undefined)
      throw problem(misfit(value, name, "bigints", fieldCall(field, "json?")));
    if (typeof value === "bigint" && (type === "int32" || type === "number")) {
      if (type === "number" && isWrittenAsDouble(String(value))) return jsonField(value, part, problem);
      const call = fieldCall(field, type === "int32" && name === field ? "bigint?" : "json?");
      throw problem(misfit(value, name, "numbers, which cannot hold it", call));
    }
    if (typeof value === "string" && (type === "int32" || (type === "number" && !nonFinite.has(value))))
      this.#warn(
        name,
        `has the text ${shown(value)}, unlike the numbers in its first rows, so + joins them. Convert the values with Number(), and declare the field with ${fieldCall(field, "json?")}`,
      );
    if (type !== "bigint" && !(type === "number" && nonFinite.has(value))) return value;
    if (typeof value === "string")
      this.#warn(
        name,
        `has the text ${shown(value)}, which is read as a ${type} like the first rows. To keep it as text, use ${fieldCall(field, "json?")}`,
      );
    return jsonField(value, part, problem);
  }

  /** Returns a value of which the sample had none. One row cannot tell whether all texts of its field are dates, so they stay texts. */
  #late(value: unknown, name: string, field: string, depth = 0): unknown {
    if (value === null) return undefined;
    if (typeof value === "bigint" || typeof value === "string") this.#examine(value, name, field);
    if (typeof value !== "object" || depth >= guessedNesting.depthMax) return value;
    if (Array.isArray(value)) return value.map((item) => this.#late(item, `${name}[]`, field, depth + 1));
    const entries = Object.entries(value);
    if (entries.length > guessedNesting.keysMax) return value;
    return Object.fromEntries(
      entries.map(([key, inner]) => [key, this.#late(inner, `${name}.${key}`, field, depth + 1)]),
    );
  }

  #examine(value: string | bigint, name: string, field: string): void {
    if (this.#examined.has(name) || this.#examined.size >= examinedMax) return;
    this.#examined.add(name);
    const options =
      typeof value === "bigint" ? { fields: { [field]: "bigint?" } } : dateOptions(value, field);
    if (options === undefined || (name !== field && "dateFormat" in options)) return;
    const effect = typeof value === "bigint" ? "is a bigint, while smaller values are numbers" : "stays text";
    const advice =
      name === field
        ? `To convert the field, use ${guessCall(options)}`
        : `Declare its parts, or keep all of them as they are with ${fieldCall(field, "json?")}`;
    // A text is never before or after a Date.
    const code =
      typeof value === "string" && this.#guessed.compared?.includes(field) ? "TYPES_MIXED" : "DATA_UNUSUAL";
    this.#warn(name, `has no value in the first rows, so ${shown(value)} ${effect}. ${advice}`, code);
  }

  #warn(name: string, text: string, code: WarningCode = "DATA_UNUSUAL"): void {
    if (isFirstWarning(this.#guessed, name))
      warnJob({
        code,
        topic: `late values of ${name}`,
        text: withGuessCalls(`the field ${JSON.stringify(name)} ${text}`, this.#guessed.given),
      });
  }
}

/** Bounds the memory for data whose keys are ids. */
const examinedMax = 1000;

function shown(value: unknown): string {
  if (typeof value === "string") return quotedStart(value);
  return typeof value === "object" ? jsonTextOf(value).replace(/(?<=^.{60}).+/su, "…") : String(value);
}

function misfit(value: unknown, name: string, earlier: string, call: string): string {
  return `the field ${JSON.stringify(name)} is ${shown(value)}, but its first values were read as ${earlier}; use ${call}`;
}

/** Returns the options that read a field with this text as Dates, if there are any. */
function dateOptions(text: string, field: string): Fields | undefined {
  const fields = { [field]: text.includes(":") ? "timestamp?" : "date?" };
  if (Number.isFinite(readIso(text))) return { fields };
  const [pattern] = /\d\D+\d/.test(text) ? patternsFitting(text) : [];
  return pattern === undefined ? undefined : { fields, dateFormat: { [field]: pattern } };
}

function dateCalls(value: unknown, { name, dateFormat }: FieldSpec, field: string): string {
  if (typeof value !== "string" || name !== field) return fieldCall(field, "json?");
  const swapped = dateFormat?.replace(/^([dM])(\W)([dM])\b/, "$3$2$1");
  const asText = fieldCall(field, "string?");
  return swapped !== undefined && patternsFitting(value).includes(swapped)
    ? `${guessCall({ dateFormat: { [field]: swapped } })} if all its dates have this order, or else ${asText}`
    : asText;
}
