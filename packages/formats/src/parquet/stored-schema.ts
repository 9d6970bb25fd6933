/**
 * Writes declared columns in the forms that an existing table dictates: under its physical names and field ids, and in its
 * narrower types. Rows are buffered as they are declared, so only the schema and the encoding of numbers differ.
 */

import type { SchemaElement } from "hyparquet";
import type { ColumnBuffer, FixedValues } from "../columns/column-buffers.js";
import { checkStoredRange, type FormType, type StoredForm } from "../columns/stored-forms.js";
import { type ChunkValues, chunkValuesOf } from "./chunk-values.js";
import { withoutZone } from "./parquet-schema.js";
import { ownLeafOf } from "./stored-leaves.js";

export interface StoredLeaf {
  readonly path: string[];
  /** Set if the table stores the values in another form than the declared one. @throws `VALUE_UNSUPPORTED` */
  readonly encode?: (buffer: ColumnBuffer) => ChunkValues;
}

/** The library writes the width of a logical integer type wrongly. Readers derive that type from the converted one. */
const narrowElements: Readonly<Record<string, Partial<SchemaElement>>> = {
  byte: { type: "INT32", converted_type: "INT_8" },
  short: { type: "INT32", converted_type: "INT_16" },
  integer: { type: "INT32" },
  float: { type: "FLOAT" },
};

/** Converts the result of `schemaOf` for one column, and describes its leaves in order. */
export function storedSchemaOf(
  declared: readonly SchemaElement[],
  column: StoredForm,
): { readonly elements: readonly SchemaElement[]; readonly leaves: readonly StoredLeaf[] } {
  const [elements, leaves]: [SchemaElement[], StoredLeaf[]] = [[], []];
  const next = (): SchemaElement => declared[elements.length]!;
  const visit = (part: Partial<StoredForm>, above: readonly string[], label: string): void => {
    const [own, { type, fieldId, stored = own.name }] = [next(), part];
    const element = { ...own, name: stored, ...(fieldId !== undefined && { field_id: fieldId }) };
    const path = [...above, stored];
    const leaf = typeof type === "string" ? ownLeafOf(type, element, label) : undefined;
    if (leaf !== undefined) {
      const { converted_type: _converted, logical_type: _logical, ...plain } = element;
      elements.push({ ...plain, ...leaf.element });
      leaves.push({ path, encode: leaf.encode });
      return;
    }
    if (typeof type !== "object") {
      const isNarrower = type === "byte" || type === "short" || (own.type === "DOUBLE" && type !== "double");
      elements.push(type === undefined ? element : leafElement(element, type));
      const encode = (buffer: ColumnBuffer): ChunkValues =>
        chunkValuesOf(buffer, (values) => narrowed(values, type!, label));
      leaves.push({ path, ...(isNarrower && { encode }) });
      return;
    }
    elements.push(element);
    if (type.type === "struct") {
      for (let n = 0; n < own.num_children!; n++) {
        const field = type.fields.find(({ name }) => name === next().name)!;
        visit(field, path, `${label}.${field.name}`);
      }
      return;
    }
    const inner = [...path, next().name];
    elements.push(next());
    const withId = (id: number | undefined): Partial<StoredForm> => (id === undefined ? {} : { fieldId: id });
    if (type.type === "array")
      visit({ type: type.elementType, ...withId(type.elementId) }, inner, `${label}[]`);
    else
      for (const entry of [withId(type.keyId), { type: type.valueType, ...withId(type.valueId) }])
        visit(entry, inner, `${label}.*`);
  };
  visit(column, [], column.name);
  return { elements, leaves };
}

function leafElement(element: SchemaElement, type: string): SchemaElement {
  return type === "timestamp_ntz" ? withoutZone(element) : { ...element, ...narrowElements[type] };
}

function narrowed(values: FixedValues, type: string, label: string): FixedValues {
  const numbers = values as Int32Array | Float64Array;
  for (let i = 0; i < numbers.length; i++) checkStoredRange(numbers[i], type, label);
  return type === "float" ? new Float32Array(numbers) : new Int32Array(numbers);
}

/** Returns whether the columns in a file's schema have the table's names, field ids and narrow types. */
export function hasStoredForms(schema: readonly SchemaElement[], columns: readonly StoredForm[]): boolean {
  const has = (type: FormType, part?: StoredForm): boolean => {
    const isPart = ({ name, field_id: id }: SchemaElement): boolean =>
      part === undefined || (name === part.stored && id === part.fieldId);
    if (typeof type === "string")
      return schema.some((each) => isPart(each) && typeKey(leafElement(each, type)) === typeKey(each));
    if (!schema.some(isPart)) return false;
    if (type.type === "struct") return hasStoredForms(schema, type.fields);
    return has(type.type === "array" ? type.elementType : type.valueType);
  };
  return columns.every((column) => has(column.type, column));
}

function typeKey({ type, converted_type: converted }: SchemaElement): string {
  return `${type} ${converted}`;
}
