/** What a function does with the fields of its row. `use-notes.ts` finds it out, and `traps.ts` judges it. */

/** `date` is a text with a digit, `object` a new `Date` or Temporal value, `side` a side value, and `outer` a variable of which nothing is known. */
export type Operand =
  "number" | "bigint" | "text" | "date" | "object" | "side" | "outer" | { readonly field: string };

export interface FieldUse {
  readonly field: string;
  /**
   * An operator, with `<` for all orderings and `===` and `==` for their negations too, or a method such as `.getDay`. `call` passes the
   * field to unknown code, `convert` makes it a number, a date or a text, `result` returns it, and `omit` names it beside a rest
   * element. `tested result` tests, or gives a default to, an expression that contains it.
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

export interface FieldUses {
  /** The fields that it reads from the row, or from a copy that has no other source for them. */
  readonly reads: ReadonlySet<string>;
  readonly uses: readonly FieldUse[];
  /** Whether it computes with its second argument, or returns it in a field, and reads no member that a number lacks. */
  readonly countsSecond: boolean;
  /** The row after the call. */
  readonly row: Origins;
  /** Undefined unless it returns its row, or objects that it has made. */
  readonly result: Origins | undefined;
}

/** Returns the name under which the uses of a join's condition list a field of its second row. */
export function rightField(name: string): string {
  return `right.${name}`;
}
