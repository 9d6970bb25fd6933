/** What a function does with the fields of its row. `use-notes.ts` finds it out, and `traps.ts` judges it. */
import type { Warning } from "@fanfold/job";

/** `numeral` is a text that spells a number, `truth` one that spells a boolean, and `date` any other with a digit. */
export type Literal = "number" | "bigint" | "boolean" | "numeral" | "truth" | "date" | "text";

/** `object` is a new `Date` or Temporal value, `side` a side value, and `outer` a variable of which nothing is known. */
export type Operand = Literal | "object" | "side" | "outer" | { readonly field: string };

export interface FieldUse {
  /** A name, or the names on the way to a nested value; see `pathOf`. */
  readonly field: string;
  /**
   * An operator, with `<` for all orderings and `===` and `==` for their negations too, or a method such as `.getDay`. `call` passes the
   * field to unknown code, `convert` makes it a number, a date or a text, `null` is `=== null`, `key` looks something up with it, `returned` returns it, `result`
   * returns it in an object, and `omit` names it beside a rest element. `tested result` tests, or gives a default to, an expression that contains it.
   */
  readonly operation: string;
  readonly operand?: Operand | undefined;
}

/** The fields of an object: for each, the field of the row whose value it has. */
export interface Origins {
  readonly fields: ReadonlyMap<string, string | undefined>;
  /** Whether it also has the other fields of the row. */
  readonly keepsOthers: boolean;
  /** Whether it has no fields beyond those. */
  readonly isComplete: boolean;
}

/** A function gets a row, the two rows of a join, or a list of rows. */
export type Takes = "row" | "pair" | "batch";

export interface FieldUses {
  /** The fields that it reads from the row, or from a copy that has no other source for them. */
  readonly reads: ReadonlySet<string>;
  readonly uses: readonly FieldUse[];
  /** The fields that every call uses, whatever its conditions decide. */
  readonly certain: ReadonlySet<string>;
  /** The fields that a pattern takes out of the row, which does not show that they are used. */
  readonly unpacked: ReadonlySet<string>;
  /** Whether it computes with its second argument, or returns it in a field, and reads no member that a number lacks. */
  readonly countsSecond: boolean;
  /** The mistakes that its code shows, whatever the rows are. */
  readonly mistakes: readonly Warning[];
  /** The row after the call. */
  readonly row: Origins;
  /** Undefined unless it returns its row, or objects that it has made. */
  readonly result: Origins | undefined;
}

/** Returns the name under which the uses of a join's condition list a field of its second row. */
export function rightField(name: string): string {
  return `right.${name}`;
}

const separator = "\u0000";

/** Returns the name of a value inside a field. Without `name`, it stands for the elements of a list. */
export function innerField(field: string, name = ""): string {
  return field + separator + name;
}

/** Returns the names on the way to a field. An empty one after the first stands for the elements of a list. */
export function pathOf(field: string): readonly string[] {
  return field.split(separator);
}

export function literalOf(value: unknown): Literal | undefined {
  const type = typeof value;
  // Readers give bigints beyond this limit among ordinary numbers.
  if (type === "bigint") return Number.isSafeInteger(Number(value)) ? type : undefined;
  if (type === "number" || type === "boolean") return type;
  if (typeof value !== "string") return undefined;
  if (/^-?\d+(?:\.\d+)?$/.test(value)) return "numeral";
  return /^(?:true|false)$/i.test(value) ? "truth" : /\d/.test(value) ? "date" : "text";
}
