/** Decides whether declared fields fit the columns of a table, and how they are stored there. */
import type { FormType, StoredForm } from "@fanfold/formats";
import {
  type ColumnSpec,
  columnTypeText,
  digitsOf,
  isDecimalType,
  isExactTime,
  isMissing,
  nestingOf,
} from "@fanfold/job";
import { allFields, type Field, kindOf, partsOf, scalarTypeOf, typeText } from "../format/schema.js";

/** Its message continues a sentence about the table. */
export class Misfit extends Error {}

export interface Fitted {
  /** The declaration with the table's types and required fields, against which rows are checked. */
  readonly field: ColumnSpec;
  readonly form: StoredForm;
}

/** The other declared types whose values a type takes, as far as each fits. */
const alsoTaken: Readonly<Record<string, readonly string[]>> = {
  int: ["number"],
  long: ["int32", "number"],
  float: ["number"],
  double: ["int32", "float32"],
};

/** The names that the Parquet writer has for types that it does not store as they are declared. */
const formTypes: Readonly<Record<string, string>> = {
  int: "integer",
  timestamp: "timestamp_ntz",
  timestamp_ns: "timestamp_ntz",
  decimal: "packed",
};

/** @param around the path of the struct that has the columns, with a final dot. @throws `Misfit` */
export function fitted(
  declared: readonly (readonly [name: string, field: ColumnSpec])[],
  columns: readonly Field[],
  around = "",
): Fitted[] {
  const all = declared.map(([name, field]) => {
    const column = columns.find((each) => each.name === name);
    if (column === undefined)
      throw new Misfit(
        `has no column "${field.name}", but ${columns.map((each) => `"${around}${each.name}"`).join(", ")}`,
      );
    return fit(field, column);
  });
  const needed = columns.find(
    (column) => !declared.some(([name]) => name === column.name) && (column.required || hasDefault(column)),
  );
  if (needed === undefined) return all;
  const why = needed.required ? "is required" : "has a default";
  throw new Misfit(`has the column "${around}${needed.name}", which ${why}, but the job does not write it`);
}

export function hasDefault(column: Field): boolean {
  return !isMissing(column["write-default"] ?? column["initial-default"]);
}

/** Returns a column, or a field within one, that the fitted fields leave out. */
export function unwrittenIn(columns: readonly Field[], all: readonly Fitted[]): Field | undefined {
  const written = new Set(all.flatMap(({ form }) => idsOf(form)));
  return allFields(columns).find(({ id }) => !written.has(id));
}

/** Returns the ids of a column and of all its parts. */
export function idsOf({ fieldId, type }: StoredForm): number[] {
  const within = (part: FormType): number[] => {
    if (typeof part === "string") return [];
    if (part.type === "struct") return part.fields.flatMap(idsOf);
    return part.type === "array"
      ? [part.elementId!, ...within(part.elementType)]
      : [part.keyId!, part.valueId!, ...within(part.valueType)];
  };
  return [fieldId!, ...within(type)];
}

/** Returns the declaration that copies all values of a column. */
export function fieldOfColumn({ name, type, required }: Field, path: string = name): ColumnSpec {
  const own = { name: path, type: scalarTypeOf(type), isOptional: !required };
  if (typeof type === "string") return own;
  if (type.type === "struct")
    return {
      ...own,
      nested: {
        kind: "struct",
        fields: type.fields.map((part) => [part.name, fieldOfColumn(part, `${path}.${part.name}`)]),
      },
    };
  const item = fieldOfColumn(partsOf(type).at(-1)!, path + (type.type === "map" ? ".*" : "[]"));
  if (type.type === "map") return { ...own, nested: { kind: "list", item, isMap: true } };
  return nestingOf(item) === undefined
    ? { ...own, type: item.type, elements: { areOptional: item.isOptional } }
    : { ...own, nested: { kind: "list", item } };
}

function fit(declared: ColumnSpec, column: Field): Fitted {
  const [nested, { type, name, id }] = [nestingOf(declared), column];
  const base = { name: declared.name, isOptional: declared.isOptional && !column.required };
  const result = (field: ColumnSpec, form: FormType): Fitted => ({
    field,
    // pyiceberg cannot filter by a column whose name in a file has a dot, which Spark escapes in this way.
    form: { name, stored: name.replaceAll(".", "_x2E"), fieldId: id, type: form },
  });
  if (typeof type === "string" && nested === undefined && fitsScalar(declared.type, type)) {
    // A `float` is buffered as a number, so that one which is too large is noticed.
    const own = type === "float" && declared.type === "number" ? declared.type : scalarTypeOf(type);
    return result({ ...base, type: own }, formTypes[kindOf(type)] ?? type);
  }
  if (kindOf(type) === "struct" && nested?.kind === "struct") {
    const parts = fitted(nested.fields, partsOf(type), `${declared.name}.`);
    const fields = parts.map(({ field, form }) => [form.name, field] as const);
    return result(
      { ...base, type: "any", nested: { kind: "struct", fields } },
      { type: "struct", fields: parts.map(({ form }) => form) },
    );
  }
  if (
    typeof type !== "string" &&
    nested?.kind === "list" &&
    (nested.isMap ? type.type === "map" && type.key === "string" : type.type === "list")
  ) {
    const { field: item, form } = fit(nested.item, partsOf(type).at(-1)!);
    const field: ColumnSpec =
      declared.elements === undefined
        ? { ...base, type: "any", nested: { ...nested, item } }
        : { ...base, type: item.type, elements: { areOptional: item.isOptional } };
    return result(
      field,
      type.type === "map"
        ? { type: "map", valueType: form.type, keyId: type["key-id"], valueId: form.fieldId! }
        : { type: "array", elementType: form.type, elementId: form.fieldId! },
    );
  }
  const own =
    declared.nested === undefined
      ? `"${columnTypeText(declared)}"`
      : nested?.kind === "list" && nested.isMap
        ? "a map with text keys"
        : `a ${nested!.kind}`;
  throw new Misfit(`has "${declared.name}" as ${typeText(type)}, but the job writes ${own}`);
}

function fitsScalar(declared: ColumnSpec["type"], type: string): boolean {
  const stored = scalarTypeOf(type);
  if (isDecimalType(declared) && isDecimalType(stored))
    return digitsOf(declared).scale === digitsOf(stored).scale;
  if (declared === "timestamp") return isExactTime(stored);
  return stored !== "any" && (declared === stored || alsoTaken[type]?.includes(declared) === true);
}
