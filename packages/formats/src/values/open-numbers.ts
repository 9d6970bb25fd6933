/** Handles ambiguous numbers such as `1.234`, whose point may be a decimal or a thousands separator. */
import { type FieldSpec, isDecimalType } from "@fanfold/job";
/** Matches a number with exactly three digits after its only separator. */
export const openShape: RegExp = /^[+-]?[1-9]\d{0,2}([.,])\d{3}$/;

/**
 * Whether a number has exactly three digits after its only point, which may therefore be a thousands
 * separator.
 */
export function isOpenNumber(text: string): boolean {
  return openShape.exec(text)?.[1] === ".";
}

/** Whether the point must be a thousands separator, because the field holds only integers. */
export function isThousands(text: string, { type }: FieldSpec): boolean {
  return (
    type !== "number" && !isDecimalType(type) && isOpenNumber(text.trim()) && !text.trim().endsWith(".000")
  );
}

/** Returns the error message, with advice, for an ambiguous number such as `1.234`. */
export function openNumber(text: string): string {
  const [decimal, whole] = [text.trim(), text.trim().replace(".", "")];
  return `${JSON.stringify(text)} may be ${decimal} or ${whole}: use csv({ decimal: "." }) if the point is the decimal separator, or csv({ decimal: "," }) if it separates thousands`;
}
