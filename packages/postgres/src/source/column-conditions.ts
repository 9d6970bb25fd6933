/**
 * Translates facts about the JavaScript value of a column to SQL. Each result may hold for more rows than the fact does, but
 * never for fewer. Nulls are left to the caller.
 */
import {
  type ColumnSpec,
  type Comparison,
  digitsOf,
  type FieldCondition,
  isDateType,
  isDecimalType,
  isExactTime,
} from "@fanfold/job";
import { quotedIdentifier, quotedText } from "../server/quoting.js";
import type { ResolvedType } from "../server/type-catalog.js";
import { typeIds } from "../values/column-values.js";

export interface ScannedColumn {
  readonly name: string;
  readonly type: ResolvedType;
  /** Set if the job declares the column. */
  readonly spec?: ColumnSpec;
}

/** An object from JSON may have fields named `toString` and `valueOf`. */
export function mayThrowIfCompared({ type, spec }: ScannedColumn): boolean {
  const { id } = type.element ?? type;
  return (
    spec === undefined && (id === typeIds.json || id === typeIds.jsonb || type.element?.element !== undefined)
  );
}

/** Returns SQL that holds if the column's value meets the condition; `undefined` if there is none. */
export function mayMeet({ name, type, spec }: ScannedColumn, condition: FieldCondition): string | undefined {
  const [column, { is, value }] = [quotedIdentifier(name), condition];
  // Any column can be declared as a string, and the planner compares a declared field only with a value of its type.
  const isNumber = condition.type === "number" && Number.isFinite(Number(value));
  switch (type.id) {
    case typeIds.int2:
    case typeIds.int4:
    case typeIds.int8:
      if (condition.type === "bigint") return compared(column, is, `${BigInt(value)}`);
      if (!isNumber) return undefined;
      return compared(
        column,
        is,
        `${BigInt((is === "<" || is === ">=" ? Math.ceil : Math.floor)(Number(value)))}`,
      );
    case typeIds.float8:
      return isNumber ? compared(column, is, `${quotedText(value)}::float8`) : undefined;
    case typeIds.float4:
      return isNumber ? rounded(column, condition, "float8") : undefined;
    case typeIds.numeric:
      return isNumber && spec?.type === "number" ? rounded(column, condition, "numeric") : undefined;
    case typeIds.date:
    case typeIds.timestamp:
    case typeIds.timestamptz:
      // A Date is compared by its milliseconds. The literal takes the column's type, so a date drops the time of day.
      if (condition.type !== "time") return undefined;
      return between(
        column,
        is,
        [-2, 2].map((margin) => timeLiteral(Number(value) + margin)),
      );
    case typeIds.text:
    case typeIds.varchar:
    case typeIds.bpchar:
      if (condition.type !== "string" || value.includes("\0")) return undefined;
      // Equal texts are equal in every collation. The cast drops the padding of `char(n)`, as the reader does.
      return compared(
        is === "===" ? column : `${column}::text COLLATE pg_catalog."C"`,
        is,
        quotedText(value),
      );
    case typeIds.uuid:
      return is === "===" && /^[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}$/.test(value)
        ? compared(column, is, quotedText(value))
        : undefined;
    case typeIds.bool:
      return is === "===" && condition.type === "boolean"
        ? compared(column, is, quotedText(value))
        : undefined;
    default:
      return undefined;
  }
}

function compared(column: string, is: Comparison, literal: string): string {
  return `${column} ${is === "===" ? "=" : is} ${literal}`;
}

/** Compares with a constant that lies between two literals. */
function between(
  column: string,
  is: Comparison,
  [low, high]: readonly (string | undefined)[],
): string | undefined {
  if (low === undefined || high === undefined) return undefined;
  if (is === "===") return `${column} BETWEEN ${low} AND ${high}`;
  return is.startsWith("<") ? `${column} <= ${high}` : `${column} >= ${low}`;
}

/** Compares a column whose values are rounded when they are read. The margin exceeds the spacing of `real`, also near 0. */
function rounded(column: string, { is, value }: FieldCondition, type: string): string | undefined {
  const margin = Math.abs(Number(value)) * 1e-6 + 1e-37;
  const bounds = [Number(value) - margin, Number(value) + margin];
  return between(
    column,
    is,
    bounds.map((bound) => (Number.isFinite(bound) ? `'${bound}'::${type}` : undefined)),
  );
}

/** The server reads the ISO format only for the years 1 to 9999. */
function timeLiteral(ms: number): string | undefined {
  const date = new Date(ms);
  return date.getUTCFullYear() >= 1 && date.getUTCFullYear() <= 9999 ? `'${date.toISOString()}'` : undefined;
}

const timeTypes: readonly number[] = [typeIds.date, typeIds.timestamp, typeIds.timestamptz];

/** Returns alternatives of SQL, one of which holds if `declaredParser` refuses the column's value. */
export function mayBeInvalid({ name, type: { id, element }, spec }: ScannedColumn): readonly string[] {
  if (spec === undefined) return [];
  if (spec.nested !== undefined || spec.elements !== undefined) return ["true"];
  const [column, { type }] = [quotedIdentifier(name), spec];
  // The server sorts NaN after all numbers.
  const outside = (limit: string): string[] => [
    `${column}::numeric <= -${limit}`,
    `${column}::numeric >= ${limit}`,
  ];
  const isSmall = id === typeIds.int2 || id === typeIds.int4;
  if (isDateType(type) || isExactTime(type)) return [`${column} > '9999-12-31'`, `${column} < '0001-01-01'`];
  if (id === typeIds.oid && type !== "string" && type !== "any") return ["true"];
  if (isDecimalType(type)) {
    if (id === typeIds.float4 || id === typeIds.float8) return ["true"];
    const { precision, scale } = digitsOf(type);
    return [...outside(`1e${precision - scale}`), `${column} <> round(${column}::numeric, ${scale})`];
  }
  switch (type) {
    case "int32":
      return isSmall ? [] : [`${column} < ${-(2 ** 31)}`, `${column} >= ${2 ** 31}`];
    case "number":
      return id === typeIds.int8 || id === typeIds.numeric
        ? [`${column} < ${-(2 ** 53)}`, `${column} > ${2 ** 53}`]
        : [];
    case "bigint":
      return id === typeIds.numeric ? ["true"] : [];
    case "any":
      return timeTypes.includes(element?.id ?? id) ? ["true"] : [];
    default:
      return [];
  }
}
