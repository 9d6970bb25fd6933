/** Converts the parts of a `json` or `jsonb` value to their declared types. It accepts the forms that `to_jsonb` writes. */
import {
  type ColumnSpec,
  dateField,
  dateOfMoment,
  decimalField,
  decimalOf,
  exactTimeOf,
  finerNanosOf,
  type IsoSyntax,
  isDateType,
  isDecimalType,
  isExactTime,
  msPerDay,
  type PartRules,
  parseIso,
  partAt,
} from "@fanfold/job";
import { PostgresError } from "../server/server-options.js";

const jsonSyntax: IsoSyntax = {
  longYears: "unsigned",
  dayDigitsMin: 2,
  basicForm: "none",
  timeSeparators: "T ",
  requiresSeconds: false,
  decimalMarks: ".",
  fractionDigitsMax: 9,
  zones: /^(?:Z|[+-]\d\d(?::\d\d)?)?$/,
};

/** @param spelled the whole value with its numbers as text, if it has decimals */
export function jsonParts(spelled: unknown): PartRules {
  const error: PartRules["error"] = ({ name }, problem) => new PostgresError(`the column ${name} ${problem}`);
  return {
    missing: undefined,
    scalar(value, part, keys) {
      const typed = typedValue(isDecimalType(part.type) ? partAt(spelled, keys) : value, part.type);
      if (typed !== undefined && isDateType(part.type)) return dateField(typed as Date, part);
      if (typed !== undefined) return isDecimalType(part.type) ? decimalField(typed as string, part) : typed;
      const shown = typeof value === "object" ? "an object or an array" : String(value).slice(0, 100);
      throw error(part, `has ${shown}, which is not of type "${part.type}"`);
    },
    json: (value) => value,
    error,
  };
}

/** Returns undefined for a value that the type cannot hold. */
function typedValue(value: unknown, type: ColumnSpec["type"]): unknown {
  if (typeof value === "string") return fromText(value, type);
  if (type === "bigint")
    return typeof value === "bigint" || Number.isSafeInteger(value) ? BigInt(value as number) : undefined;
  if (type === "boolean") return typeof value === "boolean" ? value : undefined;
  if (typeof value === "bigint")
    return type === "number" && BigInt(Number(value)) === value ? Number(value) : undefined;
  if (typeof value !== "number") return undefined;
  if (type === "int32") return (value | 0) === value ? value | 0 : undefined;
  return type === "float32" ? Math.fround(value) : type === "number" ? value : undefined;
}

function fromText(text: string, type: ColumnSpec["type"]): unknown {
  if (isDecimalType(type)) return decimalOf(text, type);
  if (type === "bigint") return /^-?\d+$/.test(text) ? BigInt(text) : undefined;
  if (type === "bytes")
    return /^\\x(?:[\da-f]{2})*$/.test(text) ? new Uint8Array(Buffer.from(text.slice(2), "hex")) : undefined;
  if (!isDateType(type) && !isExactTime(type)) return type === "string" ? text : undefined;
  const moment = parseIso(text, jsonSyntax);
  const date = moment && dateOfMoment(moment);
  if (date === undefined || Number.isNaN(date.getTime())) return undefined;
  if (isExactTime(type)) return exactTimeOf(date, type);
  return type === "date" && (date.getTime() % msPerDay !== 0 || finerNanosOf(date) !== 0) ? undefined : date;
}
