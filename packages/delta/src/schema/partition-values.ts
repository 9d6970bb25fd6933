/** Reads the values of partition columns, which the log has as text ("Partition Value Serialization"). */

import { type Constant, floorDivided, folderDate, msPerDay } from "@fanfold/formats";
import { decimalOf, epochNanosOf, isDecimalType } from "@fanfold/job";
import { type DeltaColumn, scalarTypeOf, typeText } from "./delta-schema.js";

/**
 * Parses a partition value. An empty string also means null. @throws `Error` if the text is not a value of
 * the column's type
 */
export function partitionValue(
  column: Pick<DeltaColumn, "name" | "type">,
  text: string | null | undefined,
): Constant {
  const kind = scalarTypeOf(column.type);
  if (text === null || text === undefined || text === "") return { type: { kind: "nothing" }, values: [] };
  const values = kind === "any" ? undefined : valuesOf(kind, text);
  if (kind !== "any" && values !== undefined) return { type: { kind }, values };
  throw new Error(
    `the partition column "${column.name}" has ${JSON.stringify(text)}, which is not of type ${typeText(column.type)}`,
  );
}

function valuesOf(kind: string, text: string): ArrayLike<unknown> | undefined {
  if (isDecimalType(kind)) {
    const digits = decimalOf(text, kind);
    return digits === undefined ? undefined : [BigInt(digits.replace(".", ""))];
  }
  switch (kind) {
    case "string":
      return [text];
    case "bytes":
      return [Buffer.from(text)];
    case "boolean":
      return /^(true|false)$/i.test(text) ? [text.toLowerCase() === "true"] : undefined;
    case "int32":
      return /^[+-]?\d+$/.test(text) ? Int32Array.of(Number(text)) : undefined;
    case "bigint":
      return /^[+-]?\d+$/.test(text) ? BigInt64Array.of(BigInt(text)) : undefined;
    case "float32":
    case "number": {
      const value = Number(text.replace(/inf$/i, "Infinity"));
      if (Number.isNaN(value) && text.toLowerCase() !== "nan") return undefined;
      return (kind === "number" ? Float64Array : Float32Array).of(value);
    }
    default: {
      const date = folderDate(text);
      if (Number.isNaN(date.getTime())) return undefined;
      if (kind === "date") return Int32Array.of(Math.floor(date.getTime() / msPerDay));
      return BigInt64Array.of(floorDivided(epochNanosOf(date), 1000n));
    }
  }
}
