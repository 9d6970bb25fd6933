/** Decides which declared types fit the columns of an existing table, and how they are stored there. */
import type { ParquetSpec, WriterSpec } from "@fanfold/job";
import { mappingOf } from "../log/features.js";
import type { Snapshot } from "../log/snapshot.js";
import { withAddedFields } from "./added-columns.js";
import {
  columnOf,
  columnsOf,
  type DeltaColumn,
  type DeltaType,
  type LoggedField,
  loggedFieldOf,
  typeText,
} from "./delta-schema.js";

/**
 * For the type that a declaration has in a new table, the others that it can be stored as. The declared type holds all
 * their values, because a merge copies the stored rows through it.
 */
const narrower: Readonly<Record<string, readonly string[]>> = {
  integer: ["byte", "short"],
  double: ["byte", "short", "integer", "float"],
  timestamp: ["timestamp_ntz"],
};

export function fitsType(own: DeltaType<LoggedField>, stored: DeltaType<LoggedField>): boolean {
  if (typeof own === "string" || typeof stored === "string")
    return typeText(own) === typeText(stored) || narrower[typeText(own)]?.includes(typeText(stored)) === true;
  if (own.type === "array") return stored.type === "array" && fitsType(own.elementType, stored.elementType);
  if (own.type === "map")
    return (
      stored.type === "map" && own.keyType === stored.keyType && fitsType(own.valueType, stored.valueType)
    );
  return (
    stored.type === "struct" &&
    own.fields.length === stored.fields.length &&
    own.fields.every(
      ({ name, type }, at) => name === stored.fields[at]!.name && fitsType(type, stored.fields[at]!.type),
    )
  );
}

/** Returns the table's columns, with those that the job adds; undefined if the writer's declaration says all about them. */
export function formsOf(snapshot: Snapshot, writer: WriterSpec): readonly DeltaColumn[] | undefined {
  if (snapshot.version < 0) return undefined;
  if (mappingOf(snapshot) !== "none") return columnsOf(snapshot);
  const own = ((writer as ParquetSpec).fields ?? []).map((field) => loggedFieldOf(field)!);
  const columns = withAddedFields(columnsOf(snapshot), own);
  const differs = ({ name, type }: LoggedField): boolean => {
    const declared = own.find((field) => field.name === name);
    // An update also copies the columns that it does not declare.
    return declared === undefined
      ? /\b(?:byte|short|timestamp_ntz)(?:[>,]|$)/.test(typeText(type))
      : typeText(declared.type) !== typeText(type);
  };
  return columns.some(differs) ? columns.map((field) => columnOf(field, "none")) : undefined;
}
