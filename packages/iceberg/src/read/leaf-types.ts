/** Lets the table's schema decide what the numbers or bytes of a Parquet leaf mean, because some programs leave out its annotation. */
import { meaningOf } from "@fanfold/formats";
import { type DecimalType, digitsOf, isDecimalType } from "@fanfold/job";
import type { SchemaElement } from "hyparquet";
import { kindOf, scalarTypeOf } from "../format/schema.js";

type Annotation = Pick<SchemaElement, "logical_type" | "converted_type" | "precision" | "scale">;

/** Returns the element by which a leaf of this type is read; undefined if the file's own is right. */
export function retypedLeaf(type: string, element: SchemaElement): SchemaElement | undefined {
  const annotation = annotationOf(type, element);
  if (annotation === undefined) return undefined;
  const { logical_type: _logical, converted_type: _converted, ...plain } = element;
  return { ...plain, ...annotation };
}

/** An annotation that gives a unit or a scale stays, because the stored numbers depend on it. */
function annotationOf(type: string, element: SchemaElement): Annotation | undefined {
  const [kind, meaning, stored = ""] = [kindOf(type), meaningOf(element), element.type];
  const isBytes = stored.endsWith("BYTE_ARRAY");
  if (kind === "binary" || kind === "fixed") return isBytes && meaning !== "plain" ? {} : undefined;
  if (kind === "string")
    return stored === "BYTE_ARRAY" && ["plain", "json"].includes(meaning)
      ? { converted_type: "UTF8" }
      : undefined;
  if (meaning !== "plain" || element.logical_type?.type === "NULL") return undefined;
  if (kind === "uuid" && isBytes) {
    if (element.type_length !== 16)
      throw new Error(`its column "${element.name}" is a uuid, but does not have 16 fixed bytes`);
    return { logical_type: { type: "UUID" } };
  }
  if (isDecimalType(scalarTypeOf(type)) && (isBytes || stored.startsWith("INT")))
    return { converted_type: "DECIMAL", ...digitsOf(scalarTypeOf(type) as DecimalType) };
  // A date may have been widened to a timestamp.
  if (stored === "INT32" && (kind === "date" || kind.startsWith("timestamp")))
    return { converted_type: "DATE" };
  if (stored !== "INT64" || !kind.startsWith("time")) return undefined;
  const unit = kind.endsWith("_ns") ? "NANOS" : "MICROS";
  return {
    logical_type: {
      type: kind === "time" ? "TIME" : "TIMESTAMP",
      unit,
      isAdjustedToUTC: kind.includes("tz"),
    },
  };
}
