import type { ColumnSpec } from "@fanfold/job";
import type { DeltaType } from "../schema/delta-schema.js";

/** Returns the type with those fields of its structs required that are NOT NULL in the table. */
export function withRequiredFields(field: ColumnSpec, logged: DeltaType | undefined): ColumnSpec {
  const { nested } = field;
  if (typeof logged !== "object") return field;
  if (nested?.kind === "list" && logged.type !== "struct") {
    const item = withRequiredFields(
      nested.item,
      logged.type === "map" ? logged.valueType : logged.elementType,
    );
    return { ...field, nested: { ...nested, item } };
  }
  if (nested?.kind !== "struct" || logged.type !== "struct") return field;
  const fields = nested.fields.map(([key, part]) => {
    const { type, nullable = true } = logged.fields.find(({ name }) => name === key) ?? {};
    return [key, { ...withRequiredFields(part, type), isOptional: nullable }] as const;
  });
  return { ...field, nested: { kind: "struct", fields } };
}
