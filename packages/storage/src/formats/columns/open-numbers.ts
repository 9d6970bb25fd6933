/** Numbers such as `1.234`, whose sign may come before decimals or set thousands apart. */
import { type FieldSpec, isDecimalType } from "@fanfold/job";
/** Three digits behind one sign: decimals, or thousands. */
export const openShape: RegExp = /^[+-]?[1-9]\d{0,2}([.,])\d{3}$/;

/** Whether a number has three digits behind its only point, which may be thousands. */
export function isOpenNumber(text: string): boolean {
  return openShape.exec(text)?.[1] === ".";
}

/** Whether a field of whole numbers can hold the text only if its point sets thousands apart. */
export function isThousands(text: string, { type }: FieldSpec): boolean {
  return (
    type !== "number" && !isDecimalType(type) && isOpenNumber(text.trim()) && !text.trim().endsWith(".000")
  );
}

/** What to do about a number such as `1.234`. */
export function openNumber(text: string): string {
  const [decimal, whole] = [text.trim(), text.trim().replace(".", "")];
  return `${JSON.stringify(text)} may be ${decimal} or ${whole}: use csv({ decimal: "." }) if the point is the decimal separator, or csv({ decimal: "," }) if it separates thousands`;
}
