/** The fields in which a chain carries the results of its aggregators' functions. No message or result may show them. */
import { fieldOf } from "./mappers.js";
import { isInstanceCopy } from "./values/instance-copy.js";

const mark = "\u0000(…) ";

export function hoistedField(aggregator: string, number: number): string {
  return `${aggregator}${mark}${number}`;
}

/** Returns the name of the aggregator that a hoisted field is for; `undefined` for a field of the user's. */
export function aggregatorOfField(field: string): string | undefined {
  return field.includes(mark) ? field.split(mark)[0] : undefined;
}

/** Returns a row as the user knows it. */
export function withoutHoistedFields(row: unknown): unknown {
  if (isInstanceCopy(row)) return withoutHoistedFields({ ...row });
  if (typeof row !== "object" || row === null || Object.getPrototypeOf(row) !== Object.prototype) return row;
  if (!Object.keys(row).some(aggregatorOfField)) return row;
  return Object.fromEntries(Object.entries(row).filter(([name]) => !aggregatorOfField(name)));
}

/** Returns the row, or a copy of it, such that a spread keeps these fields. It would lose getters and inherited fields. */
export function withOwnFields(row: unknown, fields: readonly string[]): unknown {
  let own = row;
  for (const name of row === null || row === undefined ? [] : fields) {
    const value = Object.prototype.propertyIsEnumerable.call(row, name)
      ? undefined
      : fieldOf(row as object, name);
    if (value !== undefined) own = { ...(own as object), [name]: value };
  }
  return own;
}
