/** JavaScript values as the text of columns, as COPY takes it. */
import { PostgresError } from "./server-options.js";

export interface TableColumn {
  readonly name: string;
  /** As SQL calls it, such as `integer[]`. */
  readonly type: string;
  /** Separates the elements of an array: a comma for most types, a semicolon for `box`. */
  readonly delimiter: string;
  /** What is left out gets a value from the server: a default, or an identity. */
  readonly hasDefault: boolean;
}

/** The text of a value; null for `null` and `undefined`. @throws `PostgresError` for what the column cannot take */
export function columnText(value: unknown, column: TableColumn): string | null {
  const { name, type } = column;
  if (value === null || value === undefined) return null;
  if (isJson(type)) return jsonText(value);
  if (Array.isArray(value) && type.endsWith("[]"))
    return arrayText(value, { ...column, type: type.slice(0, -2) });
  if (Object.is(value, -0) && (type === "real" || type === "double precision")) return "-0";
  const text = scalarText(value);
  if (text !== undefined) return text;
  const what = Array.isArray(value)
    ? "an array"
    : value instanceof Date
      ? "an invalid Date"
      : `a value of type ${typeof value}`;
  throw new PostgresError(`the column ${name} is of type ${type} and cannot take ${what}`);
}

function isJson(type: string): boolean {
  return type === "json" || type === "jsonb";
}

function scalarText(value: unknown): string | undefined {
  switch (typeof value) {
    case "string":
      return value;
    case "number":
    case "bigint":
    case "boolean":
      return String(value);
    case "object":
      if (value instanceof Uint8Array)
        return `\\x${Buffer.from(value.buffer, value.byteOffset, value.byteLength).toString("hex")}`;
      return value instanceof Date && !Number.isNaN(value.getTime()) ? dateText(value) : undefined;
    default:
      return undefined;
  }
}

/** PostgreSQL takes no year with a sign, and has no year 0. */
function dateText(date: Date): string {
  const year = date.getUTCFullYear();
  const text = date.toISOString().replace(/^[+-]?\d+/, String(year < 1 ? 1 - year : year).padStart(4, "0"));
  return year < 1 ? `${text} BC` : text;
}

function arrayText(values: readonly unknown[], column: TableColumn): string {
  const elements = values.map((value) => {
    if (Array.isArray(value) && !isJson(column.type)) return arrayText(value, column);
    const text = columnText(value, column);
    return text === null ? "NULL" : `"${text.replaceAll(/["\\]/g, "\\$&")}"`;
  });
  return `{${elements.join(column.delimiter)}}`;
}

const marked = "\u0000whole:";
const markedText = /"\\u0000whole:(-?\d+)"/g;

/** JSON in which bigints are numbers, as PostgreSQL keeps every digit. */
function jsonText(value: unknown): string {
  const text = JSON.stringify(value, (_name, inner: unknown) =>
    typeof inner === "bigint" ? `${marked}${inner}` : inner,
  );
  return text.replaceAll(markedText, "$1");
}
